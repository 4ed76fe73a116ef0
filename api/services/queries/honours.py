"""Awards by year of units and their people, for the JSON API and the pages."""

from collections.abc import Collection
from datetime import date, datetime

from api.services.visibility import get_user_province_id, select_units_to_search
from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.nomination_queries import Visibility
from suyton.domain.alphabet import vietnamese_sort_key
from suyton.domain.authority import Actor
from suyton.domain.calendar import HANOI
from suyton.domain.record.award_names import recognise_imported_awards
from suyton.domain.record.honoured import YearsHonoured, list_subjects_by_longest_wait, move_honours_to_successors
from suyton.domain.record.record import SubjectRecord
from suyton.domain.rules.rulebook import AwardRule
from suyton.domain.rules.terms import SubjectKind
from suyton.domain.units.organisation import UnitHistories
from suyton.ports import Rulebooks


def list_subjects_with_awards(
    database: Database,
    rulebooks: Rulebooks,
    visibility: Visibility,
    actor: Actor,
    award_id: str,
    unit_id: str,
    at: datetime,
) -> list[YearsHonoured]:
    """List subjects with their awards, longest without this award (or any) first.

    Covers the given unit or the user's own units, with their people; otherwise every visible unit,
    even one without a record.
    """
    units, today = database.records.get_unit_histories(), at.astimezone(HANOI).date()
    unit_ids, with_people = select_units_to_search(visibility, actor, units, unit_id, at)
    names = {one: units.get_history(one).name_on(today) for one in unit_ids}
    stored = database.subject_records.records(
        unit_ids, with_people=with_people, reader_units=visibility.record_unit_ids
    )
    awards = _list_awards(rulebooks, get_user_province_id(database.records, actor, at))
    records = [recognise_imported_awards(record, awards) for record in stored]
    known = {one.subject_id for one in records}
    unrecorded = (
        SubjectRecord(one, SubjectKind.COLLECTIVE, name, one) for one, name in names.items() if one not in known
    )
    all_records = sorted(
        move_honours_to_successors((*records, *unrecorded), units, today),
        key=lambda one: vietnamese_sort_key(names.get(one.subject_id, one.name)),
    )
    return list_subjects_by_longest_wait(all_records, award_id)


def _list_awards(rulebooks: Rulebooks, province_id: str) -> list[AwardRule]:
    return [award for pack in rulebooks.in_force(province_id).packs() for award in pack.awards]


def list_nominable_records(
    database: Database,
    visibility: Visibility,
    units: UnitHistories,
    unit_ids: Collection[str],
    day: date,
    *,
    with_people: bool,
) -> tuple[SubjectRecord, ...]:
    """List the records of active units and their people, and of people whose ended unit has a successor."""
    stored = database.subject_records.records(
        unit_ids, with_people=with_people, reader_units=visibility.record_unit_ids
    )
    return tuple(
        one
        for one in stored
        if (successor := units.resolve_active_unit_id(one.unit_id, day))
        if one.subject_id != one.unit_id or successor == one.unit_id
    )
