"""Units over time and the Chairman's assignments, with the forms that change them."""

from dataclasses import dataclass
from datetime import date, time
from functools import partial

from starlette.concurrency import run_in_threadpool
from starlette.responses import Response

from api.pages.base.context import AnyDay, PageContext, SignedIn
from api.pages.base.form_handling import form_route, store_files
from api.pages.base.formatting import Options
from api.pages.base.forms import AnyReceipt, Form, Review, read_all
from api.pages.base.reviews import check_reviewed
from api.schemas.fields import MAX_SEARCH_LENGTH
from api.services.queries.history_search import says
from api.services.visibility import may_read
from api.web.middleware.body_limit import takes_files
from api.web.routing import page_router
from suyton.adapters.persistence.nomination_queries import NominationFilter
from suyton.domain.alphabet import vietnamese_sort_key
from suyton.domain.authority import PaperAssignment, Role
from suyton.domain.decision import assignment as assigning
from suyton.domain.decision.decision import SIGNER_TASKS
from suyton.domain.procedure import Act
from suyton.domain.rules.terms import UnitKind
from suyton.domain.units.changes import (
    PROCEDURE,
    UnitStage,
    chain_of,
    own_scopes,
    scopes,
    stage_of,
)
from suyton.domain.units.kinds import guess_kind
from suyton.domain.units.organisation import BlocYear, UnitEnding, UnitHistory, UnitName
from workflows.base.ids import update_id

assignments_router = page_router("/assignments")


@assignments_router.get("")
def list_assignments(ctx: SignedIn) -> Response:
    """List all assignments, including ended ones."""
    accounts = ctx.container.database.accounts
    chairing = ctx.actor.scopes(Role.CHAIRMAN, ctx.now)
    entering = _entering(ctx)
    assignments = [
        one for province in ctx.names.provinces for one in accounts.assignments(province)
    ]
    ending = {
        one.id
        for one in assignments
        if one.province_id in chairing or (one.paper and one.province_id in entering)
    }
    return ctx.page(
        "unit/assignments.html",
        assignments=assignments,
        laid_before={
            one.signer_id: _list_drafts_awaiting(ctx, one.signer_id)
            for one in assignments
            if one.id in ending and one.is_live(ctx.now)
        },
        ending=ending,
        is_on_paper=not chairing,
        signers=_vice_chairmen(ctx, chairing or entering),
    )


def _entering(ctx: PageContext) -> tuple[str, ...]:
    """List the provinces in which the user may enter assignments made on paper."""
    entering = assigning.PROCEDURE, assigning.AssignmentAct.ENTER, assigning.AssignmentStage.NEW
    return tuple(one.id for one in ctx.list_provinces_for(*entering))


def _list_drafts_awaiting(ctx: PageContext, signer_id: str) -> list[str]:
    """List the names of the drafts that await this signer, who needs an assignment for them."""
    signer = ctx.container.database.accounts.actor(signer_id)
    tasks = ctx.container.records.tasks(signer, ctx.now)
    ids = [one.subject.partition(":")[2] for one in tasks if one.act in SIGNER_TASKS]
    return [*map(ctx.decision_name, ctx.container.records.decisions_by_id(ids).values())]


def _vice_chairmen(ctx: PageContext, chairing: tuple[str, ...]) -> Options:
    """List the vice-chairmen who can be assigned in these provinces, as ``province/account``."""
    holders = ctx.container.database.accounts.holders
    return [
        (f"{province_id}/{account.id}", account.name)
        for province_id in chairing
        if not ctx.names.provinces[province_id].merged_into
        for account, _ in holders({Role.VICE_CHAIRMAN}, province_id, ctx.now)
    ]


