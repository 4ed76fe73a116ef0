"""Exemplary models over the JSON API; what is published needs no sign-in."""

from decimal import Decimal
from typing import Annotated

from fastapi import Depends, Request, Response

from api.routes.act_endpoints import add_act_routes, add_opening_route
from api.routes.query_params import CallerVisibility, describe_public_operation
from api.schemas.answers import Listed
from api.schemas.examples import AT, EXEMPLAR
from api.schemas.fields import Year
from api.services.visibility import check_visible, may_read
from api.web import exemplars as reading
from api.web.auth.identity import address_of
from api.web.container import AppContainer
from api.web.openapi import fetching, listing, operation
from api.web.routing import json_router
from suyton.domain.exemplar.exemplar import Exemplar, Uptake
from suyton.domain.exemplar.requests import REQUESTS, OpenExemplar
from suyton.domain.exemplar.showing import ExemplarFilter, ShownExemplar, show_exemplar
from suyton.domain.exemplar.suggestions import ExemplarSuggestion

router = json_router("/exemplars", tags=["exemplars"])

_SHOWN = show_exemplar(EXEMPLAR, lambda _: EXEMPLAR.award.honoured_name)
_SUGGESTED = ExemplarSuggestion(
    EXEMPLAR.nomination_id, _SHOWN.unit_name, _SHOWN.award.award_id, Decimal("2.5"), ("bloc",), ()
)
_UPTAKE = Uptake(AT.date(), AT.date(), Decimal(12), Decimal(5), AT)


@router.get("/published", **describe_public_operation(listing, "Published models", _SHOWN))
def list_published(
    container: AppContainer, wanted: Annotated[ExemplarFilter, Depends()]
) -> Listed[ShownExemplar]:
    """List all published models, the most widely applied first. `q` ignores diacritics."""
    return Listed(items=wanted.choose(reading.list_shown_exemplars(container)))


@router.get(
    "/published/{exemplar_id}",
    **describe_public_operation(operation, "A published model", _SHOWN, "unknown"),
)
def get_published(exemplar_id: str, container: AppContainer) -> ShownExemplar:
    """Get a published model. Refresh any copy at each of its events, and delete it on a 404."""
    return show_exemplar(
        reading.find_exemplar(container, exemplar_id), reading.name_units(container)
    )


@router.get(
    "/published/{exemplar_id}/papers/{sha256}",
    **fetching("A file of a published model", "unknown", "too_many_requests", public=True),
)
def download(exemplar_id: str, sha256: str, request: Request, container: AppContainer) -> Response:
    """Download a file. A picture is returned as a small JPEG without camera metadata."""
    container.public_limits.tiles.take(address_of(request))
    return reading.send_method_file(
        container, reading.find_exemplar(container, exemplar_id), sha256
    )


@router.get("/suggestions", **listing("Cases that could be models", _SUGGESTED))
def suggestions(
    year: Year, visibility: CallerVisibility, container: AppContainer
) -> Listed[ExemplarSuggestion]:
    """List those who lead a bloc by score or were praised by several bodies. For the centre."""
    return Listed(items=container.database.exemplars.suggestions(year, visibility))


@router.get("", **listing("The models of the units that I may read", EXEMPLAR))
def exemplars(visibility: CallerVisibility, container: AppContainer) -> Listed[Exemplar]:
    """List all readable models at any stage, most recent stage change first."""
    return Listed(items=reading.list_own_exemplars(container, visibility))


@router.get("/{exemplar_id}", **operation("A model", EXEMPLAR, "unknown"))
def exemplar(exemplar_id: str, visibility: CallerVisibility, container: AppContainer) -> Exemplar:
    """Get a model with its consents. For its unit and the province's centre."""
    model = container.records.exemplar(exemplar_id)
    check_visible(may_read(visibility, model.unit_id), "exemplar", exemplar_id)
    return reading.with_own_uptakes(model, visibility)


@router.get(
    "/{exemplar_id}/uptakes/{unit_id}",
    **operation("How a unit applies a model", _UPTAKE, "unknown"),
)
def uptake(
    exemplar_id: str, unit_id: str, visibility: CallerVisibility, container: AppContainer
) -> Uptake:
    """Get a unit's uptake of a model. For that unit and the province's centre.

    Once confirmed, its `proof` serves as evidence on a score sheet.
    """
    model = reading.find_exemplar(container, exemplar_id, visibility)
    return reading.with_own_uptakes(model, visibility).uptake(unit_id)


add_opening_route(
    router, OpenExemplar, "NewExemplar", service=lambda acts: acts.exemplars.create_exemplar
)
add_act_routes(router, REQUESTS)
