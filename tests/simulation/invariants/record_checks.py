"""Checks that a person's records stay one person, and that each imported fact counts once on them."""

from collections import Counter
from collections.abc import Iterator
from itertools import combinations
from typing import Any

from suyton.domain.invariants import Invariant
from tests.simulation.checks import Finding, Findings, Turn
from tests.simulation.persons import Fact, Persons
from tests.simulation.view import View

_RULE = Invariant.ONE_SOURCE


class RecordChecks:
    def __init__(self, view: View, persons: Persons) -> None:
        self._view = view
        self._persons = persons
        self._disagreements: set[tuple[str, frozenset[str]]] = set()
        """Those already found, so that only the act which causes one is blamed."""

    def check_act(self, turn: Turn) -> Findings:
        """Check an accepted act before the ledger has it."""
        if turn.step.move == "nomination.destroy_dossier":
            yield from self._check_erasure(turn.records.keys() - self._view.records.keys())
        elif turn.step.move != "record.carry" and not turn.step.body.get("subject_id"):  # a return opens a new record
            yield from self._check_new_records(turn.records)

    def _check_erasure(self, erased_ids: set[str]) -> Findings:
        for record_id in sorted(erased_ids):
            if self._persons.find_person(record_id) - erased_ids:
                yield Finding(_RULE, "erasure takes one record from a person who has others", record_id)
        for fact in self._persons.list_possible_facts():
            if fact.import_id and not fact.is_in_doubt and fact.record_ids and fact.record_ids <= erased_ids:
                yield Finding(_RULE, "erasure deletes a row of a standing import", str(fact))

    def _check_new_records(self, before: dict) -> Findings:
        """Check that a name and a date of birth that one record has open no second record."""
        for new in (record for record in self._view.records.values() if record.id not in before and record.birth):
            known = self._persons.list_namesakes(new.name, new.unit_id, before.values())
            people = (self._persons.find_person(record.id) & before.keys() for record in known)
            with_birth = [person for person in people if new.birth in {before[id_].birth for id_ in person}]
            if len(with_birth) == 1 and new.birth in {record.birth for record in known}:
                yield Finding(_RULE, "somebody who is on record gets a second record", new.id)

    def check_links(self, move: str) -> Findings:
        """Check that each person's records form one line, and agree on the birth and the ratings."""
        persons = self._persons
        view = self._view
        for record_id, times in Counter(persons.earlier_ids.values()).items():
            if times > 1:
                yield Finding(_RULE, "a person's records fork", record_id)
        stored = {record.id: record.earlier_id for record in view.records.values() if record.earlier_id}
        if stored != persons.earlier_ids:
            yield Finding(_RULE, "records are linked otherwise than was entered", f"{stored} {persons.earlier_ids}")
        for person in sorted(set(map(persons.find_person, persons.earlier_ids)), key=sorted):
            for what in self._list_disagreements(person):
                if not any(known == what and ids <= person for known, ids in self._disagreements):
                    yield Finding(_RULE, f"{move} gives a person two {what}", str(sorted(person)))
                    self._disagreements.add((what, person))

    def _list_disagreements(self, person: frozenset[str]) -> Iterator[str]:
        if len({self._view.records[record_id].birth for record_id in person} - {""}) > 1:
            yield "dates of birth"
        pairs = combinations(self._persons.list_facts(person, "rating"), 2)
        if any(a.year == b.year and a.what != b.what and not a.record_ids & b.record_ids for a, b in pairs):
            yield "ratings for a year"

    def check_facts(self) -> Findings:
        """Check the facts of the persons whose records the step has changed."""
        persons = self._persons
        view = self._view
        touched = {
            chain.partition(":")[2] for chain in view.touched if chain.startswith("subject:")
        } & view.records.keys()
        if any(
            chain.startswith("history_import:") for chain in view.touched
        ):  # a row that is skipped touches no record
            touched |= {id_ for fact in persons.list_possible_facts() for id_ in fact.record_ids}
        changed = {id_ for record_id in touched for id_ in persons.find_person(record_id)}
        shown: dict[str, list] = {}
        for record_id in sorted(changed):
            yield from self._check_each_fact_once(record_id, shown)
        for fact in persons.list_possible_facts():
            if fact.import_id and not fact.is_in_doubt and (fact.record_ids & changed or not fact.record_ids):
                yield from self._check_row_counts(fact, shown)

    def _read_shown(self, record_id: str, shown: dict[str, list]) -> list[tuple[Fact, Any]]:
        """Read the awards and ratings that count, each as the ledger and as the service would have it."""
        if record_id not in shown:
            record = self._view.database.subject_records.record(record_id)
            awards = (
                (
                    Fact(
                        kind="honour",
                        year=honour.year,
                        what=honour.award_id,
                        number=honour.decision_number,
                        day=honour.decided_on,
                    ),
                    honour,
                )
                for honour in record.honours
            )
            ratings = ((Fact("rating", rating.year, rating.level), rating) for rating in record.ratings)
            shown[record_id] = [*awards, *ratings]
        return shown[record_id]

    def _list_newest(self, record_id: str) -> list[str]:
        return sorted(self._persons.find_person(record_id) - {*self._persons.earlier_ids.values()})

    def _check_each_fact_once(self, record_id: str, shown: dict[str, list]) -> Findings:
        facts = self._read_shown(record_id, shown) if record_id in self._list_newest(record_id) else []
        for (fact, stored), (other, stored_too) in combinations(facts, 2):
            imported = bool(stored.imported_from) + bool(stored_too.imported_from)
            is_granted = any(getattr(stored_fact, "nomination_id", "") for stored_fact in (stored, stored_too))
            if fact.must_be(other) and imported == 2:
                yield Finding(_RULE, f"an imported {fact.kind} counts twice", f"{record_id}: {fact}")
            elif fact.must_be(other) and imported and is_granted:
                yield Finding(_RULE, "an award counts beside its imported copy", f"{record_id}: {fact}")

    def _check_row_counts(self, fact: Fact, shown: dict[str, list]) -> Findings:
        def counts_on(record_id: str) -> bool:
            newest = (self._read_shown(newest_id, shown) for newest_id in self._list_newest(record_id))
            return any(any(fact.may_be(shown_fact) for shown_fact, _ in facts) for facts in newest)

        if not any(map(counts_on, fact.record_ids)):
            yield Finding(_RULE, f"an imported {fact.kind} does not count on its person", str(fact))
