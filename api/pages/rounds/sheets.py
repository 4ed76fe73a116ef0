"""A unit's score sheet: filled in by the unit and checked by another, online or as a file."""

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from decimal import Decimal

from starlette.concurrency import run_in_threadpool
from starlette.responses import JSONResponse, Response

from api.pages.base.context import PageContext, SignedIn
from api.pages.base.form_handling import form_route, store_files
from api.pages.base.forms import AnyReceipt, Form, FormError, FormErrors, Refusal, parse_criterion_points
from api.pages.base.grouping import group_by
from api.pages.rounds import rounds
from api.pages.rounds.scores import POINTS, REASON, ScoreCell, build_score_grid
from api.services.queries.finding_text import format_cell_errors
from api.web import files as web_files
from api.web.exemplars import list_earned_proofs
from api.web.middleware.body_limit import MOST_FIELDS, takes_files
from api.web.routing import page_router
from suyton.adapters.spreadsheets import sheet_reading
from suyton.domain import errors
from suyton.domain.documents import DocumentReference
from suyton.domain.round import score_table
from suyton.domain.round.bloc_round import BlocRound, RoundAct
from suyton.domain.round.score_table import ZERO, ScoreLine, ScoreTable, SheetLine
from suyton.domain.round.scores import may_check, table_of
from suyton.domain.round.sheets import CrossCheckSheet, SubmitSelfSheet

files_router = page_router("/rounds/{round_id}/sheets/{unit_id}")


@files_router.get("/file")
def download_sheet(round_id: str, unit_id: str, ctx: SignedIn) -> Response:
    """Download the unit's sheet as a spreadsheet, with its current points."""
    round_ = ctx.find_round(round_id)
    sheet = web_files.sheet_to_fill(ctx.container.records, round_, unit_id)
    return web_files.download(sheet, ctx.container.wording, ctx.language)


@files_router.post("/reading")
@takes_files
async def read_sheet_file(round_id: str, unit_id: str, ctx: SignedIn) -> Response:
    """Prefill the form from an uploaded sheet. If the file has errors, only list them."""
    async with ctx.request.form() as fields:
        return await run_in_threadpool(_show_file, ctx, round_id, unit_id, Form(fields))


def _show_file(ctx: PageContext, round_id: str, unit_id: str, form: Form) -> Response:
    found = NOTHING_READ
    try:
        form.check(ctx.csrf)
        upload = form.required_file("file")
        sheet = web_files.sheet_to_fill(ctx.container.records, ctx.find_round(round_id), unit_id)
        found = ReadFile(sheet_reading.read_sheet(upload.file, sheet))
    except FormError as error:
        ctx.refusal = Refusal(ctx.format_form_error(error), form, 422)
    except errors.SheetFileFaulty as faulty:
        messages = format_cell_errors(ctx.container.wording, ctx.language, faulty.facts["cells"])
        found = ReadFile(faults=tuple(messages))
        sentence = ctx.say("page.sheet.file_refused", count=faulty.facts["count"])
        ctx.refusal = Refusal(sentence, form, 422)
    return sheet_page(ctx, round_id, unit_id, found)


router = page_router("/rounds/{round_id}")

EVIDENCE = "evidence:"


@dataclass(frozen=True)
class ReadFile:
    """The result of parsing an uploaded sheet: its lines, or all its errors."""

    lines: tuple[SheetLine, ...] = ()
    faults: tuple[str, ...] = ()


NOTHING_READ = ReadFile()


@router.get("/sheets/{unit_id}")
def show_sheet(round_id: str, unit_id: str, ctx: SignedIn) -> Response:
    """Show a unit's sheet, editable for users who may fill it in or check it."""
    return sheet_page(ctx, round_id, unit_id)


