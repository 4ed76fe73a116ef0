"""A unit is notified of every outcome, also of a second one of the same kind."""

import pytest

from suyton.domain.decision.state import DecisionKind
from suyton.domain.nomination.outcomes.codes import RefusalGround
from suyton.domain.nomination.requests import KeepDossier, RecordHigherDecision, Resubmit
from suyton.domain.rules.award_rules import Station
from suyton.domain.working_days import HANOI
from tests.paths.paper import correct_paper_entry
from tests.support.case_driver import FIRST_UNIT
from tests.support.waiting import wait_until

pytestmark = pytest.mark.slow


async def list_notice_facts(office, code, fact):
    """List one fact of each notice of this code that the unit has, sorted."""
    page = office.database.case_queries.list_notices(office.officer(FIRST_UNIT), await office.now(), limit=200)
    return sorted(notice.facts[fact] for notice in page.items if notice.code == code)


async def test_a_second_refusal_is_announced_with_its_reason(office):
    case = await office.propose_outside_bloc(Station.APPRAISAL, Station.DECISION, unit=FIRST_UNIT)
    await office.refuse(case, "1", RefusalGround.DOSSIER)
    await office.reopen_nomination(case, Resubmit(office.officer(FIRST_UNIT), remark="Đã bổ sung"))
    await office.refuse(case, "2", RefusalGround.STANDARDS)
    await office.reopen_nomination(case, KeepDossier(office.standing, (await office.now()).date(), "Tòa hỏi"))
    await office.wait_for_workflow_end(case)
    assert await list_notice_facts(office, "nomination_refused", "reason") == ["1", "2"]


async def test_a_higher_levels_answer_is_announced_again_with_its_corrected_number(office):
    case = await office.propose_outside_bloc(Station.APPRAISAL, Station.FORWARDING, unit=FIRST_UNIT)
    await office.pass_appraisal(case)
    await office.issue_on_paper(await office.put_in_draft(case), 7)
    await office.wait_for_stage(case, "forwarded")
    today = (await office.now()).astimezone(HANOI).date()
    for number in ("1/QĐ-TTg", "2/QĐ-TTg", "2/QĐ-TTg"):
        await office.reopen_nomination(
            case, RecordHigherDecision(office.standing, granted=True, number=number, decided_on=today)
        )
    await office.wait_for_workflow_end(case)
    assert await list_notice_facts(office, "nomination_awarded", "number") == ["1/QĐ-TTg", "2/QĐ-TTg"]


async def test_a_letter_that_is_renumbered_after_the_higher_levels_answer_is_not_announced(office):
    case = await office.propose_outside_bloc(Station.APPRAISAL, Station.FORWARDING, unit=FIRST_UNIT)
    await office.pass_appraisal(case)
    letter = await office.put_in_draft(case)
    await office.issue_on_paper(letter, 7)
    await office.wait_for_stage(case, "forwarded")
    today = (await office.now()).astimezone(HANOI).date()
    answered = await office.reopen_nomination(
        case, RecordHigherDecision(office.standing, granted=True, number="1/QĐ-TTg", decided_on=today)
    )
    await office.client.get_workflow_handle(f"decision:{letter}").result()
    await correct_paper_entry(office, letter, number=8)
    await wait_until(lambda: office.get_nomination(case).revision, lambda revision: revision > answered.revision)
    assert await list_notice_facts(office, "decision_renumbered", "number") == []


async def test_a_renumbered_correction_is_announced_with_its_own_number_and_not_again(office):
    case = await office.propose_outside_bloc(Station.APPRAISAL, Station.DECISION, unit=FIRST_UNIT)
    await office.pass_appraisal(case)
    grant = await office.grant_award(case)
    terms = {"kind": DecisionKind.CORRECT, "explanation": "Sai tên"}
    correction = await office.create_change_draft(grant, {case: "Tên đúng"}, **terms)
    await office.issue_on_paper(correction, 20)
    await office.wait_for_notice(FIRST_UNIT, "award_corrected")
    for number in (21, 22):
        await office.client.get_workflow_handle(f"decision:{correction}").result()
        await correct_paper_entry(office, correction, number)
    numbers = await wait_until(
        lambda: list_notice_facts(office, "decision_renumbered", "number"), lambda found: len(found) >= 2
    )
    assert numbers == ["21/QĐ-UBND", "22/QĐ-UBND"]
    await office.wait_for_notice(FIRST_UNIT, "award_corrected")
