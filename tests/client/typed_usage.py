"""What mypy accepts and refuses in a program that uses the client. `make check` reads it; nothing runs it.

An unused `type: ignore` is an error, so each one asserts that mypy catches the mistake on its line.
"""

from datetime import date, datetime
from pathlib import Path
from typing import assert_type

from suyton.client import Receipt, Suyton
from suyton.client.models import FinalScoreSent


def use_correctly(suyton: Suyton, files: list[Path], units: set[str], due: datetime) -> Receipt:
    round_ = suyton.rounds.open_round(bloc_id="vhxh", year=suyton.organisation.awards()["year"], scores_due_at=due)
    case = suyton.nominations.propose(award_id="a", round_id=round_, dossier=files, achieved_to=date(2026, 1, 1))
    stored = suyton.documents.store(file=files[0], kind="submission_letter")
    suyton.nominations.propose(award_id="a", kind="sudden", dossier=[stored, files[1]], achieved_to="2026-01-01")
    suyton.nominations.propose(award_id="a", dossier=[{"sha256": "0", "size": 1, "media_type": "application/pdf"}])
    suyton.nominations.propose(award_id="a", dossier=suyton.nominations.get(case)["dossier"])
    suyton.nominations.propose(award_id="a", dossier=Path("dossier").glob("*.pdf"))
    finals: list[FinalScoreSent] = [{"unit_id": unit_id, "score": 95} for unit_id in units]
    suyton.rounds.adopt_scores(round_, finals=finals)
    suyton.rounds.adopt_scores(round_, finals=[{"unit_id": unit_id, "score": 95.5} for unit_id in units])
    suyton.rounds.adopt_scores(round_, finals=({"unit_id": unit_id, "score": "95.5"} for unit_id in units))
    suyton.ballots.cast(suyton.rounds.get(round_)["ballot_id"], choices={case["id"]: "no"}, rest="yes")
    sitting = suyton.sittings.convene(council_id="c", meets_at=due, nomination_ids=[case, "2026.vhxh.b"])
    suyton.sittings.record_presence(sitting, present=units, closes_at="2027-04-30T17:00+07:00")
    assert_type([seat["account_id"] for seat in suyton.sittings.get(sitting)["seats"]], list[str])
    assert_type([row["id"] for row in suyton.nominations.list(year=2026) if row["stage"] == "awarded"], list[str])
    assert_type(suyton.decisions.paper("d", "issued"), bytes)
    return suyton.decisions.sign("d", document=files[0])


def use_wrongly(suyton: Suyton, due: datetime) -> bool:
    suyton.nominatons.get("a")  # type: ignore[attr-defined]
    suyton.nominations.propse(award_id="a")  # type: ignore[attr-defined]
    suyton.nominations.propose(award_id="a", sumary="")  # type: ignore[call-arg]
    suyton.nominations.propose()  # type: ignore[call-arg]
    suyton.nominations.propose(award_id="a", kind="suden")  # type: ignore[arg-type]
    suyton.nominations.propose(award_id="a", dossier=["to-trinh.pdf"])  # type: ignore[list-item]
    suyton.sittings.convene(council_id="c", meets_at=due, nomination_ids="a")  # type: ignore[arg-type]
    suyton.rounds.adopt_scores("r", finals=[{"unit_id": "u", "score": 1, "rnak": 1}])  # type: ignore[typeddict-unknown-key]
    suyton.nominations.get("a")["stag"]  # type: ignore[typeddict-item]
    return suyton.nominations.get("a")["stage"] == "awardd"  # type: ignore[comparison-overlap]
