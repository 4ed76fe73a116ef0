"""The acts on a record's identity: link two records of one subject, unlink them, correct the details, or note a leaving.

Each unit has its own records, so that no unit reads another's. The standing body links a record to
the one at the previous unit, or to a duplicate, and unlinks it after a mistake. No fact moves.
Conflicting cases do not prevent a link, since only the link lets the award check see them.
"""

from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass, replace
from enum import StrEnum
from itertools import product

from suyton.domain.errors import (
    BirthsDiffer,
    ListFact,
    ParticularUnfit,
    RatingsDiffer,
    RecordNotMovable,
    RecordsNotJoinable,
    StepNotNeeded,
)
from suyton.domain.exception_kinds import CORRECTION, UNDO, USUAL
from suyton.domain.procedure import Act, Procedure, Step, build_audit_entry, define_transition
from suyton.domain.record.fact_acts import FactStanding, RecordedFact, Subject, build_role_scopes
from suyton.domain.record.identity import check_personal_details, do_births_agree, format_birth
from suyton.domain.record.linked_records import LinkedRecords, SubjectFile
from suyton.domain.record.name_check import can_subject_be_both_kinds
from suyton.domain.record.record import Rating, check_year_in_range
from suyton.domain.roles_and_permissions import Role
from suyton.domain.working_days import to_local_date


class RecordLinkStatus(StrEnum):
    ALONE = "record_alone"
    JOINED = "record_joined"


class RecordAct(StrEnum):
    CARRY = "carry_record"
    JOIN = "join_records"
    CORRECT = "correct_record_details"
    PART = "part_records"
    RECORD_LEAVING = "record_leaving"
    TAKE_BACK_LEAVING = "take_back_leaving"


_STANDING = (Role.STANDING_OFFICER,)

# The audit tags of the acts.
CARRIED = "standing:record:carried"
PARTED = "standing:record:parted"
JOINED = "standing:record:joined"
CORRECTED = "unit:record:corrected"
LEFT = "unit:record:left"
LEAVING_TAKEN_BACK = "unit:record:leaving_taken_back"

PROCEDURE: Procedure[RecordAct, RecordLinkStatus] = Procedure(
    "record",
    (
        define_transition(
            RecordAct.CARRY,
            at={RecordLinkStatus.ALONE},
            to=RecordLinkStatus.JOINED,
            by=_STANDING,
            tag=CARRIED,
            departure=USUAL,
        ),
        define_transition(
            RecordAct.JOIN,
            at={RecordLinkStatus.ALONE},
            to=RecordLinkStatus.JOINED,
            by=_STANDING,
            tag=JOINED,
            needs_reason=True,
            departure=CORRECTION,
        ),
        define_transition(
            RecordAct.CORRECT,
            at=set(RecordLinkStatus),
            by=(Role.UNIT_OFFICER, *_STANDING),
            tag=CORRECTED,
            departure=CORRECTION,
        ),
        define_transition(
            RecordAct.PART,
            at={RecordLinkStatus.JOINED},
            to=RecordLinkStatus.ALONE,
            by=_STANDING,
            tag=PARTED,
            needs_reason=True,
            departure=UNDO,
        ),
        define_transition(
            RecordAct.RECORD_LEAVING,
            at=set(RecordLinkStatus),
            by=(Role.UNIT_OFFICER, *_STANDING),
            tag=LEFT,
            departure=USUAL,
        ),
        define_transition(
            RecordAct.TAKE_BACK_LEAVING,
            at=set(RecordLinkStatus),
            by=(Role.UNIT_OFFICER, *_STANDING),
            tag=LEAVING_TAKEN_BACK,
            departure=UNDO,
        ),
    ),
)


@dataclass(frozen=True)
class RecordDetails:
    workplace: str
    birth: str
    """The date of birth (``1985-03-08``) or its year; empty if unknown."""
    staff_number: str


