"""Signing in and out, and the language of the pages."""

import json
from dataclasses import dataclass, replace
from functools import partial
from urllib.parse import quote

from fastapi import FastAPI, HTTPException, Request
from starlette.concurrency import run_in_threadpool
from starlette.responses import FileResponse, RedirectResponse, Response

from api import passkeys
from api.errors import ApiFault, SignInRefused
from api.identity import (
    LANGUAGE_COOKIE,
    admit_person,
    begun_session,
    finish_session,
    own_secret,
    start_session,
)
from api.limits import BYTES_PER_MB, WITHOUT_FILES_MB
from api.pages.desk import AnyDesk, Desk, ProofNeeded, SignInNeeded
from api.pages.forms import OWN_FIELDS, FormFault, Refusal, count_of, local_path, sent_form
from api.rendering import STATIC, static_version
from api.routing import page_router
from suyton.persistence.accounts import Account, SignInSession
from suyton.wording import LANGUAGES

router = page_router()

YEAR_SECONDS = 365 * 24 * 3600
ANEW = frozenset({"csrf", "review"})
"""What a form that goes through the sign-in page gets anew."""


@dataclass(frozen=True)
class InterruptedForm:
    """A form that found its session ended. It goes through the sign-in page and back to its own."""

    to: str
    typed: tuple[tuple[str, str], ...]

    def __str__(self) -> str:
        return json.dumps([self.to, self.typed])

    @classmethod
    def read(cls, text: str) -> "InterruptedForm | None":
        """What stood in the sign-in page; None for nothing, or for what this class did not write."""
        try:
            to, typed = json.loads(text)
            return cls(local_path(to), tuple((str(name), str(value)) for name, value in typed))
        except (ValueError, TypeError, AttributeError, RecursionError):
            return None


def install(app: FastAPI) -> None:
    """Let the application lead to the sign-in page whoever has not signed in."""

    @app.exception_handler(SignInNeeded)
    async def ask(request: Request, needed: SignInNeeded) -> Response:
        if unsent := await _unsent(request):
            return await run_in_threadpool(
                needed.desk.page, "sign_in.html", next=needed.back, unsent=unsent
            )
        return RedirectResponse(f"/sign-in?next={quote(needed.back)}", 303)

    @app.exception_handler(ProofNeeded)
    async def prove(request: Request, needed: ProofNeeded) -> Response:
        return RedirectResponse(f"/prove?next={quote(needed.back)}", 303)


async def _unsent(request: Request) -> InterruptedForm | None:
    """What a page of ours sent, but for secrets, votes, and more than a form without files has.

    Another site's form would otherwise wait for whoever signs in, as if it were their own.
    """
    size = count_of(request.headers.get("content-length", ""))
    if not _is_own(request) or not size or size > WITHOUT_FILES_MB * BYTES_PER_MB:
        return None
    try:
        form = await sent_form(request)
    except HTTPException:
        return None
    own = ((name, one) for name in sorted(OWN_FIELDS - ANEW) for one in form.many(name))
    typed = (*own, *form.typed)
    await form.fields.close()
    return None if form.is_secret or not form.act else InterruptedForm(request.url.path, typed)


def _is_own(request: Request) -> bool:
    return request.headers.get("sec-fetch-site") == "same-origin"


@router.get("/")
def redirect_to_tasks(desk: AnyDesk) -> Response:
    """The site's first page is what waits for the person."""
    return RedirectResponse("/tasks" if desk.is_signed_in else "/sign-in", 303)


@router.get("/sign-in")
def sign_in_page(desk: AnyDesk, next: str = "/") -> Response:  # noqa: A002 (the field's public name)
    """The sign-in form; ``next`` is where the person wanted to go."""
    if desk.is_signed_in:
        return RedirectResponse(local_path(next), 303)
    return desk.page("sign_in.html", next=local_path(next), unsent=None)


@router.post("/sign-in")
async def sign_in(desk: AnyDesk) -> Response:
    """Open a session; a wrong login and a wrong password are answered alike."""
    form = await sent_form(desk.request)
    where = local_path(form.text("next"))
    unsent = InterruptedForm.read(form.text("unsent")) if _is_own(desk.request) else None
    password = form.fields.get("password", "")
    try:
        if from_elsewhere(desk) or not isinstance(password, str):
            raise SignInRefused()
        account = await admit_person(desk.request, form.text("login"), password, desk.now)
    except SignInRefused:
        desk.refusal = Refusal(desk.say("fault.not_signed_in"), form, 401)
        return await run_in_threadpool(desk.page, "sign_in.html", next=where, unsent=unsent)
    return await run_in_threadpool(let_in, desk, account, where, unsent)


