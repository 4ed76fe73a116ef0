"""The province's thematic movements over the JSON API."""

from api.routes.act_endpoints import add_act_routes, add_case_creation_route
from api.routes.query_params import AsOf
from api.schemas import examples
from api.schemas.responses import Listed
from api.web.auth.identity import SignedIn
from api.web.container import AppContainer
from api.web.openapi import build_list_route_openapi_args
from api.web.routing import create_json_router
from suyton.domain.movement.movement import REQUESTS, LaunchMovement, Movement

router = create_json_router("/movements", tags=["movements"])


@router.get("", **build_list_route_openapi_args("The movements", examples.MOVEMENT))
def list_movements(caller: SignedIn, container: AppContainer, on: AsOf = None) -> Listed[Movement]:
    """List all movements, latest end date first."""
    return Listed(items=list(container.database.movements.list_movements(on)))


add_case_creation_route(
    router, LaunchMovement, "LaunchedMovement", service=lambda acts: acts.movements.launch_movement, location=""
)
add_act_routes(router, REQUESTS)
