"""Redact a case and its audit entries for users who may not read all of it.

The bodies above the bloc write about a unit's record: the verdict on it, a disciplinary measure, an
agency's doubts. The bloc's other units and consulted agencies see only the case's progress and what
was said in the bloc. The unit itself sees more, but not the cause of a hold.
"""

from collections.abc import Collection
from dataclasses import replace

from suyton.domain.audit import SealedEntry
from suyton.domain.nomination.disclosure import ReadBy, leave_out
from suyton.domain.nomination.incidents import HoldCause, Outcome
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.record.record import RecordedHold

_S = NominationStage
_WITH_THE_BLOC = {_S.IN_BLOC, _S.IN_BALLOT, _S.ACCLAIMED, _S.NOT_ACCLAIMED, _S.WITHDRAWN}
_OF_A_HOLD = {Outcome.HELD, Outcome.HOLD_CLEARED, Outcome.HOLD_CONFIRMED}
_UNREDACTED_TAG_PREFIXES = ("unit:nomination:", "bloc:nomination:")
"""Prefixes of the audit tags that the unit and its bloc write."""


def outline_of(case: Nomination, agency_ids: Collection[str] = ()) -> Nomination:
    """Redact what the bodies above the bloc wrote, except these agencies' consultations."""
    is_reason_visible = (case.returned_from or case.stage) in _WITH_THE_BLOC and case.outcome not in _OF_A_HOLD
    return leave_out(
        case,
        lambda field: field.read_by is not ReadBy.EVERYBODY,
        consultations=tuple(one for one in case.consultations if one.agency_id in agency_ids),
        **({"reason": case.reason, "outcome": case.outcome} if is_reason_visible else {}),
    )


def as_told(case: Nomination) -> Nomination:
    """Redact a case for its own unit: hide internal notes, objections and the causes of holds.

    In a small unit, these would soon reveal who reported it.
    """
    return leave_out(
        case,
        lambda field: field.read_by is ReadBy.NOBODY,
        holds=tuple(replace(one, cause=HoldCause.UNSAID, note="") for one in case.holds),
        publication=case.publication and replace(case.publication, objections=()),
    )


def redact_hold_for_unit(matter: RecordedHold) -> RecordedHold:
    """Hide from the unit that a hold on its record was caused by a complaint."""
    if matter.cause != HoldCause.COMPLAINT:
        return matter
    return replace(matter, cause=HoldCause.UNSAID.value)


def redact_nomination_entry(sealed: SealedEntry) -> SealedEntry:
    """Reduce an audit entry to what was done, when and by whom.

    Entries that the unit or its bloc wrote stay complete.
    """
    if sealed.entry.tag.startswith(_UNREDACTED_TAG_PREFIXES):
        return sealed
    entry = replace(sealed.entry, reason="", facts={}, attachments=(), salt="")
    return replace(sealed, entry=entry, is_outline=True)


def redact_entry_for_unit(sealed: SealedEntry) -> SealedEntry:
    """Redact an audit entry for the case's own unit: hide the cause of a hold."""
    facts = {name: value for name, value in sealed.entry.facts.items() if name != "cause"}
    if len(facts) == len(sealed.entry.facts):
        return sealed
    return replace(sealed, entry=replace(sealed.entry, facts=facts, salt=""), is_outline=True)
