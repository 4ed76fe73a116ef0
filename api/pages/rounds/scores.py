"""The score grid of a round (criteria by units), and the conference's adoption of scores.

If the bloc has no score table, each unit has one total and the grid has one row.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal
from functools import cached_property
from itertools import groupby

from starlette.concurrency import run_in_threadpool
from starlette.responses import Response

from api.pages.base.context import AnyDay, PageContext, SignedIn
from api.pages.base.form_handling import form_route
from api.pages.base.forms import AnyReceipt, Form, Refusal, parse_criterion_points
from api.pages.rounds import rounds
from api.web.middleware.body_limit import MOST_FIELDS
from api.web.routing import page_router
from suyton.domain.round.bloc_round import BlocRound, RoundAct
from suyton.domain.round.requests import AdoptScores, AssignChecks, proposed_checks
from suyton.domain.round.score_table import (
    Check,
    Criterion,
    FinalScore,
    FinalSheet,
    ScoreLine,
    SheetKind,
    SheetLine,
    ranks,
)
from suyton.domain.round.scores import TOTAL
from suyton.domain.round.sheets import AdoptSheets

router = page_router("/rounds/{round_id}")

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
    def key(self) -> str:
        """The cell's key in form field names."""
        return f"{self.unit.unit_id}:{self.criterion.code}"

    @cached_property
    def given(self) -> tuple[SheetLine, ...]:
        return tuple(one for one in (self.own, self.cross, self.final) if one is not None)

    @property
    def latest(self) -> SheetLine | None:
        return self.given[-1] if self.given else None

    @cached_property
    def is_changed(self) -> bool:
        return len({one.points for one in self.given}) > 1


@dataclass(frozen=True)
class UnitScores:
    criterion: Criterion
    cells: tuple[ScoreCell, ...]

    @property
    def is_changed(self) -> bool:
        return any(one.is_changed for one in self.cells)


@dataclass(frozen=True)
class Grid:
    """All scores of a round, with the units ordered by rank."""

    units: tuple[ScoreLine, ...]
    places: Mapping[str, int]
    rows: tuple[UnitScores, ...]

    @property
    def groups(self) -> list[tuple[str, list[UnitScores]]]:
        """The criteria as the table groups them."""
        return [(name, [*rows]) for name, rows in groupby(self.rows, lambda row: row.criterion.group)]

    @property
    def cells(self) -> dict[str, ScoreCell]:
        return {cell.key: cell for row in self.rows for cell in row.cells}

    def of_unit(self, line: ScoreLine) -> list[ScoreCell]:
        return [row.cells[self.units.index(line)] for row in self.rows]

    @property
    def changed(self) -> list[ScoreCell]:
        """The cells whose scores differ, ordered by unit."""
        found = (cell for cell in self.cells.values() if cell.is_changed)
        return sorted(found, key=lambda cell: self.units.index(cell.unit))


Sheets = Mapping[tuple[str, SheetKind], Mapping[str, SheetLine]]
"""The lines of a round's score sheets, by unit and sheet kind, then by criterion."""


def build_score_grid(ctx: PageContext, round_: BlocRound) -> Grid:
    """Build a round's grid, whether it scores by a table or by one total."""
    criteria = round_.table.criteria if round_.table else (_total(ctx, round_),)
    sheets, places = _sheets(ctx, round_), ranks(round_.scores)
    units = sorted(round_.scores, key=lambda line: places.get(line.unit_id, len(round_.scores)))

    def cell(line: ScoreLine, criterion: Criterion) -> ScoreCell:
        found = (sheets.get((line.unit_id, kind), {}).get(criterion.code) for kind in SheetKind)
        return ScoreCell(line, criterion, *found)

    rows = (UnitScores(one, tuple(cell(line, one) for line in units)) for one in criteria)
    return Grid(tuple(units), places, tuple(rows))


def _total(ctx: PageContext, round_: BlocRound) -> Criterion:
    rulebook = rounds.rulebook_of(ctx, round_)
    most = Decimal(rulebook.score_maximum.value) if rulebook else Decimal(0)
    return Criterion(TOTAL, ctx.say("page.scores.one_total"), maximum=most)


def _sheets(ctx: PageContext, round_: BlocRound) -> Sheets:
    if round_.table is None:
        return {
            (line.unit_id, kind): {TOTAL: SheetLine(TOTAL, score, reason)}
            for line in round_.scores
            for kind, score, reason in (
                (SheetKind.SELF, line.self_score, ""),
                (SheetKind.CROSS, line.cross_score, line.cross_reason),
                (SheetKind.FINAL, line.final_score, line.final_reason),
            )
            if score is not None
        }
    every = ctx.records.score_sheets(round_).values()
    return {(one.unit_id, one.kind): {line.code: line for line in one.lines} for one in every}


