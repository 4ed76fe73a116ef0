"""Requests to the service, sent until there is an answer."""

import time
from typing import Any, Self

import httpx

PATIENCE_SECONDS = 30
"""How long a request is sent again while the service is not ready, or lost the connection."""
READING = frozenset({"GET", "HEAD"})
KEY = "Idempotency-Key"
API = "/api/v1"

Json = dict[str, Any]


class Refused(Exception):
    """The service refused: ``code`` and ``facts`` for programs, ``sentence`` for people."""

    def __init__(self, path: str, status: int, problem: Json) -> None:
        self.status = status
        self.code = str(problem.get("code", "no_problem_document"))
        self.facts: Json = problem.get("facts", {})
        self.sentence = str(problem.get("detail", ""))
        super().__init__(f"{path}: {status} {self.code}: {self.sentence}")


class NoAnswer(Exception):
    """Nobody answers at the address. An act may have been done all the same: ``key`` is the one it
    was sent under, and the same act under it again is done once."""

    def __init__(self, address: str, fault: httpx.TransportError, key: str) -> None:
        self.address, self.key = address, key
        super().__init__(f"{address} does not answer: {str(fault) or type(fault).__name__}")


class ServiceConnection:
    """A connection to the service at ``address``. Leave it to hang up."""

    def __init__(self, address: str, *, transport: httpx.BaseTransport | None = None) -> None:
        self.address = address.rstrip("/")
        self._http = httpx.Client(base_url=self.address + API, timeout=60, transport=transport)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        """Hang up."""
        self._http.close()

    def send(self, method: str, path: str, **content: Any) -> Any:
        """Send a request and give what the answer brings; raises Refused, and as :meth:`answer`."""
        return content_of(path, self.answer(method, path, **content))

    def answer(self, method: str, path: str, **content: Any) -> httpx.Response:
        """The answer to a request, which is sent again while the service is not ready.

        Where the connection breaks, only what does nothing twice is sent again. Whoever never
        reached anybody is told at once, since the address may be wrong.

        Raises:
            NoAnswer: none came in time.
        """
        key = content.get("headers", {}).get(KEY, "")
        give_up_at, has_reached = time.monotonic() + PATIENCE_SECONDS, False
        while True:
            try:
                answer = self._http.request(method, path, **content)
            except httpx.TransportError as fault:
                has_reached |= not isinstance(fault, httpx.ConnectError | httpx.ConnectTimeout)
                may_repeat = has_reached and (key or method in READING)
                if not may_repeat or time.monotonic() > give_up_at:
                    raise NoAnswer(self.address, fault, key) from fault
                time.sleep(1)
                continue
            is_away = answer.status_code == httpx.codes.SERVICE_UNAVAILABLE
            if not is_away or time.monotonic() > give_up_at:
                return answer
            has_reached = True
            time.sleep(float(answer.headers.get("retry-after", "1")))


def content_of(path: str, answer: httpx.Response) -> Any:
    """What an answer brings: JSON as Python has it, a file as its bytes; raises Refused."""
    is_json = "json" in answer.headers.get("content-type", "")
    if not answer.is_success:
        raise Refused(path, answer.status_code, answer.json() if is_json else {})
    return answer.json() if is_json and answer.content else answer.content
