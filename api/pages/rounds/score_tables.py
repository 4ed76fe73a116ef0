"""The row-by-row editor of a bloc's score table, prefilled from an earlier year."""

from collections import Counter
from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import astuple, replace
from decimal import Decimal

from starlette.concurrency import run_in_threadpool
from starlette.datastructures import FormData
from starlette.responses import JSONResponse, Response

from api.pages.base.context import PageContext, SignedIn
from api.pages.base.form_handling import form_route
from api.pages.base.forms import (
    PASTED,
    AnyReceipt,
    Form,
    FormError,
    Refusal,
    parse_count,
    parse_criterion_points,
    parse_score,
)
from api.pages.rounds import rounds
from api.services.imports.import_steps import describe_skipped_rows
from api.services.visibility import may_read_round
from api.web.middleware.body_limit import MOST_FIELDS, takes_files
from api.web.routing import page_router
from suyton.adapters.spreadsheets.cells import FileUnusable
from suyton.adapters.spreadsheets.criteria_lists import (
    CriteriaList,
    SkippedRow,
    TypedCriterion,
    read_criteria,
    read_pasted,
)
from suyton.domain.round.bloc_round import BlocRound, RoundAct
from suyton.domain.round.score_table import Criterion, CriterionKind, ScoreTable
from suyton.domain.round.sheets import AdoptScoreTable
from suyton.wording import LANGUAGES

_MARKED = frozenset({"x", "có", "yes"})
"""Cell values which mean that the criterion requires evidence."""

Kinds = dict[str, CriterionKind]


def read_criterion(row: TypedCriterion, kinds: Kinds) -> Criterion:
    """Parse a typed criterion. Raises FormError if it is invalid."""
    if not row.name or row.kind.lower() not in kinds:
        given = " | ".join(cell for cell in astuple(row) if cell)
        raise FormError("criterion_unreadable", given=given)
    maximum = parse_criterion_points(row.maximum, row.code or row.name)
    kind, needs_proof = kinds[row.kind.lower()], row.evidence.lower() in _MARKED
    return Criterion(row.code, row.name, row.group, maximum, kind, needs_proof)


def check_codes(criteria: Sequence[Criterion]) -> None:
    """Raise FormError, naming the rows, if criteria share a code."""
    for code, times in Counter(one.code for one in criteria).items():
        if code and times > 1:
            rows = (str(nth) for nth, one in enumerate(criteria, start=1) if one.code == code)
            raise FormError("code_twice", code=code, rows=", ".join(rows))


def kinds_by_name(labels: Iterable[tuple[str, str]]) -> Kinds:
    """Index the kinds of criterion by code and label, such as ``bonus`` and ``Điểm thưởng``."""
    known = {kind.value: kind for kind in CriterionKind}
    return known | {label.lower(): CriterionKind(code) for code, label in labels}


def typed_rows(form: Form) -> list[TypedCriterion]:
    """Read the editor's rows, skipping blank ones."""
    numbers = sorted(one for one in map(parse_count, form.starting("name:")) if one is not None)
    names = TypedCriterion.__dataclass_fields__
    rows = [
        TypedCriterion(*(form.text(f"{name}:{number}") for name in names)) for number in numbers
    ]
    return [row for row in rows if not row.is_blank]


def read_rows(ctx: PageContext, form: Form) -> CriteriaList:
    """Read the uploaded file if there is one, else the editor's rows and then pasted rows.

    Raises FormError.
    """
    try:
        for _, upload in form.uploads:
            return read_criteria(upload.file)
        pasted = read_pasted("".join(form.many(PASTED)))
    except FileUnusable as error:
        cause = ctx.say(f"cell_fault.{error.code}", **error.facts)
        raise FormError("table_unreadable", cause=cause) from None
    return replace(pasted, rows=(*typed_rows(form), *pasted.rows))


def rows_of(table: ScoreTable | None) -> list[TypedCriterion]:
    """Convert a score table into editor rows."""
    return [
        TypedCriterion(
            one.code,
            one.group,
            one.name,
            f"{one.maximum.normalize():f}",
            one.kind.value,
            "x" * one.evidence,
        )
        for one in (table.criteria if table else ())
    ]


def move_row(rows: Sequence[TypedCriterion], how: str, place: int) -> list[TypedCriterion]:
    """Apply a row button (remove, below, up or down), and return the new rows."""
    rows = list(rows)
    if not 0 <= place < len(rows):
        return rows
    if how == "remove":
        del rows[place]
    elif how == "below":
        rows.insert(place + 1, TypedCriterion(group=rows[place].group))
    elif how in {"up", "down"}:
        rows.insert(max(0, place + (1 if how == "down" else -1)), rows.pop(place))
    return rows


router = page_router("/rounds/{round_id}/score-table")


