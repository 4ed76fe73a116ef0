"""What a sitting's pages show of its vote and count."""

from typing import Any

from api.pages.base.candidate_views import build_candidate_results, group_by_award_and_bloc, load_candidate_profiles
from api.pages.base.context import PageContext
from api.pages.rounds.ballots import assess_vote_secrecy
from suyton.adapters.persistence.case_queries import BallotView
from suyton.domain.ballot.ballot import LineResult
from suyton.domain.ballot.published_count import Revealing
from suyton.domain.errors import Unknown
from suyton.domain.sitting import agenda_items, vote_entitlement
from suyton.domain.sitting.procedure import COUNTED_STAGES, SittingAct
from suyton.domain.sitting.redaction import hide_uncounted_opinions
from suyton.domain.sitting.state import Sitting


def build_voting_template_context(ctx: PageContext, sitting: Sitting) -> dict[str, Any]:
    """Build the template variables for a sitting's vote, hiding all results until the count."""
    profiles = load_candidate_profiles(ctx, sitting.agenda)
    opinions = sitting.first_opinions if sitting.second else sitting.opinions
    chains = sitting.chain, f"ballot:{sitting.ballot_id}"
    return {
        "sitting": hide_uncounted_opinions(sitting),
        "seats_asked_in_writing": vote_entitlement.list_seats_asked_in_writing(sitting),
        "seats_owing_opinion": vote_entitlement.list_seats_owing_opinion(sitting),
        "ballot_view": _find_current_ballot(ctx, sitting),
        "item_groups": group_by_award_and_bloc(sitting.agenda, profiles),
        "item_numbers_by_id": sitting.numbers,
        "profiles_by_id": profiles,
        "results_by_id": build_candidate_results(sitting.tally, opinions) if sitting.stage in COUNTED_STAGES else {},
        "failed_ids": _find_nominations_failing_vote(sitting),
        "item_votes_by_id": {vote.nomination_id: vote for vote in sitting.item_votes},
        "open_vote": agenda_items.find_open_item_vote(sitting),
        "entry_counts_by_chain": ctx.container.database.changes.get_chain_lengths(chains),
    }


def _find_nominations_failing_vote(sitting: Sitting) -> frozenset[str]:
    candidate_tallies = sitting.tally.lines if sitting.tally and sitting.stage in COUNTED_STAGES else ()
    return frozenset(
        candidate_tally.nomination_id
        for candidate_tally in candidate_tallies
        if candidate_tally.result is not LineResult.CARRIED
    )


def list_non_voters(ctx: PageContext, sitting: Sitting) -> set[str]:
    """List the accounts that cast no paper in any of a counted sitting's ballots. A count on paper names nobody."""
    if sitting.stage not in COUNTED_STAGES or sitting.paper_counts:
        return set()
    ballot_ids = {sitting.ballot_id, *(vote.ballot_id for vote in sitting.item_votes)}
    if sitting.second:
        ballot_ids.add(sitting.second.first.ballot_id)
    voter_ids_per_ballot = map(ctx.container.database.ballot_box.list_voters, filter(None, ballot_ids))
    return {voter.id for voter in sitting.possible_voters}.difference(*voter_ids_per_ballot)


def build_secrecy_warning(ctx: PageContext, sitting: Sitting, acts: set[str]) -> Revealing | None:
    """Build the secrecy warning shown before a vote; None if the user may not open one.

    Before attendance is recorded, it assumes that every member attends. Absent members' written
    opinions are not secret.
    """
    if not {SittingAct.RECORD_PRESENCE, SittingAct.HOLD_SECOND_BALLOT} & {*acts}:
        return None
    cases_by_id = ctx.queries_as_of_day.find_nominations_by_id(item.nomination_id for item in sitting.agenda)
    nominations = [cases_by_id[item.nomination_id] for item in sitting.agenda]
    paper_count = len(sitting.roll) or sitting.member_count
    return assess_vote_secrecy(ctx, nominations, paper_count, lambda award: award.council_ballot)


def _find_current_ballot(ctx: PageContext, sitting: Sitting) -> BallotView | None:
    """Find the sitting's ballot, if any; the sitting stores its id just before the ballot exists."""
    try:
        return ctx.queries_as_of_day.get_ballot_view(sitting.ballot_id) if sitting.ballot_id else None
    except Unknown:
        return None
