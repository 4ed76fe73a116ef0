"""Routes for a province's staff and their roles, and for changing one's password."""

from fastapi import Request

from api.errors import ApiFault
from api.routes.act_endpoints import add_act_routes, add_opening_route
from api.schemas import examples
from api.schemas.answers import Listed
from api.schemas.people import LinkShown, PasswordChange
from api.services.visibility import check_administers, staffed_province
from api.web.auth.identity import SignedIn, change_password
from api.web.container import AppContainer
from api.web.openapi import listing, operation
from api.web.routing import json_router
from suyton.adapters.persistence.transactions import require_found
from suyton.domain.person import PROCEDURE, REQUESTS, AdmitPerson, Person

router = json_router("/people", tags=["people"])


@router.get("", **listing("Who works for the province", examples.PERSON, "unknown"))
def people(caller: SignedIn, container: AppContainer) -> Listed[Person]:
    """List all staff by name, including those who have left. For the province's centre."""
    province_id = staffed_province(container.records.provinces(), caller.actor, caller.at)
    return Listed(items=list(container.database.people.every(province_id)))


@router.get(
    "/{account_id}/link",
    **operation(
        "The link to choose a password",
        {
            "address": "https://thidua.example.vn/join/van-thu.3b1f…",
            "works_until": "2023-12-30T07:30:00Z",
        },
        "unknown",
        "token_reads_only",
        "key_needed",
    ),
)
def link(account_id: str, caller: SignedIn, container: AppContainer) -> LinkShown:
    """Get the single-use link for choosing a password, until it is used.

    For administrators; a read-only token is refused.
    """
    person = container.database.people.person(account_id)
    check_administers(caller.actor, person, caller.at)
    if caller.reads_only:  # the link gives full access to the account
        raise ApiFault("token_reads_only")
    PROCEDURE.check_proved(caller.actor)
    found = require_found(container.database.credentials.link(person.id), "link", person.id)
    return LinkShown.of(found, container.settings.public_url)


add_opening_route(
    router,
    AdmitPerson,
    "NewPerson",
    service=lambda acts: acts.accounts.create_account,
    location="/{}/link",
)
add_act_routes(router, REQUESTS)

own_router = json_router(tags=["sign-in"])


@own_router.post(
    "/me/password",
    **operation(
        "Choose another password",
        None,
        "sign_in_refused",
        "too_many_attempts",
        "password_short",
        "password_known",
        "csrf_missing",
        status=204,
    ),
)
async def choose(wanted: PasswordChange, request: Request, caller: SignedIn) -> None:
    """Change the caller's password, and end their other sessions and tokens."""
    await change_password(request, caller.account, wanted.password, wanted.new_password, caller.at)
