"""The front page of a built-in demonstration, and the sample proposal with which its tour begins."""

from io import BytesIO

from fastapi import HTTPException, UploadFile
from starlette.concurrency import run_in_threadpool
from starlette.responses import RedirectResponse, Response

from api.pages.base.context import AnyContext, PageContext, SignedIn
from api.pages.base.demo_guide import list_demo_roles
from api.pages.nominations.proposals import build_draft_url
from api.web.routing import create_page_router
from suyton.adapters.persistence.accounts.form_drafts import FormDraft
from suyton.domain.authority import Role
from suyton.domain.documents import DocumentReference
from suyton.domain.nomination.candidature import Candidature
from suyton.domain.rules.terms import CommendationKind

router = create_page_router()

AWARD_ID = "provincial_certificate_of_merit"
"""For a sudden deed it has the shortest route to a signature: no bloc and no council."""
DRAFT_ID = "demo"
SAMPLE = {
    "subject_kind": "individual",
    "occupation": "worker",
    "achievement": "Cứu người trong lũ",
    "summary": "Đã bơi ra cứu hai trẻ em bị lũ cuốn. (Swam out and saved two children from a flood.)",
}


@router.get("/demo")
def show_demo_front_page(ctx: AnyContext) -> Response:
    demonstration = ctx.container.demonstration
    if demonstration is None:
        raise HTTPException(404)
    roles = list(list_demo_roles(ctx.container, demonstration.logins, ctx.now))
    return ctx.render_page("demo.html", roles=roles)


@router.get("/demo/proposal")
async def begin_sample_proposal(ctx: SignedIn) -> Response:
    """Save a draft that lacks only the nominee's name, so that a visitor needs no files, and open it."""
    demonstration = ctx.container.demonstration
    # A unit's login is its id.
    if demonstration is None or not ctx.actor.holds(Role.UNIT_OFFICER, demonstration.logins[0], ctx.now):
        raise HTTPException(404)
    candidature = Candidature(demonstration.logins[0], AWARD_ID, ctx.today.year, kind=CommendationKind.SUDDEN)
    rules = await run_in_threadpool(ctx.container.rulebooks.in_force, ctx.province_id)
    award = rules.select_rulebook_for_case(candidature.kind, candidature.year, ctx.today).award(AWARD_ID)
    papers = [await _store_sample_paper(ctx, kind) for kind in award.papers(candidature.kind, "")]
    url = build_draft_url(None, candidature, DRAFT_ID)
    typed = (*SAMPLE.items(), ("draft_id", DRAFT_ID), ("year", str(candidature.year)), ("kind", candidature.kind.value))
    draft = FormDraft(
        ctx.actor.account_id, url, "propose", ctx.get_label("award_short", AWARD_ID), typed, tuple(papers), ctx.now
    )
    await run_in_threadpool(ctx.container.database.form_drafts.save_draft, draft)
    return RedirectResponse(f"{url}&subject_kind={SAMPLE['subject_kind']}", 303)


async def _store_sample_paper(ctx: PageContext, kind: str) -> DocumentReference:
    text = f"{ctx.container.papers.get_vietnamese_label('paper', kind)} (minh họa).\n{SAMPLE['summary']}\n".encode()
    upload = UploadFile(BytesIO(text), size=len(text), filename=f"{kind}.txt")
    return await ctx.container.store_upload(upload, kind, ctx.actor.account_id, ctx.now)