def merge_stated_details(record: Subject, *, birth: str, staff_number: str) -> RecordDetails:
    """Return the record's details with a proposal's birth and staff number, unless those say less."""
    return RecordDetails(
        workplace=record.workplace,
        birth=record.birth if record.birth.startswith(birth) else birth,
        staff_number=staff_number or record.staff_number,
    )


def get_record_link_status(subject: Subject) -> RecordLinkStatus:
    return RecordLinkStatus.JOINED if subject.earlier_id else RecordLinkStatus.ALONE


def require_move_permission(record: Subject, act: Act) -> None:
    PROCEDURE.permit(RecordAct.CARRY, RecordLinkStatus.ALONE, act.actor, build_role_scopes(record), act.at)


def move_to_unit(person: SubjectFile, target: SubjectFile, act: Act) -> Step[Subject]:
    """Move a person to another unit by linking their newest record to the record ``target`` at that unit.

    Raises:
        NotAuthorised: the actor does not act for the standing body of both units.
        RecordNotMovable: it is the record of a unit, or the person is already at that unit.
        BirthsDiffer, RatingsDiffer: the records cannot be one person's.
    """
    newest_record = person.linked.newest
    require_move_permission(person.subject, act)
    if newest_record.id == newest_record.unit_id or newest_record.unit_id == target.subject.unit_id:
        raise RecordNotMovable(name=newest_record.name)
    return _link_people(target, person, RecordAct.CARRY, act)


def require_join_permission(record: Subject, act: Act) -> None:
    PROCEDURE.permit(RecordAct.JOIN, RecordLinkStatus.ALONE, act.actor, build_role_scopes(record), act.at, act.reason)


def join_duplicate_record(duplicate: SubjectFile, person: SubjectFile, act: Act) -> Step[Subject]:
    """Join a duplicate record and its linked records to a person, as that person's earlier records.

    Raises:
        NotAuthorised, ReasonMissing.
        RecordsNotJoinable: the kinds differ, the duplicate is a unit's own record, or the two are linked already.
        BirthsDiffer, RatingsDiffer: the records cannot be one person's.
    """
    require_join_permission(duplicate.subject, act)
    is_same_kind = can_subject_be_both_kinds(person.subject.kind, duplicate.subject.kind)
    is_unit = any(record.id == record.unit_id for record in duplicate.linked.records)
    if not is_same_kind or is_unit or duplicate.subject.id in person.linked.ids:
        raise RecordsNotJoinable(name=duplicate.subject.name)
    return _link_people(person, duplicate, RecordAct.JOIN, act)


def _link_people(later_file: SubjectFile, earlier_file: SubjectFile, record_act: RecordAct, act: Act) -> Step[Subject]:
    """Link the later file's oldest record to the earlier file's newest, so that linked records never fork."""
    oldest_record = replace(later_file.linked.oldest, earlier_id="")
    step = _build_record_link_step(
        oldest_record, replace(oldest_record, earlier_id=earlier_file.linked.newest.id), record_act, act
    )
    for record, earlier_record in product(later_file.linked.records, earlier_file.linked.records):
        if not do_births_agree(record.birth, earlier_record.birth):
            raise BirthsDiffer(birth=format_birth(record.birth), other=format_birth(earlier_record.birth))
    if years := list_years_rated_differently((*later_file.facts, *earlier_file.facts)):
        raise RatingsDiffer(years=ListFact(map(str, years)))
    return step


def check_rating_fits(fact: RecordedFact, other_facts: Iterable[RecordedFact]) -> None:
    """Raise RatingsDiffer if a fact that is being confirmed gives its person a second rating for a year."""
    if isinstance(fact.content, Rating) and fact.year in list_years_rated_differently((fact, *other_facts)):
        raise RatingsDiffer(years=fact.year, variant="confirming")


