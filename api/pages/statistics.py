"""Statistics: who was honoured, where cases stand and how long they take, each figure with its list.

The charts are bars of SVG beside their figures in a table, drawn by two macros. A library would
write the text into the picture, with sizes and styles of its own that the content policy forbids.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from decimal import Decimal
from functools import partial

from starlette.responses import Response

from api.exemplars import count_exemplars
from api.pages.desk import Desk, SignedIn
from api.pages.forms import year_of
from api.pages.list_files import FileKind, as_file
from api.pages.nomination_filter import STATIONS_HERE
from api.pages.yearly_tables import province_of
from api.routing import page_router
from suyton.domain.rules.terms import CommendationKind, SubjectKind
from suyton.persistence.lists import NominationFilter
from suyton.persistence.statistics import Figures, Honoured, OpenCases, Pace
from suyton.spreadsheets.sheet_writing import Value

router = page_router()

SHADES = ("won", "flag", "solid", "pale")
"""For the awards given most often; the last is for all others together where there are more."""


@dataclass(frozen=True)
class BarSegment:
    """A piece of a bar, in hundredths of the longest."""

    shade: str
    start: float
    length: float
    words: str


@dataclass(frozen=True)
class Bar:
    """One row of a chart: a figure, the list behind it, and its pieces."""

    name: str
    address: str
    total: int | Decimal
    parts: tuple[BarSegment, ...]


@router.get("/statistics")
def show_statistics(desk: SignedIn) -> Response:
    """The figures that this person may read, narrowed by what the address asks."""
    asked, figures = _figures(desk)
    shades = _shades(figures.honoured)
    return desk.page(
        "statistics.html",
        year=asked.year,
        figures=figures,
        total=sum(one.cases for one in figures.honoured),
        shades=shades,
        by="unit" if asked.bloc_id or asked.unit_id else "bloc",
        honoured=_draw_honoured(desk, asked, figures.honoured, shades),
        waiting=_waiting(desk, figures.open),
        pace=_pace(desk, figures.pace),
        sorts=_sorts(figures.honoured),
        models=count_exemplars(
            desk.parts, desk.province_id, year_of(desk.asked.get("year", "")) or desk.year, desk.on
        ),
        reports=province_of(desk) is not None,
        behind=partial(_list, desk, stage="honoured", year=asked.year),
    )


@router.get("/statistics/timeliness")
def show_timeliness(desk: SignedIn, year: str = "") -> Response:
    """From deed to award by kind, against the limits; and what lies longest, where."""
    timed = desk.records.timeliness(year_of(year) or desk.year, desk.sight, desk.parts.rulebooks.of)
    return desk.page("timeliness.html", timed=timed, years=desk.records.years(desk.sight))


def _figures(desk: Desk) -> tuple[NominationFilter, Figures]:
    """What was asked, with the year that it came to, and the figures."""
    asked = desk.cases(desk.asked)
    desk.on = asked.on
    figures = desk.parts.records.figures(asked, desk.moment, desk.years)
    return replace(asked, year=figures.year), figures


def _shades(honoured: Iterable[Honoured]) -> Mapping[str, tuple[str, int]]:
    """Each award with its shade and number, most first; what is left over shares the last shade."""
    awards: Counter[str] = Counter()
    for one in honoured:
        awards[one.award_id] += one.cases
    most = awards.most_common()
    own = len(SHADES) if len(most) <= len(SHADES) else len(SHADES) - 1
    found = {award: (shade, n) for (award, n), shade in zip(most[:own], SHADES, strict=False)}
    left = sum(n for _, n in most[own:])
    return found | ({"": (SHADES[-1], left)} if left else {})


def _draw_honoured(
    desk: Desk,
    asked: NominationFilter,
    honoured: Iterable[Honoured],
    shades: Mapping[str, tuple[str, int]],
) -> list[Bar]:
    """Draw the honoured by bloc; within one bloc by unit."""
    by_unit = bool(asked.bloc_id or asked.unit_id)
    rows: dict[str, Counter[str]] = {}
    for one in honoured:
        row = rows.setdefault(one.unit_id if by_unit else one.bloc_id, Counter())
        row[one.award_id if one.award_id in shades else ""] += one.cases
    longest = max((row.total() for row in rows.values()), default=1)
    field, name = ("unit_id", desk.names.unit) if by_unit else ("bloc_id", desk.names.bloc)

    def pieces(row: Counter[str]) -> Iterator[tuple[str, int, str]]:
        for award, (shade, _) in shades.items():
            yield shade, row[award], _say_count(desk, award, row[award])

    return [
        Bar(
            name(key) if key else desk.say("page.statistics.outside"),
            _list(desk, stage="honoured", year=asked.year, **{field: key}) if key else "",
            row.total(),
            tuple(_parts(pieces(row), longest)),
        )
        for key, row in sorted(rows.items(), key=lambda pair: -pair[1].total())
    ]


def _say_count(desk: Desk, award_id: str, count: int) -> str:
    number = desk.number(Decimal(count))
    if not award_id:
        return f"{number} {desk.say('page.statistics.others')}"
    return desk.say("page.award_count", count=number, award=award_id)


def _parts(
    pieces: Iterable[tuple[str, float, str]], longest: float, start: float = 0
) -> Iterator[BarSegment]:
    """Pieces one after the other; those of no length are left out."""
    for shade, length, words in pieces:
        if length:
            yield BarSegment(
                shade, round(100 * start / longest, 1), round(100 * length / longest, 1), words
            )
            start += length


def _list(desk: Desk, **changes: object) -> str:
    """The nominations behind a figure."""
    credited = "yes" if desk.names.histories.successions else ""
    return desk.address_with("/nominations", credited=credited, **changes)


def _waiting(desk: Desk, found: Iterable[OpenCases]) -> list[Bar]:
    """Open cases by station, with how long they have stood at their stage."""
    by_stage = {one.stage: one for one in found}
    rows = {
        name: [by_stage[stage] for stage in stages if stage in by_stage]
        for name, stages in STATIONS_HERE.items()
    }
    longest = max((sum(one.cases for one in row) for row in rows.values()), default=0) or 1
    bars = []
    for name, row in rows.items():
        ages = (
            ("month", "pale", sum(one.under_a_month for one in row)),
            ("quarter", "solid", sum(one.under_three for one in row)),
            ("longer", "aim", sum(one.longer for one in row)),
        )
        pieces = [(shade, n, desk.say(f"waited.{age}", count=n)) for age, shade, n in ages]
        address = _list(desk, stage=name, only="open", order="waiting", year="")
        total, parts = sum(n for _, _, n in ages), tuple(_parts(pieces, longest))
        bars.append(Bar(desk.term("stations", name), address, total, parts))
    return bars


@dataclass(frozen=True)
class PaceChart:
    """How many days the way took in all, where longest, and one bar for each station."""

    days: Decimal
    longest_at: str
    cases: int
    bars: tuple[Bar, ...]


def _days(span: float) -> Decimal:
    """Whole days; of fewer than ten their tenths count too."""
    return Decimal(str(round(span, 1))) if span < 10 else Decimal(round(span))


def _pace(desk: Desk, pace: Pace) -> PaceChart | None:
    """None until a case has gone all the way."""
    days = {
        name: sum(pace.days.get(stage, 0) for stage in stages)
        for name, stages in STATIONS_HERE.items()
    }
    whole = sum(days.values())
    if not whole:
        return None
    bars, start = [], 0.0
    for name, took in days.items():
        part = _parts([("", took, "")], whole, start)
        bars.append(Bar(desk.term("stations", name), "", _days(took), tuple(part)))
        start += took
    longest = max(days, key=lambda name: days[name])
    return PaceChart(_days(whole), desk.term("stations", longest), pace.cases, tuple(bars))


Sorts = Mapping[tuple[str, str], Counter[str]]


def _sorts(honoured: Iterable[Honoured]) -> Sorts:
    """Honours by award, for each kind of subject and each way of honouring that there was."""
    kinds = [("subject_kind", one.value) for one in SubjectKind]
    kinds += [("kind", one.value) for one in CommendationKind]
    found: dict[tuple[str, str], Counter[str]] = {key: Counter() for key in kinds}
    for one in honoured:
        for key in (("subject_kind", one.subject_kind.value), ("kind", one.kind.value)):
            found[key][one.award_id] += one.cases
    return {key: row for key, row in found.items() if row}


COLUMNS = ("year", "bloc", "unit", "award", "subject_kind", "kind", "cases")


@router.get("/statistics.{kind}")
def export_statistics(kind: FileKind, desk: SignedIn) -> Response:
    """The honours behind the charts, one sort a row."""
    asked, figures = _figures(desk)
    rows = (_row(desk, asked.year, one) for one in figures.honoured)
    return as_file(
        desk, kind, f"thong-ke-{asked.year}{(desk.on and f'-{desk.on}') or ''}", COLUMNS, rows
    )


def _row(desk: Desk, year: int, one: Honoured) -> tuple[Value, ...]:
    return (
        year,
        desk.names.bloc(one.bloc_id),
        desk.names.unit(one.unit_id),
        desk.term("award", one.award_id),
        desk.term("subject_kind", one.subject_kind),
        desk.term("kind", one.kind),
        one.cases,
    )
