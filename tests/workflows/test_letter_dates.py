"""A letter to the higher level stays dated before the answer to it."""

from datetime import timedelta

import pytest

from suyton.domain.decision.requests import CorrectEntry
from suyton.domain.errors import LetterDatedAfterItsAnswer
from suyton.domain.nomination.requests import RecordHigherDecision
from suyton.domain.procedure import Act
from suyton.domain.rules.award_rules import Station

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("is_granted", [True, False])
async def test_a_letter_cannot_be_corrected_to_a_day_after_its_answer(office, is_granted):
    nomination = await office.propose_outside_bloc(Station.APPRAISAL, Station.FORWARDING)
    await office.pass_appraisal(nomination)
    draft = await office.put_in_draft(nomination)
    await office.issue_on_paper(draft, 7)
    await office.wait_for_stage(nomination, "forwarded")
    letter = office.get_decision(draft)
    repository = office.database.cases
    in_two_days = await office.time_from_now(days=2)

    def correct(days):
        day = letter.dated_on + timedelta(days)
        leave = repository.assignment_on(letter, day)
        request = CorrectEntry(office.clerk, number=7, signed_on=day, assignment=leave, reason="Nhầm ngày")
        act = Act("correct", office.clerk, in_two_days, request.reason)
        return office.database.paper_entries.dry_run_paper_decision_step(
            request.validate_and_apply(letter, act, office.rulebook)
        )

    assert correct(1).dated_on > letter.dated_on
    answer = RecordHigherDecision(office.standing, is_granted, "12/TTg", letter.dated_on, remark="Đã xét")
    await office.reopen_nomination(nomination, answer)
    with pytest.raises(LetterDatedAfterItsAnswer):
        correct(1)
