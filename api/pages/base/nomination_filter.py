"""Parsing of query parameters into the filter and sort order of a list of nominations."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from datetime import date, datetime, timedelta
from typing import TypeVar

from starlette.datastructures import QueryParams

from api.pages.base.forms import find_choice, parse_year
from api.schemas.fields import MAX_SEARCH_LENGTH, MOST_NAMES
from api.services.queries.display_names import Names
from suyton.adapters.persistence.nomination_queries import (
    CaseListRow,
    CaseOrder,
    NominationFilter,
    Visibility,
)
from suyton.adapters.persistence.transactions import Page
from suyton.adapters.rules.yearly_tables import yearly_tables
from suyton.domain.authority import Actor
from suyton.domain.calendar import HANOI, end_of, is_over
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import CLOSED, NominationStage
from suyton.domain.rules.terms import CommendationKind, Occupation, SubjectKind
from suyton.domain.yearly_table import MovementSort, TableLine, YearlyTable, period_of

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
"""The stages, grouped as users know them, in the order of the procedure."""

STATIONS_HERE = {name: stages for name, stages in STATIONS.items() if CLOSED.isdisjoint(stages)}
"""The stations at which a case is still open in the province."""


def read_filter(
    given: QueryParams, visibility: Visibility, actor: Actor, now: datetime, names: Names
) -> NominationFilter:
    """Parse query parameters into a nomination filter, ignoring invalid values."""
    stage, only = given.get("stage", ""), given.get("only", "")
    due_from, due_before = _parse_due_month(given.get("due", ""))
    on = parse_past_day(given.get("on", ""), now)
    moment = end_of(on) if on else now
    counted = parse_table_cell(given.get("counted", ""))
    return NominationFilter(
        bloc_id=given.get("bloc_id", ""),
        unit_id=given.get("unit_id", ""),
        award_id=given.get("award_id", ""),
        year=parse_year(given.get("year", "")),
        stages=STATIONS.get("honoured" if counted else stage)
        or tuple(one for one in NominationStage if one == stage),
        kind=find_choice(CommendationKind, given.get("kind")),
        subject_kind=find_choice(SubjectKind, given.get("subject_kind")),
        occupation=find_choice(Occupation, given.get("occupation")),
        counted=(counted.row, counted.column) if counted else (),
        decided=period_of(counted.year) if counted else None,
        text=given.get("text", "")[:MAX_SEARCH_LENGTH],
        is_open=only in {"open", "late"},
        late=min(moment, due_before or moment) if only == "late" else due_before,
        due_from=due_from,
        awaits=(actor, now) if only == "mine" and not on else None,
        visible_to=visibility,
        units=names.histories,
        on=on,
        is_credited=given.get("credited") == "yes",
    )


def parse_past_day(said: str, now: datetime) -> date | None:
    """Parse an ISO date; return None if it is invalid or the day is not over yet."""
    try:
        day = date.fromisoformat(said)
    except ValueError:
        return None
    return day if is_over(day, now) else None


@dataclass(frozen=True)
class TableFigure:
    """A cell of a yearly statistics table."""

    year: int
    table: YearlyTable
    row: TableLine
    column: TableLine

    @property
    def code(self) -> str:
        return f"{self.year}.{self.table.code}.{self.row.number}.{self.column.number}"

    def counts(self, sort: MovementSort) -> bool:
        return self.row.counts(sort) and self.column.counts(sort)


def parse_table_cell(code: str, *, of_movements: bool = False) -> TableFigure | None:
    """Parse a cell code such as `2026.0603.05.1` (year, table, row, column); None if invalid.

    `of_movements` selects tables of movements instead of tables of honours.
    """
    year, table, row, column = (*code.split("."), "", "", "", "")[:4]
    found = yearly_tables().get(table)
    if found is None or found.is_of_movements != of_movements or not parse_year(year):
        return None
    at_row = next((one for one in found.rows if row and one.number == row), None)
    at_column = next((one for one in found.columns if one.number == column), None)
    return TableFigure(parse_year(year), found, at_row, at_column) if at_row and at_column else None


def _parse_due_month(text: str) -> tuple[datetime | None, datetime | None]:
    """Parse a due month into (start, end): `2026-11` is that month, `-2026-11` has no start."""
    month = text.removeprefix("-")
    if not parse_year(month[:4]):
        return None, None
    try:
        first = datetime.strptime(month, "%Y-%m").replace(tzinfo=HANOI)
    except ValueError:
        return None, None
    following = (first + timedelta(days=31)).replace(day=1)
    return None if text.startswith("-") else first, following


@dataclass(frozen=True)
class SortOrder:
    """The sort order of a list; in a URL, a leading minus reverses it."""

    by: CaseOrder
    turned: bool

    @property
    def code(self) -> str:
        return f"-{self.by}" if self.turned else self.by.value

    def after(self, by: str) -> str:
        """Return the `order` parameter for a click on a column: sort by it, or reverse it."""
        return f"-{by}" if by == self.by and not self.turned else by


def parse_sort_order(params: QueryParams, usual: CaseOrder) -> SortOrder:
    """Parse the query parameter `order`, falling back to `usual`."""
    text = params.get("order", "")
    by = find_choice(CaseOrder, text.removeprefix("-"))
    return SortOrder(by, text.startswith("-")) if by else SortOrder(usual, turned=False)


ListedT = TypeVar("ListedT", bound=Nomination | CaseListRow)


def list_with_chosen(
    query: Callable[..., Page[ListedT]], filters: NominationFilter, chosen: tuple[str, ...]
) -> tuple[ListedT, ...]:
    """List up to `MOST_NAMES` matching cases, followed by the chosen ones beyond that limit."""
    page = query(filters, limit=MOST_NAMES)
    further = tuple({*chosen} - {one.id for one in page.items}) if page.next_cursor else ()
    more = query(replace(filters, ids=further), limit=MOST_NAMES).items if further else ()
    return (*page.items, *more)
