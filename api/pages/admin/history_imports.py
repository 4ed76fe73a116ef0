"""The pages that import earlier awards, show an import's progress, and undo it."""

from typing import Annotated

from fastapi import Query
from starlette.concurrency import run_in_threadpool
from starlette.responses import Response

from api.pages.base.bulk_acts import REFRESH_SECONDS
from api.pages.base.context import PageContext, SignedIn
from api.pages.base.form_handling import form_route, handle_submitted_form, store_uploaded_files
from api.pages.base.forms import PAPER_FIELD_PREFIX, ConfirmationNeeded, Form, FormError
from api.pages.base.list_form import check_preview_unchanged, format_ranges, read_spreadsheet_and_mapping
from api.services.acts.history_imports import HISTORY_LIST
from api.services.imports.history_import import HistoryList
from api.services.imports.list_preview import build_import_preview
from api.services.imports.list_review import (
    ListReview,
    ListSource,
    dry_run_spreadsheet_import,
)
from api.services.visibility import check_visible
from api.web.files import XLSX_MEDIA_TYPE, build_file_response
from api.web.middleware.body_limit import accepts_uploads
from api.web.routing import create_page_router
from suyton.adapters.spreadsheets.list_templates import build_import_template_xlsx
from suyton.adapters.spreadsheets.mapping import ListMapping
from suyton.domain.audit import Receipt
from suyton.domain.authority import Role
from suyton.domain.record.history_import import PROCEDURE, ImportAct

router = create_page_router("/history-imports")

RECORDS_PER_PAGE = 100


def _check_is_standing_officer(ctx: PageContext) -> None:
    check_visible(bool(ctx.actor.scopes(Role.STANDING_OFFICER, ctx.now)), "history_import", "")


@router.get("")
def show_history_upload_form(ctx: SignedIn) -> Response:
    _check_is_standing_officer(ctx)
    return _render_upload_page(ctx, None)


@router.get(".xlsx")
def download_history_template(ctx: SignedIn) -> Response:
    _check_is_standing_officer(ctx)
    columns = HistoryList(ctx.import_context, ListSource(), ListMapping()).request.list_format.columns
    titles = ctx.say("list.title"), ctx.say("list.choices")
    template = build_import_template_xlsx(titles, ctx.say("page.history_import.lead"), columns, ())
    return build_file_response(template, XLSX_MEDIA_TYPE, "khen-thuong-truoc-day.xlsx")


def _render_upload_page(ctx: PageContext, review: ListReview | None) -> Response:
    papers = ctx.refusal.papers if ctx.refusal else ()
    return ctx.render_page(
        "record/history_upload.html",
        source=read_spreadsheet_and_mapping(ctx.submitted_form, papers, HISTORY_LIST)[0],
        list_import=review and review.request,
        preview=review and build_import_preview(ctx.import_context, review),
        format_ranges=format_ranges,
        imports=ctx.container.database.history_imports.list_imports(ctx.province_id),
    )


@router.post("")
@accepts_uploads
async def import_history(ctx: SignedIn) -> Response:
    """Preview the list, or start its import once the preview is confirmed."""
    _check_is_standing_officer(ctx)
    review: ListReview | None = None

    async def preview_or_import(form: Form) -> Receipt:
        nonlocal review
        source, mapping = read_spreadsheet_and_mapping(form, await store_uploaded_files(ctx, form), HISTORY_LIST)
        if not source.is_given:
            raise FormError("file_missing", f"{PAPER_FIELD_PREFIX}{HISTORY_LIST}")
        ends = [
            form.parse_whole_number(end) if form.get_text(end) else None for end in ("complete_from", "complete_to")
        ]
        listed = await run_in_threadpool(HistoryList, ctx.import_context, source, mapping, *ends)
        if not form.asks_for_review and (receipt := await listed.find_start_receipt(form.idempotency_key)):
            return receipt
        review = await run_in_threadpool(dry_run_spreadsheet_import, ctx.import_context, listed.request)
        if review.plan.faults:
            raise FormError("list_faulty", count=str(len(review.plan.faults)))
        await check_preview_unchanged(form, review)
        if form.asks_for_review or not form.is_review_confirmation:
            raise ConfirmationNeeded
        return await listed.start_import(review, form.idempotency_key)

    return await handle_submitted_form(
        ctx,
        preview_or_import,
        redirect_to=lambda receipt: ctx.find_case_url(receipt.chain),
        render_form=lambda: _render_upload_page(ctx, review),
    )


@router.get("/{import_id}")
def show_history_import(import_id: str, ctx: SignedIn, page: Annotated[int, Query(ge=1, le=10_000)] = 1) -> Response:
    """Show an import's progress, reloading until it ends, and then the records to review."""
    progress = ctx.container.acts.history.get_visible_progress(ctx.visibility, import_id)
    case, imports = progress.case, ctx.container.database.history_imports
    offset = (page - 1) * RECORDS_PER_PAGE
    records = [] if progress.is_running else imports.list_records_to_review(case, offset, RECORDS_PER_PAGE + 1)
    is_paused = bool(ctx.refusal or ctx.query_params.get("undo"))  # a reload would empty the undo form
    return ctx.render_page(
        "record/history_import.html",
        progress=progress,
        case=case,
        records=records[:RECORDS_PER_PAGE],
        next_page=page + 1 if len(records) > RECORDS_PER_PAGE else 0,
        may_undo=ImportAct.UNDO in PROCEDURE.open_acts(case.stage, ctx.actor, case.scopes, ctx.now),
        is_paused=is_paused,
        entries=ctx.container.records.list_chain_entries(case.chain),
        refresh=REFRESH_SECONDS if progress.is_running and not is_paused else 0,
    )


@router.post("/{import_id}/undo")
@form_route(show_history_import, "/history-imports/{import_id}")
async def undo_history_import(import_id: str, ctx: SignedIn, form: Form) -> Receipt:
    return await ctx.container.acts.history.undo_import(
        ctx.actor, import_id, form.idempotency_key, form.get_text("reason")
    )
