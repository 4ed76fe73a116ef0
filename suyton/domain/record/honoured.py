"""Who was honoured in which year."""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date

from suyton.domain.record.record import Honour, SubjectRecord
from suyton.domain.units.organisation import UnitHistories


@dataclass(frozen=True)
class YearsHonoured:
    subject: SubjectRecord
    awards: Mapping[int, tuple[str, ...]]
    """Award ids by year, without cancelled ones."""
    last: int
    """The latest year of the requested award, or of any award; 0 for none."""
    imported_from: Mapping[int, Mapping[str, str]] = field(default_factory=dict)
    """For imported awards, the hash of their list, by year and award id."""


def move_honours_to_successors(
    records: Sequence[SubjectRecord], units: UnitHistories, today: date
) -> Iterator[SubjectRecord]:
    """Move awards decided after a merger to the successor unit, and drop ended units left without awards."""
    listed = {one.subject_id for one in records}
    honours: defaultdict[str, list[Honour]] = defaultdict(list)
    for record in records:
        for one in record.honours:
            holder = units.resolve_active_unit_id(record.subject_id, one.decided_on or date.min)
            honours[holder if holder in listed else record.subject_id].append(one)
    for record in records:
        own = tuple(honours[record.subject_id])
        has_ended = units.resolve_active_unit_id(record.subject_id, today) != record.subject_id
        if not has_ended or any(not one.cancelled for one in own):
            yield replace(record, honours=own)


def group_awards_by_year(record: SubjectRecord, award_id: str) -> YearsHonoured:
    awards: dict[int, tuple[str, ...]] = {}
    imported: dict[int, dict[str, str]] = {}
    for one in record.honours:
        if not one.cancelled:
            awards[one.year] = (*awards.get(one.year, ()), one.award_id)
            if one.imported_from:
                imported.setdefault(one.year, {})[one.award_id] = one.imported_from
    matching_years = (year for year, ids in awards.items() if award_id in ("", *ids))
    return YearsHonoured(record, awards, max(matching_years, default=0), imported)
