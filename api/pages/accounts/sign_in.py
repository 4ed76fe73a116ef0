"""Signing in and out, and the language of the pages."""

import json
from dataclasses import dataclass, replace
from functools import partial
from urllib.parse import quote

from fastapi import FastAPI, HTTPException, Request
from starlette.concurrency import run_in_threadpool
from starlette.responses import FileResponse, RedirectResponse, Response

from api.errors import ApiFault, SignInRefused
from api.pages.base.context import AnyContext, PageContext, PasskeyNeeded, SignInNeeded
from api.pages.base.forms import (
    OWN_FIELDS,
    FormError,
    Refusal,
    local_path,
    parse_count,
    read_posted_form,
)
from api.web.auth import passkeys
from api.web.auth.identity import (
    LANGUAGE_COOKIE,
    admit_person,
    begun_session,
    finish_session,
    read_session_secret,
    start_session,
)
from api.web.middleware.body_limit import BYTES_PER_MB, WITHOUT_FILES_MB
from api.web.routing import page_router
from api.web.templating import STATIC, static_version
from suyton.adapters.persistence.accounts import Account
from suyton.adapters.persistence.credentials import SignInSession
from suyton.wording import LANGUAGES

router = page_router()

YEAR_SECONDS = 365 * 24 * 3600
NOT_CARRIED_OVER = frozenset({"csrf", "review"})
"""Fields that are not carried through the sign-in page with an interrupted form."""


@dataclass(frozen=True)
class InterruptedForm:
    """A form submitted after its session ended, carried through the sign-in page."""

    to: str
    typed: tuple[tuple[str, str], ...]

    def __str__(self) -> str:
        return json.dumps([self.to, self.typed])

    @classmethod
    def read(cls, text: str) -> "InterruptedForm | None":
        """Parse the serialised form; return None if the text is empty or malformed."""
        try:
            to, typed = json.loads(text)
            return cls(local_path(to), tuple((str(name), str(value)) for name, value in typed))
        except (ValueError, TypeError, AttributeError, RecursionError):
            return None


def install(app: FastAPI) -> None:
    """Register the handlers that redirect to the sign-in page and to the passkey prompt."""

    @app.exception_handler(SignInNeeded)
    async def ask(request: Request, needed: SignInNeeded) -> Response:
        if unsent := await _capture_interrupted_form(request):
            return await run_in_threadpool(
                needed.ctx.page, "sign_in.html", next=needed.back, unsent=unsent
            )
        return RedirectResponse(f"/sign-in?next={quote(needed.back)}", 303)

    @app.exception_handler(PasskeyNeeded)
    async def prove(request: Request, needed: PasskeyNeeded) -> Response:
        return RedirectResponse(f"/prove?next={quote(needed.back)}", 303)


async def _capture_interrupted_form(request: Request) -> InterruptedForm | None:
    """Capture the submitted form, so that it can be resubmitted after signing in.

    Return None for forms with secrets or votes, and above the size limit of forms without files.
    Also for cross-site requests: another site's form would otherwise be offered to whoever signs in
    as if it were their own.
    """
    size = parse_count(request.headers.get("content-length", ""))
    if not _is_same_origin(request) or not size or size > WITHOUT_FILES_MB * BYTES_PER_MB:
        return None
    try:
        form = await read_posted_form(request)
    except HTTPException:
        return None
    own = ((name, one) for name in sorted(OWN_FIELDS - NOT_CARRIED_OVER) for one in form.many(name))
    typed = (*own, *form.typed)
    await form.fields.close()
    return None if form.is_secret or not form.act else InterruptedForm(request.url.path, typed)


def _is_same_origin(request: Request) -> bool:
    return request.headers.get("sec-fetch-site") == "same-origin"


@router.get("/")
def redirect_to_tasks(ctx: AnyContext) -> Response:
    """Redirect to the user's tasks, or to the sign-in page."""
    return RedirectResponse("/tasks" if ctx.is_signed_in else "/sign-in", 303)


@router.get("/sign-in")
def sign_in_page(ctx: AnyContext, next: str = "/") -> Response:  # noqa: A002 (the field's public name)
    """Show the sign-in form; ``next`` is the path to go to afterwards."""
    if ctx.is_signed_in:
        return RedirectResponse(local_path(next), 303)
    return ctx.page("sign_in.html", next=local_path(next), unsent=None)


@router.post("/sign-in")
async def sign_in(ctx: AnyContext) -> Response:
    """Start a session. A wrong login and a wrong password get the same response."""
    form = await read_posted_form(ctx.request)
    where = local_path(form.text("next"))
    unsent = InterruptedForm.read(form.text("unsent")) if _is_same_origin(ctx.request) else None
    password = form.fields.get("password", "")
    try:
        if is_cross_site_form(ctx) or not isinstance(password, str):
            raise SignInRefused()
        account = await admit_person(ctx.request, form.text("login"), password, ctx.now)
    except SignInRefused:
        ctx.refusal = Refusal(ctx.say("fault.not_signed_in"), form, 401)
        return await run_in_threadpool(ctx.page, "sign_in.html", next=where, unsent=unsent)
    return await run_in_threadpool(complete_sign_in, ctx, account, where, unsent)


