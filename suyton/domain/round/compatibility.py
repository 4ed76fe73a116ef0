"""How version 1.4.0 corrected scores, for the requests in its workflow histories."""

from collections.abc import Iterable
from dataclasses import replace
from datetime import datetime

from suyton.domain.ballot.ballot import Candidate, Withdrawal
from suyton.domain.round.procedure import RoundStage
from suyton.domain.round.state import BlocRound, list_unwithdrawn_candidates, may_unit_be_candidate
from suyton.domain.rules.rulebook import Rulebook


def update_candidates_after_score_correction(
    round_: BlocRound, excluded_candidates: Iterable[Candidate], at: datetime, rulebook: Rulebook
) -> BlocRound:
    """Readmit the nominations whose units now lead the bloc, and remove the others from an open first ballot."""

    def leads(candidate: Candidate) -> bool:
        return may_unit_be_candidate(round_.with_endings({}), candidate.award_id, candidate.unit_id, rulebook)

    is_first_ballot_open = round_.stage is RoundStage.BALLOTING and round_.second is None
    candidates = list_unwithdrawn_candidates(round_) if is_first_ballot_open else ()
    new_withdrawals = (Withdrawal(candidate, at, is_displaced=True) for candidate in candidates if not leads(candidate))
    readmitted_ids = tuple(candidate.nomination_id for candidate in excluded_candidates if leads(candidate))
    return replace(round_, withdrawn=(*round_.withdrawn, *new_withdrawals), readmitted=readmitted_ids)
