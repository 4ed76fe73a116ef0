"""However many pages are open, the register is asked once for all of them."""

import asyncio
from collections import Counter
from collections.abc import AsyncIterator, Collection, Mapping
from datetime import UTC, datetime
from typing import cast

from api.services.background import live_updates
from api.services.background.live_updates import ChangeWatcher, LiveUpdate
from suyton.adapters.persistence.change_queries import ChangeQueries
from suyton.domain.authority import Actor, Appointment, Role
from suyton.domain.task import Task

NOW = datetime(2023, 12, 1, tzinfo=UTC)
OFFICER = Actor("a-1", "Lan", (Appointment(Role.STANDING_OFFICER, "so-noi-vu", NOW),))


class Register:
    """Answers as the register would, and counts how often it was asked."""

    def __init__(self) -> None:
        self.asked: Counter[str] = Counter()
        self.grown = {"round:r": 3}
        self.tasks: dict[int, Task] = {}

    def lengths(self, chains: Collection[str]) -> Mapping[str, int]:
        self.asked["lengths"] += 1
        return {chain: length for chain, length in self.grown.items() if chain in chains}

    def latest_task(self) -> int:
        return max(self.tasks, default=0)

    def tasks_after(self, number: int) -> Mapping[int, Task]:
        self.asked["tasks"] += 1
        return {one: task for one, task in self.tasks.items() if one > number}


async def first(words: AsyncIterator[LiveUpdate]) -> LiveUpdate:
    return await anext(words)


async def test_many_listeners_share_one_question_and_hear_only_what_is_theirs():
    register = Register()
    changes = ChangeWatcher(cast(ChangeQueries, register))
    people = [Actor(f"a-{number}", "Minh") for number in range(2, 52)]
    readers = [changes.heard(one, {"round:r": 3}) for one in people]
    waiting = [asyncio.create_task(first(reader)) for reader in readers]
    officer = asyncio.create_task(first(changes.heard(OFFICER, {})))
    running = asyncio.create_task(changes.run())
    await asyncio.sleep(live_updates.PAUSE_SECONDS / 2)
    register.grown["round:r"] = 5
    task = Task("nomination:n", "pass_appraisal", Role.STANDING_OFFICER, "so-noi-vu", NOW)
    register.tasks[7] = task
    heard = await asyncio.gather(*waiting)
    assert {tuple(word.grown.items()) for word in heard} == {(("round:r", (3, 5)),)}
    assert (await officer).work == (task,)
    assert register.asked["lengths"] <= 3
    assert register.asked["tasks"] <= 3
    running.cancel()


async def test_a_task_whose_number_was_given_early_and_came_late_is_told_once():
    register = Register()
    changes = ChangeWatcher(cast(ChangeQueries, register))
    told: list[Task] = []

    async def listen() -> None:
        async for word in changes.heard(OFFICER, {}):
            told.extend(word.work)

    listening, running = asyncio.create_task(listen()), asyncio.create_task(changes.run())
    tasks = [Task(f"nomination:{one}", "pass_appraisal", Role.STANDING_OFFICER, "so-noi-vu", NOW) for one in range(2)]
    await asyncio.sleep(live_updates.PAUSE_SECONDS / 2)
    register.tasks[9] = tasks[1]
    await asyncio.sleep(live_updates.PAUSE_SECONDS)
    register.tasks[8] = tasks[0]
    await asyncio.sleep(live_updates.PAUSE_SECONDS * 2)
    changes.close()
    await listening
    running.cancel()
    assert told == [tasks[1], tasks[0]]


async def test_whoever_opens_ever_more_pages_is_told_on_the_newest():
    changes = ChangeWatcher(cast(ChangeQueries, Register()))
    readers = [changes.heard(OFFICER, {}) for _ in range(live_updates.MOST_PAGES + 2)]
    waiting = []
    for reader in readers:
        waiting.append(asyncio.create_task(anext(reader, None)))
        await asyncio.sleep(0.01)
    assert [one.done() for one in waiting] == [True, True, *[False] * live_updates.MOST_PAGES]
    changes.close()
    await asyncio.gather(*waiting)
