"""Finds late dossiers and missed deadlines, past and present, from what the cases recorded at the time."""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, fields
from datetime import date, datetime, timedelta
from itertools import pairwise, starmap
from typing import Any

from sqlalchemy import ColumnElement, func, literal, or_, select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.queries.tasks import IS_INVITATION
from suyton.adapters.persistence.tables.audit_log import EntryRow, TaskRow
from suyton.adapters.persistence.tables.cases import (
    CaseSnapshotRow,
    DecisionRow,
    NominationHistoryRow,
    NominationRow,
    RoundRow,
)
from suyton.domain.audit_exceptions import AuditException, ExceptionSource
from suyton.domain.decision.procedure import STAGES_BEFORE_ISSUE
from suyton.domain.exception_kinds import ExceptionKind
from suyton.domain.round.procedure import RoundStage
from suyton.domain.task import Task
from suyton.domain.working_days import to_local_date


@dataclass(frozen=True)
class SearchScope:
    """The period and the cases in which to look."""

    since: datetime
    before: datetime
    now: datetime
    match_chain: Callable[[Any], ColumnElement[bool]]
    """Builds the condition that a column names one of the cases."""


@dataclass(frozen=True)
class _DeadlineSpan:
    """A deadline of a case at one stage, and the day ``until`` on which it stopped applying."""

    chain: str
    stage: str
    due_at: datetime
    until: date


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
    spans_by_deadline = _map_overdue_spans(session, scope, period_end)

    # The spans come from each case's end-of-day history, which stores only its first deadline.
    # The open tasks add every other deadline that is still running.
    task_deadline = TaskRow.until
    tasks_query = select(*_TASK_COLUMNS).where(
        task_deadline < period_end, ~IS_INVITATION, scope.match_chain(TaskRow.subject)
    )
    tasks_by_deadline: dict[tuple[str, datetime], list[Task]] = {deadline: [] for deadline in spans_by_deadline}
    for task in starmap(Task, session.execute(tasks_query.order_by(TaskRow.id))):
        due_at = task.until or period_end
        chain = task.subject
        tasks_by_deadline.setdefault((chain, due_at), []).append(task)

    today = to_local_date(scope.now)
    for (chain, due_at), open_tasks in tasks_by_deadline.items():
        span = spans_by_deadline.get((chain, due_at))
        delay_end_day = span.until if span and not open_tasks else None
        yield AuditException(
            ExceptionKind.LATE,
            ExceptionSource.MISSED_DEADLINE,
            due_at,
            chain,
            due_at=due_at,
            stage=span.stage if span else "",
            ended_on=delay_end_day if delay_end_day and delay_end_day <= today else None,
            awaited=tuple(open_tasks),
        )


_TASK_COLUMNS = [getattr(TaskRow, field.name) for field in fields(Task)]


def _map_overdue_spans(
    session: Session, scope: SearchScope, period_end: datetime
) -> dict[tuple[str, datetime], _DeadlineSpan]:
    """Map the audit chain and due time of each missed deadline to its last span."""
    spans = [*_read_nomination_spans(session, scope, period_end), *_read_decision_and_round_spans(session, scope)]
    spans.sort(key=lambda span: span.until)
    last_spans = {(span.chain, span.due_at): span for span in spans if span.due_at < period_end}
    spans_in_period = [span for span in last_spans.values() if span.until >= scope.since.date()]
    return {(span.chain, span.due_at): span for span in _select_overdue_spans(session, spans_in_period)}


def _read_nomination_spans(session: Session, scope: SearchScope, period_end: datetime) -> Iterator[_DeadlineSpan]:
    table = NominationHistoryRow
    chain = literal("nomination:").concat(table.nomination_id)
    # PostgreSQL has an index for exactly this comparison; SQLite stores times in UTC.
    utc_due_at = func.timezone("UTC", table.due_at) if session.get_bind().dialect.name == "postgresql" else table.due_at
    query = select(chain, table.stage, table.due_at, table.until).where(
        table.due_at < period_end,
        table.until >= scope.since.date(),
        table.until >= func.date(utc_due_at),
        scope.match_chain(chain),
    )
    return (
        _DeadlineSpan(case_chain, stage.value, deadline, until)
        for case_chain, stage, deadline, until in session.execute(query)
        if deadline
    )


_DEADLINE_FIELD_BY_STAGE = {
    RoundStage.SCORING.value: "scores_due_at",
    **{stage.value: "due_at" for stage in STAGES_BEFORE_ISSUE},
}
"""The stages of rounds and decisions that have a deadline, and the field of the state that holds it."""


def _read_decision_and_round_spans(session: Session, scope: SearchScope) -> Iterator[_DeadlineSpan]:
    """Yield, for each stored state of a decision or round, its deadline and the day until which the state lasted."""
    table = CaseSnapshotRow
    field_names = ("stage", "scores_due_at", "due_at")
    decision_chains_query = select(literal("decision:").concat(DecisionRow.id)).where(
        DecisionRow.drafted_at < scope.before, or_(DecisionRow.stage_since >= scope.since, ~DecisionRow.is_closed)
    )
    chains_query = decision_chains_query.union_all(select(literal("round:").concat(RoundRow.id)))
    query = select(table.chain, table.since, *(table.state[name].as_string().label(name) for name in field_names))
    query = query.where(table.chain.in_(chains_query), scope.match_chain(table.chain)).order_by(
        table.chain, table.since
    )

    for snapshot, next_snapshot in pairwise([*session.execute(query), None]):
        deadline_field = _DEADLINE_FIELD_BY_STAGE.get(snapshot.stage) if snapshot else None
        if snapshot and deadline_field and (due_at := getattr(snapshot, deadline_field)):
            until = next_snapshot.since if next_snapshot and next_snapshot.chain == snapshot.chain else date.max
            yield _DeadlineSpan(snapshot.chain, snapshot.stage, datetime.fromisoformat(due_at), until)


def _select_overdue_spans(session: Session, spans: Iterable[_DeadlineSpan]) -> list[_DeadlineSpan]:
    """Keep the spans whose deadline was missed. On the due day, any act up to the due time counts as in time."""
    due_spans = [span for span in spans if span.until >= to_local_date(span.due_at)]
    chains_ended_on_due_day = {span.chain for span in due_spans if span.until == to_local_date(span.due_at)}

    act_times_by_chain = defaultdict(list)
    query = select(EntryRow.chain, EntryRow.at).where(EntryRow.chain.in_(chains_ended_on_due_day))
    for chain, at in session.execute(query):
        act_times_by_chain[chain].append(at)

    overdue_spans = []
    for span in due_spans:
        was_in_time = any(
            to_local_date(at) == span.until and at <= span.due_at for at in act_times_by_chain[span.chain]
        )
        if not was_in_time:
            overdue_spans.append(span)
    return overdue_spans
