"""The front page of a built-in demonstration, and the button that leads through its tour."""

from collections.abc import Iterator
from datetime import UTC, datetime
from io import BytesIO

from fastapi import APIRouter, HTTPException, UploadFile
from starlette.concurrency import run_in_threadpool
from starlette.responses import RedirectResponse, Response

from api.pages.accounts.sign_in import complete_sign_in, is_cross_site_form
from api.pages.base.context import PageContext
from api.pages.base.demo_guide import (
    AWARD_ID,
    STEPS,
    VISITOR_COOKIE,
    TourProgress,
    TourStep,
    list_demo_roles,
    list_tours,
)
from api.pages.base.dependencies import AnyContext, SignedIn
from api.pages.nominations.proposals import build_draft_url
from api.web.auth.authentication import authenticate_with_password
from api.web.container import Container
from api.web.demo_accounts_and_tours import Colleagues, Demonstration
from api.web.route_classes import SnapshotRoute
from suyton.adapters.persistence.accounts.form_drafts import FormDraft
from suyton.domain.decision.issuing.certificate_printing import may_print_certificates
from suyton.domain.documents import DocumentReference
from suyton.domain.nomination.candidature import Candidature
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.roles_and_permissions import Role
from suyton.domain.task import Task, identify_task
from suyton.services.errors import SignInRefused

router = APIRouter(route_class=SnapshotRoute)

DRAFT_ID = "demo"
SUMMARY = "Đưa toàn bộ thủ tục hành chính lên mạng; thời gian chờ giảm từ 15 ngày còn 4 ngày."


@router.get("/demo")
def show_demo_front_page(ctx: AnyContext) -> Response:
    return _render_front_page(ctx)


def _render_front_page(ctx: PageContext, error_text: str = "") -> Response:
    tours = list(list_tours(ctx.container, ctx.now))
    return ctx.render_page(
        "demo.html",
        demo_roles=list(list_demo_roles(ctx.container, _get_demonstration(ctx).logins, ctx.now)),
        has_played_past_year=_get_demonstration(ctx).province_id == "bac-kan",
        step_names=STEPS,
        open_tour=next((tour for tour in tours if not tour.is_over), None),
        last_tour=next((tour for tour in reversed(tours) if tour.nomination and tour.is_over), None),
        error_text=error_text,
    )


def _get_demonstration(ctx: PageContext) -> Demonstration:
    if ctx.container.demonstration is None:
        raise HTTPException(404)
    return ctx.container.demonstration


@router.post("/demo/tours/{bloc_id}")
async def continue_tour(bloc_id: str, ctx: AnyContext) -> Response:
    """Run the simulated users' tasks until it is the visitor's turn, then sign the visitor in for that step."""
    demonstration = _get_demonstration(ctx)
    if is_cross_site_form(ctx):
        return RedirectResponse("/demo", 303)
    if error_text := await run_in_threadpool(_perform_simulated_users_tasks, ctx.container, bloc_id):
        return await run_in_threadpool(_render_front_page, ctx, error_text)

    step = await run_in_threadpool(_find_step, ctx.container, bloc_id)
    if not (step and step.login):
        return RedirectResponse("/demo", 303)

    try:
        account = await authenticate_with_password(ctx.request, step.login, demonstration.password, ctx.now)
    except SignInRefused:
        return await run_in_threadpool(_render_front_page, ctx, ctx.say("fault.not_signed_in"))
    response = await run_in_threadpool(complete_sign_in, ctx, account, step.url)
    response.set_cookie(VISITOR_COOKIE, account.id, httponly=True)
    return response


def _load_tour(container: Container, bloc_id: str) -> TourProgress | None:
    return next(
        (progress for progress in list_tours(container, datetime.now(UTC)) if progress.tour.bloc_id == bloc_id), None
    )


def _find_step(container: Container, bloc_id: str) -> TourStep | None:
    progress = _load_tour(container, bloc_id)
    return progress.step if progress else None


def _perform_simulated_users_tasks(container: Container, bloc_id: str) -> str:
    """Perform the other demo users' tasks until it is the visitor's turn; return why one failed, or ""."""

    def list_their_tasks() -> Iterator[Task]:
        done_task_keys = set()
        while (step := _find_step(container, bloc_id)) and step.task and not step.login:
            if (task_key := identify_task(step.task)) in done_task_keys:
                return  # doing it again would not help
            done_task_keys.add(task_key)
            yield step.task

    progress = _load_tour(container, bloc_id)
    if not (progress and (simulated_users := progress.demonstration.colleagues)):
        return ""
    return simulated_users.perform_tasks(progress.tour.unit_id, AWARD_ID, progress.year, list_their_tasks())


@router.get("/demo/proposal")
async def begin_sample_proposal(ctx: SignedIn) -> Response:
    """Save a complete draft proposal with sample papers, so that a demo visitor needs no files, and open it."""
    simulated_users = _get_demonstration(ctx).colleagues
    tour_progress = await run_in_threadpool(lambda: ctx.demo_tour)
    if not (simulated_users and tour_progress and tour_progress.round) or tour_progress.nomination:
        return RedirectResponse("/demo", 303)
    unit_id = tour_progress.tour.unit_id
    if not ctx.actor.holds(Role.UNIT_OFFICER, unit_id, ctx.now):
        return RedirectResponse("/demo", 303)

    candidature = Candidature(unit_id, AWARD_ID, tour_progress.year)
    rules = await run_in_threadpool(ctx.container.rulebooks.in_force, ctx.province_id)
    paper_kinds = rules.select_rulebook_for_year(tour_progress.year).award(AWARD_ID).papers(candidature.kind, "")
    papers = [await _store_sample_paper(ctx, simulated_users, candidature, kind) for kind in paper_kinds]

    url = build_draft_url(tour_progress.round, candidature, DRAFT_ID)
    field_values = (("summary", SUMMARY), ("draft_id", DRAFT_ID))
    draft = FormDraft(
        account_id=ctx.actor.account_id,
        place=url,
        act="propose",
        title=ctx.get_label("award_short", AWARD_ID),
        typed=field_values,
        papers=tuple(papers),
        saved_at=ctx.now,
    )
    await run_in_threadpool(ctx.container.database.form_drafts.save_draft, draft)
    return RedirectResponse(url, 303)


async def _store_sample_paper(
    ctx: PageContext, simulated_users: Colleagues, candidature: Candidature, paper_kind: str
) -> DocumentReference:
    pdf = await run_in_threadpool(
        simulated_users.render_paper, candidature.unit_id, paper_kind, candidature.year, SUMMARY
    )
    file_name = f"{ctx.container.paper_sources.get_vietnamese_label('paper', paper_kind)} {candidature.year}.pdf"
    upload = UploadFile(BytesIO(pdf), size=len(pdf), filename=file_name)
    return await ctx.container.store_upload(upload, paper_kind, ctx.actor.account_id, ctx.now)


@router.get("/demo/certificate")
def show_tour_certificate(ctx: SignedIn) -> Response:
    """Show the award certificate that resulted from the last demo tour."""
    _get_demonstration(ctx)
    tours = list(list_tours(ctx.container, ctx.now))
    case = next(
        (
            tour.nomination
            for tour in reversed(tours)
            if tour.nomination and tour.nomination.stage is NominationStage.AWARDED
        ),
        None,
    )
    if not (case and may_print_certificates(ctx.get_visible_decision(case.decision_id), ctx.actor, ctx.now)):
        return RedirectResponse("/demo", 303)
    return ctx.render_page("demo_certificate.html", nomination=case, next_tour=None if tours[-1].is_over else tours[-1])
