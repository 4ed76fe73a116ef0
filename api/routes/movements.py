"""The province's thematic movements over the JSON API."""

from api.routes.act_endpoints import add_act_routes, add_opening_route
from api.routes.query_params import AsOf
from api.schemas import examples
from api.schemas.answers import Listed
from api.web.auth.identity import SignedIn
from api.web.container import AppContainer
from api.web.openapi import listing
from api.web.routing import json_router
from suyton.domain.movement.movement import REQUESTS, LaunchMovement, Movement

router = json_router("/movements", tags=["movements"])


@router.get("", **listing("The movements", examples.MOVEMENT))
def movements(caller: SignedIn, container: AppContainer, on: AsOf = None) -> Listed[Movement]:
    """List all movements, latest end date first."""
    return Listed(items=list(container.database.movements.every(on)))


add_opening_route(
    router,
    LaunchMovement,
    "LaunchedMovement",
    service=lambda acts: acts.movements.launch_movement,
    location="",
)
add_act_routes(router, REQUESTS)
