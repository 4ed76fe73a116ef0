"""Build a council's ballots from the state of its sitting."""

from dataclasses import replace

from suyton.domain.ballot.ballot import AwardBallotRule, Ballot, Candidate, list_ballot_rules_by_award
from suyton.domain.ballot.paper_count import find_paper_count
from suyton.domain.roles_and_permissions import Role
from suyton.domain.rules.award_rules import TieRule, VoteBy
from suyton.domain.rules.rulebook import AwardRule, BallotRule, Rulebook
from suyton.domain.sitting import agenda_items, vote_entitlement
from suyton.domain.sitting.state import ItemVote, Sitting
from suyton.domain.units.organisation import Seat


def build_council_ballot_rule(sitting: Sitting, award: AwardRule) -> BallotRule:
    return award.council_ballot.limit_quota(sitting.places_left.get(award.id))


def list_council_ballot_rules(
    sitting: Sitting, slate: tuple[Candidate, ...], rulebook: Rulebook
) -> tuple[AwardBallotRule, ...]:
    rules = list_ballot_rules_by_award(slate, rulebook, lambda award: build_council_ballot_rule(sitting, award))
    if not sitting.chairing:
        # Without a chair, nobody could give the casting vote.
        rules = tuple(replace(award_rule, rule=_without_casting_vote(award_rule.rule)) for award_rule in rules)
    return rules


def build_council_ballot(sitting: Sitting, rulebook: Rulebook) -> Ballot:
    """Build the ballot on the whole agenda: those present vote, and the threshold is a share of all members.

    Items set aside after the vote opened are still on the ballot papers. A second ballot covers
    only the tied candidates.
    """
    second_ballot = sitting.second
    if second_ballot is not None:
        return _build_ballot_for_candidates(sitting, sitting.ballot_id, second_ballot.slate, second_ballot.rules)

    removed_items = [removal.item for removal in sitting.set_aside if removal.at > sitting.stage_since]
    slate = (*sitting.agenda, *removed_items)
    return _build_ballot_for_candidates(
        sitting, sitting.ballot_id, slate, list_council_ballot_rules(sitting, slate, rulebook)
    )


def list_opinion_items_and_rules(
    sitting: Sitting, seat: Seat, rulebook: Rulebook
) -> tuple[tuple[Candidate, ...], tuple[AwardBallotRule, ...]]:
    """Return the items that a member answers in writing, all at once, and their rules."""
    slate = vote_entitlement.list_items_owed_written_opinion(sitting, seat)
    if sitting.second is not None:
        return slate, sitting.second.rules
    return slate, list_council_ballot_rules(sitting, slate, rulebook)


def build_item_ballot(sitting: Sitting, vote: ItemVote, rulebook: Rulebook) -> Ballot:
    """Build the ballot on one item, without its quota, which is applied across all items later."""
    slate = tuple(item for item in sitting.agenda if item.nomination_id == vote.nomination_id)
    rules_without_quota = tuple(
        replace(award_rule, rule=replace(award_rule.rule, quota=None))
        for award_rule in list_council_ballot_rules(sitting, slate, rulebook)
    )
    ballot = _build_ballot_for_candidates(sitting, vote.ballot_id, slate, rules_without_quota)
    return replace(ballot, opens_at=vote.opened_at, roll=vote_entitlement.list_item_voters(sitting, vote))


def find_current_ballot(sitting: Sitting, rulebook: Rulebook) -> Ballot | None:
    """Return the sitting's current ballot, or None between the votes on two items and for a vote on paper."""
    if find_paper_count(sitting.paper_counts, sitting.ballot_id):
        return None
    if sitting.vote_by is VoteBy.ONE_PAPER or sitting.second is not None:
        return build_council_ballot(sitting, rulebook)
    vote = agenda_items.find_open_item_vote(sitting)
    return None if vote is None else build_item_ballot(sitting, vote, rulebook)


def _without_casting_vote(rule: BallotRule) -> BallotRule:
    """Adapt a rule to a sitting without a chair: no casting vote and no second ballot."""
    tie = TieRule.NOBODY if rule.tie is TieRule.CASTING else rule.tie
    return replace(rule, tie=tie, second_ballots=0)


def _build_ballot_for_candidates(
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
        electorate=sitting.member_count,
        opens_at=sitting.stage_since,
        closes_at=sitting.closes_at,
        secret=any(award_rule.rule.secret for award_rule in rules),
        title=sitting.council_name,
        quorum_by_votes=True,
    )
