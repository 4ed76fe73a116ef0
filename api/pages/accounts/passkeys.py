"""Pages for managing one's passkeys and for confirming with one before a binding act."""

from typing import Annotated
from urllib.parse import quote

from fastapi import Depends
from starlette.concurrency import run_in_threadpool
from starlette.responses import RedirectResponse, Response

from api.errors import ApiFault, SignInRefused
from api.pages.accounts.sign_in import render_passkey_prompt
from api.pages.base.context import PageContext, PasskeyNeeded, SignedIn
from api.pages.base.form_handling import form_route
from api.pages.base.forms import Form, FormError, local_path, read_key_secret
from api.web.auth import passkeys
from api.web.auth.identity import admit_person, read_session_secret
from api.web.routing import page_router
from suyton.adapters.persistence.accounts import Account

router = page_router()


def _account(ctx: PageContext) -> Account:
    return ctx.container.database.accounts.account(ctx.actor.account_id)


def _require_existing_passkey(ctx: SignedIn) -> PageContext:
    """Return the page context; raise `PasskeyNeeded` if the user has a passkey yet to confirm."""
    if ctx.actor.is_unproved and ctx.container.database.passkeys.has(ctx.actor.account_id):
        raise PasskeyNeeded(ctx, "/account")
    return ctx


ChangingKeys = Annotated[PageContext, Depends(_require_existing_passkey)]


@router.get("/prove")
def show_key_proof(ctx: SignedIn) -> Response:
    """Ask the user to confirm with a passkey, or redirect them to register their first."""
    if not ctx.container.database.passkeys.has(ctx.actor.account_id):
        return RedirectResponse(f"/account/keys/new?next={quote(_next(ctx))}", 303)
    return _ask_for_key(ctx)


def _next(ctx: PageContext) -> str:
    return local_path(ctx.given("next"))


def _ask_for_key(ctx: PageContext) -> Response:
    return render_passkey_prompt(ctx, read_session_secret(ctx.request), _account(ctx), _next(ctx), to="/prove")


@router.post("/prove")
@form_route(_ask_for_key, str)
def prove_key(ctx: SignedIn, form: Form) -> str:
    """Verify the user's passkey and redirect to `next`."""
    secret, credential = read_session_secret(ctx.request), form.text("credential")
    try:
        passkeys.prove(ctx.container, secret, _account(ctx), credential, ctx.now)
    except ApiFault:
        raise FormError("key_refused") from None
    return local_path(form.text("next"))


@router.get("/account/keys/new")
def show_new_key(ctx: ChangingKeys) -> Response:
    """Show the page that registers a new passkey on the user's device."""
    options = passkeys.registration_options(ctx.container, read_session_secret(ctx.request), _account(ctx))
    next_url = ctx.given("next")
    return ctx.page(
        "people/new_key.html",
        asked=options,
        next=local_path(next_url) if next_url else "",
        is_needed=passkeys.lacks_required_passkey(ctx.container, ctx.actor, ctx.now),
        asks_password=_is_first_passkey(ctx),
        works_at=passkeys.address(ctx.container),
    )


@router.post("/account/keys")
@form_route(show_new_key, str)
async def add_key(ctx: ChangingKeys, form: Form) -> str:
    """Add a passkey to the account; it is required from the next sign-in on.

    Adding the first one takes the password, so that an unattended browser is not enough.
    """
    if await run_in_threadpool(_is_first_passkey, ctx):
        account = await run_in_threadpool(_account, ctx)
        try:
            await admit_person(ctx.request, account.login, read_key_secret(form), ctx.now)
        except SignInRefused:
            raise FormError("password_wrong", "secret") from None
    await run_in_threadpool(_add_key, ctx, form)
    return local_path(form.text("next") or "/account")


def _is_first_passkey(ctx: PageContext) -> bool:
    """Return whether the user has a password but no passkey yet."""
    database, account_id = ctx.container.database, ctx.actor.account_id
    return not database.passkeys.has(account_id) and database.people.person(account_id).has_password


def _add_key(ctx: PageContext, form: Form) -> None:
    name, secret, credential = (form.needed("name"), read_session_secret(ctx.request), form.text("credential"))
    try:
        passkeys.add(ctx.container, secret, _account(ctx), name, credential, ctx.now)
    except ApiFault:
        raise FormError("key_refused") from None


@router.post("/account/keys/{key_id}/end")
@form_route(lambda: RedirectResponse("/account", 303), "/account")
def end_key(key_id: str, ctx: ChangingKeys, form: Form) -> None:
    """Remove a passkey, for example that of a lost device."""
    ctx.container.database.passkeys.drop(ctx.actor.account_id, key_id)
