"""The yearly statistical tables for the ministry. Each figure links to the list it counts."""

from collections import Counter
from dataclasses import dataclass

from fastapi import APIRouter
from starlette.responses import Response

from api.pages.base.context import PageContext
from api.pages.base.dependencies import SignedIn
from api.pages.base.nomination_filter_parsing import YearlyTableCell
from api.pages.movements import list_movements_launched_in
from api.web.files import XLSX_MEDIA_TYPE, build_file_response, build_paper_or_page_response
from api.web.route_classes import SnapshotRoute
from suyton.adapters.features.reports.store import HONOURED_STAGES
from suyton.adapters.persistence.queries.nomination_filters import NominationFilter
from suyton.adapters.rules.yearly_tables import load_yearly_report_layouts
from suyton.adapters.spreadsheets.lazy_writers import list_export
from suyton.domain.documents import DocumentKind
from suyton.domain.errors import Unknown
from suyton.domain.ministry_report_tables import (
    CategoryCounts,
    TableLine,
    YearlyTable,
    classify_movement,
    get_reporting_period,
)
from suyton.domain.units.organisation import Province
from suyton.domain.working_days import start_of_day
from suyton.papers.yearly_table import build_yearly_table_paper

router = APIRouter(prefix="/statistics/tables", route_class=SnapshotRoute)

DECEMBER = 12
"""December counts towards the next year's tables."""
SELECTABLE_YEARS = 5


def find_sole_readable_province(ctx: PageContext) -> Province | None:
    """Return the province whose cases the user may all read, if there is exactly one."""
    provinces = [
        province
        for province in ctx.name_lookup.provinces_by_id.values()
        if ctx.visibility.can_read_whole_province(province.id)
    ]
    return provinces[0] if len(provinces) == 1 else None


@dataclass(frozen=True)
class FilledTable:
    """A yearly statistical table for the ministry, filled with one year's counts of honours or movements."""

    province: Province
    layout: YearlyTable
    year: int
    counts_by_category: CategoryCounts

    @property
    def file_name(self) -> str:
        return f"bieu-{self.layout.code}-{self.year}"

    @property
    def is_empty(self) -> bool:
        return not any(any(self.count_row_per_column(row)) for row in self.layout.rows)

    def count_row_per_column(self, row: TableLine) -> tuple[int, ...]:
        return self.layout.count_row_by_column(self.counts_by_category, row)

    def build_cell_index_url(self, row: TableLine, column: TableLine) -> str:
        cell = YearlyTableCell(self.year, self.layout, row, column)
        index_name = "movements" if self.layout.is_about_movements else "nominations"
        return f"/{index_name}?counted={cell.cell_code}"


def _compute_yearly_table(ctx: PageContext, code: str) -> FilledTable:
    """Fill the table with one year's counts; raise Unknown if it does not exist or the user may not see it."""
    table = load_yearly_report_layouts().get(code)
    province = find_sole_readable_province(ctx)
    if table is None or province is None:
        raise Unknown(noun="yearly_table", id=code)

    year = ctx.requested_year
    if table.is_about_movements:
        return FilledTable(
            province, table, year, Counter(map(classify_movement, list_movements_launched_in(ctx, year)))
        )
    honours_filter = NominationFilter(
        stages=HONOURED_STAGES, decided_between=get_reporting_period(year), visible_to=ctx.visibility
    )
    return FilledTable(province, table, year, ctx.container.case_queries.count_by_report_category(honours_filter))


@router.get("/{code}.xlsx")
def download_yearly_table_xlsx(code: str, ctx: SignedIn) -> Response:
    filled_table = _compute_yearly_table(ctx, code)
    headings = ["", ctx.say("page.yearly.number"), *map(ctx.get_localized_name, filled_table.layout.columns)]
    rows = (
        (ctx.get_localized_name(row), row.number, *(count or None for count in filled_table.count_row_per_column(row)))
        for row in filled_table.layout.list_shown_rows(filled_table.counts_by_category)
    )
    workbook = list_export.build_xlsx_bytes(filled_table.layout.code, headings, rows)
    return build_file_response(workbook, XLSX_MEDIA_TYPE, f"{filled_table.file_name}.xlsx")


@router.get("/{code}.pdf")
def download_yearly_table_pdf(code: str, ctx: SignedIn) -> Response:
    filled_table = _compute_yearly_table(ctx, code)
    sources = ctx.container.paper_sources
    issuing_office = sources.issuing_offices(filled_table.province.id)
    content = build_yearly_table_paper(
        filled_table.layout, filled_table.counts_by_category, filled_table.year, issuing_office, ctx.today
    )
    counted_at = start_of_day(ctx.today)
    return build_paper_or_page_response(
        sources.render_pdf(DocumentKind.YEARLY_TABLE, content, counted_at, filled_table.file_name)
    )


@router.get("/{code}")
def show_yearly_table(code: str, ctx: SignedIn) -> Response:
    last_year = ctx.open_award_years[-1] + (ctx.today.month == DECEMBER)
    return ctx.render_page(
        "features/reports/yearly_table.html",
        filled_table=_compute_yearly_table(ctx, code),
        table_layouts=load_yearly_report_layouts().values(),
        years=range(last_year - SELECTABLE_YEARS + 1, last_year + 1),
        current_reporting_year=ctx.today.year + (ctx.today.month == DECEMBER),
        get_reporting_period=get_reporting_period,
    )
