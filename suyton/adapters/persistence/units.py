"""Changes to units and to blocs' leaders, each with its audit entry in one transaction."""

from collections.abc import Callable, Sequence
from dataclasses import asdict, replace
from datetime import datetime

from sqlalchemy import delete, select, update
from sqlalchemy.orm import Session

from suyton.adapters.persistence.audit_log import (
    Concern,
    append_entry,
    find_receipt_by_key,
    lock_chain,
)
from suyton.adapters.persistence.mapping import from_row, to_row
from suyton.adapters.persistence.organisation_queries import (
    province_of,
    read_provinces,
    units_under,
)
from suyton.adapters.persistence.tables.base import Base
from suyton.adapters.persistence.tables.bodies import (
    BlocMemberRow,
    BlocRow,
    BlocYearRow,
    CouncilRow,
    ProvinceRow,
    UnitEndingRow,
    UnitNameRow,
    UnitRow,
)
from suyton.adapters.persistence.tables.cases import RoundRow
from suyton.adapters.persistence.transactions import Queries
from suyton.adapters.persistence.unit_histories import histories
from suyton.domain.audit import Receipt, sum_of
from suyton.domain.authority import Actor
from suyton.domain.calendar import HANOI
from suyton.domain.errors import Unknown
from suyton.domain.procedure import Act, Scopes, Step
from suyton.domain.request import check_revision
from suyton.domain.round.bloc_round import round_id
from suyton.domain.rules.terms import UnitKind
from suyton.domain.units import blocs
from suyton.domain.units import changes as unit_changes
from suyton.domain.units.blocs import BlocYearStage
from suyton.domain.units.changes import scopes
from suyton.domain.units.organisation import (
    Bloc,
    BlocYear,
    Council,
    Province,
    Unit,
    UnitEnding,
    UnitHistories,
    UnitHistory,
    UnitName,
)

Changing = Callable[[UnitHistories, str, Act], Step[UnitHistory]]
"""A function from the current units, the standing body's id and the act to the resulting step."""


