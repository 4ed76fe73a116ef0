"""A sitting counts each member once and what it records, and a refused count does not stall it."""

import pytest

from suyton.domain.ballot.ballot import Choice
from suyton.domain.errors import BallotClosed
from suyton.domain.sitting.requests import RecordOpinion, RemoveOpinion, TakeBackSittingAct
from tests.paths.uncounted import key_file
from tests.support.waiting import wait_until

pytestmark = pytest.mark.slow


async def test_opinions_cannot_change_while_they_are_counted(office):
    sitting, nomination = await office.create_sitting_with_nominations()
    chain = f"sitting:{sitting}"
    absent = office.members[14]
    await office.record_presence(sitting, office.members[:14])
    key_file(office, office.get_sitting(sitting).ballot_id).unlink()  # keeps the count waiting
    await office.cast_votes(office.members[:14], [nomination])
    scan = office.store_file(b"%PDF-1.7 signed")
    await office.send_update(chain, RecordOpinion(office.secretary, absent.account_id, {}, scan, rest=Choice.YES))
    await wait_until(lambda: office.count_notices(office.standing), lambda told: told["ballot_key_missing"])
    for request in (
        RemoveOpinion(office.secretary, absent.account_id, "Ghi nhầm"),
        TakeBackSittingAct(office.secretary),
    ):
        with pytest.raises(BallotClosed):
            await office.send_update(chain, request)
    with pytest.raises(BallotClosed):
        await office.give_opinion(sitting, absent, {nomination: Choice.NO})


async def test_a_ballot_in_which_a_member_would_count_twice_is_held_again(office, monkeypatch):
    sitting, nomination = await office.create_sitting_with_nominations()
    await office.record_presence(sitting, office.members[:14])
    await office.cast_votes(office.members[:14], [nomination])
    with monkeypatch.context() as patch:
        voters = tuple(member.account_id for member in office.members[1:])
        patch.setattr(office.database.ballot_box, "list_voters", lambda _: voters)
        await office.give_opinion(sitting, office.members[14], {nomination: Choice.YES})
        await wait_until(lambda: office.get_sitting(sitting), lambda state: state.stage == "convened")
    assert office.get_sitting(sitting).tally is None
    assert (await office.count_notices(office.standing))["too_many_votes"] == 1
    await office.recommend_in_council(nomination)
