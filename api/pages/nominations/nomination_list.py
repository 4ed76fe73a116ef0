"""The list of nominations and its export."""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace

from starlette.datastructures import QueryParams
from starlette.responses import Response

from api.pages.base.context import PageContext, SignedIn
from api.pages.base.exports import FileKind, export_rows, truncate_export
from api.pages.base.nomination_filter import STATIONS, SortOrder, TableFigure, parse_sort_order, parse_table_cell
from api.web.routing import page_router
from suyton.adapters.persistence.nomination_queries import CaseListRow, CaseOrder, Facet, NominationFilter, urgent_first
from suyton.adapters.persistence.transactions import Page, read_pages
from suyton.adapters.spreadsheets.sheet_writing import Value
from suyton.domain.authority import Role
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.rules.terms import CommendationKind

ROWS = 100


router = page_router()


@router.get("/nominations")
def list_nominations(ctx: SignedIn, cursor: str = "") -> Response:
    """List the nominations that the user may read, filtered by the query parameters."""
    params, records = ctx.asked, ctx.container.records
    filters, order = ctx.cases(params), parse_sort_order(params, CaseOrder.NEWEST)
    ctx.on = filters.on
    awards = records.facets(filters, Facet.AWARD)
    return ctx.page(
        "nomination/list.html",
        may_propose=bool(ctx.actor.scopes(Role.UNIT_OFFICER, ctx.now)),
        cases=_read_page(ctx, filters, order, cursor, ROWS),
        total=awards.get(filters.award_id, 0) if filters.award_id else sum(awards.values()),
        awards=list(awards.items())[:AWARDS_SHOWN],
        years=[(year, str(year)) for year in reversed(records.years(ctx.visibility))],
        asked=list(_list_filters(ctx, params)),
        stages=[one for one in NominationStage if one is not NominationStage.NEW],
        order=order,
        ticked=params.getlist("nomination_id"),
        acts=() if ctx.on else list_bulk_acts(ctx),
    )


AWARDS_SHOWN = 5


def _read_page(
    ctx: PageContext, asked: NominationFilter, order: SortOrder, cursor: str, rows: int
) -> Page[CaseListRow]:
    """Read one page; unless an order or kind is requested, open sudden cases come first."""
    page = ctx.container.records.lines(asked, order.by, cursor, rows, turned=order.turned)
    if ctx.asked.get("order") or asked.kind:
        return page
    if not (cursor or page.next_cursor):
        return Page(tuple(urgent_first(page.items)), "")
    sudden = replace(asked, kind=CommendationKind.SUDDEN, is_open=True)
    first = {one.id: one for one in ctx.container.records.lines(sudden, limit=ROWS).items}
    others = (one for one in page.items if one.id not in first)
    return Page((*(() if cursor else first.values()), *others), page.next_cursor)


def _list_filters(ctx: PageContext, params: QueryParams) -> Iterator[tuple[str, str, str]]:
    """Yield (name, value, label) for each active filter."""
    formatters: Mapping[str, Callable[[str], str]] = {
        "text": "“{}”".format,
        "bloc_id": ctx.names.bloc,
        "unit_id": ctx.names.unit,
        "year": str,
        "stage": lambda code: ctx.term("stations" if code in STATIONS else "stage.office", code),
        "kind": lambda code: ctx.term("kind", code),
        "subject_kind": lambda code: ctx.term("subject_kind", code),
        "occupation": lambda code: ctx.term("occupation", code),
        "counted": lambda code: label_table_cell(ctx, parse_table_cell(code)),
        "due": lambda month: ctx.say("page.list.due", month=month.removeprefix("-")),
    }
    yield from (
        (name, params[name], format_value(params[name]))
        for name, format_value in formatters.items()
        if params.get(name)
    )


def label_table_cell(ctx: PageContext, cell: TableFigure | None) -> str:
    """Return the label of the table cell whose cases are listed; empty for None."""
    if cell is None:
        return ""
    row, column = ctx.name_of(cell.row), ctx.name_of(cell.column)
    return f"{cell.table.code}, {cell.year}: {row}, {column}"


def list_bulk_acts(ctx: PageContext) -> tuple[str, ...]:
    """Return the bulk acts that the user may do."""
    return MANY if ctx.actor.scopes(Role.STANDING_OFFICER, ctx.now) else ()


MANY = ("pass_appraisal", "return_for_supplement", "consult", "convene", "draft")


# --- files ---------------------------------------------------------------------------------------


@router.get("/nominations.{kind}")
def export_nominations(kind: FileKind, ctx: SignedIn) -> Response:
    """Export the filtered nominations as a file."""
    filters = ctx.cases(ctx.asked)
    order = parse_sort_order(ctx.asked, CaseOrder.NEWEST)
    pages = read_pages(lambda cursor: _read_page(ctx, filters, order, cursor, 1000))
    rows = truncate_export(ctx, (_row(ctx, one) for page in pages for one in page))
    return export_rows(ctx, kind, f"de-nghi-{filters.on or ctx.today:%Y-%m-%d}", COLUMNS, rows)


COLUMNS = ("honoured", "unit", "award", "year", "stage", "since", "until", "number")


def _row(ctx: PageContext, one: CaseListRow) -> tuple[Value, ...]:
    return (
        one.honoured_name,
        one.unit_name,
        ctx.term("award", one.award_id),
        one.year,
        ctx.term("stage.office", one.stage),
        ctx.day_of(one.stage_since),
        ctx.day_of(one.due_at) if one.due_at else None,
        one.decision_number,
    )
