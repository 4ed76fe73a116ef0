"""Check the record of a person or unit against its cases and their decisions."""

from collections.abc import Collection, Iterator
from dataclasses import replace
from datetime import datetime

from suyton.domain.consistency import repair_instructions
from suyton.domain.consistency.nominations import find_decision_date
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.decision.state import Decision, Recipient
from suyton.domain.invariants import Invariant, Violation
from suyton.domain.nomination.appraisal import build_honour_from_nomination, build_honour_id
from suyton.domain.nomination.procedure import CANCELLED_STAGES, NominationStage
from suyton.domain.nomination.state import Nomination
from suyton.domain.record.fact_acts import FactStanding, RecordedFact, Subject
from suyton.domain.record.identity import is_name_of_unit
from suyton.domain.record.name_check import RecordNames, can_subject_be_both_kinds
from suyton.domain.record.record import Honour
from suyton.domain.roles_and_permissions import SYSTEM_ACTOR
from suyton.domain.rules.award_rules import SubjectKind
from suyton.domain.units.organisation import UnitHistories


def derive_expected_honour(case: Nomination, fact: RecordedFact | None, *, was_cancelled: bool) -> RecordedFact | None:
    """Derive the honour that the nominee's record should have for this case.

    ``was_cancelled`` is True if the award was ended by a cancellation decision rather than by an undo.
    """
    if fact is None or not isinstance(fact.content, Honour):
        if case.stage is not NominationStage.AWARDED:
            return fact
        return RecordedFact(
            id=build_honour_id(case),
            subject_id=case.honoured_id,
            content=build_honour_from_nomination(case),
            standing=FactStanding.DECIDED,
            declared_by=SYSTEM_ACTOR.account_id,
        )

    honour = fact.content
    if case.stage is NominationStage.AWARDED or case.stage in CANCELLED_STAGES:
        day = find_decision_date(case) or honour.decided_on
        honour = replace(honour, decision_number=case.decision_number, decided_on=day)

    if case.stage is NominationStage.AWARDED:
        status = FactStanding.DECIDED
    elif case.stage in CANCELLED_STAGES or was_cancelled:
        status = FactStanding.ANNULLED
    else:
        status = FactStanding.STRUCK
    honour = replace(honour, cancelled=status is FactStanding.ANNULLED)
    return replace(fact, standing=status, content=honour)


def verify_recorded_honour(case: Nomination, fact: RecordedFact | None, *, was_cancelled: bool) -> Iterator[Violation]:
    expected_fact = derive_expected_honour(case, fact, was_cancelled=was_cancelled)
    if expected_fact != fact:
        detail = f"its honour on the record is {_describe_honour_fact(fact)}, and should be {_describe_honour_fact(expected_fact)}"
        yield Violation(Invariant.ONE_SOURCE, case.chain, detail, repair_instructions.REPAIR_DATA)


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
    dated_recipients = _list_issued_recipients(cases, decisions)
    for issued_at, recipient in reversed(dated_recipients):
        if recipient.corrected_name not in {"", recipient.name}:
            is_renamed_since = subject.name != "" and any(
                case.subject_name == subject.name and _may_have_renamed_record(case, issued_at) for case in cases
            )
            return subject.name if is_renamed_since else recipient.corrected_name

    sorted_cases = sorted(cases, key=lambda case: case.proposed_at or case.stage_since)
    case_names = [case.subject_name for case in sorted_cases if case.subject_name]
    has_nameless_case = len(case_names) < len(cases)  # a destroyed dossier may have had the record's name
    if subject.name and (subject.name in case_names or has_nameless_case):
        return subject.name
    if case_names:
        return case_names[-1]
    if dated_recipients:
        _, last_recipient = dated_recipients[-1]
        return last_recipient.name
    return subject.name


def _list_issued_recipients(
    cases: Collection[Nomination], decisions: Collection[Decision]
) -> list[tuple[datetime, Recipient]]:
    """List the cases' recipients in issued decisions, each with the time of issue, oldest first."""
    case_ids = {case.id for case in cases}
    issued_decisions = (decision for decision in decisions if decision.stage is DecisionStage.ISSUED)

    dated_recipients = []
    for decision in sorted(issued_decisions, key=lambda decision: decision.stage_since):
        dated_recipients += [
            (decision.stage_since, recipient)
            for recipient in decision.current_recipients
            if recipient.nomination_id in case_ids
        ]
    return dated_recipients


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
        yield Violation(Invariant.ONE_SOURCE, subject.chain, "it has no name", repair_instructions.REVIEW)
    elif subject.name != expected_name:
        detail = "its name is not the one that its cases and their corrections give"
        yield Violation(Invariant.ONE_SOURCE, subject.chain, detail, repair_instructions.REPAIR_DATA)


def verify_nominee_name_on_record(case: Nomination, record_names: RecordNames) -> Iterator[Violation]:
    """Check that an open or awarded case has the name of the person whose record it uses."""
    is_open_or_awarded = not case.is_closed or case.stage is NominationStage.AWARDED
    if is_open_or_awarded and record_names.is_complete and not record_names.includes_similar_name(case.subject_name):
        detail = "it names another person than its record does"
        yield Violation(Invariant.ONE_SOURCE, case.chain, detail, repair_instructions.REVIEW)


def verify_nominee_kind_on_record(case: Nomination, kind: SubjectKind) -> Iterator[Violation]:
    """Check that an open or awarded case does not use, say, a person's record for a collective."""
    is_open_or_awarded = not case.is_closed or case.stage is NominationStage.AWARDED
    if is_open_or_awarded and not can_subject_be_both_kinds(kind, case.subject_kind):
        detail = f"its nominee is of the kind {case.subject_kind}, but its record of the kind {kind}"
        yield Violation(Invariant.ONE_SOURCE, case.chain, detail, repair_instructions.REVIEW)


def verify_collective_is_not_its_unit(
    case: Nomination, units: UnitHistories, province_name: str
) -> Iterator[Violation]:
    """Check that a nominated collective is not its unit itself, or a unit merged into it in or after the award year."""
    merged_units = (
        unit
        for unit in units.list_units_merged_into(case.record_unit_id)
        if unit.ending and unit.ending.ended_on.year >= case.year
    )
    names = [name for unit in (units.get_history(case.record_unit_id), *merged_units) for name in unit.all_names]
    if is_name_of_unit(case.subject_name, names, province_name):
        detail = "its nominee is recorded as a collective within a unit, but is that unit itself, or one merged into it"
        yield Violation(Invariant.ONE_SOURCE, case.chain, detail, repair_instructions.REVIEW)


def verify_grants_use_new_name(
    subject: Subject, cases: Collection[Nomination], decisions: Collection[Decision]
) -> Iterator[Violation]:
    """Check that no award was signed under the name that the record's last correction replaced."""
    corrections = [
        (issued_at, recipient.name, recipient.corrected_name)
        for issued_at, recipient in _list_issued_recipients(cases, decisions)
        if recipient.corrected_name not in {"", recipient.name}
    ]
    if not corrections:
        return
    corrected_at, old_name, new_name = max(corrections)
    if new_name != subject.name:
        return

    later_decision_ids = {
        decision.id for decision in decisions if decision.signed_at and decision.signed_at > corrected_at
    }
    for case in cases:
        is_awarded_later = case.stage is NominationStage.AWARDED and case.decision_id in later_decision_ids
        if is_awarded_later and case.subject_name == old_name:
            detail = "it was awarded under a name that had been corrected before"
            yield Violation(Invariant.ONE_SOURCE, case.chain, detail, repair_instructions.REVIEW)
