"""Routes that read provinces, their blocs, councils and awards."""

from collections.abc import Mapping

from starlette.responses import StreamingResponse

from api.routes.act_endpoints import add_act_routes, add_opening_route
from api.routes.query_params import CallerProvince, CallerVisibility
from api.schemas import examples
from api.schemas.answers import (
    AwardsShown,
    BlocShown,
    DossierShown,
    Listed,
    OfficeShown,
    SigningShown,
)
from api.schemas.fields import Year
from api.services.queries.retention import list_awaiting_handover, list_missing_papers, since, until
from api.services.visibility import check_centre, check_visible
from api.web.archive_package import pack_year
from api.web.auth.identity import SignedIn
from api.web.container import AppContainer
from api.web.openapi import fetching, listing, operation
from api.web.routing import json_router
from suyton.domain.rules.own import OwnRules
from suyton.domain.units.centre import REQUESTS, FoundProvince
from suyton.domain.units.organisation import Bloc, Council, Province

organisation_router = json_router(tags=["organisation"])


@organisation_router.get("/provinces", **listing("The provinces", examples.PROVINCE))
def provinces(caller: SignedIn, container: AppContainer) -> Listed[Province]:
    """List all provinces, without pagination."""
    return Listed(items=list(container.records.provinces()))


provinces_router = json_router("/provinces", tags=["organisation"])


@provinces_router.get(
    "/{province_id}/office",
    **operation("What is printed on a province's documents", examples.OFFICE, "unknown"),
)
def office(province_id: str, caller: SignedIn, container: AppContainer) -> OfficeShown:
    """Get the office details. To change them, send all of ``own`` with the change applied."""
    check_centre(container.records.provinces(), caller.actor, province_id, caller.at)
    offices = container.papers.office_of
    return OfficeShown(offices(province_id).said, offices.own(province_id).office)


@provinces_router.get(
    "/{province_id}/numbers",
    **operation("The next number of each series", {"QĐ-UBND": 948, "TTr-UBND": 12}, "unknown"),
)
def numbers(province_id: str, caller: SignedIn, container: AppContainer) -> Mapping[str, int]:
    """Get this year's next number of each series, by its symbol."""
    check_centre(container.records.provinces(), caller.actor, province_id, caller.at)
    symbols = container.papers.office_of(province_id).symbols
    return container.database.centres.next_numbers(province_id, caller.today.year, symbols)


@provinces_router.get(
    "/{province_id}/signing", **operation("How decisions are signed", examples.SIGNING, "unknown")
)
def signing(province_id: str, caller: SignedIn, container: AppContainer) -> SigningShown:
    """Get the signing mode: digital, on paper, or both. Acts of an unused mode are refused."""
    check_centre(container.records.provinces(), caller.actor, province_id, caller.at)
    policy = container.papers.office_of.own(province_id).signing
    return SigningShown(policy.mode, policy.chosen_at, container.has_key(caller.actor.account_id))


@provinces_router.get(
    "/{province_id}/archive",
    **listing("Dossiers to hand over to the historical archive", examples.DOSSIER, "unknown"),
)
def archive(
    province_id: str,
    year: Year,
    caller: SignedIn,
    visibility: CallerVisibility,
    container: AppContainer,
) -> Listed[DossierShown]:
    """List a year's permanently retained dossiers not yet handed over, in package order.

    For users who may read the whole province.
    """
    check_visible(
        visibility.has_all_of(province_id), "province", container.records.province(province_id).id
    )
    found = list_awaiting_handover(
        container.database, container.rulebooks, province_id, year, caller.today
    )
    items = [
        DossierShown(
            one.chain,
            one.title,
            since(one),
            until(one),
            list_missing_papers(one, container.rulebooks),
        )
        for one in found
    ]
    return Listed(items=items)


@provinces_router.get(
    "/{province_id}/archive/package",
    **fetching(
        "The package for the historical archive",
        "unknown",
        "log_unsigned",
        "nothing_to_hand_over",
        "exports_busy",
    ),
)
def archive_package(
    province_id: str,
    year: Year,
    caller: SignedIn,
    visibility: CallerVisibility,
    container: AppContainer,
) -> StreamingResponse:
    """Stream the dossiers to hand over as one BagIt bag in a ZIP file."""
    check_visible(
        visibility.has_all_of(province_id), "province", container.records.province(province_id).id
    )
    return pack_year(container, province_id, year, caller.at)


@provinces_router.get(
    "/{province_id}/rules", **operation("Provincial rules", examples.OWN_RULES, "unknown")
)
def own_rules(province_id: str, caller: SignedIn, container: AppContainer) -> OwnRules:
    """Get the province's latest own rules. `/rules` has all provisions in force."""
    return container.database.rulebooks.own(container.records.province(province_id).id)


add_opening_route(
    provinces_router,
    FoundProvince,
    "NewProvince",
    service=lambda acts: acts.province.create_province,
    location="",
)
add_act_routes(provinces_router, REQUESTS)


@organisation_router.get("/blocs", **listing("The blocs", examples.BLOC))
def blocs(caller: SignedIn, container: AppContainer) -> Listed[Bloc]:
    """List all blocs, without pagination."""
    return Listed(items=list(container.records.blocs()))


@organisation_router.get(
    "/blocs/{bloc_id}", **operation("A bloc with its years", examples.BLOC_DETAILS, "unknown")
)
def bloc(bloc_id: str, caller: SignedIn, container: AppContainer) -> BlocShown:
    """Get a bloc with each year's leaders and members."""
    return BlocShown.of(container.records.bloc(bloc_id), container.records.bloc_years(bloc_id))


@organisation_router.get(
    "/councils/{council_id}", **operation("A council with its seats", examples.COUNCIL, "unknown")
)
def council(council_id: str, caller: SignedIn, container: AppContainer) -> Council:
    """Get a council with the current holders of its seats."""
    return container.database.accounts.council(council_id, caller.at)


@organisation_router.get(
    "/awards", **operation("The awards of a year", examples.AWARDS, "rules_missing")
)
def awards(
    caller: SignedIn, province_id: CallerProvince, container: AppContainer, year: int = 0
) -> AwardsShown:
    """List the awards with their dossier and voting rules, and which rule pack applies and why.

    `year` defaults to this year.
    """
    year = year or caller.today.year
    rulebook = container.rulebooks.in_force(province_id).for_year(year)
    return AwardsShown(
        year, rulebook.pack_id, rulebook.pack_sha256, rulebook.chosen_because, rulebook.awards
    )
