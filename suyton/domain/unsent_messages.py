"""Derives, during the upgrade, the messages that releases up to 1.2.0 had not delivered and did not store.

Each function gets a list and the nominations that may still await it, and yields only what their stages show to be
missing. A message that repeats a recorded act is dropped by its key.
"""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace

from suyton.domain.decision import outcomes as decision_outcomes
from suyton.domain.decision.decision import Decision
from suyton.domain.decision.procedure import DecisionAct, DecisionStage
from suyton.domain.nomination.list_acts import AddressedAct, ListAct
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.round import outcomes as round_outcomes
from suyton.domain.round.ballot import SlateExclusion, find_ballot_exclusion_reason
from suyton.domain.round.bloc_round import BlocRound, list_unwithdrawn_candidates
from suyton.domain.round.procedure import RoundStage
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.signals import ListChange
from suyton.domain.sitting import outcomes as sitting_outcomes
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.state import Aside, Sitting

_BLOC_STAGES = {NominationStage.IN_BLOC, NominationStage.IN_BALLOT, NominationStage.ACCLAIMED}


def list_unsent_acts_of_round(
    round_: BlocRound, nominations: Sequence[Nomination], changed_ids: Collection[str], rulebook: Rulebook | None
) -> Iterator[AddressedAct]:
    """Yield the acts that a round has not delivered to its nominations.

    ``changed_ids`` are the nominations that have a new audit entry since the round reached its current stage.
    """
    is_voting = round_.stage is RoundStage.BALLOTING
    tally = round_.tally
    candidates = {line.nomination_id for line in tally.lines} if tally and tally.quorum_met else set()
    results = dict(round_outcomes.list_acts_on_count(round_, tally)) if tally and not is_voting else {}
    if is_voting:
        candidates |= {one.nomination_id for one in list_unwithdrawn_candidates(round_)}
        # Whoever has acted since the ballot opened had heard of it.
        nominations = [
            one for one in nominations if one.id not in changed_ids or one.stage is NominationStage.IN_BALLOT
        ]
    for one in nominations:
        placing = _find_act_adding_to_ballot(round_, one) if one.id in candidates else None
        result = results.get(one.id)
        if placing:
            yield one.id, placing
        if result and (placing or one.stage is NominationStage.IN_BALLOT):
            if not result.outcome or result.outcome != one.outcome:  # or it has noted its tie already
                yield one.id, result
        elif one.stage is NominationStage.IN_BALLOT and one.id not in candidates:
            yield one.id, round_outcomes.build_called_off_act(round_)
        elif is_voting and rulebook and round_.second is None and one.id not in candidates:
            is_excluded = find_ballot_exclusion_reason(round_, one, rulebook) is SlateExclusion.NOT_TOP_SCORER
            excluding = replace(round_, slate=(), excluded=(one.id,) if is_excluded else ())
            yield from round_outcomes.list_acts_on_ballot_opening(excluding, [one])
    if round_.is_closed:
        waiting = [one for one in nominations if (one.returned_from or one.stage) in _BLOC_STAGES]
        yield from round_outcomes.list_acts_on_report(round_, waiting)


def _find_act_adding_to_ballot(round_: BlocRound, candidate: Nomination) -> ListAct | None:
    """Return the act that puts a candidate on its ballot, or None if the candidate is not waiting for it."""
    if candidate.stage is NominationStage.IN_BLOC:
        round_ = replace(round_, second=None)
    elif candidate.stage is not NominationStage.AWAITING_FRESH_BALLOT:
        return None
    elif round_.tally and round_.tally.quorum_met and not (round_.second and round_.second.is_fresh):
        return None  # it has complained about the ballot that was counted
    return dict(round_outcomes.list_acts_on_ballot_opening(round_, [candidate])).get(candidate.id)


def list_unsent_acts_of_sitting(sitting: Sitting, reserved: Sequence[Nomination]) -> Iterator[AddressedAct]:
    """Yield the acts that a sitting has not delivered to the nominations that it reserved or that still wait for it."""
    ids = [one.id for one in reserved]
    listed = {one.nomination_id for one in sitting.all_items}
    waiting = (one.id for one in reserved if one.stage is NominationStage.AWAITING_COUNCIL)
    acts = [*sitting_outcomes.list_acts_on_listing(sitting, waiting)]
    acts += sitting_outcomes.list_acts_on_undone_listing(sitting, (one for one in ids if one not in listed))
    # Release 1.0.0 let the office mark an item as withdrawn that its unit had not withdrawn.
    aside = (replace(one, way=Aside.PUT_OFF) if one.way is Aside.WITHDRAWN else one for one in sitting.set_aside)
    acts += sitting_outcomes.list_acts_on_set_aside(sitting, aside)
    if sitting.stage is SittingStage.CANCELLED:
        acts += sitting_outcomes.list_acts_on_cancellation(sitting, sitting.reason)
    elif sitting.tally and sitting.stage in {SittingStage.TIED, SittingStage.CONCLUDED}:
        acts += sitting_outcomes.list_acts_on_count(sitting, sitting.tally)
    elif sitting.postponed_in_revision == sitting.revision:
        acts += sitting_outcomes.list_acts_on_postponement(sitting, sitting.reason)
    return (act for act in acts if act[0] in ids)


def list_unsent_acts_of_decision(decision: Decision, reserved: Sequence[Nomination]) -> Iterator[AddressedAct]:
    """Yield the acts that a decision may not have delivered. Idempotency keys identify any that were delivered."""
    ids = {one.id for one in reserved}
    standing = {one.nomination_id for one in decision.standing}
    yield from decision_outcomes.list_acts_on_annulment(decision)
    as_drafted = replace(decision, recipients=tuple(replace(one, struck="") for one in decision.recipients))
    acts = [*decision_outcomes.list_acts_on_drafting(as_drafted), *decision_outcomes.list_acts_on_strike(decision)]
    struck_by_signer = {one.nomination_id for one in decision.recipients if one.struck_by_signer}
    release = decision_outcomes.build_release_act(decision, f"{decision.chain}:released")
    acts += ((one, release) for one in sorted(ids - standing - struck_by_signer))
    if decision.stage is DecisionStage.SENT_BACK:
        acts += decision_outcomes.list_acts_on_send_back(decision)
    yield from (act for act in acts if act[0] in ids)
    if decision.stage is DecisionStage.ISSUED:
        for batch in decision_outcomes.derive_signals(ListChange(DecisionAct.ISSUE, decision, decision)):
            yield from (act for act in batch.acts if batch.reopens or act[0] in ids)


def list_unsent_withdrawals(
    case: BlocRound | Sitting | Decision, nominations: Sequence[Nomination], changed_ids: Collection[str]
) -> Iterator[Nomination]:
    """Yield the nominations that an open list still includes, although they have left it or could not join it."""
    match case:
        case BlocRound(stage=RoundStage.BALLOTING | RoundStage.TIED):
            listed = {one.nomination_id for one in case.slate} - {*case.withdrawn_ids}
            is_first = case.stage is RoundStage.BALLOTING and case.second is None
            refused = (
                one for one in nominations if one.id in changed_ids and one.stage is not NominationStage.IN_BALLOT
            )
            yield from (one for one in refused if is_first and one.id in listed and not one.is_closed)
        case Sitting(is_closed=False):
            listed = {one.nomination_id for one in case.agenda} - {*case.withdrawn_ids}
        case Decision(stage=DecisionStage.IN_SIGNING) if case.kind.takes_from_lists:
            listed = {one.nomination_id for one in case.standing}
        case _:
            return
    yield from (one for one in nominations if one.id in listed and one.stage is NominationStage.WITHDRAWN)