def complete_sign_in(
    ctx: PageContext, account: Account, where: str, unsent: InterruptedForm | None = None
) -> Response:
    """Start a session, and continue to ``where`` or to the interrupted form.

    A user who has a passkey is asked for it first.
    """
    going = RedirectResponse(where, 303)
    ctx.container.database.credentials.end_session(read_session_secret(ctx.request))
    secret, session = start_session(ctx.container, going, account, ctx.now)
    if not session.awaits_key:
        response = _continue_after_sign_in(ctx, session, where, unsent)
    else:
        response = render_passkey_prompt(ctx, secret, account, where, unsent=unsent)
    for cookie in going.headers.getlist("set-cookie"):
        response.headers.append("set-cookie", cookie)
    return response


def _continue_after_sign_in(
    ctx: PageContext, session: SignInSession, where: str, unsent: InterruptedForm | None
) -> Response:
    actor = ctx.container.database.accounts.actor_of(session.account)
    if unsent is None:
        lacks = passkeys.lacks_required_passkey(ctx.container, actor, ctx.now)
        return RedirectResponse(f"/account/keys/new?next={quote(where)}" if lacks else where, 303)
    known = replace(ctx, actor=actor, csrf=session.csrf)
    return known.page("unsent.html", unsent=unsent, next=where)


def render_passkey_prompt(
    ctx: PageContext,
    secret: str,
    account: Account,
    where: str,
    *,
    unsent: InterruptedForm | None = None,
    to: str = "/sign-in/key",
) -> Response:
    """Render the passkey prompt; ``secret`` is the session's secret."""
    options = passkeys.authentication_options(ctx.container, secret, account)
    return ctx.page(
        "people/key.html",
        asked=options,
        next=where,
        unsent=unsent,
        to=to,
        works_at=passkeys.address(ctx.container),
    )


@router.post("/sign-in/key")
async def prove_by_key(ctx: AnyContext) -> Response:
    """Verify the passkey, the second factor after the password."""
    form, secret = await read_posted_form(ctx.request), read_session_secret(ctx.request)
    session = await run_in_threadpool(begun_session, ctx.request, ctx.now)
    if session is None or is_cross_site_form(ctx):
        return RedirectResponse("/sign-in", 303)
    where = local_path(form.text("next"))
    unsent = InterruptedForm.read(form.text("unsent")) if _is_same_origin(ctx.request) else None
    verify = partial(
        passkeys.prove, ctx.container, secret, session.account, form.text("credential")
    )
    try:
        await run_in_threadpool(verify, ctx.now)
    except ApiFault:
        ctx.refusal = Refusal(ctx.say("problem.key_refused"), form, 403)
        page = partial(render_passkey_prompt, ctx, secret, session.account, where, unsent=unsent)
        return await run_in_threadpool(page)
    return await run_in_threadpool(_continue_after_sign_in, ctx, session, where, unsent)


@router.post("/sign-out")
async def sign_out(ctx: AnyContext) -> Response:
    """End the session, in the browser and in the database."""
    form = await read_posted_form(ctx.request)
    response = RedirectResponse("/sign-in", 303)
    try:
        form.check(ctx.csrf)
    except FormError:
        return response
    await run_in_threadpool(finish_session, ctx.request, response)
    return response


@router.post("/language")
async def choose_language(ctx: AnyContext) -> Response:
    """Store the language in a cookie, and redirect back."""
    form = await read_posted_form(ctx.request)
    response = RedirectResponse(local_path(form.text("next")), 303)
    if form.text("language") in LANGUAGES and not is_cross_site_form(ctx):
        response.set_cookie(
            LANGUAGE_COOKIE,
            form.text("language"),
            max_age=YEAR_SECONDS,
            secure=ctx.container.settings.cookie_secure,
            samesite="lax",
        )
    return response


@router.get("/static/{version}/{name}")
def serve_static(version: str, name: str) -> Response:
    """Serve a static file. Its URL changes with its content, so it is cached for a year."""
    file = next((one for one in STATIC.iterdir() if one.name == name), None)
    if file is None:
        raise HTTPException(404)
    max_age = YEAR_SECONDS if version == static_version() else 0
    return FileResponse(file, headers={"Cache-Control": f"public, max-age={max_age}"})


def is_cross_site_form(ctx: AnyContext) -> bool:
    """Return whether the request is cross-site, for forms that have no CSRF token."""
    return ctx.request.headers.get("sec-fetch-site", "none") not in {"none", "same-origin"}
