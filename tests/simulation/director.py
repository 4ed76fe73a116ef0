"""Plays the steps that an opening names. It fills in whatever the opening leaves unsaid."""

from collections.abc import Awaitable, Callable
from dataclasses import replace
from datetime import timedelta
from random import Random
from typing import Any

from tests.simulation.damage import BACK_UP, DAMAGE, REPAIR, Damage
from tests.simulation.forms import Form, NothingFits
from tests.simulation.moves import MOVES, REVISION
from tests.simulation.pairs import find_stage
from tests.simulation.people import MERIT
from tests.simulation.people_forms import paste_rows, write_row
from tests.simulation.player import list_holders
from tests.simulation.run import Finding, Run, Stopped
from tests.simulation.view import Case
from tests.simulation.world import LOSE_KEYS, Step


class _Typical(Random):
    """Always makes the likely choice, so that a form has no slips."""

    def random(self) -> float:
        return 0.5

    def choice(self, options):
        return options[0]


class Director:
    """Cases are named by their audit chains."""

    def __init__(self, run: Run, seed: int, play: Callable[[Step], Awaitable[dict[str, Any]]]) -> None:
        self._play = play
        self._run, self.states = run, run.view.states
        self.rng = Random(seed)

    async def do(self, move: str, chain: str = "", *, by: str = "", **given: Any) -> str:
        """Do an act that must be accepted, and return the chain of its case."""
        step = self.fill_in(move, chain, by=by, **given)
        answer = await self.send(step)
        if self._run.report.answers[step.number] != "done":
            self._give_up(f"{step} is refused: {answer}")
        return answer.get("chain", chain)

    async def do_all(self, chain: str, *acts: str) -> None:
        """Do acts of the case's own procedure, one after another."""
        for act in acts:
            await self.do(f"{chain.partition(':')[0]}.{act}", chain)

    async def attempt(self, move: str, chain: str = "", *, by: str = "", **given: Any) -> None:
        """Try an act that a guard should refuse. The checks judge the outcome."""
        await self.send(self.fill_in(move, chain, by=by, **given))

    def fill_in(self, name: str, chain: str = "", *, by: str = "", **given: Any) -> Step:
        """Fill in a form. One on a case with a workflow names its revision, as a page does."""
        move, view, now = MOVES[name], self._run.view, self._run.now
        cases = view.list_cases(chain.partition(":")[0].replace("subject", "record")) if chain else []
        case: Case | None = next((one for one in cases if one.chain == chain), None)
        rows = [row.transition for row in move.rows]
        row = next((one for one in rows if case and case.stage in one.at), rows and rows[0])
        number = self._run.next_number
        try:
            by = by or list_holders(view, now, move, row.roles, case)[0]
            is_list_about_case = name == "history_import.import_history" and case is not None
            form = Form(self.rng if is_list_about_case else _Typical(), view, move, case, by, number, now, given)
            path, body = form.fill()
        except (NothingFits, IndexError):
            self._give_up(f"nothing fits {name} on {case and (case.chain, case.stage)}")
        step = Step(number, now, by, name, path, body, "" if move.opens else chain)
        if move.takes_revision and chain in view.states:
            revision = case.state.revision
            step = replace(step, revision=revision, path=f"{path}?{REVISION}={revision}")
        return replace(step, files=tuple(form.files), filled_in=number)

    async def send(self, step: Step) -> dict[str, Any]:
        return await self._play(replace(step, number=self._run.next_number, at=self._run.now))

    async def read(self, login: str, path: str) -> None:
        await self.send(Step(0, self._run.now, login, "read", path))

    async def wait(self, days: int) -> None:
        await self._run.play(Step.wait(self._run.next_number, self._run.now, days))

    async def lose_ballot_keys(self) -> None:
        await self.send(Step(0, self._run.now, "", LOSE_KEYS, "the ballot keys are lost"))

    async def back_up(self) -> None:
        await self.send(Step(0, self._run.now, "", BACK_UP, "Temporal's data is copied"))

    async def damage(self, damage: Damage) -> None:
        await self.send(Step(0, self._run.now, "", DAMAGE, "at rest", damage=damage))

    async def repair(self) -> None:
        await self.send(Step(0, self._run.now, "", REPAIR, "repair runs"))

    def _give_up(self, why: str) -> None:
        kind = "it cannot go on; see tests/simulation/openings.py"
        self._run.note([Finding("opening", kind, why)])
        raise Stopped

    def day(self, ahead: int) -> str:
        return (self._run.now + timedelta(days=ahead)).date().isoformat()

    # --- what many openings need -------------------------------------------------------------------

    async def set_rule(self, rule: str, value: str, award: str = "") -> None:
        await self.do("province.set_rule", rule=rule, value=[value], award_id=award)

    async def propose(self, unit: str, award: str = MERIT, kind: str = "sudden", **given) -> str:
        return await self.do("nomination.propose", by=unit, award_id=award, kind=kind, **given)

    async def appraise(self, unit: str, award: str = MERIT, kind: str = "sudden") -> str:
        """Propose somebody and pass the appraisal."""
        return await self.do("nomination.pass_appraisal", await self.propose(unit, award, kind))

    async def convene(self, *nominations: str, vote_by: str | None = None) -> str:
        named = list(map(id_of, nominations))
        return await self.do("sitting.convene", nominations[0], nomination_ids=named, vote_by=vote_by)

    async def vote(self, voters) -> None:
        """Let these people say yes to everything in the one ballot that is open."""
        for login in voters:
            ballots = self._run.view.list_cases("ballot")
            if not ballots:
                self._give_up(f"no ballot is open for {login}")
            await self.do("ballot.cast", ballots[0].chain, by=login)

    async def draft(self, *nominations: str) -> str:
        named = list(map(id_of, nominations))
        return await self.do("decision.draft", nominations[0], nomination_ids=named)

    async def issue(self, *nominations: str) -> str:
        """Draft a decision and issue it on paper."""
        return await self.do("decision.issue_on_paper", await self.draft(*nominations))

    def find_stage(self, nomination: str) -> str:
        return find_stage(self.states[nomination], self._run.view)

    async def advance(self, nomination: str, decision: str, act: str, *, may_be_refused=False, **given) -> str:
        """Do an act of a nomination or of its decision, and return the chain of the decision that it now has."""
        send = self.attempt if may_be_refused else self.do
        if f"nomination.{act}" in MOVES:
            await send(f"nomination.{act}", nomination, **given)
            return decision
        if MOVES[f"decision.{act}"].opens:
            return await send(f"decision.{act}", nomination, nomination_ids=[id_of(nomination)])
        return await send(f"decision.{act}", decision)

    def find_declared(self, kind: str) -> str:
        return next(one.id for one in self._run.view.read_facts() if (one.kind, one.standing) == (kind, "declared"))

    def write_list(self, record_ids, year: int, **cells: str) -> str:
        """Write a list of earlier awards with the same row about each of these records."""
        view = self._run.view
        form = Form(_Typical(), view, MOVES["history_import.import_history"], None, "", 0, self._run.now)
        rows = [write_row(form, view.records[one], year, **cells) for one in record_ids]
        return paste_rows(form, rows)["pasted"]


def id_of(chain: str) -> str:
    return chain.partition(":")[2]
