"""Guides a visitor through a demonstration: the roles to sign in as, and the next step of their nomination."""

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime, timedelta
from urllib.parse import quote

from api.services.queries.explanations import list_nomination_and_parent_tasks
from api.web.container import Container
from api.web.templating import build_case_url, build_task_url
from suyton.adapters.persistence.accounts.accounts import Account
from suyton.adapters.persistence.history.queries import HistoryFilter
from suyton.adapters.persistence.queries.nomination_queries import EVERYTHING
from suyton.domain.authority import Actor, Role
from suyton.domain.nomination.procedure import NominationAct, list_audit_tags
from suyton.domain.task import Task

GUIDE_STAYS = timedelta(minutes=5)
"""How long after a case has ended the guide still leads to its history."""


@dataclass(frozen=True)
class DemoRole:
    login: str
    acts: tuple[str, ...]
    """The acts that wait for it."""


@dataclass(frozen=True)
class DemoStep:
    chain: str
    nominee: str
    act: str
    """Empty once the case has ended."""
    role: Role
    account: Account
    address: str


def list_demo_roles(container: Container, logins: tuple[str, ...], now: datetime) -> Iterator[DemoRole]:
    accounts = container.database.accounts
    ids = {one.login: one.id for one in accounts.list_accounts() if one.active}
    for login in (one for one in logins if one in ids):
        tasks = container.records.list_user_tasks(accounts.get_actor(ids[login]), now)
        yield DemoRole(login, tuple(dict.fromkeys(one.act for one in tasks)))


def find_demo_step(container: Container, logins: tuple[str, ...], user: Actor, now: datetime) -> DemoStep | None:
    """Find the next step of the demo unit's latest nomination. For a closed case, it is to read the history.

    It reads more than the user may, which tells nothing new: the password of every account is public.
    """
    records, accounts = container.records, {one.login: one for one in container.database.accounts.list_accounts()}
    if not {logins[0], logins[-1]} <= accounts.keys():
        return None
    sent = HistoryFilter(account_id=accounts[logins[0]].id, tags=tuple(list_audit_tags(NominationAct.PROPOSE)))
    last = next(iter(records.list_audit_entries(sent, limit=1).items), None)
    if last is None:
        return None
    case = records.get_nomination(last.entry.chain.removeprefix("nomination:"))
    if case.round_id:  # one of the story's, or one that needs a whole bloc's votes
        return None
    if case.is_closed and now - case.stage_since > GUIDE_STAYS:
        return None
    if case.is_closed:
        return DemoStep(
            case.chain,
            case.honoured_name,
            "",
            Role.AUDITOR,
            accounts[logins[-1]],
            f"{build_case_url(case.chain)}/history",
        )
    steps = [
        DemoStep(case.chain, case.honoured_name, task.act, task.role, account, _build_step_url(task, case.id))
        for task in list_nomination_and_parent_tasks(records, case, EVERYTHING)
        for account in _list_task_holders(container, task, now)
    ]
    return min(steps, key=lambda one: one.account.id != user.account_id, default=None)


def _build_step_url(task: Task, nomination_id: str) -> str:
    """Build the task's URL, for a draft decision with only this nomination ticked."""
    url = build_task_url(task)
    return f"{url}?nomination_id={quote(nomination_id)}" if task.act == NominationAct.PLACE_ON_DECISION else url


def _list_task_holders(container: Container, task: Task, now: datetime) -> list[Account]:
    accounts = container.database.accounts
    if task.account_id:
        return [accounts.get_account(task.account_id)]
    return [account for account, _ in accounts.list_role_holders({task.role}, task.scope_id, now)]
