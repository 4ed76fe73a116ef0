"""A minimal HTTP client for logs and witnesses, using only the standard library."""

import http.client
from urllib.parse import urlsplit

from suyton.transparency.tree import ProofFault

SECONDS = 30.0
"""The default timeout."""

MOST_BYTES = 256 * 1024
"""The most bytes read of a response. A tile has 8 KB, and a checkpoint less than 64 KB."""


def check_http_url(url: str) -> str:
    """Return the URL without a trailing slash. Raises ProofFault unless it is HTTP(S)."""
    parts = urlsplit(url)
    if parts.scheme not in ("http", "https") or not parts.hostname:
        raise ProofFault(f"“{url[:200]}” is no web address")
    return url.rstrip("/")


def send_http_request(method: str, address: str, body: str = "", seconds: float = SECONDS) -> tuple[int, bytes]:
    """Send an HTTP request and return the status and body. Raises OSError on failure."""
    parts = urlsplit(address)
    kind = http.client.HTTPSConnection if parts.scheme == "https" else http.client.HTTPConnection
    connection = kind(str(parts.hostname), parts.port, timeout=seconds)
    try:
        connection.request(method, parts.path, body.encode())
        response = connection.getresponse()
        return response.status, response.read(MOST_BYTES)
    except http.client.HTTPException as error:
        raise OSError(f"it answers in no form that is known ({type(error).__name__})") from error
    finally:
        connection.close()
