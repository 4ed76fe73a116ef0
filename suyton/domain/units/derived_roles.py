"""The roles that follow from mergers of units or provinces, and from leading a bloc."""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from datetime import UTC, date, datetime

from suyton.domain.roles_and_permissions import UNIT_LEVEL_ROLES, Appointment, Role, build_bloc_year_scope
from suyton.domain.units.organisation import BlocYear, Province, UnitHistories, get_responsible_province
from suyton.domain.working_days import start_of_day


def derive_merged_unit_roles(appointments: Iterable[Appointment], units: UnitHistories) -> tuple[Appointment, ...]:
    """Derive, from each appointment at a unit, the same appointment at every unit that was merged into it."""
    derived_appointments = []
    for appointment in appointments:
        if appointment.role in UNIT_LEVEL_ROLES:
            for unit_id, merged_at in _iter_merged_units(units, appointment.scope_id):
                valid_from = max(appointment.valid_from, merged_at)
                derived_appointments.append(replace(appointment, scope_id=unit_id, valid_from=valid_from))
    return tuple(derived_appointments)


def derive_merged_province_roles(
    appointments: Iterable[Appointment], provinces: Mapping[str, Province]
) -> tuple[Appointment, ...]:
    """Derive, from each appointment at a province, the same appointment at every province that was merged into it."""
    derived_appointments = []
    for province in provinces.values():
        if not province.merged_on:
            continue

        merged_at = local_midnight_in_utc(province.merged_on)
        successor = get_responsible_province(provinces, province.id)
        scope_pairs = zip(province.province_level_scope_ids, successor.province_level_scope_ids, strict=True)
        for merged_scope_id, successor_scope_id in scope_pairs:
            derived_appointments += [
                replace(appointment, scope_id=merged_scope_id, valid_from=max(appointment.valid_from, merged_at))
                for appointment in appointments
                if appointment.scope_id == successor_scope_id
            ]
    return tuple(derived_appointments)


def derive_bloc_roles(
    appointments: Iterable[Appointment], bloc_years: Iterable[BlocYear], units: UnitHistories = UnitHistories()
) -> tuple[Appointment, ...]:
    """Derive yearly bloc leader and deputy appointments from a user's unit officer roles.

    An appointment ends when its unit is dissolved, or merged into a unit outside the bloc. If the leader leaves in
    this way, the deputy leads until the standing body names another leader.
    """
    officer_appointments = [appointment for appointment in appointments if appointment.role is Role.UNIT_OFFICER]
    bloc_appointments = []
    for bloc_year in bloc_years:
        leader_id = bloc_year.leader_unit_id
        deputy_id = bloc_year.deputy_unit_id
        leading_roles = [(Role.BLOC_LEADER, leader_id, _EARLIEST_TIME), (Role.BLOC_DEPUTY, deputy_id, _EARLIEST_TIME)]
        if vacant_from := _find_time_of_leaving(units, bloc_year, leader_id):
            leading_roles.append((Role.BLOC_LEADER, deputy_id, vacant_from))

        for role, unit_id, held_from in leading_roles:
            for appointment in officer_appointments:
                if appointment.scope_id != unit_id:
                    continue
                leaves_at = _find_time_of_leaving(units, bloc_year, unit_id)
                bloc_appointment = replace(
                    appointment,
                    role=role,
                    scope_id=build_bloc_year_scope(bloc_year.bloc_id, bloc_year.year),
                    valid_from=max(appointment.valid_from, held_from),
                    valid_to=min(filter(None, (appointment.valid_to, leaves_at)), default=None),
                )
                bloc_appointments.append(bloc_appointment)
    return tuple(bloc_appointments)


_EARLIEST_TIME = datetime.min.replace(tzinfo=UTC)


def _find_time_of_leaving(units: UnitHistories, bloc_year: BlocYear, unit_id: str) -> datetime | None:
    closure = units.by_id[unit_id].ending if unit_id in units.by_id else None
    return (
        local_midnight_in_utc(closure.ended_on)
        if closure and closure.successor_id not in bloc_year.member_unit_ids
        else None
    )


def _iter_merged_units(
    units: UnitHistories, unit_id: str, since: datetime | None = None
) -> Iterator[tuple[str, datetime]]:
    """Yield the units merged into this one, directly or not, with the effective time."""
    for unit in units.list_units_merged_into(unit_id):
        if unit.ending is None:
            continue
        merged_at = local_midnight_in_utc(unit.ending.ended_on)
        effective_at = merged_at if since is None else max(since, merged_at)
        yield unit.unit_id, effective_at
        yield from _iter_merged_units(units, unit.unit_id, effective_at)


def local_midnight_in_utc(day: date) -> datetime:
    return start_of_day(day).astimezone(UTC)
