"""How far a round has come, and what it still lacks."""

from collections.abc import Iterable

from api.pages.base.case_page_components import ProgressStep, build_progress_steps
from api.pages.base.context import PageContext
from suyton.domain.audit import SealedEntry
from suyton.domain.round.procedure import RoundStage
from suyton.domain.round.scores import (
    are_checks_unassigned,
    count_scores_awaited,
    is_scoring_method_open,
    list_unchecked_scores,
)
from suyton.domain.round.state import BlocRound


def describe_missing_scores(ctx: PageContext, round_: BlocRound) -> str:
    """Say what is missing before the scores are first adopted: a table, self-scores or cross-checks."""
    if round_.stage is not RoundStage.SCORING:
        return ""
    if is_scoring_method_open(round_):
        return ctx.say("page.round.no_table")

    sentences = []
    if awaited_count := count_scores_awaited(round_, ctx.now):
        sentences.append(ctx.say("page.round.scores_awaited", count=awaited_count, until=round_.scores_due_at))
    elif unchecked_note := describe_unchecked_scores(ctx, round_):
        sentences.append(unchecked_note)
    if are_checks_unassigned(round_):
        sentences.append(ctx.say("page.round.checks_unassigned"))
    return " ".join(sentences)


def describe_unchecked_scores(ctx: PageContext, round_: BlocRound) -> str:
    names = [unit_score.unit_name for unit_score in list_unchecked_scores(round_)]
    return ctx.say("page.round.checks_missing", count=len(names), units="; ".join(names)) if names else ""


_STEP_BY_STAGE = {
    RoundStage.LAUNCHED: 0,
    RoundStage.ADOPTED: 4,
    RoundStage.BALLOTING: 4,
    RoundStage.TIED: 4,
    RoundStage.COUNTED: 5,
    RoundStage.REPORTED: 6,
}
"""The progress step of each stage except scoring, for which see :func:`_get_current_scoring_step`."""


def build_round_progress_steps(
    ctx: PageContext, round_: BlocRound, entries: Iterable[SealedEntry]
) -> list[ProgressStep]:
    """Build the round's progress bar. Each step has one text for when it is done and one for while it is awaited."""
    last_day_by_tag = {
        sealed_entry.entry.tag: ctx.build_deadline_view(sealed_entry.entry.at).day for sealed_entry in entries
    }
    unit_scores = round_.competitors
    unit_count = len(unit_scores)
    self_scored_count = sum(unit_score.self_score is not None for unit_score in unit_scores)
    checked_count = sum(unit_score.cross_score is not None for unit_score in unit_scores)
    registered_count = sum(unit_score.registration is not None for unit_score in unit_scores)

    deadline_text = ctx.format_deadline(round_.scores_due_at)
    adoption_day = last_day_by_tag.get("bloc:score:adopted", "")
    current_step = _STEP_BY_STAGE.get(
        round_.stage, _get_current_scoring_step(self_scored_count, checked_count, unit_count)
    )
    is_late = round_.stage is RoundStage.SCORING and round_.scores_due_at < ctx.as_of_time

    def format_ended(count: int, tag: str) -> str:
        """Give the day on which the last unit did the step, or how far it got before the bloc went on."""
        is_complete = count == unit_count
        return (
            last_day_by_tag.get(tag, adoption_day)
            if is_complete
            else ctx.say("page.round.way.ended_at", count=count, of=unit_count)
        )

    step_texts = (
        (
            "launch",
            last_day_by_tag.get("bloc:year:launched") or last_day_by_tag.get("bloc:round:opened", ""),
            ctx.say("page.round.way.registered", count=registered_count, of=unit_count),
        ),
        (
            "own",
            format_ended(self_scored_count, "unit:score:submitted"),
            f"{self_scored_count}/{unit_count}, {deadline_text}",
        ),
        (
            "cross",
            format_ended(checked_count, "bloc:score:cross_checked"),
            f"{checked_count}/{unit_count}, {deadline_text}",
        ),
        ("conference", adoption_day, ctx.say("page.round.way.to_adopt")),
        ("ballot", last_day_by_tag.get("bloc:ballot:counted", ""), _format_ballot_status(ctx, round_)),
        ("report", last_day_by_tag.get("bloc:round:reported", ""), ctx.say("page.round.way.to_report")),
    )
    steps = (
        (ctx.get_label("round_step", name), done_text, awaited_text) for name, done_text, awaited_text in step_texts
    )
    return list(build_progress_steps(steps, current_step, is_late=is_late))


def _get_current_scoring_step(self_scored_count: int, cross_checked_count: int, unit_count: int) -> int:
    if self_scored_count < unit_count:
        return 1
    return 2 if cross_checked_count < unit_count else 3


def _format_ballot_status(ctx: PageContext, round_: BlocRound) -> str:
    if round_.stage is RoundStage.BALLOTING and round_.ballot_closes_at is not None:
        return ctx.say("page.round.way.open_until", until=round_.ballot_closes_at)
    if round_.has_pending_count:
        return ctx.say("page.round.way.to_confirm")
    is_tied = round_.stage is RoundStage.TIED
    return ctx.say("page.round.way.tied" if is_tied else "page.round.way.to_open")
