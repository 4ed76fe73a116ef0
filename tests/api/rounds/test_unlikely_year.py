"""A vote on paper that is dated a year too early gets the same warning on the pages and in the API."""

from datetime import datetime

import pytest

from suyton.domain.working_days import HANOI
from tests.api.callers import MERIT
from tests.api.nominations.stages import DEPUTY, LEADER, STANDING_BODY, UNIT
from tests.api.rounds.bloc import Bloc
from tests.pages.signing_in import open_as
from tests.provinces.province import get_id

pytestmark = pytest.mark.slow
SCORES = {LEADER: 95, DEPUTY: 90, UNIT: 89}
LAST_YEAR = datetime.now(HANOI).year - 1


@pytest.mark.parametrize(("month", "codes"), [("01", ["vote_year_unlikely"]), ("12", [])])
async def test_a_blocs_vote_early_in_the_year_that_it_reviews_gets_a_warning(own_province, month, codes):
    bloc = await Bloc.open_round(own_province, year=LAST_YEAR)
    await bloc.score(SCORES)
    await bloc.adopt(SCORES)
    count = {
        "held_at": f"{LAST_YEAR}-{month}-08T09:00:00+07:00",
        "ballot_papers": 3,
        "votes": [{"nomination_id": f"{get_id(bloc.path)}.{UNIT}.{MERIT}", "yes": 3}],
        "minutes": await (await own_province.sign_in(LEADER)).upload_paper("ballot_minutes"),
    }

    warnings = (await bloc.post_act_ok("paper-counts", count))["warnings"]
    assert [warning["code"] for warning in warnings] == codes
    for login, path in ((LEADER, bloc.path), (STANDING_BODY, f"{bloc.path}/paper-count")):
        words = (await open_as(own_province.client, login, path)).words
        assert ("nhập nhầm năm" in words) is bool(codes)  # "typed the wrong year"

    ballot_id = (await bloc.read())["paper_counts"][-1]["ballot_id"]
    confirmation = await bloc.post_act_ok(f"paper-counts/{ballot_id}/confirmation", {}, by=STANDING_BODY)
    assert confirmation["warnings"] == warnings
