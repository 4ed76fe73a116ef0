"""Plays steps in a new world and checks each."""

import math
import time
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from dataclasses import dataclass, field
from datetime import timedelta

from tests.simulation.checks import Checks, Finding, Turn
from tests.simulation.clock import START
from tests.simulation.ledger import Ledger
from tests.simulation.moves import Row, find_row
from tests.simulation.player import Player
from tests.simulation.view import View
from tests.simulation.world import Step, World, new_world

BETWEEN_STEPS = timedelta(minutes=5)


@dataclass
class Report:
    steps: list[Step] = field(default_factory=list)
    answers: dict[int, str] = field(default_factory=dict)
    """By step: ``done``, or the code of the refusal."""
    touched: dict[int, set[str]] = field(default_factory=dict)
    """By step: the audit chains that it added to."""
    taken: set[Row] = field(default_factory=set)
    findings: dict[str, tuple[Finding, int]] = field(default_factory=dict)
    """By kind: the first finding, and how many steps had been played."""


class Run:
    def __init__(self, world: World) -> None:
        self.report, self.now = Report(), START + BETWEEN_STEPS
        self.view, self._world, self._ledger = View(world), world, Ledger()
        self._checks = Checks(world, self.view, self._ledger)

    async def play(self, step: Step) -> None:
        self.report.steps.append(step)
        if step.at > self.now:
            self.now = step.at
            await self._settle()
            self.note(self._checks.check_cases(Step(step.number, step.at, "", "wait", "")))
        if step.move != "wait":
            await self._send(step)

    async def _settle(self) -> None:
        await self._world.advance_to(self.now)
        self.view.refresh()
        rows = (find_row(entry.tag, entry.stage_from) for entry in self.view.entries)
        self.report.taken.update(filter(None, rows))
        self.report.touched[self.report.steps[-1].number] = set(self.view.touched)

    async def _send(self, step: Step) -> None:
        view, checks = self.view, self._checks
        before = view.actors.get(step.login), view.states.get(step.chain), view.tasks
        response = await self._world.send(step)
        is_json = "json" in response.headers.get("content-type", "")
        answer = response.json() if is_json and response.content.startswith(b"{") else {}
        turn = Turn(step, response.status_code, answer, *before)
        self.report.answers[step.number] = "done" if response.is_success else answer.get("code", "")
        self.now += BETWEEN_STEPS
        if turn.is_done and step.is_sent_twice:
            await self._world.advance_to(self.now - BETWEEN_STEPS / 4)
            again = await self._world.send(step)
            if again.json() != answer and again.status_code != 401:
                self.note(
                    [Finding("idempotency", f"{step.move} differs when repeated", again.text)]
                )
        await self._settle()
        self.note(checks.check_answer(turn))
        for repair in self._world.repairs.buffer:
            kind = "an open case has lost its workflow"
            self.note([Finding("no_stuck_workflow", kind, getattr(repair, "chain", ""))])
        if turn.is_done:
            self._ledger.enter(step, answer, view)
        elif step.move == "read":
            self.note(checks.check_read(step, response.status_code, response.text))
        self.note(checks.check_cases(step))
        self.note(await checks.check_issued(step))

    async def finish(self) -> None:
        self.note(await self._checks.check_all(self.now))

    def note(self, findings) -> None:
        for finding in findings:
            self.report.findings.setdefault(finding.kind, (finding, len(self.report.steps)))


@asynccontextmanager
async def _running(postgres_server: str) -> AsyncIterator[Run]:
    async with new_world(postgres_server) as world:
        run = Run(world)
        try:
            await world.advance_to(run.now)
            yield run
            await run.finish()
        except TimeoutError:
            run.note([Finding("no_stuck_workflow", "a request or a workflow does not finish")])


async def explore(
    seed: int, steps: int, postgres_server: str = "", *, ends_at=math.inf, go_on=False
) -> Report:
    """Play so many steps of a seed; stop at the first finding unless told to go on."""
    async with _running(postgres_server) as run:
        report = run.report
        player = Player(seed, run.view, report.taken)
        for number in range(1, steps + 1):
            step = player.choose(number, run.now)
            await run.play(step)
            player.hear(step, report.answers.get(number) == "done")
            if (report.findings and not go_on) or time.monotonic() > ends_at:
                break
    return run.report


async def replay(steps: Sequence[Step], postgres_server: str = "") -> Report:
    async with _running(postgres_server) as run:
        for step in steps:
            await run.play(step)
    return run.report
