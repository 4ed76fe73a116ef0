"""Check the record of a person or unit against its cases and their decisions."""

from collections.abc import Collection, Iterator
from dataclasses import replace
from datetime import datetime

from suyton.domain.authority import SYSTEM_ACTOR
from suyton.domain.consistency import remedies
from suyton.domain.consistency.nominations import find_decision_date
from suyton.domain.decision.decision import Decision
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.invariants import Invariant, Violation
from suyton.domain.nomination.appraisal import build_honour_from_nomination, build_honour_id
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import CANCELLED_STAGES, NominationStage
from suyton.domain.record.fact_acts import FactStanding, RecordedFact, Subject
from suyton.domain.record.identity import is_name_of_unit
from suyton.domain.record.naming import RecordNames, can_subject_be_both_kinds
from suyton.domain.record.record import Honour
from suyton.domain.rules.terms import SubjectKind
from suyton.domain.units.organisation import UnitHistories


def derive_expected_honour(case: Nomination, fact: RecordedFact | None, *, was_cancelled: bool) -> RecordedFact | None:
    """Derive the honour that the nominee's record should have for this case.

    ``was_cancelled`` is True if the award was ended by a cancellation decision rather than by an undo.
    """
    if fact is None or not isinstance(fact.content, Honour):
        if case.stage is not NominationStage.AWARDED:
            return fact
        new = build_honour_id(case), case.honoured_id, build_honour_from_nomination(case)
        return RecordedFact(*new, FactStanding.DECIDED, SYSTEM_ACTOR.account_id)
    honour = fact.content
    if case.stage is NominationStage.AWARDED or case.stage in CANCELLED_STAGES:
        day = find_decision_date(case) or honour.decided_on
        honour = replace(honour, decision_number=case.decision_number, decided_on=day)
    if case.stage is NominationStage.AWARDED:
        standing = FactStanding.DECIDED
    elif case.stage in CANCELLED_STAGES or was_cancelled:
        standing = FactStanding.ANNULLED
    else:
        standing = FactStanding.STRUCK
    honour = replace(honour, cancelled=standing is FactStanding.ANNULLED)
    return replace(fact, standing=standing, content=honour)


def verify_recorded_honour(case: Nomination, fact: RecordedFact | None, *, was_cancelled: bool) -> Iterator[Violation]:
    expected = derive_expected_honour(case, fact, was_cancelled=was_cancelled)
    if expected != fact:
        detail = f"its honour on the record is {_describe_honour_fact(fact)}, and should be {_describe_honour_fact(expected)}"
        yield Violation(Invariant.ONE_SOURCE, case.chain, detail, remedies.REPAIR_DATA)


def _describe_honour_fact(fact: RecordedFact | None) -> str:
    if fact is None or not isinstance(fact.content, Honour):
        return "missing"
    return f"{fact.standing} ({fact.content.decision_number} of {fact.content.decided_on})"


def derive_expected_subject_name(
    subject: Subject, cases: Collection[Nomination], decisions: Collection[Decision]
) -> str:
    """Return the name that a record should have: the last corrected name, or else a name from its nominations.

    ``decisions`` are the decisions that granted the nominations, and their corrections and cancellations.
    """
    ids = {case.id for case in cases}
    issued = (one for one in decisions if one.stage is DecisionStage.ISSUED)
    named = [
        (decision.stage_since, recipient)
        for decision in sorted(issued, key=lambda one: one.stage_since)
        for recipient in decision.standing
        if recipient.nomination_id in ids
    ]
    for at, recipient in reversed(named):
        if recipient.corrected_name not in {"", recipient.name}:
            is_renamed_since = any(
                case.subject_name == subject.name != "" and _may_have_renamed_record(case, at) for case in cases
            )
            return subject.name if is_renamed_since else recipient.corrected_name
    newest_last = sorted(cases, key=lambda case: case.proposed_at or case.stage_since)
    names = [case.subject_name for case in newest_last if case.subject_name]
    if subject.name and (subject.name in names or len(names) < len(cases)):
        return subject.name  # a destroyed dossier may have had it
    return [subject.name, *(recipient.name for _, recipient in named), *names][-1]


