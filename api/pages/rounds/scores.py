"""A round's score grid (criteria by units, or one row of totals without a score table), and its adoption."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal
from functools import cached_property
from itertools import groupby

from fastapi import APIRouter
from starlette.concurrency import run_in_threadpool
from starlette.responses import Response

from api.pages.base.context import PageContext, SignedIn, SignedInAsOfDay
from api.pages.base.form_handling import form_route
from api.pages.base.forms import AnyReceipt, Form, RedisplayedForm, parse_criterion_points
from api.pages.rounds import rounds
from api.pages.rounds.leading_places import list_top_rank_awards
from api.pages.rounds.open_dossiers import list_round_nominations
from api.web.middleware.body_limit import MOST_FIELDS
from api.web.routing import SnapshotRoute
from suyton.domain.round.ballot import may_adopt_scores
from suyton.domain.round.bloc_round import BlocRound
from suyton.domain.round.procedure import RoundAct, RoundStage
from suyton.domain.round.requests import AdoptScores, AssignChecks, suggest_cross_checkers
from suyton.domain.round.score_table import (
    Check,
    Criterion,
    FinalScore,
    FinalSheet,
    ScoreLine,
    SheetKind,
    SheetLine,
    compute_unit_ranks,
)
from suyton.domain.round.scores import TOTAL_CRITERION_CODE, count_scores_awaited
from suyton.domain.round.sheets import AdoptSheets

router = APIRouter(prefix="/rounds/{round_id}", route_class=SnapshotRoute)

PICK, POINTS, REASON = "pick:", "points:", "reason:"
"""Prefixes of a cell's form fields: whose score to adopt, or other points, and the reason."""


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

    @cached_property
    def entered_scores(self) -> tuple[SheetLine, ...]:
        return tuple(one for one in (self.own, self.cross, self.final) if one is not None)

    @property
    def latest_score(self) -> SheetLine | None:
        return self.entered_scores[-1] if self.entered_scores else None

    @cached_property
    def has_differing_scores(self) -> bool:
        return len({one.points for one in self.entered_scores}) > 1


@dataclass(frozen=True)
class CriterionRow:
    criterion: Criterion
    cells: tuple[ScoreCell, ...]

    @property
    def has_differing_scores(self) -> bool:
        return any(one.has_differing_scores for one in self.cells)


@dataclass(frozen=True)
class ScoreGrid:
    """All scores of a round, with the units ordered by rank."""

    units: tuple[ScoreLine, ...]
    places: Mapping[str, int]
    rows: tuple[CriterionRow, ...]

    @property
    def rows_by_group(self) -> list[tuple[str, list[CriterionRow]]]:
        return [(name, [*rows]) for name, rows in groupby(self.rows, lambda row: row.criterion.group)]

    @property
    def cells_by_key(self) -> dict[str, ScoreCell]:
        return {cell.form_key: cell for row in self.rows for cell in row.cells}

    def list_unit_cells(self, line: ScoreLine) -> list[ScoreCell]:
        return [row.cells[self.units.index(line)] for row in self.rows]

    @property
    def differing_cells(self) -> list[ScoreCell]:
        found = (cell for cell in self.cells_by_key.values() if cell.has_differing_scores)
        return sorted(found, key=lambda cell: self.units.index(cell.unit))


SheetLinesByUnit = Mapping[tuple[str, SheetKind], Mapping[str, SheetLine]]
"""The lines of a round's score sheets, by unit and sheet kind, then by criterion."""


def build_score_grid(ctx: PageContext, round_: BlocRound) -> ScoreGrid:
    criteria = round_.table.criteria if round_.table else (_build_single_total_criterion(ctx, round_),)
    sheets, ranks_by_unit = _load_sheet_lines(ctx, round_), compute_unit_ranks(round_.scores)
    units = sorted(round_.scores, key=lambda line: ranks_by_unit.get(line.unit_id, len(round_.scores)))

    def build_cell(line: ScoreLine, criterion: Criterion) -> ScoreCell:
        found = (sheets.get((line.unit_id, kind), {}).get(criterion.code) for kind in SheetKind)
        return ScoreCell(line, criterion, *found)

    rows = (CriterionRow(one, tuple(build_cell(line, one) for line in units)) for one in criteria)
    return ScoreGrid(tuple(units), ranks_by_unit, tuple(rows))


