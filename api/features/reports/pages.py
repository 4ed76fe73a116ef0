"""Statistics pages: honours, open cases and durations, each figure linked to its list.

Two template macros render the charts as SVG bars in a table. A chart library would put the text
into the image, with inline styles that the Content Security Policy forbids.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from decimal import Decimal
from functools import partial
from itertools import dropwhile

from fastapi import APIRouter
from starlette.responses import Response

from api.features.reports.ministry_table_pages import find_sole_readable_province
from api.pages.base.context import PageContext
from api.pages.base.dependencies import SignedIn
from api.pages.base.exports import FileKind, export_rows_as_file
from api.pages.base.form_parsing import parse_year
from api.pages.base.nomination_filter_parsing import OPEN_STATIONS
from api.pages.base.request_context import TRANSIENT_PARAMS
from api.web.route_classes import SnapshotRoute
from suyton.adapters.features.reports.store import HONOURED_STAGES, Figures, Honoured, Month, OpenCases, Pace
from suyton.adapters.persistence.queries.nomination_filters import NominationFilter
from suyton.adapters.spreadsheets.cells import Value
from suyton.domain.ministry_report_tables import get_reporting_period
from suyton.domain.rules.award_rules import CommendationKind, SubjectKind
from suyton.services.features.exemplars.queries import count_exemplars

router = APIRouter(route_class=SnapshotRoute)

FIXED_COLOURS = {"provincial_certificate_of_merit": "won", "provincial_emulation_flag": "flag"}
"""A certificate of merit is gold and a flag is red, in every year."""
OTHER_COLOURS = ("green", "blue", "pale")
"""The colours of the other awards, by frequency. If there are more awards, the rest share the last."""
YEARS_ON_AXIS = 8
YEARS_AS_CHIPS = 5


@dataclass(frozen=True)
class BarSegment:
    """A segment of a bar, measured in percent of the longest bar."""

    colour: str
    start_percent: float
    length_percent: float
    label: str


@dataclass(frozen=True)
class Bar:
    name: str
    url: str
    total: int | Decimal
    segments: tuple[BarSegment, ...]


@dataclass(frozen=True)
class ChartColumn:
    """A vertical bar, linked to the list that it counts."""

    value: int | None
    """None if there is no data."""
    label: str
    full_label: str
    url: str
    is_current: bool = False


@router.get("/statistics")
def show_statistics(ctx: SignedIn) -> Response:
    filters, figures = _load_filtered_statistics(ctx)
    colours_by_award = _assign_award_colours(figures.honoured)
    award_ids = [*filter(None, colours_by_award), *(group.award_id for group in figures.honoured)]
    axis_years = _list_years_on_axis(ctx, figures)
    open_years = () if ctx.past_day else ctx.open_award_years
    counts_by_year = {year: figures.years.get(year, 0) for year in axis_years}
    worker_shares = _map_years_to_worker_shares(figures)

    return ctx.render_page(
        "features/reports/statistics.html",
        year=filters.year,
        figures=figures,
        award_count=sum(group.cases for group in figures.honoured),
        prize_total=ctx.container.case_queries.sum_prizes(replace(filters, stages=HONOURED_STAGES, is_credited=True)),
        is_filtered=_has_filters_besides(ctx, "year", "on"),
        recent_years=sorted({*axis_years[-YEARS_AS_CHIPS:], *open_years, filters.year}),
        all_years=sorted({*axis_years, *figures.years, filters.year}),
        award_ids=list(dict.fromkeys(award_ids)),
        award_columns=_build_year_columns(ctx, counts_by_year, filters.year),
        late_columns=[] if ctx.past_day else _build_late_month_columns(ctx, figures.late),
        worker_share_columns=_build_year_columns(ctx, worker_shares, filters.year, occupation="worker"),
        colours_and_counts_by_award=colours_by_award,
        grouped_by="unit" if filters.bloc_id or filters.unit_id else "bloc",
        honour_bars=_build_honour_bars(ctx, filters, figures.honoured, colours_by_award),
        waiting_bars=_build_waiting_time_bars(ctx, figures.open),
        processing_time=_build_processing_time_chart(ctx, figures.pace),
        worker_shares=worker_shares,
        counts_by_field=_count_honours_by_kind(figures.honoured),
        exemplar_counts=count_exemplars(ctx.container.database, ctx.province_id, filters.year, ctx.past_day),
        imported_counts_by_award=_count_imported_awards(ctx, filters.year),
        province=find_sole_readable_province(ctx),
        get_reporting_period=get_reporting_period,
        build_nominations_url=partial(_build_nomination_index_url, ctx),
    )


def _has_filters_besides(ctx: PageContext, *names: str) -> bool:
    return any(value for name, value in ctx.query_params.items() if name not in {*names, *TRANSIENT_PARAMS})


def _list_years_on_axis(ctx: PageContext, figures: Figures) -> range:
    """List every year from the first award to the year under review, also those without awards."""
    last_year = max((*figures.years, min(ctx.year, (ctx.past_day or ctx.today).year)))
    return range(min((*figures.years, figures.year)), last_year + 1)[-YEARS_ON_AXIS:]


def _map_years_to_worker_shares(figures: Figures) -> dict[int, int | None]:
    """Map each year from the first to the last counted one to its percentage of workers, or None without people."""
    shares = {count.year: round(100 * count.workers / count.people) for count in figures.working}
    if not shares:
        return {}
    return {year: shares.get(year) for year in range(min(shares), max(shares) + 1)}


def _count_imported_awards(ctx: PageContext, default_year: int) -> dict[str, int]:
    """Count the year's imported awards; empty if the page is filtered by anything other than year and unit."""
    params = ctx.query_params
    if _has_filters_besides(ctx, "year", "unit_id"):
        return {}
    year = parse_year(params.get("year", "")) or default_year
    return ctx.container.database.history_imports.count_imported_awards(year, ctx.visibility, params.get("unit_id", ""))


