"""Statistics pages: honours, open cases and durations, each figure linked to its list.

Two template macros render the charts as SVG bars in a table. A chart library would put the text
into the image, with inline styles that the Content Security Policy forbids.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from decimal import Decimal
from functools import partial

from starlette.responses import Response

from api.pages.base.context import PageContext, SignedIn
from api.pages.base.exports import FileKind, export_rows
from api.pages.base.forms import parse_year
from api.pages.base.nomination_filter import STATIONS_HERE
from api.pages.reports.yearly_tables import province_of
from api.web.exemplars import count_exemplars
from api.web.routing import page_router
from suyton.adapters.persistence.nomination_queries import NominationFilter
from suyton.adapters.persistence.statistics import Figures, Honoured, OpenCases, Pace
from suyton.adapters.spreadsheets.sheet_writing import Value
from suyton.domain.rules.terms import CommendationKind, SubjectKind

router = page_router()

SHADES = ("won", "flag", "solid", "pale")
"""Colours of the most frequent awards. If there are more awards, the rest share the last."""


@dataclass(frozen=True)
class BarSegment:
    """A segment of a bar, measured in percent of the longest bar."""

    shade: str
    start: float
    length: float
    words: str


@dataclass(frozen=True)
class Bar:
    """One row of a chart: its total, the URL of the list behind it, and its segments."""

    name: str
    address: str
    total: int | Decimal
    parts: tuple[BarSegment, ...]


@router.get("/statistics")
def show_statistics(ctx: SignedIn) -> Response:
    """Show the statistics that the user may read, filtered by the query parameters."""
    filters, figures = _figures(ctx)
    shades = _shades(figures.honoured)
    return ctx.page(
        "statistics.html",
        year=filters.year,
        figures=figures,
        total=sum(one.cases for one in figures.honoured),
        shades=shades,
        by="unit" if filters.bloc_id or filters.unit_id else "bloc",
        honoured=_build_honour_bars(ctx, filters, figures.honoured, shades),
        waiting=_waiting(ctx, figures.open),
        pace=_pace(ctx, figures.pace),
        sorts=_count_honours_by_kind(figures.honoured),
        models=count_exemplars(
            ctx.container, ctx.province_id, parse_year(ctx.asked.get("year", "")) or ctx.year, ctx.on
        ),
        reports=province_of(ctx) is not None,
        behind=partial(_list, ctx, stage="honoured", year=filters.year),
    )


@router.get("/statistics/timeliness")
def show_timeliness(ctx: SignedIn, year: str = "") -> Response:
    """Show the time from achievement to award against the limits, and the longest waits."""
    timed = ctx.records.timeliness(parse_year(year) or ctx.year, ctx.visibility, ctx.container.rulebooks.of)
    return ctx.page("timeliness.html", timed=timed, years=ctx.records.years(ctx.visibility))


def _figures(ctx: PageContext) -> tuple[NominationFilter, Figures]:
    """Return the filter, with its year resolved, and the statistics that match it."""
    filters = ctx.cases(ctx.asked)
    ctx.on = filters.on
    figures = ctx.container.records.figures(filters, ctx.moment, ctx.years)
    return replace(filters, year=figures.year), figures


def _shades(honoured: Iterable[Honoured]) -> Mapping[str, tuple[str, int]]:
    """Map awards to colour and count, most frequent first; the rest share the last colour."""
    awards: Counter[str] = Counter()
    for one in honoured:
        awards[one.award_id] += one.cases
    most = awards.most_common()
    own = len(SHADES) if len(most) <= len(SHADES) else len(SHADES) - 1
    found = {award: (shade, n) for (award, n), shade in zip(most[:own], SHADES, strict=False)}
    left = sum(n for _, n in most[own:])
    return found | ({"": (SHADES[-1], left)} if left else {})


def _build_honour_bars(
    ctx: PageContext, filters: NominationFilter, honoured: Iterable[Honoured], shades: Mapping[str, tuple[str, int]]
) -> list[Bar]:
    """Build a bar of honours for each bloc, or for each unit if filtered by bloc or unit."""
    by_unit = bool(filters.bloc_id or filters.unit_id)
    rows: dict[str, Counter[str]] = {}
    for one in honoured:
        row = rows.setdefault(one.unit_id if by_unit else one.bloc_id, Counter())
        row[one.award_id if one.award_id in shades else ""] += one.cases
    longest = max((row.total() for row in rows.values()), default=1)
    field, name = ("unit_id", ctx.names.unit) if by_unit else ("bloc_id", ctx.names.bloc)

    def pieces(row: Counter[str]) -> Iterator[tuple[str, int, str]]:
        for award, (shade, _) in shades.items():
            yield shade, row[award], _say_count(ctx, award, row[award])

    return [
        Bar(
            name(key) if key else ctx.say("page.statistics.outside"),
            _list(ctx, stage="honoured", year=filters.year, **{field: key}) if key else "",
            row.total(),
            tuple(_lay_out_segments(pieces(row), longest)),
        )
        for key, row in sorted(rows.items(), key=lambda pair: -pair[1].total())
    ]


def _say_count(ctx: PageContext, award_id: str, count: int) -> str:
    number = ctx.number(Decimal(count))
    if not award_id:
        return f"{number} {ctx.say('page.statistics.others')}"
    return ctx.say("page.award_count", count=number, award=award_id)


def _lay_out_segments(
    pieces: Iterable[tuple[str, float, str]], longest: float, start: float = 0
) -> Iterator[BarSegment]:
    """Lay out segments one after another, skipping empty ones."""
    for shade, length, words in pieces:
        if length:
            yield BarSegment(shade, round(100 * start / longest, 1), round(100 * length / longest, 1), words)
            start += length


def _list(ctx: PageContext, **changes: object) -> str:
    """Return the URL of the list of nominations behind a figure."""
    credited = "yes" if ctx.names.histories.successions else ""
    return ctx.address_with("/nominations", credited=credited, **changes)


def _waiting(ctx: PageContext, found: Iterable[OpenCases]) -> list[Bar]:
    """Build a bar of open cases for each station, split by how long they have waited."""
    by_stage = {one.stage: one for one in found}
    rows = {name: [by_stage[stage] for stage in stages if stage in by_stage] for name, stages in STATIONS_HERE.items()}
    longest = max((sum(one.cases for one in row) for row in rows.values()), default=0) or 1
    bars = []
    for name, row in rows.items():
        ages = (
            ("month", "pale", sum(one.under_a_month for one in row)),
            ("quarter", "solid", sum(one.under_three for one in row)),
            ("longer", "aim", sum(one.longer for one in row)),
        )
        pieces = [(shade, n, ctx.say(f"waited.{age}", count=n)) for age, shade, n in ages]
        address = _list(ctx, stage=name, only="open", order="waiting", year="")
        total, parts = sum(n for _, _, n in ages), tuple(_lay_out_segments(pieces, longest))
        bars.append(Bar(ctx.term("stations", name), address, total, parts))
    return bars


@dataclass(frozen=True)
class PaceChart:
    """The total processing time in days, the slowest station, and a bar for each station."""

    days: Decimal
    longest_at: str
    cases: int
    bars: tuple[Bar, ...]


def _days(span: float) -> Decimal:
    """Round to whole days, or to tenths below ten days."""
    return Decimal(str(round(span, 1))) if span < 10 else Decimal(round(span))


def _pace(ctx: PageContext, pace: Pace) -> PaceChart | None:
    """Build the chart of processing times, or return None if no case has finished."""
    days = {name: sum(pace.days.get(stage, 0) for stage in stages) for name, stages in STATIONS_HERE.items()}
    whole = sum(days.values())
    if not whole:
        return None
    bars, start = [], 0.0
    for name, took in days.items():
        part = _lay_out_segments([("", took, "")], whole, start)
        bars.append(Bar(ctx.term("stations", name), "", _days(took), tuple(part)))
        start += took
    longest = max(days, key=lambda name: days[name])
    return PaceChart(_days(whole), ctx.term("stations", longest), pace.cases, tuple(bars))


Sorts = Mapping[tuple[str, str], Counter[str]]


def _count_honours_by_kind(honoured: Iterable[Honoured]) -> Sorts:
    """Count honours by award, for each kind of subject and of commendation that has any."""
    kinds = [("subject_kind", one.value) for one in SubjectKind]
    kinds += [("kind", one.value) for one in CommendationKind]
    found: dict[tuple[str, str], Counter[str]] = {key: Counter() for key in kinds}
    for one in honoured:
        for key in (("subject_kind", one.subject_kind.value), ("kind", one.kind.value)):
            found[key][one.award_id] += one.cases
    return {key: row for key, row in found.items() if row}


COLUMNS = ("year", "bloc", "unit", "award", "subject_kind", "kind", "cases")


@router.get("/statistics.{kind}")
def export_statistics(kind: FileKind, ctx: SignedIn) -> Response:
    """Export the counts of honours behind the charts."""
    filters, figures = _figures(ctx)
    rows = (_row(ctx, filters.year, one) for one in figures.honoured)
    return export_rows(ctx, kind, f"thong-ke-{filters.year}{(ctx.on and f'-{ctx.on}') or ''}", COLUMNS, rows)


def _row(ctx: PageContext, year: int, one: Honoured) -> tuple[Value, ...]:
    return (
        year,
        ctx.names.bloc(one.bloc_id),
        ctx.names.unit(one.unit_id),
        ctx.term("award", one.award_id),
        ctx.term("subject_kind", one.subject_kind),
        ctx.term("kind", one.kind),
        one.cases,
    )
