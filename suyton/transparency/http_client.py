"""A minimal HTTP client for logs and witnesses, using only the standard library."""

import http.client
from urllib.parse import urlsplit

from suyton.transparency.merkle_tree import ProofFault

DEFAULT_TIMEOUT_SECONDS = 30.0

MAX_RESPONSE_BYTES = 256 * 1024
"""Ample, since a tile has 8 KB and a checkpoint less than 64 KB."""


def check_http_url(url: str) -> str:
    """Return the URL without a trailing slash; raise ProofFault unless it is HTTP(S)."""
    parts = urlsplit(url)
    if parts.scheme not in ("http", "https") or not parts.hostname:
        raise ProofFault(f"“{url[:200]}” is no web address")
    return url.rstrip("/")


def send_http_request(
    method: str, url: str, body: str = "", timeout: float = DEFAULT_TIMEOUT_SECONDS
) -> tuple[int, bytes]:
    """Return the status and the body; raise OSError on failure."""
    parts = urlsplit(url)
    connection_class = http.client.HTTPSConnection if parts.scheme == "https" else http.client.HTTPConnection
    connection = connection_class(str(parts.hostname), parts.port, timeout=timeout)
    try:
        connection.request(method, parts.path, body.encode())
        response = connection.getresponse()
        return response.status, response.read(MAX_RESPONSE_BYTES)
    except http.client.HTTPException as error:
        raise OSError(f"it answers in no form that is known ({type(error).__name__})") from error
    finally:
        connection.close()
