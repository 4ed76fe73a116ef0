"""Build a council's ballots from the state of its sitting."""

from dataclasses import replace

from suyton.domain.authority import Role
from suyton.domain.ballot.ballot import AwardBallotRule, Ballot, Candidate, rules_for
from suyton.domain.rules.rulebook import BallotRule, Rulebook
from suyton.domain.rules.terms import TieRule, VoteBy
from suyton.domain.sitting import items as sitting_items
from suyton.domain.sitting import voice
from suyton.domain.sitting.state import ItemVote, Sitting
from suyton.domain.units.organisation import Seat


def rules(sitting: Sitting, slate: tuple[Candidate, ...], rulebook: Rulebook) -> tuple[AwardBallotRule, ...]:
    """Return the council's ballot rule for each award on a slate."""
    found = rules_for(slate, rulebook, lambda award: award.council_ballot)
    if not sitting.chairing:
        # Without a chair, nobody could give the casting vote.
        found = tuple(replace(line, rule=_without_casting(line.rule)) for line in found)
    return found


def build_council_ballot(sitting: Sitting, rulebook: Rulebook) -> Ballot:
    """Build the ballot on the whole agenda: those present vote, and all members form the base.

    Items set aside after the vote opened are still on the ballot papers. A second ballot covers
    only the tied candidates.
    """
    if sitting.second is not None:
        return _ballot(sitting, sitting.ballot_id, sitting.second.slate, sitting.second.rules)
    since = (one for one in sitting.set_aside if one.at > sitting.stage_since)
    slate = (*sitting.agenda, *(one.item for one in since))
    return _ballot(sitting, sitting.ballot_id, slate, rules(sitting, slate, rulebook))


def asked_in_writing(
    sitting: Sitting, seat: Seat, rulebook: Rulebook
) -> tuple[tuple[Candidate, ...], tuple[AwardBallotRule, ...]]:
    """Return the items that a member answers in writing, all at once, and their rules."""
    slate = voice.list_unanswered(sitting, seat)
    if sitting.second is not None:
        return slate, sitting.second.rules
    return slate, rules(sitting, slate, rulebook)


def item_ballot(sitting: Sitting, vote: ItemVote, rulebook: Rulebook) -> Ballot:
    """Build the ballot on one item, without its quota, which is applied across all items later."""
    slate = tuple(item for item in sitting.agenda if item.nomination_id == vote.nomination_id)
    alone = tuple(replace(line, rule=replace(line.rule, quota=None)) for line in rules(sitting, slate, rulebook))
    found = _ballot(sitting, vote.ballot_id, slate, alone)
    return replace(found, opens_at=vote.opened_at, roll=voice.find_roll(sitting, vote))


def current_sitting_ballot(sitting: Sitting, rulebook: Rulebook) -> Ballot | None:
    """Return the sitting's current ballot, or None between two items."""
    if sitting.vote_by is VoteBy.ONE_PAPER or sitting.second is not None:
        return build_council_ballot(sitting, rulebook)
    vote = sitting_items.open_vote(sitting)
    return None if vote is None else item_ballot(sitting, vote, rulebook)


def _without_casting(rule: BallotRule) -> BallotRule:
    """Adapt a rule to a sitting without a chair: a tie that needs a casting vote carries nobody."""
    tie = TieRule.NOBODY if rule.tie is TieRule.CASTING else rule.tie
    return replace(rule, tie=tie, second_ballots=0)


def _ballot(
    sitting: Sitting, ballot_id: str, slate: tuple[Candidate, ...], rules: tuple[AwardBallotRule, ...]
) -> Ballot:
    if sitting.closes_at is None:
        raise RuntimeError("a ballot has a closing time")
    return Ballot(
        id=ballot_id,
        owner=sitting.chain,
        workflow_id=sitting.chain,
        slate=slate,
        rules=rules,
        voter_role=Role.COUNCIL_MEMBER,
        roll=sitting.roll,
        electorate=sitting.members,
        opens_at=sitting.stage_since,
        closes_at=sitting.closes_at,
        secret=any(line.rule.secret for line in rules),
        title=sitting.council_name,
        quorum_by_votes=True,
    )
