"""What every act on a nomination goes through: the checks, the change of stage, the outcome and the audit entry."""

from collections.abc import Mapping
from dataclasses import replace

from suyton.domain import errors
from suyton.domain.nomination.dossier import ACTS_ADDING_PAPERS, merge_dossier_papers
from suyton.domain.nomination.field_annotations import reset_undisclosed_fields
from suyton.domain.nomination.incidents.holds import HoldCause
from suyton.domain.nomination.next_stage import find_stage_after_resubmission, get_next_route_stage
from suyton.domain.nomination.outcomes.codes import Outcome
from suyton.domain.nomination.procedure import (
    ACTS_LEAVING_AGENDA,
    CANCELLED_STAGES,
    PROCEDURE,
    STANDING_BODY_STAGES,
    NominationAct,
    NominationStage,
)
from suyton.domain.nomination.state import Nomination, build_role_scopes, is_refused_for_papers
from suyton.domain.procedure import Act, ApplyEffects, Change, Scopes, Step, build_case_step
from suyton.domain.working_days import HANOI


def apply_nomination_act(
    nomination: Nomination,
    nomination_act: NominationAct,
    act: Act,
    *,
    next_stage: NominationStage | None = None,
    outcome: str = "",
    apply_effects: ApplyEffects[Nomination] = Change,
    role_scopes: Scopes | None = None,
) -> Step[Nomination]:
    """Apply an act to the nomination, and return the new state with its audit entry.

    ``next_stage`` overrides the stage in ``PROCEDURE``, and ``outcome`` the one in ``DEFAULT_OUTCOMES``.
    ``apply_effects`` makes the act's other changes. Raises as :meth:`Procedure.permit` does, and CaseHeld or
    DossierDestroyed.
    """
    scopes = build_role_scopes(nomination) if role_scopes is None else role_scopes
    permission = PROCEDURE.permit(nomination_act, nomination.stage, act.actor, scopes, act.at, act.reason)
    if nomination.destroyed_at is not None:
        raise errors.DossierDestroyed(on=f"{nomination.destroyed_at.astimezone(HANOI):%d/%m/%Y}")
    _check_ended_by_body_that_returned_it(nomination, nomination_act)
    _check_refusal_allows_resubmit(nomination, nomination_act)
    check_not_on_hold(nomination, nomination_act)

    next_stage = next_stage or permission.transition.to or get_next_route_stage(nomination, nomination_act)
    added_papers = act.attachments if nomination_act in ACTS_ADDING_PAPERS else ()
    moved_case = reset_undisclosed_fields(
        nomination,
        lambda disclosure: disclosure.stages is not None and next_stage not in disclosure.stages,
        stage=next_stage,
        returned_from=find_stage_after_resubmission(nomination, next_stage),
        dossier=merge_dossier_papers(nomination.dossier, added_papers),
        proposed_at=act.at if nomination_act is NominationAct.PROPOSE else nomination.proposed_at,
        sitting_id="" if nomination_act in {NominationAct.PROPOSE, *ACTS_LEAVING_AGENDA} else nomination.sitting_id,
    )
    if act_sets_outcome(nomination_act, nomination.stage, next_stage):
        outcome = str(outcome or DEFAULT_OUTCOMES.get(nomination_act) or "")
        moved_case = replace(
            moved_case, outcome=outcome, reason=act.reason if nomination_act in DEFAULT_OUTCOMES else ""
        )

    change = apply_effects(moved_case)
    return build_case_step(nomination, change.state, permission, act, dict(change.facts), to=next_stage)


