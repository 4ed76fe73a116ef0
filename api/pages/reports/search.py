"""The site-wide search."""

from starlette.responses import RedirectResponse, Response

from api.pages.base.context import SignedIn
from api.pages.base.grouping import group_by
from api.pages.reports.history import answered_at, asked_by
from api.schemas.fields import SEARCH_LETTERS
from api.services.queries.history_search import cut_number, year_in
from api.web.routing import page_router
from api.web.templating import case_address

router = page_router()

MOST = 60


@router.get("/search")
def show_search_results(ctx: SignedIn, q: str = "") -> Response:
    """Show the search results in groups, best first.

    An exact decision number redirects to the decision, and a question to the audit log entries that
    answer it.
    """
    text = " ".join(q.split())[:SEARCH_LETTERS]
    records = ctx.container.records
    number, rest = cut_number(text)
    exact = records.numbered(number, ctx.visibility, year_in(rest)) if number else ()
    if len(exact) == 1:
        return RedirectResponse(case_address(exact[0].subject), 303)
    found = records.find(text, ctx.visibility, MOST) if text else ()
    if text and not found and (question := asked_by(ctx, text)):
        return RedirectResponse(answered_at(text, question), 303)
    groups = group_by(found, lambda one: one.noun)
    return ctx.page("search.html", q=text, groups=groups, most=MOST, found=found)