def _may_have_renamed_record(case: Nomination, since: datetime) -> bool:
    """Return whether the nomination may have renamed its nominee's record after ``since``.

    This is possible if the nomination was proposed or respelled after that time. It is also possible after an upheld
    complaint, because a decision that the nomination no longer refers to may have been corrected.
    """
    if any(correction.at > since for correction in case.spelling_corrections):
        return True
    is_later = case.proposed_at is not None and case.proposed_at > since
    return is_later or any(complaint.upheld for complaint in case.complaints)


def verify_subject_has_expected_name(subject: Subject, expected_name: str) -> Iterator[Violation]:
    if not expected_name:
        yield Violation(Invariant.ONE_SOURCE, subject.chain, "it has no name", remedies.REVIEW)
    elif subject.name != expected_name:
        detail = "its name is not the one that its cases and their corrections give"
        yield Violation(Invariant.ONE_SOURCE, subject.chain, detail, remedies.REPAIR_DATA)


def verify_nominee_name_on_record(case: Nomination, names: RecordNames) -> Iterator[Violation]:
    """Check that an open or awarded case has the name of the person whose record it uses."""
    counts = not case.is_closed or case.stage is NominationStage.AWARDED
    if counts and names.is_complete and not names.includes_similar_name(case.subject_name):
        detail = "it names another person than its record does"
        yield Violation(Invariant.ONE_SOURCE, case.chain, detail, remedies.REVIEW)


def verify_nominee_kind_on_record(case: Nomination, kind: SubjectKind) -> Iterator[Violation]:
    """Check that an open or awarded case does not use, say, a person's record for a collective."""
    counts = not case.is_closed or case.stage is NominationStage.AWARDED
    if counts and not can_subject_be_both_kinds(kind, case.subject_kind):
        detail = f"its nominee is of the kind {case.subject_kind}, but its record of the kind {kind}"
        yield Violation(Invariant.ONE_SOURCE, case.chain, detail, remedies.REVIEW)


def verify_collective_is_not_its_unit(
    case: Nomination, units: UnitHistories, province_name: str
) -> Iterator[Violation]:
    """Check that a nominated collective is not its unit itself, or a unit merged into it in or after the award year."""
    merged = (
        one
        for one in units.list_units_merged_into(case.record_unit_id)
        if one.ending and one.ending.ended_on.year >= case.year
    )
    names = [name for unit in (units.get_history(case.record_unit_id), *merged) for name in unit.all_names]
    if is_name_of_unit(case.subject_name, names, province_name):
        detail = "its nominee is recorded as a collective within a unit, but is that unit itself, or one merged into it"
        yield Violation(Invariant.ONE_SOURCE, case.chain, detail, remedies.REVIEW)


def verify_grants_use_new_name(
    subject: Subject, cases: Collection[Nomination], decisions: Collection[Decision]
) -> Iterator[Violation]:
    """Check that no award was signed under the name that the record's last correction replaced."""
    ids = {case.id for case in cases}
    corrections = [
        (decision.stage_since, one.name, one.corrected_name)
        for decision in decisions
        for one in decision.standing
        if decision.stage is DecisionStage.ISSUED and one.nomination_id in ids
        if one.corrected_name not in {"", one.name}
    ]
    if not corrections:
        return
    at, replaced, name = max(corrections)
    later = {one.id for one in decisions if one.signed_at and one.signed_at > at}
    for case in cases if name == subject.name else ():
        is_later = case.stage is NominationStage.AWARDED and case.decision_id in later
        if is_later and case.subject_name == replaced:
            detail = "it was awarded under a name that had been corrected before"
            yield Violation(Invariant.ONE_SOURCE, case.chain, detail, remedies.REVIEW)
