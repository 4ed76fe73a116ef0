"""Queries on users' tasks and notices, and the counts in the menu."""

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from sqlalchemy import ColumnElement, String, and_, case, cast, exists, func, or_, select
from sqlalchemy.orm import InstrumentedAttribute

from suyton.adapters.persistence.mapping import columns_of, from_row
from suyton.adapters.persistence.tables.audit_log import NoticeRow, TaskRow
from suyton.adapters.persistence.tables.bodies import AppointmentRow
from suyton.adapters.persistence.transactions import Page, Queries, SortColumn, fetch_page
from suyton.domain.authority import BLOC_ROLES, Actor, Role, bloc_of
from suyton.domain.task import SETTLED_TOGETHER, Task
from suyton.ports import Notice


@dataclass(frozen=True)
class OpenCount:
    """How many tasks wait on one kind of case, and how many of them are late."""

    tasks: int
    late: int


TASK = columns_of(Task, TaskRow)


def task_of(columns: Iterable[Any]) -> Task:
    """Build a task from the columns of ``TASK``."""
    return Task(*columns)


_NOTICES = (SortColumn(NoticeRow.id, int, falls=True),)


class Tasks(Queries):
    """Queries for a user's tasks and notices, and for the tasks on a case."""

    def tasks(self, actor: Actor, at: datetime) -> tuple[Task, ...]:
        """List the actor's tasks in all current roles, earliest deadline first."""
        return self._tasks(addressed_to(actor, at, TaskRow))

    def tasks_near(self, cases: Collection[str], actor: Actor, at: datetime) -> tuple[Task, ...]:
        """List the actor's tasks for those acts that are pending on these cases (``noun:id``).

        Tasks for the same acts on other cases are included.
        """
        acts = select(TaskRow.act).where(TaskRow.subject.in_(cases))
        return self._tasks(and_(addressed_to(actor, at, TaskRow), TaskRow.act.in_(acts)))

    def awaited(self, subject: str) -> tuple[Task, ...]:
        """List the tasks on one subject (``noun:id``)."""
        return self._tasks(TaskRow.subject == subject)

    def list_awaited_former_members(self, at: datetime) -> Mapping[str, tuple[str, ...]]:
        """List, by sitting (``sitting:id``), the former members who still have a task to vote."""
        live = or_(AppointmentRow.valid_to.is_(None), AppointmentRow.valid_to > at)
        serves = exists().where(
            AppointmentRow.account_id == TaskRow.account_id, AppointmentRow.role == Role.COUNCIL_MEMBER, live
        )
        # A ballot's task names the sitting as its scope, a written opinion's as its subject.
        found = select(TaskRow.subject, TaskRow.scope_id, TaskRow.account_id).where(
            TaskRow.role == Role.COUNCIL_MEMBER, TaskRow.account_id != "", ~serves
        )
        vain: dict[str, set[str]] = {}
        for subject, scope_id, account_id in self._list_rows(found):
            sitting = subject if subject.startswith("sitting:") else scope_id
            vain.setdefault(sitting, set()).add(account_id)
        return {sitting: tuple(sorted(names)) for sitting, names in vain.items()}

    def _tasks(self, where: ColumnElement[bool]) -> tuple[Task, ...]:
        """List the matching tasks by deadline, those without one last, then oldest first."""
        found = select(TASK).where(where).order_by(TaskRow.until.asc().nulls_last(), TaskRow.since, TaskRow.id)
        return tuple(map(task_of, self._list(found)))

    def open_counts(self, actor: Actor, at: datetime) -> Mapping[str, OpenCount]:
        """Count the actor's tasks by type of case. Types without tasks are left out."""
        noun = noun_of(TaskRow.subject)
        is_shared = TaskRow.act.in_(SETTLED_TOGETHER)
        piece = case((is_shared, TaskRow.scope_id), else_=cast(TaskRow.id, String))
        counted = (
            select(noun, func.count(piece.distinct()), func.count().filter(TaskRow.until < at))
            .where(addressed_to(actor, at, TaskRow))
            .group_by(noun)
        )
        return {noun: OpenCount(tasks, late) for noun, tasks, late in self._list_rows(counted)}

    def notices(
        self, actor: Actor, at: datetime, cursor: str = "", limit: int = 50, since: datetime | None = None
    ) -> Page[Notice]:
        """Return a page of the actor's notices, latest first."""
        statement = select(NoticeRow).where(addressed_to(actor, at, NoticeRow))
        if since:
            statement = statement.where(NoticeRow.at > since)
        with self._transactions.read() as session:
            page = fetch_page(session, statement, _NOTICES, cursor, limit)
            return page.of(lambda row: from_row(row, Notice))


_NOUNS = (
    *("nomination", "round", "ballot", "sitting", "decision"),
    *("subject", "subscription", "movement", "exemplar"),
)


def noun_of(subject: ColumnElement[str] | InstrumentedAttribute[str]) -> ColumnElement[str]:
    """Build the expression for the part of ``noun:id`` before the colon, on either database."""
    return case(*((subject.startswith(f"{noun}:"), noun) for noun in _NOUNS), else_="")


def addressed_to(actor: Actor, at: datetime, row: type[TaskRow] | type[NoticeRow]) -> ColumnElement[bool]:
    """Build the condition that a task or notice is addressed to this actor.

    It either names the actor's account, or names no account and a role that the actor holds at
    ``at``.
    """
    held = {(one.role, one.scope_id) for one in actor.appointments if one.is_live(at)}
    capacities = (
        and_(row.role == kind, or_(row.scope_id == scope, *_years_of_bloc(kind, scope, row)))
        for kind, scope in sorted(held)
    )
    unnamed = (and_(row.account_id == "", capacity) for capacity in capacities)
    return or_(row.account_id == actor.account_id, *unnamed)


def _years_of_bloc(role: Role, scope: str, row: type[TaskRow] | type[NoticeRow]) -> tuple[ColumnElement[bool], ...]:
    """Build the condition by which a role in a whole bloc matches each of the bloc's years."""
    if role in BLOC_ROLES and scope and scope == bloc_of(scope):
        return (row.scope_id.startswith(f"{scope}/", autoescape=True),)
    return ()
