"""The rules: every pack, every provision with its source, and how two packs differ."""

from api.routes.query_params import CallerProvince
from api.schemas import examples
from api.schemas.answers import AwardShown, EditionShown, Listed
from api.web.auth.identity import SignedIn
from api.web.container import AppContainer
from api.web.openapi import listing, operation
from api.web.routing import json_router
from suyton.domain.rules.edition import Difference, Edition, differences

router = json_router("/rules", tags=["rules"])


@router.get("", **listing("The rule packs", examples.EDITION_SUMMARY))
def editions(province_id: CallerProvince, container: AppContainer) -> Listed[EditionShown]:
    """List the rule packs, oldest first, with their dates, legal basis and hash."""
    rules = container.rulebooks.in_force(province_id)
    return Listed(items=[EditionShown.of(one) for one in rules.editions()])


@router.get("/diff", **listing("How two rule packs differ", examples.DIFFERENCE, "unknown"))
def diff(
    a: str, b: str, province_id: CallerProvince, container: AppContainer
) -> Listed[Difference]:
    """List the provisions that differ between packs `a` and `b`, or that only one has."""
    (before, _), (after, _) = (container.rulebooks.read(province_id, one) for one in (a, b))
    return Listed(items=list(differences(before, after)))


@router.get("/{edition}", **operation("A rule pack", examples.EDITION, "unknown"))
def edition(edition: str, province_id: CallerProvince, container: AppContainer) -> Edition:
    """Get a pack with all its provisions. `code` names a message, and `facts` are its values."""
    return container.rulebooks.read(province_id, edition)[0]


@router.get(
    "/{edition}/awards/{award_id}",
    **operation("An award in a rule pack", examples.AWARD, "unknown"),
)
def award(
    edition: str,
    award_id: str,
    caller: SignedIn,
    province_id: CallerProvince,
    container: AppContainer,
) -> AwardShown:
    """Get an award's rule, its provisions with sources, and its prizes at today's base wage."""
    return AwardShown.of(*container.rulebooks.read(province_id, edition), award_id, caller.today)
