"""Analysis of a year's scores by criterion, to help the bloc revise its score table."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal
from enum import StrEnum

from suyton.domain.round.bloc_round import BlocRound
from suyton.domain.round.score_table import (
    ZERO,
    Criterion,
    CriterionKind,
    ScoreSheet,
    ScoreTable,
    compute_total_score,
    list_cross_check_changes,
)


class CriterionAdvice(StrEnum):
    """Whether the year's scores suggest keeping, changing or dropping a criterion."""

    KEEP = "keep"
    CHANGE = "change"
    """A unit disputed it, or the cross-check changed it for half of the units or more."""
    DROP = "drop"
    """All units had the same points. An unused bonus or deduction is kept: it is meant for rare years."""


@dataclass(frozen=True)
class UnitRemark:
    unit_name: str
    text: str


@dataclass(frozen=True)
class PlaceWithout:
    """A unit's rank by its total score, and the rank that it would have without one criterion."""

    unit_name: str
    place: int
    without: int


@dataclass(frozen=True)
class WeighedCriterion:
    criterion: Criterion
    lowest: Decimal
    highest: Decimal
    """The highest adopted points of any unit."""
    checked_otherwise: tuple[UnitRemark, ...]
    """The units whose points the cross-check changed, each with the checker's reason."""
    argued: tuple[UnitRemark, ...]
    """The units' disputes, and the conference's reasons for changing points."""
    moves: tuple[PlaceWithout, ...]
    advice: CriterionAdvice


def analyse_score_criteria(round_: BlocRound, sheets: Mapping[str, ScoreSheet]) -> Iterator[WeighedCriterion]:
    """Analyse each criterion from ``sheets``, keyed by hash; yield nothing before sheets are adopted."""
    table = round_.table
    adopted = {line: line.final_sheet for line in round_.scores if line.final_sheet}
    if table is None or not adopted:
        return
    points = [sheet.points for sheet in adopted.values()]
    ranks = _rank_by_totals(table, points)
    for index, criterion in enumerate(table.criteria):
        checked = tuple(
            UnitRemark(line.unit_name, sheets[line.cross_sheet.sha256].lines[index].reason)
            for line in adopted
            if line.cross_sheet and criterion in list_cross_check_changes(table, line)
        )
        disputed = tuple(
            UnitRemark(line.unit_name, one.reason)
            for line in adopted
            for one in line.disputes
            if one.criterion == criterion.code
            or (not one.criterion and criterion in list_cross_check_changes(table, line))
        )
        settled = tuple(
            UnitRemark(line.unit_name, sheets[final.sha256].lines[index].reason)
            for line, final in adopted.items()
            if line.latest_sheet and line.latest_sheet.points[index] != final.points[index]
        )
        without = _rank_by_totals(table, [(*one[:index], ZERO, *one[index + 1 :]) for one in points])
        compared = zip(adopted, ranks, without, strict=True)
        moves = tuple(PlaceWithout(line.unit_name, a, b) for line, a, b in compared if a != b)
        given = {one[index] for one in points}
        advice = CriterionAdvice.KEEP
        if disputed or 2 * len(checked) >= len(adopted):
            advice = CriterionAdvice.CHANGE
        elif len(given) == 1 and criterion.kind is CriterionKind.POINTS:
            advice = CriterionAdvice.DROP
        yield WeighedCriterion(
            criterion=criterion,
            lowest=min(given),
            highest=max(given),
            checked_otherwise=checked,
            argued=disputed + settled,
            moves=moves,
            advice=advice,
        )


def _rank_by_totals(table: ScoreTable, points: Sequence[Sequence[Decimal]]) -> list[int]:
    totals = [compute_total_score(table, one) for one in points]
    return [1 + sum(other > own for other in totals) for own in totals]
