"""An open ballot, and the application through which its voters vote. No Temporal is needed."""

from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path

from fastapi import FastAPI

from suyton.adapters.persistence.database import Database
from suyton.domain.audit import SealedEntry
from suyton.domain.ballot.ballot import Ballot
from suyton.domain.ballot.published_count import CAST_TAG
from tests.environments.province import load_rule_packs
from tests.factories.blanks import MERIT
from tests.factories.databases import set_up_province
from tests.factories.registrar import Registrar
from tests.support.in_process import build_app

LEADER = "truong-khoi"
CANDIDATES = ("ban-dan-toc", "so-y-te", "so-van-hoa")


@dataclass(frozen=True)
class OpenBallotApp:
    """The bloc of ten units at its ballot over three candidates."""

    app: FastAPI
    database: Database
    ballot: Ballot

    @property
    def ballot_path(self) -> str:
        return f"/ballots/{self.ballot.id}"

    @property
    def voters(self) -> list[str]:
        """Each unit's officer signs in by the unit's name."""
        return [voter.id for voter in self.ballot.roll]

    def list_cast_entries(self) -> list[SealedEntry]:
        """The audit entries of the papers that were cast."""
        entries = self.database.case_queries.list_chain_entries(f"ballot:{self.ballot.id}")
        return [hashed for hashed in entries if hashed.entry.tag == CAST_TAG]

    def close(self) -> int:
        """Close the box; how many papers it holds, by the roll."""
        return self.database.ballot_box.close(self.ballot.id, "close", datetime.now(UTC)).cast

    def close_and_assert_box_holds(self, papers: int) -> None:
        """Close the box, and assert that the box, the roll and the audit log agree on this many papers."""
        cast = self.close()
        opened = self.database.ballot_box.papers(self.ballot.id)
        hashes = sorted(hashed.entry.facts["paper"] for hashed in self.list_cast_entries())
        assert list(opened.sealed) == hashes
        assert len(opened.papers) == cast == len(hashes) == papers
        assert list(self.database.case_queries.find_broken_audit_links()) == []


async def start_open_ballot(database: Database, folder: Path) -> OpenBallotApp:
    """The bloc of 2023 on an empty, migrated database, its box just opened."""
    set_up_province(database)
    there = Registrar(database, load_rule_packs().select_rulebook_for_year(2023), datetime.now(UTC))
    round_, _ = there.put_to_vote("vhxh", 2023, LEADER, [(unit, MERIT) for unit in CANDIDATES])
    app = await build_app(database, folder)
    return OpenBallotApp(app, database, database.case_queries.get_ballot_view(round_.ballot_id).ballot)
