"""Checks that there are enough initiatives for all cases that passed on them, however the service shared them out."""

from collections.abc import Sequence
from dataclasses import dataclass
from itertools import combinations

from suyton.domain.invariants import Invariant
from tests.simulation.checks import Finding, Findings, Turn
from tests.simulation.people import FIGHTER, MERIT
from tests.simulation.persons import Persons
from tests.simulation.view import View

_PASSED = {"awaiting_council", "in_council", "awaiting_opinions", "awaiting_decision", "in_signing", "awarded"}


@dataclass(frozen=True)
class Need:
    count: int
    among: frozenset[str]
    is_title: bool
    """Titles may share an initiative with one another."""


class InitiativeChecks:
    def __init__(self, view: View, persons: Persons) -> None:
        self._view = view
        self._persons = persons
        self._needs: dict[str, Need] = {}
        """By the chain of each case whose last appraisal found its initiatives proven."""

    def check_act(self, turn: Turn) -> Findings:
        if turn.step.move != "nomination.pass_appraisal":
            return
        case = self._view.states[turn.step.chain]
        facts = self._view.find_entry(turn.answer).facts
        self._needs.pop(case.chain, None)
        needs_two = facts.get("verdict_ground") == "person_two_years" and case.pack_id < "2026-10"
        count = {FIGHTER: 1, MERIT: 2 * needs_two}.get(case.award_id)
        if not count or "initiative:" in facts.get("open_questions", ""):
            return
        person = self._persons.find_person(case.honoured_id)
        own = (fact for fact in self._view.read_facts() if fact.subject_id in person and fact.standing == "confirmed")
        ids = frozenset(fact.content["id"] for fact in own if fact.kind == "initiative")
        others = [other_need for chain, other_need in self._needs.items() if self._view.states[chain].stage in _PASSED]
        need = self._needs[case.chain] = Need(
            count, ids.intersection(case.initiatives or ids), case.award_id == FIGHTER
        )
        if _can_share_out(others) and not _can_share_out([*others, need]):
            yield Finding(Invariant.ONCE_ONLY, "an initiative counts for two awards", case.id)


def _can_share_out(needs: Sequence[Need], taken: frozenset[str] = frozenset()) -> bool:
    first = next((need for need in needs if not need.is_title), None)
    if first is None:
        return all(need.among - taken for need in needs)
    rest = [need for need in needs if need is not first]
    return any(_can_share_out(rest, taken.union(some)) for some in combinations(first.among - taken, first.count))