def sheet_page(ctx: PageContext, round_id: str, unit_id: str, read: ReadFile = NOTHING_READ) -> Response:
    """Render a unit's sheet; ``read`` prefills the form from a file."""
    round_, refusal = ctx.find_round(round_id), ctx.refusal
    line, table = round_.line(unit_id), table_of(round_)
    own = rounds.own_units(ctx, round_)
    cells = build_score_grid(ctx, round_).of_unit(line)
    unsent = parse_sheet_form(ctx, refusal.form, round_, unit_id).lines if refusal else read.lines
    following = next((one for one in _list_to_check(round_, own) if one != unit_id), "")
    return ctx.page(
        "round/sheet.html",
        round=round_,
        table=table,
        line=line,
        cells=cells,
        start=_initial_sheet_lines(cells, read.lines),
        kept=_list_kept_evidence(cells, read.lines, refusal),
        read=read,
        earned=_offer_earned(ctx, round_, unit_id) if unit_id in own else (),
        unsent_total=_add_up(table, unsent) if unsent else None,
        onward=f"/rounds/{round_.id}/sheets/{following}" if following else "",
        filling=unit_id in own and RoundAct.SUBMIT_SELF_SCORE in rounds.open_acts(ctx, round_, unit_id),
        checking=[
            unit for unit in rounds.checkers(ctx, round_, own) if may_check(line, unit) and line.self_sheet is not None
        ],
    )


def _offer_earned(ctx: PageContext, round_: BlocRound, unit_id: str) -> list[tuple[str, DocumentReference]]:
    """List the unit's results with exemplary models, as evidence for criteria that reward them."""
    return [
        (title, replace(proof, kind=EVIDENCE + criterion.code))
        for criterion in table_of(round_).criteria
        if criterion.rewards_uptakes
        for title, proof in list_earned_proofs(ctx.container, unit_id, round_.chain)
    ]


def _list_to_check(round_: BlocRound, own: Collection[str]) -> list[str]:
    """List the units whose sheets the ``own`` units have yet to check."""
    return [line.unit_id for line in round_.scores if line.checker in own and line.is_to_check]


def _initial_sheet_lines(cells: Iterable[ScoreCell], read: Iterable[SheetLine]) -> dict[str, SheetLine]:
    """Return the form's initial lines: the submitted self-score, overridden by a file's lines."""
    own = {cell.criterion.code: cell.own for cell in cells if cell.own}
    return own | {line.code: line for line in read}


def _list_kept_evidence(
    cells: Iterable[ScoreCell], read: Iterable[SheetLine], refusal: Refusal | None
) -> tuple[DocumentReference, ...]:
    """List the evidence that is already stored, each paper marked with its criterion."""
    if refusal is not None and refusal.form.act == "submit_self_sheet":
        return refusal.papers
    return tuple(
        replace(paper, kind=EVIDENCE + code)
        for code, line in _initial_sheet_lines(cells, read).items()
        for paper in line.evidence
    )


@dataclass(frozen=True)
class TypedSheet:
    """A parsed sheet form: its readable lines and all its errors."""

    lines: tuple[SheetLine, ...]
    faults: tuple[FormError, ...]

    def whole(self) -> tuple[SheetLine, ...]:
        """Return the lines, or raise FormErrors if there are errors."""
        if self.faults:
            raise FormErrors(self.faults)
        return self.lines


def parse_sheet_form(
    ctx: PageContext, form: Form, round_: BlocRound, unit_id: str, papers: Iterable[DocumentReference] = ()
) -> TypedSheet:
    """Parse and validate the sheet form, skipping blank criteria."""
    table, reasons = table_of(round_), form.starting(REASON)
    evidence = group_by(papers, lambda one: one.kind.removeprefix(EVIDENCE))
    lines, faults = [], []
    for code, typed in form.starting(POINTS).items():
        if not typed:
            continue
        try:
            points = parse_criterion_points(typed, code, POINTS + code)
            lines.append(SheetLine(code, points, reasons.get(code, ""), evidence.get(code, ())))
        except FormError as exc:
            faults.append(exc)
    unread = {one.field for one in faults}
    found = (
        _to_criterion_error(ctx, error) for error in _validate_sheet_lines(table, lines, form, round_.line(unit_id))
    )
    faults += [one for one in found if one.field not in unread]
    places = {one.code: place for place, one in enumerate(table.criteria)}
    faults.sort(key=lambda one: places.get(one.facts["criterion"], -1))
    return TypedSheet(tuple(lines), tuple(faults))


