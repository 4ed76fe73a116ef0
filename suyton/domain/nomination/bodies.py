"""The acts that rounds, sittings, decisions and timers apply to a nomination.

Source: Law 06/2022/QH15 Art. 93 for cancellation.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from datetime import date, datetime

from suyton.domain.calendar import CLOSE_OF_BUSINESS, HANOI, end_of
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
from suyton.domain.nomination.limits import clock_after
from suyton.domain.nomination.nomination import Nomination, check_not_held, step
from suyton.domain.nomination.procedure import OFF_THE_AGENDA, NominationAct, NominationStage
from suyton.domain.procedure import Act, Change, Step
from suyton.domain.rules.rulebook import AwardRule, Rulebook
from suyton.domain.rules.terms import Silence

_A = NominationAct
_S = NominationStage


@dataclass(frozen=True)
class BodyAct:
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


Done = tuple[str, BodyAct]
"""A nomination id, and the act that a body applies to it."""


PLACING = frozenset({_A.PLACE_ON_SLATE, _A.PLACE_ON_FRESH_BALLOT, _A.PLACE_ON_AGENDA, _A.PLACE_ON_DECISION})
"""Acts that put a nomination on a list. The list must be notified if the nomination has moved on.
"""
LISTED = {
    "sitting": (_S.AWAITING_COUNCIL, _S.IN_COUNCIL, _A.PLACE_ON_AGENDA),
    "decision": (_S.AWAITING_DECISION, _S.IN_SIGNING, _A.PLACE_ON_DECISION),
}
"""For each kind of list: the stage required, the stage reached, and the act in between."""
AFTER_THE_DECISION = frozenset({_A.CORRECT, _A.CANCEL})
"""Acts of a later decision that changes or cancels an award."""
UNDOING_AN_ENTRY = frozenset({_A.UNDO_DECISION, _A.UNDO_CORRECTION, _A.UNDO_CANCELLATION})
"""Acts of a decision whose paper entry was annulled."""
_OF_SITTINGS = frozenset({*OFF_THE_AGENDA, _A.RECOMMEND, _A.NOT_RECOMMEND, _A.NOTE_PUT_OFF})
_OF_DECISIONS = frozenset({_A.SEND_BACK, _A.AWARD, _A.FORWARD, _A.UNDO_DECISION})
_OF_ANY_LIST = AFTER_THE_DECISION | {
    *(_A.PLACE_ON_AGENDA, _A.PLACE_ON_DECISION, _A.NOTE_NUMBER),
    *(_A.UNDO_CORRECTION, _A.UNDO_CANCELLATION),
}


def apply_body_act(nomination: Nomination, body: BodyAct, act: Act, rulebook: Rulebook) -> Step[Nomination]:
    """Apply the act of a round, sitting or decision to a nomination.

    Raises:
        NominationNotReady: the nomination is not on that body's list.
    """
    if body.source != _find_body(nomination, body):
        raise NominationNotReady(nomination=nomination.id, stage=nomination.stage.value, wanted=body.source)
    return step(
        nomination,
        body.act,
        act,
        to=_next_stage_override(nomination, body),
        outcome=body.outcome,
        clock=clock_after(nomination, body.act, act.at, rulebook),
        brings=lambda case: _change_by(case, body, act, rulebook),
    )


def _next_stage_override(case: Nomination, body: BodyAct) -> NominationStage | None:
    """Return the next stage if it is not the one that the procedure or the route gives."""
    if body.act is _A.TAKE_OFF_SLATE and case.has_complained_rightly:
        return _S.AWAITING_FRESH_BALLOT
    if body.act is _A.NOTE_NUMBER and case.recovery and case.recovery.is_whole:
        corrected = _follow_prize(case, body)
        if corrected and not corrected.is_whole:  # the corrected prize exceeds the refund
            return _S.IN_RECOVERY
    return None


def _find_body(nomination: Nomination, body: BodyAct) -> str:
    """Return the audit chain of the body that may apply this act to the nomination now."""
    in_council = nomination.stage is NominationStage.IN_COUNCIL
    if body.act in _OF_SITTINGS or (body.act is _A.NOTE_TIE and in_council):
        return f"sitting:{nomination.sitting_id}"
    if body.act in _OF_DECISIONS:
        return f"decision:{nomination.decision_id}"
    if body.act in _OF_ANY_LIST:
        return body.source
    return f"round:{nomination.round_id}"


def _change_by(case: Nomination, body: BodyAct, act: Act, rulebook: Rulebook) -> Change[Nomination]:
    """Return the changes that a body's act makes to a nomination, other than its stage."""
    facts = {"source": body.source, **body.facts}
    match body.act:
        case _A.CORRECT:
            return _correct(case, body)
        case _A.CANCEL:
            return _cancel_award(case, body)
        case _A.UNDO_DECISION | _A.UNDO_CORRECTION | _A.UNDO_CANCELLATION:
            return _undo_entry(case, body)
        case _A.PLACE_ON_AGENDA:
            sitting_id = body.source.removeprefix("sitting:")
            case = replace(case, sitting_id=sitting_id, council_id=body.council_id)
        case _A.PLACE_ON_DECISION:
            case = replace(case, decision_id=body.source.removeprefix("decision:"))
        case _A.AWARD | _A.FORWARD:
            return _take_printed_name(_enter_decision(case, body, act), facts)
        case _A.NOTE_NUMBER:
            return _renumber(case, body, act)
        case _A.HOLD_AT_COUNCIL:
            case = case.held(HoldCause(body.facts["cause"]), act)
        case _A.REPORT:
            case = register_arrival(case, rulebook, act.at)
    return Change(case, facts)


