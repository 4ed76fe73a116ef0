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
    in_the_name_of,
    read_act,
    takes_papers_of,
)
from api.pages.base.context import AnyDay, Desk, SignedIn
from api.pages.base.form_handling import answers_form, store_files
from api.pages.base.forms import AnyReceipt, Form
from api.pages.base.nomination_filter import cell_of
from api.pages.nominations.nomination_list import figure_of
from api.pages.reports.yearly_tables import launched_in
from api.pages.rounds.aims import aims_of, registering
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
    given_in,
)
from suyton.domain.rules.terms import CommendationKind
from suyton.domain.yearly_table import sort_of

router = page_router("/movements")


@router.get("")
def list_movements(desk: AnyDay) -> Response:
    """List movements, latest end first, or only those counted in a cell of a yearly table."""
    launches = desk.acting_person.scopes(Role.STANDING_OFFICER, desk.now)
    plan = Offer(papers=[FileField("year_plan")])
    cell = cell_of(desk.asked.get("counted", ""), of_movements=True)
    return desk.page(
        "movement/list.html",
        figure=figure_of(desk, cell),
        movements=[one for one in launched_in(desk, cell.year) if cell.counts(sort_of(one))]
        if cell
        else desk.parts.database.movements.every(desk.on),
        forms=[build_form(desk, LaunchMovement, plan)] if launches else [],
    )


@router.post("/acts/launch_movement")
@takes_files
@answers_form(list_movements)
async def launch_movement(desk: SignedIn, form: Form) -> AnyReceipt:
    """Record a movement that the Chairman launches."""
    request = read_act(form, LaunchMovement, desk.actor, await store_files(desk, form))
    return await desk.parts.acts.launch_movement(desk.actor, form.key, request)


@router.get("/{movement_id}")
def show_movement(movement_id: str, desk: AnyDay) -> Response:
    """Show a movement's plan and each unit's registration and nominations."""
    movement = desk.parts.database.movements.movement(movement_id, desk.on)
    filters = NominationFilter(
        kind=CommendationKind.MOVEMENT,
        achievement_id=movement.id,
        visible_to=desk.sight,
        on=desk.on,
    )
    cases = read_all(partial(desk.parts.records.lines, filters))
    awards = given_in(desk.rules.for_case(CommendationKind.MOVEMENT, desk.year, desk.today))
    return desk.page(
        "movement/page.html",
        movement=movement,
        aims=aims_of(movement.registrations, cases),
        forms=_forms(desk, movement, awards),
        awards=awards,
        may_review=desk.acting_person.holds(
            Role.STANDING_OFFICER, movement.standing_body_id, desk.now
        ),
    )


def _forms(desk: Desk, movement: Movement, awards: Iterable[str]) -> list[ActForm]:
    """Build the forms for units; the review has its own table on the page."""
    units = [*filter(desk.names.is_active, desk.acting_person.scopes(Role.UNIT_OFFICER, desk.now))]
    where = {Role.UNIT_OFFICER: units[0]} if units else {}
    acts = PROCEDURE.open_acts(movement.stage, desk.acting_person, where, desk.now)
    joined = desk.names.to_choose(one for one in units if one in movement.registrations)
    offers: Offers = {
        JoinMovement: registering(desk, units, awards, movement.registrations),
        ReportMovement: in_the_name_of(joined, "unit_id"),
    }
    return build_forms(desk, [one for one in REQUESTS if one.act in acts], offers)


@router.get("/{movement_id}/proposal")
def redirect_to_movement_proposal(movement_id: str, desk: SignedIn, unit_id: str = "") -> Response:
    """Redirect to the proposal form, prefilled with the movement and the unit's reviewed award."""
    movement = desk.parts.database.movements.movement(movement_id)
    params = {"unit_id": unit_id, "award_id": movement.award_for(unit_id), "kind": "movement"}
    return desk.go_on(f"/proposals?{urlencode({**params, 'achievement': movement.name})}")


@router.post("/{movement_id}/acts/{name}")
@takes_papers_of(REQUESTS)
async def do_movement_act(movement_id: str, name: str, desk: SignedIn) -> Response:
    """Submit an act on a movement."""
    again = partial(show_movement, movement_id, desk)
    return await do_act(desk, f"movement:{movement_id}", REQUESTS, name, again)
