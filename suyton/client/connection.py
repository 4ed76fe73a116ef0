"""The HTTP connection to the service, with retries."""

import math
import time
from typing import Any, Self

import httpx

PATIENCE_SECONDS = 30
"""How long a request is retried after its first failure, while the service is unavailable or the connection breaks."""
TIMEOUT_SECONDS = 90
"""Longer than the longest `wait` for events."""
READING = frozenset({"GET", "HEAD"})
KEY = "Idempotency-Key"
API = "/api/v1"

Json = dict[str, Any]


class Refused(Exception):
    """The service refused a request.

    `sentence` is the message for people. `code`, `facts`, `lists` and `next_steps` are machine-readable details.
    """

    def __init__(self, path: str, status: int, problem: Json) -> None:
        self.status = status
        self.code = str(problem.get("code", "no_problem_document"))
        self.facts: Json = problem.get("facts", {})
        self.lists: Json = problem.get("lists", {})
        self.next_steps: list[Json] = problem.get("next_steps", [])
        self.sentence = str(problem.get("detail", ""))
        super().__init__(f"{path}: {status} {self.code}: {self.sentence}")


class NoAnswer(Exception):
    """The service did not answer, but may have done the act. Resending with idempotency key `key` is safe."""

    def __init__(self, address: str, fault: httpx.TransportError, key: str) -> None:
        self.address, self.key = address, key
        super().__init__(f"{address} does not answer: {str(fault) or type(fault).__name__}")


class ServiceConnection:
    """A connection to the service at `address`; use it as a context manager to close it."""

    def __init__(self, address: str, *, transport: httpx.BaseTransport | None = None) -> None:
        self.address = address.rstrip("/")
        self._http = httpx.Client(base_url=self.address + API, timeout=TIMEOUT_SECONDS, transport=transport)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        self._http.close()

    def send(self, method: str, path: str, **content: Any) -> Any:
        """Send a request and return the decoded response; raises `Refused` or `NoAnswer`."""
        return content_of(path, self.answer(method, path, **content))

    def answer(self, method: str, path: str, **content: Any) -> httpx.Response:
        """Send a request and return the response, retrying while the status is 503.

        After a broken connection, only reads and requests with an idempotency key are retried. If
        no connection was ever made, it fails at once, since the URL may be wrong.

        Raises:
            NoAnswer: no response came in time.
        """
        key = content.get("headers", {}).get(KEY, "")
        give_up_at, has_reached = math.inf, False
        while True:
            try:
                answer = self._http.request(method, path, **content)
            except httpx.TransportError as error:
                has_reached |= not isinstance(error, httpx.ConnectError | httpx.ConnectTimeout)
                may_repeat = has_reached and (key or method.upper() in READING)
                if not may_repeat or time.monotonic() > give_up_at:
                    raise NoAnswer(self.address, error, key) from error
                pause = 1.0
            else:
                is_unavailable = answer.status_code == httpx.codes.SERVICE_UNAVAILABLE
                if not is_unavailable or time.monotonic() > give_up_at:
                    return answer
                has_reached, pause = True, float(answer.headers.get("retry-after", "1"))
            give_up_at = min(give_up_at, time.monotonic() + PATIENCE_SECONDS)
            time.sleep(pause)


def content_of(path: str, answer: httpx.Response) -> Any:
    """Return a response's body as parsed JSON or as bytes; raise `Refused` for an error."""
    is_json = "json" in answer.headers.get("content-type", "")
    if not answer.is_success:
        raise Refused(path, answer.status_code, answer.json() if is_json else {})
    return answer.json() if is_json and answer.content else answer.content
