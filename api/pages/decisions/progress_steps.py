"""The steps of a decision from its draft to its issue, as its page shows them."""

from datetime import datetime

from api.pages.base.case_page_components import ProgressStep, StepStatus, build_progress_steps
from api.pages.base.context import PageContext
from suyton.domain.decision.procedure import ENDED_EARLY_STAGES, DecisionStage
from suyton.domain.decision.state import Decision
from suyton.domain.working_days import start_of_day

_PROGRESS_STAGES = (DecisionStage.IN_SIGNING, DecisionStage.SIGNED, DecisionStage.NUMBERED, DecisionStage.ISSUED)


def build_decision_progress_steps(
    ctx: PageContext, decision: Decision, drafted_at: datetime
) -> tuple[ProgressStep, ...]:
    drafting_step = ProgressStep(
        ctx.get_label("decision_step", "drafted"), StepStatus.DONE, ctx.build_deadline_view(drafted_at).day
    )
    stage_day = ctx.build_deadline_view(decision.stage_since).day
    review_times = [
        (ctx.say("page.draft_review.step", body=step.body_name), step.clearance.at if step.clearance else None)
        for step in decision.review.steps
    ]
    if decision.stage in ENDED_EARLY_STAGES:
        last_step = ProgressStep(ctx.get_label("stage.office", decision.shown_stage), StepStatus.NOW, stage_day)
        cleared_steps = (
            ProgressStep(name, StepStatus.DONE, ctx.build_deadline_view(done_at).day)
            for name, done_at in review_times
            if done_at
        )
        return drafting_step, *cleared_steps, last_step

    dated_at = start_of_day(decision.dated_on) if decision.dated_on else None
    times_by_step = {"signed": decision.signed_at, "numbered": dated_at, "issued": decision.issued_at}
    due_at = decision.due_at
    awaited_text = ctx.format_deadline(due_at) if due_at else ctx.get_label("decision_step", "waiting")
    signing_times = [(ctx.get_label("decision_step", name), done_at) for name, done_at in times_by_step.items()]
    steps = (
        (name, ctx.build_deadline_view(done_at).day if done_at else "", awaited_text)
        for name, done_at in review_times + signing_times
    )
    current_index = len(decision.review.clearances) + _PROGRESS_STAGES.index(decision.stage)
    is_late = due_at is not None and due_at < ctx.as_of_time
    return drafting_step, *build_progress_steps(steps, current_index, is_late=is_late)
