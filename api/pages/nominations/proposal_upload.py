"""The page that proposes many people from one list."""

from contextlib import suppress

from starlette.concurrency import run_in_threadpool
from starlette.datastructures import FormData
from starlette.responses import RedirectResponse, Response

from api.pages.base.context import PageContext, SignedIn
from api.pages.base.form_handling import handle_submitted_form, store_files
from api.pages.base.forms import ConfirmationNeeded, Form, FormError, Refusal, read_posted_form
from api.services.bulk_act_id import derive_bulk_act_id
from api.services.imports.import_steps import describe_skipped_rows, group_cell_errors
from api.services.imports.proposal_import import (
    ACT,
    BulkProposalOffer,
    ParsedProposalList,
    SharedAchievement,
    find_offer,
    list_known_subjects,
    list_offers,
    list_proposal_columns,
    read_list,
    start_proposals,
)
from api.web.files import MEDIA_TYPE, as_file
from api.web.middleware.body_limit import takes_files
from api.web.routing import page_router
from suyton.adapters.spreadsheets import choice_lists
from suyton.domain.errors import Unknown
from suyton.domain.many import ManyActs

router = page_router("/proposals/list")


@router.get(".xlsx")
def download_proposal_template(
    ctx: SignedIn, unit_id: str = "", year: str = "", kind: str = ""
) -> Response:
    """Download the spreadsheet, prefilled with the unit's subjects that have a record."""
    offer = find_offer(ctx.importer, unit_id, year, kind)
    if offer is None:
        return RedirectResponse("/proposals", 303)
    columns = list_proposal_columns(ctx.importer, offer, ctx.language)
    titles = (ctx.say("list.title"), ctx.say("list.choices"))
    written = choice_lists.write(
        titles,
        ctx.say("list.hint", unit=ctx.names.unit(offer.unit_id)),
        columns,
        list_known_subjects(ctx.importer, offer),
    )
    return as_file(
        written, MEDIA_TYPE, f"danh-sach-de-nghi-{offer.year}-{offer.unit_id}-{offer.kind}.xlsx"
    )


@router.get("")
def show_proposal_upload(
    ctx: SignedIn, unit_id: str = "", year: str = "", kind: str = "", again: str = ""
) -> Response:
    """Show the upload page; ``again`` reuses the files of an earlier bulk proposal."""
    offer = find_offer(ctx.importer, unit_id, year, kind)
    if offer is None:
        return RedirectResponse("/proposals", 303)
    ctx.place = offer.address
    ctx.refusal = ctx.begun()
    if again:
        papers = ctx.container.database.personal.find_many_acts(ctx.actor.account_id, again).papers
        ctx.refusal = Refusal("", Form(FormData({"act": ACT})), 200, papers=papers)
    return _render_upload_page(ctx, offer)


def _render_upload_page(
    ctx: PageContext, offer: BulkProposalOffer, read: ParsedProposalList | None = None
) -> Response:
    if read is None:
        read = read_list(
            ctx.importer,
            offer,
            SharedAchievement(ctx.sent.text("achievement")),
            ctx.refusal.papers if ctx.refusal else (),
        )
    return ctx.page(
        "nomination/proposal_list.html",
        offer=offer,
        others=[one for one in list_offers(ctx.importer) if one.unit_id == offer.unit_id],
        read=read,
        faults=group_cell_errors(ctx, read.faults),
        passed=[*describe_skipped_rows(ctx, read.passed)],
    )


@router.post("")
@takes_files
async def send_proposal_list(ctx: SignedIn) -> Response:
    """Preview the uploaded list, and on confirmation submit all its proposals."""
    typed = await read_posted_form(ctx.request)
    params = (typed.text(one) for one in ("unit_id", "year", "kind"))
    offer = await run_in_threadpool(find_offer, ctx.importer, *params)
    if offer is None:
        return RedirectResponse("/proposals", 303)
    ctx.place = offer.address
    ctx.about = ctx.say("page.proposal_list.title")
    personal = ctx.container.database.personal
    read: ParsedProposalList | None = None

    async def doing(form: Form) -> ManyActs:
        nonlocal read
        papers = await store_files(ctx, form)
        many_id = derive_bulk_act_id(ctx.actor.account_id, form.key)
        with suppress(Unknown):  # on a resubmission the proposals already exist
            many = await run_in_threadpool(personal.find_many_acts, ctx.actor.account_id, many_id)
            if many.papers == papers:
                return many
        read = await run_in_threadpool(
            read_list, ctx.importer, offer, _read_achievement(form), papers
        )
        if form.asks_for_review or read.faults or read.lacking or not read.new:
            raise ConfirmationNeeded
        if not form.confirms(one.content_hash for one in read.new):
            raise FormError("plan_changed")
        return await start_proposals(ctx.importer, offer, many_id, read, papers)

    return await handle_submitted_form(
        ctx,
        doing,
        then=lambda many: f"/many/{many.id}",
        again=lambda: _render_upload_page(ctx, offer, read),
    )


def _read_achievement(form: Form) -> SharedAchievement:
    days = (form.optional_day(name) for name in ("achieved_from", "achieved_to"))
    return SharedAchievement(form.text("achievement"), *days)
