"""Who works for a province, and in which offices, over the JSON API; and one's own password."""

from fastapi import Request

from api.acts.operations import add_operations
from api.acts.table import PEOPLE
from api.errors import ApiFault
from api.identity import SignedIn, change_password
from api.openapi import listing, operation
from api.parts import TheParts
from api.routing import json_router
from api.schemas import examples
from api.schemas.answers import Listed
from api.schemas.people import LinkShown, PasswordChange
from api.sight import check_keeps, staffed_province
from suyton.domain.person import PROCEDURE, Person
from suyton.persistence.register_queries import require_found

router = json_router("/people", tags=["people"])


@router.get("", **listing("Who works for the province", examples.PERSON, "unknown"))
def people(caller: SignedIn, parts: TheParts) -> Listed[Person]:
    """All at once, by name, those who have left too. For those who work at the centre."""
    province_id = staffed_province(parts.records.provinces(), caller.actor, caller.at)
    return Listed(items=list(parts.database.people.every(province_id)))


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
def link(account_id: str, caller: SignedIn, parts: TheParts) -> LinkShown:
    """It works once. For administrators who may act, until the person has chosen."""
    person = parts.database.people.person(account_id)
    check_keeps(caller.actor, person, caller.at)
    if caller.reads_only:  # whoever has the link becomes the person
        raise ApiFault("token_reads_only")
    PROCEDURE.check_proved(caller.actor)
    found = require_found(parts.database.accounts.link(person.id), "link", person.id)
    return LinkShown.of(found, parts.settings.public_url)


add_operations(router, "account", PEOPLE)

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
    """Every other session and token of the caller ends."""
    await change_password(request, caller.account, wanted.password, wanted.new_password, caller.at)