def list_years_rated_differently(facts: Iterable[RecordedFact]) -> list[int]:
    """List the years with two different confirmed ratings. A person gets one rating a year."""
    confirmed_facts = (fact.content for fact in facts if fact.standing is FactStanding.CONFIRMED)
    year_levels = {(rating.year, rating.level) for rating in confirmed_facts if isinstance(rating, Rating)}
    return sorted(year for year, count in Counter(year for year, _ in year_levels).items() if count > 1)


def list_differing_births(linked_records: LinkedRecords) -> list[str]:
    """List the dates of birth on a person's records, if they cannot all be right."""
    births = sorted({record.birth for record in linked_records.records} - {""})
    return [] if all(do_births_agree(birth, linked_records.birth) for birth in births) else births


def correct_record_details(subject_file: SubjectFile, details: RecordDetails, act: Act) -> Step[Subject]:
    """Replace a record's details. The audit log is kept for ever, so its entry has none of them.

    Raises:
        NotAuthorised, BirthInvalid.
        ParticularUnfit: a unit has no workplace, and only a person has a date of birth or a staff number.
        BirthsDiffer: a linked record has another date of birth.
    """
    record = subject_file.subject
    status = get_record_link_status(subject_file.subject)
    permission = PROCEDURE.permit(RecordAct.CORRECT, status, act.actor, build_role_scopes(record), act.at)

    if details.workplace and record.id == record.unit_id:
        raise ParticularUnfit(particular="address")
    check_personal_details(record.kind, details.birth, details.staff_number, to_local_date(act.at))
    if details.birth != record.birth and not subject_file.linked.allows_birth(record.id, details.birth):
        # The other date is left out, because a unit may not read every linked record.
        raise BirthsDiffer(birth=format_birth(details.birth), other="", variant="correcting")

    corrected_record = replace(record, **vars(details))
    return Step(corrected_record, build_audit_entry(permission, act, record.chain, status, status, {}))


def record_leaving(record: Subject, year: int, act: Act) -> Step[Subject]:
    """Note the year in which a subject left the unit; raise NotAuthorised, StepNotNeeded or FactInvalid."""
    status = get_record_link_status(record)
    permission = PROCEDURE.permit(RecordAct.RECORD_LEAVING, status, act.actor, build_role_scopes(record), act.at)
    if record.id == record.unit_id:
        raise StepNotNeeded(why="unit_cannot_leave")
    if record.left_in is not None:
        raise StepNotNeeded(why="has_left")
    check_year_in_range(year, to_local_date(act.at))

    entry = build_audit_entry(permission, act, record.chain, status, status, {"year": str(year)})
    return Step(replace(record, left_in=year), entry)


def take_back_leaving(record: Subject, act: Act) -> Step[Subject]:
    """Undo `record_leaving`; raise NotAuthorised or StepNotNeeded."""
    status = get_record_link_status(record)
    permission = PROCEDURE.permit(RecordAct.TAKE_BACK_LEAVING, status, act.actor, build_role_scopes(record), act.at)
    if record.left_in is None:
        raise StepNotNeeded(why="has_not_left")
    return Step(replace(record, left_in=None), build_audit_entry(permission, act, record.chain, status, status, {}))


def unlink_earlier_record(subject: Subject, act: Act) -> Step[Subject]:
    """Unlink a record that proved to be another person's; raise NotAuthorised, WrongStage or ReasonMissing."""
    return _build_record_link_step(subject, replace(subject, earlier_id=""), RecordAct.PART, act)


def _build_record_link_step(before: Subject, after: Subject, record_act: RecordAct, act: Act) -> Step[Subject]:
    status = get_record_link_status(before)
    permission = PROCEDURE.permit(record_act, status, act.actor, build_role_scopes(before), act.at, act.reason)
    details = {"earlier_record": before.earlier_id or after.earlier_id}
    entry = build_audit_entry(permission, act, before.chain, status, get_record_link_status(after), details)
    return Step(after, entry)
