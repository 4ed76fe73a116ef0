"""After a ballot is opened and before its box exists, voters are asked to retry.

The tests start from the cases of tests/seed-data.md, where the round `2024.kinh-te` is voting and the sittings `s-3` to
`s-6` vote item by item.
"""

from dataclasses import replace

import pytest

from suyton.domain.round.requests import ExtendBallot
from suyton.domain.sitting.requests import OpenItem
from tests.api.callers import read_problem, sign_in_client
from tests.pages.form_requests import SOON_UTC

pytestmark = pytest.mark.slow


def of_a_bloc(registrar):
    """Give a round a ballot whose box does not exist yet, and return the round and a login."""
    round_ = replace(registrar.database.case_queries.get_round("2024.kinh-te"), ballot_id="2024.kinh-te.b9")
    return registrar.record_request(
        round_, ExtendBallot(registrar.actor("so-tai-chinh"), SOON_UTC, "Họp muộn")
    ), "so-tai-chinh"


def of_the_council(registrar):
    """Open the vote on a sitting's item without creating its box, and return the sitting and a login."""
    sitting = registrar.database.case_queries.get_sitting("s-4")
    item = OpenItem(registrar.actor("thu-ky"), sitting.agenda[0].nomination_id)
    return registrar.record_request(sitting, item), "pho-chu-tich"


@pytest.mark.parametrize("opened", [of_a_bloc, of_the_council])
async def test_a_ballot_without_its_box_is_awaited_and_not_unknown(visitor, populated, opened):
    owner, voter = opened(populated)
    for login, ballot_id, answer in (
        (voter, owner.ballot_id, (503, "unsettled")),
        (voter, f"{owner.id}.b7", (404, "unknown")),
        ("so-y-te", owner.ballot_id, (404, "unknown")),
    ):
        caller = await sign_in_client(visitor, login)
        assert read_problem(await caller.get(f"/ballots/{ballot_id}")) == answer
        paper = {"choices": {}, "rest": "yes"}
        assert read_problem(await caller.post_act(f"/ballots/{ballot_id}/papers", paper)) == answer
