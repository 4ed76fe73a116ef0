"""The list of nominations and its export."""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace

from starlette.datastructures import QueryParams
from starlette.responses import Response

from api.pages.base.context import Desk, SignedIn
from api.pages.base.exports import FileKind, as_file, cut_short
from api.pages.base.nomination_filter import STATIONS, SortOrder, TableFigure, cell_of, order_of
from api.web.routing import page_router
from suyton.adapters.persistence.nomination_queries import (
    CaseLine,
    CaseOrder,
    Facet,
    NominationFilter,
    urgent_first,
)
from suyton.adapters.persistence.transactions import Page, read_pages
from suyton.adapters.spreadsheets.sheet_writing import Value
from suyton.domain.authority import Role
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.rules.terms import CommendationKind

ROWS = 100


router = page_router()


@router.get("/nominations")
def list_nominations(desk: SignedIn, cursor: str = "") -> Response:
    """List the nominations that the user may read, filtered by the query parameters."""
    params, records = desk.asked, desk.parts.records
    filters, order = desk.cases(params), order_of(params, CaseOrder.NEWEST)
    desk.on = filters.on
    awards = records.facets(filters, Facet.AWARD)
    return desk.page(
        "nomination/list.html",
        may_propose=bool(desk.actor.scopes(Role.UNIT_OFFICER, desk.now)),
        cases=_read_page(desk, filters, order, cursor, ROWS),
        total=awards.get(filters.award_id, 0) if filters.award_id else sum(awards.values()),
        awards=list(awards.items())[:AWARDS_SHOWN],
        years=[(year, str(year)) for year in reversed(records.years(desk.sight))],
        asked=list(_list_filters(desk, params)),
        stages=[one for one in NominationStage if one is not NominationStage.NEW],
        order=order,
        ticked=params.getlist("nomination_id"),
        acts=() if desk.on else acts_for(desk),
    )


AWARDS_SHOWN = 5


def _read_page(
    desk: Desk, asked: NominationFilter, order: SortOrder, cursor: str, rows: int
) -> Page[CaseLine]:
    """Read one page; unless an order or kind is requested, open sudden cases come first."""
    page = desk.parts.records.lines(asked, order.by, cursor, rows, turned=order.turned)
    if desk.asked.get("order") or asked.kind:
        return page
    if not (cursor or page.next_cursor):
        return Page(tuple(urgent_first(page.items)), "")
    sudden = replace(asked, kind=CommendationKind.SUDDEN, is_open=True)
    first = {one.id: one for one in desk.parts.records.lines(sudden, limit=ROWS).items}
    others = (one for one in page.items if one.id not in first)
    return Page((*(() if cursor else first.values()), *others), page.next_cursor)


def _list_filters(desk: Desk, params: QueryParams) -> Iterator[tuple[str, str, str]]:
    """Yield (name, value, label) for each active filter."""
    formatters: Mapping[str, Callable[[str], str]] = {
        "text": "“{}”".format,
        "bloc_id": desk.names.bloc,
        "unit_id": desk.names.unit,
        "year": str,
        "stage": lambda code: desk.term("stations" if code in STATIONS else "stage.office", code),
        "kind": lambda code: desk.term("kind", code),
        "subject_kind": lambda code: desk.term("subject_kind", code),
        "occupation": lambda code: desk.term("occupation", code),
        "counted": lambda code: figure_of(desk, cell_of(code)),
        "due": lambda month: desk.say("page.list.due", month=month.removeprefix("-")),
    }
    yield from (
        (name, params[name], format_value(params[name]))
        for name, format_value in formatters.items()
        if params.get(name)
    )


def figure_of(desk: Desk, cell: TableFigure | None) -> str:
    """Return the label of the table cell whose cases are listed; empty for None."""
    if cell is None:
        return ""
    row, column = desk.name_of(cell.row), desk.name_of(cell.column)
    return f"{cell.table.code}, {cell.year}: {row}, {column}"


def acts_for(desk: Desk) -> tuple[str, ...]:
    """Return the bulk acts that the user may do."""
    return MANY if desk.actor.scopes(Role.STANDING_OFFICER, desk.now) else ()


MANY = ("pass_appraisal", "return_for_supplement", "consult", "convene", "draft")


# --- files ---------------------------------------------------------------------------------------


@router.get("/nominations.{kind}")
def export_nominations(kind: FileKind, desk: SignedIn) -> Response:
    """Export the filtered nominations as a file."""
    filters = desk.cases(desk.asked)
    order = order_of(desk.asked, CaseOrder.NEWEST)
    pages = read_pages(lambda cursor: _read_page(desk, filters, order, cursor, 1000))
    rows = cut_short(desk, (_row(desk, one) for page in pages for one in page))
    return as_file(desk, kind, f"de-nghi-{filters.on or desk.today:%Y-%m-%d}", COLUMNS, rows)


COLUMNS = ("honoured", "unit", "award", "year", "stage", "since", "until", "number")


def _row(desk: Desk, one: CaseLine) -> tuple[Value, ...]:
    return (
        one.honoured_name,
        one.unit_name,
        desk.term("award", one.award_id),
        one.year,
        desk.term("stage.office", one.stage),
        desk.day_of(one.stage_since),
        desk.day_of(one.due_at) if one.due_at else None,
        one.decision_number,
    )
