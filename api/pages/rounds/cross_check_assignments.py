"""The page on which a bloc's leader assigns who cross-checks whom."""

from fastapi import APIRouter
from starlette.responses import Response

from api.pages.base.dependencies import SignedIn
from api.pages.base.form_handling import form_route
from api.pages.base.form_parsing import Form
from api.pages.base.receipt_cookie import AnyReceipt
from api.pages.rounds import round_page
from api.web.route_classes import SnapshotRoute
from suyton.domain.round.procedure import RoundAct
from suyton.domain.round.requests import AssignChecks, suggest_cross_checkers
from suyton.domain.round.score_table import Check

router = APIRouter(prefix="/rounds/{round_id}", route_class=SnapshotRoute)


@router.get("/checks")
def show_cross_check_assignments(round_id: str, ctx: SignedIn) -> Response:
    round_ = ctx.get_visible_round(round_id)
    header_context = round_page.build_round_header_context(ctx, round_)
    return ctx.render_page(
        "round/cross_check_assignment.html",
        **header_context,
        cross_checks=suggest_cross_checkers(round_),
        may_assign=RoundAct.ASSIGN_CHECKS in header_context["acts"],
    )


@router.post("/checks")
@form_route(show_cross_check_assignments, "/rounds/{round_id}")
async def assign_cross_checks(round_id: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    """Assign the cross-checks. A unit with no checker chosen may be checked by any other."""
    checkers_by_unit_id = form.get_fields_with_prefix("checker:")
    checks = tuple(Check(unit_id, checker_id) for unit_id, checker_id in checkers_by_unit_id.items() if checker_id)
    return await ctx.container.acts.perform_act(round_id, form.idempotency_key, AssignChecks(ctx.actor, checks))
