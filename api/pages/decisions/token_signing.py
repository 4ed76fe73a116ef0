"""Routes for signing with a USB token, through VGCA Sign Service on the user's computer.

`api/static/token.js` asks for a ticket, and passes its URLs to the program. The names and the answers that the
program reads are those of its maker's integration guide.
"""

from collections.abc import Awaitable, Callable
from dataclasses import asdict
from typing import Annotated

from fastapi import APIRouter, Depends
from starlette.concurrency import run_in_threadpool
from starlette.responses import JSONResponse, Response

from api.pages.base.act_parsing import parse_act_request
from api.pages.base.context import PageContext
from api.pages.base.dependencies import AnyContext, PasskeyConfirmed
from api.pages.base.form_parsing import Form, FormError, read_posted_form
from api.web.files import build_file_response, require_form_file
from api.web.middleware.body_limit import accepts_uploads
from api.web.route_classes import SnapshotRoute
from suyton.domain.decision.requests import Number
from suyton.domain.documents import DocumentReference
from suyton.domain.errors import DomainError
from suyton.services.acts.signing_tickets import LIFETIME, Ticket, check_is_copy_of
from suyton.services.papers.dependencies import PDF

router = APIRouter(route_class=SnapshotRoute)

FILE_NAME = "van-ban.pdf"
TICKET_PATH = "/tickets/{account_id}/{decision_id}/{sha256}/{expires_at}/{hmac}/" + FILE_NAME

TicketInPath = Annotated[Ticket, Depends()]


@router.post("/decisions/{decision_id}/signature/ticket")
async def prepare_for_token(decision_id: str, ctx: PasskeyConfirmed) -> Response:
    async def prepare(form: Form) -> DocumentReference:
        signing = ctx.container.acts.signing
        return await signing.prepare_pdf(
            ctx.actor, form.idempotency_key, decision_id, form.seen_revision, form.get_shown(decision_id)
        )

    await run_in_threadpool(ctx.get_visible_decision, decision_id)
    return await respond_with_ticket(ctx, decision_id, prepare)


@router.post("/decisions/{decision_id}/issue/ticket")
async def number_for_token(decision_id: str, ctx: PasskeyConfirmed) -> Response:
    async def number(form: Form) -> DocumentReference:
        request = parse_act_request(form, Number, ctx.actor)
        signing = ctx.container.acts.signing
        return await signing.number_pdf(
            request, form.idempotency_key, decision_id, form.seen_revision, form.get_shown(decision_id)
        )

    await run_in_threadpool(ctx.get_visible_decision, decision_id)
    return await respond_with_ticket(ctx, decision_id, number)


async def respond_with_ticket(
    ctx: PageContext, decision_id: str, get_paper: Callable[[Form], Awaitable[DocumentReference]]
) -> Response:
    """Respond with a ticket for the paper, or with the sentence of a refusal. No page is rendered, so none is read."""
    form = await read_posted_form(ctx.request)
    try:
        form.check_csrf(ctx.csrf)
        paper = await get_paper(form)
    except FormError as error:
        return JSONResponse({"refusal": ctx.format_form_error(error)})
    except DomainError as error:
        return JSONResponse({"refusal": await run_in_threadpool(ctx.format_domain_error, error)})

    tickets = ctx.container.acts.signing_tickets
    ticket = await run_in_threadpool(tickets.issue, ctx.actor.account_id, decision_id, paper.sha256)
    return JSONResponse({"path": TICKET_PATH.format(**asdict(ticket)), "seconds": LIFETIME.total_seconds()})


@router.get(TICKET_PATH)
def send_paper_to_program(ticket: TicketInPath, ctx: AnyContext) -> Response:
    paper = ctx.container.acts.signing_tickets.read_paper_to_sign(ticket, ctx.now)
    return build_file_response(paper, PDF, FILE_NAME, is_download=True)


@router.post(TICKET_PATH)
@accepts_uploads
async def take_copy_from_program(ticket: TicketInPath, ctx: AnyContext) -> Response:
    """Store the signed copy as the account's upload. The program passes ``FileServer`` on to the page.

    If the decision has changed meanwhile, the page's own request is refused, in its user's language.
    """
    try:
        paper = await run_in_threadpool(ctx.container.acts.signing_tickets.read_paper, ticket, ctx.now)
        async with ctx.request.form(max_files=1) as fields:
            upload = require_form_file(fields, "uploadfile")
            await run_in_threadpool(check_is_copy_of, paper, upload.file)
            signed_copy = await ctx.container.store_upload(upload, "signed_paper", ticket.account_id, ctx.now)
    except DomainError as error:
        message = await run_in_threadpool(ctx.format_domain_error, error)
        return JSONResponse({"Status": False, "Message": message, "FileName": "", "FileServer": ""})

    copy_url = ctx.request.url_for("download_file", sha256=signed_copy.sha256)
    return JSONResponse({"Status": True, "Message": "", "FileName": FILE_NAME, "FileServer": str(copy_url)})


def raise_reported_failure(form: Form) -> None:
    """Raise the failure that the script has put into the form, if any, so that the page is shown again with it."""
    if failure := form.get_text("token_failure"):
        raise FormError("token_failed", variant=failure, message=form.get_text("token_message"))
