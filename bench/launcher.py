"""Run a ``suyton`` command and count its SQL statements, without any help from the product's code.

This file is run as a script with any version of the product on the path, so it imports nothing from
``bench``. Its standard input is a pipe on which it answers each message with its counts.
"""

import runpy
import sys
import threading
from collections import Counter
from contextlib import suppress
from contextvars import ContextVar
from multiprocessing.connection import Connection
from typing import Any

import argon2
from sqlalchemy import Engine, event

COMMIT = "COMMIT"
REQUESTS = "requests"
FEED = "event feed"
BACKGROUND = "background"

_cause = ContextVar("cause", default=BACKGROUND)
_counts: Counter[tuple[str, str]] = Counter()
"""Keyed by cause and statement."""
_lock = threading.Lock()


def _count(statement: str) -> None:
    with _lock:
        _counts[_cause.get(), statement] += 1


def _answer(pipe: Connection) -> None:
    with suppress(EOFError):
        while pipe.recv():
            with _lock:
                counts = _counts.copy()
            pipe.send(counts)


def _mark_requests() -> None:
    """Attribute statements to the request that causes them, also in the thread pool."""
    from starlette.applications import Starlette

    handle = Starlette.__call__

    async def marked(app: Starlette, scope: Any, receive: Any, send: Any) -> None:
        if scope["type"] == "http":
            _cause.set(FEED if scope["path"].endswith("/v1/events") else REQUESTS)
        await handle(app, scope, receive, send)

    Starlette.__call__ = marked  # type: ignore[method-assign, assignment]


class QuickHasher(argon2.PasswordHasher):
    """Cheap password hashing: sign-in is not measured, and hundreds would take minutes."""

    def __init__(self) -> None:
        super().__init__(time_cost=1, memory_cost=8, parallelism=1)


def main() -> None:
    """Install the listeners, then run the command in the arguments."""
    event.listen(Engine, "before_cursor_execute", lambda _, __, sql, *rest: _count(sql))
    event.listen(Engine, "commit", lambda _: _count(COMMIT))
    if "api" in sys.argv:
        _mark_requests()
    argon2.PasswordHasher = QuickHasher  # type: ignore[misc, assignment]
    threading.Thread(target=_answer, args=(Connection(0),), daemon=True).start()
    runpy.run_module("suyton", run_name="__main__")


if __name__ == "__main__":
    main()
