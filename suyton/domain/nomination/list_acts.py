"""The acts that rounds, sittings, decisions and timers apply to a nomination.

Source: Law 06/2022/QH15 Art. 93 for cancellation.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from datetime import date, datetime

from suyton import compatibility
from suyton.domain.ballot.paper_count import PAPER_COUNT_FACT
from suyton.domain.calendar import CLOSE_OF_BUSINESS, HANOI, end_of_day
from suyton.domain.decision.procedure import DecisionAct
from suyton.domain.documents import DocumentReference
from suyton.domain.errors import NominationNotReady, Unknown
from suyton.domain.nomination.incidents import (
    AgencyAnswer,
    CancellationGround,
    HoldCause,
    Lateness,
    Outcome,
    Publication,
    Recovery,
)
from suyton.domain.nomination.limits import compute_clock_after_act
from suyton.domain.nomination.nomination import Nomination, apply_nomination_act, check_not_on_hold
from suyton.domain.nomination.opinions import advance_opinions, list_awaited_opinions
from suyton.domain.nomination.procedure import NominationAct, NominationStage, list_acts_caused_by
from suyton.domain.procedure import Act, Change, Step
from suyton.domain.rules.rulebook import AwardRule, Rulebook
from suyton.domain.rules.terms import Silence, Station
from suyton.domain.sitting.procedure import SittingAct


@dataclass(frozen=True)
class ListAct:
    """An act that a round, sitting or decision applies to a nomination on its list.

    ``source`` is the body's audit chain (``round:…``, ``sitting:…``, ``decision:…``). A nomination
    accepts acts only from the round, sitting or decision that it is on.
    """

    act: NominationAct
    source: str
    key: str
    reason: str = ""
    attachments: tuple[DocumentReference, ...] = ()
    facts: Mapping[str, str] = field(default_factory=dict)
    decision_number: str = ""
    outcome: str = ""
    """An ``Outcome`` code; empty for the act's default outcome."""
    council_id: str = ""
    """The council, if the act comes from a sitting."""
    is_stored: bool = False
    """Whether its sender stored it. The signal then only tells the receiver to take its stored messages."""


AddressedAct = tuple[str, ListAct]
"""A nomination id, and the act that a body applies to it."""


PLACING_ACTS = frozenset(
    {
        NominationAct.PLACE_ON_SLATE,
        NominationAct.PLACE_ON_FRESH_BALLOT,
        NominationAct.PLACE_ON_AGENDA,
        NominationAct.PLACE_ON_DECISION,
    }
)
"""Acts that put a nomination on a list. The list must be notified if the nomination has moved on.
"""
LISTING_STAGES = {
    "sitting": (NominationStage.AWAITING_COUNCIL, NominationStage.IN_COUNCIL, NominationAct.PLACE_ON_AGENDA),
    "decision": (NominationStage.AWAITING_DECISION, NominationStage.IN_SIGNING, NominationAct.PLACE_ON_DECISION),
}
"""For each kind of list: the stage required, the stage reached, and the act in between."""
AWARD_CHANGING_ACTS = frozenset({NominationAct.CORRECT, NominationAct.CANCEL})
ENTRY_ANNULMENT_ACTS = frozenset(
    {NominationAct.UNDO_DECISION, NominationAct.UNDO_CORRECTION, NominationAct.UNDO_CANCELLATION}
)
_SITTING_ACTS = list_acts_caused_by(SittingAct) - {NominationAct.NOTE_TIE}
_DECISION_ACTS = list_acts_caused_by(DecisionAct)
_ACTS_FROM_ANY_SOURCE = AWARD_CHANGING_ACTS | {
    *(NominationAct.PLACE_ON_AGENDA, NominationAct.PLACE_ON_DECISION, NominationAct.NOTE_NUMBER),
    *(NominationAct.UNDO_CORRECTION, NominationAct.UNDO_CANCELLATION),
}