@router.get("/scores")
def show_score_grid(round_id: str, ctx: AnyDay, wall: str = "") -> Response:
    """Show the score grid; ``wall`` selects the auto-refreshing projector view."""
    if not wall:
        return _render_score_grid(ctx, round_id)
    round_ = ctx.find_round(round_id)
    return ctx.page("round/wall.html", round=round_, grid=build_score_grid(ctx, round_), refresh=WALL_SECONDS)


WALL_SECONDS = 15


def _render_score_grid(ctx: PageContext, round_id: str) -> Response:
    round_ = ctx.find_round(round_id)
    grid, head = build_score_grid(ctx, round_), rounds.build_round_header(ctx, round_)
    may_adopt = RoundAct.ADOPT_SCORES in head["acts"]
    return ctx.page(
        "round/scores.html",
        **head,
        grid=grid,
        rulebook=rounds.rulebook_of(ctx, round_),
        may_adopt=may_adopt,
        places=_list_cells_to_decide(grid, ctx.sent) if may_adopt else grid.changed,
    )


def _list_cells_to_decide(grid: Grid, form: Form) -> list[ScoreCell]:
    """List the cells to decide: those whose scores differ, and those added in the form."""
    keys = (*form.starting(PICK), form.text("more"))
    cells, listed = grid.cells, grid.changed
    return [*listed, *(cells[key] for key in dict.fromkeys(keys) if key in cells and cells[key] not in listed)]


@router.get("/adoption")
@router.get("/sheet-adoption")
@router.get("/places")
def redirect_to_scores(round_id: str, ctx: SignedIn) -> Response:
    """Redirect former URLs to the adoption form."""
    return ctx.go_on(f"/rounds/{round_id}/scores#decide")


@router.post("/places")
async def settle_another_place(round_id: str, ctx: SignedIn) -> Response:
    """Add a cell to the adoption form, keeping what was typed."""
    async with ctx.request.form(max_fields=MOST_FIELDS) as fields:
        ctx.refusal = Refusal("", Form(fields), 200)
        return await run_in_threadpool(_render_score_grid, ctx, round_id)


@router.post("/adoption")
@form_route(_render_score_grid, "/rounds/{round_id}")
async def adopt_scores(round_id: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    """Adopt the scores, with the conference's changes."""
    round_ = await run_in_threadpool(ctx.find_round, round_id)
    grid = await run_in_threadpool(build_score_grid, ctx, round_)
    changes, remark = list(_changes(form, grid)), form.text("remark")
    request = (
        AdoptSheets(ctx.actor, form.whole("table_version"), _sheets_adopted(round_, changes), remark)
        if round_.table
        else AdoptScores(ctx.actor, _totals_adopted(round_, changes), remark)
    )
    return await ctx.container.acts.do(round_id, form.key, request)


def _changes(form: Form, grid: Grid) -> Iterator[tuple[str, SheetLine]]:
    """Yield unit id and sheet line for each cell that the form changes. Raises FormError."""
    cells, reasons = grid.cells, form.starting(REASON)
    for key, pick in form.starting(PICK).items():
        cell = cells.get(key)
        if cell is None:
            continue
        standing = {"own": cell.own, "cross": cell.cross}.get(pick)
        place = cell.criterion.code or cell.unit.unit_name
        points = standing.points if standing else parse_criterion_points(form.text(POINTS + key), place)
        if cell.latest is None or points != cell.latest.points:
            line = SheetLine(cell.criterion.code, points, reasons.get(key, ""))
            yield cell.unit.unit_id, line


Changes = Sequence[tuple[str, SheetLine]]


def _sheets_adopted(round_: BlocRound, changes: Changes) -> tuple[FinalSheet, ...]:
    """Build the final sheets. A unit that submitted no sheet remains without a score."""
    return tuple(
        FinalSheet(line.unit_id, tuple(one for unit, one in changes if unit == line.unit_id))
        for line in round_.scores
        if line.self_sheet is not None
    )


def _totals_adopted(round_: BlocRound, changes: Changes) -> tuple[FinalScore, ...]:
    stands = {line.unit_id: FinalScore(line.unit_id, line.latest) for line in round_.scores if line.latest is not None}
    changed = {unit: FinalScore(unit, one.points, one.reason) for unit, one in changes}
    return tuple((stands | changed).values())


# --- cross-check assignments ---


@router.get("/checks")
def show_checks(round_id: str, ctx: SignedIn) -> Response:
    """Show which unit cross-checks which, with a suggested assignment for the leader."""
    round_ = ctx.find_round(round_id)
    head = rounds.build_round_header(ctx, round_)
    return ctx.page(
        "round/checks.html", **head, checks=proposed_checks(round_), assigning=RoundAct.ASSIGN_CHECKS in head["acts"]
    )


@router.post("/checks")
@form_route(show_checks, "/rounds/{round_id}/checks")
async def assign_checks(round_id: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    """Assign the cross-checks. A unit with no checker chosen may be checked by any other."""
    chosen = form.starting("checker:")
    given = tuple(Check(unit_id, by) for unit_id, by in chosen.items() if by)
    return await ctx.container.acts.do(round_id, form.key, AssignChecks(ctx.actor, given))
