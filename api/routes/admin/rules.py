"""The rules: every pack, every provision with its source, and how two packs differ."""

from typing import Annotated

from api.routes.query_params import CallerProvince
from api.schemas import examples
from api.schemas.responses import AwardShown, EditionShown, Listed
from api.web.auth.identity import SignedIn
from api.web.container import AppContainer
from api.web.openapi import build_list_route_openapi_args, build_route_openapi_args
from api.web.routing import create_json_router
from api.web.unknown_params import NOT_A_FILTER
from suyton.domain.rules.edition import Difference, Edition, list_edition_differences

router = create_json_router("/rules", tags=["rules"])

PackId = Annotated[str, NOT_A_FILTER]


@router.get("", **build_list_route_openapi_args("The rule packs", examples.build_edition_summary))
def list_rule_packs(province_id: CallerProvince, container: AppContainer) -> Listed[EditionShown]:
    """List the rule packs, oldest first, with their dates, legal basis and hash."""
    rules = container.rulebooks.in_force(province_id)
    return Listed(items=[EditionShown.from_edition(one) for one in rules.list_editions()])


@router.get(
    "/diff",
    name="diff",
    **build_list_route_openapi_args("How two rule packs differ", examples.build_difference, "unknown"),
)
def compare_rule_packs(
    a: PackId, b: PackId, province_id: CallerProvince, container: AppContainer
) -> Listed[Difference]:
    """List the provisions that differ between packs `a` and `b`, or that only one has."""
    (before, _), (after, _) = (container.rulebooks.read(province_id, one) for one in (a, b))
    return Listed(items=list(list_edition_differences(before, after)))


@router.get("/{edition}", **build_route_openapi_args("A rule pack", examples.build_edition, "unknown"))
def get_rule_pack(edition: str, province_id: CallerProvince, container: AppContainer) -> Edition:
    """Get a pack with all its provisions. `code` names a message, and `facts` are its values."""
    return container.rulebooks.read(province_id, edition)[0]


@router.get(
    "/{edition}/awards/{award_id}",
    name="award",
    **build_route_openapi_args("An award in a rule pack", examples.build_award, "unknown"),
)
def get_award_rule(
    edition: str, award_id: str, caller: SignedIn, province_id: CallerProvince, container: AppContainer
) -> AwardShown:
    """Get an award's rule, its provisions with sources, and its prizes at today's base wage."""
    return AwardShown.from_edition(*container.rulebooks.read(province_id, edition), award_id, caller.today_in_vietnam)
