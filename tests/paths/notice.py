"""Paths on which notices are written with their acts."""

from datetime import timedelta

from suyton.domain.nomination.requests import Resubmit, ReturnForSupplement, Withdraw
from tests.paths import over_time
from tests.support.case_driver import FIRST_UNIT
from tests.support.office import Office


async def notified_with_each_act(office: Office) -> None:
    """Whoever sees an act's result finds its notice, and gets no reminder at the same moment."""
    unit = office.officer(FIRST_UNIT)
    nomination = await office.create_nomination_at("in_appraisal")
    assert (await office.count_notices(office.standing))["round_reported"] == 1
    await office.act_on_nomination(nomination, ReturnForSupplement(office.standing, "Thiếu biên bản"))
    await office.act_on_nomination(nomination, Resubmit(unit, remark="Đã đủ"))
    await office.pass_appraisal(nomination)
    await office.put_on_agenda(nomination)
    await office.recommend_in_council(nomination)
    await office.grant_award(nomination)
    expected = {
        "invited_to_propose": 1,  # the unit leads its bloc, and has not proposed itself for the flag
        "ballot_opened": 1,
        "vote_counted": 1,
        "nomination_acclaimed": 1,
        "nomination_returned": 1,
        "nomination_awarded": 1,
    }
    assert await office.count_notices(unit) == expected
    assert await office.count_notices(office.members[0]) == {"sitting_convened": 1, "vote_counted": 1}
    await office.wait_for_workflow_end(nomination)
    assert await office.count_notices(unit) == expected


@over_time
async def reminded_in_one_transaction(office: Office) -> None:
    """All units without a score are reminded together."""
    await office.open_round(timedelta(days=30))
    await office.environment.sleep(timedelta(days=31))
    for unit in office.officers:
        assert await office.count_notices(unit) == {"scores_reminder": 1, "scores_overdue": 1}


@over_time
async def ended_before_its_timer(office: Office) -> None:
    """The withdrawal is only in the database. At its first timer the run finds that, and reminds nobody."""
    case = office.get_nomination(await office.create_nomination_at("in_appraisal"))
    await office.record_without_workflow(case, Withdraw(office.officer(case.unit_id), "Rút"))
    await office.environment.sleep(timedelta(days=120))
    await office.wait_for_workflow_end(case.id)
    notices = await office.count_notices(office.standing)
    assert (notices["nomination_reminder"], notices["nomination_overdue"]) == (0, 0)
