"""Middleware that limits the size and the upload time of request bodies."""

import asyncio
import time
from collections.abc import Callable, Collection
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property
from typing import TypeVar

from python_multipart.multipart import parse_options_header
from starlette.datastructures import Headers
from starlette.exceptions import HTTPException
from starlette.types import ASGIApp, Message, Receive, Scope, Send

from api.services.files import LIMIT_MB as CHECKED_FILE_MB

BYTES_PER_MB = 1024 * 1024

FILES_IN_A_FORM = 4
"""How many files of the maximum size fit in one page form; more fit if they are smaller."""

FIELDS_MB = 1
"""Extra room in a form for fields, boundaries and file names."""

WITHOUT_FILES_MB = 1
"""Limit for JSON or a form without files.

Temporal rejects messages of 2 MB, and parsing a form blocks the event loop.
"""

MOST_FIELDS, MAX_ANONYMOUS_FIELDS = 10_000, 1_000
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
        self, app: ASGIApp, limit_mb: int, patience: float = PATIENCE_SECONDS, grace: float = GRACE_SECONDS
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
