"""Who is due for which award, for the JSON API and the pages."""

from collections.abc import Collection
from datetime import date

from api.features.reports.record_cursors import format_record_cursor, parse_record_cursor
from api.services.visibility import log_verdict_read
from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.queries.nomination_queries import Visibility
from suyton.adapters.persistence.transactions import Page
from suyton.domain.record.fact_acts import Subject
from suyton.domain.record.prospects import Prospect, ProspectFinder
from suyton.domain.record.record import SubjectRecord
from suyton.domain.units.organisation import UnitHistories

RECORDS_PER_QUERY = 250
MAX_RECORDS_PER_PAGE = 2000
"""A page ends after judging so many records, even if it is not full, so that it comes within seconds."""


def list_nominable_subjects(
    database: Database,
    visibility: Visibility,
    units: UnitHistories,
    unit_ids: Collection[str],
    day: date,
    *,
    with_people: bool,
) -> list[Subject]:
    """List active units and their people, and the people whose ended unit has a successor."""
    successors = {one: units.resolve_active_unit_id(one, day) for one in unit_ids}
    stored = database.subject_records.list_distinct_subjects(
        unit_ids, visibility.record_unit_ids, with_people=with_people, with_moved=False
    )
    return [
        one for one in stored if successors[one.unit_id] and (one.id != one.unit_id or successors[one.id] == one.id)
    ]


def list_prospects(
    database: Database, visibility: Visibility, subjects: list[Subject], finder: ProspectFinder, cursor: str, limit: int
) -> Page[tuple[SubjectRecord, Prospect]]:
    """List the subjects' prospects from the cursor on; all of them if ``limit`` is 0."""
    already_listed, first = parse_record_cursor(cursor, subjects) if cursor else (0, 0)
    found: list[tuple[SubjectRecord, Prospect]] = []
    for start in range(first, len(subjects), RECORDS_PER_QUERY):
        if limit and start - first >= MAX_RECORDS_PER_PAGE:
            return Page(tuple(found), format_record_cursor(0, subjects[start].id))
        for record in database.subject_records.read_records(
            subjects[start : start + RECORDS_PER_QUERY],
            visibility.record_unit_ids,
            with_member_counts=finder.needs_member_counts,
        ):
            for number, prospect in enumerate(finder.list_prospects(record)[already_listed:], already_listed):
                if limit and len(found) == limit:
                    return Page(tuple(found), format_record_cursor(number, record.subject_id))
                found.append((record, prospect))
                if visibility.reader and prospect.reveals_discipline:
                    log_verdict_read(database, record, *visibility.reader)
            already_listed = 0
    return Page(tuple(found))
