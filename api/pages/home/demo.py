"""The front page of a built-in demonstration."""

from urllib.parse import urlencode

from fastapi import HTTPException
from starlette.responses import Response

from api.pages.base.context import AnyContext
from api.pages.base.demo_guide import list_demo_roles
from api.web.routing import create_page_router

router = create_page_router()

FIRST_PROPOSAL = {"award_id": "provincial_certificate_of_merit", "kind": "sudden", "subject_kind": "individual"}
"""The shortest route to a signature: it needs no bloc and no council."""


@router.get("/demo")
def show_demo_front_page(ctx: AnyContext) -> Response:
    demonstration = ctx.container.demonstration
    if demonstration is None:
        raise HTTPException(404)
    roles = list(list_demo_roles(ctx.container, demonstration.logins, ctx.now))
    query = urlencode({"unit_id": demonstration.logins[0], **FIRST_PROPOSAL})  # a unit's login is its id
    return ctx.render_page("demo.html", roles=roles, first_proposal=f"/proposals?{query}")
