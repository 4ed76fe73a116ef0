"""Pages of thematic movements: their launch, the units' registrations and the nominations."""

from collections.abc import Iterable
from functools import partial
from urllib.parse import urlencode

from starlette.responses import Response

from api.pages.base.act_forms import (
    ActForm,
    FileField,
    Offer,
    Offers,
    build_form,
    build_forms,
    do_act,
    offer_unit_choice,
    read_act,
    takes_papers_of,
)
from api.pages.base.context import AnyDay, PageContext, SignedIn
from api.pages.base.form_handling import form_route, store_files
from api.pages.base.forms import AnyReceipt, Form
from api.pages.base.nomination_filter import parse_table_cell
from api.pages.nominations.nomination_list import label_table_cell
from api.pages.reports.yearly_tables import launched_in
from api.pages.rounds.aims import list_unit_aims, registering
from api.web.middleware.body_limit import takes_files
from api.web.routing import page_router
from suyton.adapters.persistence.nomination_queries import NominationFilter
from suyton.adapters.persistence.transactions import read_all
from suyton.domain.authority import Role
from suyton.domain.movement.movement import (
    PROCEDURE,
    REQUESTS,
    JoinMovement,
    LaunchMovement,
    Movement,
    ReportMovement,
    list_movement_awards,
)
from suyton.domain.rules.terms import CommendationKind
from suyton.domain.yearly_table import sort_of

router = page_router("/movements")


@router.get("")
def list_movements(ctx: AnyDay) -> Response:
    """List movements, latest end first, or only those counted in a cell of a yearly table."""
    launches = ctx.acting_person.scopes(Role.STANDING_OFFICER, ctx.now)
    plan = Offer(papers=[FileField("year_plan")])
    cell = parse_table_cell(ctx.asked.get("counted", ""), of_movements=True)
    return ctx.page(
        "movement/list.html",
        figure=label_table_cell(ctx, cell),
        movements=[one for one in launched_in(ctx, cell.year) if cell.counts(sort_of(one))]
        if cell
        else ctx.container.database.movements.every(ctx.on),
        forms=[build_form(ctx, LaunchMovement, plan)] if launches else [],
    )


@router.post("/acts/launch_movement")
@takes_files
@form_route(list_movements)
async def launch_movement(ctx: SignedIn, form: Form) -> AnyReceipt:
    """Record a movement that the Chairman launches."""
    request = read_act(form, LaunchMovement, ctx.actor, await store_files(ctx, form))
    return await ctx.container.acts.movements.launch_movement(ctx.actor, form.key, request)


@router.get("/{movement_id}")
def show_movement(movement_id: str, ctx: AnyDay) -> Response:
    """Show a movement's plan and each unit's registration and nominations."""
    movement = ctx.container.database.movements.movement(movement_id, ctx.on)
    filters = NominationFilter(
        kind=CommendationKind.MOVEMENT,
        achievement_id=movement.id,
        visible_to=ctx.visibility,
        on=ctx.on,
    )
    cases = read_all(partial(ctx.container.records.lines, filters))
    awards = list_movement_awards(
        ctx.rules.for_case(CommendationKind.MOVEMENT, ctx.year, ctx.today)
    )
    return ctx.page(
        "movement/page.html",
        movement=movement,
        aims=list_unit_aims(movement.registrations, cases),
        forms=_forms(ctx, movement, awards),
        awards=awards,
        may_review=ctx.acting_person.holds(
            Role.STANDING_OFFICER, movement.standing_body_id, ctx.now
        ),
    )


def _forms(ctx: PageContext, movement: Movement, awards: Iterable[str]) -> list[ActForm]:
    """Build the forms for units; the review has its own table on the page."""
    units = [*filter(ctx.names.is_active, ctx.acting_person.scopes(Role.UNIT_OFFICER, ctx.now))]
    where = {Role.UNIT_OFFICER: units[0]} if units else {}
    acts = PROCEDURE.open_acts(movement.stage, ctx.acting_person, where, ctx.now)
    joined = ctx.names.to_choose(one for one in units if one in movement.registrations)
    offers: Offers = {
        JoinMovement: registering(ctx, units, awards, movement.registrations),
        ReportMovement: offer_unit_choice(joined, "unit_id"),
    }
    return build_forms(ctx, [one for one in REQUESTS if one.act in acts], offers)


@router.get("/{movement_id}/proposal")
def redirect_to_movement_proposal(movement_id: str, ctx: SignedIn, unit_id: str = "") -> Response:
    """Redirect to the proposal form, prefilled with the movement and the unit's reviewed award."""
    movement = ctx.container.database.movements.movement(movement_id)
    params = {"unit_id": unit_id, "award_id": movement.award_for(unit_id), "kind": "movement"}
    return ctx.go_on(f"/proposals?{urlencode({**params, 'achievement': movement.name})}")


@router.post("/{movement_id}/acts/{name}")
@takes_papers_of(REQUESTS)
async def do_movement_act(movement_id: str, name: str, ctx: SignedIn) -> Response:
    """Submit an act on a movement."""
    again = partial(show_movement, movement_id, ctx)
    return await do_act(ctx, f"movement:{movement_id}", REQUESTS, name, again)
