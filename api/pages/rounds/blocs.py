"""Bloc pages: the leaders and members of each year, and the rounds."""

from functools import partial

from starlette.responses import Response

from api.pages.base.act_forms import read_opening
from api.pages.base.context import AnyDay, PageContext, SignedIn
from api.pages.base.form_handling import form_route, store_files
from api.pages.base.forms import AnyReceipt, Form, parse_year
from api.services.queries.planned_year import find_year_to_plan
from api.services.visibility import may_read, may_read_round
from api.web.middleware.body_limit import takes_files
from api.web.routing import page_router
from suyton.domain.authority import Role, bloc_year_scope
from suyton.domain.openings import YearWithPlan, YearWithScores
from suyton.domain.round.bloc_round import PROCEDURE, RoundAct, RoundStage
from suyton.domain.units.blocs import PROCEDURE as ROTATION
from suyton.domain.units.blocs import BlocYearStage, plan_bloc_year, rotation_order
from suyton.domain.units.changes import own_scopes, scopes
from suyton.domain.units.organisation import Bloc, BlocYear

router = page_router("/blocs")


@router.get("")
def list_blocs(ctx: AnyDay) -> Response:
    """List the province's blocs, each with its latest round if the user may read it."""
    records = ctx.records
    latest = records.latest_rounds(ctx.visibility)
    founds = ROTATION.open_acts(
        BlocYearStage.NEW, ctx.acting_person, own_scopes(ctx.acting_person, ctx.now), ctx.now
    )
    return ctx.page(
        "bloc/list.html",
        # For a past day, a bloc is known only through its rounds.
        blocs=[one for one in records.blocs() if not ctx.on or one.id in latest],
        latest=latest,
        founds=founds,
        untold=records.untold("round", ctx.visibility),
    )


@router.post("")
@form_route(list_blocs)
async def found_new_bloc(ctx: SignedIn, form: Form) -> AnyReceipt:
    """Create a bloc."""
    return await ctx.container.acts.units.create_bloc(ctx.actor, form.key, form.name("name"))


@router.get("/{bloc_id}")
def show_bloc(bloc_id: str, ctx: SignedIn) -> Response:
    """Show a bloc's leaders by year, its members and its rounds."""
    records = ctx.container.records
    bloc = records.bloc(bloc_id)
    rounds = {one.year: one for one in records.rounds(bloc_id=bloc_id).items}
    years = records.bloc_years(bloc_id)
    to_name = _list_years_to_appoint(ctx, bloc, years, set(rounds))
    requested_year = parse_year(ctx.given("year"))
    year = requested_year if requested_year in to_name else next(iter(to_name), 0)
    plan = plan_bloc_year(bloc.id, year, years, ctx.names.histories, ctx.today) if year else None
    members = rotation_order(plan) if plan else ()
    free = _list_units_without_bloc(ctx, plan) if plan else ()
    return ctx.page(
        "bloc/page.html",
        bloc=bloc,
        plan=plan,
        to_name=to_name,
        leaders=(*members, *free),
        deputies=(*members[1:], *members[:1], *free),
        years=sorted(years, key=lambda one: -one.year),
        rounds={year: one for year, one in rounds.items() if may_read_round(ctx.visibility, one)},
        openable=[
            (year, year)
            for year in sorted(
                {one.year for one in years} - {*rounds},
                key=lambda one: (one not in ctx.years, one),
            )
            if _may_open(ctx, bloc_id, year)
        ],
        reads_record=partial(may_read, ctx.visibility),
    )


def year_to_plan(ctx: PageContext) -> int:
    return find_year_to_plan(ctx.container.records, ctx.names.blocs, ctx.years)


def _list_years_to_appoint(
    ctx: PageContext, bloc: Bloc, years: tuple[BlocYear, ...], begun: set[int]
) -> list[int]:
    """List the years for which the user may appoint the bloc's leaders.

    First comes the latest planned year, or the next if that has a round; then the other working
    years without a round.
    """
    if not _may_rotate(ctx, bloc):
        return []
    latest = max((one.year for one in years), default=year_to_plan(ctx))
    first = latest + 1 if latest in begun else latest
    return list(dict.fromkeys(one for one in (first, *ctx.years) if one not in begun))


def _list_units_without_bloc(ctx: PageContext, plan: BlocYear) -> tuple[str, ...]:
    """List the active units that belong to no bloc in that bloc's latest year."""
    latest = {
        one.bloc_id: one.member_unit_ids
        for one in reversed(ctx.container.database.units.bloc_years())
    }
    taken = {unit_id for members in latest.values() for unit_id in members}
    units = (unit_id for unit_id, _ in ctx.unit_choices)
    return tuple(
        one
        for one in units
        if one not in {*taken, *plan.member_unit_ids} and ctx.names.is_active(one)
    )


def _may_rotate(ctx: PageContext, bloc: Bloc) -> bool:
    province = ctx.container.records.province(bloc.province_id)
    where = scopes(province.standing_body_id, province.id)
    return bool(ROTATION.open_acts(BlocYearStage.PLANNED, ctx.actor, where, ctx.now))


def _may_open(ctx: PageContext, bloc_id: str, year: int) -> bool:
    where = bloc_year_scope(bloc_id, year)
    leads = {Role.BLOC_LEADER: where, Role.BLOC_DEPUTY: where}
    return RoundAct.OPEN in PROCEDURE.open_acts(RoundStage.NEW, ctx.actor, leads, ctx.now)


@router.post("/{bloc_id}/rounds")
@form_route(show_bloc)
async def open_round(bloc_id: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    """Open a bloc's round with a deadline for scores."""
    opening = read_opening(form, YearWithScores, bloc_id=bloc_id)
    return await ctx.container.acts.openings.open(ctx.actor, form.key, opening)


@router.post("/{bloc_id}/launches")
@takes_files
@form_route(show_bloc)
async def launch_year(bloc_id: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    """Open a bloc's round with a plan under which its units register."""
    opening = read_opening(form, YearWithPlan, await store_files(ctx, form), bloc_id=bloc_id)
    return await ctx.container.acts.openings.open(ctx.actor, form.key, opening)


@router.post("/{bloc_id}/leaders")
@form_route(show_bloc)
async def rotate_bloc_leaders(bloc_id: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    """Appoint a bloc's leader and deputy, and set its members, for a year."""
    return await ctx.container.acts.units.plan_bloc_year(
        ctx.actor,
        form.key,
        bloc_id,
        form.whole("year"),
        (form.text("leader_unit_id"), form.text("deputy_unit_id")),
        form.many("member_unit_ids"),
    )
