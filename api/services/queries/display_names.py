"""Looks up the display names of units, blocs, bodies and people."""

from collections.abc import Iterable
from datetime import date
from functools import cached_property

from suyton.adapters.persistence.accounts import Accounts
from suyton.adapters.persistence.register_queries import RegisterQueries
from suyton.domain.alphabet import vietnamese_sort_key
from suyton.domain.authority import BLOC_ROLES, Role
from suyton.domain.person import Office, offices
from suyton.domain.units.organisation import Bloc, Province, UnitHistories


class Names:
    """Cached display names of units, blocs, bodies and people. Unknown ids are shown as is."""

    def __init__(self, records: RegisterQueries, accounts: Accounts, today: date) -> None:
        self._records = records
        self._accounts = accounts
        self._today = today

    @cached_property
    def histories(self) -> UnitHistories:
        return self._records.unit_histories()

    @cached_property
    def units(self) -> dict[str, str]:
        """Each unit's current name by id; the last name for a unit that has ended."""
        every = self.histories.by_id.values()
        return {unit.unit_id: unit.name_on(self._today) for unit in every}

    @cached_property
    def blocs(self) -> dict[str, Bloc]:
        return {bloc.id: bloc for bloc in self._records.blocs()}

    @cached_property
    def provinces(self) -> dict[str, Province]:
        return {province.id: province for province in self._records.provinces()}

    def unit(self, unit_id: str) -> str:
        return self.units.get(unit_id, unit_id)

    def unit_short(self, unit_id: str) -> str:
        """Return the unit's short name, or its full name if it has none."""
        unit = self.histories.by_id.get(unit_id)
        return (unit.short_name_on(self._today) if unit else "") or self.unit(unit_id)

    def to_choose(self, unit_ids: Iterable[str]) -> list[tuple[str, str]]:
        """Return (id, name) options for a select field."""
        return [(unit_id, self.unit(unit_id)) for unit_id in unit_ids]

    def list_active_units(self, province_id: str) -> list[str]:
        """List the ids of a province's units that have not ended, sorted by name."""
        active = filter(self.is_active, self._records.list_administered_units(province_id))
        return sorted(active, key=lambda unit_id: vietnamese_sort_key(self.unit(unit_id)))

    def list_offices(self, province_id: str) -> list[Office]:
        """List the offices that can be assigned in a province."""
        return list(offices(self.provinces[province_id], self.list_active_units(province_id)))

    def units_listed(self, unit_ids: Iterable[str]) -> str:
        return ", ".join(map(self.unit, unit_ids))

    def is_active(self, unit_id: str) -> bool:
        """Return whether the unit has not ended; True for an unknown id."""
        unit = self.histories.by_id.get(unit_id)
        return unit is None or unit.is_active_on(self._today)

    def unit_printed(self, unit_id: str) -> str:
        """Return the current name of the unit, or of its successor."""
        if unit_id not in self.units:
            return unit_id
        return self.histories.printed_on(unit_id, self._today)

    def bloc(self, bloc_id: str) -> str:
        return self.blocs[bloc_id].name if bloc_id in self.blocs else bloc_id

    def scope(self, role: str, scope_id: str) -> str:
        """Return the name of the unit, bloc, body or person that a role's scope refers to."""
        if role in {Role.UNIT_OFFICER, Role.AGENCY_OFFICER}:
            return self.unit(scope_id)
        if role in BLOC_ROLES:
            bloc_id, _, year = scope_id.partition("/")
            return f"{self.bloc(bloc_id)}, {year}" if year else self.bloc(bloc_id)
        if scope_id.startswith("sitting:"):
            return self._records.sitting(scope_id.removeprefix("sitting:")).council_name
        return self._bodies.get(scope_id) or self.people.get(scope_id, scope_id)

    @cached_property
    def people(self) -> dict[str, str]:
        """Names by account id."""
        return self._accounts.names()

    @cached_property
    def _bodies(self) -> dict[str, str]:
        found: dict[str, str] = {}
        for province in self.provinces.values():
            found[province.id] = province.name
            found[province.standing_body_id] = province.standing_body_name
            if province.council_id:
                found[province.council_id] = self._records.council(province.council_id).name
        return found
