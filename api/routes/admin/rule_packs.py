"""The rules: every pack, every provision with its source, and how two packs differ."""

from fastapi import APIRouter

from api.routes.paging import OptionalPage, paginate_list
from api.routes.read_dependencies import CallerProvince
from api.schemas.responses import Listed
from api.schemas.rule_packs import AwardShown, EditionShown
from api.web.auth.authentication import SignedIn
from api.web.container import RulebooksDep
from api.web.openapi_responses import describe_errors
from api.web.route_classes import JsonRoute
from suyton.domain import errors
from suyton.domain.rules.pack_display import Difference, Edition, list_edition_differences

router = APIRouter(prefix="/rules", tags=["rules"], route_class=JsonRoute)


@router.get("", summary="The rule packs")
def list_rule_packs(province_id: CallerProvince, rulebooks: RulebooksDep, page: OptionalPage) -> Listed[EditionShown]:
    """List the rule packs, oldest first, with their dates, legal basis and hash."""
    rules = rulebooks.in_force(province_id)
    return paginate_list([EditionShown.from_edition(edition) for edition in rules.list_editions()], page)


@router.get(
    "/diff",
    name="diff",
    summary="How two rule packs differ",
    responses=describe_errors(errors.Unknown),
)
def compare_rule_packs(
    a: str, b: str, province_id: CallerProvince, rulebooks: RulebooksDep, page: OptionalPage
) -> Listed[Difference]:
    """List the provisions that differ between packs `a` and `b`, or that only one has."""
    edition_a, _ = rulebooks.read(province_id, a)
    edition_b, _ = rulebooks.read(province_id, b)
    return paginate_list(list_edition_differences(edition_a, edition_b), page)


@router.get("/{edition}", summary="A rule pack", responses=describe_errors(errors.Unknown))
def get_rule_pack(edition: str, province_id: CallerProvince, rulebooks: RulebooksDep) -> Edition:
    """Get a pack with all its provisions. `code` names a message, and `facts` are its values."""
    stored_edition, _rulebook = rulebooks.read(province_id, edition)
    return stored_edition


@router.get(
    "/{edition}/awards/{award_id}",
    name="award",
    summary="An award in a rule pack",
    responses=describe_errors(errors.Unknown),
)
def get_award_rule(
    edition: str, award_id: str, caller: SignedIn, province_id: CallerProvince, rulebooks: RulebooksDep
) -> AwardShown:
    """Get an award's rule, its provisions with sources, and its prizes at today's base wage."""
    stored_edition, rulebook = rulebooks.read(province_id, edition)
    return AwardShown.from_edition(stored_edition, rulebook, award_id, caller.today_in_vietnam)
