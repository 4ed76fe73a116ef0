"""Support for HTTP ``HEAD`` requests, which monitors and ``curl -I`` send."""

from anyio import CancelScope
from starlette.datastructures import Headers
from starlette.types import ASGIApp, Message, Receive, Scope, Send


class HeadRequestMiddleware:
    """Answers ``HEAD`` as ``GET`` would be, without the body (RFC 9110, 9.3.2)."""

    def __init__(self, app: ASGIApp) -> None:
        self._app = app

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        if scope["type"] != "http" or scope["method"] != "HEAD":
            await self._app(scope, receive, send)
            return
        scope["method"] = "GET"  # routes are matched by method

        async def send_headers_only(message: Message) -> None:
            if message["type"] != "http.response.start":
                return
            scope["method"] = "HEAD"
            await send(message)
            await send({"type": "http.response.body"})
            if "content-length" not in Headers(raw=message["headers"]):
                answering.cancel()  # a stream, which may never end

        with CancelScope() as answering:
            await self._app(scope, receive, send_headers_only)
