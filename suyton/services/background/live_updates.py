"""Live updates for open pages and event feeds.

Each process polls the database once a second however many clients listen, and not at all if none
does. An update says only that something changed, and so which pages to reload.
"""

import asyncio
from collections import Counter
from collections.abc import AsyncIterator, Iterable, Mapping
from dataclasses import dataclass, field
from datetime import UTC, datetime

from suyton.adapters.persistence.history.log_positions import AuditLogOrder
from suyton.adapters.persistence.queries.change_polling import ChangeQueries
from suyton.adapters.threads import run_in_threadpool
from suyton.domain.roles_and_permissions import Actor
from suyton.domain.task import Task
from suyton.services.background.periodic_task import log_and_survive_failure
from suyton.services.errors import TooManyRequests

POLL_INTERVAL_SECONDS = 1.0
MAX_STREAM_SECONDS = 300.0
"""Streams are limited because reconnecting checks the session and permissions again."""

MAX_STREAMS_PER_USER = 20


@dataclass(frozen=True)
class LiveUpdate:
    """New tasks, and the old and new audit entry counts of each changed case."""

    entry_counts_by_chain: Mapping[str, tuple[int, int]] = field(default_factory=dict)
    new_tasks: tuple[Task, ...] = ()


@dataclass(eq=False)
class Listener:
    """One open page: its user, and the audit entry count of each case that it shows."""

    actor: Actor
    entry_counts_by_chain: dict[str, int]
    updates: asyncio.Queue[LiveUpdate | None] = field(default_factory=asyncio.Queue)

    def queue_relevant_changes(self, current_counts: Mapping[str, int], tasks: Iterable[Task]) -> None:
        now = datetime.now(UTC)
        old_and_new_counts = {
            chain: (count, current_counts[chain])
            for chain, count in self.entry_counts_by_chain.items()
            if current_counts.get(chain, 0) > count
        }
        self.entry_counts_by_chain |= {chain: count for chain, (_, count) in old_and_new_counts.items()}
        user_tasks = tuple(task for task in tasks if is_task_assigned_to(self.actor, task, now))
        if old_and_new_counts or user_tasks:
            self.updates.put_nowait(LiveUpdate(old_and_new_counts, user_tasks))

    async def wait_for_update(self, deadline: float) -> LiveUpdate | None:
        """Wait for the next update; return None if the stream is closed or the event loop's time reaches `deadline`."""
        try:
            async with asyncio.timeout_at(deadline):
                return await self.updates.get()
        except TimeoutError:
            return None


def is_task_assigned_to(actor: Actor, task: Task, at: datetime) -> bool:
    if task.account_id:
        return task.account_id == actor.account_id
    return actor.holds(task.role, task.scope_id, at)


