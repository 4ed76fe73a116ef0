"""The site-wide search."""

from starlette.responses import RedirectResponse, Response

from api.pages.base.context import SignedIn
from api.pages.base.grouping import group_by
from api.pages.reports.history import history_question_url, question_to_params
from api.schemas.fields import MAX_SEARCH_LENGTH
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
    text = " ".join(q.split())[:MAX_SEARCH_LENGTH]
    records = ctx.container.records
    number, rest = cut_number(text)
    exact = records.numbered(number, ctx.visibility, year_in(rest)) if number else ()
    if len(exact) == 1:
        return RedirectResponse(case_address(exact[0].subject), 303)
    found = records.find(text, ctx.visibility, MOST) if text else ()
    if text and not found and (question := question_to_params(ctx, text)):
        return RedirectResponse(history_question_url(text, question), 303)
    groups = group_by(found, lambda one: one.noun)
    return ctx.page("search.html", q=text, groups=groups, most=MOST, found=found)
