"""Submission of an act's form: review it if needed, perform the act, and redirect."""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from fastapi import HTTPException
from starlette.concurrency import run_in_threadpool
from starlette.responses import Response

from api.pages.base.act_forms import ActEffects
from api.pages.base.act_parsing import parse_act_request
from api.pages.base.concurrent_edit_detection import advance_past_automatic_entries
from api.pages.base.context import PageContext
from api.pages.base.form_handling import ShowPage, handle_submitted_form, store_uploaded_files
from api.pages.base.form_parsing import Form, FormError, Review
from api.pages.base.receipt_cookie import AnyReceipt
from api.pages.base.review_step import require_review_confirmed
from api.web.middleware.body_limit import Endpoint, accepts_uploads_for_acts
from api.web.templating import build_case_url
from suyton.domain.case_references import parse_chain
from suyton.domain.errors import AlreadyConsulted
from suyton.domain.last_reading import NOTHING_READ, Reading
from suyton.domain.nomination.next_stage import get_next_route_stage
from suyton.domain.nomination.requests import Consult
from suyton.domain.nomination.state import Nomination
from suyton.domain.procedure import UNDO_ACTS
from suyton.domain.request import (
    BaseRequest,
    Request,
    RequestT,
    get_request_name,
    map_field_markers,
)


def allow_uploads_for(request_classes: Iterable[type[Request[Any]]]) -> Callable[[Endpoint], Endpoint]:
    classes_with_files = (
        request_class
        for request_class in request_classes
        if {"file", "files"} & {*map_field_markers(request_class).values()}
    )
    return accepts_uploads_for_acts(frozenset(map(get_request_name, classes_with_files)))


def get_request_class_or_404(request_classes: Iterable[type[RequestT]], act_name: str) -> type[RequestT]:
    for request_class in request_classes:
        if get_request_name(request_class) == act_name:
            return request_class
    raise HTTPException(404)


async def submit_act_form(
    ctx: PageContext,
    chain: str,
    request_classes: Iterable[type[Request[Any]]],
    act_name: str,
    render_form: ShowPage,
    redirect_to: str = "",
    describe: Callable[[Request[Any]], ActEffects] | None = None,
) -> Response:
    """Submit the posted form as the act `act_name` on the case `type:id`.

    Redirect to the case's page by default. `describe` builds the review of an act whose effect does not depend on
    what others do to the case meanwhile.
    """
    build_review_rows = describe or partial(_describe_next_stage_and_notice, ctx, chain)
    request_class = get_request_class_or_404(request_classes, act_name)

    async def review_and_submit_act(form: Form) -> AnyReceipt:
        files = await store_uploaded_files(ctx, form)
        request = parse_act_request(form, request_class, ctx.actor, files).with_input_hash()
        await require_review_confirmed(ctx, form, request_class, lambda: Review(build_review_rows(request)))

        needs_unchanged_case = (
            request_class.act in UNDO_ACTS
            or request_class.is_reviewed_on_own_page
            or (form.is_review_confirmation and not describe)
        )
        seen_revision = form.seen_revision if needs_unchanged_case else None
        case_id = parse_chain(chain).id
        requests = split_request_by_agency(form, request)
        return await submit_acts_in_order(
            ctx, case_id, form.idempotency_key, requests, seen_revision, form.get_shown(case_id)
        )

    return await handle_submitted_form(
        ctx, review_and_submit_act, redirect_to=redirect_to or build_case_url(chain), render_form=render_form
    )


async def submit_request(
    ctx: PageContext, form: Form, case_id: str, request_class: type[BaseRequest], *field_values: Any
) -> AnyReceipt:
    """Submit an act whose fields the page has read from a form of its own."""
    return await ctx.container.acts.perform_act(case_id, form.idempotency_key, request_class(ctx.actor, *field_values))


def split_request_by_agency(form: Form, request: Request[Any]) -> tuple[Request[Any], ...]:
    """Split a consultation into one request per agency; leave other requests whole."""
    if not isinstance(request, Consult):
        return (request,)

    submitted_ids = ",".join(form.get_all_values("agency_id")).split(",")
    agency_ids = dict.fromkeys(agency_id.strip() for agency_id in submitted_ids if agency_id.strip())
    if not agency_ids:
        raise FormError("missing", "agency_id")
    return tuple(replace(request, agency_id=agency_id, asked="") for agency_id in agency_ids)


async def submit_acts_in_order(
    ctx: PageContext,
    case_id: str,
    idempotency_key: str,
    requests: Sequence[Request[Any]],
    seen_revision: int | None = None,
    shown: Reading = NOTHING_READ,
) -> AnyReceipt:
    """Submit the acts in order and return the last receipt.

    An act that consults an already consulted agency is skipped, unless that would skip every act. The first act is
    refused if the case has changed since `seen_revision`.
    """
    receipts: list[AnyReceipt] = []
    chain = f"{requests[0].procedure.case_type}:{case_id}"
    expected_revision = await run_in_threadpool(find_expected_revision, ctx, chain, seen_revision)
    for position, request in enumerate(requests):
        try:
            act_key = f"{idempotency_key}:{position}" if position else idempotency_key
            guarded_request = replace(request, expected_revision=None if receipts else expected_revision)
            receipts.append(await ctx.container.acts.perform_act(case_id, act_key, guarded_request, shown))
        except AlreadyConsulted:
            if position == len(requests) - 1 and not receipts:
                raise
    return receipts[-1]


def find_expected_revision(ctx: PageContext, chain: str, seen_revision: int | None) -> int | None:
    """Return the revision that the user saw, advanced past automatic audit entries that change no stage."""
    if seen_revision is None:
        return None
    return advance_past_automatic_entries(
        seen_revision, ctx.container.database.changes.list_entries_after(chain, seen_revision)
    )


def _describe_next_stage_and_notice(ctx: PageContext, chain: str, request: Request[Any]) -> ActEffects:
    """Build the rows of an act's review page; raise DomainError if the act is refused."""
    case_type, case_id = parse_chain(chain)
    state = getattr(ctx.container.case_queries, f"get_{case_type}")(case_id)
    transition = request.require_permission(state, ctx.now).transition
    request.check_before_accepting(state, ctx.now)
    next_stage = transition.to or (
        get_next_route_stage(state, transition.act) if isinstance(state, Nomination) else None
    )

    stage_label = ctx.get_label("stage.office", next_stage or state.stage)
    rows = [(ctx.say("page.review.case"), ctx.format_case_title(chain) or ctx.get_label("noun", case_type))]
    rows.append((ctx.say("page.review.after"), stage_label))
    if request.notice:
        notified_role, *_ = request.notice
        recipient = ctx.name_lookup.get_role_scope_name(notified_role, request.get_role_scopes(state)[notified_role])
        rows.append((ctx.say("page.review.told"), recipient))
    return rows