def record_act_from_other_case(
    nomination: Nomination, list_act: ListAct, act: Act, rulebook: Rulebook
) -> Step[Nomination]:
    """Apply a round's, sitting's or decision's act; raise NominationNotReady if it does not list the case."""
    if list_act.source != _get_expected_source_chain(nomination, list_act):
        raise NominationNotReady(nomination=nomination.id, stage=nomination.stage.value, wanted=list_act.source)
    return apply_nomination_act(
        nomination,
        list_act.act,
        act,
        to=_find_next_stage_override(nomination, list_act),
        outcome=list_act.outcome,
        clock=compute_clock_after_act(nomination, list_act.act, act.at, rulebook),
        apply_effects=lambda case: advance_opinions(
            nomination.stage, _set_fields_from_other_case_act(case, list_act, act, rulebook), act.at, rulebook
        ),
    )


def _find_next_stage_override(case: Nomination, list_act: ListAct) -> NominationStage | None:
    """Return the next stage if it is not the one that the procedure or the route gives."""
    if list_act.act is NominationAct.TAKE_OFF_SLATE and (
        case.has_complained_rightly or case.paper_vote is Station.BLOC
    ):
        return NominationStage.AWAITING_FRESH_BALLOT
    if list_act.act is NominationAct.NOTE_NUMBER and case.recovery and case.recovery.is_whole:
        corrected = _recovery_with_corrected_amount(case, list_act)
        if corrected and not corrected.is_whole:  # the corrected prize exceeds the refund
            return NominationStage.IN_RECOVERY
    return None


def _get_expected_source_chain(nomination: Nomination, list_act: ListAct) -> str:
    """Return the audit chain of the body that may apply this act to the nomination now."""
    if list_act.act in _ACTS_FROM_ANY_SOURCE:
        return list_act.source
    in_council = nomination.stage is NominationStage.IN_COUNCIL
    if list_act.act in _SITTING_ACTS or (list_act.act is NominationAct.NOTE_TIE and in_council):
        return f"sitting:{nomination.sitting_id}"
    if list_act.act in _DECISION_ACTS:
        return f"decision:{nomination.decision_id}"
    return f"round:{nomination.round_id}"


def _set_fields_from_other_case_act(
    case: Nomination, list_act: ListAct, act: Act, rulebook: Rulebook
) -> Change[Nomination]:
    facts = {"source": list_act.source, **list_act.facts}
    match list_act.act:
        case NominationAct.CORRECT:
            return _correct_awardee_name_unit_post(case, list_act)
        case NominationAct.CANCEL:
            return _open_recovery_on_cancellation(case, list_act)
        case NominationAct.UNDO_DECISION | NominationAct.UNDO_CORRECTION | NominationAct.UNDO_CANCELLATION:
            return _undo_annulled_decision(case, list_act)
        case NominationAct.AWARD | NominationAct.FORWARD:
            return _adopt_name_from_decision(_set_decision_number_and_date(case, list_act, act), facts)
        case NominationAct.NOTE_NUMBER:
            return _apply_corrected_decision_entry(case, list_act, act)
        case NominationAct.HOLD_AT_COUNCIL:
            case = case.held(HoldCause(list_act.facts["cause"]), act)
        case NominationAct.REPORT:
            case = record_dossier_arrival(case, rulebook, act.at)
    return Change(_note_paper_vote(_note_list(case, list_act), list_act), facts)


def _note_list(case: Nomination, list_act: ListAct) -> Nomination:
    if list_act.act is NominationAct.PLACE_ON_AGENDA:
        return replace(case, sitting_id=list_act.source.removeprefix("sitting:"), council_id=list_act.council_id)
    if list_act.act is NominationAct.PLACE_ON_DECISION:
        return replace(case, decision_id=list_act.source.removeprefix("decision:"))
    return case


def _note_paper_vote(case: Nomination, list_act: ListAct) -> Nomination:
    if list_act.act not in {
        NominationAct.ACCLAIM,
        NominationAct.NOT_ACCLAIM,
        NominationAct.RECOMMEND,
        NominationAct.NOT_RECOMMEND,
    }:
        return case
    body = Station.COUNCIL if list_act.act in _SITTING_ACTS else Station.BLOC
    return replace(case, paper_vote=body if PAPER_COUNT_FACT in list_act.facts else None)