def _build_single_total_criterion(ctx: PageContext, round_: BlocRound) -> Criterion:
    rulebook = rounds.find_case_rulebook(ctx, round_)
    maximum = Decimal(rulebook.get_score_maximum(round_.bloc_id)) if rulebook else Decimal(0)
    return Criterion(TOTAL_CRITERION_CODE, ctx.say("page.scores.one_total"), maximum=maximum)


def _load_sheet_lines(ctx: PageContext, round_: BlocRound) -> SheetLinesByUnit:
    if round_.table is None:
        return {
            (line.unit_id, kind): {TOTAL_CRITERION_CODE: SheetLine(TOTAL_CRITERION_CODE, score, reason)}
            for line in round_.scores
            for kind, score, reason in (
                (SheetKind.SELF, line.self_score, ""),
                (SheetKind.CROSS, line.cross_score, line.cross_reason),
                (SheetKind.FINAL, line.final_score, line.final_reason),
            )
            if score is not None
        }
    score_sheets = ctx.queries_as_of_day.get_score_sheets_by_hash(round_).values()
    return {(one.unit_id, one.kind): {line.code: line for line in one.lines} for one in score_sheets}


@router.get("/scores")
def show_score_grid(round_id: str, ctx: SignedInAsOfDay, wall: str = "") -> Response:
    """Show the score grid; ``wall`` selects the auto-refreshing projector view."""
    if not wall:
        return _render_score_grid(ctx, round_id)
    round_ = ctx.get_visible_round(round_id)
    return ctx.render_page(
        "round/wall.html", round=round_, grid=build_score_grid(ctx, round_), refresh=PROJECTOR_REFRESH_SECONDS
    )


PROJECTOR_REFRESH_SECONDS = 15


def _render_score_grid(ctx: PageContext, round_id: str) -> Response:
    round_ = ctx.get_visible_round(round_id)
    grid, head = build_score_grid(ctx, round_), rounds.build_round_header_variables(ctx, round_)
    rulebook, corrects = rounds.find_case_rulebook(ctx, round_), round_.stage is not RoundStage.SCORING
    is_adopter = RoundAct.ADOPT_SCORES in head["acts"] and may_adopt_scores(round_, list_round_nominations(ctx, round_))
    awaited = 0 if corrects else count_scores_awaited(round_, ctx.now)
    # While scores are awaited, and once they are adopted, only whoever asks for the form gets it.
    is_asked_for = bool({"missing", "correct"} & {*ctx.query_params}) or ctx.request.method == "POST"
    may_adopt = is_adopter and (is_asked_for or not (awaited or corrects))
    return ctx.render_page(
        "round/scores.html",
        **head,
        grid=grid,
        rulebook=rulebook,
        awards_of_leaders=list_top_rank_awards(ctx, round_),
        may_adopt=may_adopt,
        corrects=is_adopter and corrects,
        raised=[] if corrects else [line for line in round_.scores if line.is_raised_since_check],
        scores_awaited=awaited,
        adoption_notes=[*rounds.list_adoption_notes(ctx, round_)] if is_adopter else [],
        places=_list_cells_to_decide(round_, grid, ctx.submitted_form) if may_adopt else grid.differing_cells,
    )


def _list_cells_to_decide(round_: BlocRound, grid: ScoreGrid, form: Form) -> list[ScoreCell]:
    """List the score cells for the adoption form: those whose scores differ, and those that the user added.

    When the scores of a round without a score table are being corrected, list all cells.
    """
    if round_.stage is not RoundStage.SCORING and round_.table is None:
        return [*grid.cells_by_key.values()]
    keys = (*form.get_fields_with_prefix(PICK), form.get_text("more"))
    cells, listed = grid.cells_by_key, grid.differing_cells
    return [*listed, *(cells[key] for key in dict.fromkeys(keys) if key in cells and cells[key] not in listed)]


@router.get("/adoption")
@router.get("/sheet-adoption")
@router.get("/places")
def redirect_to_scores(round_id: str, ctx: SignedIn) -> Response:
    """Redirect former URLs to the form that adopts the scores."""
    return ctx.redirect_with_receipt(f"/rounds/{round_id}/scores#decide")


