"""Lazy loading, so that a process pays only for what it uses.

Import the large libraries at the end of this module from here. Each is loaded when one of its attributes is first read,
so annotations that name it must be quoted. Code that has a single entry point, such as PDF signing, is deferred there.
"""

import threading
from collections.abc import Callable
from functools import partial
from importlib import import_module
from typing import TYPE_CHECKING, Any, TypeVar, cast

T = TypeVar("T")

_LOCK = threading.RLock()
"""One lock for all: threads that enter a package by different modules can see it half imported."""


class _LazyProxy:
    __slots__ = "_build", "_target"

    def __init__(self, build: Callable[[], object]) -> None:
        self._build = build
        self._target: object = None

    def __getattr__(self, name: str) -> Any:
        if self._target is None:
            with _LOCK:
                if self._target is None:
                    self._target = self._build()
        return getattr(self._target, name)


def build_on_first_use(build: Callable[[], T]) -> T:
    """Return a proxy that calls `build` when an attribute is first read, and forwards attribute reads to the result."""
    return cast(T, _LazyProxy(build))


def import_on_first_use(module: str) -> Any:
    return build_on_first_use(partial(import_module, module))


if TYPE_CHECKING:
    import psycopg
    import webauthn
    import zxcvbn
else:
    psycopg = import_on_first_use("psycopg")
    webauthn = import_on_first_use("webauthn")
    zxcvbn = import_on_first_use("zxcvbn")

__all__ = ["build_on_first_use", "import_on_first_use", "psycopg", "webauthn", "zxcvbn"]
