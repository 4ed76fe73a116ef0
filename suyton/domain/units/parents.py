"""Units under a parent unit, whose officers may act for them."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import replace
from datetime import UTC, datetime, time

from suyton.domain.authority import Appointment, InheritedAppointment, Role
from suyton.domain.calendar import HANOI
from suyton.domain.errors import ParentCycle
from suyton.domain.procedure import Act, Scopes, Step, build_audit_entry
from suyton.domain.units.changes import PROCEDURE, UnitAct, UnitStage, format_unit_chain_name, get_unit_stage
from suyton.domain.units.organisation import UnitHistories, UnitHistory, derive_merged_unit_roles


def set_unit_parent(
    units: UnitHistories, unit_id: str, parent_id: str, role_scopes: Scopes, act: Act
) -> Step[UnitHistory]:
    """Place a unit under another of ``units``, or under none if ``parent_id`` is empty.

    Raises:
        NotAuthorised, Unknown, WrongStage.
        UnitMerged, UnitDissolved: the parent has ended.
        ParentCycle: the parent is this unit, or is itself under it.
    """
    stage = get_unit_stage(units.by_id[unit_id]) if unit_id in units.by_id else UnitStage.ACTIVE
    permission = PROCEDURE.permit(UnitAct.SET_PARENT, stage, act.actor, role_scopes, act.at)
    unit, day = units.get_history(unit_id), act.at.astimezone(HANOI).date()
    parent_name = units.get_history(parent_id).name_on(day) if parent_id else ""
    if parent_id:
        units.check_active(parent_id, day)
        if unit_id in (parent_id, *list_ancestor_ids(units, parent_id)):
            raise ParentCycle(unit=unit.name_on(day), parent=parent_name)
    facts = {"parent_unit": parent_name or "–"}
    entry = build_audit_entry(permission, act, format_unit_chain_name(unit_id), stage, stage, facts)
    return Step(replace(unit, parent_id=parent_id), entry)


def list_ancestor_ids(units: UnitHistories, unit_id: str) -> Iterator[str]:
    """List a unit's parent, that one's parent, and so on."""
    while unit_id in units.by_id and (unit_id := units.by_id[unit_id].parent_id):
        yield unit_id


def derive_child_unit_roles(appointments: Iterable[Appointment], units: UnitHistories) -> tuple[Appointment, ...]:
    """Derive a unit officer's appointments at all units under theirs, and at those merged into these."""
    descendants: defaultdict[str, list[str]] = defaultdict(list)
    for unit_id in units.by_id:
        for ancestor_id in list_ancestor_ids(units, unit_id):
            descendants[ancestor_id].append(unit_id)
    inherited = [
        InheritedAppointment(held.role, unit_id, held.valid_from, _get_end_of_authority(held, units), held.in_place_of)
        for held in appointments
        if held.role is Role.UNIT_OFFICER
        for unit_id in descendants[held.scope_id]
    ]
    return (*inherited, *derive_merged_unit_roles(inherited, units))


def _get_end_of_authority(held: Appointment, units: UnitHistories) -> datetime | None:
    """Return the end of the appointment, or the dissolution of its unit if that is earlier."""
    ending = units.get_history(held.scope_id).ending
    if ending is None or ending.successor_id:
        return held.valid_to
    dissolved_at = datetime.combine(ending.ended_on, time(), HANOI).astimezone(UTC)
    return min(held.valid_to or dissolved_at, dissolved_at)
