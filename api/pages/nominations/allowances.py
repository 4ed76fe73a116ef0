"""The page of a year's nominations that are over an allowance."""

from fastapi import APIRouter
from starlette.responses import Response

from api.pages.base.context import SignedIn
from api.pages.base.forms import parse_year
from api.services.queries.allowances import list_cases_over_allowance
from api.web.routing import SnapshotRoute

router = APIRouter(prefix="/allowances", route_class=SnapshotRoute)


@router.get("")
def show_cases_over_allowance(ctx: SignedIn, year: str = "") -> Response:
    chosen = parse_year(year) or ctx.year
    found = list_cases_over_allowance(ctx.container.database, ctx.visibility, chosen)
    return ctx.render_page("allowances.html", year=chosen, found=found)
