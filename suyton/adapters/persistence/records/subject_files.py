"""Reads everything that is known of a person or collective, from all records that are linked to the one asked for."""

from collections import defaultdict
from collections.abc import Container, Mapping, Sequence
from dataclasses import replace
from datetime import datetime
from itertools import starmap

from sqlalchemy import ColumnElement, and_, exists, or_, select
from sqlalchemy.orm import Session, aliased

from suyton.adapters.persistence.mapping import list_columns
from suyton.adapters.persistence.organisation.rulebooks import read_former_award_names
from suyton.adapters.persistence.records.claims import read_achievement_periods, read_initiative_uses
from suyton.adapters.persistence.records.honour_summaries import count_honoured_members
from suyton.adapters.persistence.records.record_links import (
    match_linked_records,
    read_linked_records,
    split_for_queries,
)
from suyton.adapters.persistence.records.stored_facts import read_facts_by_record
from suyton.adapters.persistence.tables.records import ClaimedAchievementRow, ClosedYearRow, FactRow, SubjectRow
from suyton.domain.record.award_names import resolve_award_ids_by_index
from suyton.domain.record.fact_acts import JUDGED_FACT_STATUSES, ClosedYear, FactStanding, Subject, build_subject_record
from suyton.domain.record.fact_copies import drop_copies, map_copies
from suyton.domain.record.linked_records import LinkedRecords, SubjectFile
from suyton.domain.record.record import FactKind, Initiative, SubjectRecord

ReaderUnits = Container[str] | None
"""The units whose records a reader may read; None for all."""


def read_subject_files(
    session: Session,
    subjects: Sequence[Subject],
    until: datetime | None = None,
    reader_units: ReaderUnits = None,
    *,
    only_honours: bool = False,
) -> list[SubjectFile]:
    """Read each subject's facts up to ``until``. A subject that is not stored, or is another unit's, gets no facts."""
    stored = read_linked_records(session, (one.id for one in subjects))
    people = [_select_own_records(one, stored) for one in subjects]
    ids = {id_ for person in people for id_ in person.readable_by(reader_units).ids}
    where = [FactRow.declared_at <= until] if until else []
    facts = read_facts_by_record(session, ids, *where, *([FactRow.kind == FactKind.HONOUR] if only_honours else ()))
    closed: defaultdict[str, list[ClosedYear]] = defaultdict(list)
    for some in split_for_queries(() if only_honours else ids):
        query = select(*list_columns(ClosedYear, ClosedYearRow)).where(ClosedYearRow.subject_id.in_(some))
        for year in starmap(ClosedYear, session.execute(query).all()):
            closed[year.subject_id].append(year)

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


def find_copied_honour_ids(session: Session, *where: ColumnElement[bool]) -> set[str]:
    """Find the ids of the matching honours that duplicate another, so that SQL counts can exclude them.

    ``where`` may use the columns of the fact and of its record.
    """
    other = aliased(FactRow)
    is_imported = [row.source.startswith("history_import:") for row in (FactRow, other)]
    may_be_copy = or_(
        match_linked_records(),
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
    session: Session, files: Sequence[SubjectFile], until: datetime | None = None, *, with_member_counts: bool = True
) -> list[SubjectRecord]:
    """Build each subject's record from its valid facts, its initiative uses, rewarded periods and honoured members."""
    contents = (fact.content for file in files for fact in file.facts)
    claim = ClaimedAchievementRow
    used_by = dict[str, str]()
    initiative_ids = {content.id for content in contents if isinstance(content, Initiative)}
    uses = read_initiative_uses(session, initiative_ids)
    for ids in split_for_queries(uses):
        used = select(claim.key, claim.nomination_id).where(claim.what == "initiative", claim.key.in_(ids))
        used_by |= dict(session.execute(used).all())
    unit_ids = {one.subject.id for one in files if with_member_counts and _is_unit(one.subject)}
    of_members = count_honoured_members(session, unit_ids, until)
    records = [
        build_subject_record(file.subject, file.facts, (one.year for one in file.closed_years), used_by)
        for file in files
    ]
    records = _resolve_former_award_names(session, files, records)
    named = [{one.nomination_id for one in record.honours if one.achievement_id} - {""} for record in records]
    periods = read_achievement_periods(session, set[str]().union(*named))
    return [
        replace(
            record,
            member_honours=(*record.member_honours, *of_members[record.subject_id]),
            periods={id_: periods[id_] for id_ in sorted(ids) if id_ in periods},
            initiative_uses=tuple(use for one in record.initiatives for use in uses.get(one.id, ())),
            imported_years=_find_imported_years(file),
        )
        for file, record, ids in zip(files, records, named, strict=True)
    ]


def _find_imported_years(file: SubjectFile) -> frozenset[int]:
    return frozenset(closed.year for closed in file.closed_years if closed.closed_by.startswith("history_import:"))


def _resolve_former_award_names(
    session: Session, files: Sequence[SubjectFile], records: Sequence[SubjectRecord]
) -> list[SubjectRecord]:
    """Give each imported award the id of the province's own award that once had its name."""
    pairs = [(file.subject.standing_body_id, record) for file, record in zip(files, records, strict=True)]
    bodies = {body for body, record in pairs if any(one.imported_from for one in record.honours)}
    names = {body: read_former_award_names(session, body) for body in bodies}
    return [resolve_award_ids_by_index(record, names[body]) if names.get(body) else record for body, record in pairs]


def _is_unit(subject: Subject) -> bool:
    return subject.id == subject.unit_id
