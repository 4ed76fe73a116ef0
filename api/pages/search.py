"""One search over everything that has a page."""

from collections.abc import Mapping

from starlette.responses import RedirectResponse, Response

from api.pages.desk import SignedIn
from api.pages.history import answered_at, asked_by
from api.question import cut_number, year_in
from api.rendering import case_address
from api.routing import page_router
from api.schemas.fields import SEARCH_LETTERS
from suyton.persistence.search import Found

router = page_router()

MOST = 60
GROUPS = ("unit", "bloc", "account", "nomination", "decision", "round", "sitting")
"""The order of the groups where all fit alike; the best find is always in the first."""


@router.get("/search")
def show_search_results(desk: SignedIn, q: str = "") -> Response:
    """What was found, grouped, the best first; the exact number of a decision leads to it, and a
    question to the history that answers it."""
    text = " ".join(q.split())[:SEARCH_LETTERS]
    records = desk.parts.records
    number, rest = cut_number(text)
    exact = records.numbered(number, desk.sight, year_in(rest)) if number else ()
    if len(exact) == 1:
        return RedirectResponse(case_address(exact[0].subject), 303)
    found = records.find(text, desk.sight, MOST) if text else ()
    if text and not found and (asked := asked_by(desk, text)):
        return RedirectResponse(answered_at(text, asked), 303)
    return desk.page("search.html", q=text, groups=_group_found(found), most=MOST, found=found)


def _group_found(found: tuple[Found, ...]) -> Mapping[str, list[Found]]:
    """Group what was found by kind, in the order in which the best of each kind was found."""
    groups: dict[str, list[Found]] = {}
    for one in found:
        groups.setdefault(one.noun, []).append(one)
    return groups
