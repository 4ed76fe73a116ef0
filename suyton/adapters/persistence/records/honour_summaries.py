"""Sums up the awards of a unit's people in SQL, because a unit may have too many to read.

The stored rows are right for most records. Those that are linked or may hold copies are read, and correct the sums.
"""

from collections import Counter, defaultdict
from collections.abc import Collection
from datetime import datetime

from sqlalchemy import Select, case, func, select, union
from sqlalchemy.orm import Session

from suyton.adapters.persistence.records.record_links import read_linked_records, select_linked_record_ids
from suyton.adapters.persistence.records.stored_facts import read_facts_by_record
from suyton.adapters.persistence.tables.records import FactRow, SubjectRow
from suyton.domain.record.duplicate_facts import map_copies
from suyton.domain.record.fact_acts import JUDGED_FACT_STATUSES, VALID_HONOUR_STATUSES, FactStanding
from suyton.domain.record.record import FactKind, Honour, MemberHonours
from suyton.domain.rules.award_rules import SubjectKind

_AWARD_ID = FactRow.content["award_id"].as_string().label("award_id")
_IS_IMPORTED = FactRow.source.startswith("history_import:")


def _select_honours(unit_ids: Collection[str]) -> Select[str]:
    query = select(FactRow.subject_id).join(SubjectRow, SubjectRow.id == FactRow.subject_id)
    return query.where(SubjectRow.unit_id.in_(unit_ids), FactRow.kind == FactKind.HONOUR)


def list_records_with_possible_copies(session: Session, unit_ids: Collection[str]) -> set[str]:
    """List the ids of the records that may contain a duplicate award.

    These are linked records, and records with several awards of which at least one was not imported.
    """
    is_confirmed = FactRow.standing == FactStanding.CONFIRMED
    several_awards_query = (
        _select_honours(unit_ids)
        .where(FactRow.standing.in_(JUDGED_FACT_STATUSES))
        .group_by(FactRow.subject_id)
        .having(func.count() > 1, func.count(case((is_confirmed, 1))) > 0, func.count(case((~_IS_IMPORTED, 1))) > 0)
    )
    return set(session.scalars(union(several_awards_query, select_linked_record_ids(unit_ids))))


def read_last_award_years(session: Session, unit_ids: Collection[str]) -> list[tuple[str, str, int]]:
    """Read (record id, award id or name, last year received) for each award on each record, duplicates included."""
    query = (
        _select_honours(unit_ids)
        .where(FactRow.standing.in_(VALID_HONOUR_STATUSES), FactRow.content["cancelled"].as_boolean().is_not(True))
        .add_columns(_AWARD_ID, func.max(FactRow.year))
    )
    return [
        (record_id, award, year)
        for record_id, award, year in session.execute(query.group_by(FactRow.subject_id, "award_id"))
    ]


def count_honoured_members(
    session: Session, unit_ids: Collection[str], until: datetime | None
) -> defaultdict[str, list[MemberHonours]]:
    """Count the people of each unit who received an award in a year, according to those people's records."""
    honours_by_unit_id: defaultdict[str, list[MemberHonours]] = defaultdict(list)
    if not unit_ids:
        return honours_by_unit_id

    query = (
        _select_honours(unit_ids)
        .with_only_columns(SubjectRow.unit_id, FactRow.year, _AWARD_ID, func.count(FactRow.subject_id.distinct()))
        .where(SubjectRow.kind == SubjectKind.INDIVIDUAL, FactRow.standing.in_(VALID_HONOUR_STATUSES))
        .group_by(SubjectRow.unit_id, FactRow.year, "award_id")
    )
    if until:
        query = query.where(FactRow.declared_at <= until)

    counts_by_unit_year_award = Counter(
        {(unit_id, year, award_id_or_name): count for unit_id, year, award_id_or_name, count in session.execute(query)}
    )
    if counts_by_unit_year_award:
        counts_by_unit_year_award -= _count_duplicate_award_holders(session, unit_ids, until)
    for (unit_id, year, award_id), count in sorted(counts_by_unit_year_award.items()):
        honours_by_unit_id[unit_id].append(MemberHonours(year, award_id, count))
    return honours_by_unit_id


def _count_duplicate_award_holders(
    session: Session, unit_ids: Collection[str], until: datetime | None
) -> Counter[tuple[str, int, str]]:
    """Count, by unit, year and award, the records to subtract from a count because their award is a duplicate."""
    people_by_record_id = read_linked_records(session, list_records_with_possible_copies(session, unit_ids))
    facts_by_record = read_facts_by_record(session, people_by_record_id, FactRow.kind == FactKind.HONOUR)

    surplus_counts = Counter[tuple[str, int, str]]()
    for person in set(people_by_record_id.values()):
        duplicate_fact_ids = map_copies(fact for record_id in person.ids for fact in facts_by_record[record_id])
        keys_and_record_ids = set()
        original_keys = set()
        for record in person.records:
            if record.unit_id not in unit_ids or record.kind is not SubjectKind.INDIVIDUAL:
                continue
            for fact in facts_by_record[record.id]:
                is_too_new = until and fact.declared_at and fact.declared_at > until
                if isinstance(fact.content, Honour) and fact.standing in VALID_HONOUR_STATUSES and not is_too_new:
                    unit_year_award = record.unit_id, fact.year, fact.content.award_id
                    keys_and_record_ids.add((unit_year_award, fact.subject_id))
                    if fact.id not in duplicate_fact_ids:
                        original_keys.add(unit_year_award)

        # The SQL count has each of the person's records, but the person counts once, and only for an original.
        surplus_counts.update(unit_year_award for unit_year_award, _ in keys_and_record_ids)
        surplus_counts.subtract(original_keys)
    return surplus_counts