DEFAULT_OUTCOMES: Mapping[NominationAct, Outcome | None] = {
    NominationAct.PROPOSE: None,
    NominationAct.RETURN: Outcome.RETURNED,
    NominationAct.RESUBMIT: Outcome.SUPPLEMENTED,
    NominationAct.WITHDRAW: Outcome.WITHDRAWN,
    NominationAct.TAKE_OFF_SLATE: Outcome.BALLOT_WITHOUT_QUORUM,
    NominationAct.NOTE_TIE: Outcome.TIE_OPEN,
    NominationAct.ACCLAIM: None,
    NominationAct.READMIT: None,
    NominationAct.LOSE_PLACE: Outcome.HELD,
    NominationAct.NOT_ACCLAIM: Outcome.NOT_ACCLAIMED,
    NominationAct.RECORD_UNIT_DECISION: Outcome.AWARDED_BY_UNIT,
    NominationAct.REFUSE: Outcome.REFUSED,
    NominationAct.OPEN_HOLD: Outcome.HELD,
    NominationAct.CLOSE_HOLD: Outcome.HOLD_CLEARED,
    NominationAct.ANSWER_CONSULTATION: Outcome.AGENCY_AGREED,
    NominationAct.NOTE_SILENCE: Outcome.AGENCY_SILENT,
    NominationAct.CLOSE_CONSULTATION: Outcome.AGENCY_DISPENSED,
    NominationAct.WAIVE_LATENESS: Outcome.LATENESS_WAIVED,
    NominationAct.TAKE_OFF_AGENDA: Outcome.SITTING_PUT_OFF,
    NominationAct.NOTE_PUT_OFF: Outcome.SITTING_PUT_OFF,
    NominationAct.HOLD_AT_COUNCIL: Outcome.ITEM_HELD,
    NominationAct.SEND_TO_APPRAISAL: Outcome.ITEM_SENT_BACK,
    NominationAct.RECOMMEND: None,
    NominationAct.CONCLUDE_OPINIONS: None,
    NominationAct.NOT_RECOMMEND: Outcome.NOT_RECOMMENDED,
    NominationAct.SEND_BACK: Outcome.SENT_BACK_BY_SIGNER,
    NominationAct.AWARD: Outcome.AWARDED,
    NominationAct.FORWARD: Outcome.FORWARDED,
    NominationAct.RECORD_HIGHER_DECISION: Outcome.AWARDED_ABOVE,
    NominationAct.RECORD_HIGHER_REFUSAL: Outcome.NOT_GRANTED,
    NominationAct.CORRECT: Outcome.CORRECTED,
    NominationAct.CANCEL: None,
    NominationAct.UNDO_DECISION: Outcome.ENTRY_ANNULLED,
    NominationAct.UNDO_CORRECTION: Outcome.AWARDED,
    NominationAct.UNDO_CANCELLATION: Outcome.AWARDED,
    NominationAct.ANNUL_PAPER_VOTE: Outcome.PAPER_VOTE_ANNULLED,
    NominationAct.ANSWER_COMPLAINT: Outcome.COMPLAINT_UPHELD,
}
"""The acts whose reason the case shows, each with its default outcome."""


def act_sets_outcome(nomination_act: NominationAct, stage_before: str, stage_after: str) -> bool:
    """Return whether the act overwrites the case's outcome and reason.

    They end with their stage, except that a cancellation's stay through the recovery. Within a stage, neither an
    answer to a complaint nor an act on a returned dossier overwrites them.
    """
    if stage_before != stage_after:
        return not {stage_before, stage_after} <= CANCELLED_STAGES
    keeps_outcome = stage_before == NominationStage.RETURNED or nomination_act is NominationAct.ANSWER_COMPLAINT
    return nomination_act in DEFAULT_OUTCOMES and not keeps_outcome


ACTS_BLOCKED_BY_HOLD = frozenset(
    {
        NominationAct.PLACE_ON_SLATE,
        NominationAct.PLACE_ON_FRESH_BALLOT,
        NominationAct.RECORD_UNIT_DECISION,
        NominationAct.PASS_APPRAISAL,
        NominationAct.PLACE_ON_AGENDA,
        NominationAct.CONCLUDE_OPINIONS,
        NominationAct.PLACE_ON_DECISION,
        NominationAct.AWARD,
        NominationAct.FORWARD,
    }
)
"""The acts that a hold blocks. A vote that is under way is still finished and counted."""


def check_not_on_hold(nomination: Nomination, nomination_act: NominationAct) -> None:
    """Raise CaseHeld. A lost lead leaves a case in its draft, where the award check stops all but a signed paper."""
    is_in_draft = nomination.stage is NominationStage.IN_SIGNING
    blocking_holds = (
        hold for hold in nomination.holds if hold.stands and not (is_in_draft and hold.cause is HoldCause.LEAD_LOST)
    )
    if nomination_act in ACTS_BLOCKED_BY_HOLD and (blocking_hold := next(blocking_holds, None)):
        is_act_of_unit = nomination_act is NominationAct.RECORD_UNIT_DECISION
        cause = HoldCause.UNSAID if is_act_of_unit else blocking_hold.cause
        raise errors.CaseHeld(nomination=nomination.id, cause=cause.value, act=nomination_act.value)


def _check_ended_by_body_that_returned_it(nomination: Nomination, nomination_act: NominationAct) -> None:
    """Raise WrongStage if a bloc would end a case that the standing body has returned, or the other way round."""
    if nomination_act is NominationAct.REFUSE and nomination.is_returned_by_bloc:
        allowed_stages = STANDING_BODY_STAGES  # the bloc's report ends it
    elif nomination_act is NominationAct.NOT_ACCLAIM and nomination.returned_from is NominationStage.IN_APPRAISAL:
        allowed_stages = frozenset({NominationStage.IN_BLOC, NominationStage.IN_BALLOT})
    else:
        return
    raise errors.WrongStage(
        stage=nomination.stage.value, act=nomination_act.value, allowed=", ".join(sorted(allowed_stages))
    )


def _check_refusal_allows_resubmit(nomination: Nomination, nomination_act: NominationAct) -> None:
    is_refused = nomination.stage is NominationStage.REFUSED
    if nomination_act is NominationAct.RESUBMIT and is_refused and not is_refused_for_papers(nomination):
        raise errors.WrongStage(
            stage=nomination.stage.value, act=nomination_act.value, allowed=NominationStage.RETURNED.value
        )
