"""Chooses the home page by the user's role."""

from collections.abc import Callable, Mapping

from fastapi import APIRouter
from starlette.responses import Response

from api.pages.admin.provinces import render_new_province_form
from api.pages.admin.setup_checklist import render_setup_checklist
from api.pages.base.context import PageContext
from api.pages.base.dependencies import SignedIn
from api.pages.home.auditor_home import render_auditor_home
from api.pages.home.council_member_home import render_council_home
from api.pages.home.signer_home import render_signing_home
from api.pages.home.standing_body_home import render_standing_body_home
from api.pages.home.unit_home import render_unit_home
from api.web.route_classes import SnapshotRoute
from suyton.domain.roles_and_permissions import Role

router = APIRouter(route_class=SnapshotRoute)


@router.get("/tasks")
def show_home(ctx: SignedIn) -> Response:
    """Show the home page of the user's first role, with the tasks of all their roles."""
    if not ctx.current_appointments:
        return _render_home_without_role(ctx)
    return _HOME_RENDERERS.get(ctx.current_appointments[0].role, render_unit_home)(ctx)


def _render_home_without_role(ctx: PageContext) -> Response:
    return ctx.render_page("home/no_role.html") if ctx.name_lookup.provinces_by_id else render_new_province_form(ctx)


_HOME_RENDERERS: Mapping[Role, Callable[[PageContext], Response]] = {
    Role.STANDING_OFFICER: render_standing_body_home,
    Role.COUNCIL_SECRETARY: render_standing_body_home,
    Role.CHAIRMAN: render_signing_home,
    Role.VICE_CHAIRMAN: render_signing_home,
    Role.RECORDS_CLERK: render_signing_home,
    Role.COUNCIL_MEMBER: render_council_home,
    Role.AUDITOR: render_auditor_home,
    Role.ADMINISTRATOR: render_setup_checklist,
}