@router.get("/statistics/timeliness")
def show_timeliness_report(ctx: SignedIn) -> Response:
    timeliness = ctx.queries_as_of_day.measure_timeliness(
        ctx.requested_year, ctx.visibility, ctx.container.rulebooks.of, ctx.now
    )
    return ctx.render_page(
        "features/reports/timeliness.html",
        timeliness=timeliness,
        years=ctx.queries_as_of_day.get_visible_year_range(ctx.visibility),
    )


def _load_filtered_statistics(ctx: PageContext) -> tuple[NominationFilter, Figures]:
    filters = ctx.parse_nomination_filter(ctx.query_params)
    ctx.past_day = filters.as_of
    if not filters.year and not filters.as_of:
        years_with_cases = ctx.container.case_queries.get_visible_year_range(ctx.visibility)
        filters = replace(filters, year=ctx.year if ctx.year in years_with_cases else 0)

    figures = ctx.container.case_queries.compute_statistics(filters, ctx.as_of_time, ctx.open_award_years)
    return replace(filters, year=figures.year), figures


def _assign_award_colours(honour_groups: Iterable[Honoured]) -> Mapping[str, tuple[str, int]]:
    """Map award ids to colour and count, most frequent first; the rest share the last colour, under the id ""."""
    counts_by_award: Counter[str] = Counter()
    for group in honour_groups:
        counts_by_award[group.award_id] += group.cases
    ranking = counts_by_award.most_common()

    other_award_ids = [award_id for award_id, _ in ranking if award_id not in FIXED_COLOURS]
    free_colours = OTHER_COLOURS if len(other_award_ids) <= len(OTHER_COLOURS) else OTHER_COLOURS[:-1]
    colours = FIXED_COLOURS | dict(zip(other_award_ids, free_colours, strict=False))

    legend = {award_id: (colours[award_id], count) for award_id, count in ranking if award_id in colours}
    remaining_count = sum(count for award_id, count in ranking if award_id not in colours)
    if remaining_count:
        legend[""] = OTHER_COLOURS[-1], remaining_count
    return legend


