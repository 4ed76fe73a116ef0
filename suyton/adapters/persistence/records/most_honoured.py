"""Finds who has the most awards, counting each person once and each of their awards once."""

from collections import Counter
from dataclasses import dataclass

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.queries.visibility import Visibility
from suyton.adapters.persistence.records.linked_record_loading import build_subject_records, read_subject_files
from suyton.adapters.persistence.records.record_links import read_linked_records
from suyton.adapters.persistence.tables.records import FactRow, SubjectRow
from suyton.adapters.persistence.transactions import Queries
from suyton.domain.record.fact_acts import VALID_HONOUR_STATUSES, Subject
from suyton.domain.record.record import FactKind, Honour

PEOPLE_PER_QUERY = 200


@dataclass(frozen=True)
class AwardCount:
    """A nominee's newest record, and the number of their awards."""

    record: Subject
    award_count: int


@dataclass(frozen=True)
class AwardFilter:
    """Empty fields match all. The year is the award's."""

    visible_to: Visibility
    year: int = 0
    award_id: str = ""
    unit_id: str = ""

    def matches(self, honour: Honour) -> bool:
        return not honour.cancelled and self.year in {0, honour.year} and self.award_id in {"", honour.award_id}


class MostHonouredQueries(Queries):
    def list_most_honoured(self, filters: AwardFilter, limit: int) -> list[AwardCount]:
        """List the people and collectives with the most awards. The limit may cut off some who tie for last place."""
        readable_unit_ids = filters.visible_to.record_unit_ids
        top_counts = list[AwardCount]()
        with self._transactions.open_read_session() as session:
            subjects_and_max_counts = _count_stored_honours(session, filters).most_common()
            for start in range(0, len(subjects_and_max_counts), PEOPLE_PER_QUERY):
                _, highest_possible_count = subjects_and_max_counts[start]
                if len(top_counts) == limit and highest_possible_count <= top_counts[-1].award_count:
                    break

                subject_batch = [subject for subject, _ in subjects_and_max_counts[start : start + PEOPLE_PER_QUERY]]
                records = build_subject_records(
                    session, read_subject_files(session, subject_batch, reader_units=readable_unit_ids)
                )
                for subject, record in zip(subject_batch, records, strict=True):
                    honours = [honour for honour in record.honours if filters.matches(honour)]
                    if honours:
                        top_counts.append(AwardCount(subject, len(honours)))
                top_counts.sort(key=lambda award_count: (-award_count.award_count, award_count.record.id))
                del top_counts[limit:]
        return top_counts


def _count_stored_honours(session: Session, filters: AwardFilter) -> Counter[Subject]:
    """Count each person's matching rows. They include copies, so they give only the most that a person can have."""
    readable_unit_ids = filters.visible_to.record_unit_ids
    query = select(FactRow.subject_id, func.count()).join(SubjectRow, SubjectRow.id == FactRow.subject_id)
    query = query.where(FactRow.kind == FactKind.HONOUR, FactRow.standing.in_(VALID_HONOUR_STATUSES))
    if filters.year:
        query = query.where(FactRow.year == filters.year)
    if filters.award_id:
        query = query.where(FactRow.content["award_id"].as_string() == filters.award_id)
    if readable_unit_ids is not None:
        query = query.where(SubjectRow.unit_id.in_(readable_unit_ids))
    counts_by_record: dict[str, int] = dict(session.execute(query.group_by(FactRow.subject_id)).all())

    counts_by_person = Counter[Subject]()
    for record_id, linked_records in read_linked_records(session, counts_by_record).items():
        person = linked_records.readable_by(readable_unit_ids)
        if record_id in counts_by_record and (not filters.unit_id or person.newest.unit_id == filters.unit_id):
            counts_by_person[person.newest] += counts_by_record[record_id]
    return counts_by_person
