"""A bloc's year from February: plan, registrations, the review at half-time, and then the scores."""

from dataclasses import replace
from datetime import datetime, timedelta

import pytest

from suyton.domain.errors import ReasonMissing, WrongStage
from suyton.domain.round.requests import LaunchYear, OpenScoring, Register, ReviewYear
from suyton.domain.round.state import check_may_propose
from suyton.domain.working_days import HANOI
from tests.factories.blanks import FLAG, MERIT
from tests.paths import over_time
from tests.support.case_driver import FIRST_UNIT, SECOND_UNIT
from tests.support.office import Office


@over_time
async def begun_with_a_plan(office: Office) -> None:
    """Whoever is silent is reminded and needs a reason afterwards; nobody proposes before the scores."""
    office.year = (await office.now()).year + 1
    await office.start_round(LaunchYear(office.leader, "Đẩy mạnh chuyển đổi số"))
    for unit in office.units[1:]:
        aims = Register(office.officer(unit), unit, (FLAG, MERIT), "100% hồ sơ đúng hạn")
        await office.send_update(office.round_chain, aims)
    await office.environment.sleep(timedelta(days=45))
    notices = [(await office.count_notices(office.officer(unit)))["registration_awaited"] for unit in office.units]
    assert notices == [2, 1, 1, 1, 1]
    late = Register(office.officer(FIRST_UNIT), FIRST_UNIT, (MERIT,), "Không có hồ sơ quá hạn")
    with pytest.raises(ReasonMissing):
        await office.send_update(office.round_chain, late)
    await office.send_update(office.round_chain, replace(late, reason="Mới kiện toàn lãnh đạo"))
    august = datetime(office.year, 8, 1, tzinfo=HANOI)
    await office.environment.sleep(august - await office.now())
    assert (await office.count_notices(office.leader))["review_awaited"] == 1
    await office.send_update(office.round_chain, ReviewYear(office.leader, "Tám đơn vị đạt tiến độ"))
    with pytest.raises(WrongStage):
        check_may_propose(office.round, SECOND_UNIT)
    await office.send_update(office.round_chain, OpenScoring(office.leader, await office.time_from_now(days=10)))
    assert (await office.count_notices(office.officer(FIRST_UNIT)))["scoring_opened"] == 1
    nomination = await office.propose(FIRST_UNIT)
    await office.score_units()
    await office.put_to_vote(nomination)
    line = office.round.get_unit_score(FIRST_UNIT)
    assert line.registration is not None
    assert line.registration.award_ids == (MERIT,)
    assert line.final_score == 98