def _build_honour_bars(
    ctx: PageContext,
    filters: NominationFilter,
    honour_groups: Iterable[Honoured],
    colours_by_award: Mapping[str, tuple[str, int]],
) -> list[Bar]:
    """Build a bar of honours for each bloc, or for each unit if filtered by bloc or unit."""
    is_by_unit = bool(filters.bloc_id or filters.unit_id)
    counts_by_bar: dict[str, Counter[str]] = {}
    for group in honour_groups:
        unit_or_bloc_id = group.unit_id if is_by_unit else group.bloc_id
        shown_award_id = group.award_id if group.award_id in colours_by_award else ""
        counts_by_bar.setdefault(unit_or_bloc_id, Counter())[shown_award_id] += group.cases
    largest_total = max(map(Counter.total, counts_by_bar.values()), default=1)

    bars = []
    for unit_or_bloc_id, counts in sorted(counts_by_bar.items(), key=lambda id_and_counts: -id_and_counts[1].total()):
        if not unit_or_bloc_id:
            name = ctx.say("page.statistics.outside")
            url = ""
        elif is_by_unit:
            name = ctx.name_lookup.get_unit_name(unit_or_bloc_id)
            url = _build_nomination_index_url(ctx, stage="honoured", year=filters.year, unit_id=unit_or_bloc_id)
        else:
            name = ctx.name_lookup.get_bloc_name(unit_or_bloc_id)
            url = _build_nomination_index_url(ctx, stage="honoured", year=filters.year, bloc_id=unit_or_bloc_id)

        segments = [
            (colour, counts[award_id], _format_award_count(ctx, award_id, counts[award_id]))
            for award_id, (colour, _) in colours_by_award.items()
        ]
        bars.append(Bar(name, url, counts.total(), tuple(_lay_out_bar_segments(segments, largest_total))))
    return bars


def _format_award_count(ctx: PageContext, award_id: str, count: int) -> str:
    number = ctx.format_number(Decimal(count))
    if not award_id:
        return f"{number} {ctx.say('page.statistics.others')}"
    return ctx.say("page.award_count", count=number, award=award_id)


def _lay_out_bar_segments(
    colours_lengths_and_labels: Iterable[tuple[str, float, str]], longest_bar: float, start: float = 0
) -> Iterator[BarSegment]:
    for colour, length, label in colours_lengths_and_labels:
        if length:
            yield BarSegment(colour, round(100 * start / longest_bar, 1), round(100 * length / longest_bar, 1), label)
            start += length


def _build_nomination_index_url(ctx: PageContext, **changed_params: object) -> str:
    credited_param = "yes" if ctx.name_lookup.unit_histories.successions else ""
    return ctx.build_url_with_params("/nominations", credited=credited_param, **changed_params)


def _build_year_columns(
    ctx: PageContext, values_by_year: Mapping[int, int | None], current_year: int, **filter_params: str
) -> list[ChartColumn]:
    return [
        ChartColumn(
            value=value,
            label=str(year),
            full_label=str(year),
            url=_build_nomination_index_url(ctx, stage="honoured", year=year, **filter_params),
            is_current=year == current_year,
        )
        for year, value in values_by_year.items()
    ]


def _build_late_month_columns(ctx: PageContext, months: Sequence[Month]) -> list[ChartColumn]:
    """Build a column of overdue cases for each month of deadline, from the first month that has any."""
    columns = []
    for month in dropwhile(lambda month: not month.late, months):
        includes_older_months = month == months[0]
        iso_month = f"{month.first:%Y-%m}"
        due_param = f"-{iso_month}" if includes_older_months else iso_month
        label = f"≤{month.first:%m/%y}" if includes_older_months else f"{month.first:%m/%y}"
        url = _build_nomination_index_url(ctx, only="late", year="", due=due_param)
        columns.append(ChartColumn(value=month.late, label=label, full_label=iso_month, url=url))
    return columns


