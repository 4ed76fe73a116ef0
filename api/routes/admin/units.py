"""Routes that read and change units and blocs."""

from api.routes.act_endpoints import add_act_routes, add_case_creation_route
from api.routes.query_params import AsOf, RecordsAsOf
from api.schemas import examples
from api.schemas.responses import (
    Listed,
    UnitNow,
    UnitShown,
)
from api.web.auth.identity import SignedIn
from api.web.container import AppContainer
from api.web.openapi import build_list_route_openapi_args, build_route_openapi_args
from api.web.routing import create_json_router
from suyton.domain.units.requests import REQUESTS, FoundBloc, FoundUnit, RotateBloc

router = create_json_router("/units", tags=["units"])
blocs_router = create_json_router("/blocs", tags=["units"])


@router.get("", **build_list_route_openapi_args("The units", examples.CURRENT_UNIT))
def list_units(caller: SignedIn, records: RecordsAsOf, on: AsOf = None) -> Listed[UnitNow]:
    """List all units under their names today or on `on`. Ended units are marked inactive."""
    histories, day = records.get_unit_histories(), on or caller.today_in_vietnam
    return Listed(items=[UnitNow.from_unit_histories(histories, unit_id, day) for unit_id in histories.by_id])


@router.get("/{unit_id}", **build_route_openapi_args("A unit over time", examples.UNIT_DETAILS, "unknown"))
def get_unit(unit_id: str, caller: SignedIn, container: AppContainer) -> UnitShown:
    """Get a unit with all its names in order, and its merger or dissolution if any."""
    return UnitShown.from_unit_histories(container.records.get_unit_histories(), unit_id, caller.today_in_vietnam)


add_case_creation_route(router, FoundUnit, service=lambda acts: acts.units.create_unit)
add_act_routes(router, REQUESTS)
add_case_creation_route(blocs_router, FoundBloc, service=lambda acts: acts.units.found_bloc)
add_act_routes(blocs_router, [RotateBloc])
