"""Finds who has the most awards, counting each person once and each of their awards once."""

from collections import Counter
from dataclasses import dataclass

from sqlalchemy import func, select

from suyton.adapters.persistence.queries.nomination_queries import Visibility
from suyton.adapters.persistence.records.record_links import read_linked_records
from suyton.adapters.persistence.records.subject_files import build_subject_records, read_subject_files
from suyton.adapters.persistence.tables.records import FactRow, SubjectRow
from suyton.adapters.persistence.transactions import Queries
from suyton.domain.record.fact_acts import VALID_HONOUR_STATUSES, Subject
from suyton.domain.record.record import FactKind, Honour

PEOPLE_PER_QUERY = 200


@dataclass(frozen=True)
class AwardCount:
    subject: Subject
    awards: int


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
        units = filters.visible_to.record_unit_ids
        stored = select(FactRow.subject_id, func.count()).join(SubjectRow, SubjectRow.id == FactRow.subject_id)
        stored = stored.where(
            FactRow.kind == FactKind.HONOUR,
            FactRow.standing.in_(VALID_HONOUR_STATUSES),
            *([FactRow.year == filters.year] if filters.year else []),
            *([FactRow.content["award_id"].as_string() == filters.award_id] if filters.award_id else []),
            *([SubjectRow.unit_id.in_(units)] if units is not None else []),
        )
        with self._transactions.open_read_session() as session:
            counts: dict[str, int] = dict(session.execute(stored.group_by(FactRow.subject_id)).all())
            # The stored rows include copies, so they give only the most that a person can have.
            most = Counter[Subject]()
            for record_id, linked in read_linked_records(session, counts).items():
                person = linked.readable_by(units)
                if record_id in counts and (not filters.unit_id or person.newest.unit_id == filters.unit_id):
                    most[person.newest] += counts[record_id]
            candidates = most.most_common()
            found = list[AwardCount]()
            for start in range(0, len(candidates), PEOPLE_PER_QUERY):
                if len(found) == limit and candidates[start][1] <= found[-1].awards:
                    break
                people = [subject for subject, _ in candidates[start : start + PEOPLE_PER_QUERY]]
                records = build_subject_records(session, read_subject_files(session, people, None, units))
                found += (
                    AwardCount(subject, sum(map(filters.matches, record.honours)))
                    for subject, record in zip(people, records, strict=True)
                )
                found = sorted((one for one in found if one.awards), key=lambda one: (-one.awards, one.subject.id))
                del found[limit:]
        return found