@router.post("/places")
async def add_cell_to_adoption_form(round_id: str, ctx: SignedIn) -> Response:
    async with ctx.request.form(max_fields=MOST_FIELDS) as fields:
        ctx.refusal = RedisplayedForm("", Form(fields), 200)
        return await run_in_threadpool(_render_score_grid, ctx, round_id)


@router.post("/adoption")
@form_route(_render_score_grid, "/rounds/{round_id}")
async def adopt_scores(round_id: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    round_ = await run_in_threadpool(ctx.get_visible_round, round_id)
    grid = await run_in_threadpool(build_score_grid, ctx, round_)
    changes, remark = list(_parse_score_changes(form, grid)), form.get_text("remark")
    # The form says what it was for, so that a first adoption which is sent again stays the same request.
    corrects = bool(form.get_text("corrects"))
    needs_reason = corrects or any(line.is_raised_since_check for line in round_.scores)
    reason = form.require_text("reason") if needs_reason else ""
    lines = [line for line in round_.scores if not corrects or any(unit == line.unit_id for unit, _ in changes)]
    request = (
        AdoptSheets(
            ctx.actor,
            form.parse_whole_number("table_version"),
            _build_final_sheets(lines, changes),
            remark,
            reason=reason,
        )
        if round_.table
        else AdoptScores(ctx.actor, _build_final_totals(lines, changes), remark, reason=reason)
    )
    return await ctx.container.acts.perform_act(round_id, form.idempotency_key, request)


def _parse_score_changes(form: Form, grid: ScoreGrid) -> Iterator[tuple[str, SheetLine]]:
    """Yield unit id and sheet line for each cell that the form changes. Raises FormError."""
    cells, reasons = grid.cells_by_key, form.get_fields_with_prefix(REASON)
    for key, pick in form.get_fields_with_prefix(PICK).items():
        cell = cells.get(key)
        if cell is None or pick == "none":
            continue
        picked = {"own": cell.own, "cross": cell.cross, "final": cell.final}.get(pick)
        label = cell.criterion.code or cell.unit.unit_name
        points = picked.points if picked else parse_criterion_points(form.get_text(POINTS + key), label)
        standing = cell.final if form.get_text("corrects") else cell.cross or cell.own
        if standing is None or points != standing.points:
            line = SheetLine(cell.criterion.code, points, reasons.get(key, ""))
            yield cell.unit.unit_id, line


ScoreChanges = Sequence[tuple[str, SheetLine]]


def _build_final_sheets(lines: Sequence[ScoreLine], changes: ScoreChanges) -> tuple[FinalSheet, ...]:
    """Build each unit's final sheet from the changes; a unit that submitted no sheet gets no score."""
    return tuple(
        FinalSheet(line.unit_id, tuple(one for unit, one in changes if unit == line.unit_id))
        for line in lines
        if line.self_sheet is not None
    )


def _build_final_totals(lines: Sequence[ScoreLine], changes: ScoreChanges) -> tuple[FinalScore, ...]:
    latest = {line.unit_id: FinalScore(line.unit_id, line.latest) for line in lines if line.latest is not None}
    changed = {unit: FinalScore(unit, one.points, one.reason) for unit, one in changes}
    return tuple((latest | changed).values())


# --- cross-check assignments ---


@router.get("/checks")
def show_cross_check_assignments(round_id: str, ctx: SignedIn) -> Response:
    round_ = ctx.get_visible_round(round_id)
    head = rounds.build_round_header_variables(ctx, round_)
    return ctx.render_page(
        "round/checks.html",
        **head,
        checks=suggest_cross_checkers(round_),
        assigning=RoundAct.ASSIGN_CHECKS in head["acts"],
    )


@router.post("/checks")
@form_route(show_cross_check_assignments, "/rounds/{round_id}/checks")
async def assign_cross_checks(round_id: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    """Assign the cross-checks. A unit with no checker chosen may be checked by any other."""
    chosen = form.get_fields_with_prefix("checker:")
    checks = tuple(Check(unit_id, by) for unit_id, by in chosen.items() if by)
    return await ctx.container.acts.perform_act(round_id, form.idempotency_key, AssignChecks(ctx.actor, checks))
