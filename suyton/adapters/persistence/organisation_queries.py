"""Read-only queries on provinces, units, blocs and councils."""

from collections.abc import Collection, Mapping
from datetime import date

from sqlalchemy import bindparam, select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.as_of import DatedQueries
from suyton.adapters.persistence.mapping import from_row, list_columns
from suyton.adapters.persistence.nomination_queries import EVERYTHING, Visibility
from suyton.adapters.persistence.tables.audit_log import EntryRow
from suyton.adapters.persistence.tables.bodies import (
    BlocMemberRow,
    BlocRow,
    BlocYearRow,
    CouncilRow,
    ProvinceRow,
    UnitRow,
)
from suyton.adapters.persistence.tables.cases import DecisionRow, SittingRow
from suyton.adapters.persistence.transactions import require_found
from suyton.adapters.persistence.unit_histories import histories
from suyton.domain.calendar import end_of
from suyton.domain.round.bloc_round import round_id
from suyton.domain.units.changes import FOUNDED
from suyton.domain.units.organisation import (
    Bloc,
    BlocYear,
    Council,
    Province,
    Unit,
    UnitHistories,
    carrying,
)

# Built once: building a frequent statement costs more than running it.
_PROVINCES = select(*list_columns(Province, ProvinceRow)).order_by(ProvinceRow.id)
_YEARS_IN_BLOCS = (
    select(BlocMemberRow.bloc_id, BlocMemberRow.year)
    .where(
        BlocMemberRow.unit_id.in_(bindparam("units", expanding=True))
        | BlocMemberRow.bloc_id.in_(bindparam("blocs", expanding=True))
    )
    .distinct()
)


def read_provinces(session: Session) -> dict[str, Province]:
    """Read all present and former provinces, by id."""
    return {row.id: Province(*row) for row in session.execute(_PROVINCES)}


def province_of(session: Session, province_id: str, day: date = date.max) -> Province | None:
    """Return the province with this id, or its successor by ``day``.

    An empty or unknown id means the first province.
    """
    every = read_provinces(session)
    known_as = province_id if province_id in every else min(every, default="")
    return carrying(every, known_as, day) if every else None


def current_province_id(every: Mapping[str, Province], province_id: str) -> str:
    """Return the id of a province or its successor. An unknown id means the first province."""
    return carrying(every, province_id if province_id in every else min(every)).id


def units_under(
    session: Session,
    every: Mapping[str, Province],
    province_id: str,
    row: type[UnitRow | BlocRow] = UnitRow,
) -> list[str]:
    """List the ids of a current province's units, or blocs, ended ones included."""
    units = session.execute(select(row.id, row.province_id).order_by(row.id))
    return [unit_id for unit_id, home in units if current_province_id(every, home) == province_id]


class OrganisationQueries(DatedQueries):
    def provinces(self) -> tuple[Province, ...]:
        return tuple(Province(*row) for row in self._fetch(_PROVINCES))

    def province(self, province_id: str, day: date = date.max) -> Province:
        """Return the province with this id, or its successor by ``day``."""
        with self._transactions.read() as session:
            return require_found(province_of(session, province_id, day), "province", province_id)

    def province_of(self, unit_id: str) -> Province:
        """Find the province to which a unit belongs."""
        return self.province(self.unit(unit_id).province_id)

    def open_at_centre(self, province_id: str) -> tuple[str, ...]:
        """List the province's open sittings and decisions, as ``noun:id``."""
        with self._transactions.read() as session:
            return tuple(
                f"{noun}:{found}"
                for noun, row in (("sitting", SittingRow), ("decision", DecisionRow))
                for found in session.scalars(
                    select(row.id).where(row.province_id == province_id, ~row.is_closed)
                )
            )

    def units(self) -> tuple[Unit, ...]:
        """List units with their founding names. :meth:`unit_histories` has the current names."""
        return self._list_as(Unit, select(UnitRow).order_by(UnitRow.id))

    def unit(self, unit_id: str) -> Unit:
        with self._transactions.read() as session:
            row = require_found(session.get(UnitRow, unit_id), "unit", unit_id)
            return from_row(row, Unit)

    def blocs(self) -> tuple[Bloc, ...]:
        return self._list_as(Bloc, select(BlocRow).order_by(BlocRow.id))

    def bloc(self, bloc_id: str) -> Bloc:
        with self._transactions.read() as session:
            row = require_found(session.get(BlocRow, bloc_id), "bloc", bloc_id)
            return from_row(row, Bloc)

    def bloc_year(self, bloc_id: str, year: int) -> BlocYear:
        with self._transactions.read() as session:
            row = session.get(BlocYearRow, (bloc_id, year))
            found = require_found(row, "bloc_year", f"{bloc_id}/{year}")
            return from_row(found, BlocYear)

    def bloc_years(self, bloc_id: str) -> tuple[BlocYear, ...]:
        years = select(BlocYearRow).where(BlocYearRow.bloc_id == bloc_id)
        return self._list_as(BlocYear, years.order_by(BlocYearRow.year.desc()))

    def rounds_of(self, unit_ids: Collection[str], bloc_ids: Collection[str] = ()) -> set[str]:
        """Return the round ids of these blocs, and of the years in which these units are members.

        Rounds that have not begun are included.
        """
        found = self._fetch(_YEARS_IN_BLOCS, units=[*unit_ids], blocs=[*bloc_ids])
        return {round_id(bloc_id, year) for bloc_id, year in found}

    def units_of(self, province_ids: Collection[str]) -> set[str]:
        """Return the ids of all units of these provinces, ended ones included."""
        units = select(UnitRow.id).where(UnitRow.province_id.in_(province_ids))
        return set(self._list(units))

    def list_administered_units(self, province_id: str) -> list[str]:
        """List the unit ids of a current province and those merged into it, ended units included."""
        with self._transactions.read() as session:
            return units_under(session, read_provinces(session), province_id)

    def list_administered_blocs(self, province_id: str) -> list[str]:
        """List the bloc ids of a current province and those merged into it."""
        with self._transactions.read() as session:
            return units_under(session, read_provinces(session), province_id, BlocRow)

    def visibility_of_centre(self, province_id: str) -> Visibility:
        """Return the visibility of this province's provincial staff."""
        if len(self.provinces()) == 1:
            return EVERYTHING
        units = tuple(sorted(self.units_of([province_id])))
        return Visibility(everything=False, unit_ids=units, province_ids=(province_id,))

    def council(self, council_id: str) -> Council:
        with self._transactions.read() as session:
            row = require_found(session.get(CouncilRow, council_id), "council", council_id)
            return from_row(row, Council)

    def unit_histories(self) -> UnitHistories:
        """Return all units with their later names and endings.

        As of a past day, units founded since are left out.
        """
        with self._transactions.read() as session:
            every = histories(session)
            if self.day is None:
                return every
            founded = select(EntryRow.chain).where(
                EntryRow.tag == FOUNDED, EntryRow.at > end_of(self.day)
            )
            since = {chain.partition(":")[2] for chain in session.scalars(founded)}
            existing = {
                unit_id: one for unit_id, one in every.by_id.items() if unit_id not in since
            }
            return UnitHistories(existing)
