"""Units under a parent unit, whose officers may act for them."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import replace
from datetime import datetime

from suyton.domain.authority import Actor, Appointment, Role
from suyton.domain.units.organisation import (
    UNIT_LEVEL_ROLES,
    UnitHistories,
    UnitHistory,
    derive_merged_unit_roles,
    local_midnight_in_utc,
)


def list_ancestor_ids(units: UnitHistories, unit_id: str) -> Iterator[str]:
    """List the ids of a unit's ancestors, beginning with its parent."""
    while unit_id in units.by_id and (unit_id := units.by_id[unit_id].parent_id):
        yield unit_id


def is_unit_above(units: UnitHistories, top_id: str, unit_id: str) -> bool:
    """Return whether ``top_id`` is an ancestor of ``unit_id``, with no merged unit between them."""
    for ancestor_id in list_ancestor_ids(units, unit_id):
        if ancestor_id == top_id or _find_merger_time(units.get_history(ancestor_id)):
            return ancestor_id == top_id
    return False


def derive_child_unit_roles(appointments: Iterable[Appointment], units: UnitHistories) -> tuple[Appointment, ...]:
    """Derive a unit officer's appointments at all descendants of their unit, and at units merged into those.

    From the day of its merger, a unit is under its successor instead of its parent.
    """
    children: defaultdict[str, list[UnitHistory]] = defaultdict(list)
    merged: defaultdict[str, list[UnitHistory]] = defaultdict(list)
    for unit in units.by_id.values():
        children[unit.parent_id].append(unit)
        merged[unit.ending.successor_id if unit.ending else ""].append(unit)

    def descend(above: Appointment, path: frozenset[str]) -> Iterator[Appointment]:
        below = [
            replace(above, scope_id=one.unit_id, valid_to=_choose_earlier(above.valid_to, _find_merger_time(one)))
            for one in children[above.scope_id]
        ]
        if above.scope_id != above.inherited_from:  # what is merged into their own unit is their own
            below += (
                replace(above, scope_id=one.unit_id, valid_from=max(above.valid_from, merged_at))
                for one in merged[above.scope_id]
                if (merged_at := _find_merger_time(one))
            )
        for one in below:
            # A parent that is merged into its own child closes a cycle.
            if one.scope_id not in path and one.is_live(one.valid_from):
                yield one
                yield from descend(one, path | {one.scope_id})

    tops = (
        replace(held, valid_to=_get_end_of_authority(held, units), inherited_from=held.scope_id)
        for held in appointments
        if held.role is Role.UNIT_OFFICER and held.scope_id and children[held.scope_id]
    )
    return tuple(one for top in tops for one in descend(top, frozenset({top.scope_id})))


def derive_unit_roles(appointments: Iterable[Appointment], units: UnitHistories) -> tuple[Appointment, ...]:
    """Return the appointments at units, with those that follow from mergers and parents."""
    held = [one for one in appointments if one.role in UNIT_LEVEL_ROLES and not one.inherited_from]
    held += derive_merged_unit_roles(held, units)
    return (*held, *derive_child_unit_roles(held, units))


def does_change_grant_role(actor: Actor, units: UnitHistories, changed: UnitHistory, at: datetime) -> bool:
    """Return whether a unit's new parent or merger gives the actor a new role or right to vote, now or later."""
    if not any(one.role in UNIT_LEVEL_ROLES for one in actor.appointments):
        return False

    def list_roles(histories: UnitHistories) -> set[tuple[Role, str, bool]]:
        held = (one for one in derive_unit_roles(actor.appointments, histories) if one.is_live(max(at, one.valid_from)))
        return {(one.role, one.scope_id, votes) for one in held for votes in (False, not one.inherited_from)}

    return not list_roles(UnitHistories({**units.by_id, changed.unit_id: changed})) <= list_roles(units)


def _find_merger_time(unit: UnitHistory) -> datetime | None:
    return local_midnight_in_utc(unit.ending.ended_on) if unit.ending and unit.ending.successor_id else None


def _choose_earlier(*ends: datetime | None) -> datetime | None:
    return min(filter(None, ends), default=None)


def _get_end_of_authority(held: Appointment, units: UnitHistories) -> datetime | None:
    """Return the end of the appointment, or the dissolution of its unit if that is earlier."""
    ending = units.get_history(held.scope_id).ending
    if ending is None or ending.successor_id:
        return held.valid_to
    return _choose_earlier(held.valid_to, local_midnight_in_utc(ending.ended_on))
