"""The home page of signers and records clerks."""

from collections.abc import Container
from typing import NamedTuple

from starlette.responses import Response

from api.pages.admin.setup_checklist import list_vice_chairmen
from api.pages.base.context import PageContext
from api.pages.decisions.signing_options import build_printable_draft_url, build_signing_options
from api.pages.home.user_tasks import list_own_open_rounds, list_sittings_of_member, list_user_todos, load_led_blocs
from suyton.adapters.persistence.decisions.queries import DecisionFilter, DecisionLine
from suyton.adapters.persistence.queries.task_queue import Todo
from suyton.domain.decision.procedure import DecisionAct, DecisionStage
from suyton.domain.decision.state import Decision, DecisionKind
from suyton.domain.decision.tasks import SIGN_ON_PAPER, SIGNER_TASKS
from suyton.domain.roles_and_permissions import Role
from suyton.services.papers.decisions import add_expected_prizes
from suyton.services.queries.signer_briefings import find_unconfirmed_number_message


class DecisionTodo(NamedTuple):
    """A task to sign or issue a decision, with that decision."""

    todo: Todo
    decision: Decision


def render_signing_home(ctx: PageContext) -> Response:
    all_todos = list_user_todos(ctx)
    signing_todos = list(filter(_is_signing_task, all_todos))
    decisions_by_chain = _load_decisions_of_todos(ctx, signing_todos)
    decision_todos = [DecisionTodo(todo, decisions_by_chain[todo.task.subject]) for todo in signing_todos]
    is_clerk = bool(ctx.actor.scopes(Role.RECORDS_CLERK, ctx.now))

    return ctx.render_page(
        "home/signer.html",
        lacks_delegate=_is_chairman_without_delegate(ctx),
        decision_todos=decision_todos,
        led_blocs=load_led_blocs(ctx, list_own_open_rounds(ctx)),
        sittings=list_sittings_of_member(ctx),
        headline_act=_choose_headline_act(ctx, *decision_todos[0]) if decision_todos else "",
        build_print_url=build_printable_draft_url,
        total_prize_vnd=sum(
            decision.total_vnd for _, decision in decision_todos if decision.kind is DecisionKind.GRANT
        ),
        recipient_count=sum(len(decision.current_recipients) for _, decision in decision_todos),
        headline_task_count=sum(todo.task.act == signing_todos[0].task.act for todo in signing_todos),
        other_todos=[todo for todo in all_todos if not _is_signing_task(todo)],
        taskless_drafts=_list_taskless_paper_drafts(ctx, decisions_by_chain) if is_clerk else (),
        unconfirmed_number_message=find_unconfirmed_number_message(ctx.container.database, ctx.province_id)
        if is_clerk
        else None,
        archive_url=f"/provinces/{ctx.province_id}/archive" if is_clerk else "",
    )


def _load_decisions_of_todos(ctx: PageContext, todos: list[Todo]) -> dict[str, Decision]:
    """Load the decisions with their expected prizes, by audit chain."""
    decision_ids = [todo.task.case_id for todo in todos]
    drafts = ctx.container.case_queries.find_decisions_by_id(decision_ids).values()
    return {draft.chain: draft for draft in add_expected_prizes(ctx.container.paper_sources, drafts, ctx.now)}


def _is_chairman_without_delegate(ctx: PageContext) -> bool:
    """Return whether the user is the Chairman and has vice-chairmen, none of whom may sign."""
    if not ctx.actor.scopes(Role.CHAIRMAN, ctx.now):
        return False
    vice_chairmen = list_vice_chairmen(ctx, ctx.province_id)
    return bool(vice_chairmen) and not any(may_sign for _, may_sign in vice_chairmen)


def _is_signing_task(todo: Todo) -> bool:
    acts = (*SIGNER_TASKS, DecisionAct.ISSUE, DecisionAct.ISSUE_ON_PAPER)
    return todo.task.case_type == "decision" and todo.task.act in acts


def _choose_headline_act(ctx: PageContext, first_todo: Todo, decision: Decision) -> str:
    """Return the act that the page's heading names: the first task's, or signing on paper if only that is possible."""
    if first_todo.task.act == DecisionAct.SIGN:
        options = build_signing_options(ctx, decision)
        if options.methods.on_paper and not options.can_sign_digitally:
            return SIGN_ON_PAPER
    return first_todo.task.act


def _list_taskless_paper_drafts(ctx: PageContext, chains_with_task: Container[str]) -> list[DecisionLine]:
    """List the draft decisions that may be signed on paper and for which the clerk has no task."""
    signing_policy = ctx.container.paper_sources.issuing_offices.get_document_settings(ctx.province_id).signing
    draft_filter = DecisionFilter(stage=DecisionStage.IN_SIGNING, visible_to=ctx.visibility)
    rows = [
        draft
        for draft in ctx.container.case_queries.list_decision_rows(draft_filter).items
        if f"decision:{draft.id}" not in chains_with_task
        and signing_policy.get_allowed_methods(draft.stage_since).on_paper
    ]
    drafts_by_id = ctx.container.case_queries.find_decisions_by_id(row.id for row in rows)
    return [row for row in rows if drafts_by_id[row.id].is_with_signer]
