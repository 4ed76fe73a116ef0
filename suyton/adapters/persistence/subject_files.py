"""Reads everything that is known of a person or collective, from all records that are linked to the one asked for."""

from collections import defaultdict
from collections.abc import Collection, Container, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import datetime

from sqlalchemy import ColumnElement, and_, exists, or_, select
from sqlalchemy.orm import Session, aliased

from suyton.adapters.persistence.mapping import build_fact_from_row, from_row
from suyton.adapters.persistence.record_links import map_person_ids, read_linked_records, split_for_queries
from suyton.adapters.persistence.tables.records import ClaimedAchievementRow, ClosedYearRow, FactRow, SubjectRow
from suyton.domain.record.fact_acts import (
    JUDGED_FACT_STATUSES,
    VALID_HONOUR_STATUSES,
    ClosedYear,
    FactStanding,
    RecordedFact,
    Subject,
    build_subject_record,
)
from suyton.domain.record.fact_copies import drop_copies, map_copies
from suyton.domain.record.linked_records import LinkedRecords, SubjectFile
from suyton.domain.record.record import FactKind, Initiative, MemberHonours, SubjectRecord
from suyton.domain.rules.terms import SubjectKind

ReaderUnits = Container[str] | None
"""The units whose records a reader may read; None for all."""


def read_subject_files(
    session: Session, subjects: Sequence[Subject], until: datetime | None = None, reader_units: ReaderUnits = None
) -> list[SubjectFile]:
    """Read each subject's facts up to ``until``. One that is not stored, or whose id another unit uses, has none."""
    stored = read_linked_records(session, (one.id for one in subjects))
    people = [_select_own_records(one, stored) for one in subjects]
    ids = {id_ for person in people for id_ in person.readable_by(reader_units).ids}
    facts = read_facts_by_record(session, ids, *([FactRow.declared_at <= until] if until else ()))
    closed: defaultdict[str, list[ClosedYear]] = defaultdict(list)
    for some in split_for_queries(ids):
        for row in session.scalars(select(ClosedYearRow).where(ClosedYearRow.subject_id.in_(some))):
            closed[row.subject_id].append(from_row(row, ClosedYear))

    def build_file(subject: Subject, person: LinkedRecords) -> SubjectFile:
        readable = person.readable_by(reader_units)
        own = drop_copies(fact for id_ in readable.ids for fact in facts[id_])
        years = {year.year: year for id_ in readable.ids for year in closed[id_]}
        return SubjectFile(
            subject,
            tuple(sorted(own, key=lambda fact: -fact.year)),
            tuple(years[year] for year in sorted(years, reverse=True)),
            readable if readable.records else LinkedRecords((subject,)),
            is_partial=readable != person,
        )

    return list(map(build_file, subjects, people))


def _select_own_records(subject: Subject, stored: Mapping[str, LinkedRecords]) -> LinkedRecords:
    person = stored.get(subject.id, LinkedRecords(()))
    is_own = any((one.id, one.unit_id) == (subject.id, subject.unit_id) for one in person.records)
    return person if is_own else LinkedRecords(())


def read_facts_by_record(
    session: Session, subject_ids: Iterable[str], *where: ColumnElement[bool]
) -> defaultdict[str, list[RecordedFact]]:
    """Read the facts as they are stored, copies included."""
    facts: defaultdict[str, list[RecordedFact]] = defaultdict(list)
    for ids in split_for_queries(subject_ids):
        query = select(FactRow).where(FactRow.subject_id.in_(ids), *where)
        for row in session.scalars(query.order_by(FactRow.year.desc(), FactRow.declared_at, FactRow.id)):
            facts[row.subject_id].append(build_fact_from_row(row))
    return facts


