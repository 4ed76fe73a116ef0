"""A server of the standard library that plays another system for a while."""

from collections.abc import Iterator
from contextlib import contextmanager
from socketserver import BaseServer
from threading import Thread

STOPS_WITHIN_SECONDS = 0.02


@contextmanager
def answering(server: BaseServer) -> Iterator[None]:
    """It answers from a thread while the block lasts, and is closed afterwards."""
    with server:
        Thread(target=server.serve_forever, args=(STOPS_WITHIN_SECONDS,), daemon=True).start()
        try:
            yield
        finally:
            server.shutdown()
