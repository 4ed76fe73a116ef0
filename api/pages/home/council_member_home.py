"""The home page of a council member."""

from starlette.responses import Response

from api.pages.base.context import PageContext
from api.pages.home.user_tasks import list_sittings_of_member, list_user_todos


def render_council_home(ctx: PageContext) -> Response:
    sittings = list_sittings_of_member(ctx)
    sittings_by_chain = {}
    for sitting in sittings:
        sittings_by_chain[sitting.chain] = sitting
        sittings_by_chain[f"ballot:{sitting.ballot_id}"] = sitting

    return ctx.render_page(
        "home/council.html",
        todos=list_user_todos(ctx),
        sittings=sittings,
        sittings_by_chain=sittings_by_chain,
    )
