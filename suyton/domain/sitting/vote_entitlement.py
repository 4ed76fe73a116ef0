"""One vote per member and item: who has had a ballot paper, and who is asked in writing.

If a council votes item by item, attendance differs between items. A member who leaves is asked in
writing about the items on which their seat cast no paper. A member who comes late is asked about
the items that were closed before.
"""

from dataclasses import replace

from suyton.domain.ballot.ballot import Candidate, Turnout, Voter
from suyton.domain.ballot.paper_count import find_paper_count
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.sitting.agenda_items import list_absent_voter_ids, list_agenda_or_revote_items
from suyton.domain.sitting.state import ItemVote, Opinion, Sitting
from suyton.domain.units.organisation import Seat


def list_seat_voter_ids(sitting: Sitting, member_id: str) -> tuple[str, ...]:
    """List the accounts that can vote for a member's seat: the member and their stand-in."""
    return member_id, *(stand_in.account_id for stand_in in sitting.stand_ins if stand_in.member_id == member_id)


def list_item_voters(sitting: Sitting, vote: ItemVote) -> tuple[Voter, ...]:
    if vote.off_roll is None:
        return sitting.roll
    return tuple(voter for voter in sitting.possible_voters if voter.id not in vote.off_roll)


def freeze_closed_vote_rolls(sitting: Sitting) -> Sitting:
    """Record who was absent on each closed item vote that does not say so yet. Call this before attendance changes."""
    absent_voter_ids = list_absent_voter_ids(sitting)
    item_votes = (
        replace(vote, off_roll=absent_voter_ids) if vote.is_closed and vote.off_roll is None else vote
        for vote in sitting.item_votes
    )
    return replace(sitting, item_votes=tuple(item_votes))


def record_item_non_voters(sitting: Sitting, turnout: Turnout) -> Sitting:
    """Record who on an item's roll had cast no paper when its box closed."""
    non_voter_ids = tuple(voter.id for voter in turnout.awaited)
    item_votes = (
        replace(vote, not_cast=non_voter_ids) if vote.ballot_id == turnout.ballot_id else vote
        for vote in sitting.item_votes
    )
    return replace(sitting, item_votes=tuple(item_votes))


def list_closed_item_votes(sitting: Sitting) -> tuple[ItemVote, ...]:
    """List the closed votes on single items. A second ballot starts afresh, so it has none."""
    if sitting.second is not None:
        return ()
    return tuple(vote for vote in sitting.item_votes if vote.is_closed)


def _list_seat_voters_on_roll(sitting: Sitting, vote: ItemVote, seat: Seat) -> set[str]:
    absent_voter_ids = list_absent_voter_ids(sitting) if vote.off_roll is None else vote.off_roll
    return set(list_seat_voter_ids(sitting, seat.account_id)).difference(absent_voter_ids)


def _list_item_ids_voted_by_seat(sitting: Sitting, seat: Seat) -> set[str]:
    return {
        vote.nomination_id
        for vote in list_closed_item_votes(sitting)
        if _list_seat_voters_on_roll(sitting, vote, seat).difference(vote.not_cast)
    }


def list_member_opinions(sitting: Sitting, member_id: str) -> tuple[Opinion, ...]:
    """List a member's opinions; there are several if they missed further items after answering."""
    return tuple(opinion for opinion in sitting.opinions if opinion.account_id == member_id)


def list_items_owed_written_opinion(sitting: Sitting, seat: Seat) -> tuple[Candidate, ...]:
    """List the items on which a member has missed the vote, and has not yet answered in writing."""
    remaining_items = list_agenda_or_revote_items(sitting)
    if seat in sitting.absent:
        missed_ids = {item.nomination_id for item in remaining_items} - _list_item_ids_voted_by_seat(sitting, seat)
    elif sitting.asks_absent_only:
        return ()
    else:
        closed_votes = list_closed_item_votes(sitting)
        missed_ids = {vote.nomination_id for vote in closed_votes if not _list_seat_voters_on_roll(sitting, vote, seat)}

    for opinion in list_member_opinions(sitting, seat.account_id):
        missed_ids.difference_update(opinion.choices)
    return tuple(item for item in remaining_items if item.nomination_id in missed_ids)


def list_seats_owing_opinion(sitting: Sitting) -> tuple[Seat, ...]:
    if find_paper_count(sitting.paper_counts, sitting.ballot_id):
        return ()  # the minutes have their opinions
    if sitting.asks_absent_only or not list_closed_item_votes(sitting):
        author_ids = {opinion.account_id for opinion in sitting.opinions}
        return tuple(seat for seat in sitting.absent if seat.account_id not in author_ids)
    return tuple(seat for seat in sitting.voting_seats if list_items_owed_written_opinion(sitting, seat))


def list_seats_asked_in_writing(sitting: Sitting) -> tuple[Seat, ...]:
    account_ids = {seat.account_id for seat in list_seats_owing_opinion(sitting)}
    account_ids |= {opinion.account_id for opinion in sitting.opinions}
    return tuple(seat for seat in sitting.voting_seats if seat.account_id in account_ids)


def list_seats_with_scanned_opinion(sitting: Sitting) -> tuple[Seat, ...]:
    author_ids = {opinion.account_id for opinion in sitting.opinions if opinion.paper is not None}
    return tuple(seat for seat in sitting.voting_seats if seat.account_id in author_ids)


def remove_scanned_opinions(sitting: Sitting, *seats: Seat) -> Sitting:
    """Remove the opinions that the office entered from paper. Online ones stay."""
    member_ids = {seat.account_id for seat in seats}
    opinions = (
        opinion for opinion in sitting.opinions if opinion.paper is None or opinion.account_id not in member_ids
    )
    return replace(sitting, opinions=tuple(opinions))


def list_accounts_with_opinion(sitting: Sitting, nomination_id: str = "") -> tuple[str, ...]:
    """List the accounts whose seat gave a written opinion on this nomination, or on any item if no id is given."""
    return tuple(
        account_id
        for opinion in sitting.opinions
        if not nomination_id or nomination_id in opinion.choices
        for account_id in list_seat_voter_ids(sitting, opinion.account_id)
    )


def leaves_out_silent_members(sitting: Sitting, rulebook: Rulebook) -> bool:
    """Return whether the count may be based on fewer than all members, so that its base is not known before it."""
    return rulebook.leaves_out_silent_members(item.award_id for item in sitting.agenda)


def count_electorate(sitting: Sitting, rulebook: Rulebook) -> int:
    """Return the number of members on which the count is based.

    This is the voting membership. Some rule packs exclude absent members who neither voted nor
    answered on any item. Source: Decree 98/2023 Art. 30.7 (on the total membership).
    """
    if not leaves_out_silent_members(sitting, rulebook):
        return sitting.member_count

    silent_seats = [
        seat
        for seat in sitting.absent
        if not list_member_opinions(sitting, seat.account_id) and not _list_item_ids_voted_by_seat(sitting, seat)
    ]
    return sitting.member_count - len(silent_seats)
