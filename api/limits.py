"""Limits on request size, upload speed, request rate and sign-ins; security headers."""

import asyncio
import ipaddress
import math
import threading
import time
from collections import OrderedDict
from collections.abc import AsyncIterator, Callable, Collection, Iterator
from contextlib import ExitStack, asynccontextmanager, contextmanager, suppress
from dataclasses import dataclass, field
from functools import cached_property, partial
from typing import TypeVar
from weakref import WeakValueDictionary

from anyio import CapacityLimiter
from fastapi import Request
from python_multipart.multipart import parse_options_header
from starlette.datastructures import Headers
from starlette.exceptions import HTTPException
from starlette.types import ASGIApp, Message, Receive, Scope, Send

from api.errors import ApiFault, SignInRefused
from api.files import LIMIT_MB as CHECKED_FILE_MB

BYTES_PER_MB = 1024 * 1024

FILES_IN_A_FORM = 4
"""How many files of the maximum size fit in one page form; more fit if they are smaller."""

FIELDS_MB = 1
"""Extra room in a form for fields, boundaries and file names."""

WITHOUT_FILES_MB = 1
"""Limit for JSON or a form without files.

Temporal rejects messages of 2 MB, and parsing a form blocks the event loop.
"""

MOST_FIELDS, FIELDS_OF_A_STRANGER = 10_000, 1_000
"""Maximum fields in a page form, for signed-in and for anonymous users.

A list has one per name, and a bloc's adoption three per disputed score.
"""

GRACE_SECONDS = 30
LEAST_BYTES_A_SECOND = 16 * 1024
"""Minimum upload speed: 50 MB may take almost an hour; a stalled body fails after 30 seconds."""

PATIENCE_SECONDS = 10
UNREAD_BYTES = 4 * BYTES_PER_MB
"""Time and size limits for draining an unread body; see :meth:`BodyLimit.__call__`."""


Endpoint = TypeVar("Endpoint", bound=Callable[..., object])

_with_files: dict[object, Collection[str] | None] = {}
"""The acts whose forms may carry files, by endpoint; None allows all."""


def takes_files(endpoint: Endpoint) -> Endpoint:
    """Mark a route as accepting uploads. Other routes accept only a small body."""
    _with_files[endpoint] = None
    return endpoint


def takes_files_with(acts: Collection[str]) -> Callable[[Endpoint], Endpoint]:
    """Mark a route with a ``{name}`` parameter as accepting uploads for these acts."""

    def marked(endpoint: Endpoint) -> Endpoint:
        _with_files[endpoint] = acts
        return endpoint

    return marked


def may_carry_files(scope: Scope) -> bool:
    """Return whether the request's route accepts uploads."""
    acts = _with_files.get(scope.get("endpoint"), ())
    return acts is None or scope["path_params"].get("name") in acts


class BodyRefused(HTTPException):
    """The request body was rejected before it was fully read; ``code`` is the problem code."""

    def __init__(self, status: int, code: str, **facts: str) -> None:
        super().__init__(status)
        self.code = code
        self.facts = facts


@dataclass(frozen=True)
class Allowance:
    """A request's size limit, and the problem code for exceeding it."""

    limit_mb: int
    code: str
    beside_mb: int = 0

    @property
    def limit_bytes(self) -> int:
        return (self.limit_mb + self.beside_mb) * BYTES_PER_MB


def allowance(path: str, with_files: bool, upload_limit_mb: int) -> Allowance:
    """Return the size limit for ``path``: one file for the API, several for a page."""
    if not with_files:
        return Allowance(WITHOUT_FILES_MB, "request_too_large")
    if path.rstrip("/").endswith("/verify"):
        return Allowance(CHECKED_FILE_MB, "file_too_large", FIELDS_MB)
    if path.startswith("/api/"):
        return Allowance(upload_limit_mb, "file_too_large", FIELDS_MB)
    return Allowance(upload_limit_mb * FILES_IN_A_FORM, "request_too_large", FIELDS_MB)


