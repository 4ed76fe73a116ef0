"""Who is due for which award, for the JSON API and the pages."""

from collections.abc import Collection
from datetime import date

from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.paging import Page
from suyton.adapters.persistence.queries.visibility import Visibility
from suyton.domain.record.award_prospects import Prospect, ProspectFinder
from suyton.domain.record.fact_acts import Subject
from suyton.domain.record.record import SubjectRecord
from suyton.domain.units.organisation import UnitHistories
from suyton.services.features.reports.record_cursors import format_record_cursor, parse_record_cursor
from suyton.services.record_visibility import log_verdict_read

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
    active_ids_by_unit_id = {unit_id: units.resolve_active_unit_id(unit_id, day) for unit_id in unit_ids}
    subjects = database.subject_records.list_distinct_subjects(
        unit_ids, visibility.record_unit_ids, with_people=with_people, with_moved=False
    )
    return [
        subject
        for subject in subjects
        if active_ids_by_unit_id[subject.unit_id]
        and (subject.id != subject.unit_id or active_ids_by_unit_id[subject.id] == subject.id)
    ]


def list_prospects(
    database: Database, visibility: Visibility, subjects: list[Subject], finder: ProspectFinder, cursor: str, limit: int
) -> Page[tuple[SubjectRecord, Prospect]]:
    """List the awards that the subjects qualify or nearly qualify for, from the cursor on; all if ``limit`` is 0."""
    prospects_to_skip, first_position = parse_record_cursor(cursor, subjects) if cursor else (0, 0)
    prospects: list[tuple[SubjectRecord, Prospect]] = []
    for batch_start in range(first_position, len(subjects), RECORDS_PER_QUERY):
        if limit and batch_start - first_position >= MAX_RECORDS_PER_PAGE:
            return Page(tuple(prospects), format_record_cursor(0, subjects[batch_start].id))

        batch = subjects[batch_start : batch_start + RECORDS_PER_QUERY]
        records = database.subject_records.read_records(
            batch, visibility.record_unit_ids, with_member_counts=finder.needs_member_counts
        )
        for record in records:
            for prospect_index, prospect in enumerate(
                finder.list_prospects(record)[prospects_to_skip:], prospects_to_skip
            ):
                if limit and len(prospects) == limit:
                    return Page(tuple(prospects), format_record_cursor(prospect_index, record.subject_id))
                prospects.append((record, prospect))
                if visibility.reader and prospect.reveals_discipline:
                    log_verdict_read(database, record, *visibility.reader)
            prospects_to_skip = 0
    return Page(tuple(prospects))
