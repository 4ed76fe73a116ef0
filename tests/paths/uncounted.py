"""A ballot whose papers cannot be decrypted, played on a time-skipping server."""

from datetime import timedelta
from pathlib import Path as File

from suyton.adapters.ballot_encryption.key_folder import FolderKeys
from suyton.domain.ballot.ballot import BallotStage
from suyton.domain.rules.award_rules import TieRule, VoteBy
from tests.paths import over_time
from tests.paths.tie import tie_in_bloc
from tests.support.office import Office

A_DAY = timedelta(days=1, minutes=1)


@over_time
async def key_lost_in_the_bloc(office: Office) -> None:
    """The key is gone for good: after a day the ballot is void, and the bloc votes again."""
    nomination = await office.create_nomination_at("in_bloc")
    ballot_id = await office.open_ballot()
    key_file(office, ballot_id).unlink()
    await office.wait_for_stage(nomination, "in_ballot")
    await office.cast_votes(office.officers, [nomination])
    await _check_notified_once(office)
    await office.environment.sleep(A_DAY)
    await office.wait_for_stage(nomination, "in_bloc")
    assert office.get_nomination(nomination).outcome == "ballot_uncounted"
    void = office.database.case_queries.get_ballot_view(ballot_id)
    assert (void.stage, void.tally) == (BallotStage.VOID, None)
    await office.put_to_vote(nomination)
    await office.endorse_in_bloc(nomination)


@over_time
async def key_brought_back_to_the_bloc(office: Office) -> None:
    """The key folder is back within the day, and the papers are counted as usual."""
    nomination = await office.create_nomination_at("in_bloc")
    ballot_id = await office.open_ballot()
    file = key_file(office, ballot_id)
    moved_key = file.rename(file.with_suffix(".away"))
    await office.wait_for_stage(nomination, "in_ballot")
    await office.cast_votes(office.officers, [nomination])
    await _check_notified_once(office)
    await office.environment.sleep(timedelta(hours=5))
    await _check_notified_once(office)
    moved_key.rename(file)
    await office.environment.sleep(timedelta(hours=1))
    await office.wait_for_stage(nomination, "acclaimed")
    assert not file.exists()


@over_time
async def key_lost_at_the_council(office: Office) -> None:
    """The sitting stays convened: presence is recorded again and the council votes again."""
    sitting, nomination = await office.create_sitting_with_nominations()
    await office.record_presence(sitting, office.members)
    ballot_id = office.get_sitting(sitting).ballot_id
    key_file(office, ballot_id).unlink()
    await office.cast_votes(office.members, [nomination])
    await _check_notified_once(office)
    await office.environment.sleep(A_DAY)
    held = office.get_sitting(sitting)
    assert (held.stage, held.present, held.ballot_id) == ("convened", (), ballot_id)
    await office.record_presence(sitting, office.members)
    assert office.get_sitting(sitting).ballot_id != ballot_id
    await office.cast_votes(office.members, [nomination])
    await office.wait_for_stage(nomination, "awaiting_decision")


@over_time
async def second_ballot_unopened(office: Office) -> None:
    """Those tied still are, and the leader has them voted on once more."""
    first, second = await tie_in_bloc(office, TieRule.CASTING, second_ballots=1)
    await office.hold_second_ballot(office.round_chain, office.leader)
    ballot_id = f"{office.round_id}.b2"
    key_file(office, ballot_id).unlink()
    await office.cast_second_votes(ballot_id, office.officers, {first: len(office.officers), second: 1})
    await _check_notified_once(office)
    await office.environment.sleep(A_DAY)
    assert office.database.case_queries.get_ballot_view(ballot_id).stage is BallotStage.VOID
    assert office.round.stage == "tied"
    await office.wait_for_outcome(first, "ballot_uncounted")
    await office.hold_second_ballot(office.round_chain, office.leader)
    yes_votes = {first: 1, second: len(office.officers)}
    await office.cast_second_votes(f"{office.round_id}.b3", office.officers, yes_votes)
    await office.wait_for_stage(second, "acclaimed")
    await office.wait_for_stage(first, "not_acclaimed")


@over_time
async def key_lost_of_one_item(office: Office) -> None:
    """Voted on item by item: the one whose papers stay shut is put off, the other is counted."""
    sitting, first, second = await office.create_sitting_with_nominations(2, vote_by=VoteBy.ITEM_BY_ITEM)
    await office.record_presence(sitting, office.members)
    lost = await office.open_item(sitting, first)
    key_file(office, lost).unlink()
    await office.cast_votes(office.members, [first])
    await office.wait_for_item_closed(sitting, first)
    await office.open_item(sitting, second)
    await office.cast_votes(office.members, [second])
    await _check_notified_once(office)
    await office.environment.sleep(A_DAY)
    await office.wait_for_stage(second, "awaiting_decision")
    await office.wait_for_outcome(first, "item_put_off")
    held = await office.wait_for_conclusion(sitting)
    assert [removal.item.nomination_id for removal in held.set_aside] == [first]
    assert [line.nomination_id for line in held.tally.lines] == [second]


def key_file(office: Office, ballot_id: str) -> File:
    keys = office.database.ballot_keys
    assert isinstance(keys, FolderKeys)
    return keys.get_key_path(ballot_id)


async def _check_notified_once(office: Office) -> None:
    """The standing body has one notice, which names the folder."""
    await office.environment.sleep(timedelta(minutes=1))
    page = office.database.case_queries.list_notices(office.standing, await office.now(), limit=200)
    notices = [notice for notice in page.items if notice.code == "ballot_key_missing"]
    assert len(notices) == 1
    assert notices[0].facts["folder"].endswith("ballot-keys")
