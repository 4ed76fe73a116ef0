"""Plays steps in a new world and checks each."""

from collections.abc import AsyncIterator, Callable, Sequence
from contextlib import asynccontextmanager
from dataclasses import dataclass, field
from datetime import timedelta
from typing import Any
from unittest.mock import patch

from api.services.temporal import placing
from tests.simulation.checks import Checks, Finding, Turn
from tests.simulation.clock import START
from tests.simulation.invariants.actor_checks import ActorChecks
from tests.simulation.invariants.award_checks import AwardChecks
from tests.simulation.invariants.exception_checks import ExceptionChecks
from tests.simulation.invariants.input_checks import InputChecks
from tests.simulation.invariants.record_checks import RecordChecks
from tests.simulation.invariants.sharing_checks import SharingChecks
from tests.simulation.ledger import Ledger
from tests.simulation.moves import Row, find_row
from tests.simulation.offices import Offices
from tests.simulation.own_rules import OwnRules
from tests.simulation.pairs import Pair, list_pairs_met
from tests.simulation.persons import Persons
from tests.simulation.view import View
from tests.simulation.world import LOSE_KEYS, Step, World, new_world

BETWEEN_STEPS = timedelta(minutes=5)


class Stopped(Exception):
    """The run takes no more steps from whoever was choosing them."""


@dataclass
class Report:
    title: str = ""
    steps: list[Step] = field(default_factory=list)
    answers: dict[int, str] = field(default_factory=dict)
    """By step: ``done``, or the code of the refusal."""
    touched: dict[int, set[str]] = field(default_factory=dict)
    """By step: the audit chains that it added to."""
    taken: set[Row] = field(default_factory=set)
    met: set[Pair] = field(default_factory=set)
    reached: dict[tuple[str, str], int] = field(default_factory=dict)
    """By noun and stage: after how many steps a case was first there."""
    findings: dict[str, tuple[Finding, int]] = field(default_factory=dict)
    """By kind: the first finding, and how many steps had been played."""


class Run:
    def __init__(self, world: World) -> None:
        self.report, self.now = Report(), START + BETWEEN_STEPS
        self.view, self._world, self._ledger = View(world), world, Ledger()
        self._checks = Checks(world, self.view, self._ledger)
        self._offices = Offices()
        self._persons = Persons(self.view, self._offices)
        self._rules = OwnRules(self.view, self._persons)
        self._record_checks = RecordChecks(self.view, self._persons)
        self._award_checks = AwardChecks(self.view, self._ledger, self._persons, self._rules)
        self._actor_checks = ActorChecks(self.view, self._offices)
        self._input_checks = InputChecks(self.view, self._rules)
        self._exception_checks = ExceptionChecks(world, self.view, self._offices)
        self._sharing_checks = SharingChecks(world, self.view)
        self.must_stop: Callable[[], bool] = lambda: False

    @property
    def next_number(self) -> int:
        return len(self.report.steps) + 1

    async def play(self, step: Step) -> dict[str, Any]:
        """Play and check a step, and return its answer. Raises Stopped."""
        if self.must_stop():
            raise Stopped
        self.report.steps.append(step)
        if step.at > self.now:
            self.now = step.at
            await self._settle()
            self.note(self._checks.check_cases(Step(step.number, step.at, "", "wait", "")))
        if step.move == LOSE_KEYS:
            self._world.lose_ballot_keys()
        return {} if step.move in {"wait", LOSE_KEYS} else await self._send(step)

    async def _settle(self) -> None:
        await self._world.advance_to(self.now)
        self.view.refresh()
        for entry in self.view.entries:
            if row := find_row(entry.tag, entry.stage_from):
                self.report.taken.add(row)
                self.report.reached.setdefault((row.noun, entry.stage_to), len(self.report.steps))
        self.report.touched[self.report.steps[-1].number] = set(self.view.touched)

    async def _send(self, step: Step) -> dict[str, Any]:
        view, checks = self.view, self._checks
        before = view.actors.get(step.login), view.states.get(step.chain), view.tasks, view.records
        is_hindered = checks.is_count_hindered()
        with patch.object(placing, "RECEIPT_STALLED_SECONDS", 0 if is_hindered else 20):  # however busy the machine
            response = await self._world.send(step)
        is_json = "json" in response.headers.get("content-type", "")
        answer = response.json() if is_json and response.content.startswith(b"{") else {}
        turn = Turn(step, response.status_code, answer, *before)
        self.report.answers[step.number] = "done" if response.is_success else answer.get("code", "")
        if not is_hindered:
            self.note(await checks.check_read_after_receipt(turn))
        self.now += BETWEEN_STEPS
        if turn.is_done and step.is_sent_twice:
            await self._world.advance_to(self.now - BETWEEN_STEPS / 4)
            again = await self._world.send(step)
            if again.json() != answer and again.status_code != 401:
                self.note([Finding("idempotency", f"{step.move} differs when repeated", again.text)])
        await self._settle()
        self.note(checks.check_answer(turn))
        self.note(self._sharing_checks.check_answer(turn))
        for repair in self._world.repairs.buffer:
            kind = "an open case has lost its workflow"
            self.note([Finding("no_stuck_workflow", kind, getattr(repair, "chain", ""))])
        if turn.is_done:
            await self._enter_and_check(turn)
        elif step.move == "read":
            self.note(checks.check_read(step, response.status_code, response.text))
            if response.is_success:
                self._ledger.enter_read(step, view)
        else:
            self.note(self._award_checks.check_refusal(turn))
            self.note(self._input_checks.check_refusal(turn))
        self.note(checks.check_cases(step))
        self.note(await checks.check_issued(step))
        self.note(await checks.check_history(step))
        return answer

    async def _enter_and_check(self, turn: Turn) -> None:
        """Enter an accepted act in the ledger, and check what it did to persons."""
        step, receipt = turn.step, turn.answer
        self.note(self._record_checks.check_act(turn))
        self.report.met |= list_pairs_met(step, receipt, self.view, self._persons)
        self._ledger.enter(step, receipt, self.view)
        self._offices.enter(step, receipt)
        self._persons.enter(step, receipt)
        self._rules.enter(step)
        self.note(self._record_checks.check_links(step.move))
        self.note(self._record_checks.check_facts())
        self.note(self._actor_checks.check_act(turn))
        self.note(self._input_checks.check_act(turn))
        findings, irregular = self._award_checks.check_act(turn)
        self.note(findings)
        self.note(await self._exception_checks.check_act(turn, irregular))

    async def finish(self) -> None:
        self.note(await self._checks.check_all(self.now, self._award_checks.is_explained))

    def note(self, findings) -> None:
        for finding in findings:
            self.report.findings.setdefault(finding.kind, (finding, len(self.report.steps)))


@asynccontextmanager
async def running(postgres_server: str) -> AsyncIterator[Run]:
    async with new_world(postgres_server) as world:
        run = Run(world)
        try:
            await world.advance_to(run.now)
            yield run
            await run.finish()
        except TimeoutError:
            run.note([Finding("no_stuck_workflow", "a request or a workflow does not finish")])


async def replay(steps: Sequence[Step], postgres_server: str = "") -> Report:
    async with running(postgres_server) as run:
        for step in steps:
            await run.play(step)
    return run.report
