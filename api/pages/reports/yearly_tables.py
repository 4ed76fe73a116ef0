"""The yearly statistical tables for the ministry. Each figure links to the list it counts."""

from collections import Counter
from dataclasses import dataclass
from datetime import datetime, time

from starlette.responses import Response

from api.pages.base.context import PageContext, SignedIn
from api.pages.base.forms import parse_year
from api.pages.base.nomination_filter import TableFigure
from api.web.files import MEDIA_TYPE, as_file, send_paper
from api.web.routing import page_router
from suyton.adapters.persistence.nomination_queries import NominationFilter
from suyton.adapters.persistence.statistics import HONOURED
from suyton.adapters.rules.yearly_tables import yearly_tables
from suyton.adapters.spreadsheets.list_writing import workbook
from suyton.domain.calendar import HANOI
from suyton.domain.documents import DocumentKind
from suyton.domain.errors import Unknown
from suyton.domain.movement.movement import Movement
from suyton.domain.round.bloc_round import BlocRound, round_id
from suyton.domain.units.organisation import Province
from suyton.domain.yearly_table import Counted, TableLine, YearlyTable, period_of, sort_of
from suyton.papers.yearly_table import yearly_table_of

router = page_router("/statistics/tables")

DECEMBER = 12
"""December counts towards the next year's tables."""
YEARS = 5
"""The number of years offered for selection."""


def province_of(ctx: PageContext) -> Province | None:
    """Return the province whose cases the user may all read, if there is exactly one."""
    own = [one for one in ctx.names.provinces.values() if ctx.visibility.has_all_of(one.id)]
    return own[0] if len(own) == 1 else None


@dataclass(frozen=True)
class FilledTable:
    """A table with the honours or movements of one year."""

    province: Province
    table: YearlyTable
    year: int
    there: Counted

    @property
    def file_name(self) -> str:
        return f"bieu-{self.table.code}-{self.year}"

    def figures(self, row: TableLine) -> tuple[int, ...]:
        return self.table.figures(self.there, row)

    def address(self, row: TableLine, column: TableLine) -> str:
        """Return the URL of the list behind a figure."""
        cell = TableFigure(self.year, self.table, row, column)
        listed = "movements" if self.table.is_of_movements else "nominations"
        return f"/{listed}?counted={cell.code}"


def launched_in(ctx: PageContext, year: int) -> list[Movement | BlocRound]:
    """List the thematic movements begun, and the bloc years launched, in a reporting year."""
    (first, last), visibility, records = period_of(year), ctx.visibility, ctx.container.records
    blocs = (one.id for one in records.blocs() if visibility.has_all_of(one.province_id))
    rounds = records.rounds_by_id(round_id(one, year) for one in blocs).values()
    return [
        *(
            one
            for one in ctx.container.database.movements.every()
            if visibility.has_all_of(one.province_id) and first <= one.begins_on <= last
        ),
        *(one for one in rounds if one.plan),
    ]


def _fill_table(ctx: PageContext, code: str) -> FilledTable:
    """Compute a table. Raises Unknown if it does not exist or the user may not see it."""
    table, province = yearly_tables().get(code), province_of(ctx)
    if table is None or province is None:
        raise Unknown(noun="yearly_table", id=code)
    year = parse_year(ctx.asked.get("year", "")) or ctx.year
    if table.is_of_movements:
        return FilledTable(province, table, year, Counter(map(sort_of, launched_in(ctx, year))))
    counted = NominationFilter(stages=HONOURED, decided=period_of(year), visible_to=ctx.visibility)
    return FilledTable(province, table, year, ctx.container.records.sorts(counted))


@router.get("/{code}.xlsx")
def download_table_workbook(code: str, ctx: SignedIn) -> Response:
    """Download the table as a spreadsheet."""
    filled = _fill_table(ctx, code)
    headings = ["", ctx.say("page.yearly.number"), *map(ctx.name_of, filled.table.columns)]
    rows = (
        (ctx.name_of(row), row.number, *(one or None for one in filled.figures(row)))
        for row in filled.table.rows
    )
    written = workbook(filled.table.code, headings, rows)
    return as_file(written, MEDIA_TYPE, f"{filled.file_name}.xlsx")


@router.get("/{code}.pdf")
def download_table_paper(code: str, ctx: SignedIn) -> Response:
    """Download the table as of today, as a PDF ready for signing."""
    filled, sources = _fill_table(ctx, code), ctx.container.papers
    office = sources.office_of(filled.province.id)
    content = yearly_table_of(filled.table, filled.there, filled.year, office, ctx.today)
    counted_at = datetime.combine(ctx.today, time(), HANOI)
    return send_paper(
        sources.drawn(DocumentKind.YEARLY_TABLE, content, counted_at, filled.file_name)
    )


@router.get("/{code}")
def show_yearly_table(code: str, ctx: SignedIn) -> Response:
    """Show the table for the requested year, by default the current working year."""
    last = ctx.years[-1] + (ctx.today.month == DECEMBER)
    return ctx.page(
        "yearly_table.html",
        filled=_fill_table(ctx, code),
        tables=yearly_tables().values(),
        years=range(last, last - YEARS, -1),
        period=period_of,
    )