def _enter_decision(case: Nomination, body: BodyAct, act: Act) -> Nomination:
    """Set the decision's number and date: the date on the paper, even if it was sealed later."""
    on = date.fromisoformat(body.facts["decided_on"]) if "decided_on" in body.facts else None
    decided_at = min(act.at, end_of(on)) if on else act.at
    return replace(case, decision_number=body.decision_number, decided_at=decided_at)


def _take_printed_name(case: Nomination, said: Mapping[str, str]) -> Change[Nomination]:
    """Take the name that the decision prints: the record's, which may have been corrected since."""
    facts = dict(said)
    printed = facts.pop("name", "")
    if not case.subject_id or printed in {"", case.subject_name}:
        return Change(case, facts)
    names = {"before": case.subject_name, "after": printed}
    return Change(replace(case, subject_name=printed), facts | names)


def _renumber(case: Nomination, body: BodyAct, act: Act) -> Change[Nomination]:
    """Apply the corrected number, date and prize of the granting or cancelling decision.

    A higher level's answer that was entered since is not overwritten.
    """
    facts = {"number": body.decision_number}
    if body.source == f"decision:{case.decision_id}":
        if case.is_decided_above and case.stage is not _S.FORWARDED:
            return Change(case)
        after = replace(_enter_decision(case, body, act), recovery=_follow_prize(case, body))
        return Change(after, facts | {"decided_on": body.facts["decided_on"]})
    if case.recovery and _is_cancelled_by(case.recovery, body):
        recovery = replace(case.recovery, cancelled_by=body.decision_number)
        return Change(replace(case, recovery=recovery), facts)
    return Change(case)


def _is_cancelled_by(recovery: Recovery, body: BodyAct) -> bool:
    if recovery.decision_id:
        return body.source == f"decision:{recovery.decision_id}"
    return recovery.cancelled_by in body.facts["numbers_before"].split("; ")


def _follow_prize(case: Nomination, body: BodyAct) -> Recovery | None:
    """Return the recovery with the prize that the case's grant has after its entry was corrected."""
    if case.recovery and "money" in body.facts and body.source == f"decision:{case.decision_id}":
        return replace(case.recovery, money_due_vnd=int(body.facts["money"]))
    return case.recovery


def _correct(case: Nomination, body: BodyAct) -> Change[Nomination]:
    """Apply a correction. The award and its decision number stay the same."""
    after = _reprint(case, body.facts).settle_complaints(body.source)
    names = {"before": case.honoured_name, "after": after.honoured_name}
    return Change(after, (names if body.facts["name"] else {}) | {"number": body.decision_number})


def _reprint(case: Nomination, printed: Mapping[str, str]) -> Nomination:
    """Set the name, unit and post that ``printed`` has. A unit's own name is ``unit_name``."""
    name = printed.get("name") or case.honoured_name
    if "post" in printed:
        case = replace(case, particulars=replace(case.particulars, post=printed["post"]))
    if not case.subject_name:
        return replace(case, unit_name=name)
    return replace(case, subject_name=name, unit_name=printed.get("unit", case.unit_name))


