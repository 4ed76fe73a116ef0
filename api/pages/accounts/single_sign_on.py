"""Single sign-on with OpenID Connect, and synchronisation of offices from its claims."""

from collections.abc import Mapping
from hmac import compare_digest
from typing import Any
from uuid import uuid4

from fastapi import HTTPException
from starlette.concurrency import run_in_threadpool
from starlette.responses import RedirectResponse, Response

from api.pages.accounts.sign_in import complete_sign_in
from api.pages.base.context import AnyContext, PageContext
from api.pages.base.forms import Refusal, local_path, read_posted_form
from api.services.openid_providers import Attempt, Provider
from api.web.auth.identity import cookie_name
from api.web.routing import page_router
from suyton.adapters.persistence.accounts import Account
from suyton.domain.authority import PROCESS
from suyton.domain.person import Appoint, Relieve

router = page_router("/sign-in")

ATTEMPT_COOKIE = "suyton_attempt"
ATTEMPT_SECONDS = 600


@router.get("/with/{provider_id}")
async def redirect_to_provider(
    provider_id: str,
    ctx: AnyContext,
    next: str = "/",  # noqa: A002 (the field's public name)
    ties: str = "",
) -> Response:
    """Redirect to the provider. To link it to the current account, ``ties`` is the CSRF token."""
    from api.web.auth import openid

    provider = _provider(ctx, provider_id)
    is_linking = (
        bool(ties) and ctx.is_signed_in and compare_digest(ties.encode(), ctx.csrf.encode())
    )
    try:
        url, attempt = await run_in_threadpool(
            openid.begin, provider, _callback_url(ctx, provider), local_path(next), ties=is_linking
        )
    except openid.ProviderRefused:
        return await _show_refusal(ctx, "fault.provider_away", provider)
    response = RedirectResponse(url, 303)
    response.set_cookie(
        cookie_name(ATTEMPT_COOKIE, ctx.container.settings),
        str(attempt),
        max_age=ATTEMPT_SECONDS,
        httponly=True,
        secure=ctx.container.settings.cookie_secure,
        samesite="lax",
    )
    return response


@router.get("/back/{provider_id}")
async def return_from_provider(provider_id: str, ctx: AnyContext) -> Response:
    """Handle the provider's callback: sign the user in, or link their account."""
    from api.web.auth import openid

    provider, name = (
        _provider(ctx, provider_id),
        cookie_name(ATTEMPT_COOKIE, ctx.container.settings),
    )
    attempt = Attempt.read(ctx.request.cookies.get(name, ""))
    if attempt is None or attempt.provider != provider.id:
        return await _show_refusal(ctx, "fault.provider_refused", provider)
    # Behind a proxy, the request's URL differs from the redirect URI given to the provider.
    sent = f"{_callback_url(ctx, provider)}?{ctx.request.url.query}"
    try:
        claims = await run_in_threadpool(
            openid.claims_of, provider, _callback_url(ctx, provider), sent, attempt
        )
    except openid.ProviderRefused:
        return await _show_refusal(ctx, "fault.provider_refused", provider)
    account = await run_in_threadpool(_find_or_link_account, ctx, provider, attempt, claims)
    if account is None:
        return await _show_refusal(ctx, "fault.provider_unknown", provider)
    await _sync_offices(ctx, provider, account, claims)
    response = await run_in_threadpool(complete_sign_in, ctx, account, attempt.next)
    response.delete_cookie(name, secure=ctx.container.settings.cookie_secure)
    return response


def _provider(ctx: PageContext, provider_id: str) -> Provider:
    if provider_id not in ctx.container.providers:
        raise HTTPException(404)
    return ctx.container.providers[provider_id]


def _callback_url(ctx: PageContext, provider: Provider) -> str:
    return f"{ctx.container.settings.public_url}{router.prefix}/back/{provider.id}"


def _find_or_link_account(
    ctx: PageContext, provider: Provider, attempt: Attempt, claims: Mapping[str, Any]
) -> Account | None:
    """Find the account linked to the provider's subject, or link one now if allowed."""
    credentials, subject = ctx.container.database.credentials, str(claims["sub"])
    if attempt.ties:
        return credentials.tie(ctx.actor.account_id, provider.id, subject)
    if known := credentials.tied(provider.id, subject):
        return known
    login = str(claims.get(provider.login_claim, "")) if provider.login_claim else ""
    named = credentials.id_of(login) if login else ""
    return credentials.tie(named, provider.id, subject) if named else None


async def _sync_offices(
    ctx: PageContext, provider: Provider, account: Account, claims: Mapping[str, Any]
) -> None:
    """Grant and revoke the offices that the provider manages, according to its claims.

    Other offices stay unchanged, as do those whose claim the provider withheld.
    """
    person = await run_in_threadpool(ctx.container.database.people.person, account.id)
    held = {f"{one.role}/{one.scope_id}" for one in person.held(ctx.now) if not one.in_place_of}
    claimed = {one.office for one in provider.offices if one.is_in(claims)}
    lacking = provider.lacking(claims)
    withheld = {one.office for one in provider.offices if one.claim in lacking}
    for office in sorted({one.office for one in provider.offices}):
        key = f"{provider.id}:{uuid4().hex}"
        if office in claimed - held:
            request = Appoint(PROCESS, office, ctx.today, remark=provider.name)
            await ctx.container.acts.do(account.id, key, request)
        elif office in held - claimed - withheld:
            await ctx.container.acts.do(account.id, key, Relieve(PROCESS, office, provider.name))


async def _show_refusal(ctx: PageContext, sentence: str, provider: Provider) -> Response:
    form = await read_posted_form(ctx.request)
    ctx.refusal = Refusal(ctx.say(sentence, name=provider.name), form, 401)
    return await run_in_threadpool(ctx.page, "sign_in.html", next="/", unsent=None)