def let_in(
    desk: Desk, account: Account, where: str, unsent: InterruptedForm | None = None
) -> Response:
    """To where the person wanted to go, or back to the form that they had sent in vain; whoever has a
    key shows it first."""
    going = RedirectResponse(where, 303)
    desk.parts.database.accounts.end_session(own_secret(desk.request))
    secret, session = start_session(desk.parts, going, account, desk.now)
    if not session.awaits_key:
        response = _onward(desk, session, where, unsent)
    else:
        response = key_page(desk, secret, account, where, unsent=unsent)
    for cookie in going.headers.getlist("set-cookie"):
        response.headers.append("set-cookie", cookie)
    return response


def _onward(
    desk: Desk, session: SignInSession, where: str, unsent: InterruptedForm | None
) -> Response:
    actor = desk.parts.database.accounts.actor_of(session.account)
    if unsent is None:
        lacks = passkeys.lacks_key(desk.parts, actor, desk.now)
        return RedirectResponse(f"/account/keys/new?next={quote(where)}" if lacks else where, 303)
    known = replace(desk, actor=actor, csrf=session.csrf)
    return known.page("unsent.html", unsent=unsent, next=where)


def key_page(
    desk: Desk,
    secret: str,
    account: Account,
    where: str,
    *,
    unsent: InterruptedForm | None = None,
    to: str = "/sign-in/key",
) -> Response:
    """On which a person shows their key; ``secret`` is that of their session."""
    asked = passkeys.authentication_options(desk.parts, secret, account)
    return desk.page(
        "people/key.html",
        asked=asked,
        next=where,
        unsent=unsent,
        to=to,
        works_at=passkeys.address(desk.parts),
    )


@router.post("/sign-in/key")
async def prove_by_key(desk: AnyDesk) -> Response:
    """The second proof, after the password."""
    form, secret = await sent_form(desk.request), own_secret(desk.request)
    session = await run_in_threadpool(begun_session, desk.request, desk.now)
    if session is None or from_elsewhere(desk):
        return RedirectResponse("/sign-in", 303)
    where = local_path(form.text("next"))
    unsent = InterruptedForm.read(form.text("unsent")) if _is_own(desk.request) else None
    shown = partial(passkeys.prove, desk.parts, secret, session.account, form.text("credential"))
    try:
        await run_in_threadpool(shown, desk.now)
    except ApiFault:
        desk.refusal = Refusal(desk.say("problem.key_refused"), form, 403)
        page = partial(key_page, desk, secret, session.account, where, unsent=unsent)
        return await run_in_threadpool(page)
    return await run_in_threadpool(_onward, desk, session, where, unsent)


@router.post("/sign-out")
async def sign_out(desk: AnyDesk) -> Response:
    """End the session here and in the records."""
    form = await sent_form(desk.request)
    response = RedirectResponse("/sign-in", 303)
    try:
        form.check(desk.csrf)
    except FormFault:
        return response
    await run_in_threadpool(finish_session, desk.request, response)
    return response


@router.post("/language")
async def choose_language(desk: AnyDesk) -> Response:
    """Remember the language and go back to the page the switch was on."""
    form = await sent_form(desk.request)
    response = RedirectResponse(local_path(form.text("next")), 303)
    if form.text("language") in LANGUAGES and not from_elsewhere(desk):
        response.set_cookie(
            LANGUAGE_COOKIE,
            form.text("language"),
            max_age=YEAR_SECONDS,
            secure=desk.parts.settings.cookie_secure,
            samesite="lax",
        )
    return response


@router.get("/static/{version}/{name}")
def serve_static(version: str, name: str) -> Response:
    """A style sheet or a script; its address changes with its content, so it may be kept for long."""
    file = next((one for one in STATIC.iterdir() if one.name == name), None)
    if file is None:
        raise HTTPException(404)
    kept = YEAR_SECONDS if version == static_version() else 0
    return FileResponse(file, headers={"Cache-Control": f"public, max-age={kept}"})


def from_elsewhere(desk: AnyDesk) -> bool:
    """Whether another site sent the form, which no token of a session can tell here."""
    return desk.request.headers.get("sec-fetch-site", "none") not in {"none", "same-origin"}
