"""A year's dossiers go to the historical archive in one package that its own tools can check.

A test's province is its own, and has the people of tests/seed-data.md and no cases.
"""

from dataclasses import replace
from datetime import UTC, datetime
from io import BytesIO
from zipfile import ZipFile

import bagit
import pytest
from openpyxl import load_workbook

from suyton.adapters.features.archive.case_file import verify_case_file
from suyton.adapters.persistence.database import Database
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.state import Nomination
from tests.adapters.persistence import samples
from tests.api.callers import read_problem, sign_in_client
from tests.environments.province import load_rule_packs
from tests.factories.databases import LOG_KEYS
from tests.factories.registrar import Registrar
from tests.pages.page_reading import open_review
from tests.pages.signing_in import open_as

STATE_AWARD = "prime_minister_certificate_of_merit"
ENDED = datetime(2025, 6, 2, 3, tzinfo=UTC)
ARCHIVE = "/provinces/bac-kan/archive"


def create_case_sent_to_state(database: Database, unit_id: str) -> Nomination:
    """A case of 2025 that the province has sent to the Government."""
    step = samples.build_proposal_step(unit_id, 2025)
    rules = load_rule_packs().select_rulebook_for_year(2025)
    state = replace(
        step.state,
        award_id=STATE_AWARD,
        stage=NominationStage.FORWARDED,
        decided_at=ENDED,
        pack_id=rules.pack_id,
        pack_sha256=rules.pack_sha256,
    )
    database.cases.record_nomination(replace(step, state=state))
    return state


@pytest.mark.slow
@pytest.mark.filterwarnings("ignore:'count' is passed as positional:DeprecationWarning:bagit")  # on Python 3.13
async def test_a_years_closed_cases_are_packed_verified_and_handed_to_the_archive(
    client_without_temporal, unit, admin, sqlite_database, tmp_path
):
    there = Registrar(sqlite_database, load_rule_packs().select_rulebook_for_year(2025), ENDED)
    ready = samples.store_nomination(sqlite_database, NominationStage.AWAITING_DECISION)
    decision = there.sign_and_issue(there.draft_decision("d-1", (ready,)))
    case = create_case_sent_to_state(sqlite_database, "so-y-te")
    clerk = await sign_in_client(client_without_temporal, "van-thu")

    awaited = await clerk.read_list(ARCHIVE, year=2025)
    assert [row["chain"] for row in awaited] == [decision.chain, case.chain]
    assert "achievement_report" in awaited[1]["lacks"]
    for unauthorized in (unit, admin):  # an administrator keeps accounts, and reads no dossier
        for path in (ARCHIVE, f"{ARCHIVE}/package"):
            assert read_problem(await unauthorized.get(path, year=2025)) == (404, "unknown")
    taken = await clerk.get(f"{ARCHIVE}/package", year=2025)
    ZipFile(BytesIO(taken.content)).extractall(tmp_path)
    folder = tmp_path / "nop-luu-bac-kan-2025"
    assert bagit.Bag(str(folder)).validate()

    page = load_workbook(folder / "data/muc-luc-ho-so.xlsx").worksheets[0]
    titles = {cell.value: at for at, cell in enumerate(page[1])}
    line = [cell.value for cell in page[3]]
    title = f"Bằng khen của Thủ tướng Chính phủ: {case.title}"  # "The Prime Minister's certificate of merit"
    assert line[titles["Tiêu đề hồ sơ"]] == title  # "Title"
    with (folder / "data" / str(line[titles["Tệp tin hồ sơ"]])).open("rb") as file:
        verification = verify_case_file(file, [LOG_KEYS.own.public_key])
    assert {entry.content["chain"] for _, entry in verification.entries} == {case.chain}

    receipt = {"year": 2025, "receipt": "15/BB-LTLS", "received_on": "2026-03-02"}
    receipt |= {"not_taken": [decision.id]}
    assert read_problem(await unit.post_act("/provinces/bac-kan/handovers", receipt)) == (403, "not_authorised")
    form = (await open_as(client_without_temporal, "van-thu", "/provinces/bac-kan/archive?year=2025")).form("hand_over")
    review = await open_review(client_without_temporal, form, {"receipt": "15/BB-LTLS", "received_on": "02/03/2026"})
    assert "không thể rút lại" in review.words  # "cannot be undone"
    await clerk.post_act_ok_twice("/provinces/bac-kan/handovers", receipt)
    (left,) = await clerk.read_list(ARCHIVE, year=2025)
    assert left["chain"] == decision.chain
    other = await clerk.post_act("/provinces/bac-kan/handovers", receipt)
    assert read_problem(other) == (409, "nothing_to_hand_over")
    assert list(sqlite_database.case_queries.find_broken_audit_links()) == []
