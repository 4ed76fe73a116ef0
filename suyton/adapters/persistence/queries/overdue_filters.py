"""A nomination is overdue if it has an overdue task, or waits for a round, sitting or decision that has one."""

from datetime import datetime

from sqlalchemy import ColumnElement, case, func, literal, or_, select, type_coerce

from suyton.adapters.persistence.queries.tasks import IS_INVITATION
from suyton.adapters.persistence.tables.audit_log import TaskRow
from suyton.adapters.persistence.tables.cases import NominationRow
from suyton.domain.nomination.procedure import IN_ROUND_STAGES, NominationStage


def match_due_before(table: type[NominationRow], time: datetime, *, is_staff: bool) -> ColumnElement[bool]:
    """Match today's nominations that wait for a task which is due before this time."""
    due_chains_query = select(TaskRow.chain).where(TaskRow.due_at < time, ~IS_INVITATION)
    return or_(table.due_at < time, _build_awaited_chain(table, is_staff=is_staff).in_(due_chains_query))


def select_earliest_deadline(*, is_staff: bool) -> ColumnElement[datetime | None]:
    """Select the earliest deadline of a nomination and of the round, sitting or decision that it waits for."""
    own_deadline = NominationRow.due_at
    chain = _build_awaited_chain(NominationRow, is_staff=is_staff)
    earlier_deadline = select(func.min(TaskRow.due_at)).where(
        TaskRow.chain == chain, TaskRow.due_at < own_deadline, ~IS_INVITATION
    )
    # Most nominations are closed, and skip the subquery.
    deadline = case(
        (NominationRow.is_closed, own_deadline), else_=func.coalesce(earlier_deadline.scalar_subquery(), own_deadline)
    )
    return type_coerce(deadline, own_deadline.type).label("earliest_deadline")


def _build_awaited_chain(table: type[NominationRow], *, is_staff: bool) -> ColumnElement[str]:
    """Build the chain of the round, sitting or decision that a nomination waits for; empty if there is none.

    Only the province's central offices may see the tasks of a sitting or a decision.
    """
    round_branch = table.stage.in_(IN_ROUND_STAGES), literal("round:").concat(table.round_id)
    staff_only_branches = (
        (table.stage == NominationStage.IN_COUNCIL, literal("sitting:").concat(table.sitting_id)),
        (table.stage == NominationStage.IN_SIGNING, literal("decision:").concat(table.decision_id)),
    )
    return case(round_branch, *(staff_only_branches if is_staff else ()), else_="")
