"""The HTML error page."""

import re
from datetime import UTC, datetime
from urllib.parse import unquote

from fastapi import Request
from starlette.responses import Response

from api.pages.base.context import Desk, open_desk
from api.schemas.fields import SEARCH_LETTERS
from api.web.auth.identity import language_of
from api.web.container import parts_of
from suyton.adapters.persistence.search import Found

AWAY = 429
"""From this HTTP status on, the service is busy or unavailable: the page makes no queries."""


def fault_page(
    request: Request, status: int, title: str, sentence: str, seconds: str = ""
) -> Response:
    """Render an error page with the given status, title and message."""
    desk = Desk(request, parts_of(request), language_of(request), datetime.now(UTC))
    if status >= AWAY:
        response = desk.page("error_away.html", title=title, sentence=sentence, seconds=seconds)
    else:
        desk = open_desk(request)
        # The user may not be allowed to read the case in the URL, so reveal nothing about it.
        desk.case = ""
        response = desk.page(
            "error.html",
            title=title,
            sentence=sentence,
            status=status,
            meant=suggest_pages(desk, status),
        )
    response.status_code = status
    return response


GUESSES = 5
"""The most searches tried, each with one more trailing word dropped, and the most results."""


def suggest_pages(desk: Desk, status: int) -> tuple[Found, ...]:
    """Suggest pages after a 404 by searching for the words of the URL."""
    if status != 404 or not desk.is_signed_in:
        return ()
    path = unquote(desk.request.url.path)[:SEARCH_LETTERS]
    words = re.split(r"[^\w]+", path.strip("/"))[-12:]
    for last in range(len(words), max(0, len(words) - GUESSES), -1):
        found = desk.parts.records.find(" ".join(words[1:last]), desk.sight, GUESSES)
        if found:
            return found
    return ()