class Units(Queries):
    """Records changes to units and to blocs' leaders.

    Each act is one transaction with its audit entry. Repeating an idempotency key changes nothing
    and returns the same receipt.
    """

    def bloc_years(self) -> tuple[BlocYear, ...]:
        """List every year of every bloc with its members, latest first."""
        years = select(BlocYearRow).order_by(BlocYearRow.year.desc(), BlocYearRow.bloc_id)
        return self._list_as(BlocYear, years)

    def found(
        self, units: Sequence[Unit], decision_number: str, actor: Actor, key: str, at: datetime
    ) -> Receipt:
        """Create units of one province, each with chain ``unit:<id>``; return the last receipt.

        Raises as :func:`unit_changes.found_unit` does, and then creates none.
        """
        rows = [to_row(unit, UnitRow) for unit in units]
        receipts = []
        with self._transactions.write() as session:
            province = _province(session, rows[0])
            own = units_under(session, read_provinces(session), province.id)
            ours = {*own, *(unit.id for unit in units)}
            known = (one for id_, one in histories(session).by_id.items() if id_ in ours)
            namesakes = unit_changes.UnitNamesakes(known, at.astimezone(HANOI).date())
            for unit, row in zip(units, rows, strict=True):
                chain = unit_changes.chain_of(unit.id)
                values = {name: given for name, given in asdict(unit).items() if given is not None}
                act = Act(key, actor, at, asked=sum_of(values, decision_number))
                head = lock_chain(session, chain)
                receipt = find_receipt_by_key(session, chain, unit_changes.FOUNDED, act)
                if receipt is None:
                    others, where = namesakes.of(unit), province.standing_body_id
                    step = unit_changes.found_unit(others, unit, decision_number, where, act)
                    namesakes.add(step.state)
                    session.add(row)
                    receipt = append_entry(session, head, step.entry, Concern(unit_id=unit.id))
                receipts.append(receipt)
        return receipts[-1]

    def found_bloc(self, bloc: Bloc, actor: Actor, key: str, at: datetime) -> Receipt:
        """Create a bloc with chain ``bloc:<id>``. Raises as :func:`blocs.found_bloc` does."""
        chain, act = blocs.chain_of(bloc.id), Act(key, actor, at, asked=sum_of(bloc))
        with self._transactions.write() as session:
            row = to_row(bloc, BlocRow)
            province = _province(session, row)
            head = lock_chain(session, chain)
            if receipt := find_receipt_by_key(session, chain, blocs.FOUNDED, act):
                return receipt
            own = units_under(session, read_provinces(session), province.id, BlocRow)
            ours = select(BlocRow).where(BlocRow.id.in_([bloc.id, *own]))
            known = [from_row(one, Bloc) for one in session.scalars(ours)]
            step = blocs.found_bloc(bloc, known, province.standing_body_id, act)
            session.add(row)
            return append_entry(session, head, step.entry, Concern(bloc_id=bloc.id))

    def classify(
        self, unit_id: str, kind: UnitKind, actor: Actor, key: str, at: datetime
    ) -> Receipt:
        """Set a unit's kind. Raises as :func:`unit_changes.classify_unit` does."""
        chain, act = unit_changes.chain_of(unit_id), Act(key, actor, at, asked=sum_of(kind))
        with self._transactions.write() as session:
            province = _province(session, session.get(UnitRow, unit_id))
            if receipt := find_receipt_by_key(session, chain, unit_changes.CLASSIFIED, act):
                return receipt
            where = scopes(province.standing_body_id, province.id)
            step = unit_changes.classify_unit(histories(session), unit_id, kind, where, act)
            head = lock_chain(session, chain)
            session.execute(update(UnitRow).where(UnitRow.id == unit_id).values(kind=kind))
            return append_entry(session, head, step.entry, Concern(unit_id=unit_id))

    def respell(
        self, unit_id: str, name: str, short_name: str, actor: Actor, key: str, at: datetime
    ) -> Receipt:
        """Correct the spelling of a unit's current name.

        Raises as :func:`unit_changes.respell_unit` does.
        """
        chain = unit_changes.chain_of(unit_id)
        act = Act(key, actor, at, asked=sum_of(name, short_name))
        with self._transactions.write() as session:
            province = _province(session, session.get(UnitRow, unit_id))
            if receipt := find_receipt_by_key(session, chain, unit_changes.RESPELLED, act):
                return receipt
            where = scopes(province.standing_body_id, province.id)
            known = histories(session)
            step = unit_changes.respell_unit(known, unit_id, name, short_name, where, act)
            head = lock_chain(session, chain)
            spelt = {"name": name, "short_name": short_name}
            if present := step.state.borne_on(at.astimezone(HANOI).date()):
                row = session.get_one(UnitNameRow, (unit_id, present.valid_from))
                row.name, row.short_name = name, short_name
                session.flush()  # the audit entry's state hash is read back from the database
            else:
                session.execute(update(UnitRow).where(UnitRow.id == unit_id).values(**spelt))
            return append_entry(session, head, step.entry, Concern(unit_id=unit_id))

    def rename(self, unit_id: str, name: UnitName, actor: Actor, key: str, at: datetime) -> Receipt:
        """Record a unit's new name. Raises as :func:`unit_changes.rename_unit` does."""

        def change(units: UnitHistories, body_id: str, act: Act) -> Step[UnitHistory]:
            return unit_changes.rename_unit(units, unit_id, name, body_id, act)

        row = to_row(name, UnitNameRow, unit_id=unit_id)
        act = Act(key, actor, at, asked=sum_of(name))
        return self._change(unit_id, unit_changes.RENAMED, change, row, act)

    def end(
        self,
        unit_id: str,
        ending: UnitEnding,
        actor: Actor,
        key: str,
        at: datetime,
        expected_revision: int | None = None,
    ) -> Receipt:
        """Merge the unit into its successor, or dissolve it where the ending names none.

        Raises as :func:`unit_changes.merge_unit` and :func:`unit_changes.dissolve_unit` do.
        """
        is_merger = ending.successor_id != ""
        end, tag = (
            (unit_changes.merge_unit, unit_changes.MERGED)
            if is_merger
            else (unit_changes.dissolve_unit, unit_changes.DISSOLVED)
        )

        def change(units: UnitHistories, body_id: str, act: Act) -> Step[UnitHistory]:
            return end(units, unit_id, ending, body_id, act)

        row = to_row(ending, UnitEndingRow, unit_id=unit_id)
        act = Act(key, actor, at, asked=sum_of(ending))
        return self._change(unit_id, tag, change, row, act, expected_revision)

    def _change(
        self,
        unit_id: str,
        tag: str,
        change: Changing,
        row: UnitNameRow | UnitEndingRow,
        act: Act,
        expected_revision: int | None = None,
    ) -> Receipt:
        chain = unit_changes.chain_of(unit_id)
        with self._transactions.write() as session:
            body_id = _province(session, session.get(UnitRow, unit_id)).standing_body_id
            if receipt := find_receipt_by_key(session, chain, tag, act):
                return receipt
            step = change(histories(session), body_id, act)
            head = lock_chain(session, chain)
            check_revision(expected_revision, head.length)
            session.add(row)
            return append_entry(session, head, step.entry, Concern(unit_id=unit_id))

    def rotate(
        self,
        bloc_id: str,
        year: int,
        leaders: tuple[str, str],
        actor: Actor,
        key: str,
        at: datetime,
        members: tuple[str, ...] = (),
    ) -> Receipt:
        """Set the leader and deputy of a bloc's year, and its members if they have changed.

        Raises as :func:`blocs.rotate_leaders` does, and Unknown for the bloc.
        """
        chain = blocs.chain_of(bloc_id)
        act = Act(key, actor, at, asked=sum_of(year, leaders, *members))
        with self._transactions.write() as session:
            province = _province(session, session.get(BlocRow, bloc_id))
            if receipt := find_receipt_by_key(session, chain, blocs.ROTATED, act):
                return receipt
            where = scopes(province.standing_body_id, province.id)
            step = _rotate_bloc(session, bloc_id, year, leaders, members, where, act)
            head = lock_chain(session, chain)
            _store_bloc_year(session, step.state)
            return append_entry(session, head, step.entry, Concern(bloc_id=bloc_id))


