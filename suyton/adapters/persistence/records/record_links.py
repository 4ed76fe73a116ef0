"""Queries on the links between records of one subject."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Sequence
from typing import TypeVar

from sqlalchemy import BindParameter, ColumnElement, Select, bindparam, func, or_, select
from sqlalchemy.orm import Session, aliased

from suyton.adapters.persistence.mapping import list_columns
from suyton.adapters.persistence.organisation.unit_histories import read_merged_units
from suyton.adapters.persistence.tables.records import SubjectRow
from suyton.domain.record.fact_acts import Subject
from suyton.domain.record.identity import build_name_key, is_namesake_worth_checking, may_be_same_subject
from suyton.domain.record.linked_records import LinkedRecords, group_linked_records

T = TypeVar("T")

SELECT_SUBJECTS = select(*list_columns(Subject, SubjectRow)).order_by(SubjectRow.id)
_IDS: BindParameter[list[str]] = bindparam("ids", expanding=True)
_SELECT_LINKED = SELECT_SUBJECTS.where(or_(SubjectRow.id.in_(_IDS), SubjectRow.earlier_id.in_(_IDS)))
_IDS_PER_QUERY = 2000


def split_for_queries(values: Iterable[T]) -> Iterator[list[T]]:
    """Split values into lists that are short enough for the parameters of one statement."""
    values = list(values)
    return (values[start : start + _IDS_PER_QUERY] for start in range(0, len(values), _IDS_PER_QUERY))


def lock_people(session: Session) -> None:
    """Let one transaction at a time run the final check, or change whom or what it finds. SQLite has one writer anyway.

    One lock serves all people, because a join changes which records a person has. Take it after the audit chains of
    cases, and before those of records.
    """
    if session.get_bind().dialect.name == "postgresql":
        session.execute(select(func.pg_advisory_xact_lock(func.hashtext("people"))))


def read_linked_records(session: Session, subject_ids: Iterable[str]) -> dict[str, LinkedRecords]:
    """Map the ids of these records, and of all that are linked to them, to all records of their person.

    An id without a stored record is left out.
    """
    found: dict[str, Subject] = {}
    asked, new = set[str](), set(subject_ids)
    while new:
        asked |= new
        for ids in split_for_queries(new):
            found |= {row.id: Subject(*row) for row in session.execute(_SELECT_LINKED, {"ids": ids})}
        new = {id_ for record in found.values() for id_ in (record.id, record.earlier_id) if id_} - asked
    return group_linked_records(found.values())


def match_linked_records() -> ColumnElement[bool]:
    """Match the records that continue another, or are continued."""
    # Not a correlated EXISTS: nearly all links are empty, so PostgreSQL would scan the table for every record.
    later = aliased(SubjectRow)
    return or_(SubjectRow.earlier_id != "", SubjectRow.id.in_(select(later.earlier_id).where(later.earlier_id > "")))


def select_linked_record_ids(unit_ids: Collection[str]) -> Select[str]:
    return select(SubjectRow.id).where(SubjectRow.unit_id.in_(unit_ids), match_linked_records())


def list_joined_record_ids(session: Session, *subject_ids: str) -> set[str]:
    """List these records and all that are linked to them, directly or not, in either direction."""
    return {*subject_ids, *read_linked_records(session, subject_ids)}


def map_person_ids(session: Session, subject_ids: Iterable[str]) -> dict[str, str]:
    """Map each record's id to one that is the same for all records of its person."""
    ids = set(subject_ids)
    linked = read_linked_records(session, ids)
    return {id_: linked[id_].newest.id if id_ in linked else id_ for id_ in ids}


def find_record_of_unit(session: Session, subject_id: str, unit_id: str) -> Subject | None:
    """Find a record, unless it belongs neither to this unit nor to one that was merged into it."""
    row = session.execute(SELECT_SUBJECTS.where(SubjectRow.id == subject_id)).first()
    if row is None:
        return None
    is_own = row.unit_id == unit_id or (
        row.id != row.unit_id and read_merged_units(session).get(row.unit_id) == unit_id
    )
    return Subject(*row) if is_own else None


def list_possible_duplicates(session: Session, record: Subject) -> list[Subject]:
    """List the standing body's other people who may be this one, each by their newest record of this name."""
    return _read_possible_duplicates(session, [record])[0]


def _read_possible_duplicates(session: Session, records: Sequence[Subject]) -> list[list[Subject]]:
    ids: defaultdict[tuple[str, str], set[str]] = defaultdict(set)
    for keys in split_for_queries({build_name_key(record.name) for record in records}):
        named = select(SubjectRow.name_key, SubjectRow.standing_body_id, SubjectRow.id)
        for name_key, body_id, id_ in session.execute(named.where(SubjectRow.name_key.in_(keys))):
            ids[name_key, body_id].add(id_)
    pairs = [(one, ids[build_name_key(one.name), one.standing_body_id] - {one.id}) for one in records]
    wanted = {id_ for record, namesake_ids in pairs if namesake_ids for id_ in (record.id, *namesake_ids)}
    linked = read_linked_records(session, wanted) if wanted else {}

    def list_duplicates(record: Subject, namesake_ids: set[str]) -> list[Subject]:
        others = {linked[id_] for id_ in namesake_ids} - {linked.get(record.id)}
        newest = (next(one for one in person.records if one.id in namesake_ids) for person in others)
        alike = (one for one in newest if may_be_same_subject(record, one))
        return sorted(alike, key=lambda one: (one.unit_id, one.id))

    return [list_duplicates(*pair) for pair in pairs]


def list_nominee_namesakes(session: Session, nominee: Subject, *, is_award_once_only: bool) -> list[Subject]:
    """List the possible duplicates of a nominee's record, in any unit or none, that its appraiser should check."""
    record = find_record_of_unit(session, nominee.id, nominee.unit_id) or nominee
    return list_namesakes_to_check(session, [(record, is_award_once_only)])[0]


def list_namesakes_to_check(session: Session, nominees: Sequence[tuple[Subject, bool]]) -> list[list[Subject]]:
    """List the namesakes to check for many nominees, each given as its record and whether its award is once-only."""
    duplicates = _read_possible_duplicates(session, [record for record, _ in nominees])
    successors = read_merged_units(session) if any(duplicates) else {}

    def is_worth_checking(record: Subject, other: Subject, is_once_only: bool) -> bool:
        is_same_unit = len({successors.get(one.unit_id, one.unit_id) for one in (record, other)}) == 1
        return is_namesake_worth_checking(record, other, is_same_unit=is_same_unit, is_award_once_only=is_once_only)

    return [
        [other for other in others if is_worth_checking(record, other, is_once_only)]
        for (record, is_once_only), others in zip(nominees, duplicates, strict=True)
    ]
