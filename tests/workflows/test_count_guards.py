"""A sitting counts each member once and what it records, and a refused count does not stall it."""

import pytest

from suyton.domain.ballot.ballot import Choice
from suyton.domain.errors import BallotClosed
from suyton.domain.sitting.requests import RecordOpinion, RemoveOpinion, TakeBackSittingAct
from tests.paths.uncounted import key_file
from tests.support.waiting import until


async def test_opinions_cannot_change_while_they_are_counted(office):
    sitting, nomination = await office.bring_to_council()
    chain, absent = f"sitting:{sitting}", office.members[14]
    await office.attend(sitting, office.members[:14])
    key_file(office, office.sitting(sitting).ballot_id).unlink()  # keeps the count waiting
    await office.vote(office.members[:14], [nomination])
    scan = office.keep(b"%PDF-1.7 signed")
    await office.act(chain, RecordOpinion(office.secretary, absent.account_id, {}, scan, rest=Choice.YES))
    await until(lambda: office.notices(office.standing), lambda told: told["ballot_key_missing"])
    for request in (
        RemoveOpinion(office.secretary, absent.account_id, "Ghi nhầm"),
        TakeBackSittingAct(office.secretary),
    ):
        with pytest.raises(BallotClosed):
            await office.act(chain, request)
    with pytest.raises(BallotClosed):
        await office.opine(sitting, absent, {nomination: Choice.NO})


async def test_a_ballot_in_which_a_member_would_count_twice_is_held_again(office, monkeypatch):
    sitting, nomination = await office.bring_to_council()
    await office.attend(sitting, office.members[:14])
    await office.vote(office.members[:14], [nomination])
    with monkeypatch.context() as patch:
        voters = tuple(one.account_id for one in office.members[1:])
        patch.setattr(office.database.box, "list_voters", lambda _: voters)
        await office.opine(sitting, office.members[14], {nomination: Choice.YES})
        await until(lambda: office.sitting(sitting), lambda one: one.stage == "convened")
    assert office.sitting(sitting).tally is None
    assert (await office.notices(office.standing))["too_many_votes"] == 1
    await office.recommend(nomination)
