"""A bloc's vote that was held on paper: its ballot and its tally."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime

from suyton.domain.ballot import ties
from suyton.domain.ballot.ballot import Tally
from suyton.domain.ballot.paper_count import PaperCount, tally_paper_count
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.round.ballot import build_bloc_ballot, rank_candidates_by_score, with_open_ballot
from suyton.domain.round.bloc_round import BlocRound
from suyton.domain.round.procedure import RoundStage
from suyton.domain.rules.rulebook import Rulebook


def with_paper_ballot(
    round_: BlocRound, nominations: Sequence[Nomination], rulebook: Rulebook, held_at: datetime, ballot_id: str = ""
) -> BlocRound:
    """Return the round with the ballot that is due, closed at ``held_at``: the first, a second or a fresh one."""
    if round_.stage is not RoundStage.TIED:
        return replace(with_open_ballot(round_, nominations, rulebook, held_at), ballot_id=ballot_id, meeting=None)
    rules = {one.award_id: one.rule for one in build_bloc_ballot(replace(round_, second=None), rulebook).rules}
    gone = [*round_.withdrawn_ids, *(one.id for one in nominations if one.stage is NominationStage.WITHDRAWN)]
    second = ties.build_next_second_ballot(round_.tally, round_.slate, rules, round_.second, gone)
    return replace(round_.with_next_ballot(held_at), ballot_id=ballot_id, second=second)


def tally_bloc_paper_count(
    round_: BlocRound, count: PaperCount, nominations: Sequence[Nomination], rulebook: Rulebook
) -> Tally:
    """Tally the round's paper ballot, leaving out withdrawn nominations and those that a hold kept off the ballot."""
    held = (one.id for one in nominations if one.is_held and one.stage is not NominationStage.IN_BALLOT)
    ballot, ranking = build_bloc_ballot(round_, rulebook), rank_candidates_by_score(round_)
    return tally_paper_count(ballot, count, ranking, {*round_.withdrawn_ids, *held})
