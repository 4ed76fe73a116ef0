"""Adds damage to the steps of a game, by a seeded chance of its own."""

from dataclasses import replace
from random import Random
from typing import Any

from tests.simulation.damage import BACK_UP, DAMAGE, REPAIR, Damage, Harm
from tests.simulation.moves import MOVES
from tests.simulation.run import Run
from tests.simulation.world import Step

STEPS_BETWEEN = (8, 24)
HARMS = {Harm.TERMINATE: 6, Harm.REWIND: 2.5, Harm.LOSE: 1.5}
"""With their weights. The last two restart the server, and make repair start most workflows again."""
STEPS_BEFORE_REPAIR = (2, 10)
STEPS_TO_FIND_SIGNALS = 15
"""Damage that has met no act with signals after so many steps strikes at rest."""
STALLING_SHARE = 0.12
"""The share of acts in which the worker stalls. That needs no repair."""
RESENT_SHARE = 0.12
"""The share of acts that are sent again while under way. That needs no repair."""
SIGNALLING_MOVES = {
    "nomination.withdraw",
    "nomination.open_hold",
    *(f"round.{act}" for act in ("open_ballot", "break_tie", "report_round", "confirm_paper_count", "add_minutes")),
    *(f"sitting.{act}" for act in ("convene", "add_items", "set_aside_item", "postpone", "cancel", "break_tie")),
    *(f"decision.{act}" for act in ("draft", "strike_recipient", "send_back", "take_back_draft", "issue")),
    *(f"decision.{act}" for act in ("return_draft", "issue_on_paper", "correct_entry", "annul_entry")),
    *("round.take_back_round_act", "sitting.take_back_sitting_act", "sitting.confirm_paper_count"),
}


class Saboteur:
    """Plays a step for whoever chose it, and then steps of its own."""

    def __init__(self, run: Run, seed: int) -> None:
        self._run = run
        self._rng = Random(f"damage {seed}")
        self._mishap_rng = Random(f"mishaps {seed}")
        self.is_scripted = True
        """An opening needs each act to be accepted, so damage is then repaired at once."""
        self._repair_at = 0
        self._plan()

    def _plan(self) -> None:
        rng = self._rng
        now = self._run.next_number
        self._harm = rng.choices(list(HARMS), list(HARMS.values()))[0]
        self._due_at = now + rng.randint(*STEPS_BETWEEN)
        self._at_rest_from = self._due_at + rng.choice((0, STEPS_TO_FIND_SIGNALS))
        self._back_up_at = rng.randrange(now, self._due_at) if self._harm is Harm.REWIND else 0

    async def play(self, step: Step) -> dict[str, Any]:
        run = self._run
        if self.is_scripted and run.is_count_hindered():  # a restart may void the ballot that the opening votes in
            return await run.play(step)
        if step.number >= self._due_at and self._sends_signals(step):
            step = replace(step, damage=self._choose_damage(step.chain, signals_sent=self._rng.choice((0, 0, 1, 2))))
        elif step.move in MOVES:
            step = self._add_mishaps(step)
        answer = await run.play(step)
        if run.is_damaged and run.next_number > self._repair_at:
            await run.play(Step(number=run.next_number, at=run.now, login="", move=REPAIR, path="repair runs"))
        if 0 < self._back_up_at <= run.next_number:
            self._back_up_at = 0
            await run.play(
                Step(number=run.next_number, at=run.now, login="", move=BACK_UP, path="Temporal's data is copied")
            )
        elif run.next_number > self._at_rest_from and not (self.is_scripted and run.is_count_hindered()):
            damage = self._choose_damage(self._pick_open_case())
            if damage.harm is Harm.REWIND and damage.is_repaired and not self.is_scripted:
                damage = replace(damage, days_down=self._rng.choice((0, 0, 3)))
            await run.play(
                Step(number=run.next_number, at=run.now, login="", move=DAMAGE, path="at rest", damage=damage)
            )
        return answer

    def _add_mishaps(self, step: Step) -> Step:
        rng = self._mishap_rng
        sends_signals = self._sends_signals(step)
        if rng.random() < STALLING_SHARE * (3 if sends_signals else 1):
            step = replace(step, stalls_at_write=rng.choice((1, 2, 2, 3)) if sends_signals else 1)
        if rng.random() < RESENT_SHARE * (4 if self._run.is_damaged else 1):
            step = replace(step, resent_after=rng.choice((0, 0.01, 0.03, 0.1, 0.5)))
        return step

    def _sends_signals(self, step: Step) -> bool:
        is_last_vote = (
            step.move == "ballot.cast" and sum(task.subject == step.chain for task in self._run.view.tasks) == 1
        )
        return is_last_vote or step.move in SIGNALLING_MOVES

    def _pick_open_case(self) -> str:
        """Pick mostly a list, or a nomination that is on one or waits for one."""
        cases = [case for _, case in sorted(self._run.view.states.items()) if not case.is_closed]
        weights = [1 if case.stage in {"in_appraisal", "returned", "awaiting_unit_decision"} else 5 for case in cases]
        return self._rng.choices(cases, weights)[0].chain if cases else ""

    def _choose_damage(self, chain: str, signals_sent: int = 0) -> Damage:
        harm = self._harm
        is_repaired = self.is_scripted or self._rng.random() < 0.5
        self._repair_at = self._run.next_number + self._rng.randint(*STEPS_BEFORE_REPAIR)
        self._plan()
        return Damage(harm, chain if harm is Harm.TERMINATE else "", signals_sent, is_repaired)
