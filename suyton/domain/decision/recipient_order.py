"""The order in which offices list a decision's recipients: by unit, and within it by workplace."""

from collections.abc import Iterable
from datetime import date

from suyton.domain.nomination.state import Nomination
from suyton.domain.record.identity import strip_collective_words
from suyton.domain.rules.award_rules import NON_UNIT_SUBJECT_KINDS
from suyton.domain.text.sort_keys import vietnamese_sort_key
from suyton.domain.units.organisation import UnitHistories
from suyton.domain.units.parents import list_ancestor_ids


def sort_by_unit(nominations: Iterable[Nomination], units: UnitHistories, day: date) -> list[Nomination]:
    """Sort so that each body is followed by its parts, and the people of one workplace by their given names."""

    def get_sort_key(nomination: Nomination) -> tuple[list[str], str]:
        body_keys = [vietnamese_sort_key(name) for name in _list_bodies(nomination, units, day) if name]
        # A typed workplace may repeat its unit.
        return list(dict.fromkeys(body_keys)), vietnamese_sort_key(nomination.subject_name, is_person=True)

    return sorted(nominations, key=get_sort_key)


def _list_bodies(nomination: Nomination, units: UnitHistories, day: date) -> list[str]:
    """List the bodies to which a nominee belongs, the largest first. A collective is itself the last."""
    nominee_unit_id = nomination.home_unit_id or nomination.unit_id
    unit_ids = reversed([nominee_unit_id, *list_ancestor_ids(units, nominee_unit_id)])
    joined_unit_names = ",".join(units.get_printed_name(unit_id, day) for unit_id in unit_ids)

    joined_workplace_names = nomination.particulars.address
    if nomination.subject_kind not in NON_UNIT_SUBJECT_KINDS:
        joined_workplace_names = f"{strip_collective_words(nomination.subject_name)},{joined_workplace_names}"

    # A unit's name is split too, so that it matches its typed form if it has a comma.
    return [*joined_unit_names.split(","), *reversed(joined_workplace_names.split(","))]
