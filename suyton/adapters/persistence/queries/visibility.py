"""What an actor may read, and the SQL conditions that limit a query to it."""

from dataclasses import dataclass, field, replace
from datetime import datetime
from typing import cast

from sqlalchemy import ColumnElement, Select, or_, select, tuple_, union

from suyton.adapters.persistence.tables.cases import (
    CaseRow,
    DecisionRow,
    NominationCountRow,
    NominationRow,
    RoundRow,
    SittingRow,
)
from suyton.adapters.persistence.tables.organisation import AppointmentRow, BlocRow, ProvinceRow, UnitRow
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.roles_and_permissions import Actor
from suyton.domain.round.state import split_round_id


@dataclass(frozen=True)
class Visibility:
    """The records that an actor may read: all, or those of these units, rounds and provinces."""

    reads_everything: bool
    unit_ids: tuple[str, ...] = ()
    round_ids: tuple[str, ...] = ()
    """The years of the actor's own blocs, begun or not, as round ids. They are listed even with ``reads_everything``."""
    agency_ids: tuple[str, ...] = ()
    """The agencies that the actor answers for, which may read the cases they were consulted on."""
    province_ids: tuple[str, ...] = ()
    """Where the actor is provincial staff, if there are several provinces; their units are in ``unit_ids``."""
    sitting_ids: tuple[str, ...] = ()
    """The sittings at which the actor is a stand-in, who may open their nominations."""
    reader: tuple[Actor, datetime] | None = field(default=None, compare=False, repr=False)
    """Who reads, and when. They are logged if what is loaded for them reveals a disciplinary measure."""

    @property
    def unlogged(self) -> "Visibility":
        """The same permissions, for loading what is not shown to the reader."""
        return replace(self, reader=None)

    @property
    def unredacted(self) -> "Visibility":
        """The same reader, for loading whole what the caller has found that they may have."""
        return replace(self, reads_everything=True)

    @property
    def is_provincial_staff(self) -> bool:
        """Whether the actor may read the provincial-level records of some province."""
        return self.reads_everything or self.province_ids != ()

    @property
    def record_unit_ids(self) -> frozenset[str] | None:
        """The ids of the units and provinces whose people's records the actor may read; None means all."""
        return None if self.reads_everything else frozenset((*self.unit_ids, *self.province_ids))

    def can_read_whole_province(self, province_id: str) -> bool:
        return self.reads_everything or province_id in self.province_ids


EVERYTHING = Visibility(reads_everything=True)


def build_visibility_conditions(
    visibility: Visibility, table: type[CaseRow] | type[NominationCountRow] = NominationRow
) -> list[ColumnElement[bool]]:
    """Build SQL conditions for visible cases, mirroring ``suyton/services/visibility.py``."""
    if visibility.reads_everything:
        return []
    if table is RoundRow:
        return [or_(RoundRow.id.in_(visibility.round_ids), RoundRow.bloc_id.in_(select_visible_bloc_ids(visibility)))]
    if table is SittingRow:
        return [or_(SittingRow.province_id.in_(visibility.province_ids), SittingRow.id.in_(visibility.sitting_ids))]
    if table is DecisionRow:
        is_readers_province = DecisionRow.province_id.in_(visibility.province_ids)
        is_issued = DecisionRow.stage == DecisionStage.ISSUED
        return [or_(is_issued, is_readers_province)]
    if table is NominationCountRow:
        is_of_round = tuple_(NominationCountRow.year, NominationCountRow.bloc_id).in_(
            [split_round_id(round_id) for round_id in visibility.round_ids]
        )
        return [or_(NominationCountRow.unit_id.in_(visibility.unit_ids), is_of_round)]
    nomination_table = cast(type[NominationRow], table)
    is_of_unit = nomination_table.unit_id.in_(visibility.unit_ids)
    return [or_(is_of_unit, nomination_table.round_id.in_(visibility.round_ids))]


def select_visible_bloc_ids(visibility: Visibility) -> Select[str]:
    """Select the blocs of the provinces in which the reader is provincial staff."""
    return select(BlocRow.id).where(BlocRow.province_id.in_(visibility.province_ids))


def select_visible_account_ids(visibility: Visibility) -> Select[str]:
    """Select the accounts with a past, present or future office in the reader's provinces."""
    is_readers_province = ProvinceRow.id.in_(visibility.province_ids)
    scope_columns = (ProvinceRow.id, ProvinceRow.standing_body_id, ProvinceRow.council_id)
    unit_ids_query = select(UnitRow.id).where(UnitRow.province_id.in_(visibility.province_ids))
    scope_ids_query = union(
        unit_ids_query, *(select(scope_column).where(is_readers_province) for scope_column in scope_columns)
    )
    return select(AppointmentRow.account_id).where(AppointmentRow.scope_id.in_(scope_ids_query)).distinct()
