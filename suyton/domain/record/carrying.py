"""A person who goes to another unit takes the record along: titles, initiatives and awards count there.

Each unit keeps the record of whom it put forward, so that nobody reads what is not theirs. The
standing body joins the new one to that of before; joined to the wrong one, it is parted again.
"""

from dataclasses import replace
from enum import StrEnum
from hashlib import sha256

from suyton.domain.authority import Role
from suyton.domain.errors import RecordStays
from suyton.domain.names import spell_alike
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
"""The tags of the acts in the book."""

PROCEDURE: Procedure[RecordAct, RecordStanding] = Procedure(
    "record",
    (
        row(RecordAct.CARRY, {_S.ALONE}, _S.JOINED, _STANDING, CARRIED),
        row(RecordAct.PART, {_S.JOINED}, _S.ALONE, _STANDING, PARTED, True),
    ),
)


def standing_of(subject: Subject) -> RecordStanding:
    """Whether a record of before counts together with this one."""
    return RecordStanding.JOINED if subject.earlier_id else RecordStanding.ALONE


def new_subject_id(unit_id: str, name: str) -> str:
    """The code of somebody of whom the unit has no record yet.

    It is part of their cases' own codes, which stand in the book for ever: so it does not say the name.
    """
    return sha256(f"{unit_id}/{spell_alike(name)}".encode()).hexdigest()[:12]


def carry_record(earlier: Subject, there: Subject, act: Act) -> Step[Subject]:
    """What is on record of a person at the unit of before counts at the new one, too.

    Raises:
        NotAuthorised: the actor does not act for the standing body of both units.
        RecordStays: it is the record of a unit, or the person is at that unit already.
        WrongStage: another record was joined to the new one before.
    """
    PROCEDURE.permit(RecordAct.CARRY, RecordStanding.ALONE, act.actor, scopes(earlier), act.at)
    if earlier.id == earlier.unit_id or earlier.unit_id == there.unit_id:
        raise RecordStays(name=earlier.name)
    return _step(there, replace(there, earlier_id=earlier.id), RecordAct.CARRY, act)


def part_records(subject: Subject, act: Act) -> Step[Subject]:
    """The two were different people: the record of before counts here no more.

    Raises NotAuthorised, WrongStage, ReasonMissing.
    """
    return _step(subject, replace(subject, earlier_id=""), RecordAct.PART, act)


def _step(before: Subject, after: Subject, what: RecordAct, act: Act) -> Step[Subject]:
    standing = standing_of(before)
    permission = PROCEDURE.permit(what, standing, act.actor, scopes(before), act.at, act.reason)
    facts = {"earlier_record": before.earlier_id or after.earlier_id}
    entry = make_entry(permission, act, before.chain, standing, standing_of(after), facts)
    return Step(after, entry)
