"""Routes for exemplars. Published exemplars can be read without signing in."""

from decimal import Decimal
from typing import Annotated

from fastapi import Depends, Request, Response

from api.features.exemplars import queries as reading
from api.features.exemplars.schemas import EXEMPLAR
from api.routes.act_endpoints import add_act_routes, add_case_creation_route
from api.routes.query_params import CallerVisibility, YearOrDefault, describe_public_operation
from api.schemas.examples import AT
from api.schemas.responses import Listed
from api.services.visibility import check_visible, may_read_unit_data
from api.web.auth.identity import get_client_ip
from api.web.container import AppContainer
from api.web.openapi import build_file_route_openapi_args, build_list_route_openapi_args, build_route_openapi_args
from api.web.routing import create_json_router
from suyton.domain.features.exemplars.model import Exemplar, Uptake
from suyton.domain.features.exemplars.public_view import ExemplarFilter, ShownExemplar, build_public_exemplar
from suyton.domain.features.exemplars.requests import REQUESTS, OpenExemplar
from suyton.domain.features.exemplars.suggestions import ExemplarSuggestion

router = create_json_router("/exemplars", tags=["exemplars"])

_EXAMPLE_EXEMPLAR = build_public_exemplar(EXEMPLAR, lambda _: EXEMPLAR.award.honoured_name)
_SUGGESTED = ExemplarSuggestion(
    EXEMPLAR.nomination_id, _EXAMPLE_EXEMPLAR.unit_name, _EXAMPLE_EXEMPLAR.award.award_id, Decimal("2.5"), ("bloc",), ()
)
_UPTAKE = Uptake(AT.date(), AT.date(), Decimal(12), Decimal(5), AT)


@router.get(
    "/published",
    name="list_published",
    **describe_public_operation(build_list_route_openapi_args, "Published models", _EXAMPLE_EXEMPLAR),
)
def list_published_exemplars(
    container: AppContainer, filters: Annotated[ExemplarFilter, Depends()]
) -> Listed[ShownExemplar]:
    """List all published exemplars, the most widely applied first. `q` ignores diacritics."""
    return Listed(items=filters.filter_and_sort(reading.list_published_exemplars(container)))


@router.get(
    "/published/{exemplar_id}",
    name="get_published",
    **describe_public_operation(build_route_openapi_args, "A published model", _EXAMPLE_EXEMPLAR, "unknown"),
)
def get_published_exemplar(exemplar_id: str, container: AppContainer) -> ShownExemplar:
    """Get a published exemplar. Refresh any copy at each of its events, and delete it on a 404."""
    return build_public_exemplar(
        reading.get_visible_exemplar(container, exemplar_id), reading.build_unit_name_lookup(container)
    )


@router.get(
    "/published/{exemplar_id}/papers/{sha256}",
    name="download",
    **build_file_route_openapi_args("A file of a published model", "unknown", "too_many_requests", public=True),
)
def download_exemplar_attachment(exemplar_id: str, sha256: str, request: Request, container: AppContainer) -> Response:
    """Download a file. A picture is returned as a small JPEG without camera metadata."""
    container.public_limits.tiles.consume_token(get_client_ip(request))
    return reading.send_exemplar_attachment(container, reading.get_visible_exemplar(container, exemplar_id), sha256)


@router.get(
    "/suggestions", name="suggestions", **build_list_route_openapi_args("Cases that could be models", _SUGGESTED)
)
def list_exemplar_suggestions(
    year: YearOrDefault, visibility: CallerVisibility, container: AppContainer
) -> Listed[ExemplarSuggestion]:
    """List those who lead a bloc by score or were praised by several bodies. For the central offices."""
    return Listed(items=container.database.exemplars.suggest_exemplars(year, visibility))


@router.get("", **build_list_route_openapi_args("The models of the units that I may read", EXEMPLAR))
def list_exemplars(visibility: CallerVisibility, container: AppContainer) -> Listed[Exemplar]:
    """List all readable exemplars at any stage, most recent stage change first."""
    return Listed(items=reading.list_exemplars_of_visible_units(container, visibility))


@router.get("/{exemplar_id}", **build_route_openapi_args("A model", EXEMPLAR, "unknown"))
def get_exemplar(exemplar_id: str, visibility: CallerVisibility, container: AppContainer) -> Exemplar:
    """Get an exemplar with its consents. For its unit and the province's central offices."""
    model = container.records.get_exemplar(exemplar_id)
    check_visible(may_read_unit_data(visibility, model.unit_id), "exemplar", exemplar_id)
    return reading.keep_visible_adoptions(model, visibility)


@router.get(
    "/{exemplar_id}/uptakes/{unit_id}",
    name="uptake",
    **build_route_openapi_args("How a unit applies a model", _UPTAKE, "unknown"),
)
def get_exemplar_adoption(
    exemplar_id: str, unit_id: str, visibility: CallerVisibility, container: AppContainer
) -> Uptake:
    """Get a unit's adoption of an exemplar. For that unit and the province's central offices.

    Once confirmed, its `proof` serves as evidence on a score sheet.
    """
    model = reading.get_visible_exemplar(container, exemplar_id, visibility)
    return reading.keep_visible_adoptions(model, visibility).get_unit_uptake(unit_id)


add_case_creation_route(router, OpenExemplar, "NewExemplar", service=lambda acts: acts.exemplars.create_exemplar)
add_act_routes(router, REQUESTS)
