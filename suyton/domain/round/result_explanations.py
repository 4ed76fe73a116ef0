"""Who holds the places of a bloc's awards, and why. This explains recorded acts, and never counts again."""

from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass
from enum import StrEnum

from suyton.domain.ballot.ballot import LineResult, Tally, TallyLine
from suyton.domain.ballot.ties import OPEN_TIE_RESULTS
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.state import Nomination
from suyton.domain.round.procedure import RoundStage
from suyton.domain.round.score_table import compute_unit_ranks
from suyton.domain.round.state import BallotKind, BlocRound, CountedBallot


class ResultCause(StrEnum):
    """What decided a candidate's result."""

    VOTES = "votes"
    SCORES = "scores"
    """Its votes were equal to a rival's, and the adopted scores decided."""
    SECOND_BALLOT = "second_ballot"
    FRESH_BALLOT = "fresh_ballot"
    CHAIR = "chair"
    RIVALS_LEFT = "rivals_left"
    """It was tied, and those with whom it was tied have withdrawn or lost the lead."""
    WITHDRAWN = "withdrawn"
    DISPLACED = "displaced"
    """The award is for the bloc's leader, and its unit does not lead."""
    UNRECORDED = "unrecorded"
    """The round's state is an older one, without a record of its ballot."""


@dataclass(frozen=True)
class ExplainedResult:
    """A candidate's latest count, and the cause of its result."""

    tally_line: TallyLine
    cause: ResultCause

    @property
    def result(self) -> LineResult:
        """The line's result, where a count calls a tie that is lost on scores or in a second ballot over the quota."""
        was_tied = self.cause in {ResultCause.SCORES, ResultCause.SECOND_BALLOT}
        return (
            LineResult.TIE_LOST
            if was_tied and self.tally_line.result is LineResult.OVER_QUOTA
            else self.tally_line.result
        )

    @property
    def has_left(self) -> bool:
        return self.cause in {ResultCause.WITHDRAWN, ResultCause.DISPLACED}

    @property
    def has_place(self) -> bool:
        """Whether the candidate has one of the award's quota places."""
        return self.tally_line.result is LineResult.CARRIED and not self.has_left

    @property
    def is_tied(self) -> bool:
        return self.tally_line.result in OPEN_TIE_RESULTS and not self.has_left


_CAUSE_BY_KIND = {
    BallotKind.FIRST: ResultCause.VOTES,
    BallotKind.SECOND: ResultCause.SECOND_BALLOT,
    BallotKind.FRESH: ResultCause.FRESH_BALLOT,
}


def list_candidate_results(round_: BlocRound, nominations: Iterable[Nomination] = ()) -> tuple[ExplainedResult, ...]:
    """List every counted candidate with its present result and the cause of it, except winners who stand again.

    A round is not told of a withdrawal after its result, so pass its ``nominations`` where they are at hand.
    """
    final_tally = round_.result
    if final_tally is None:
        return ()

    leaving_causes_by_id = _map_leaving_causes(round_, nominations)
    ballots_by_id = {ballot.tally.ballot_id: ballot for ballot in round_.ballots}
    fresh_candidate_ids = _list_ids_awaiting_fresh_count(round_)

    candidate_results = []
    for candidate_tally in final_tally.lines:
        if candidate_tally.result is LineResult.CARRIED and candidate_tally.nomination_id in fresh_candidate_ids:
            continue
        ballot = ballots_by_id.get(candidate_tally.ballot_id or final_tally.ballot_id)
        cause = leaving_causes_by_id.get(candidate_tally.nomination_id) or _find_result_cause(
            round_, final_tally, candidate_tally, ballot
        )
        candidate_results.append(ExplainedResult(candidate_tally, cause))
    return tuple(candidate_results)


def _map_leaving_causes(round_: BlocRound, nominations: Iterable[Nomination]) -> dict[str, ResultCause]:
    """Map the id of each nomination that withdrew or was displaced to that cause."""
    causes_by_id = dict.fromkeys(round_.withdrawn_ids, ResultCause.WITHDRAWN)
    for case in nominations:
        if case.stage is NominationStage.WITHDRAWN:
            causes_by_id[case.id] = ResultCause.WITHDRAWN
    return causes_by_id | dict.fromkeys(round_.displaced_ids, ResultCause.DISPLACED)