class ChangeWatcher:
    """Background task that polls for changed cases and new tasks, and notifies listeners."""

    def __init__(self, changes: ChangeQueries) -> None:
        self._changes = changes
        self._listeners: list[Listener] = []
        self._has_listeners = asyncio.Event()
        self._last_announced_task_id = 0
        self._announced_task_ids: frozenset[int] = frozenset()
        self._is_closed = False

    async def run(self) -> None:
        """Poll while anyone listens, until cancelled. Errors are logged and retried."""
        while True:
            await self._has_listeners.wait()
            with log_and_survive_failure("live_updates"):
                await self._poll_and_notify()
            await asyncio.sleep(POLL_INTERVAL_SECONDS)

    async def stream_updates(self, actor: Actor, entry_counts_by_chain: Mapping[str, int]) -> AsyncIterator[LiveUpdate]:
        """Yield the user's new tasks, and the changes to the cases that the page shows with these entry counts."""
        listener = Listener(actor, dict(entry_counts_by_chain))
        if not self._listeners:
            self._last_announced_task_id = await run_in_threadpool(self._changes.get_highest_task_id)
        if self._is_closed:
            return

        # End the user's oldest streams to make room for this one.
        user_listeners = [peer for peer in self._listeners if peer.actor.account_id == actor.account_id]
        for surplus_listener in user_listeners[::-1][MAX_STREAMS_PER_USER - 1 :]:
            surplus_listener.updates.put_nowait(None)  # None in a listener's queue ends its stream.

        self._listeners.append(listener)
        self._has_listeners.set()
        deadline = asyncio.get_running_loop().time() + MAX_STREAM_SECONDS
        try:
            while (update := await listener.wait_for_update(deadline)) is not None:
                yield update
        finally:
            self._listeners.remove(listener)
            if not self._listeners:
                self._has_listeners.clear()

    def close_streams(self) -> None:
        self._is_closed = True
        for listener in self._listeners:
            listener.updates.put_nowait(None)

    async def _poll_and_notify(self) -> None:
        """Query for new audit entries and new tasks, and queue them for the open pages that they concern."""
        chains = {chain for listener in self._listeners for chain in listener.entry_counts_by_chain}
        entry_counts_by_chain = await run_in_threadpool(self._changes.get_chain_lengths, chains) if chains else {}
        tasks_by_id = await run_in_threadpool(self._changes.list_tasks_after, self._last_announced_task_id)
        new_tasks = [task for task_id, task in tasks_by_id.items() if task_id not in self._announced_task_ids]

        # Task numbers are assigned before commit, so query the last range again for late commits.
        self._last_announced_task_id = max(self._announced_task_ids, default=self._last_announced_task_id)
        self._announced_task_ids = frozenset(tasks_by_id)

        for listener in tuple(self._listeners):
            listener.queue_relevant_changes(entry_counts_by_chain, new_tasks)


class AuditLogWatcher:
    """Background task that polls the audit log's last position and wakes long polls."""

    def __init__(self, audit_order: AuditLogOrder) -> None:
        self._audit_order = audit_order
        self._last_position = 0
        self._wait_counts_by_account_id: Counter[str] = Counter()
        self._has_listeners = asyncio.Event()
        self._position_advanced = asyncio.Event()
        self._is_closed = False

    async def run(self) -> None:
        while True:
            await self._has_listeners.wait()
            with log_and_survive_failure("live_updates"):
                self._advance_position_and_wake(await run_in_threadpool(self._audit_order.get_last_public_position))
            await asyncio.sleep(POLL_INTERVAL_SECONDS)

    async def wait_for_growth(self, position: int, until: float, account_id: str) -> bool:
        """Return whether the audit log grows past `position` before loop time `until`.

        Waiting holds neither a thread nor a database connection. Raises TooManyRequests if the account has
        too many concurrent waits.
        """
        if self._wait_counts_by_account_id[account_id] >= MAX_STREAMS_PER_USER:
            raise TooManyRequests(seconds=f"{MAX_STREAM_SECONDS:.0f}")

        self._wait_counts_by_account_id[account_id] += 1
        self._has_listeners.set()
        try:
            async with asyncio.timeout_at(until):
                while self._last_position <= position and not self._is_closed:
                    await self._position_advanced.wait()
        except TimeoutError:
            return False
        else:
            return not self._is_closed and asyncio.get_running_loop().time() < until
        finally:
            self._wait_counts_by_account_id[account_id] -= 1
            self._wait_counts_by_account_id += Counter()  # drops zero counts
            if not self._wait_counts_by_account_id:
                self._has_listeners.clear()

    @property
    def is_closed(self) -> bool:
        return self._is_closed

    def release_waiters(self) -> None:
        self._is_closed = True
        self._wake_waiters()

    def _advance_position_and_wake(self, last_position: int) -> None:
        if last_position > self._last_position:
            self._last_position = last_position
            self._wake_waiters()

    def _wake_waiters(self) -> None:
        awaited_event = self._position_advanced
        self._position_advanced = asyncio.Event()
        awaited_event.set()
