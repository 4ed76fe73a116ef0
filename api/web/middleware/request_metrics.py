"""Gives each request an id, records its duration, and logs it."""

import logging
import time
from uuid import uuid4

from starlette.requests import Request
from starlette.types import ASGIApp, Message, Receive, Scope, Send

from api.web.route_classes import API_PREFIX
from suyton.adapters.monitoring.logs import request_id
from suyton.adapters.monitoring.metrics import REFUSALS, REQUESTS

METHODS = frozenset({"GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"})
CASE_TYPES = ("nomination", "round", "sitting", "decision")

log = logging.getLogger("suyton.requests")


def note_error_code_for_request_log(request: Request, code: str) -> None:
    request.state.refused = code


class RequestMetrics:
    """Sets ``X-Request-ID``, and logs and times requests by route pattern, as URLs may hold searched names."""

    def __init__(self, app: ASGIApp) -> None:
        self._app = app

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        if scope["type"] != "http":
            await self._app(scope, receive, send)
            return

        new_request_id = uuid4().hex
        # Never reset: the server logs an unhandled error after the application returns.
        request_id.set(new_request_id)
        scope.setdefault("state", {})
        started_at = time.perf_counter()

        async def add_request_id_and_send(message: Message) -> None:
            if message["type"] == "http.response.start":
                header = (b"x-request-id", new_request_id.encode())
                message["headers"] = [*message.get("headers", []), header]
                self._record_metrics_and_log(scope, message["status"], time.perf_counter() - started_at)
            await send(message)

        try:
            await self._app(scope, receive, add_request_id_and_send)
        except Exception:
            scope["state"]["refused"] = "internal_error"
            self._record_metrics_and_log(scope, 500, time.perf_counter() - started_at)
            raise

    def _record_metrics_and_log(self, scope: Scope, status: int, seconds: float) -> None:
        route = getattr(scope.get("route"), "path", "")
        if route and scope["path"].startswith(f"{API_PREFIX}/"):
            route = API_PREFIX + route.removeprefix(API_PREFIX)  # an included route does not know its prefix
        method = scope["method"] if scope["method"] in METHODS else "other"
        REQUESTS.labels(method, route or "other", status).observe(seconds)

        log_fields = {"method": method, "route": route, "status": status, "ms": round(seconds * 1000)}
        for case_type in CASE_TYPES:
            if case_id := scope.get("path_params", {}).get(f"{case_type}_id"):
                log_fields["case"] = f"{case_type}:{case_id}"[:200]
        if code := scope["state"].get("refused"):
            REFUSALS.labels(code).inc()
            log_fields["code"] = code

        # Static files and health checks are logged at DEBUG level.
        is_routine = status < 400 and (not route or "/health/" in route)
        log.log(logging.DEBUG if is_routine else logging.INFO, "request.answered", extra=log_fields)
