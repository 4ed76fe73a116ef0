"""The ledger's own copy of the province's awards and allowances, and its own count of the places that are taken."""

from dataclasses import dataclass, field, replace
from typing import Any

from tests.simulation.people import OWN_AWARDS
from tests.simulation.persons import Fact, Persons
from tests.simulation.view import View
from tests.simulation.world import Step

PROPOSED = "unit:nomination:proposed"
_WITHOUT_PLACE = {"withdrawn", "refused", "not_acclaimed", "not_recommended", "in_recovery", "award_cancelled"}


@dataclass(frozen=True)
class Allowance:
    award_id: str
    per: str
    number: int
    if_exceeded: str


@dataclass(frozen=True)
class Edition:
    allowances: dict[tuple[str, str], Allowance] = field(default_factory=dict)
    """By award and name."""
    awards: dict[str, dict[str, Any]] = field(default_factory=dict)
    """The form that last set each own award, by its id."""


@dataclass(frozen=True)
class Pool:
    """Those who share an allowance's places."""

    award_id: str
    year: int
    unit_id: str
    """Empty for the whole province."""

    def includes(self, case) -> bool:
        return (case.award_id, case.year) == (self.award_id, self.year) and self.unit_id in {"", case.unit_id}


def find_pool(allowance: Allowance, year: int, unit_id: str) -> Pool:
    return Pool(allowance.award_id, year, unit_id if allowance.per == "unit" else "")


class OwnRules:
    """A case keeps the edition under which it, or its round, began."""

    def __init__(self, view: View, persons: Persons) -> None:
        self._view = view
        self._persons = persons
        self._current = Edition()
        self._by_hash: dict[str, Edition] = {}
        self._by_chain: dict[str, Edition] = {}
        self.ever_set: set[Allowance] = set()
        self.paper_ids: set[str] = set()
        """The cases that were decided on paper, and may therefore have their award without a place."""

    def enter(self, step: Step) -> None:
        """Note an act that was accepted."""
        body = step.body
        current = self._current
        if step.move in {"province.set_allowance", "movement.set_movement_allowance"}:
            per = body["per"] if step.move.startswith("province") else "movement"
            self.ever_set.add(allowance := Allowance(body["award_id"], per, body["number"], body["if_exceeded"]))
            if per != "movement":
                self._current = replace(current, allowances=current.allowances | {(body["award_id"], per): allowance})
        elif step.move == "province.set_award":
            award_id = next(
                own_award_id for own_award_id, terms in OWN_AWARDS.items() if terms["name_vi"] == body["name_vi"]
            )
            self._current = replace(current, awards=current.awards | {award_id: body})
        for entry in self._view.entries:
            if entry.chain.startswith("round:"):
                self._by_chain.setdefault(entry.chain, current)
            elif entry.tag == PROPOSED:
                case = self._view.states[entry.chain]
                of_round = self._by_chain.get(f"round:{case.round_id}")
                self._by_chain[case.chain] = of_round or self._by_hash.setdefault(case.pack_sha256, current)

    def find_award_terms(self, case) -> dict[str, Any] | None:
        return self._by_chain[case.chain].awards.get(case.award_id)

    def list_refusing_allowances(self, case) -> list[Allowance]:
        """List the case's allowances of a year or a unit that no reason can exceed."""
        own = (
            allowance
            for allowance in self._by_chain[case.chain].allowances.values()
            if allowance.award_id == case.award_id
        )
        own = (
            allowance
            for allowance in own
            if self._current.allowances[allowance.award_id, allowance.per].if_exceeded == "refuse"
        )
        return [
            allowance for allowance in own if allowance.if_exceeded == "refuse" and allowance.per in {"year", "unit"}
        ]

    def find_number(self, allowance: Allowance) -> int:
        """Return the places of an open case's allowance: its own number, or today's if that is larger."""
        return max(allowance.number, self._current.allowances[allowance.award_id, allowance.per].number)

    def count_least_taken(self, allowance: Allowance, case) -> int:
        """Count the places that others certainly hold before this case."""
        pool = find_pool(allowance, case.year, case.unit_id)
        persons = self._persons
        cases = [nomination for nomination in self._view.list_states("nomination") if pool.includes(nomination)]
        granted = [
            nomination
            for nomination in cases
            if nomination.stage == "awarded" and nomination.id not in {case.id, *self.paper_ids}
        ]
        holders = set()
        for fact in self.list_outside_awards(pool):
            person = persons.find_person(min(fact.record_ids))
            is_here = all(pool.unit_id in {"", self._view.records[record_id].unit_id} for record_id in person)
            has_case = any(nomination.honoured_id in person for nomination in cases)
            if is_here and not has_case and fact in persons.list_earlier_awards(person):
                holders.add(person)
        return len(holders) + sum(allowance in self.list_refusing_allowances(nomination) for nomination in granted)

    def count_most_taken(self, pool: Pool, case_id: str = "") -> int:
        """Count the places that others than this case can hold."""
        cases = (case for case in self._view.list_states("nomination") if pool.includes(case) and case.id != case_id)
        outside = set()
        for fact in self.list_outside_awards(pool):
            persons = frozenset(map(self._persons.find_person, fact.record_ids))
            outside |= {(person, fact.number) for person in persons}
        return len(outside) + sum(case.stage not in _WITHOUT_PLACE for case in cases)

    def list_outside_awards(self, pool: Pool) -> list[Fact]:
        """List the imported and declared awards that can take a place of the pool."""
        records = self._view.records
        return [
            fact
            for fact in self._persons.list_possible_facts()
            if (fact.what, fact.year) == (pool.award_id, pool.year) and not fact.is_of_other_body
            if any(pool.unit_id in {"", *self._persons.list_unit_ids(id_)} for id_ in fact.record_ids & records.keys())
        ]
