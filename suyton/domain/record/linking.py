"""Acts on who a record is about: linking two records of one subject, parting them, and correcting details.

Each unit has its own records, so that no unit reads another's. The standing body links a record to
the one at the previous unit, or to a duplicate, and unlinks it after a mistake. No fact moves.
"""

from collections.abc import Collection
from dataclasses import dataclass, replace
from enum import StrEnum

from suyton.domain.authority import Role
from suyton.domain.calendar import HANOI
from suyton.domain.errors import BirthsDiffer, ParticularUnfit, RecordsNotJoinable, RecordStays
from suyton.domain.procedure import Act, Procedure, Step, build_audit_entry, define_transition
from suyton.domain.record.fact_acts import Subject, build_role_scopes
from suyton.domain.record.identity import check_personal_details, do_births_agree, format_birth
from suyton.domain.record.naming import can_subject_be_both_kinds


class RecordStanding(StrEnum):
    ALONE = "record_alone"
    JOINED = "record_joined"


class RecordAct(StrEnum):
    CARRY = "carry_record"
    JOIN = "join_records"
    CORRECT = "correct_record_details"
    PART = "part_records"


_S = RecordStanding
_STANDING = (Role.STANDING_OFFICER,)
CARRIED, PARTED = "standing:record:carried", "standing:record:parted"
JOINED, CORRECTED = "standing:record:joined", "unit:record:corrected"
"""The audit tags of the acts."""

PROCEDURE: Procedure[RecordAct, RecordStanding] = Procedure(
    "record",
    (
        define_transition(RecordAct.CARRY, {_S.ALONE}, _S.JOINED, _STANDING, CARRIED),
        define_transition(RecordAct.JOIN, {_S.ALONE}, _S.JOINED, _STANDING, JOINED, True),
        define_transition(RecordAct.CORRECT, set(_S), None, (Role.UNIT_OFFICER, *_STANDING), CORRECTED),
        define_transition(RecordAct.PART, {_S.JOINED}, _S.ALONE, _STANDING, PARTED, True),
    ),
)


@dataclass(frozen=True)
class RecordDetails:
    workplace: str
    birth: str
    staff_number: str


def get_record_link_status(subject: Subject) -> RecordStanding:
    return RecordStanding.JOINED if subject.earlier_id else RecordStanding.ALONE


def link_to_earlier_record(earlier: Subject, current: Subject, act: Act) -> Step[Subject]:
    """Link a person's record at the new unit to their record at the previous one.

    Raises:
        NotAuthorised: the actor does not act for the standing body of both units.
        RecordStays: it is the record of a unit, or the person is already at that unit.
        WrongStage: the new record is already linked to another.
    """
    PROCEDURE.permit(RecordAct.CARRY, RecordStanding.ALONE, act.actor, build_role_scopes(earlier), act.at)
    if earlier.id == earlier.unit_id or earlier.unit_id == current.unit_id:
        raise RecordStays(name=earlier.name)
    return _build_record_link_step(current, replace(current, earlier_id=earlier.id), RecordAct.CARRY, act)


def require_join_permission(record: Subject, act: Act) -> None:
    PROCEDURE.permit(RecordAct.JOIN, RecordStanding.ALONE, act.actor, build_role_scopes(record), act.at, act.reason)


def join_duplicate_record(
    duplicate: Subject, record: Subject, continued_ids: Collection[str], act: Act
) -> Step[Subject]:
    """Link a record to a duplicate. ``continued_ids`` are those of the two that another record already continues.

    Raises:
        NotAuthorised, ReasonMissing.
        WrongStage: the record is already linked to another.
        RecordsNotJoinable: the kinds differ, the duplicate is a unit's own record, or a link could form a cycle.
        BirthsDiffer: the dates of birth cannot be one person's.
    """
    require_join_permission(duplicate, act)
    step = _build_record_link_step(record, replace(record, earlier_id=duplicate.id), RecordAct.JOIN, act)
    is_same_kind = can_subject_be_both_kinds(record.kind, duplicate.kind)
    if not is_same_kind or duplicate.id in {duplicate.unit_id, record.id} or continued_ids:
        raise RecordsNotJoinable(name=duplicate.name)
    if not do_births_agree(record.birth, duplicate.birth):
        raise BirthsDiffer(birth=format_birth(record.birth), other=format_birth(duplicate.birth))
    return step


def correct_record_details(record: Subject, details: RecordDetails, act: Act) -> Step[Subject]:
    """Replace a record's details. The audit log is kept for ever, so its entry has none of them.

    Raises:
        NotAuthorised, BirthInvalid.
        ParticularUnfit: a unit has no workplace, and only a person has a date of birth or a staff number.
    """
    status = get_record_link_status(record)
    permission = PROCEDURE.permit(RecordAct.CORRECT, status, act.actor, build_role_scopes(record), act.at)
    if details.workplace and record.id == record.unit_id:
        raise ParticularUnfit(particular="address")
    check_personal_details(record.kind, details.birth, details.staff_number, act.at.astimezone(HANOI).date())
    corrected = replace(record, **vars(details))
    return Step(corrected, build_audit_entry(permission, act, record.chain, status, status, {}))


def unlink_earlier_record(subject: Subject, act: Act) -> Step[Subject]:
    """Unlink a record that proved to be another person's; raise NotAuthorised, WrongStage or ReasonMissing."""
    return _build_record_link_step(subject, replace(subject, earlier_id=""), RecordAct.PART, act)


def _build_record_link_step(before: Subject, after: Subject, record_act: RecordAct, act: Act) -> Step[Subject]:
    status = get_record_link_status(before)
    permission = PROCEDURE.permit(record_act, status, act.actor, build_role_scopes(before), act.at, act.reason)
    facts = {"earlier_record": before.earlier_id or after.earlier_id}
    entry = build_audit_entry(permission, act, before.chain, status, get_record_link_status(after), facts)
    return Step(after, entry)
