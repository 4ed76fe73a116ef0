"""How much one caller may send, how slowly, how often they may ask, and guess a password."""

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
"""As many papers of the full size may come with one form of a page; smaller ones may be more."""

FIELDS_MB = 1
"""For what stands beside the files in a form: fields, boundaries, names."""

WITHOUT_FILES_MB = 1
"""JSON, or a form without files. The engine takes no message of 2 MB, and while a form is read the
service does nothing else."""

MOST_FIELDS, FIELDS_OF_A_STRANGER = 10_000, 1_000
"""Of a page's form: a list has one for each name, a bloc's adoption three for each disputed score.
Whoever has not signed in sends no such form."""

GRACE_SECONDS = 30
LEAST_BYTES_A_SECOND = 16 * 1024
"""How slowly a body may come: a paper of 50 MB has almost an hour, a form that stops half a minute."""

PATIENCE_SECONDS = 10
UNREAD_BYTES = 4 * BYTES_PER_MB
"""How long, and how much of a body that nobody reads, see :meth:`BodyLimit.__call__`."""


Endpoint = TypeVar("Endpoint", bound=Callable[..., object])

_with_files: dict[object, Collection[str] | None] = {}
"""By endpoint: the acts whose forms may carry files; None: whatever is sent there may."""


def takes_files(endpoint: Endpoint) -> Endpoint:
    """Marks a route whose form may carry files; any other is sent little, and no file."""
    _with_files[endpoint] = None
    return endpoint


def takes_files_with(acts: Collection[str]) -> Callable[[Endpoint], Endpoint]:
    """Marks a route of many acts, named by ``{name}``, of which these may carry files."""

    def marked(endpoint: Endpoint) -> Endpoint:
        _with_files[endpoint] = acts
        return endpoint

    return marked


def may_carry_files(scope: Scope) -> bool:
    """Whether the route of this request takes files."""
    acts = _with_files.get(scope.get("endpoint"), ())
    return acts is None or scope["path_params"].get("name") in acts


class BodyRefused(HTTPException):
    """A body is not read to its end; ``code`` is the problem it is answered with."""

    def __init__(self, status: int, code: str, **facts: str) -> None:
        super().__init__(status)
        self.code = code
        self.facts = facts


@dataclass(frozen=True)
class Allowance:
    """How much one request may send, and with which problem it is told so."""

    limit_mb: int
    code: str
    beside_mb: int = 0

    @property
    def limit_bytes(self) -> int:
        return (self.limit_mb + self.beside_mb) * BYTES_PER_MB


def allowance(path: str, with_files: bool, upload_limit_mb: int) -> Allowance:
    """What a request to ``path`` may send: programs send one file at a time, pages several."""
    if not with_files:
        return Allowance(WITHOUT_FILES_MB, "request_too_large")
    if path.rstrip("/").endswith("/verify"):
        return Allowance(CHECKED_FILE_MB, "file_too_large", FIELDS_MB)
    if path.startswith("/api/"):
        return Allowance(upload_limit_mb, "file_too_large", FIELDS_MB)
    return Allowance(upload_limit_mb * FILES_IN_A_FORM, "request_too_large", FIELDS_MB)


def check_charset(content_type: str) -> None:
    """Refuse a form in anything but UTF-8: some encodings take minutes to read, or cannot be read.

    The header is read as the form's own parser reads it. Raises BodyRefused.
    """
    kind, options = parse_options_header(content_type)
    given = options.get(b"charset", b"utf-8").decode("latin-1")
    is_form = kind.startswith(b"multipart/") or kind == b"application/x-www-form-urlencoded"
    if is_form and given.lower() not in {"utf-8", "utf8"}:
        raise BodyRefused(415, "charset_refused", charset=given[:40])


