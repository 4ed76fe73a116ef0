"""Routes for a province's staff and their roles, and for changing one's password."""

from fastapi import Request

from api.errors import ApiFault
from api.routes.act_endpoints import add_act_routes, add_case_creation_route
from api.schemas import examples
from api.schemas.people import LinkShown, PasswordChange
from api.schemas.responses import Listed
from api.services.visibility import check_administers_account, get_staff_province_id
from api.web.auth.identity import SignedIn, change_password
from api.web.container import AppContainer
from api.web.openapi import build_list_route_openapi_args, build_route_openapi_args
from api.web.routing import create_json_router
from suyton.adapters.persistence.transactions import require_found
from suyton.domain.person import PROCEDURE, REQUESTS, AdmitPerson, Person

router = create_json_router("/people", tags=["people"])


@router.get("", **build_list_route_openapi_args("Who works for the province", examples.PERSON, "unknown"))
def list_staff(caller: SignedIn, container: AppContainer) -> Listed[Person]:
    """List all staff by name, including those who have left. For the province's central offices."""
    province_id = get_staff_province_id(container.records.list_provinces(), caller.actor, caller.at)
    return Listed(items=list(container.database.people.list_province_staff(province_id)))


@router.get(
    "/{account_id}/link",
    name="link",
    **build_route_openapi_args(
        "The link to choose a password",
        {"address": "https://thidua.example.vn/join/van-thu.3b1f…", "works_until": "2023-12-30T07:30:00Z"},
        "unknown",
        "token_reads_only",
        "key_needed",
    ),
)
def get_invitation_link(account_id: str, caller: SignedIn, container: AppContainer) -> LinkShown:
    """Get the unused single-use link for choosing a password. For administrators, but no read-only token."""
    person = container.database.people.get_person(account_id)
    check_administers_account(caller.actor, person, caller.at)
    if caller.reads_only:  # the link gives full access to the account
        raise ApiFault("token_reads_only")
    PROCEDURE.check_proved(caller.actor)
    found = require_found(container.database.credentials.find_password_link(person.id), "link", person.id)
    return LinkShown.from_link(found, container.settings.public_url)


add_case_creation_route(
    router, AdmitPerson, "NewPerson", service=lambda acts: acts.accounts.create_account, location="/{}/link"
)
add_act_routes(router, REQUESTS)

own_router = create_json_router(tags=["sign-in"])


@own_router.post(
    "/me/password",
    name="choose",
    **build_route_openapi_args(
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
async def change_own_password(body: PasswordChange, request: Request, caller: SignedIn) -> None:
    """Change the caller's password, and end their other sessions and tokens."""
    await change_password(request, caller.account, body.password, body.new_password, caller.at)
