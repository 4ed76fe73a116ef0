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
from suyton.domain.calendar import to_local_date
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.departures import ExceptionKind
from suyton.domain.round.procedure import RoundStage
from suyton.domain.task import Task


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
    names = ("received_at", "last_day", "waived_by", "reason")
    parts = [NominationRow.state["lateness", name].as_string() for name in names]
    query = select(chain, *parts).where(
        # Columns narrow the search before any state is read. A day of receipt may precede the proposal.
        NominationRow.proposed_at < scope.before + timedelta(days=366),
        or_(NominationRow.stage_since >= scope.since, ~NominationRow.is_closed),
        parts[0] != "",  # in this form PostgreSQL uses the index of late dossiers
        scope.match_chain(chain),
    )
    for case, received, last_day, waived_by, reason in session.execute(query):
        at = datetime.fromisoformat(received)
        due_at = datetime.fromisoformat(last_day)
        if scope.since <= at < scope.before:
            source = ExceptionSource.LATE_DOSSIER
            yield AuditException(
                ExceptionKind.LATE, source, at, case, by=waived_by or "", reason=reason or "", due_at=due_at
            )


def find_missed_deadlines(session: Session, scope: SearchScope) -> Iterator[AuditException]:
    """Yield each deadline that was overdue at some time in the period, once for each case."""
    latest = min(scope.before, scope.now)
    if latest <= scope.since:
        return
    spans = [*_read_nomination_spans(session, scope, latest), *_read_list_spans(session, scope)]
    last = {(one.chain, one.due_at): one for one in sorted(spans, key=lambda one: one.until) if one.due_at < latest}
    overdue = _select_overdue_spans(session, [one for one in last.values() if one.until >= scope.since.date()])
    by_deadline = {(one.chain, one.due_at): one for one in overdue}
    # The daily states hold only a case's first deadline; the tasks hold all that run now.
    tasks = select(*_TASK_COLUMNS).where(TaskRow.until < latest, ~IS_INVITATION, scope.match_chain(TaskRow.subject))
    awaited: dict[tuple[str, datetime], list[Task]] = {key: [] for key in by_deadline}
    for task in starmap(Task, session.execute(tasks.order_by(TaskRow.id))):
        awaited.setdefault((task.subject, task.until or latest), []).append(task)
    today = _to_day(scope.now)
    for (chain, due_at), open_tasks in awaited.items():
        span = by_deadline.get((chain, due_at))
        yield AuditException(
            ExceptionKind.LATE,
            ExceptionSource.MISSED_DEADLINE,
            due_at,
            chain,
            due_at=due_at,
            stage=span.stage if span else "",
            ended_on=span.until if span and not open_tasks and span.until <= today else None,
            awaited=tuple(open_tasks),
        )


_TASK_COLUMNS = [getattr(TaskRow, one.name) for one in fields(Task)]


def _read_nomination_spans(session: Session, scope: SearchScope, latest: datetime) -> Iterator[_DeadlineSpan]:
    row = NominationHistoryRow
    chain = literal("nomination:").concat(row.nomination_id)
    # PostgreSQL has an index for exactly this comparison; SQLite stores times in UTC.
    due_at = func.timezone("UTC", row.due_at) if session.get_bind().dialect.name == "postgresql" else row.due_at
    query = select(chain, row.stage, row.due_at, row.until).where(
        row.due_at < latest,
        row.until >= scope.since.date(),
        row.until >= func.date(due_at),
        scope.match_chain(chain),
    )
    return (_DeadlineSpan(case, stage.value, due, until) for case, stage, due, until in session.execute(query) if due)


_DEADLINE_FIELD_BY_STAGE = {
    RoundStage.SCORING.value: "scores_due_at",
    **{stage.value: "due_at" for stage in (DecisionStage.IN_SIGNING, DecisionStage.SIGNED, DecisionStage.NUMBERED)},
}
"""The stages of rounds and decisions that have a deadline, and the field of the state that holds it."""


def _read_list_spans(session: Session, scope: SearchScope) -> Iterator[_DeadlineSpan]:
    row = CaseSnapshotRow
    names = ("stage", "scores_due_at", "due_at")
    decisions = select(literal("decision:").concat(DecisionRow.id)).where(
        DecisionRow.drafted_at < scope.before, or_(DecisionRow.stage_since >= scope.since, ~DecisionRow.is_closed)
    )
    chains = decisions.union_all(select(literal("round:").concat(RoundRow.id)))
    query = select(row.chain, row.since, *(row.state[name].as_string().label(name) for name in names))
    query = query.where(row.chain.in_(chains), scope.match_chain(row.chain)).order_by(row.chain, row.since)
    for one, following in pairwise([*session.execute(query), None]):
        name = _DEADLINE_FIELD_BY_STAGE.get(one.stage) if one else None
        if one and name and (due_at := getattr(one, name)):
            until = following.since if following and following.chain == one.chain else date.max
            yield _DeadlineSpan(one.chain, one.stage, datetime.fromisoformat(due_at), until)


def _select_overdue_spans(session: Session, spans: Iterable[_DeadlineSpan]) -> list[_DeadlineSpan]:
    """Keep the spans whose deadline was missed. On the due day, any act up to the due time counts as in time."""
    reached = [one for one in spans if one.until >= _to_day(one.due_at)]
    on_last_day = {one.chain for one in reached if one.until == _to_day(one.due_at)}
    times = defaultdict(list)
    for chain, at in session.execute(select(EntryRow.chain, EntryRow.at).where(EntryRow.chain.in_(on_last_day))):
        times[chain].append(at)
    return [one for one in reached if not any(_to_day(at) == one.until and at <= one.due_at for at in times[one.chain])]


def _to_day(at: datetime) -> date:
    return to_local_date(at)
