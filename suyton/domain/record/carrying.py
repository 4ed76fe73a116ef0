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
from suyton.domain.procedure import Act, Procedure, Step, make_entry, row
from suyton.domain.record.keeping import Subject, scopes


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
        row(RecordAct.CARRY, {_S.ALONE}, _S.JOINED, _STANDING, CARRIED),
        row(RecordAct.PART, {_S.JOINED}, _S.ALONE, _STANDING, PARTED, True),
    ),
)


def standing_of(subject: Subject) -> RecordStanding:
    """Return whether the record is linked to an earlier one, as a stage."""
    return RecordStanding.JOINED if subject.earlier_id else RecordStanding.ALONE


def new_subject_id(unit_id: str, name: str) -> str:
    """Return the id for a person who has no record at the unit yet.

    It becomes part of case ids, which stay in the audit log for ever, so it is a hash and not the
    name.
    """
    return sha256(f"{unit_id}/{canonicalize_name(name)}".encode()).hexdigest()[:12]


def carry_record(earlier: Subject, there: Subject, act: Act) -> Step[Subject]:
    """Link a person's record at the new unit to their record at the previous one.

    Raises:
        NotAuthorised: the actor does not act for the standing body of both units.
        RecordStays: it is the record of a unit, or the person is already at that unit.
        WrongStage: the new record is already linked to another.
    """
    PROCEDURE.permit(RecordAct.CARRY, RecordStanding.ALONE, act.actor, scopes(earlier), act.at)
    if earlier.id == earlier.unit_id or earlier.unit_id == there.unit_id:
        raise RecordStays(name=earlier.name)
    return _step(there, replace(there, earlier_id=earlier.id), RecordAct.CARRY, act)


def part_records(subject: Subject, act: Act) -> Step[Subject]:
    """Unlink the earlier record, which turned out to be another person's.

    Raises NotAuthorised, WrongStage or ReasonMissing.
    """
    return _step(subject, replace(subject, earlier_id=""), RecordAct.PART, act)


def _step(before: Subject, after: Subject, what: RecordAct, act: Act) -> Step[Subject]:
    standing = standing_of(before)
    permission = PROCEDURE.permit(what, standing, act.actor, scopes(before), act.at, act.reason)
    facts = {"earlier_record": before.earlier_id or after.earlier_id}
    entry = make_entry(permission, act, before.chain, standing, standing_of(after), facts)
    return Step(after, entry)
