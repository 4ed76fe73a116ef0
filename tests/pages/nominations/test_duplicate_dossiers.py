"""The appraiser is told when a report or summary also stands in another case.

The tests start from the cases of tests/seed-data.md.
"""

from dataclasses import replace

import pytest
from sqlalchemy import text

from suyton.adapters.persistence.queries.duplicate_dossiers import select_possible_copies
from suyton.adapters.persistence.queries.visibility import EVERYTHING
from suyton.domain.nomination.procedure import NominationAct
from tests.api.callers import read_problem, sign_in_client
from tests.factories.blanks import blank_nomination
from tests.factories.populated import MERIT, TO_REPORT
from tests.factories.registrar import PAPER, pack_of
from tests.pages.signing_in import open_as

pytestmark = pytest.mark.slow

SUMMARY = "Năm 2023 xóa 150 nhà tạm, mở 12 lớp học nghề cho 480 người, đưa nước sạch về 9 thôn vùng cao của huyện."
HINT = "Nên đối chiếu"  # "Worth comparing"


def build_paper(kind, digit):
    return replace(PAPER, kind=kind, sha256=digit * 64)


def propose(registrar, unit, year, summary, *papers):
    act = registrar.build_act(registrar.actor(unit), "", *papers)
    blank = blank_nomination(f"{year}.vhxh", unit, MERIT, act.at, unit_name=unit, **pack_of(registrar.rulebook))
    case = replace(blank, id=f"{blank.id}.{act.key}", year=year, summary=summary)
    return registrar.record_nomination_act(case, NominationAct.PROPOSE, act)


def list_copies(registrar, case):
    copies = registrar.database.duplicate_dossiers.list_possible_copies(case, EVERYTHING)
    return {(copy.case.unit_id, copy.case.year, copy.has_same_report, copy.has_same_summary) for copy in copies}


def test_copies_are_found_in_other_units_and_earlier_years(registrar):
    report = build_paper("achievement_report", "1")
    listed = build_paper("proposal_list", "2")
    minutes = build_paper("selection_minutes", "3")
    case = propose(registrar, "so-y-te", 2024, SUMMARY, report, listed, minutes)
    propose(registrar, "so-y-te", 2024, SUMMARY, report)
    propose(registrar, "so-giao-duc", 2024, SUMMARY, report, listed)
    propose(registrar, "so-lao-dong", 2024, "", minutes)
    assert list_copies(registrar, case) == set()

    propose(registrar, "so-y-te", 2023, SUMMARY.upper().replace("2023", "2022"))
    propose(registrar, "ban-dan-toc", 2024, "", report)
    assert list_copies(registrar, case) == {("so-y-te", 2023, False, True), ("ban-dan-toc", 2024, True, False)}


def test_a_stock_phrase_is_no_copy(registrar):
    # In English: "Completed the tasks excellently."
    first, _ = (propose(registrar, unit, 2024, "Hoàn thành xuất sắc nhiệm vụ.") for unit in ("so-y-te", "ban-dan-toc"))
    assert list_copies(registrar, first) == set()


def test_the_search_scans_no_table(registrar):
    case = propose(registrar, "so-y-te", 2024, SUMMARY, build_paper("achievement_report", "1"))
    engine = registrar.database.engine
    query = select_possible_copies(case, EVERYTHING).compile(engine, compile_kwargs={"literal_binds": True})
    with engine.connect() as connection:
        plan = [row[-1] for row in connection.execute(text(f"EXPLAIN QUERY PLAN {query}"))]
    assert any("ix_nominations_summary_hash" in step for step in plan)
    assert [step for step in plan if step.startswith(("SCAN nominations", "SCAN document_uses"))] == []


@pytest.fixture(scope="module")
def copied_case(populated):
    """Return a nomination of `so-y-te` whose summary is the same as one of `ban-dan-toc`."""
    propose(populated, "ban-dan-toc", 2023, SUMMARY)
    return populated.record_system_acts(propose(populated, "so-y-te", 2023, SUMMARY), *TO_REPORT)


@pytest.mark.parametrize("login", ["so-noi-vu", "so-y-te", "truong-khoi", "kiem-toan"])
async def test_only_the_appraiser_gets_the_hint_and_may_still_pass(visitor, copied_case, login):
    page = await open_as(visitor, login, f"/nominations/{copied_case.id}/history")
    assert (HINT in page.words) is ("pass_appraisal" in page.acts) is (login == "so-noi-vu")


async def test_the_api_gives_the_hint_to_the_standing_body_alone(visitor, copied_case):
    standing_body, unit = [await sign_in_client(visitor, login) for login in ("so-noi-vu", "so-y-te")]
    path = f"/nominations/{copied_case.id}/possible-copies"
    (hint,) = await standing_body.read_list(path)
    assert "ban-dan-toc" in hint["nomination_id"]
    assert hint["has_same_summary"]
    assert read_problem(await unit.get(path)) == (403, "not_authorised")
