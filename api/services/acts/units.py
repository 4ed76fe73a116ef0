"""Acts on units and blocs. A name that papers could not print is refused."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime

from api.services.acts.callers import find_managed_province, get_actor_key_and_time
from api.services.acts.printable_text import check_names_printable, check_printable
from suyton.adapters.persistence.database import Database
from suyton.adapters.threads import run_in_threadpool
from suyton.domain.audit import Receipt
from suyton.domain.authority import Actor
from suyton.domain.names import KnownNames
from suyton.domain.rules.terms import UnitKind
from suyton.domain.units.organisation import Bloc, Unit, UnitEnding, UnitName


@dataclass
class UnitActs:
    database: Database
    check_name: Callable[[str], None]

    async def create_unit(
        self, actor: Actor, key: str, name: str, short_name: str, decision_number: str, kind: UnitKind | None = None
    ) -> Receipt:
        """Create a unit, deriving its id from its name."""
        province_id, _ = await run_in_threadpool(find_managed_province, self.database, actor, datetime.now(UTC))
        units = await run_in_threadpool(self.database.records.get_unit_histories)
        unit_ids = await run_in_threadpool(self.database.records.list_administered_units, province_id)
        own = {one: units.get_history(one).all_names for one in unit_ids}
        unit_id = KnownNames(own).find_or_generate_code(name, units.by_id, province_id)
        unit = Unit(unit_id, name, short_name, province_id, kind)
        return await self.create_units(actor, key, [unit], decision_number)

    async def create_units(self, actor: Actor, key: str, units: Sequence[Unit], decision_number: str) -> Receipt:
        """Create units with given ids, all or none, and return the last one's receipt."""
        await run_in_threadpool(check_printable, self.check_name, units)
        await run_in_threadpool(check_names_printable, self.check_name, decision_number=decision_number)
        stamp = get_actor_key_and_time(actor, key)
        return await run_in_threadpool(self.database.units.create_units, units, decision_number, *stamp)

    async def set_unit_kind(self, actor: Actor, key: str, unit_id: str, kind: UnitKind) -> Receipt:
        return await run_in_threadpool(
            self.database.units.set_unit_kind, unit_id, kind, *get_actor_key_and_time(actor, key)
        )

    async def set_unit_parent(self, actor: Actor, key: str, unit_id: str, parent_id: str) -> Receipt:
        stamp = get_actor_key_and_time(actor, key)
        return await run_in_threadpool(self.database.units.set_unit_parent, unit_id, parent_id, *stamp)

    async def create_bloc(self, actor: Actor, key: str, name: str) -> Receipt:
        """Create a bloc, deriving its id from its name."""
        await run_in_threadpool(check_names_printable, self.check_name, name=name)
        _, act_id, now = get_actor_key_and_time(actor, key)
        province_id, _ = await run_in_threadpool(find_managed_province, self.database, actor, now)
        blocs = {one.id: (one.name,) for one in await run_in_threadpool(self.database.records.list_blocs)}
        bloc_ids = await run_in_threadpool(self.database.records.list_administered_blocs, province_id)
        own = {one: blocs[one] for one in bloc_ids}
        bloc = Bloc(KnownNames(own).find_or_generate_code(name, blocs, province_id), name, province_id)
        return await run_in_threadpool(self.database.units.create_bloc, bloc, actor, act_id, now)

    async def rename_unit(self, actor: Actor, key: str, unit_id: str, name: UnitName) -> Receipt:
        await run_in_threadpool(check_printable, self.check_name, name)
        return await run_in_threadpool(
            self.database.units.rename_unit, unit_id, name, *get_actor_key_and_time(actor, key)
        )

    async def correct_unit_name(self, actor: Actor, key: str, unit_id: str, name: str, short_name: str) -> Receipt:
        await run_in_threadpool(check_names_printable, self.check_name, name=name, short_name=short_name)
        stamp = get_actor_key_and_time(actor, key)
        return await run_in_threadpool(self.database.units.correct_name_spelling, unit_id, name, short_name, *stamp)

    async def merge_or_dissolve_unit(
        self, actor: Actor, key: str, unit_id: str, ending: UnitEnding, expected_revision: int | None = None
    ) -> Receipt:
        """Record a unit's merger, or its dissolution if there is no successor."""
        await run_in_threadpool(check_names_printable, self.check_name, decision_number=ending.decision_number)
        stamp = get_actor_key_and_time(actor, key)
        return await run_in_threadpool(
            self.database.units.merge_or_dissolve, unit_id, ending, *stamp, expected_revision
        )

    async def set_bloc_leaders_and_members(
        self, actor: Actor, key: str, bloc_id: str, year: int, leaders: tuple[str, str], members: tuple[str, ...] = ()
    ) -> Receipt:
        """Set a bloc's leaders and members for a year."""
        stamp = get_actor_key_and_time(actor, key)
        return await run_in_threadpool(self.database.units.set_bloc_leaders, bloc_id, year, leaders, *stamp, members)