def _build_waiting_time_bars(ctx: PageContext, open_cases: Iterable[OpenCases]) -> list[Bar]:
    """Build a bar of open cases for each station, divided by how long they have waited."""
    groups_by_stage = {group.stage: group for group in open_cases}
    groups_by_station = {}
    largest_total = 1
    for station, stages in OPEN_STATIONS.items():
        groups = [groups_by_stage[stage] for stage in stages if stage in groups_by_stage]
        groups_by_station[station] = groups
        largest_total = max(largest_total, sum(group.cases for group in groups))

    return [_build_station_bar(ctx, station, groups, largest_total) for station, groups in groups_by_station.items()]


def _build_station_bar(ctx: PageContext, station: str, groups: list[OpenCases], largest_total: int) -> Bar:
    age_bands = (
        ("month", "pale", sum(group.under_a_month for group in groups)),
        ("quarter", "blue", sum(group.under_three for group in groups)),
        ("longer", "late", sum(group.longer for group in groups)),
    )
    segments = [(colour, count, ctx.say(f"waited.{age}", count=count)) for age, colour, count in age_bands]
    return Bar(
        name=ctx.get_label("stations", station),
        url=_build_nomination_index_url(ctx, stage=station, only="open", order="waiting", year=""),
        total=sum(count for _, _, count in age_bands),
        segments=tuple(_lay_out_bar_segments(segments, largest_total)),
    )


@dataclass(frozen=True)
class ProcessingTimeChart:
    average_days: Decimal
    slowest_station: str
    case_count: int
    bars: tuple[Bar, ...]


def _round_days(days: float) -> Decimal:
    """Round a number of days. Less than a day becomes 0, which the page shows as text instead of a bar."""
    if days < 1:
        return Decimal(0)
    return Decimal(str(round(days, 1))) if days < 10 else Decimal(round(days))


def _build_processing_time_chart(ctx: PageContext, pace: Pace) -> ProcessingTimeChart | None:
    days_by_station = {
        station: sum(pace.days.get(stage, 0) for stage in stages) for station, stages in OPEN_STATIONS.items()
    }
    total_days = sum(days_by_station.values())
    if not total_days:
        return None

    bars = []
    days_before = 0.0
    for station, station_days in days_by_station.items():
        segments = _lay_out_bar_segments(
            [("blue", station_days if station_days >= 1 else 0, "")], total_days, days_before
        )
        bars.append(Bar(ctx.get_label("stations", station), "", _round_days(station_days), tuple(segments)))
        days_before += station_days

    slowest_station = max(days_by_station, key=lambda station: days_by_station[station])
    return ProcessingTimeChart(
        _round_days(total_days), ctx.get_label("stations", slowest_station), pace.cases, tuple(bars)
    )


def _count_honours_by_kind(honour_groups: Iterable[Honoured]) -> Mapping[str, Mapping[str, Counter[str]]]:
    """Count the awards of each type twice: by the kind of recipient, and by the kind of commendation."""
    counts: dict[str, dict[str, Counter[str]]] = {
        "subject_kind": {kind.value: Counter() for kind in SubjectKind},
        "kind": {kind.value: Counter() for kind in CommendationKind},
    }
    for group in honour_groups:
        counts["subject_kind"][group.subject_kind][group.award_id] += group.cases
        counts["kind"][group.kind][group.award_id] += group.cases
    return counts


EXPORT_COLUMNS = ("year", "bloc", "unit", "award", "subject_kind", "kind", "cases")


@router.get("/statistics.{kind}")
def export_statistics(kind: FileKind, ctx: SignedIn) -> Response:
    filters, figures = _load_filtered_statistics(ctx)
    rows = (_build_statistics_export_row(ctx, filters.year, group) for group in figures.honoured)
    day_suffix = f"-{ctx.past_day}" if ctx.past_day else ""
    return export_rows_as_file(ctx, kind, f"thong-ke-{filters.year}{day_suffix}", EXPORT_COLUMNS, rows)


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