@router.get("")
def show_score_table(round_id: str, ctx: SignedIn) -> Response:
    """Show the current score table, editable for users who may adopt another."""
    return render_table(ctx, round_id)


def render_table(
    ctx: PageContext,
    round_id: str,
    rows: Sequence[TypedCriterion] = (),
    passed: Sequence[SkippedRow] = (),
) -> Response:
    """Render the editor with ``rows``, else with this year's table or an earlier one."""
    round_ = ctx.find_round(round_id)
    head = rounds.build_round_header(ctx, round_)
    earlier = _of_an_earlier_year(ctx, round_)
    begun = rows_of(round_.table or (earlier.table if earlier else None))
    if ctx.refusal and not rows:
        begun = typed_rows(ctx.sent)
    return ctx.page(
        "round/score_table.html",
        **head,
        table=round_.table,
        rows=[*(rows or begun), TypedCriterion()],
        total=_total(ctx, rows or begun),
        most=rulebook.score_maximum.value if (rulebook := rounds.rulebook_of(ctx, round_)) else "",
        earlier=earlier,
        may_review=earlier and may_read_round(ctx.visibility, earlier),
        passed=[*describe_skipped_rows(ctx, passed)],
        kinds=ctx.worded("criterion_kind", CriterionKind),
        adopting=RoundAct.ADOPT_SCORE_TABLE in head["acts"],
        voided=any(line.self_score is not None for line in round_.scores),
    )


def _total(ctx: PageContext, rows: Iterable[TypedCriterion]) -> Decimal:
    """Add up the maxima of the valid rows, excluding bonuses."""
    criteria, kinds = [], _kinds(ctx)
    for row in rows:
        with suppress(FormError):
            criteria.append(read_criterion(row, kinds))
    return ScoreTable(tuple(criteria)).total_maximum


@router.post("/sum")
async def sum_score_table(round_id: str, ctx: SignedIn) -> Response:
    """Return the total of the typed maxima as JSON, without saving anything."""
    async with ctx.request.form(max_fields=MOST_FIELDS) as fields:
        total = await run_in_threadpool(lambda: _total(ctx, typed_rows(Form(fields))))
        return JSONResponse({"total": ctx.number(total), "faults": {}})


def _of_an_earlier_year(ctx: PageContext, round_: BlocRound) -> BlocRound | None:
    """Return the bloc's latest earlier round that has a score table."""
    every = ctx.container.records.rounds(bloc_id=round_.bloc_id).items
    before = [one for one in every if one.year < round_.year and one.table is not None]
    return max(before, key=lambda one: one.year, default=None)


@router.get("/rows")
def redirect_to_score_table(round_id: str, ctx: SignedIn) -> Response:
    """Redirect a GET of the editor's form URL to the score table."""
    return ctx.go_on(f"/rounds/{round_id}/score-table")


@router.post("/rows")
@takes_files
async def change_rows(round_id: str, ctx: SignedIn) -> Response:
    """Add, remove or move a row, or load rows from a file, without saving anything."""
    async with ctx.request.form() as fields:
        return await run_in_threadpool(_change_rows, ctx, round_id, Form(fields))


def _change_rows(ctx: PageContext, round_id: str, form: Form) -> Response:
    how, _, index = form.text("row").partition(":")
    place = parse_count(index)
    try:
        read = read_rows(ctx, form)
    except FormError as error:
        ctx.refusal = Refusal(ctx.format_form_error(error), form, 422)
        return render_table(ctx, round_id)
    rows = move_row(read.rows, how, -1 if place is None else place)
    # The pasted text has become rows, and must not be added again.
    others = [(name, value) for name, value in form.fields.multi_items() if name != PASTED]
    ctx.refusal = Refusal("", Form(FormData(others)), 200)
    return render_table(ctx, round_id, rows, read.passed)


@router.post("")
@form_route(render_table, "/rounds/{round_id}/score-table")
async def adopt_typed_table(round_id: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    """Adopt the typed score table, or a new version of it."""
    if form.text("paper:criteria_list"):  # this button submits only the file's name
        raise FormError("table_unread")
    kinds = _kinds(ctx)
    read = await run_in_threadpool(read_rows, ctx, form)
    criteria = tuple(read_criterion(row, kinds) for row in read.rows)
    check_codes(criteria)
    bonus = parse_score(form.text("bonus_maximum") or "0")
    request = AdoptScoreTable(
        ctx.actor, criteria, form.whole("decimals"), bonus, form.text("reason")
    )
    return await ctx.container.acts.do(round_id, form.key, request)


def _kinds(ctx: PageContext) -> Kinds:
    """Index the kinds of criterion by their labels in every language, for pasted tables."""
    say = ctx.container.wording.term
    return kinds_by_name(
        (kind.value, say(language, "criterion_kind", kind.value))
        for kind in CriterionKind
        for language in LANGUAGES
    )
