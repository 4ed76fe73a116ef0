"""What the address of a list asks for: which nominations, in what order."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from datetime import date, datetime, timedelta
from typing import TypeVar

from starlette.datastructures import QueryParams

from api.pages.forms import find_choice, year_of
from api.rendering import Names
from api.schemas.fields import MOST_NAMES, SEARCH_LETTERS
from suyton.domain.authority import Actor
from suyton.domain.calendar import HANOI, end_of, is_over
from suyton.domain.nomination.nomination import CLOSED, Nomination, NominationStage
from suyton.domain.rules.terms import CommendationKind, Occupation, SubjectKind
from suyton.domain.yearly_table import MovementSort, TableLine, YearlyTable, period_of
from suyton.persistence.lists import CaseLine, CaseOrder, NominationFilter, Sight
from suyton.persistence.transactions import Page
from suyton.rules.yearly_tables import yearly_tables

_S = NominationStage

STATIONS: Mapping[str, tuple[NominationStage, ...]] = {
    "bloc": (
        _S.IN_BLOC,
        _S.IN_BALLOT,
        _S.AWAITING_FRESH_BALLOT,
        _S.ACCLAIMED,
        _S.AWAITING_UNIT_DECISION,
        _S.RETURNED,
    ),
    "appraisal": (_S.IN_APPRAISAL,),
    "to_council": (_S.AWAITING_COUNCIL,),
    "council": (_S.IN_COUNCIL,),
    "signing": (_S.AWAITING_DECISION, _S.IN_SIGNING),
    "forwarded": (_S.FORWARDED,),
    "honoured": (_S.AWARDED,),
}
"""The stages as people count them, in the order of the way."""

STATIONS_HERE = {name: stages for name, stages in STATIONS.items() if CLOSED.isdisjoint(stages)}
"""Those at which the province still has a case in hand."""


def read_filter(
    given: QueryParams, sight: Sight, actor: Actor, now: datetime, names: Names
) -> NominationFilter:
    """What an address asks of nominations; what cannot be read does not filter."""
    stage, only = given.get("stage", ""), given.get("only", "")
    due_from, due_before = _month(given.get("due", ""))
    on = day_over(given.get("on", ""), now)
    moment = end_of(on) if on else now
    counted = cell_of(given.get("counted", ""))
    return NominationFilter(
        bloc_id=given.get("bloc_id", ""),
        unit_id=given.get("unit_id", ""),
        award_id=given.get("award_id", ""),
        year=year_of(given.get("year", "")),
        stages=STATIONS.get("honoured" if counted else stage)
        or tuple(one for one in NominationStage if one == stage),
        kind=find_choice(CommendationKind, given.get("kind")),
        subject_kind=find_choice(SubjectKind, given.get("subject_kind")),
        occupation=find_choice(Occupation, given.get("occupation")),
        counted=(counted.row, counted.column) if counted else (),
        decided=period_of(counted.year) if counted else None,
        text=given.get("text", "")[:SEARCH_LETTERS],
        is_open=only in {"open", "late"},
        late=min(moment, due_before or moment) if only == "late" else due_before,
        due_from=due_from,
        awaits=(actor, now) if only == "mine" and not on else None,
        visible_to=sight,
        units=names.histories,
        on=on,
        is_credited=given.get("credited") == "yes",
    )


def day_over(said: str, now: datetime) -> date | None:
    """The day as of whose end an address asks; None where it names none, or one that is not over."""
    try:
        day = date.fromisoformat(said)
    except ValueError:
        return None
    return day if is_over(day, now) else None


@dataclass(frozen=True)
class TableFigure:
    """A figure of a yearly table, as an address names it."""

    year: int
    table: YearlyTable
    row: TableLine
    column: TableLine

    @property
    def code(self) -> str:
        return f"{self.year}.{self.table.code}.{self.row.number}.{self.column.number}"

    def counts(self, sort: MovementSort) -> bool:
        return self.row.counts(sort) and self.column.counts(sort)


def cell_of(code: str, *, of_movements: bool = False) -> TableFigure | None:
    """The figure ``2026.0603.05.1``: year, table, row and column; of honours, or of movements."""
    year, table, row, column = (*code.split("."), "", "", "", "")[:4]
    found = yearly_tables().get(table)
    if found is None or found.is_of_movements != of_movements or not year_of(year):
        return None
    at_row = next((one for one in found.rows if row and one.number == row), None)
    at_column = next((one for one in found.columns if one.number == column), None)
    return TableFigure(year_of(year), found, at_row, at_column) if at_row and at_column else None


def _month(said: str) -> tuple[datetime | None, datetime | None]:
    """Between which moments a limit lies: in ``2026-11``, or for ``-2026-11`` until its end."""
    month = said.removeprefix("-")
    if not year_of(month[:4]):
        return None, None
    try:
        first = datetime.strptime(month, "%Y-%m").replace(tzinfo=HANOI)
    except ValueError:
        return None, None
    following = (first + timedelta(days=31)).replace(day=1)
    return None if said.startswith("-") else first, following


@dataclass(frozen=True)
class SortOrder:
    """By what a list is sorted, as its address says; a minus before it turns it round."""

    by: CaseOrder
    turned: bool

    @property
    def code(self) -> str:
        return f"-{self.by}" if self.turned else self.by.value

    def after(self, by: str) -> str:
        """What a click on this column asks for: sort by it, or turn it round."""
        return f"-{by}" if by == self.by and not self.turned else by


def order_of(given: QueryParams, usual: CaseOrder) -> SortOrder:
    """The order that an address asks for, else the usual one."""
    said = given.get("order", "")
    by = find_choice(CaseOrder, said.removeprefix("-"))
    return SortOrder(by, said.startswith("-")) if by else SortOrder(usual, turned=False)


ListedT = TypeVar("ListedT", bound=Nomination | CaseLine)


def list_with_chosen(
    ask: Callable[..., Page[ListedT]], wanted: NominationFilter, chosen: tuple[str, ...]
) -> tuple[ListedT, ...]:
    """As many as one agenda or decision takes, and after them whatever else was ticked in a list."""
    page = ask(wanted, limit=MOST_NAMES)
    further = tuple({*chosen} - {one.id for one in page.items}) if page.next_cursor else ()
    more = ask(replace(wanted, ids=further), limit=MOST_NAMES).items if further else ()
    return (*page.items, *more)
