"""Who calls, how they sign in, in which language, and under which key they act."""

import logging
from dataclasses import dataclass, replace
from datetime import UTC, date, datetime, timedelta
from functools import partial
from hmac import compare_digest
from typing import Annotated

from anyio import to_thread
from fastapi import Depends, Header, Request, Response
from fastapi.security import APIKeyCookie, HTTPAuthorizationCredentials, HTTPBearer
from starlette.concurrency import run_in_threadpool

from api.errors import ApiFault, SignInRefused
from api.limits import address_of
from api.openapi import KEY, KEY_LENGTH
from api.parts import READING, Parts, parts_of
from api.passkeys import needs_proof
from api.sight import sight_of
from suyton.domain.authority import Actor
from suyton.domain.calendar import HANOI
from suyton.persistence.accounts import NOTED_EVERY, Account, SignInSession
from suyton.persistence.callers import Identity
from suyton.persistence.lists import Sight
from suyton.settings import Settings
from suyton.wording import LANGUAGES, Language

SESSION_COOKIE = "suyton_session"
DEVICE_COOKIE = "suyton_device"
OVER_HTTPS = "__Host-"
"""Before a cookie's name: no other host and no plain connection can set it (RFC 6265bis, 4.1.3.2)."""
YEAR = timedelta(days=365)
LANGUAGE_COOKIE = "language"

_bearer = HTTPBearer(auto_error=False, description="A token from POST /api/v1/tokens.")
log = logging.getLogger("suyton.sign_in")


def _kept_by(request: Request, cookie: str) -> str:
    """What the caller's browser keeps for us under this name; empty for nothing."""
    return request.cookies.get(cookie_name(cookie, parts_of(request).settings), "")


def own_secret(request: Request) -> str:
    """The secret of the session in which the caller asks; empty for none."""
    return _kept_by(request, SESSION_COOKIE)


def cookie_name(cookie: str, settings: Settings) -> str:
    """What a cookie of ours is called; over HTTPS so that no other host can set it."""
    return f"{OVER_HTTPS}{cookie}" if settings.cookie_secure else cookie


_cookie = APIKeyCookie(
    name=f"{OVER_HTTPS}{SESSION_COOKIE}",
    auto_error=False,
    description="The session of POST /api/v1/session; acts send its X-CSRF-Token too.",
)


@dataclass(frozen=True)
class Caller:
    """A signed-in person, with the appointments they hold."""

    account: Account
    actor: Actor
    at: datetime
    told_by: str = ""
    """The other system whose event a program passes on, and the event's id there; empty for none."""
    reads_only: bool = False
    """Whether they ask by a token that does nothing but read."""
    sight: Sight | None = None
    """What they may read; known from the start where the request only reads."""

    @property
    def today(self) -> date:
        """The day in Vietnam on which they ask."""
        return self.at.astimezone(HANOI).date()


def signed_in(
    request: Request,
    bearer: Annotated[HTTPAuthorizationCredentials | None, Depends(_bearer)],
    _: Annotated[str | None, Depends(_cookie)],
) -> Caller:
    """The caller; a token is looked at before a cookie, which is described by its name over HTTPS.

    Raises:
        ApiFault: not_signed_in; csrf_missing where a browser's session acts without it;
            token_reads_only, token_narrow.
    """
    parts, now = parts_of(request), datetime.now(UTC)
    with parts.database.outside_moment():
        found = _of_token(request, bearer.credentials, now) if bearer else _of_browser(request, now)
        if found is None:
            raise ApiFault("not_signed_in")
        actor = replace(found.actor, is_unproved=needs_proof(found, now))
        # Nearly every read needs it, and here it costs no second trip to the thread pool.
        is_read = request.method in READING
        sight = sight_of(parts.records, actor, now, found.provinces.values) if is_read else None
    reads_only = found.token is not None and found.token.reads_only
    caller = Caller(found.account, actor, now, reads_only=reads_only, sight=sight)
    request.state.actor = caller.actor  # whoever refuses an act must know who is told so
    return caller


def asking(
    request: Request,
    bearer: Annotated[HTTPAuthorizationCredentials | None, Depends(_bearer)],
    _: Annotated[str | None, Depends(_cookie)],
) -> Caller:
    """The caller of a question that is posted, being long. It changes nothing, so a browser's
    session is enough; raises ApiFault not_signed_in."""
    now = datetime.now(UTC)
    if bearer is not None:
        found = _of_token(request, bearer.credentials, now, asks=True)
    else:
        found = identify_browser(request, now)
    if found is None:
        raise ApiFault("not_signed_in")
    return Caller(found.account, found.actor, now)


def identify_browser(request: Request, now: datetime) -> Identity | None:
    """Find who holds the live session of the caller's browser, once every proof was given."""
    found = _of_cookie(request, now)
    return found if found and found.session and not found.session.awaits_key else None


def begun_session(request: Request, now: datetime) -> SignInSession | None:
    """Find the caller's session, though a key may still have to be shown."""
    found = _of_cookie(request, now)
    return found.session if found else None


def _of_cookie(request: Request, now: datetime) -> Identity | None:
    secret, parts = own_secret(request), parts_of(request)
    if not secret:
        return None
    idle = timedelta(minutes=parts.settings.session_idle_minutes)
    found = parts.database.callers.by_session(secret, now, idle)
    # What a page's script reads by itself keeps nobody signed in.
    by_hand = request.headers.get("sec-fetch-dest", "document") == "document"
    is_use = by_hand or request.method not in READING
    if found and found.session and is_use and _is_stale(found.session.used_at, now):
        parts.database.accounts.note_use(secret, now)
    return found


