"""Links to a user's next steps in a round."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from datetime import datetime

from api.pages.base.context import PageContext
from api.pages.rounds.user_permissions import has_award_left_to_propose, list_allowed_round_acts, list_own_member_units
from api.web.templating import build_task_url
from suyton.domain.nomination.procedure import NominationAct
from suyton.domain.roles_and_permissions import Role, build_bloc_year_scope
from suyton.domain.round.paper_vote import list_replaceable_counts
from suyton.domain.round.procedure import STAGES_WITH_RESULT, RoundAct, RoundStage
from suyton.domain.round.requests import EnterPaperCount
from suyton.domain.round.score_table import ScoreLine
from suyton.domain.round.scores import (
    are_checks_unassigned,
    count_scores_awaited,
    is_scoring_method_open,
    list_checks_due_from,
)
from suyton.domain.round.state import BlocRound
from suyton.domain.task import Task


@dataclass(frozen=True)
class RoundLink:
    url: str
    label: str
    is_awaited: bool = False
    """Whether the round waits for the user to take this step."""
    act: str = ""
    due_at: datetime | None = None
    """The deadline, if the link stands for a task that has one."""
    chain: str = ""
    """The chain of the case that has the task, if the link stands for one."""


def find_next_step(ctx: PageContext, round_: BlocRound) -> RoundLink | None:
    """Find the user's next step in a round, for their home page. The round's page makes the same step its main one."""
    if round_.stage is RoundStage.SCORING:
        return next((link for link in _list_scoring_links(ctx, round_) if link.is_awaited), None)

    scope_id = build_bloc_year_scope(round_.bloc_id, round_.year)
    fresh_ballot_tasks = [
        task for task in ctx.user_tasks if (task.act, task.scope_id) == (NominationAct.PLACE_ON_FRESH_BALLOT, scope_id)
    ]
    # An invitation to propose holds up nobody, so it takes its turn among the other tasks.
    tasks = [task for task in ctx.user_tasks if task.subject == round_.chain and task.act != NominationAct.PROPOSE]
    if fresh_ballot_tasks and round_.stage in STAGES_WITH_RESULT:
        tasks = fresh_ballot_tasks

    task = min(
        list_overdue_bloc_tasks(ctx, tasks) or tasks, key=lambda task: task.role is not Role.UNIT_OFFICER, default=None
    )
    if task is None:
        return None
    return RoundLink(
        url=build_task_url(task),
        label=ctx.get_task_label(task.act),
        is_awaited=True,
        act=task.act,
        due_at=task.until,
        chain=task.subject,
    )


def list_overdue_bloc_tasks(ctx: PageContext, tasks: Iterable[Task]) -> list[Task]:
    """List the overdue tasks that the whole bloc waits for. They come before those of the leader's own unit."""
    return [task for task in tasks if task.role is Role.BLOC_LEADER and task.until and task.until < ctx.now]


def _build_table_link(ctx: PageContext, round_: BlocRound, *, is_awaited: bool) -> RoundLink:
    label = ctx.say("page.round.edit_table" if round_.table else "page.round.create_table")
    return RoundLink(f"/rounds/{round_.id}/score-table", label, is_awaited, RoundAct.ADOPT_SCORE_TABLE)


def _list_scoring_links(ctx: PageContext, round_: BlocRound) -> Iterator[RoundLink]:
    """Yield the user's steps of scoring. The first one that is awaited is the next step."""
    url = f"/rounds/{round_.id}"
    own_unit_ids = list_own_member_units(ctx, round_)

    def link(act: RoundAct, path: str, is_awaited: bool, label: str = "") -> RoundLink:
        return RoundLink(url + path, label or ctx.get_label("act", act), is_awaited, act)

    def link_unit(act: RoundAct, unit_score: ScoreLine, is_awaited: bool, label: str = "") -> RoundLink:
        if round_.table is None:
            return link(act, f"#{act}", is_awaited)
        return link(act, f"/sheets/{unit_score.unit_id}", is_awaited, label)

    may_adopt = RoundAct.ADOPT_SCORES in list_allowed_round_acts(ctx, round_)
    is_complete = not count_scores_awaited(round_, ctx.now)
    if may_adopt and is_complete:  # the leader has the task from now on, also while cross-checks are missing
        yield link(RoundAct.ADOPT_SCORES, "/scores", is_awaited=True)
    if may_adopt:
        yield _build_table_link(ctx, round_, is_awaited=is_scoring_method_open(round_))
        yield link(RoundAct.ASSIGN_CHECKS, "/checks", round_.table is not None and are_checks_unassigned(round_))

    for unit_score in map(round_.get_unit_score, own_unit_ids):
        is_missing = unit_score.self_score is None
        yield link_unit(
            RoundAct.SUBMIT_SELF_SCORE, unit_score, is_missing, "" if is_missing else ctx.say("page.round.rescore")
        )
    for unit_score in list_checks_due_from(round_, own_unit_ids):
        link_label = ctx.say("page.round.check", unit=unit_score.unit_name)
        yield link_unit(RoundAct.CROSS_CHECK_SCORE, unit_score, is_awaited=True, label=link_label)

    if may_adopt and not is_complete:
        link_label = ctx.say("page.scores.enter_missing")
        yield link(RoundAct.ADOPT_SCORES, "/scores?missing=1", is_awaited=False, label=link_label)


def list_next_action_links(ctx: PageContext, round_: BlocRound, acts: set[str]) -> Iterator[RoundLink]:
    """Yield links to what the user can do next in the round, in the order of the procedure."""
    round_url = f"/rounds/{round_.id}"
    if round_.stage is RoundStage.BALLOTING and not ctx.past_day:
        yield RoundLink(f"/ballots/{round_.ballot_id}", ctx.say("page.round.to_ballot"), is_awaited=True)
    if round_.stage is RoundStage.SCORING:
        # A link with a fragment leads to a form of this page.
        yield from (link for link in _list_scoring_links(ctx, round_) if "#" not in link.url)
    elif RoundAct.ADOPT_SCORE_TABLE in acts:
        yield _build_table_link(ctx, round_, is_awaited=False)
    if has_award_left_to_propose(ctx, round_):
        yield RoundLink(f"{round_url}/proposal", ctx.get_label("act", "propose"))
    if RoundAct.ADOPT_SCORES in acts and round_.stage is not RoundStage.SCORING:
        yield RoundLink(f"{round_url}/scores?correct=1", ctx.say("page.scores.correct"))


def list_paper_count_links(ctx: PageContext, round_: BlocRound, acts: set[str]) -> Iterator[RoundLink]:
    url = f"/rounds/{round_.id}/paper-count"
    counts = list_replaceable_counts(round_)
    if RoundAct.ENTER_PAPER_COUNT in acts and (not counts or _can_enter_further_count(ctx, round_)):
        yield RoundLink(url, ctx.get_label("act", RoundAct.ENTER_PAPER_COUNT))
    if RoundAct.CONFIRM_PAPER_COUNT in acts:
        yield RoundLink(url, ctx.say("page.paper_count.check"), is_awaited=True)
    elif counts and RoundAct.ENTER_PAPER_COUNT in acts:
        yield RoundLink(f"{url}?replaces={counts[-1].ballot_id}", ctx.say("page.paper_count.replace"))


def _can_enter_further_count(ctx: PageContext, round_: BlocRound) -> bool:
    """Return whether a count is possible that replaces no earlier one. Replacements are tried last."""
    request = ctx.caller_steps.find_possible_request(round_, EnterPaperCount)
    return isinstance(request, EnterPaperCount) and not request.replaces
