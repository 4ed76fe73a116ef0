"""A server of the standard library that plays another system for a while."""

import socket
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, HTTPServer
from socketserver import BaseServer
from threading import Thread

STOPS_WITHIN_SECONDS = 0.02


@contextmanager
def serve_in_thread(server: BaseServer) -> Iterator[None]:
    """It answers from a thread while the block lasts, and is closed afterwards."""
    with server:
        Thread(target=server.serve_forever, args=(STOPS_WITHIN_SECONDS,), daemon=True).start()
        try:
            yield
        finally:
            server.shutdown()


@contextmanager
def serve_text(text: str) -> Iterator[str]:
    """Yield the ``host:port`` of a server that answers every GET with this text."""

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.send_response(200)
            self.end_headers()
            self.wfile.write(text.encode())

    with serve_in_thread(server := HTTPServer(("127.0.0.1", 0), Handler)):
        yield f"127.0.0.1:{server.server_port}"


@contextmanager
def reserve_closed_address() -> Iterator[str]:
    """Yield a ``host:port`` that refuses connections, and that no other process can take meanwhile."""
    with socket.socket() as held:
        held.bind(("127.0.0.1", 0))
        yield f"127.0.0.1:{held.getsockname()[1]}"
