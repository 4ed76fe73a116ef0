"""A bloc leader's home page names the same next step as the round.

The tests start from the cases of tests/seed-data.md.
"""

from datetime import UTC, datetime, timedelta
from decimal import Decimal

import pytest

from suyton.domain.round.requests import ExtendScoring, SubmitSelfScore
from suyton.domain.units.organisation import BlocYear
from tests.pages.signing_in import sign_in

pytestmark = pytest.mark.slow

UNITS = LEADER, DEPUTY, _ = "van-phong", "thanh-tra", "so-tu-phap"


async def test_adopting_is_the_main_step_also_while_cross_checks_are_missing(populated, visitor):
    populated.database.organisation.save_bloc_year(
        BlocYear(bloc_id="noi-chinh", year=2021, leader_unit_id=LEADER, deputy_unit_id=DEPUTY, member_unit_ids=UNITS)
    )
    round_ = populated.open_round("noi-chinh", 2021, LEADER)
    later = datetime.now(UTC) + timedelta(days=400)
    round_ = populated.record_request(round_, ExtendScoring(populated.actor(LEADER), later, "Chờ số liệu"))
    for unit in UNITS:
        round_ = populated.record_request(round_, SubmitSelfScore(populated.actor(unit), unit, Decimal(95)))
    await sign_in(visitor, LEADER)
    home = (await visitor.get("/tasks")).text
    assert "Còn 3 đơn vị chưa được chấm chéo" in home  # "3 units are not cross-checked yet"
    assert ("/rounds/2021.noi-chinh/checks" in home, "/rounds/2021.noi-chinh/scores" in home) == (False, True)
    page = (await visitor.get("/rounds/2021.noi-chinh")).text
    assert '<a class="button main stretch" href="/rounds/2021.noi-chinh/scores"' in page
    # In English: "Adopt the scores"
    assert '<button type="submit" class="main">Chốt điểm' in (await visitor.get("/rounds/2021.noi-chinh/scores")).text
