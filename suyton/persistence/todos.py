"""The queue of whoever has thousands of tasks: a page of it at a time, and how it divides."""

from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, fields, replace
from datetime import datetime
from typing import Any

from sqlalchemy import ColumnElement, Select, and_, case, func, select, text
from sqlalchemy.orm import Session

from suyton.domain.authority import Actor, Role
from suyton.domain.nomination.nomination import NominationAct
from suyton.domain.rules.terms import CommendationKind
from suyton.domain.task import Task
from suyton.persistence.lists import LINE, CaseLine, CaseOrder, line_of
from suyton.persistence.tables.book import TaskRow
from suyton.persistence.tables.cases import NominationRow
from suyton.persistence.tasks import TASK, addressed_to, task_of
from suyton.persistence.transactions import Queries


@dataclass(frozen=True)
class Todo:
    """One task as its row shows it."""

    task: Task
    case: CaseLine | None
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
    """What tasks of a queue have alike; as a filter, what is empty does not filter."""

    act: str = ""
    award_id: str = ""
    is_late: bool = False
    is_named: bool = False
    """Waits for this very person, not for whoever holds their post."""
    is_asked: bool = False
    """An agency's opinion is awaited first."""

    def has(self, wanted: "TodoSort") -> bool:
        """Whether tasks of this sort pass a filter."""
        asked = ((getattr(wanted, one.name), getattr(self, one.name)) for one in fields(wanted))
        return all(want in ("", False, own) for want, own in asked)


_CASE = func.substr(TaskRow.subject, len("nomination:") + 1)
_ASKED = and_(
    TaskRow.act == NominationAct.PASS_APPRAISAL,
    TaskRow.subject.in_(
        select(TaskRow.subject).where(TaskRow.role == Role.AGENCY_OFFICER).correlate(None)
    ),
)
"""An appraisal is not passed before every agency asked has answered."""
_SUDDEN = TaskRow.subject.in_(
    select("nomination:" + NominationRow.id)
    .where(text("NOT is_closed"), NominationRow.kind == CommendationKind.SUDDEN)
    .correlate(None)
)
"""A sudden deed is to be honoured at once."""
_ORDERS: Mapping[CaseOrder, tuple[Any, ...]] = {
    CaseOrder.DUE: (
        _ASKED,
        ~_SUDDEN,
        TaskRow.until.is_(None),
        TaskRow.until,
        TaskRow.since,
        TaskRow.id,
    ),
    CaseOrder.WAITING: (TaskRow.since, TaskRow.id),
    CaseOrder.NAME: (
        NominationRow.sort_name.is_(None),
        NominationRow.sort_name,
        TaskRow.title,
        TaskRow.id,
    ),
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
        """What waits for this person, sudden deeds and then the soonest due first, each with its
        case; last what cannot be done before others have answered."""
        columns = _ORDERS.get(order, _ORDERS[CaseOrder.DUE])
        by = [one.desc() if turned else one.asc() for one in columns]
        # Of thousands of tasks a page is chosen first, without their cases where that can be.
        asks_cases = order is CaseOrder.NAME or wanted.award_id
        chosen = _with_cases(select(TaskRow.id)) if asks_cases else select(TaskRow.id)
        chosen = chosen.where(addressed_to(actor, at, TaskRow), *_of(wanted, actor, at))
        page = chosen.order_by(*by).offset(start).limit(limit)
        found = _with_cases(select(TASK, LINE)).where(TaskRow.id.in_(page)).order_by(*by)
        with self._transactions.read() as session:
            shown = [
                Todo(task_of(task), line_of(line) if line.id else None)
                for task, line in session.execute(found)
            ]
            return tuple(_with_agencies(session, shown))

    def todo_sorts(self, actor: Actor, at: datetime) -> Counter[TodoSort]:
        """How many tasks of each sort wait for this person."""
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


def _of(wanted: TodoSort, actor: Actor, at: datetime) -> Iterable[ColumnElement[bool]]:
    if wanted.act:
        yield TaskRow.act == wanted.act
    if wanted.award_id:
        yield NominationRow.award_id == wanted.award_id
    if wanted.is_late:
        yield TaskRow.until < at
    if wanted.is_named:
        yield TaskRow.account_id == actor.account_id
    if wanted.is_asked:
        yield _ASKED


def _with_agencies(session: Session, shown: list[Todo]) -> Iterable[Todo]:
    subjects = {one.task.subject for one in shown if one.task.act == NominationAct.PASS_APPRAISAL}
    asked: dict[str, tuple[str, ...]] = {}
    if subjects:
        found = select(TaskRow.subject, TaskRow.scope_id).where(
            TaskRow.subject.in_(subjects), TaskRow.role == Role.AGENCY_OFFICER
        )
        for subject, agency_id in session.execute(found.order_by(TaskRow.id)):
            asked[subject] = (*asked.get(subject, ()), agency_id)
    return (
        replace(one, agencies=asked.get(one.task.subject, ()))
        if one.task.act == NominationAct.PASS_APPRAISAL
        else one
        for one in shown
    )
