"""Loads the signer's briefing on draft decisions. Cases, rounds and entries are read in bulk."""

from collections.abc import Iterator, Sequence
from datetime import UTC, datetime
from functools import cache

from api.services.queries.explanations import find_rulebook
from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.nomination_queries import Visibility
from suyton.domain.ballot.paper_count import find_paper_count
from suyton.domain.decision.briefing import BRIEFING_TAGS, Briefing, RecipientBriefing, VoteResult, list_unusual_facts
from suyton.domain.decision.decision import Decision, Recipient
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.round.bloc_round import BlocRound
from suyton.domain.rules.terms import Station
from suyton.domain.sitting.minutes import LineMinutes, build_round_minutes, build_sitting_minutes
from suyton.domain.sitting.state import Sitting
from suyton.ports import Rulebooks


def load_briefings(
    database: Database, rulebooks: Rulebooks, visibility: Visibility, decisions: Sequence[Decision]
) -> dict[str, Briefing]:
    """Map each decision's id to its briefing, if the reader belongs to its province's central offices."""
    records = database.records
    decisions = [one for one in decisions if visibility.can_read_whole_province(one.province_id)]
    # A correction or cancellation follows no vote.
    cases = records.find_nominations_by_id(
        one.nomination_id for decision in decisions if decision.kind.takes_from_lists for one in decision.standing
    )
    entries = records.map_entries_by_chain([one.chain for one in cases.values()], BRIEFING_TAGS)
    rounds = records.find_rounds_by_id({one.round_id for one in cases.values()})
    uses = database.allowances.list_uses(list(cases.values()))
    now = datetime.now(UTC)
    unmet = database.final_checks.map_findings(cases.values(), now, decisions)
    of_namesakes = database.final_checks.map_namesake_findings(cases.values(), now)
    labels = records.label_nominees(
        {
            one.nomination_id: ", ".join(filter(None, (one.honoured_name, one.details)))
            for decision in decisions
            for one in decision.standing
        }
    )

    get_sitting = cache(records.get_sitting)

    @cache
    def map_bloc_votes(round_id: str) -> dict[str, VoteResult]:
        round_ = rounds[round_id]
        minutes = build_round_minutes(round_, find_rulebook(rulebooks, round_))
        return _map_votes(Station.BLOC, minutes.lines if minutes else (), round_)

    @cache
    def map_council_votes(sitting_id: str) -> dict[str, VoteResult]:
        sitting = get_sitting(sitting_id)
        return _map_votes(sitting.body, build_sitting_minutes(sitting).lines, sitting)

    def list_votes(case: Nomination) -> Iterator[VoteResult]:
        if case.round_id in rounds and (vote := map_bloc_votes(case.round_id).get(case.id)):
            yield vote
        if case.sitting_id and (vote := map_council_votes(case.sitting_id).get(case.id)):
            yield vote

    def brief_on_recipient(recipient: Recipient) -> RecipientBriefing:
        label, case = labels[recipient.nomination_id], cases.get(recipient.nomination_id)
        if case is None:
            return RecipientBriefing(recipient, label)
        votes = tuple(list_votes(case))
        is_over = any(case.id in use.excess_ids for use in uses[case.id])
        differing = get_sitting(case.sitting_id).differing if case.sitting_id else ()
        unusual = list_unusual_facts(
            case,
            entries.get(case.chain, ()),
            votes,
            is_over_allowance=is_over,
            differing=differing,
            unmet=unmet[case.id],
            of_namesakes=of_namesakes[case.id],
            is_prize_reduced=recipient.paid_before_vnd > 0,
        )
        return RecipientBriefing(recipient, label, votes, unusual)

    return {one.id: Briefing(tuple(map(brief_on_recipient, one.standing))) for one in decisions}


def _map_votes(body: Station, lines: Sequence[LineMinutes], voters: BlocRound | Sitting) -> dict[str, VoteResult]:
    tally = voters.tally
    ballots = {one.nomination_id: one.ballot_id or tally.ballot_id for one in tally.lines} if tally else {}
    on_paper = {id_ for id_, ballot_id in ballots.items() if find_paper_count(voters.paper_counts, ballot_id)}
    return {one.nomination_id: VoteResult(body, one.yes, one.of, one.nomination_id in on_paper) for one in lines}