def find_copied_honour_ids(session: Session, *where: ColumnElement[bool]) -> set[str]:
    """Find those of the matching honours that are copies, for a query that counts many people's awards in SQL.

    ``where`` may use the columns of the fact and of its record.
    """
    other, later = aliased(FactRow), aliased(SubjectRow)
    is_imported = [row.source.startswith("history_import:") for row in (FactRow, other)]
    may_be_copy = or_(
        SubjectRow.earlier_id != "",
        exists().where(later.earlier_id == SubjectRow.id),
        exists().where(
            other.subject_id == SubjectRow.id,
            other.id != FactRow.id,
            other.kind == FactKind.HONOUR,
            other.standing.in_(JUDGED_FACT_STATUSES),
            ~and_(*is_imported),  # an import adds nothing that another has put on its record
        ),
    )
    suspects = select(SubjectRow.id).join(FactRow, FactRow.subject_id == SubjectRow.id)
    confirmed = FactRow.kind == FactKind.HONOUR, FactRow.standing == FactStanding.CONFIRMED
    linked = read_linked_records(session, session.scalars(suspects.where(*confirmed, *where, may_be_copy)))
    honours = read_facts_by_record(session, linked, FactRow.kind == FactKind.HONOUR)
    people = set(linked.values())
    return {id_ for person in people for id_ in map_copies(fact for one in person.ids for fact in honours[one])}


def build_subject_records(
    session: Session, files: Sequence[SubjectFile], until: datetime | None = None
) -> list[SubjectRecord]:
    """Reduce files to the facts that count, and add the cases that use their initiatives and a unit's honoured members."""
    contents = (fact.content for file in files for fact in file.facts)
    claim, used_by = ClaimedAchievementRow, dict[str, str]()
    for ids in split_for_queries({content.id for content in contents if isinstance(content, Initiative)}):
        used = select(claim.key, claim.nomination_id).where(claim.what == "initiative", claim.key.in_(ids))
        used_by |= dict(session.execute(used).all())
    of_members = _count_honoured_members(session, [one.subject.id for one in files if _is_unit(one.subject)], until)
    records = (
        build_subject_record(file.subject, file.facts, (one.year for one in file.closed_years), used_by)
        for file in files
    )
    return [replace(one, member_honours=(*one.member_honours, *of_members[one.subject_id])) for one in records]


def _is_unit(subject: Subject) -> bool:
    return subject.id == subject.unit_id


def _count_honoured_members(
    session: Session, unit_ids: Collection[str], until: datetime | None
) -> defaultdict[str, list[MemberHonours]]:
    """Count the people of each unit who hold an award of a year, by their own records."""
    holders: defaultdict[tuple[str, int, str], set[str]] = defaultdict(set)
    for unit_id, year, award_id, person_id in _read_honoured_members(session, unit_ids, until) if unit_ids else ():
        holders[unit_id, year, award_id].add(person_id)
    counted: defaultdict[str, list[MemberHonours]] = defaultdict(list)
    for (unit_id, year, award_id), people in sorted(holders.items()):
        counted[unit_id].append(MemberHonours(year, award_id, len(people)))
    return counted


def _read_honoured_members(
    session: Session, unit_ids: Collection[str], until: datetime | None
) -> Iterator[tuple[str, int, str, str]]:
    later = aliased(SubjectRow)
    is_linked = or_(SubjectRow.earlier_id != "", exists().where(later.earlier_id == SubjectRow.id))
    where = [SubjectRow.unit_id.in_(unit_ids), SubjectRow.kind == SubjectKind.INDIVIDUAL]
    query = (
        select(SubjectRow.unit_id, FactRow.year, FactRow.content["award_id"].as_string().label("award"))
        .add_columns(SubjectRow.id, FactRow.id.label("fact_id"), FactRow.standing, is_linked.label("is_linked"))
        .join(FactRow, FactRow.subject_id == SubjectRow.id)
        .where(*where, FactRow.kind == FactKind.HONOUR, FactRow.standing.in_(VALID_HONOUR_STATUSES))
        .where(*([FactRow.declared_at <= until] if until else ()))
    )
    rows = session.execute(query).all()
    people = map_person_ids(session, {row.id for row in rows if row.is_linked})
    may_have_copies = any(row.standing is FactStanding.CONFIRMED for row in rows)
    copy_ids = find_copied_honour_ids(session, *where) if may_have_copies else set()
    return ((*row[:3], people.get(row.id, row.id)) for row in rows if row.fact_id not in copy_ids)
