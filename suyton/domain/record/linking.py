"""Linking the records of a person who moves to another unit, so that earlier facts count there.

Each unit has its own record of the people it nominated, so that no unit reads another's. The
standing body links the new record to the previous one, and unlinks it after a mistake.
"""

from dataclasses import replace
from enum import StrEnum
from hashlib import sha256

from suyton.domain.authority import Role
from suyton.domain.errors import RecordStays
from suyton.domain.names import canonicalize_name
from suyton.domain.procedure import Act, Procedure, Step, build_audit_entry, define_transition
from suyton.domain.record.fact_acts import Subject, build_role_scopes


class RecordStanding(StrEnum):
    ALONE = "record_alone"
    JOINED = "record_joined"


class RecordAct(StrEnum):
    CARRY = "carry_record"
    PART = "part_records"


_S = RecordStanding
_STANDING = (Role.STANDING_OFFICER,)
CARRIED, PARTED = "standing:record:carried", "standing:record:parted"
"""The audit tags of the acts."""

PROCEDURE: Procedure[RecordAct, RecordStanding] = Procedure(
    "record",
    (
        define_transition(RecordAct.CARRY, {_S.ALONE}, _S.JOINED, _STANDING, CARRIED),
        define_transition(RecordAct.PART, {_S.JOINED}, _S.ALONE, _STANDING, PARTED, True),
    ),
)


def get_record_link_status(subject: Subject) -> RecordStanding:
    return RecordStanding.JOINED if subject.earlier_id else RecordStanding.ALONE


def build_person_subject_id(unit_id: str, name: str) -> str:
    """Return the id for a person who has no record at the unit yet.

    It becomes part of case ids, which stay in the audit log for ever, so it is a hash and not the
    name.
    """
    return sha256(f"{unit_id}/{canonicalize_name(name)}".encode()).hexdigest()[:12]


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


def unlink_earlier_record(subject: Subject, act: Act) -> Step[Subject]:
    """Unlink a record that proved to be another person's; raise NotAuthorised, WrongStage or ReasonMissing."""
    return _build_record_link_step(subject, replace(subject, earlier_id=""), RecordAct.PART, act)


def _build_record_link_step(before: Subject, after: Subject, record_act: RecordAct, act: Act) -> Step[Subject]:
    status = get_record_link_status(before)
    permission = PROCEDURE.permit(record_act, status, act.actor, build_role_scopes(before), act.at, act.reason)
    facts = {"earlier_record": before.earlier_id or after.earlier_id}
    entry = build_audit_entry(permission, act, before.chain, status, get_record_link_status(after), facts)
    return Step(after, entry)