def _find_result_cause(
    round_: BlocRound, final_tally: Tally, candidate_tally: TallyLine, ballot: CountedBallot | None
) -> ResultCause:
    """Find what made a candidate win or lose: the votes, the scores, the chair, or the withdrawal of tied rivals.

    ``candidate_tally`` is part of ``final_tally``. ``ballot`` has the count from before any open tie was settled.
    """
    if ballot is None:
        return ResultCause.UNRECORDED
    if candidate_tally.is_exempt:
        return _CAUSE_BY_KIND[ballot.kind]

    # The peers are all who passed the threshold for this award with the candidate's number of votes.
    peer_results_at_count = {}
    for peer_tally in ballot.tally.lines:
        has_equal_votes = peer_tally.competes_for(candidate_tally.award_id) and peer_tally.yes == candidate_tally.yes
        if has_equal_votes and peer_tally.result is not LineResult.BELOW_THRESHOLD:
            peer_results_at_count[peer_tally.nomination_id] = peer_tally.result
    tied_ids = [case_id for case_id, result in peer_results_at_count.items() if result in OPEN_TIE_RESULTS]
    did_count_separate_peers = len(set(peer_results_at_count.values())) > 1

    if candidate_tally.nomination_id in tied_ids:
        final_results = {
            final_tally.line(tied_id).result for tied_id in tied_ids if tied_id not in round_.withdrawn_ids
        }
        if LineResult.CARRIED in final_results:
            have_all_remaining_won = final_results == {LineResult.CARRIED}
            return ResultCause.RIVALS_LEFT if have_all_remaining_won else ResultCause.CHAIR
    elif candidate_tally.result in {LineResult.CARRIED, LineResult.OVER_QUOTA} and did_count_separate_peers:
        return ResultCause.SCORES  # only the scores can separate equal votes during a count
    return _CAUSE_BY_KIND[ballot.kind]


def _list_ids_awaiting_fresh_count(round_: BlocRound) -> list[str]:
    """List the candidates of a fresh ballot that is open or void. The tally still has their earlier lines."""
    later_ballot = round_.second
    if later_ballot and later_ballot.is_fresh and (later_ballot.void or round_.stage is RoundStage.BALLOTING):
        return [candidate.nomination_id for candidate in later_ballot.slate]
    return []


def list_tie_losers_by_old_scores(round_: BlocRound) -> list[TallyLine]:
    """List those who lost a tie on scores, and would not lose it on the scores as they have been corrected since."""
    ranks_by_unit_id = compute_unit_ranks(round_.scores)
    ranks_by_nomination_id = {
        candidate.nomination_id: ranks_by_unit_id.get(candidate.unit_id, len(round_.scores))
        for candidate in round_.slate
    }
    results_decided_by_scores = [
        candidate_result
        for candidate_result in list_candidate_results(round_)
        if candidate_result.cause is ResultCause.SCORES
    ]
    winners = [
        candidate_result.tally_line for candidate_result in results_decided_by_scores if candidate_result.has_place
    ]

    def outranks_a_winner(loser: TallyLine) -> bool:
        rivals = [winner for winner in winners if winner.award_id == loser.award_id]
        return any(
            ranks_by_nomination_id[loser.nomination_id] <= ranks_by_nomination_id[rival.nomination_id]
            for rival in rivals
        )

    return [
        candidate_result.tally_line
        for candidate_result in results_decided_by_scores
        if not candidate_result.has_place and outranks_a_winner(candidate_result.tally_line)
    ]


def count_free_places(round_: BlocRound, candidate_results: Iterable[ExplainedResult]) -> dict[str, int]:
    """Count the free places of each award with a quota; a fresh ballot can make the number negative."""
    winner_counts_by_award_id = Counter(
        candidate_result.tally_line.award_id for candidate_result in candidate_results if candidate_result.has_place
    )
    return {quota.award_id: quota.places - winner_counts_by_award_id[quota.award_id] for quota in round_.quotas}


def list_deciding_ballots(round_: BlocRound) -> tuple[CountedBallot, ...]:
    """List the ballot of the round's tally, and the later ones that had candidates; none unless all have a record."""
    if round_.tally is None:
        return ()

    recorded_ids = [ballot.tally.ballot_id for ballot in round_.ballots]
    deciding_ids = {candidate_tally.ballot_id for candidate_tally in round_.tally.lines if candidate_tally.ballot_id}
    deciding_ids.add(round_.tally.ballot_id)
    if not deciding_ids.issubset(recorded_ids):
        return ()

    first_ballot, *later_ballots = round_.ballots[recorded_ids.index(round_.tally.ballot_id) :]
    return first_ballot, *(ballot for ballot in later_ballots if ballot.tally.lines)