def _set_decision_number_and_date(case: Nomination, list_act: ListAct, act: Act) -> Nomination:
    """Set the decision's number, and the date on its paper even if it was sealed later."""
    on = date.fromisoformat(list_act.facts["decided_on"]) if "decided_on" in list_act.facts else None
    decided_at = min(act.at, end_of_day(on)) if on else act.at
    return replace(case, decision_number=list_act.decision_number, decided_at=decided_at)


def _adopt_name_from_decision(case: Nomination, act_facts: Mapping[str, str]) -> Change[Nomination]:
    """Give the case the name that the decision prints, which may be a corrected one."""
    facts = dict(act_facts)
    printed = facts.pop("name", "")
    if not case.subject_id or printed in {"", case.subject_name}:
        return Change(case, facts)
    names = {"before": case.subject_name, "after": printed}
    return Change(replace(case, subject_name=printed), facts | names)


def _apply_corrected_decision_entry(case: Nomination, list_act: ListAct, act: Act) -> Change[Nomination]:
    """Apply a decision's corrected number, date and prize, but keep a higher level's answer entered since."""
    facts = {"number": list_act.decision_number}
    if list_act.source == f"decision:{case.decision_id}":
        if case.is_decided_above and case.stage is not NominationStage.FORWARDED:
            return Change(case)
        after = replace(
            _set_decision_number_and_date(case, list_act, act), recovery=_recovery_with_corrected_amount(case, list_act)
        )
        return Change(after, facts | {"decided_on": list_act.facts["decided_on"]})
    if case.recovery and _is_cancelled_by(case.recovery, list_act):
        recovery = replace(case.recovery, cancelled_by=list_act.decision_number)
        return Change(replace(case, recovery=recovery), facts)
    return Change(case)


def _is_cancelled_by(recovery: Recovery, list_act: ListAct) -> bool:
    if recovery.decision_id:
        return list_act.source == f"decision:{recovery.decision_id}"
    return recovery.cancelled_by in list_act.facts["numbers_before"].split("; ")


def _recovery_with_corrected_amount(case: Nomination, list_act: ListAct) -> Recovery | None:
    """Return the recovery with the amount due after the grant's prize was corrected."""
    if case.recovery and "money" in list_act.facts and list_act.source == f"decision:{case.decision_id}":
        return replace(case.recovery, money_due_vnd=int(list_act.facts["money"]))
    return case.recovery


def _correct_awardee_name_unit_post(case: Nomination, list_act: ListAct) -> Change[Nomination]:
    after = _with_printed_name_unit_post(case, list_act.facts).settle_complaints(list_act.source)
    names = {"before": case.honoured_name, "after": after.honoured_name}
    return Change(after, (names if list_act.facts["name"] else {}) | {"number": list_act.decision_number})


def _with_printed_name_unit_post(case: Nomination, printed: Mapping[str, str]) -> Nomination:
    """Set the name, unit and post that ``printed`` has. A unit's own name is ``unit_name``."""
    name = printed.get("name") or case.honoured_name
    if "post" in printed:
        case = replace(case, particulars=replace(case.particulars, post=printed["post"]))
    if not case.subject_name:
        return replace(case, unit_name=name)
    return replace(case, subject_name=name, unit_name=printed.get("unit", case.unit_name))


def _open_recovery_on_cancellation(case: Nomination, list_act: ListAct) -> Change[Nomination]:
    ground, number = CancellationGround(list_act.facts["ground"]), list_act.decision_number
    due = int(list_act.facts["money"]) if "money" in list_act.facts else None
    by = list_act.source.removeprefix("decision:")
    recovery = Recovery(number, ground, money_due_vnd=due, decision_id=by)
    after = replace(case, recovery=recovery, outcome=f"cancelled_{ground.value}")
    return Change(after, {"ground": ground.value, "number": number})


def _undo_annulled_decision(case: Nomination, list_act: ListAct) -> Change[Nomination]:
    if list_act.act is NominationAct.UNDO_DECISION:  # the contested result is gone
        case = case.settle_complaints()
    after = _with_printed_name_unit_post(case, list_act.facts).with_complaints(
        replace(one, is_settled=False, settled_by="") if one.settled_by == list_act.source else one
        for one in case.complaints
    )
    return Change(after, {"source": list_act.source, "number": list_act.facts["number"]})


