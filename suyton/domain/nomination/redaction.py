"""Redact a case and its audit entries for users who may not read all of it.

The bodies above the bloc write about a unit's record: the verdict on it, a disciplinary measure, an
agency's doubts. The bloc's other units and consulted agencies see only the case's progress and what
was said in the bloc. The unit itself sees more, but not the cause of a hold.
"""

from collections.abc import Collection
from dataclasses import replace

from suyton.domain.audit import UNMET_CONDITIONS_FACT, SealedEntry
from suyton.domain.nomination.appraisal import VERDICT_FACTS
from suyton.domain.nomination.field_annotations import ReadBy, reset_undisclosed_fields
from suyton.domain.nomination.history.dossier_versions import REWORDING_FACTS
from suyton.domain.nomination.incidents.holds import HoldCause
from suyton.domain.nomination.outcomes.codes import Outcome
from suyton.domain.nomination.procedure import PROCEDURE, NominationStage
from suyton.domain.nomination.state import Nomination
from suyton.domain.record.record import RecordedHold

_STAGES_SHOWN_TO_BLOC = {
    NominationStage.IN_BLOC,
    NominationStage.IN_BALLOT,
    NominationStage.ACCLAIMED,
    NominationStage.NOT_ACCLAIMED,
    NominationStage.WITHDRAWN,
}
_HOLD_OUTCOMES = {Outcome.HELD, Outcome.HOLD_CLEARED, Outcome.HOLD_CONFIRMED}
_UNREDACTED_TAGS = {row.tag for row in PROCEDURE.transitions if row.bloc_may_read}


def redact_for_other_units(case: Nomination, agency_ids: Collection[str] = ()) -> Nomination:
    """Redact a case for other units: hide what offices above the bloc wrote, except consultations of ``agency_ids``."""
    stage = case.returned_from or case.stage
    is_reason_visible = stage in _STAGES_SHOWN_TO_BLOC and case.outcome not in _HOLD_OUTCOMES
    visible_fields = {"reason": case.reason, "outcome": case.outcome} if is_reason_visible else {}
    return reset_undisclosed_fields(
        case,
        lambda disclosure: disclosure.read_by is not ReadBy.EVERYBODY,
        consultations=tuple(
            consultation for consultation in case.consultations if consultation.agency_id in agency_ids
        ),
        **visible_fields,
    )


def redact_for_own_unit(case: Nomination) -> Nomination:
    """Redact a case for its own unit: hide internal notes, objections and the causes of holds.

    In a small unit, these would soon reveal who reported it.
    """
    return reset_undisclosed_fields(
        case,
        lambda disclosure: disclosure.read_by is ReadBy.NOBODY,
        holds=tuple(
            hold if hold.cause is HoldCause.LEAD_LOST else replace(hold, cause=HoldCause.UNSAID, note="")
            for hold in case.holds
        ),
        publication=case.publication and replace(case.publication, objections=()),
    )


def hide_complaint_as_hold_cause(hold: RecordedHold) -> RecordedHold:
    """Hide from the unit that a hold on its record was caused by a complaint."""
    if hold.cause != HoldCause.COMPLAINT:
        return hold
    return replace(hold, cause=HoldCause.UNSAID.value)


def redact_entry_for_other_units(sealed_entry: SealedEntry) -> SealedEntry:
    """Reduce an audit entry to what was done, when and by whom, unless the unit or its bloc wrote it."""
    if sealed_entry.entry.tag in _UNREDACTED_TAGS:
        return _remove_facts_from_entry(sealed_entry, {"allowance_reason", *REWORDING_FACTS})
    entry = replace(sealed_entry.entry, reason="", facts={}, attachments=(), salt="")
    return replace(sealed_entry, entry=entry, is_outline=True)


def remove_hold_cause_from_entry(sealed_entry: SealedEntry) -> SealedEntry:
    """Redact an audit entry for the case's own unit: hide the cause of a hold, and what other records say."""
    return _remove_facts_from_entry(sealed_entry, {"cause", UNMET_CONDITIONS_FACT})


def remove_verdict_from_entry(sealed_entry: SealedEntry) -> SealedEntry:
    """Redact an audit entry for a unit that proposed another unit's nominee, whose record it may not read."""
    return _remove_facts_from_entry(sealed_entry, VERDICT_FACTS)


def _remove_facts_from_entry(sealed_entry: SealedEntry, hidden_keys: Collection[str]) -> SealedEntry:
    remaining_details = {name: value for name, value in sealed_entry.entry.facts.items() if name not in hidden_keys}
    if len(remaining_details) == len(sealed_entry.entry.facts):
        return sealed_entry
    return replace(sealed_entry, entry=replace(sealed_entry.entry, facts=remaining_details, salt=""), is_outline=True)