class BodyLimit:
    """ASGI middleware: a body that is too long is cut off while it arrives, and answered with 413;
    one that does not come on, with 408."""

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
        """Let nothing past the limit reach the application.

        A browser sends its whole form before it reads the answer, and shows a broken connection if
        it is cut off in the middle. So a body that was cut off, or refused unread, is heard out a
        little and thrown away; whoever still sends then is cut off.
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
    """A body as far as it may go."""

    def __init__(self, scope: Scope, receive: Receive, upload_limit_mb: int, grace: float) -> None:
        self._scope = scope
        self._headers = Headers(scope=scope)
        self._receive = receive
        self._upload_limit_mb = upload_limit_mb
        self._grace = self._patience = grace
        """How many seconds the sender may keep us waiting, at most and still."""
        self._taken = 0
        self._is_too_long = False
        self._has_more = "content-length" in self._headers or "transfer-encoding" in self._headers

    @cached_property
    def _allowed(self) -> Allowance:
        # Asked only once the route is found, which is before anyone reads the body.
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
        """Whether nothing more comes, or little enough to be waited for; it is thrown away."""
        longest = self._taken + (self._allowed.limit_bytes if self._is_too_long else UNREAD_BYTES)
        with suppress(TimeoutError, BodyRefused):
            async with asyncio.timeout(seconds):
                while self._has_more and self._taken <= longest:
                    await self._take()
        return not self._has_more

    async def _take(self) -> Message:
        if not self._has_more:
            # What comes now is word that the caller has gone, which may take as long as it likes.
            return await self._receive()
        began = time.monotonic()
        try:
            async with asyncio.timeout(self._patience):
                message = await self._receive()
        except TimeoutError:
            self._patience = 0
            raise BodyRefused(408, "request_too_slow") from None
        if message["type"] == "http.disconnect":
            # Nobody reads this answer; it keeps a sender who gave up from looking like our fault.
            raise BodyRefused(400, "request_refused")
        size = len(message.get("body", b""))
        # Only waiting counts: how long we work on a piece is not the sender's fault.
        regained = size / LEAST_BYTES_A_SECOND - (time.monotonic() - began)
        self._patience = min(self._grace, self._patience + regained)
        self._taken += size
        self._has_more = message.get("more_body", False)
        return message


class SafeHeaders:
    """ASGI middleware: nothing of this site is framed, sniffed or fed by another site, nor kept by
    a browser or a proxy unless the answer itself allows it."""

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
    """For a year browsers come to this host by HTTPS alone (RFC 6797)."""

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
"""How many callers are kept in mind; the longest unseen is forgotten first."""

_OF_ONE_HOUSEHOLD = 64
"""An IPv6 line is given 64 bits of addresses, all of which are one caller (RFC 6177)."""


@dataclass
class _Bucket:
    tokens: float
    filled_at: float


class RateLimit:
    """``burst`` questions at once, and one more every ``seconds_each`` seconds, by address or name.

    It lives in this process: several API processes each count for themselves, so n of them
    together let through up to n times as much.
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
        """Count one question; raises the refusal with the whole seconds until the next is heard."""
        seconds = self._wait(caller_at(caller))
        if seconds:
            raise self._refusal(seconds=str(seconds))

    @contextmanager
    def guess(self, caller: str, wrong: type[Exception]) -> Iterator[None]:
        """Count a guess before it is looked at, so that many at once are no more than their number.
        Unless it ends as ``wrong`` it is given back."""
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
        """Held while a guess is looked at. Many right ones at once are then heard one after another;
        else they would be more than may be wrong."""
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
                # A refused question takes nothing: whoever waits as told is heard.
                return max(1, math.ceil((1 - bucket.tokens) * self._seconds_each))
            bucket.tokens -= 1
            return 0


def caller_at(address: str) -> str:
    """Tell whose bucket an address counts in: its own, or that of the network of one IPv6 line."""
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
"""Each takes a processor from those who wait for a page."""
EXPORT_SECONDS = 15
"""After so long a place is mostly free again."""


class ExportPlaces:
    """Where long lists and packages are made, a few at once."""

    def __init__(self) -> None:
        self._free = threading.BoundedSemaphore(EXPORTS_AT_ONCE)

    @contextmanager
    def take(self) -> Iterator[None]:
        """Hold a place; raises ApiFault exports_busy where none is free."""
        if not self._free.acquire(blocking=False):
            raise ApiFault("exports_busy", seconds=str(EXPORT_SECONDS))
        try:
            yield
        finally:
            self._free.release()


@dataclass(frozen=True)
class PublicLimits:
    """What one caller may ask of the public pages."""

    questions: RateLimit = field(default_factory=lambda: RateLimit(60, 2.0))
    """By code, and the list of what is published: 60 at once, then 30 a minute."""
    checks: RateLimit = field(default_factory=lambda: RateLimit(10, 15.0))
    """Files to examine, each some processor time: 10 at once, then 4 a minute."""
    tiles: RateLimit = field(default_factory=lambda: RateLimit(600, 0.2))
    """Of the transparency log: 600 at once, then 5 a second, each with 256 entries."""


LETTERS_OF_A_LOGIN = 200
"""No account has a longer one; what is typed beyond is not kept in mind."""

_guesses = partial(RateLimit, refusal=partial(ApiFault, "too_many_attempts"))


@dataclass(frozen=True)
class SignInLimits:
    """How many wrong passwords are heard; docs/security.md says why these."""

    places: CapacityLimiter = field(default_factory=lambda: CapacityLimiter(2))
    """Checking a password takes a processor and 64 MB for a while. Whoever waits for a place holds
    up none of the threads that serve everybody."""

    here: RateLimit = field(default_factory=lambda: _guesses(8, 60.0))
    """For one account from one place: 8 at once, then one a minute."""
    place: RateLimit = field(default_factory=lambda: _guesses(40, 15.0))
    """From one address, for whatever account; an office may share it."""
    account: RateLimit = field(default_factory=lambda: _guesses(40, 60.0))
    """For one account, from wherever it never signed in."""

    @asynccontextmanager
    async def guess(self, login: str, address: str, device: str) -> AsyncIterator[None]:
        """Count a password before it is looked at; it is wrong if SignInRefused is raised.

        ``device`` is the browser if this account has signed in there before. It is counted by
        itself, so that nobody elsewhere can use up its guesses.

        Raises:
            ApiFault: too_many_attempts, with the seconds until the next is heard.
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
    """Where the call comes from, as the server in front of us tells it."""
    return request.client.host if request.client else ""
