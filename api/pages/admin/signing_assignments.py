"""The page on which the Chairman's delegations of signing are made and ended."""

from datetime import time
from functools import partial

from fastapi import APIRouter
from starlette.responses import Response

from api.pages.base.act_submission import submit_request
from api.pages.base.context import PageContext
from api.pages.base.dependencies import SignedIn
from api.pages.base.form_handling import form_route, store_uploaded_files
from api.pages.base.form_parsing import Form, read_fields_collecting_errors
from api.pages.base.formatting import Options
from api.pages.base.receipt_cookie import AnyReceipt
from api.web.middleware.body_limit import accepts_uploads
from api.web.route_classes import SnapshotRoute
from suyton.domain.decision import signing_assignments as assigning
from suyton.domain.decision.signing_assignments import Assign, PaperDecision, RevokeAssignment
from suyton.domain.decision.tasks import SIGNER_TASKS
from suyton.domain.roles_and_permissions import Assignment, Role

router = APIRouter(prefix="/assignments", route_class=SnapshotRoute)


@router.get("")
def list_signing_assignments(ctx: SignedIn) -> Response:
    accounts = ctx.container.database.accounts
    chaired_province_ids = ctx.actor.scopes(Role.CHAIRMAN, ctx.now)
    paper_province_ids = _list_provinces_allowing_paper_delegation(ctx)

    assignments: list[Assignment] = []
    for province_id in ctx.name_lookup.provinces_by_id:
        assignments += accounts.list_signing_assignments(province_id)
    ids_without_office = {
        assignment.id
        for assignment in assignments
        if assignment.is_live(ctx.now)
        and not accounts.get_actor(assignment.signer_id).holds(Role.VICE_CHAIRMAN, assignment.province_id, ctx.now)
    }
    # The Chairman may end any assignment. A user who enters assignments from paper may end only those.
    endable_ids = {
        assignment.id
        for assignment in assignments
        if assignment.province_id in chaired_province_ids
        or (assignment.paper and assignment.province_id in paper_province_ids)
    }

    return ctx.render_page(
        "unit/assignments.html",
        assignments=assignments,
        draft_names_by_signer_id={
            assignment.signer_id: _list_drafts_awaiting_signer(ctx, assignment.signer_id)
            for assignment in assignments
            if assignment.id in endable_ids and assignment.is_live(ctx.now)
        },
        endable_ids=endable_ids,
        ids_without_office=ids_without_office,
        enters_from_paper=not chaired_province_ids,
        signer_options=_list_vice_chairman_options(ctx, chaired_province_ids or paper_province_ids),
    )


def _list_provinces_allowing_paper_delegation(ctx: PageContext) -> tuple[str, ...]:
    """List the provinces where the user may record that the Chairman delegated signing on paper."""
    provinces = ctx.list_provinces_allowing_act(
        assigning.PROCEDURE, assigning.AssignmentAct.ENTER, assigning.AssignmentStage.NEW
    )
    return tuple(province.id for province in provinces)


def _list_drafts_awaiting_signer(ctx: PageContext, signer_id: str) -> list[str]:
    signer = ctx.container.database.accounts.get_actor(signer_id)
    tasks = ctx.container.case_queries.list_user_tasks(signer, ctx.now)
    decision_ids = [task.case_id for task in tasks if task.act in SIGNER_TASKS]
    return [
        *map(ctx.format_decision_by_recipient, ctx.container.case_queries.find_decisions_by_id(decision_ids).values())
    ]


def _list_vice_chairman_options(ctx: PageContext, province_ids: tuple[str, ...]) -> Options:
    list_role_holders = ctx.container.database.accounts.list_role_holders
    return [
        (f"{province_id}/{account.id}", ctx.name_lookup.names_by_account_id[account.id])
        for province_id in province_ids
        if not ctx.name_lookup.provinces_by_id[province_id].merged_into
        for account, _ in list_role_holders({Role.VICE_CHAIRMAN}, province_id, ctx.now)
    ]


@router.post("")
@accepts_uploads
@form_route(list_signing_assignments, "/assignments")
async def assign_signer(ctx: SignedIn, form: Form) -> AnyReceipt:
    """Assign a vice-chairman to sign for the Chairman, or enter an assignment made on paper."""
    province_id, _, signer_id = form.require_text("signer").partition("/")
    is_on_paper = "number" in form.fields
    has_start = bool(form.get_text("valid_from")) or not is_on_paper
    valid_from = form.parse_datetime("valid_from", default_time=time.min) if has_start else None
    valid_to = form.parse_optional_datetime("valid_to")

    scans = await store_uploaded_files(ctx, form) if is_on_paper else ()
    paper = None
    if is_on_paper:
        values = read_fields_collecting_errors(
            {"number": partial(form.require_text, "number"), "decided_on": partial(form.parse_date, "decided_on")}
        )
        paper = PaperDecision(**values, photos=tuple(scans))

    request = Assign(
        actor=ctx.actor,
        signer_id=signer_id,
        valid_from=valid_from,
        valid_to=valid_to,
        paper=paper,
        province_id=province_id,
    )
    return await ctx.container.acts.assignments.assign(ctx.actor, form.idempotency_key, request)


@router.post("/{assignment_id}/revocation")
@form_route(list_signing_assignments, "/assignments")
async def revoke_signing_assignment(assignment_id: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    reason = form.get_text("reason")
    from_start = bool(form.get_text("from_start"))
    return await submit_request(ctx, form, assignment_id, RevokeAssignment, reason, from_start)
