"""The forms of a decision signed on paper, and the review that shows the scan beside the entry."""

from collections.abc import Callable, Collection
from dataclasses import dataclass
from functools import partial

from starlette.concurrency import run_in_threadpool
from starlette.responses import Response

from api.pages.base.act_forms import FileField, Offer, Offers, read_act
from api.pages.base.context import PageContext
from api.pages.base.form_handling import handle_submitted_form, store_files
from api.pages.base.formatting import Options
from api.pages.base.forms import AnyReceipt, ConfirmationNeeded, Form, FormError, Review
from api.services.papers.previews import PaperShown
from api.web.templating import case_address
from suyton.domain.audit import sum_of
from suyton.domain.authority import Role
from suyton.domain.decision.decision import Decision, DecisionAct, DecisionKind
from suyton.domain.decision.prints import Print, PrintContent, print_content
from suyton.domain.decision.requests import (
    PAPER_ORIGINAL,
    AnnulEntry,
    CorrectEntry,
    IssueOnPaper,
    RequestAnnulment,
)
from suyton.domain.documents import DocumentReference
from suyton.domain.request import name_of
from workflows.base.ids import update_id

ENTRY_FORMS: dict[str, type[IssueOnPaper | CorrectEntry]] = {
    name_of(kind): kind for kind in (IssueOnPaper, CorrectEntry)
}


def closed_acts(ctx: PageContext, decision: Decision) -> Collection[DecisionAct]:
    """List the acts on an issued decision that its state, or who the user is, rules out."""
    is_requested = decision.annulment_request is not None
    holds = partial(ctx.actor.holds, scope_id=decision.province_id, at=ctx.now)
    may_annul = ctx.actor.account_id == decision.signer_id or holds(Role.CHAIRMAN)
    is_open = {
        DecisionAct.CORRECT_ENTRY: decision.is_on_paper,
        DecisionAct.REQUEST_ANNULMENT: decision.is_on_paper and not is_requested,
        DecisionAct.ANNUL_ENTRY: decision.is_on_paper and may_annul,
        DecisionAct.DECLINE_ANNULMENT: is_requested and (may_annul or holds(Role.RECORDS_CLERK)),
        DecisionAct.UNPUBLISH: decision.published_at is not None,
        DecisionAct.PUBLISH: decision.can_be_published,
    }
    return {act for act, is_possible in is_open.items() if not is_possible}


def paper_offers(ctx: PageContext, decision: Decision) -> Offers:
    """Describe the forms that enter, correct and annul a signed sheet."""
    entry, request = _offer_entry(ctx, decision), decision.annulment_request
    lead = [ctx.say("page.paper_entry.requested", **vars(request))] if request else []
    return {
        IssueOnPaper: entry,
        CorrectEntry: entry,
        RequestAnnulment: Offer(is_grave=True),
        AnnulEntry: Offer(lead=lead, required={"reason": not lead}, is_grave=True),
    }


def _offer_entry(ctx: PageContext, decision: Decision) -> Offer:
    offices, is_entered = (Role.CHAIRMAN, Role.VICE_CHAIRMAN), decision.is_on_paper
    holders = ctx.container.database.accounts.holders(offices, decision.province_id, ctx.now)
    signers = {decision.signer_id: decision.signer_name}
    signers |= {one.id: f"{one.name}, {ctx.term('role', role)}" for one, role in holders}
    prints = _list_prints(ctx, decision)
    is_letter = decision.kind is DecisionKind.FORWARD
    is_hidden = {
        "golden_number": decision.kind is not DecisionKind.GRANT,
        "publish": is_letter,
        "print_version": not prints,
    }
    return Offer(
        {"signer_id": [*signers.items()], "print_version": prints},
        {
            "signer_id": decision.signer_id,
            "number": decision.number.partition("/")[0],
            "signed_on": (decision.dated_on or ctx.today).isoformat(),
            "publish": "no" if is_letter else "yes",
            # Of several prints none is preselected: only the sheet can say which was signed.
            "print_version": prints[0][0] if len(prints) == 1 else "",
        },
        papers=[FileField(PAPER_ORIGINAL, needed=not is_entered)],
        lead=[] if is_entered else [ctx.say("page.decision_paper.by_hand_lead")],
        required={"signer_id": True, "print_version": True},
        is_grave=True,
        hidden=[name for name, hidden in is_hidden.items() if hidden],
    )


def _list_prints(ctx: PageContext, decision: Decision) -> Options:
    def describe(one: Print) -> str:
        key = "page.paper_entry.print" if one.shows_version else "page.paper_entry.copy"
        return ctx.say(key, version=one.version, at=one.printed_at)

    prints = ctx.container.database.paper_entries.list_prints(decision.id)
    return [(str(one.version), describe(one)) for one in prints]


def show_scan(ctx: PageContext, scan: DocumentReference, url: str) -> PaperShown:
    """Describe the pages of an uploaded scan. Raises FileTooHard if they cannot be shown."""
    return PaperShown(url, ctx.container.previews.words(scan.sha256), scan.sha256)


@dataclass(frozen=True)
class EntryReview:
    """What the clerk compares with the signed sheet."""

    before: Decision
    after: Decision
    content: PrintContent
    scan: PaperShown | None
    content_hash: str
    is_repeated: bool
    """Whether the draft changed while the clerk was reading an earlier review."""


async def enter_sheet(
    ctx: PageContext, decision_id: str, form_name: str, again: Callable[[], Response]
) -> Response:
    """Handle the form that enters a decision signed on paper, or corrects its entry."""

    async def enter(form: Form) -> AnyReceipt:
        files = await store_files(ctx, form)
        request = read_act(form, ENTRY_FORMS[form_name], ctx.actor, files)
        if form.asks_for_review or form.text("reviewed"):
            await run_in_threadpool(_review, ctx, form, decision_id, request)
        return await ctx.container.acts.do(decision_id, form.key, request)

    return await handle_submitted_form(
        ctx, enter, then=case_address(f"decision:{decision_id}"), again=again
    )


def _review(
    ctx: PageContext, form: Form, decision_id: str, request: IssueOnPaper | CorrectEntry
) -> None:
    """Raise ConfirmationNeeded unless the clerk has reviewed exactly what would be recorded."""
    before = ctx.find_decision(decision_id)
    if ctx.container.records.receipt(before.chain, update_id(ctx.actor.account_id, form.key)):
        return  # sent twice
    after = ctx.container.acts.enricher.preview_paper_entry(before, request)
    if isinstance(request, IssueOnPaper) and after.print_version > 1 and not request.print_version:
        raise FormError("missing", "print_version")
    content, reviewed = print_content(after), form.text("reviewed")
    if not form.asks_for_review and reviewed == sum_of(content):
        return
    scan = after.issued_paper
    pages = show_scan(ctx, scan, f"/papers/{scan.sha256}") if scan and request.attached else None
    review = EntryReview(before, after, content, pages, sum_of(content), bool(reviewed))
    rows = [(ctx.say("page.review.case"), before.title)]
    raise ConfirmationNeeded(Review(rows, "decision/entry_review.html", review))
