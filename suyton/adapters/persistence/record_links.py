"""Queries on the links between records of one subject."""

from sqlalchemy import or_, select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.mapping import from_row
from suyton.adapters.persistence.tables.records import SubjectRow
from suyton.domain.record.fact_acts import Subject
from suyton.domain.record.identity import build_name_key, is_namesake_worth_checking, may_be_same_subject


def list_joined_record_ids(session: Session, *subject_ids: str) -> set[str]:
    """List these records and all that are linked to them, directly or not, in either direction."""
    found, new = set[str](), set(subject_ids)
    while new:
        found |= new
        is_linked = or_(SubjectRow.id.in_(new), SubjectRow.earlier_id.in_(new))
        links = session.execute(select(SubjectRow.id, SubjectRow.earlier_id).where(is_linked))
        new = {id_ for link in links for id_ in link if id_} - found
    return found


def find_continuing_record_id(session: Session, record: SubjectRow) -> str:
    """Return the id of the record of the same unit to which this one was joined, or else its own."""
    ids = [record.id]
    at_unit = select(SubjectRow.id).filter_by(unit_id=record.unit_id)
    while (later_id := session.scalar(at_unit.filter_by(earlier_id=ids[-1]).limit(1))) and later_id not in ids:
        ids.append(later_id)
    return ids[-1]


def list_possible_duplicates(session: Session, record: Subject) -> list[Subject]:
    """List the standing body's other records that may be about the same subject, and are not linked to it."""
    namesakes = select(SubjectRow).filter_by(
        name_key=build_name_key(record.name), standing_body_id=record.standing_body_id
    )
    others = [from_row(row, Subject) for row in session.scalars(namesakes.order_by(SubjectRow.unit_id, SubjectRow.id))]
    excluded_ids = list_joined_record_ids(session, record.id) | {other.earlier_id for other in others}
    return [other for other in others if other.id not in excluded_ids and may_be_same_subject(record, other)]


def list_nominee_namesakes(session: Session, nominee: Subject, *, is_award_once_only: bool) -> list[Subject]:
    """List the possible duplicates of a nominee's record, in any unit or none, that its appraiser should check."""
    row = session.get(SubjectRow, nominee.id)
    record = from_row(row, Subject) if row and row.unit_id == nominee.unit_id else nominee
    return [
        other
        for other in list_possible_duplicates(session, record)
        if is_namesake_worth_checking(record, other, is_award_once_only=is_award_once_only)
    ]
