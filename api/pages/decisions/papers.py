"""Routes that download uploaded files, render papers, and let anyone verify a paper."""

from dataclasses import replace

from starlette.concurrency import run_in_threadpool
from starlette.responses import RedirectResponse, Response

from api.errors import status_of
from api.pages.base.context import AnyContext, AnyDay, PageContext, SignedIn
from api.pages.base.forms import Form, Refusal
from api.services.files import CheckedFile, find_log_entry, standing_by_code
from api.services.papers import of_decisions, of_meetings, of_nominations, samples
from api.services.papers.of_decisions import DecisionPaper, NoticePaper
from api.services.papers.of_meetings import RoundPaper, SittingPaper
from api.services.papers.of_nominations import NominationPaper
from api.services.papers.sources import Reader
from api.services.queries.finding_text import format_refusal_facts
from api.services.visibility import check_visible
from api.web.auth.identity import address_of
from api.web.files import as_picture, send_paper, stream_file
from api.web.middleware.body_limit import takes_files
from api.web.routing import page_router
from suyton.domain.decision.issue import (
    PaperStage,
    PaperStanding,
    build_paper_standing,
    format_lookup_code,
    parse_lookup_code,
)
from suyton.domain.documents import DraftPaper, make_download_name
from suyton.domain.errors import DomainError

handed_in_router = page_router("/papers")


@handed_in_router.get("/{sha256}")
def download_file(sha256: str, ctx: SignedIn, name: str = "", page: int = 0) -> Response:
    """Download an uploaded file, or with ``page`` a rendered image of that page.

    Uploads are never displayed inline, so that they cannot act as a page of this site.
    """
    container = ctx.container
    if page:
        check_visible(
            container.file_access.may_fetch(ctx.actor, sha256, ctx.now), "document", sha256[:64]
        )
        return as_picture(container.previews.picture(sha256, page), page)
    content = container.file_access.opened(ctx.actor, sha256, ctx.now)
    return stream_file(content, make_download_name(name or sha256))


router = page_router()


@router.get("/drafts/fields")
def list_draft_fields(ctx: SignedIn) -> Response:
    """List the fields of each Word draft with examples, and the legal bases of papers."""
    drafts = {
        one: samples.list_draft_fields(ctx.container.papers, one, ctx.language)
        for one in DraftPaper
    }
    bases = samples.list_legal_bases(ctx.container.papers)
    return ctx.page("draft_fields.html", drafts=drafts, bases=bases)


@router.get("/drafts/{draft}/papers/template")
def download_template(draft: DraftPaper, ctx: SignedIn) -> Response:
    """Download the Word template of a draft."""
    return send_paper(samples.template_of(ctx.container.papers, draft))


@router.get("/nominations/{nomination_id}/papers/drafts/{paper}")
def download_unit_draft(nomination_id: str, paper: NominationPaper, ctx: SignedIn) -> Response:
    """Download a nomination's submission letter or report as an editable draft."""
    reader = Reader(ctx.actor, ctx.now, ctx.visibility)
    return send_paper(
        of_nominations.nomination_draft(ctx.container.papers, nomination_id, reader, paper)
    )


@router.get("/decisions/{decision_id}/papers/drafts/decision")
def download_decision_draft(decision_id: str, ctx: SignedIn) -> Response:
    """Download a decision as an editable draft."""
    return send_paper(
        of_decisions.decision_draft(ctx.container.papers, decision_id, ctx.visibility)
    )


@router.get("/rounds/{round_id}/papers/{kind}")
def round_paper(round_id: str, kind: RoundPaper, ctx: SignedIn, page: int = 0) -> Response:
    """Render the minutes or the vote count record of a round."""
    return send_paper(
        of_meetings.round_paper(ctx.container.papers, round_id, kind, ctx.visibility), page
    )


@router.get("/sittings/{sitting_id}/papers/{kind}")
def sitting_paper(sitting_id: str, kind: SittingPaper, ctx: SignedIn, page: int = 0) -> Response:
    """Render a sitting's minutes, its vote count record or the submission after it."""
    return send_paper(
        of_meetings.sitting_paper(ctx.container.papers, sitting_id, kind, ctx.visibility), page
    )


@router.get("/nominations/{nomination_id}/papers/{kind}")
def nomination_paper(
    nomination_id: str, kind: NominationPaper, ctx: SignedIn, page: int = 0
) -> Response:
    """Render the submission letter or the report of a nomination."""
    reader = Reader(ctx.actor, ctx.now, ctx.visibility)
    return send_paper(
        of_nominations.nomination_paper(ctx.container.papers, nomination_id, kind, reader), page
    )


