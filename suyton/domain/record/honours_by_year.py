"""Who was honoured in which year."""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date

from suyton.domain.record.record import Honour, SubjectRecord
from suyton.domain.units.organisation import UnitHistories


@dataclass(frozen=True)
class YearsHonoured:
    record: SubjectRecord
    award_ids_by_year: Mapping[int, tuple[str, ...]]
    """Award ids by year, without cancelled ones."""
    latest_year: int
    """The latest year of the requested award, or of any award; 0 for none."""
    import_hashes_by_year: Mapping[int, Mapping[str, str]] = field(default_factory=dict)
    """For imported awards, the hash of their list, by year and award id."""


def move_honours_to_successors(
    records: Sequence[SubjectRecord], units: UnitHistories, today: date
) -> Iterator[SubjectRecord]:
    """Move awards decided after a merger to the successor unit, and drop ended units left without awards."""
    record_ids = {record.subject_id for record in records}
    honours_by_record_id: defaultdict[str, list[Honour]] = defaultdict(list)
    for record in records:
        for honour in record.honours:
            active_unit_id = units.resolve_active_unit_id(record.subject_id, honour.decided_on or date.min)
            honours_by_record_id[active_unit_id if active_unit_id in record_ids else record.subject_id].append(honour)

    for record in records:
        own_honours = tuple(honours_by_record_id[record.subject_id])
        has_ended = units.resolve_active_unit_id(record.subject_id, today) != record.subject_id
        if not has_ended or any(not honour.cancelled for honour in own_honours):
            yield replace(record, honours=own_honours)


def group_awards_by_year(record: SubjectRecord, award_id: str) -> YearsHonoured:
    """Group a record's awards by year, and find the latest year of this award, or of any if ``award_id`` is empty."""
    award_ids_by_year: dict[int, tuple[str, ...]] = {}
    import_sources_by_year: dict[int, dict[str, str]] = {}
    for honour in record.honours:
        if not honour.cancelled:
            award_ids_by_year[honour.year] = (*award_ids_by_year.get(honour.year, ()), honour.award_id)
            if honour.imported_from:
                import_sources_by_year.setdefault(honour.year, {})[honour.award_id] = honour.imported_from

    matching_years = (year for year, award_ids in award_ids_by_year.items() if award_id in ("", *award_ids))
    return YearsHonoured(record, award_ids_by_year, max(matching_years, default=0), import_sources_by_year)