def check_charset(content_type: str) -> None:
    """Raise BodyRefused for a form that is not UTF-8.

    Some encodings take minutes to decode, or fail. The header is parsed as the form parser does it.
    """
    kind, options = parse_options_header(content_type)
    given = options.get(b"charset", b"utf-8").decode("latin-1")
    is_form = kind.startswith(b"multipart/") or kind == b"application/x-www-form-urlencoded"
    if is_form and given.lower() not in {"utf-8", "utf8"}:
        raise BodyRefused(415, "charset_refused", charset=given[:40])


class BodyLimit:
    """ASGI middleware that answers 413 to an oversized body and 408 to a stalled one."""

    def __init__(
        self,
        app: ASGIApp,
        limit_mb: int,
        patience: float = PATIENCE_SECONDS,
        grace: float = GRACE_SECONDS,
    ) -> None:
        self._app = app
        self._limit_mb = limit_mb
        self._patience = patience
        self._grace = grace

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Enforce the limits while the application reads the body.

        A browser sends its whole form before reading the response, and shows a connection error if
        interrupted. So a rejected or unread body is drained for a while before closing.
        """
        if scope["type"] != "http":
            await self._app(scope, receive, send)
            return
        body = _Body(scope, receive, self._limit_mb, self._grace)

        async def answered(message: Message) -> None:
            if message["type"] == "http.response.start" and not await body.ends(self._patience):
                message["headers"] = [*message.get("headers", []), (b"connection", b"close")]
            await send(message)

        await self._app(scope, body, answered)


class _Body:
    """An ASGI ``receive`` wrapper that enforces the size and speed limits."""

    def __init__(self, scope: Scope, receive: Receive, upload_limit_mb: int, grace: float) -> None:
        self._scope = scope
        self._headers = Headers(scope=scope)
        self._receive = receive
        self._upload_limit_mb = upload_limit_mb
        self._grace = self._patience = grace
        """The maximum and the remaining seconds to wait for the sender."""
        self._taken = 0
        self._is_too_long = False
        self._has_more = "content-length" in self._headers or "transfer-encoding" in self._headers

    @cached_property
    def _allowed(self) -> Allowance:
        # Lazy, because the route is matched only just before the body is read.
        return allowance(self._scope["path"], may_carry_files(self._scope), self._upload_limit_mb)

    async def __call__(self) -> Message:
        if not self._taken:
            check_charset(self._headers.get("content-type", ""))
            self._check(int(self._headers.get("content-length", "0")))
        message = await self._take()
        self._check(self._taken)
        return message

    def _check(self, size: int) -> None:
        self._is_too_long = size > self._allowed.limit_bytes
        if self._is_too_long:
            raise BodyRefused(413, self._allowed.code, limit=str(self._allowed.limit_mb))

    async def ends(self, seconds: float) -> bool:
        """Drain the body within the limits, and return whether it ended."""
        longest = self._taken + (self._allowed.limit_bytes if self._is_too_long else UNREAD_BYTES)
        with suppress(TimeoutError, BodyRefused):
            async with asyncio.timeout(seconds):
                while self._has_more and self._taken <= longest:
                    await self._take()
        return not self._has_more

    async def _take(self) -> Message:
        if not self._has_more:
            # Only the disconnect message can follow, so no timeout applies.
            return await self._receive()
        began = time.monotonic()
        try:
            async with asyncio.timeout(self._patience):
                message = await self._receive()
        except TimeoutError:
            self._patience = 0
            raise BodyRefused(408, "request_too_slow") from None
        if message["type"] == "http.disconnect":
            # Nobody reads this response, but it keeps a disconnect from counting as a server error.
            raise BodyRefused(400, "request_refused")
        size = len(message.get("body", b""))
        # Count only the time spent waiting, not our own processing time.
        regained = size / LEAST_BYTES_A_SECOND - (time.monotonic() - began)
        self._patience = min(self._grace, self._patience + regained)
        self._taken += size
        self._has_more = message.get("more_body", False)
        return message


class SafeHeaders:
    """ASGI middleware that adds security headers, unless the response sets its own.

    They forbid framing, MIME sniffing, third-party content and caching.
    """

    HEADERS = (
        (b"cache-control", b"no-store"),
        (b"x-content-type-options", b"nosniff"),
        (b"x-frame-options", b"DENY"),
        (b"referrer-policy", b"same-origin"),
        (
            b"content-security-policy",
            b"default-src 'none'; style-src 'self'; script-src 'self'; connect-src 'self'; "
            b"img-src 'self' data:; form-action 'self'; base-uri 'none'; frame-ancestors 'none'",
        ),
    )
    OVER_HTTPS = (b"strict-transport-security", b"max-age=31536000; includeSubDomains")
    """HSTS for one year (RFC 6797)."""

    def __init__(self, app: ASGIApp, over_https: bool) -> None:
        self._app = app
        self._headers = (*self.HEADERS, self.OVER_HTTPS) if over_https else self.HEADERS

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        async def guarded(message: Message) -> None:
            if message["type"] == "http.response.start":
                present = {name.lower() for name, _ in message.setdefault("headers", [])}
                message["headers"] = [
                    *message["headers"],
                    *(header for header in self._headers if header[0] not in present),
                ]
            await send(message)

        await self._app(scope, receive, guarded)


REMEMBERED = 10_000
"""Callers tracked per rate limit; the least recently seen is evicted first."""

_OF_ONE_HOUSEHOLD = 64
"""One IPv6 subscriber gets a /64 network, which counts as one caller (RFC 6177)."""


@dataclass
class _Bucket:
    tokens: float
    filled_at: float


class RateLimit:
    """A token bucket per IP address or name: ``burst`` tokens, one more every ``seconds_each``.

    The state is per process, so n API processes allow up to n times the rate.
    """

    def __init__(
        self,
        burst: int,
        seconds_each: float,
        clock: Callable[[], float] = time.monotonic,
        refusal: Callable[..., Exception] = partial(ApiFault, "too_many_requests"),
    ) -> None:
        self._burst = burst
        self._seconds_each = seconds_each
        self._clock = clock
        self._refusal = refusal
        self._buckets: OrderedDict[str, _Bucket] = OrderedDict()
        self._lock = threading.Lock()
        self._turns: WeakValueDictionary[str, asyncio.Lock] = WeakValueDictionary()

    def take(self, caller: str) -> None:
        """Take a token, or raise the refusal with the seconds until the next one."""
        seconds = self._wait(caller_at(caller))
        if seconds:
            raise self._refusal(seconds=str(seconds))

    @contextmanager
    def guess(self, caller: str, wrong: type[Exception]) -> Iterator[None]:
        """Take a token for an attempt, and refund it unless the block raises ``wrong``.

        Charging first keeps concurrent attempts within the limit.
        """
        self.take(caller)
        is_wrong = False
        try:
            yield
        except wrong:
            is_wrong = True
            raise
        finally:
            with self._lock:
                bucket = self._buckets.get(caller_at(caller))
                if bucket and not is_wrong:
                    bucket.tokens += 1

    def turn(self, caller: str) -> asyncio.Lock:
        """Return the lock that serialises a caller's attempts.

        Without it, many concurrent correct attempts would exhaust the limit for wrong ones.
        """
        return self._turns.setdefault(caller, asyncio.Lock())

    def _wait(self, caller: str) -> int:
        with self._lock:
            now = self._clock()
            bucket = self._buckets.pop(caller, None) or _Bucket(self._burst, now)
            gained = (now - bucket.filled_at) / self._seconds_each
            bucket = _Bucket(min(self._burst, bucket.tokens + gained), now)
            self._buckets[caller] = bucket
            while len(self._buckets) > REMEMBERED:
                self._buckets.popitem(last=False)
            if bucket.tokens < 1:
                # A refused request costs no token, so a retry after the stated delay succeeds.
                return max(1, math.ceil((1 - bucket.tokens) * self._seconds_each))
            bucket.tokens -= 1
            return 0


def caller_at(address: str) -> str:
    """Return the rate-limit key of an IP address: itself, or its /64 network for IPv6."""
    try:
        found = ipaddress.ip_address(address.partition("%")[0])
    except ValueError:
        return address
    if isinstance(found, ipaddress.IPv6Address):
        if found.ipv4_mapped is not None:
            return str(found.ipv4_mapped)
        return str(ipaddress.ip_network((found, _OF_ONE_HOUSEHOLD), strict=False))
    return str(found)


EXPORTS_AT_ONCE = 2
"""Each export takes a CPU away from page requests."""
EXPORT_SECONDS = 15
"""The Retry-After when all export slots are taken."""


class ExportPlaces:
    """Limits how many long lists and packages are exported concurrently."""

    def __init__(self) -> None:
        self._free = threading.BoundedSemaphore(EXPORTS_AT_ONCE)

    @contextmanager
    def take(self) -> Iterator[None]:
        """Hold a slot; raise ApiFault exports_busy if none is free."""
        if not self._free.acquire(blocking=False):
            raise ApiFault("exports_busy", seconds=str(EXPORT_SECONDS))
        try:
            yield
        finally:
            self._free.release()


@dataclass(frozen=True)
class PublicLimits:
    """Rate limits per IP address for the public endpoints."""

    questions: RateLimit = field(default_factory=lambda: RateLimit(60, 2.0))
    """Lookups by code and published lists: a burst of 60, then 30 a minute."""
    checks: RateLimit = field(default_factory=lambda: RateLimit(10, 15.0))
    """File verifications, which are CPU-heavy: a burst of 10, then 4 a minute."""
    tiles: RateLimit = field(default_factory=lambda: RateLimit(600, 0.2))
    """Transparency log tiles of 256 entries: a burst of 600, then 5 a second."""


LETTERS_OF_A_LOGIN = 200
"""No login is longer; the rate-limit key is truncated to this length."""

_guesses = partial(RateLimit, refusal=partial(ApiFault, "too_many_attempts"))


@dataclass(frozen=True)
class SignInLimits:
    """Rate limits for wrong passwords. See docs/security.md for the reasons."""

    places: CapacityLimiter = field(default_factory=lambda: CapacityLimiter(2))
    """Limits concurrent password checks, which take a CPU and 64 MB each.

    Waiting for a slot does not block the shared thread pool.
    """

    here: RateLimit = field(default_factory=lambda: _guesses(8, 60.0))
    """Per account and device or IP address: a burst of 8, then one a minute."""
    place: RateLimit = field(default_factory=lambda: _guesses(40, 15.0))
    """Per IP address, for all accounts; a whole office may share one."""
    account: RateLimit = field(default_factory=lambda: _guesses(40, 60.0))
    """Per account, from unknown devices."""

    @asynccontextmanager
    async def guess(self, login: str, address: str, device: str) -> AsyncIterator[None]:
        """Count a password attempt, which is wrong if the block raises SignInRefused.

        ``device`` identifies a browser where the account has signed in before. It has its own
        limit, so that an attacker elsewhere cannot lock the user out.

        Raises:
            ApiFault: too_many_attempts, with the seconds to wait.
        """
        login = login[:LETTERS_OF_A_LOGIN]
        here = f"{login} {device or caller_at(address)}"
        async with self.here.turn(here):
            with ExitStack() as counted:
                counted.enter_context(self.here.guess(here, SignInRefused))
                if not device:
                    counted.enter_context(self.place.guess(address, SignInRefused))
                    counted.enter_context(self.account.guess(login, SignInRefused))
                yield


def address_of(request: Request) -> str:
    """Return the client's IP address as the ASGI server reports it."""
    return request.client.host if request.client else ""