@assignments_router.post("")
@takes_files
@form_route(list_assignments, "/assignments")
async def assign_signer(ctx: SignedIn, form: Form) -> AnyReceipt:
    """Assign a vice-chairman to sign for the Chairman, or enter an assignment made on paper."""
    province_id, _, signer_id = form.needed("signer").partition("/")
    is_on_paper = "number" in form.fields
    has_start = bool(form.text("valid_from")) or not is_on_paper
    start = form.time("valid_from", alone=time.min) if has_start else None
    period = start, form.optional_time("valid_to")
    scans = await store_files(ctx, form) if is_on_paper else ()
    paper = None
    if is_on_paper:
        values = read_all(
            {
                "number": partial(form.needed, "number"),
                "decided_on": partial(form.day, "decided_on"),
            }
        )
        paper = PaperAssignment(**values)
    assign = ctx.container.acts.assignments.create_assignment
    return await run_in_threadpool(
        assign, ctx.actor, form.key, province_id, signer_id, period, paper, scans
    )


@assignments_router.post("/{assignment_id}/revocation")
@form_route(list_assignments, "/assignments")
def revoke_assignment(assignment_id: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    """Revoke an assignment, as the Chairman or as the office that entered it."""
    act = Act(update_id(ctx.actor.account_id, form.key), ctx.actor, ctx.now, form.text("reason"))
    from_start = bool(form.text("from_start"))
    return ctx.container.database.accounts.revoke_assignment(
        assignment_id, act, from_start=from_start
    )


router = page_router("/units")


@dataclass(frozen=True)
class UnitLine:
    """A row of the list of units: the current name, with the former names."""

    id: str
    name: str
    before: tuple[str, ...]
    is_active: bool
    kind: UnitKind | None
    bloc: BlocYear | None
    """The latest year in which it belonged to a bloc."""


@router.get("")
def list_units(ctx: AnyDay, q: str = "") -> Response:
    """List the units whose current or former name matches ``q``, optionally as of a past day."""
    q = q[:MAX_SEARCH_LENGTH]
    units, latest = ctx.records.unit_histories().by_id.values(), (ctx.on or date.max).year
    blocs = {
        unit_id: year
        for year in reversed(ctx.container.database.units.bloc_years())
        for unit_id in year.member_unit_ids
        if year.year <= latest
    }
    lines = [_line(ctx, unit, blocs.get(unit.unit_id)) for unit in units]
    matching = sorted(
        (line for line in lines if says(" ".join((line.name, *line.before)), q)),
        key=lambda line: vietnamese_sort_key(line.name),
    )
    where = own_scopes(ctx.acting_person, ctx.now)
    founds = PROCEDURE.open_acts(UnitStage.NEW, ctx.acting_person, where, ctx.now)
    unclassified = (one for one in lines if one.kind is None and one.is_active)
    return ctx.page(
        "unit/list.html",
        units=matching,
        asked=q,
        total=len(units),
        founds=founds,
        kinds=kinds_to_choose(ctx),
        # For unclassified units, guess the kind from the name for the user to confirm.
        without_kind=[(one, guess_kind(one.name)) for one in unclassified] if founds else [],
    )


def kinds_to_choose(ctx: PageContext) -> Options:
    """List the kinds of unit for a select field, with an empty option first."""
    return [("", ""), *ctx.worded("unit_kind", UnitKind)]


@router.post("")
@form_route(list_units)
async def found_new_unit(ctx: SignedIn, form: Form) -> AnyReceipt:
    """Create a unit, as the standing body."""
    return await ctx.container.acts.units.create_unit(
        ctx.actor,
        form.key,
        form.name("name"),
        form.text("short_name"),
        form.needed("decision_number"),
        form.one_of("kind", UnitKind),
    )


@router.post("/kinds")
@form_route(list_units, "/units")
async def classify_units(ctx: SignedIn, form: Form) -> AnyReceipt | None:
    """Set the kinds of several units, confirming or correcting the guesses."""
    receipt, classify = None, ctx.container.acts.units.set_unit_kind
    for unit_id, kind in form.starting("kind:").items():
        if kind in set(UnitKind):
            key = f"{form.key}.{unit_id}"
            receipt = await classify(ctx.actor, key, unit_id, UnitKind(kind))
    return receipt


def _line(ctx: PageContext, unit: UnitHistory, bloc: BlocYear | None) -> UnitLine:
    day = ctx.on or ctx.today
    name, later = unit.name_on(day), (one.name for one in unit.names if one.valid_from <= day)
    before = tuple(one for one in dict.fromkeys((unit.founding_name, *later)) if one != name)
    return UnitLine(unit.unit_id, name, before, unit.is_active_on(day), unit.kind, bloc)


@router.get("/{unit_id}")
def show_unit(unit_id: str, ctx: SignedIn) -> Response:
    """Show a unit: its names, ending, predecessors and audit log."""
    units = ctx.names.histories
    unit = units.of(unit_id)
    province = ctx.container.records.province_of(unit_id)
    where = scopes(province.standing_body_id, province.id)
    return ctx.page(
        "unit/page.html",
        unit=unit,
        may_read=may_read(ctx.visibility, unit_id),
        blocs=[
            year
            for year in ctx.container.database.units.bloc_years()
            if unit_id in year.member_unit_ids
        ],
        cases=ctx.container.records.nominations(
            NominationFilter(unit_id=unit_id, visible_to=ctx.visibility)
        ),
        joined=[one.unit_id for one in units.merged_into(unit_id)],
        acts=PROCEDURE.open_acts(stage_of(unit), ctx.actor, where, ctx.now),
        others=[
            one.unit_id
            for one in units.by_id.values()
            if one.unit_id != unit_id and one.is_active_on(ctx.today)
        ],
        entries=ctx.container.records.chain(chain_of(unit_id)),
        kinds=kinds_to_choose(ctx),
        kind=unit.kind or guess_kind(unit.name_on(ctx.today)) or "",
    )


@router.post("/{unit_id}/kind")
@form_route(show_unit, "/units/{unit_id}")
async def classify_unit(unit_id: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    """Set the unit's kind."""
    kind = form.one_of("kind", UnitKind)
    return await ctx.container.acts.units.set_unit_kind(ctx.actor, form.key, unit_id, kind)


@router.post("/{unit_id}/names")
@form_route(show_unit, "/units/{unit_id}")
async def rename_unit(unit_id: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    """Record a unit's new name, as the standing body."""
    name = UnitName(
        form.name("name"),
        form.day("effective_on"),
        form.text("decision_number"),
        form.text("short_name"),
    )
    return await ctx.container.acts.units.rename_unit(ctx.actor, form.key, unit_id, name)


@router.post("/{unit_id}/spelling")
@form_route(show_unit, "/units/{unit_id}")
async def respell_unit(unit_id: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    """Correct a typing error in a unit's name, which needs no decision."""
    name, short_name = form.name("name"), form.text("short_name")
    return await ctx.container.acts.units.correct_unit_name(
        ctx.actor, form.key, unit_id, name, short_name
    )


@router.post("/{unit_id}/ending")
@form_route(show_unit, "/units/{unit_id}")
async def end_unit(unit_id: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    """Record a unit's merger, or its dissolution if the form names no successor."""
    ending = UnitEnding(
        form.day("effective_on"), form.text("decision_number"), form.text("successor_id")
    )
    await check_reviewed(ctx, form, lambda: _describe_ending(ctx, unit_id, ending))
    return await ctx.container.acts.units.end_unit(ctx.actor, form.key, unit_id, ending)


def _describe_ending(ctx: PageContext, unit_id: str, ending: UnitEnding) -> Review:
    rows = [(ctx.say("page.unit"), ctx.names.unit(unit_id))]
    if ending.successor_id:
        successor = ctx.names.unit(ending.successor_id)
        rows.append((ctx.say("page.unit_page.successor"), successor))
    rows.append((ctx.say("page.unit_page.effective_on"), ctx.day(ending.ended_on)))
    rows.append((ctx.say("page.unit_page.by_decision"), ending.decision_number))
    return Review(rows)
