"""Statistics pages: honours, open cases and durations, each figure linked to its list.

Two template macros render the charts as SVG bars in a table. A chart library would put the text
into the image, with inline styles that the Content Security Policy forbids.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from decimal import Decimal
from functools import partial

from fastapi import APIRouter
from starlette.responses import Response

from api.features.exemplars.queries import count_exemplars
from api.features.reports.yearly_pages import find_sole_readable_province
from api.pages.base.context import TRANSIENT_PARAMS, PageContext, SignedIn
from api.pages.base.exports import FileKind, export_rows_as_file
from api.pages.base.forms import parse_year
from api.pages.base.nomination_filter import OPEN_STATIONS
from api.web.routing import SnapshotRoute
from suyton.adapters.features.reports.store import HONOURED_STAGES, Figures, Honoured, OpenCases, Pace
from suyton.adapters.persistence.queries.nomination_queries import NominationFilter
from suyton.adapters.spreadsheets.cells import Value
from suyton.domain.rules.terms import CommendationKind, SubjectKind
from suyton.domain.yearly_table import get_reporting_period

router = APIRouter(route_class=SnapshotRoute)

OWN_COLOURS = {"provincial_certificate_of_merit": "won", "provincial_emulation_flag": "flag"}
"""A certificate of merit is gold and a flag is red, in every year."""
OTHER_COLOURS = ("green", "blue", "pale")
"""The colours of the other awards, by frequency. If there are more awards, the rest share the last."""
YEARS_ON_AXIS = 8


@dataclass(frozen=True)
class BarSegment:
    """A segment of a bar, measured in percent of the longest bar."""

    shade: str
    start: float
    length: float
    words: str


@dataclass(frozen=True)
class Bar:
    name: str
    address: str
    total: int | Decimal
    parts: tuple[BarSegment, ...]


@router.get("/statistics")
def show_statistics(ctx: SignedIn) -> Response:
    filters, figures = _load_filtered_statistics(ctx)
    shades = _assign_award_colours(figures.honoured)
    return ctx.render_page(
        "features/reports/statistics.html",
        year=filters.year,
        figures=figures,
        total=sum(one.cases for one in figures.honoured),
        prize_total=ctx.container.case_queries.sum_prizes(replace(filters, stages=HONOURED_STAGES, is_credited=True)),
        is_narrowed=_has_filters_besides(ctx, "year", "on"),
        years=_list_years_on_axis(ctx, figures),
        shades=shades,
        by="unit" if filters.bloc_id or filters.unit_id else "bloc",
        honoured=_build_honour_bars(ctx, filters, figures.honoured, shades),
        waiting=_build_waiting_time_bars(ctx, figures.open),
        pace=_build_processing_time_chart(ctx, figures.pace),
        sorts=_count_honours_by_kind(figures.honoured),
        models=count_exemplars(ctx.container, ctx.province_id, filters.year, ctx.on),
        imported=_count_imported_awards(ctx, filters.year),
        province=find_sole_readable_province(ctx),
        period=get_reporting_period,
        listed=partial(_build_nomination_index_url, ctx),
    )


def _has_filters_besides(ctx: PageContext, *names: str) -> bool:
    return any(value for name, value in ctx.query_params.items() if name not in {*names, *TRANSIENT_PARAMS})


def _list_years_on_axis(ctx: PageContext, figures: Figures) -> range:
    """List every year from the first award to the year under review, also those without awards."""
    last = max((*figures.years, min(ctx.year, (ctx.on or ctx.today).year)))
    return range(min((*figures.years, figures.year)), last + 1)[-YEARS_ON_AXIS:]


def _count_imported_awards(ctx: PageContext, default_year: int) -> dict[str, int]:
    """Count the year's imported awards; empty if the page is filtered by anything other than year and unit."""
    params = ctx.query_params
    if _has_filters_besides(ctx, "year", "unit_id"):
        return {}
    year = parse_year(params.get("year", "")) or default_year
    return ctx.container.database.history_imports.count_imported_awards(year, ctx.visibility, params.get("unit_id", ""))


