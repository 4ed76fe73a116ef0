"""Keeps the browser's Back button from ending at an error page.

A browser cannot return to a page that answered a POST unless it stored that page. With JavaScript, ``back.js`` turns
such a history entry into a GET and nothing is stored. Without, the browser may store the page for its history only.
"""

from http import HTTPStatus

from fastapi import Request
from starlette.responses import Response

SCRIPTED_COOKIE = "suyton_scripted"
"""Set by ``suyton.js``."""


def allow_going_back(request: Request, response: Response) -> None:
    """Let a browser without JavaScript return to this page. Never call it for a page that shows a vote or a secret."""
    if request.method == "POST" and SCRIPTED_COOKIE not in request.cookies:
        response.headers["Cache-Control"] = "private, no-cache"
        # Chromium never stores a 401. Only browsers send this header, so scripts keep getting the 401.
        if response.status_code == HTTPStatus.UNAUTHORIZED and "upgrade-insecure-requests" in request.headers:
            response.status_code = HTTPStatus.FORBIDDEN
