"""A user's task queue, paged and counted by category, since it may hold thousands of tasks."""

from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, fields, replace
from datetime import datetime
from typing import Any

from sqlalchemy import ColumnElement, Select, and_, case, func, select, text
from sqlalchemy.orm import Session

from suyton.adapters.persistence.nomination_queries import LINE, CaseListRow, CaseOrder, line_of
from suyton.adapters.persistence.tables.audit_log import TaskRow
from suyton.adapters.persistence.tables.cases import NominationRow
from suyton.adapters.persistence.tasks import TASK, addressed_to, task_of
from suyton.adapters.persistence.transactions import Queries
from suyton.domain.authority import Actor, Role
from suyton.domain.nomination.procedure import NominationAct
from suyton.domain.rules.terms import CommendationKind
from suyton.domain.task import Task


@dataclass(frozen=True)
class Todo:
    """One row of the task queue."""

    task: Task
    case: CaseListRow | None
    """The nomination it is about, if it is about one."""
    agencies: tuple[str, ...] = ()
    """Units whose opinion is awaited first."""

    @property
    def title(self) -> str:
        return self.case.title if self.case else self.task.title

    @property
    def award_id(self) -> str:
        return self.case.award_id if self.case else ""


@dataclass(frozen=True)
class TodoSort:
    """A category of tasks. Used as a filter, its empty fields match everything."""

    act: str = ""
    award_id: str = ""
    is_late: bool = False
    is_named: bool = False
    """Whether the task is addressed to this user, not to whoever holds their role."""
    is_asked: bool = False
    """Whether an agency's opinion is awaited first."""

    def has(self, wanted: "TodoSort") -> bool:
        """Return whether tasks of this category match a filter."""
        pairs = ((getattr(wanted, one.name), getattr(self, one.name)) for one in fields(wanted))
        return all(want in ("", False, own) for want, own in pairs)


_CASE = func.substr(TaskRow.subject, len("nomination:") + 1)
_ASKED = and_(
    TaskRow.act == NominationAct.PASS_APPRAISAL,
    TaskRow.subject.in_(select(TaskRow.subject).where(TaskRow.role == Role.AGENCY_OFFICER).correlate(None)),
)
"""An appraisal is not passed before every agency asked has answered."""
_SUDDEN = TaskRow.subject.in_(
    select("nomination:" + NominationRow.id)
    .where(text("NOT is_closed"), NominationRow.kind == CommendationKind.SUDDEN)
    .correlate(None)
)
"""Matches tasks on open cases for sudden deeds, which are urgent."""
_ORDERS: Mapping[CaseOrder, tuple[Any, ...]] = {
    CaseOrder.DUE: (_ASKED, ~_SUDDEN, TaskRow.until.is_(None), TaskRow.until, TaskRow.since, TaskRow.id),
    CaseOrder.WAITING: (TaskRow.since, TaskRow.id),
    CaseOrder.NAME: (NominationRow.sort_name.is_(None), NominationRow.sort_name, TaskRow.title, TaskRow.id),
}


class Todos(Queries):
    def todos(
        self,
        actor: Actor,
        at: datetime,
        wanted: TodoSort = TodoSort(),
        order: CaseOrder = CaseOrder.DUE,
        *,
        turned: bool = False,
        start: int = 0,
        limit: int | None = None,
    ) -> tuple[Todo, ...]:
        """List the user's tasks, each with its case.

        By default, sudden deeds come first, then the earliest deadlines, and last the tasks that
        wait for an agency's answer.
        """
        columns = _ORDERS.get(order, _ORDERS[CaseOrder.DUE])
        by = [one.desc() if turned else one.asc() for one in columns]
        # Choose the page first, without joining the cases if possible: there may be thousands.
        asks_cases = order is CaseOrder.NAME or wanted.award_id
        chosen = _with_cases(select(TaskRow.id)) if asks_cases else select(TaskRow.id)
        chosen = chosen.where(addressed_to(actor, at, TaskRow), *_of(wanted, actor, at))
        page = chosen.order_by(*by).offset(start).limit(limit)
        found = _with_cases(select(TASK, LINE)).where(TaskRow.id.in_(page)).order_by(*by)
        with self._transactions.read() as session:
            rows = [Todo(task_of(task), line_of(line) if line.id else None) for task, line in session.execute(found)]
            return tuple(_with_agencies(session, rows))

    def todo_sorts(self, actor: Actor, at: datetime) -> Counter[TodoSort]:
        """Count the user's tasks by category."""
        flags = TaskRow.until < at, TaskRow.account_id == actor.account_id, _ASKED
        sort: tuple[Any, ...] = (
            TaskRow.act,
            func.coalesce(NominationRow.award_id, ""),
            *(case((flag, 1), else_=0) for flag in flags),
        )
        labelled = [one.label(f"sort_{number}") for number, one in enumerate(sort)]
        each = _with_cases(select(*labelled)).where(addressed_to(actor, at, TaskRow)).subquery()
        counted = select(*each.c, func.count()).group_by(*each.c)
        return Counter(
            {
                TodoSort(act, award_id, *map(bool, flags)): count
                for act, award_id, *flags, count in self._list_rows(counted)
            }
        )


def _with_cases(statement: Select[Any]) -> Select[Any]:
    is_its_own = and_(TaskRow.subject.startswith("nomination:"), NominationRow.id == _CASE)
    return statement.select_from(TaskRow).outerjoin(NominationRow, is_its_own)


def _of(filters: TodoSort, actor: Actor, at: datetime) -> Iterable[ColumnElement[bool]]:
    if filters.act:
        yield TaskRow.act == filters.act
    if filters.award_id:
        yield NominationRow.award_id == filters.award_id
    if filters.is_late:
        yield TaskRow.until < at
    if filters.is_named:
        yield TaskRow.account_id == actor.account_id
    if filters.is_asked:
        yield _ASKED


def _with_agencies(session: Session, todos: list[Todo]) -> Iterable[Todo]:
    subjects = {one.task.subject for one in todos if one.task.act == NominationAct.PASS_APPRAISAL}
    agencies_by_subject: dict[str, tuple[str, ...]] = {}
    if subjects:
        found = select(TaskRow.subject, TaskRow.scope_id).where(
            TaskRow.subject.in_(subjects), TaskRow.role == Role.AGENCY_OFFICER
        )
        for subject, agency_id in session.execute(found.order_by(TaskRow.id)):
            agencies_by_subject[subject] = (*agencies_by_subject.get(subject, ()), agency_id)
    return (
        replace(one, agencies=agencies_by_subject.get(one.task.subject, ()))
        if one.task.act == NominationAct.PASS_APPRAISAL
        else one
        for one in todos
    )