@router.get("/statistics/timeliness")
def show_timeliness_report(ctx: SignedIn, year: str = "") -> Response:
    timed = ctx.queries_as_of_day.measure_timeliness(
        parse_year(year) or ctx.year, ctx.visibility, ctx.container.rulebooks.of
    )
    return ctx.render_page(
        "features/reports/timeliness.html",
        timed=timed,
        years=ctx.queries_as_of_day.get_visible_year_range(ctx.visibility),
    )


def _load_filtered_statistics(ctx: PageContext) -> tuple[NominationFilter, Figures]:
    filters = ctx.parse_nomination_filter(ctx.query_params)
    ctx.on = filters.on
    figures = ctx.container.case_queries.compute_statistics(filters, ctx.as_of_time, ctx.open_award_years)
    return replace(filters, year=figures.year), figures


def _assign_award_colours(honoured: Iterable[Honoured]) -> Mapping[str, tuple[str, int]]:
    """Map awards to colour and count, most frequent first; the rest share the last colour."""
    awards: Counter[str] = Counter()
    for one in honoured:
        awards[one.award_id] += one.cases
    ranked = awards.most_common()
    others = [award for award, _ in ranked if award not in OWN_COLOURS]
    distinct = OTHER_COLOURS if len(others) <= len(OTHER_COLOURS) else OTHER_COLOURS[:-1]
    colours = OWN_COLOURS | dict(zip(others, distinct, strict=False))
    found = {award: (colours[award], n) for award, n in ranked if award in colours}
    remaining = sum(n for award, n in ranked if award not in colours)
    return found | ({"": (OTHER_COLOURS[-1], remaining)} if remaining else {})


def _build_honour_bars(
    ctx: PageContext,
    filters: NominationFilter,
    honoured: Iterable[Honoured],
    colours_by_award: Mapping[str, tuple[str, int]],
) -> list[Bar]:
    """Build a bar of honours for each bloc, or for each unit if filtered by bloc or unit."""
    by_unit = bool(filters.bloc_id or filters.unit_id)
    rows: dict[str, Counter[str]] = {}
    for one in honoured:
        row = rows.setdefault(one.unit_id if by_unit else one.bloc_id, Counter())
        row[one.award_id if one.award_id in colours_by_award else ""] += one.cases
    longest = max((row.total() for row in rows.values()), default=1)
    field, name = ("unit_id", ctx.name_lookup.get_unit_name) if by_unit else ("bloc_id", ctx.name_lookup.get_bloc_name)

    def list_award_segments(row: Counter[str]) -> Iterator[tuple[str, int, str]]:
        for award, (shade, _) in colours_by_award.items():
            yield shade, row[award], _format_award_count(ctx, award, row[award])

    return [
        Bar(
            name(key) if key else ctx.say("page.statistics.outside"),
            _build_nomination_index_url(ctx, stage="honoured", year=filters.year, **{field: key}) if key else "",
            row.total(),
            tuple(_lay_out_bar_segments(list_award_segments(row), longest)),
        )
        for key, row in sorted(rows.items(), key=lambda pair: -pair[1].total())
    ]


def _format_award_count(ctx: PageContext, award_id: str, count: int) -> str:
    number = ctx.format_number(Decimal(count))
    if not award_id:
        return f"{number} {ctx.say('page.statistics.others')}"
    return ctx.say("page.award_count", count=number, award=award_id)


def _lay_out_bar_segments(
    pieces: Iterable[tuple[str, float, str]], longest: float, start: float = 0
) -> Iterator[BarSegment]:
    for shade, length, label in pieces:
        if length:
            yield BarSegment(shade, round(100 * start / longest, 1), round(100 * length / longest, 1), label)
            start += length


def _build_nomination_index_url(ctx: PageContext, **changes: object) -> str:
    credited = "yes" if ctx.name_lookup.unit_histories.successions else ""
    return ctx.build_url_with_params("/nominations", credited=credited, **changes)


