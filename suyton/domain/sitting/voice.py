"""One vote per member and item: who has had a ballot paper, and who is asked in writing.

If a council votes item by item, attendance differs between items. A member who leaves is asked in
writing about the items on which their seat cast no paper. A member who comes late is asked about
the items that were closed before.
"""

from dataclasses import replace

from suyton.domain.ballot.ballot import Candidate, Turnout, Voter
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.rules.terms import Unreturned
from suyton.domain.sitting.items import left_to_vote_on, list_off_roll
from suyton.domain.sitting.state import ItemVote, Opinion, Sitting
from suyton.domain.units.organisation import Seat


def list_voter_ids(sitting: Sitting, member_id: str) -> tuple[str, ...]:
    """List the accounts that can vote for a member's seat: the member and their stand-in."""
    return member_id, *(one.account_id for one in sitting.stand_ins if one.member_id == member_id)


def find_roll(sitting: Sitting, vote: ItemVote) -> tuple[Voter, ...]:
    """Return who could cast a paper on one item."""
    if vote.off_roll is None:
        return sitting.roll
    return tuple(one for one in sitting.possible_voters if one.id not in vote.off_roll)


def fill_in_rolls(sitting: Sitting) -> Sitting:
    """Store the current roll on closed votes that lack one, before the attendance changes."""
    off_roll = list_off_roll(sitting)
    votes = (
        replace(vote, off_roll=off_roll) if vote.is_closed and vote.off_roll is None else vote
        for vote in sitting.item_votes
    )
    return replace(sitting, item_votes=tuple(votes))


def record_turnout(sitting: Sitting, turnout: Turnout) -> Sitting:
    """Record who on an item's roll had cast no paper when its box closed."""
    not_cast = tuple(one.id for one in turnout.awaited)
    votes = (
        replace(vote, not_cast=not_cast) if vote.ballot_id == turnout.ballot_id else vote for vote in sitting.item_votes
    )
    return replace(sitting, item_votes=tuple(votes))


def list_closed_votes(sitting: Sitting) -> tuple[ItemVote, ...]:
    """List the closed votes on single items. A second ballot starts afresh, so it has none."""
    if sitting.second is not None:
        return ()
    return tuple(vote for vote in sitting.item_votes if vote.is_closed)


def _find_voters_on_roll(sitting: Sitting, vote: ItemVote, seat: Seat) -> set[str]:
    off_roll = list_off_roll(sitting) if vote.off_roll is None else vote.off_roll
    return set(list_voter_ids(sitting, seat.account_id)).difference(off_roll)


def _find_items_cast(sitting: Sitting, seat: Seat) -> set[str]:
    """Find the closed items whose box holds a paper of this seat."""
    return {
        vote.nomination_id
        for vote in list_closed_votes(sitting)
        if _find_voters_on_roll(sitting, vote, seat).difference(vote.not_cast)
    }


def list_opinions_of(sitting: Sitting, member_id: str) -> tuple[Opinion, ...]:
    """List a member's opinions. There are several if they missed further items after answering."""
    return tuple(one for one in sitting.opinions if one.account_id == member_id)


def list_unanswered(sitting: Sitting, seat: Seat) -> tuple[Candidate, ...]:
    """List the items on which a member may still answer in writing."""
    left = left_to_vote_on(sitting)
    if seat in sitting.absent:
        missed = {item.nomination_id for item in left} - _find_items_cast(sitting, seat)
    elif sitting.asks_absent_only:
        return ()
    else:
        closed = list_closed_votes(sitting)
        missed = {vote.nomination_id for vote in closed if not _find_voters_on_roll(sitting, vote, seat)}
    missed.difference_update(*(one.choices for one in list_opinions_of(sitting, seat.account_id)))
    return tuple(item for item in left if item.nomination_id in missed)


def list_unreturned(sitting: Sitting) -> tuple[Seat, ...]:
    """List the members whose written opinion is awaited."""
    if sitting.asks_absent_only or not list_closed_votes(sitting):
        answered = {opinion.account_id for opinion in sitting.opinions}
        return tuple(seat for seat in sitting.absent if seat.account_id not in answered)
    return tuple(seat for seat in sitting.voting if list_unanswered(sitting, seat))


def list_asked(sitting: Sitting) -> tuple[Seat, ...]:
    """List the members who are asked in writing, whether they have answered or not."""
    asked = {one.account_id for one in list_unreturned(sitting)}
    asked |= {one.account_id for one in sitting.opinions}
    return tuple(seat for seat in sitting.voting if seat.account_id in asked)


def list_entered(sitting: Sitting) -> tuple[Seat, ...]:
    """List the members for whom the office has entered an opinion from paper."""
    entered = {one.account_id for one in sitting.opinions if one.paper is not None}
    return tuple(seat for seat in sitting.voting if seat.account_id in entered)


def remove_entered_opinions(sitting: Sitting, *seats: Seat) -> Sitting:
    """Remove what the office has entered for these members. Their own answers stay."""
    members = {seat.account_id for seat in seats}
    remaining = (one for one in sitting.opinions if one.paper is None or one.account_id not in members)
    return replace(sitting, opinions=tuple(remaining))


def list_opinion_accounts(sitting: Sitting, nomination_id: str = "") -> tuple[str, ...]:
    """List the accounts whose seat answered one item, or the whole list, in writing."""
    return tuple(
        account_id
        for opinion in sitting.opinions
        if not nomination_id or nomination_id in opinion.choices
        for account_id in list_voter_ids(sitting, opinion.account_id)
    )


def electorate(sitting: Sitting, rulebook: Rulebook) -> int:
    """Return the number of members on which the count is based.

    This is the voting membership. Some rule packs exclude absent members who neither voted nor
    answered on any item. Source: Decree 98/2023 Art. 30.7 (on the total membership).
    """
    if rulebook.unreturned_opinions is not Unreturned.LEFT_OUT:
        return sitting.members
    return sitting.members - sum(
        not list_opinions_of(sitting, seat.account_id) and not _find_items_cast(sitting, seat)
        for seat in sitting.absent
    )