def _validate_sheet_lines(
    table: ScoreTable, lines: Sequence[SheetLine], form: Form, unit: ScoreLine
) -> Iterator[errors.DomainError]:
    """Validate the lines against the table, unless the form is for another version of it."""
    if form.text("table_version") != str(table.version):
        return
    wrong = list(score_table.faults(table, lines))
    yield from wrong
    if form.act == "submit_self_sheet":
        yield from score_table.find_missing_evidence(table, lines)
    elif not wrong and unit.self_sheet is not None:
        settled = score_table.complete_sheet(table, lines)
        yield from score_table.find_unexplained(table, unit.self_sheet.points, settled, unit.unit_name)


def _to_criterion_error(ctx: PageContext, error: errors.DomainError) -> FormError:
    """Convert a refusal into a field error at its criterion."""
    where: dict[type[errors.DomainError], str] = {
        errors.EvidenceMissing: f"paper:{EVIDENCE}",
        errors.CriterionUnexplained: REASON,
    }
    criterion = error.facts["criterion"]
    field = where.get(type(error), POINTS) + criterion
    return FormError("of_criterion", field, criterion=criterion, said=ctx.refused(error))


@router.post("/sheets/{unit_id}/sum")
async def sum_typed_sheet(round_id: str, unit_id: str, ctx: SignedIn) -> Response:
    """Return the typed sheet's total and errors as JSON, without submitting it."""
    async with ctx.request.form(max_fields=MOST_FIELDS) as fields:
        return await run_in_threadpool(_reckon_total, ctx, round_id, unit_id, Form(fields))


def _add_up(table: ScoreTable, lines: Iterable[SheetLine]) -> Decimal:
    points = {line.code: line.points for line in lines}
    return score_table.total(table, [points.get(one.code, ZERO) for one in table.criteria])


def _reckon_total(ctx: PageContext, round_id: str, unit_id: str, form: Form) -> Response:
    round_ = ctx.find_round(round_id)
    table, typed = table_of(round_), parse_sheet_form(ctx, form, round_, unit_id)
    faults = {
        one.field: ctx.format_form_error(one)
        for one in typed.faults
        if form.text(one.field.replace(REASON, POINTS, 1))  # a field that is still blank is not an error yet
    }
    return JSONResponse({"total": ctx.number(_add_up(table, typed.lines)), "faults": faults})


@router.post("/sheets/{unit_id}/self")
@takes_files
@form_route(sheet_page, "/rounds/{round_id}/sheets/{unit_id}")
async def submit_self_sheet(round_id: str, unit_id: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    """Submit a unit's self-score sheet."""
    papers = await store_files(ctx, form)
    round_ = await run_in_threadpool(ctx.find_round, round_id)
    typed = await run_in_threadpool(parse_sheet_form, ctx, form, round_, unit_id, papers)
    version, lines = form.whole("table_version"), typed.whole()
    request = SubmitSelfSheet(ctx.actor, unit_id, version, lines, form.text("remark"))
    return await ctx.container.acts.do(round_id, form.key, request)


@router.post("/sheets/{unit_id}/check")
@form_route(sheet_page, "/rounds/{round_id}/sheets/{unit_id}")
async def cross_check_sheet(round_id: str, unit_id: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    """Submit the cross-check of another unit's sheet."""
    round_ = await run_in_threadpool(ctx.find_round, round_id)
    typed = await run_in_threadpool(parse_sheet_form, ctx, form, round_, unit_id)
    version, lines = form.whole("table_version"), typed.whole()
    by_unit_id, remark = form.text("by_unit_id"), form.text("remark")
    request = CrossCheckSheet(ctx.actor, unit_id, by_unit_id, version, lines, remark)
    return await ctx.container.acts.do(round_id, form.key, request)


@router.get("/mine/{act}")
def redirect_to_own_sheet(round_id: str, act: RoundAct, ctx: SignedIn) -> Response:
    """Redirect to the sheet that the user has to fill in or check, else to the round's form."""
    round_ = ctx.find_round(round_id)
    own = rounds.own_units(ctx, round_)
    awaited = {
        RoundAct.SUBMIT_SELF_SCORE: [
            line.unit_id for line in round_.scores if line.unit_id in own and line.self_score is None
        ],
        RoundAct.CROSS_CHECK_SCORE: _list_to_check(round_, own),
    }.get(act, [])
    if round_.table is None or not awaited:
        return ctx.go_on(f"/rounds/{round_id}#{act}")
    return ctx.go_on(f"/rounds/{round_id}/sheets/{awaited[0]}")
