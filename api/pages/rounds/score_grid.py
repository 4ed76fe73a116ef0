"""A round's score grid (criteria by units, or one row of totals without a score table), and who cross-checks whom."""

from collections.abc import Mapping
from dataclasses import dataclass
from decimal import Decimal
from functools import cached_property
from itertools import groupby

from fastapi import APIRouter
from starlette.responses import Response

from api.pages.base.context import PageContext
from api.pages.base.dependencies import SignedIn
from api.pages.base.form_handling import form_route
from api.pages.base.form_parsing import Form
from api.pages.base.receipts import AnyReceipt
from api.pages.rounds import rounds
from api.pages.rounds.roles import find_case_rulebook
from api.web.routing import SnapshotRoute
from suyton.domain.round.procedure import RoundAct
from suyton.domain.round.requests import AssignChecks, suggest_cross_checkers
from suyton.domain.round.score_table import (
    MAX_SCORE_DECIMALS,
    Check,
    Criterion,
    Dispute,
    ScoreLine,
    ScoreTable,
    SheetKind,
    SheetLine,
    compute_unit_ranks,
)
from suyton.domain.round.scores import TOTAL_CRITERION_CODE
from suyton.domain.round.state import BlocRound

router = APIRouter(prefix="/rounds/{round_id}", route_class=SnapshotRoute)

POINTS = "points:"
"""The prefix of the form fields for points."""
REASON = "reason:"
"""The prefix of the form fields for the reason of a change."""


@dataclass(frozen=True)
class ScoreCell:
    """One unit's points for one criterion: self-score, cross-check and final score."""

    unit: ScoreLine
    criterion: Criterion
    own: SheetLine | None
    cross: SheetLine | None
    final: SheetLine | None

    @property
    def form_key(self) -> str:
        return f"{self.unit.unit_id}:{self.criterion.code}"

    @property
    def disputes(self) -> list[Dispute]:
        return [dispute for dispute in self.unit.disputes if dispute.criterion in ("", self.criterion.code)]

    @cached_property
    def entered_scores(self) -> tuple[SheetLine, ...]:
        return tuple(line for line in (self.own, self.cross, self.final) if line is not None)

    @property
    def latest_score(self) -> SheetLine | None:
        return self.entered_scores[-1] if self.entered_scores else None

    @cached_property
    def has_differing_scores(self) -> bool:
        return len({line.points for line in self.entered_scores}) > 1


@dataclass(frozen=True)
class CriterionRow:
    criterion: Criterion
    cells: tuple[ScoreCell, ...]

    @property
    def has_differing_scores(self) -> bool:
        return any(cell.has_differing_scores for cell in self.cells)


@dataclass(frozen=True)
class ScoreGrid:
    """All scores of a round, with the units ordered by rank."""

    table: ScoreTable
    """The bloc's table, or else one whose only criterion is the total."""
    units: tuple[ScoreLine, ...]
    places: Mapping[str, int]
    rows: tuple[CriterionRow, ...]

    @property
    def rows_by_group(self) -> list[tuple[str, list[CriterionRow]]]:
        return [(name, [*rows]) for name, rows in groupby(self.rows, lambda row: row.criterion.group)]

    def list_unit_cells(self, line: ScoreLine) -> list[ScoreCell]:
        if line not in self.units:  # it has ended without a score
            return [ScoreCell(line, row.criterion, own=None, cross=None, final=None) for row in self.rows]
        column = self.units.index(line)
        return [row.cells[column] for row in self.rows]

    @property
    def differing_cells(self) -> list[ScoreCell]:
        return [cell for line in self.units for cell in self.list_unit_cells(line) if cell.has_differing_scores]


SheetLinesByUnit = Mapping[tuple[str, SheetKind], Mapping[str, SheetLine]]
"""The lines of a round's score sheets, by unit and sheet kind, then by criterion."""


def build_score_grid(ctx: PageContext, round_: BlocRound) -> ScoreGrid:
    table = round_.table or _build_total_only_table(ctx, round_)
    sheets = _load_sheet_lines(ctx, round_)
    ranks_by_unit = compute_unit_ranks(round_.scores)
    units = sorted(round_.competitors, key=lambda line: ranks_by_unit.get(line.unit_id, len(round_.scores)))

    def build_cell(line: ScoreLine, criterion: Criterion) -> ScoreCell:
        own_line = sheets.get((line.unit_id, SheetKind.SELF), {}).get(criterion.code)
        cross_line = sheets.get((line.unit_id, SheetKind.CROSS), {}).get(criterion.code)
        final_line = sheets.get((line.unit_id, SheetKind.FINAL), {}).get(criterion.code)
        return ScoreCell(line, criterion, own=own_line, cross=cross_line, final=final_line)

    rows = []
    for criterion in table.criteria:
        rows.append(CriterionRow(criterion, tuple(build_cell(line, criterion) for line in units)))
    return ScoreGrid(table, tuple(units), ranks_by_unit, tuple(rows))


def _build_total_only_table(ctx: PageContext, round_: BlocRound) -> ScoreTable:
    rulebook = find_case_rulebook(ctx, round_)
    maximum = Decimal(rulebook.get_score_maximum(round_.bloc_id)) if rulebook else Decimal(0)
    total = Criterion(TOTAL_CRITERION_CODE, ctx.say("page.scores.one_total"), maximum=maximum)
    return ScoreTable((total,), MAX_SCORE_DECIMALS)


def _load_sheet_lines(ctx: PageContext, round_: BlocRound) -> SheetLinesByUnit:
    """Load each unit's sheets. In a round without a score table, each total is a sheet of one line."""
    sheets = {}
    if round_.table is not None:
        for sheet in ctx.queries_as_of_day.get_score_sheets_by_hash(round_).values():
            sheets[sheet.unit_id, sheet.kind] = {line.code: line for line in sheet.lines}
        return sheets

    for unit in round_.scores:
        totals = (
            (SheetKind.SELF, unit.self_score, ""),
            (SheetKind.CROSS, unit.cross_score, unit.cross_reason),
            (SheetKind.FINAL, unit.final_score, unit.final_reason),
        )
        for kind, score, reason in totals:
            if score is not None:
                sheets[unit.unit_id, kind] = {TOTAL_CRITERION_CODE: SheetLine(TOTAL_CRITERION_CODE, score, reason)}
    return sheets


# --- cross-check assignments ---


@router.get("/checks")
def show_cross_check_assignments(round_id: str, ctx: SignedIn) -> Response:
    round_ = ctx.get_visible_round(round_id)
    head = rounds.build_round_header_variables(ctx, round_)
    return ctx.render_page(
        "round/cross_check_assignment.html",
        **head,
        checks=suggest_cross_checkers(round_),
        assigning=RoundAct.ASSIGN_CHECKS in head["acts"],
    )


@router.post("/checks")
@form_route(show_cross_check_assignments, "/rounds/{round_id}")
async def assign_cross_checks(round_id: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    """Assign the cross-checks. A unit with no checker chosen may be checked by any other."""
    checkers_by_unit_id = form.get_fields_with_prefix("checker:")
    checks = tuple(Check(unit_id, checker_id) for unit_id, checker_id in checkers_by_unit_id.items() if checker_id)
    return await ctx.container.acts.perform_act(round_id, form.idempotency_key, AssignChecks(ctx.actor, checks))
