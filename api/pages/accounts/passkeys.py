"""Pages for managing one's passkeys and for confirming with one before a binding act."""

from typing import Annotated
from urllib.parse import quote

from fastapi import Depends
from starlette.concurrency import run_in_threadpool
from starlette.responses import RedirectResponse, Response

from api.errors import ApiFault, SignInRefused
from api.pages.accounts.sign_in import key_page
from api.pages.base.context import Desk, ProofNeeded, SignedIn
from api.pages.base.form_handling import answers_form
from api.pages.base.forms import Form, FormFault, local_path, secret_of
from api.web.auth import passkeys
from api.web.auth.identity import admit_person, own_secret
from api.web.routing import page_router
from suyton.adapters.persistence.accounts import Account

router = page_router()


def _account(desk: Desk) -> Account:
    return desk.parts.database.accounts.account(desk.actor.account_id)


def _changing_keys(desk: SignedIn) -> Desk:
    """Return the page context; raise `ProofNeeded` if the user has a passkey yet to confirm."""
    if desk.actor.is_unproved and desk.parts.database.passkeys.has(desk.actor.account_id):
        raise ProofNeeded(desk, "/account")
    return desk


ChangingKeys = Annotated[Desk, Depends(_changing_keys)]


@router.get("/prove")
def show_key_proof(desk: SignedIn) -> Response:
    """Ask the user to confirm with a passkey, or redirect them to register their first."""
    if not desk.parts.database.passkeys.has(desk.actor.account_id):
        return RedirectResponse(f"/account/keys/new?next={quote(_next(desk))}", 303)
    return _ask_for_key(desk)


def _next(desk: Desk) -> str:
    return local_path(desk.given("next"))


def _ask_for_key(desk: Desk) -> Response:
    return key_page(desk, own_secret(desk.request), _account(desk), _next(desk), to="/prove")


@router.post("/prove")
@answers_form(_ask_for_key, str)
def prove_key(desk: SignedIn, form: Form) -> str:
    """Verify the user's passkey and redirect to `next`."""
    secret, credential = own_secret(desk.request), form.text("credential")
    try:
        passkeys.prove(desk.parts, secret, _account(desk), credential, desk.now)
    except ApiFault:
        raise FormFault("key_refused") from None
    return local_path(form.text("next"))


@router.get("/account/keys/new")
def show_new_key(desk: ChangingKeys) -> Response:
    """Show the page that registers a new passkey on the user's device."""
    options = passkeys.registration_options(desk.parts, own_secret(desk.request), _account(desk))
    next_url = desk.given("next")
    return desk.page(
        "people/new_key.html",
        asked=options,
        next=local_path(next_url) if next_url else "",
        is_needed=passkeys.lacks_key(desk.parts, desk.actor, desk.now),
        asks_password=_is_first(desk),
        works_at=passkeys.address(desk.parts),
    )


@router.post("/account/keys")
@answers_form(show_new_key, str)
async def add_key(desk: ChangingKeys, form: Form) -> str:
    """Add a passkey to the account; it is required from the next sign-in on.

    Adding the first one takes the password, so that an unattended browser is not enough.
    """
    if await run_in_threadpool(_is_first, desk):
        account = await run_in_threadpool(_account, desk)
        try:
            await admit_person(desk.request, account.login, secret_of(form), desk.now)
        except SignInRefused:
            raise FormFault("password_wrong", "secret") from None
    await run_in_threadpool(_add_key, desk, form)
    return local_path(form.text("next") or "/account")


def _is_first(desk: Desk) -> bool:
    """Return whether the user has a password but no passkey yet."""
    database, account_id = desk.parts.database, desk.actor.account_id
    return not database.passkeys.has(account_id) and database.people.person(account_id).has_password


def _add_key(desk: Desk, form: Form) -> None:
    name, secret, credential = (
        form.needed("name"),
        own_secret(desk.request),
        form.text("credential"),
    )
    try:
        passkeys.add(desk.parts, secret, _account(desk), name, credential, desk.now)
    except ApiFault:
        raise FormFault("key_refused") from None


@router.post("/account/keys/{key_id}/end")
@answers_form(lambda: RedirectResponse("/account", 303), "/account")
def end_key(key_id: str, desk: ChangingKeys, form: Form) -> None:
    """Remove a passkey, for example that of a lost device."""
    desk.parts.database.passkeys.drop(desk.actor.account_id, key_id)