def _cancel_award(case: Nomination, body: BodyAct) -> Change[Nomination]:
    """Cancel the award and start the recovery of artefact and money (VND)."""
    ground, number = CancellationGround(body.facts["ground"]), body.decision_number
    due = int(body.facts["money"]) if "money" in body.facts else None
    by = body.source.removeprefix("decision:")
    recovery = Recovery(number, ground, money_due_vnd=due, decision_id=by)
    after = replace(case, recovery=recovery, outcome=f"cancelled_{ground.value}")
    return Change(after, {"ground": ground.value, "number": number})


def _undo_entry(case: Nomination, body: BodyAct) -> Change[Nomination]:
    """Restore the case as it was before a decision whose entry is annulled."""
    if body.act is _A.UNDO_DECISION:  # the contested result is gone
        case = case.settle_complaints()
    after = _reprint(case, body.facts).with_complaints(
        replace(one, is_settled=False, settled_by="") if one.settled_by == body.source else one
        for one in case.complaints
    )
    return Change(after, {"source": body.source, "number": body.facts["number"]})


# --- lists ---------------------------------------------------------------------------------------


def check_may_be_listed(nomination: Nomination, noun: str) -> None:
    """Check that a sitting or decision may list the case. Raises NominationNotReady, CaseHeld."""
    required, _, act = LISTED[noun]
    if nomination.stage is not required:
        raise NominationNotReady(nomination=nomination.id, stage=nomination.stage.value, wanted=required.value)
    check_not_held(nomination, act)


def is_released(noun: str, before: NominationStage | None, after: Nomination) -> bool:
    """Return whether this step releases the case from the sitting or decision that reserved it.

    A case that stays at its stage, awaiting the signal that lists it, is not released.
    """
    required, listed, _ = LISTED[noun]
    waits = before is after.stage is required and not after.is_held
    return before in {required, listed} and after.stage is not listed and not waits


# --- clocks --------------------------------------------------------------------------------------


def note_silence(nomination: Nomination, consultation_id: str, rulebook: Rulebook, act: Act) -> Step[Nomination]:
    """Record that an agency missed its deadline. Silence is consent only if the rules say so."""
    consents = rulebook.silence is Silence.CONSENT
    answer = AgencyAnswer.CONSENT_BY_SILENCE if consents else AgencyAnswer.SILENT
    outcome = Outcome.AGENCY_SILENCE_CONSENTS if consents else Outcome.AGENCY_SILENT
    return step(
        nomination,
        _A.NOTE_SILENCE,
        act,
        outcome=outcome,
        clock=nomination.clock,
        brings=lambda case: answer_consultation(case, consultation_id, answer, act),
    )


def answer_consultation(case: Nomination, consultation_id: str, answer: AgencyAnswer, act: Act) -> Change[Nomination]:
    """Record the answer to an open consultation, by its agency or in its place. Raises Unknown."""
    consultation = next((one for one in case.open_consultations if one.id == consultation_id), None)
    if consultation is None:
        raise Unknown(noun="consultation", id=consultation_id)
    answered = replace(consultation, answer=answer, answered_at=act.at, remark=act.reason)
    consultations = tuple(answered if one is consultation else one for one in case.consultations)
    after = replace(case, consultations=consultations)
    return Change(after, {"agency": consultation.agency_name, "answer": answer.value})


def register_arrival(case: Nomination, rulebook: Rulebook, at: datetime) -> Nomination:
    """Record the case's first arrival at the standing body.

    This also sets whether it is late, and whether the name must be published.
    """
    if case.received_at is not None:
        return case
    rule = rulebook.award(case.award_id)
    late = None if case.has_complained_rightly else lateness(case, rule, at)
    publication = Publication(rule.publication) if rule.publication else None
    arrived = replace(case, received_at=at, lateness=late, publication=publication)
    return replace(arrived, outcome=Outcome.LATE.value, reason="") if late else arrived


def lateness(nomination: Nomination, rule: AwardRule, received_at: datetime) -> Lateness | None:
    """Return the lateness of a dossier received after the award's cut-off, or None."""
    cut_off = rule.cut_off_for(nomination.kind)
    if cut_off is None:
        return None
    day = cut_off.day_of(nomination.year)
    last = datetime.combine(day, CLOSE_OF_BUSINESS, HANOI)
    return Lateness(last, received_at) if received_at > last else None