def _build_waiting_time_bars(ctx: PageContext, open_cases: Iterable[OpenCases]) -> list[Bar]:
    by_stage = {one.stage: one for one in open_cases}
    rows = {name: [by_stage[stage] for stage in stages if stage in by_stage] for name, stages in OPEN_STATIONS.items()}
    longest = max((sum(one.cases for one in row) for row in rows.values()), default=0) or 1
    bars = []
    for name, row in rows.items():
        ages = (
            ("month", "pale", sum(one.under_a_month for one in row)),
            ("quarter", "blue", sum(one.under_three for one in row)),
            ("longer", "late", sum(one.longer for one in row)),
        )
        pieces = [(shade, n, ctx.say(f"waited.{age}", count=n)) for age, shade, n in ages]
        url = _build_nomination_index_url(ctx, stage=name, only="open", order="waiting", year="")
        total = sum(n for _, _, n in ages)
        parts = tuple(_lay_out_bar_segments(pieces, longest))
        bars.append(Bar(ctx.get_label("stations", name), url, total, parts))
    return bars


@dataclass(frozen=True)
class ProcessingTimeChart:
    days: Decimal
    longest_at: str
    cases: int
    bars: tuple[Bar, ...]


def _round_days(span: float) -> Decimal:
    """Round a number of days. Less than a day becomes 0, which the page shows as text instead of a bar."""
    if span < 1:
        return Decimal(0)
    return Decimal(str(round(span, 1))) if span < 10 else Decimal(round(span))


def _build_processing_time_chart(ctx: PageContext, pace: Pace) -> ProcessingTimeChart | None:
    days = {name: sum(pace.days.get(stage, 0) for stage in stages) for name, stages in OPEN_STATIONS.items()}
    total_days = sum(days.values())
    if not total_days:
        return None
    bars = []
    start = 0.0
    for name, took in days.items():
        part = _lay_out_bar_segments([("blue", took if took >= 1 else 0, "")], total_days, start)
        bars.append(Bar(ctx.get_label("stations", name), "", _round_days(took), tuple(part)))
        start += took
    longest = max(days, key=lambda name: days[name])
    return ProcessingTimeChart(_round_days(total_days), ctx.get_label("stations", longest), pace.cases, tuple(bars))


def _count_honours_by_kind(honoured: Iterable[Honoured]) -> Mapping[str, Mapping[str, Counter[str]]]:
    """Count the awards of each type twice: by the kind of recipient, and by the kind of commendation."""
    found: dict[str, dict[str, Counter[str]]] = {
        "subject_kind": {one.value: Counter() for one in SubjectKind},
        "kind": {one.value: Counter() for one in CommendationKind},
    }
    for one in honoured:
        found["subject_kind"][one.subject_kind][one.award_id] += one.cases
        found["kind"][one.kind][one.award_id] += one.cases
    return found


EXPORT_COLUMNS = ("year", "bloc", "unit", "award", "subject_kind", "kind", "cases")


@router.get("/statistics.{kind}")
def export_statistics(kind: FileKind, ctx: SignedIn) -> Response:
    filters, figures = _load_filtered_statistics(ctx)
    rows = (_build_statistics_export_row(ctx, filters.year, one) for one in figures.honoured)
    return export_rows_as_file(
        ctx, kind, f"thong-ke-{filters.year}{(ctx.on and f'-{ctx.on}') or ''}", EXPORT_COLUMNS, rows
    )


def _build_statistics_export_row(ctx: PageContext, year: int, honoured: Honoured) -> tuple[Value, ...]:
    return (
        year,
        ctx.name_lookup.get_bloc_name(honoured.bloc_id),
        ctx.name_lookup.get_unit_name(honoured.unit_id),
        ctx.get_label("award", honoured.award_id),
        ctx.get_label("subject_kind", honoured.subject_kind),
        ctx.get_label("kind", honoured.kind),
        honoured.cases,
    )
