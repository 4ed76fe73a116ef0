"""Record in a round that a candidate has withdrawn."""

from dataclasses import replace

from suyton.domain.ballot.ballot import Withdrawal
from suyton.domain.errors import ItemUnknown
from suyton.domain.procedure import Act, Step, build_case_step
from suyton.domain.round.procedure import RoundAct, RoundStage
from suyton.domain.round.state import BlocRound, list_unwithdrawn_candidates, require_permission


def record_withdrawal(round_: BlocRound, nomination_id: str, act: Act) -> Step[BlocRound]:
    """Record that a nomination has left the ballot, during its vote or after its count."""
    is_voted_on = any(candidate.nomination_id == nomination_id for candidate in list_unwithdrawn_candidates(round_))
    if round_.stage is RoundStage.BALLOTING and is_voted_on:
        return record_candidate_withdrawal(round_, nomination_id, act)
    permission = require_permission(round_, RoundAct.TAKE_OFF, act)
    after = replace(round_, withdrawn_late=(*round_.withdrawn_late, nomination_id))
    return build_case_step(round_, after, permission, act, {"nomination": nomination_id})


def record_candidate_withdrawal(round_: BlocRound, nomination_id: str, act: Act) -> Step[BlocRound]:
    """Record a withdrawal during the vote; the name stays on the papers, uncounted. Raise ItemUnknown."""
    permission = require_permission(round_, RoundAct.TAKE_OFF, act)
    for candidate in list_unwithdrawn_candidates(round_):
        if candidate.nomination_id == nomination_id:
            after = replace(round_, withdrawn=(*round_.withdrawn, Withdrawal(candidate, act.at)))
            return build_case_step(round_, after, permission, act, {"nomination": nomination_id})
    raise ItemUnknown(nomination=nomination_id)