# --- lists ---------------------------------------------------------------------------------------


def check_may_join_sitting_or_decision(nomination: Nomination, case_type: str) -> None:
    """Check that a sitting or decision may list the case. Raises NominationNotReady, CaseHeld."""
    required, _, act = LISTING_STAGES[case_type]
    if nomination.stage is not required:
        raise NominationNotReady(nomination=nomination.id, stage=nomination.stage.value, wanted=required.value)
    check_not_on_hold(nomination, act)


def is_freed_from_sitting_or_draft(case_type: str, before: NominationStage | None, after: Nomination) -> bool:
    """Return whether this step releases the case from the sitting or decision that reserved it.

    A case that stays at its stage, awaiting the signal that lists it, is not released.
    """
    required, listed, _ = LISTING_STAGES[case_type]
    waits = before is after.stage is required and not after.is_held
    return before in {required, listed} and after.stage is not listed and not waits


def record_missed_round(nomination: Nomination, act: Act, rulebook: Rulebook) -> Step[Nomination]:
    """End a nomination that was proposed while its bloc reported the round."""
    clock = compute_clock_after_act(nomination, NominationAct.NOT_ACCLAIM, act.at, rulebook)
    return apply_nomination_act(nomination, NominationAct.NOT_ACCLAIM, act, clock=clock)


# --- clocks --------------------------------------------------------------------------------------


def record_agency_silence(
    nomination: Nomination, consultation_id: str, rulebook: Rulebook, act: Act
) -> Step[Nomination]:
    """Record that an agency missed its deadline. Silence is consent only if the rules say so."""
    is_required = any(one.id == consultation_id for one in list_awaited_opinions(nomination))
    consents = rulebook.silence is Silence.CONSENT and not is_required
    answer = AgencyAnswer.CONSENT_BY_SILENCE if consents else AgencyAnswer.SILENT
    outcome = Outcome.AGENCY_SILENCE_CONSENTS if consents else Outcome.AGENCY_SILENT
    return apply_nomination_act(
        nomination,
        NominationAct.NOTE_SILENCE,
        act,
        outcome=outcome,
        clock=nomination.clock,
        apply_effects=lambda case: record_consultation_answer(case, consultation_id, answer, act),
    )


def record_consultation_answer(
    case: Nomination, consultation_id: str, answer: AgencyAnswer, act: Act
) -> Change[Nomination]:
    """Record the answer to an open consultation, by its agency or in its place. Raises Unknown."""
    consultation = next((one for one in case.open_consultations if one.id == consultation_id), None)
    if consultation is None:
        raise Unknown(noun="consultation", id=consultation_id)
    answered = replace(consultation, answer=answer, answered_at=act.at, remark=act.reason)
    consultations = tuple(answered if one is consultation else one for one in case.consultations)
    after = replace(case, consultations=consultations)
    return Change(after, {"agency": consultation.agency_name, "answer": answer.value})


def record_dossier_arrival(case: Nomination, rulebook: Rulebook, at: datetime) -> Nomination:
    """Record the dossier's first arrival at the standing body, any lateness, and any duty of public notice."""
    if case.received_at is not None:
        return case
    rule = rulebook.award(case.award_id)
    late = None if case.has_complained_rightly else find_dossier_lateness(case, rule, at)
    arrived = replace(case, received_at=at, lateness=late, publication=build_appraisal_publication(rule))
    return replace(arrived, outcome=Outcome.LATE.value, reason="") if late else arrived


def build_appraisal_publication(rule: AwardRule) -> Publication | None:
    return Publication(rule.publication) if rule.publication and not rule.publication_after_council else None


def find_dossier_lateness(nomination: Nomination, rule: AwardRule, received_at: datetime) -> Lateness | None:
    cut_off = rule.cut_off_for(nomination.kind, nomination.unit_kind)
    day = nomination.movement_last_day or (cut_off.day_of(nomination.year) if cut_off else None)
    if day is None:
        return None
    last = datetime.combine(day, CLOSE_OF_BUSINESS, HANOI)
    return Lateness(last, received_at) if received_at > last else None


compatibility.add_released_names(globals())
