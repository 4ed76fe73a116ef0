"""Finds late dossiers and missed deadlines, past and present, from what the cases recorded at the time."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any

from sqlalchemy import ColumnElement, CompoundSelect, Text, func, literal, or_, select, union
from sqlalchemy.orm import Session, aliased

from suyton.adapters.features.reports.late_waits import LateWait, read_late_waits
from suyton.adapters.persistence.queries.tasks import IS_INVITATION, TASK_COLUMNS, build_task
from suyton.adapters.persistence.tables.audit_log import EntryRow, TaskRow
from suyton.adapters.persistence.tables.cases import (
    DecisionRow,
    NominationHistoryRow,
    NominationRow,
    RoundRow,
)
from suyton.domain.audit_exceptions import AuditException, ExceptionSource
from suyton.domain.exception_kinds import ExceptionKind
from suyton.domain.task import Task
from suyton.domain.waits.recorded_tasks import DEADLINE_MISSED_TAG, TASK_CHAIN_PREFIX
from suyton.domain.working_days import to_local_date


@dataclass(frozen=True)
class SearchScope:
    """The period and the cases in which to look."""

    since: datetime
    before: datetime
    now: datetime
    match_chain: Callable[[Any], ColumnElement[bool]]
    """Builds the condition that a column names one of the cases."""


def find_late_dossiers(session: Session, scope: SearchScope) -> Iterator[AuditException]:
    chain = literal("nomination:").concat(NominationRow.id)
    field_names = ("received_at", "last_day", "waived_by", "reason")
    lateness_columns = [NominationRow.state["lateness", name].as_string() for name in field_names]
    received_at_column, *_ = lateness_columns
    query = select(chain, *lateness_columns).where(
        # Columns narrow the search before any state is read. A day of receipt may precede the proposal.
        NominationRow.proposed_at < scope.before + timedelta(days=366),
        or_(NominationRow.stage_since >= scope.since, ~NominationRow.is_closed),
        received_at_column != "",  # in this form PostgreSQL uses the index of late dossiers
        scope.match_chain(chain),
    )

    for case_chain, received_text, last_day_text, waived_by, reason in session.execute(query):
        received_at = datetime.fromisoformat(received_text)
        due_at = datetime.fromisoformat(last_day_text)
        if scope.since <= received_at < scope.before:
            source = ExceptionSource.LATE_DOSSIER
            yield AuditException(
                ExceptionKind.LATE,
                source,
                received_at,
                case_chain,
                by=waived_by or "",
                reason=reason or "",
                due_at=due_at,
            )


def find_missed_deadlines(session: Session, scope: SearchScope) -> Iterator[AuditException]:
    """Yield each deadline that was overdue at some time in the period, once for each case."""
    period_end = min(scope.before, scope.now)
    if period_end <= scope.since:
        return
    waits_by_deadline = _map_late_waits(session, scope, period_end)

    # The open tasks add the deadlines of other types of case, and those that older entries did not record.
    tasks_query = select(TASK_COLUMNS).where(
        TaskRow.due_at < period_end, ~IS_INVITATION, scope.match_chain(TaskRow.chain)
    )
    tasks_by_deadline: dict[tuple[str, datetime], list[Task]] = {deadline: [] for deadline in waits_by_deadline}
    for task in map(build_task, session.scalars(tasks_query.order_by(TaskRow.id))):
        tasks_by_deadline.setdefault((task.subject, task.until or period_end), []).append(task)

    for (chain, due_at), open_tasks in tasks_by_deadline.items():
        waits = waits_by_deadline.get((chain, due_at), [])
        wait = waits[-1] if waits else None
        ended_on = None
        if wait and wait.ended_at and wait.ended_at <= scope.now and not open_tasks:
            ended_on = wait.paper_date or to_local_date(wait.ended_at)
        yield AuditException(
            ExceptionKind.LATE,
            ExceptionSource.MISSED_DEADLINE,
            due_at,
            chain,
            due_at=due_at,
            stage=wait.stage if wait else "",
            ended_on=ended_on,
            awaited=tuple(open_tasks),
            late_tasks=tuple(dict.fromkeys(wait.late_task for wait in waits if wait.late_task)),
        )


def _map_late_waits(
    session: Session, scope: SearchScope, period_end: datetime
) -> dict[tuple[str, datetime], list[LateWait]]:
    """Map the audit chain and due time of each missed deadline to the waits that it made late."""
    waits_by_deadline: dict[tuple[str, datetime], list[LateWait]] = {}
    for chain, waits in read_late_waits(session, _select_possibly_late_cases(session, scope, period_end)).items():
        for wait in waits:
            if wait.due_at < period_end and (wait.ended_at is None or wait.ended_at >= scope.since):
                waits_by_deadline.setdefault((chain, wait.due_at), []).append(wait)
    return waits_by_deadline


def _select_possibly_late_cases(session: Session, scope: SearchScope, period_end: datetime) -> CompoundSelect[str]:
    """Select the period's rounds and decisions, and the cases that were overdue on some evening or missed a deadline."""
    history = NominationHistoryRow
    # PostgreSQL has an index for exactly this comparison; SQLite stores times in UTC.
    is_postgresql = session.get_bind().dialect.name == "postgresql"
    utc_due_at = func.timezone("UTC", history.due_at) if is_postgresql else history.due_at
    day_before_period = scope.since.date() - timedelta(days=1)
    event = aliased(EntryRow)  # `match_chain` reads the audit log too

    queries = (
        select(literal("nomination:").concat(history.nomination_id)).where(
            history.due_at < period_end, history.until >= scope.since.date(), history.until >= func.date(utc_due_at)
        ),
        select(literal("decision:").concat(DecisionRow.id)).where(
            DecisionRow.drafted_at < scope.before, or_(DecisionRow.stage_since >= scope.since, ~DecisionRow.is_closed)
        ),
        select(literal("round:").concat(RoundRow.id)).where(
            or_(RoundRow.state["stage_since"].as_string() >= day_before_period.isoformat(), ~RoundRow.is_closed)
        ),
        select(func.substr(event.chain, len(TASK_CHAIN_PREFIX) + 1, type_=Text)).where(
            event.tag == DEADLINE_MISSED_TAG, event.at >= scope.since, event.at < scope.before
        ),
    )
    return union(*(query.where(scope.match_chain(query.selected_columns[0])) for query in queries))