def _rotate_bloc(
    session: Session,
    bloc_id: str,
    year: int,
    leaders: tuple[str, str],
    members: tuple[str, ...],
    where: Scopes,
    act: Act,
) -> Step[BlocYear]:
    if session.get(BlocRow, bloc_id) is None:
        raise Unknown(noun="bloc", id=bloc_id)
    rows = session.scalars(select(BlocYearRow).where(BlocYearRow.bloc_id == bloc_id))
    years, units = [from_row(row, BlocYear) for row in rows], histories(session)
    plan = blocs.plan_bloc_year(bloc_id, year, years, units, act.at.astimezone(HANOI).date())
    leader_unit_id, deputy_unit_id = leaders
    requested = replace(
        plan,
        leader_unit_id=leader_unit_id,
        deputy_unit_id=deputy_unit_id,
        member_unit_ids=members or plan.member_unit_ids,
    )
    others = select(BlocMemberRow.unit_id).where(
        BlocMemberRow.year == year, BlocMemberRow.bloc_id != bloc_id
    )
    begun = session.get(RoundRow, round_id(bloc_id, year)) is not None
    stage = BlocYearStage.BEGUN if begun else BlocYearStage.PLANNED
    elsewhere = session.scalars(others).all() if members else ()
    return blocs.rotate_leaders(requested, units, stage, where, act, elsewhere)


def _store_bloc_year(session: Session, year: BlocYear) -> None:
    """Store a bloc's year, and the member rows by which it is looked up by unit."""
    session.merge(to_row(year, BlocYearRow))
    member, of_year = BlocMemberRow, {"bloc_id": year.bloc_id, "year": year.year}
    session.execute(delete(member).filter_by(**of_year))
    session.add_all(member(unit_id=unit_id, **of_year) for unit_id in year.member_unit_ids)


_NOWHERE = Province("", "", "", "", "")


def _province(session: Session, of: UnitRow | BlocRow | None) -> Province:
    """Lock all provinces, and return the one that a unit or bloc belongs to.

    The lock serialises changes: two concurrent mergers could otherwise form a cycle.
    """
    session.scalars(select(ProvinceRow).order_by(ProvinceRow.id).with_for_update()).all()
    return province_of(session, of.province_id if of else "") or _NOWHERE


class Organisation(Queries):
    """Sets up a province's bodies; repeating changes nothing."""

    def save_province(self, province: Province) -> None:
        self._save(to_row(province, ProvinceRow))

    def save_unit(self, unit: Unit) -> None:
        self._save(to_row(unit, UnitRow))

    def save_bloc(self, bloc: Bloc) -> None:
        self._save(to_row(bloc, BlocRow))

    def save_bloc_year(self, year: BlocYear) -> None:
        with self._transactions.write() as session:
            _store_bloc_year(session, year)

    def save_council(self, council: Council) -> None:
        self._save(to_row(council, CouncilRow))

    def _save(self, row: Base) -> None:
        with self._transactions.write() as session:
            session.merge(row)