@router.get("/decisions/{decision_id}/papers/drawn/{kind}")
def decision_paper(decision_id: str, kind: DecisionPaper, ctx: AnyDay, page: int = 0) -> Response:
    """Render a decision's certificates, flag order or prize table, optionally as of a past day."""
    reader = Reader(ctx.actor, ctx.now, ctx.visibility)
    sources = replace(ctx.container.papers, records=ctx.records)
    paper = of_decisions.decision_paper(sources, decision_id, kind, reader, is_download=not page)
    return send_paper(paper, page)


@router.get("/nominations/{nomination_id}/papers/notices/{kind}")
def show_notice_paper(
    nomination_id: str, kind: NoticePaper, ctx: SignedIn, page: int = 0
) -> Response:
    """Render a notice to the nominating unit."""
    return send_paper(
        of_decisions.render_notice(ctx.container.papers, nomination_id, kind, ctx.visibility), page
    )


@router.get("/verify")
def show_verify_form(ctx: AnyContext, code: str = "") -> Response:
    """Show the verification form, or redirect a typed code to its own URL."""
    if found := parse_lookup_code(code):
        return RedirectResponse(f"/verify/{found}", 303)
    return _render_verification(ctx, typed=code)


@router.get("/verify/{code}")
def verify_by_code(code: str, ctx: AnyContext) -> Response:
    """Show the status of the paper with this verification code."""
    ctx.container.public_limits.questions.take(ctx.actor.account_id or address_of(ctx.request))
    standing = standing_by_code(ctx.container.records, code)
    read = parse_lookup_code(code)
    answer = _render_verification(
        ctx, standing, typed=format_lookup_code(read) if read else code[:64]
    )
    answer.status_code = 200 if standing else 404
    return answer


@router.post("/verify")
@takes_files
async def verify_by_file(ctx: AnyContext) -> Response:
    """Verify an uploaded file. Nothing is changed or stored, so no form key is required."""
    ctx.container.public_limits.checks.take(address_of(ctx.request))
    ctx.container.checks.require_free_slot()
    async with ctx.request.form() as fields:
        file = Form(fields).file("file")
        if file is None:
            ctx.refusal = Refusal(ctx.say("page.verify.no_file"), Form(fields), 422)
            return await run_in_threadpool(_render_verification, ctx)
        try:
            checked = await ctx.container.checks.check(file.file)
        except DomainError as error:
            facts = format_refusal_facts(ctx.container.wording, ctx.language, error.facts)
            sentence = ctx.say(f"error.{error.code}", **facts)
            ctx.refusal = Refusal(sentence, Form(fields), status_of(error))
            return await run_in_threadpool(_render_verification, ctx)
        return await run_in_threadpool(
            _render_verification, ctx, checked.standing, checked=checked, name=file.filename
        )


@router.get("/published")
def list_published(ctx: AnyContext, cursor: str = "") -> Response:
    """List the published decisions."""
    ctx.container.public_limits.questions.take(ctx.actor.account_id or address_of(ctx.request))
    records = ctx.container.records
    found = records.published(cursor)
    standings = (build_paper_standing(one, records.changes_of(one.id)) for one in found.items)
    answer = ctx.page(
        "decision/published.html",
        published=[one for one in standings if one],
        proposed=() if cursor else records.open_to_objections(ctx.now),
        next_cursor=found.next_cursor,
        shown_code=format_lookup_code,
    )
    answer.headers["X-Robots-Tag"] = "noindex"
    return answer


def _render_verification(
    ctx: PageContext,
    standing: PaperStanding | None = None,
    *,
    typed: str = "",
    checked: CheckedFile | None = None,
    name: str | None = "",
) -> Response:
    """Render the result for the ``typed`` code or the file ``name``, or else the empty form."""
    in_log = checked.stood if checked else None
    if standing and in_log is None:
        in_log = find_log_entry(ctx.container.database, standing)
    unknown = bool(typed) and standing is None
    verdict = standing.verdict if standing else ""
    if checked and checked.stage is not PaperStage.ISSUED:
        verdict = "replaced" if checked.is_replaced else "earlier" if checked.stage else "other"
    if unknown:
        is_annulled = ctx.container.records.has_annulled_entry(parse_lookup_code(typed))
        verdict = "annulled" if is_annulled else "unknown"
    answer = ctx.page(
        "decision/verify.html",
        checked=checked,
        standing=standing,
        in_log=in_log,
        verdict=verdict,
        is_published=standing is not None and _is_published(ctx, standing),
        shown_code=format_lookup_code,
        typed=typed,
        unknown=unknown,
        name=name,
    )
    answer.headers["X-Robots-Tag"] = "noindex"
    return answer


def _is_published(ctx: AnyContext, standing: PaperStanding) -> bool:
    decision = ctx.container.records.decision_by_code(standing.code)
    return decision is not None and decision.is_public
