"""Guides a visitor through a demonstration: the roles to sign in as, and who acts next on a case."""

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime

from api.services.queries.explanations import list_nomination_and_parent_tasks
from api.web.container import Container
from api.web.templating import build_task_url
from suyton.adapters.persistence.accounts import Account
from suyton.adapters.persistence.nomination_queries import EVERYTHING
from suyton.domain.authority import Actor
from suyton.domain.task import Task


@dataclass(frozen=True)
class DemoRole:
    login: str
    acts: tuple[str, ...]
    """The acts that wait for it."""


@dataclass(frozen=True)
class NextActor:
    account: Account
    task: Task

    @property
    def address(self) -> str:
        return build_task_url(self.task)


def list_demo_roles(container: Container, logins: tuple[str, ...], now: datetime) -> Iterator[DemoRole]:
    accounts = container.database.accounts
    ids = {one.login: one.id for one in accounts.list_accounts() if one.active}
    for login in (one for one in logins if one in ids):
        tasks = container.records.list_user_tasks(accounts.get_actor(ids[login]), now)
        yield DemoRole(login, tuple(dict.fromkeys(one.act for one in tasks)))


def find_next_actor(container: Container, chain: str, user: Actor, now: datetime) -> NextActor | None:
    """Find somebody whom a case waits for; None if it waits for nobody, or for this user.

    It reads more than the user may, which tells nothing new: the password of every account is public.
    """
    accounts, found = container.database.accounts, None
    for task in _list_case_tasks(container, chain):
        if task.account_id:
            holders = [accounts.get_account(task.account_id)]
        else:
            holders = [account for account, _ in accounts.list_role_holders({task.role}, task.scope_id, now)]
        if any(one.id == user.account_id for one in holders):
            return None
        found = found or next((NextActor(one, task) for one in holders), None)
    return found


def _list_case_tasks(container: Container, chain: str) -> tuple[Task, ...]:
    records, (case_type, _, case_id) = container.records, chain.partition(":")
    if case_type == "nomination":
        cases = records.find_nominations_by_id([case_id]).values()
        return tuple(task for one in cases for task in list_nomination_and_parent_tasks(records, one, EVERYTHING))
    return records.list_case_tasks(chain)