def _is_stale(used_at: datetime | None, now: datetime) -> bool:
    return used_at is None or used_at < now - NOTED_EVERY


def _of_token(
    request: Request, secret: str, now: datetime, *, asks: bool = False
) -> Identity | None:
    """Find whose token it is, and check its limits. ``asks``: what is posted changes nothing."""
    database = parts_of(request).database
    found = database.callers.by_token(secret, now)
    if found is None or (token := found.token) is None:
        return None
    if _is_stale(token.used_at, now):
        database.accounts.note_use(secret, now, is_token=True)
    if token.reads_only and not asks and request.method not in READING:
        raise ApiFault("token_reads_only")
    if token.only and f"{request.url.path}/".split("/")[3] != token.only:
        raise ApiFault("token_narrow", only=token.only)
    return found


def _of_browser(request: Request, now: datetime) -> Identity | None:
    found = identify_browser(request, now)
    if found and found.session and request.method not in READING:
        # A cookie comes along with whatever another site makes the browser send.
        given = request.headers.get("x-csrf-token", "")
        if not compare_digest(given.encode(), found.session.csrf.encode()):
            raise ApiFault("csrf_missing")
    return found


async def admit_person(request: Request, login: str, password: str, at: datetime) -> Account:
    """The account whose password this is.

    Raises:
        SignInRefused: alike for a wrong login and a wrong password.
        ApiFault: too_many_attempts.
    """
    parts, address = parts_of(request), address_of(request)
    accounts, limits = parts.database.accounts, parts.sign_in_limits
    kept = _kept_by(request, DEVICE_COOKIE)
    device = await run_in_threadpool(accounts.device_known, login, kept)
    async with limits.guess(login.strip().lower(), address, device):
        check = partial(accounts.check_password, login, password, at)
        account = await to_thread.run_sync(check, limiter=limits.places)
        if account is None:
            # Not what was typed: some type their password where the login belongs.
            tried = await run_in_threadpool(accounts.id_of, login) or "unknown"
            log.info("sign_in.refused", extra={"account": tried, "address": address})
            raise SignInRefused()
    return account


async def change_password(
    request: Request, account: Account, present: str, wanted: str, at: datetime
) -> None:
    """The caller has another password. Every other session and token of theirs ends.

    Raises:
        SignInRefused: the present one is wrong.
        ApiFault: too_many_attempts.
        PasswordShort, PasswordKnown.
    """
    await admit_person(request, account.login, present, at)
    kept = request.headers.get("authorization", "").partition(" ")[2] or own_secret(request)
    change = parts_of(request).database.accounts.change_password
    await run_in_threadpool(change, account, wanted, kept)


def start_session(
    parts: Parts, response: Response, account: Account, at: datetime
) -> tuple[str, SignInSession]:
    """Sign this browser in, and let it be known again when the account signs in here. Gives the
    session with its secret."""
    settings, accounts = parts.settings, parts.database.accounts
    expires_at = at + timedelta(hours=settings.session_hours)
    secret, session = accounts.open_session(account.id, at, expires_at)
    device = accounts.new_device(account.id)
    for cookie, value, until in (
        (SESSION_COOKIE, secret, expires_at),
        (DEVICE_COOKIE, device, at + YEAR),
    ):
        response.set_cookie(
            cookie_name(cookie, settings),
            value,
            expires=until,
            httponly=True,
            secure=settings.cookie_secure,
            samesite="lax",
        )
    log.info("sign_in.done", extra={"account": account.id, "awaits_key": session.awaits_key})
    return secret, session


def finish_session(request: Request, response: Response) -> None:
    """The session ends in the browser and in the records."""
    parts = parts_of(request)
    parts.database.accounts.end_session(own_secret(request))
    response.delete_cookie(
        cookie_name(SESSION_COOKIE, parts.settings), secure=parts.settings.cookie_secure
    )
    # Going back in the browser shows nothing of what was read.
    response.headers["Clear-Site-Data"] = '"cache"'


async def idempotency_key(
    key: Annotated[
        str | None,
        Header(
            alias=KEY,
            description="Chosen by the caller, new for each act; the same key again does nothing "
            "and gives the same receipt.",
            examples=["5f0c2b1e-propose"],
        ),
    ] = None,
) -> str:
    """The caller's key for one act; raises ApiFault idempotency_key_missing."""
    if key is None or not 0 < len(key) <= KEY_LENGTH or not key.isprintable():
        raise ApiFault("idempotency_key_missing")
    return key


SignedIn = Annotated[Caller, Depends(signed_in)]
Asking = Annotated[Caller, Depends(asking)]
Key = Annotated[str, Depends(idempotency_key)]


def language_of(request: Request) -> Language:
    """The language that the caller chose by the switch on a page, else the one that their browser or
    program asks for first; Vietnamese where neither names one that we speak."""
    chosen = request.cookies.get(LANGUAGE_COOKIE)
    return next((one for one in LANGUAGES if one == chosen), _language_asked(request))


def _language_asked(request: Request) -> Language:
    """The language with the greatest weight among those we speak; the first of equals."""
    best: Language = LANGUAGES[0]
    weight = 0.0
    for part in request.headers.get("accept-language", "").split(","):
        name, _, options = part.strip().partition(";")
        spoken = next((one for one in LANGUAGES if name.strip().lower().split("-")[0] == one), None)
        given = _weight(options)
        if spoken is not None and given > weight:
            best, weight = spoken, given
    return best


def _weight(options: str) -> float:
    name, _, value = options.strip().partition("=")
    if name.strip() != "q":
        return 1.0
    try:
        return float(value)
    except ValueError:
        return 0.0
