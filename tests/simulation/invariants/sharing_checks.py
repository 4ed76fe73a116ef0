"""Checks that cases share a sitting or a decision exactly when the rules that it applies to them are equal."""

from dataclasses import replace

from suyton.domain.invariants import Invariant
from tests.simulation.checks import Finding, Findings, Turn
from tests.simulation.view import View
from tests.simulation.world import World

_GATHERING_MOVES = {"sitting.convene", "sitting.add_items", "decision.draft"}


class SharingChecks:
    """Compares the cases' archived rulebooks, in the rules that the simulation changes."""

    def __init__(self, world: World, view: View) -> None:
        self._rulebooks = world.container.rulebooks
        self._view = view

    def check_answer(self, turn: Turn) -> Findings:
        step = turn.step
        if step.move not in _GATHERING_MOVES or not (turn.is_done or turn.status == 422):
            return
        ids = [*step.body["nomination_ids"]]
        is_refused = turn.answer.get("code") == "mixed_rules"
        if step.move == "sitting.add_items":
            ids += [item.nomination_id for item in turn.state.agenda]
            is_refused &= not turn.state.set_aside  # these may return, so the sitting keeps their rules too
        if turn.is_done and self._has_differing_rule(step.move, ids):
            yield Finding(Invariant.SAME_RULES, f"{step.move} joins cases whose rules differ", str(ids))
        elif is_refused and not self._has_differing_rule(step.move, ids):
            yield Finding(Invariant.SAME_RULES, f"{step.move} refuses cases whose rules are equal", str(ids))

    def _has_differing_rule(self, move: str, nomination_ids: list[str]) -> bool:
        rules = set()
        for case in (self._view.states[f"nomination:{case_id}"] for case_id in nomination_ids):
            rulebook = self._rulebooks.of(case)
            award = rulebook.award(case.award_id)
            if move == "decision.draft":
                prizes = tuple(prize.vnd for prize in award.prizes if prize.subject is case.subject_kind)
                rules.add((case.subject_kind, prizes))  # the oldest pack has none
            else:
                rules |= {("stand_ins", rulebook.stand_ins), (award.id, replace(award.council_ballot, citation=None))}
        return len(dict(rules)) < len(rules)
