"""The list of sittings."""

from fastapi import APIRouter
from starlette.responses import Response

from api.pages.base.dependencies import SignedInAsOfDay
from api.pages.sittings.convening import list_convenable_provinces
from api.web.route_classes import SnapshotRoute

router = APIRouter(prefix="/sittings", route_class=SnapshotRoute)


@router.get("")
def list_sittings(ctx: SignedInAsOfDay, cursor: str = "") -> Response:
    return ctx.render_page(
        "sitting/list.html",
        sittings_page=ctx.queries_as_of_day.list_sittings(cursor, visible_to=ctx.visibility),
        may_convene=bool(list_convenable_provinces(ctx)),
        count_without_snapshot=ctx.queries_as_of_day.count_cases_without_snapshot("sitting", ctx.visibility),
    )
