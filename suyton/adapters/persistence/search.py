"""One search over everything that has a page: units, blocs, people, cases and decisions."""

import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from sqlalchemy import JSON, ColumnElement, func, or_, select, type_coerce
from sqlalchemy.orm import InstrumentedAttribute, Session

from suyton.adapters.persistence.nomination_queries import (
    Visibility,
    accounts_of,
    contains_words,
    nomination_contains_words,
    visible_rows,
)
from suyton.adapters.persistence.state_hashes import subjects_of
from suyton.adapters.persistence.tables.audit_log import EntryRow
from suyton.adapters.persistence.tables.bodies import AccountRow, BlocRow
from suyton.adapters.persistence.tables.cases import CaseRow, DecisionRow, NominationRow, RoundRow, SittingRow
from suyton.adapters.persistence.transactions import Queries
from suyton.adapters.persistence.unit_histories import histories
from suyton.domain.calendar import HANOI
from suyton.domain.decision.decision import RENUMBERED
from suyton.domain.decision.signatures import ON_PAPER
from suyton.domain.names import fold_for_search
from suyton.domain.units.organisation import UnitHistories


@dataclass(frozen=True)
class Found:
    """A search result. ``facts`` are raw values that distinguish results with the same title."""

    noun: str
    id: str
    title: str
    facts: Mapping[str, Any] = field(default_factory=dict)

    @property
    def subject(self) -> str:
        """``noun:id``, as in an entry's chain."""
        return f"{self.noun}:{self.id}"


class Search(Queries):
    def find(self, text: str, visibility: Visibility, limit: int = 20) -> tuple[Found, ...]:
        """Search for all words of ``text``, ignoring diacritics and case.

        Exact names rank before partial matches, and then newer cases before older ones.
        """
        words = " ".join(fold_for_search(text).split())
        if not words:
            return ()
        with self._transactions.read() as session:
            units = histories(session)
            found = [
                *_units(units, words),
                *_find_named(session, "bloc", BlocRow, words),
                *(_people(session, words, visibility) if visibility.is_central else ()),
                *_find_cases(session, words, units, visibility, limit),
            ]
            if _NUMBER.fullmatch(words):
                earlier = map(_decision, _once_numbered(session, words, visibility))
                found += [one for one in earlier if one not in found]
        return tuple(sorted(found, key=lambda one: _distance(one, words))[:limit])

    def numbered(self, number: str, visibility: Visibility, year: int = 0) -> tuple[Found, ...]:
        """Find the decisions with this number, however it is typed.

        ``3/qd-ubnd`` matches ``03/QĐ-UBND``, and ``3`` matches that number with any symbol.
        ``year`` chooses among several years. A number that was corrected still finds its decision,
        unless another now has it.
        """
        named = select(DecisionRow).where(
            _begins_with(DecisionRow.number.expression, number), *visible_rows(visibility, DecisionRow)
        )
        with self._transactions.read() as session:
            rows = [row for row in session.scalars(named) if _has_symbol(row.number, number)]
            found = _of_year(rows, year) if year else rows
            if not found:
                earlier = _once_numbered(session, number, visibility)
                found = _of_year(earlier, year) or rows or earlier
            return tuple(map(_decision, found))

    def honoured_names(self, phrases: Iterable[str], visibility: Visibility) -> tuple[str, ...]:
        """Find names of honoured people and households whose cases contain one of these phrases."""
        matches = [NominationRow.search_text.contains(f" {fold_for_search(one)}", autoescape=True) for one in phrases]
        if not matches:
            return ()
        names = select(NominationRow.honoured_name).where(
            or_(*matches), NominationRow.honoured_name != NominationRow.unit_name, *visible_rows(visibility)
        )
        return self._list(names.distinct().limit(MAX_NAMES))

    def called(self, subjects: Iterable[str], visibility: Visibility) -> Mapping[str, Found]:
        """Look up nominations, sittings and decisions (``noun:id``) as search results.

        Lists use this to label their rows, with one query for each kind. Unknown and invisible
        subjects are left out.
        """
        ids = subjects_of(subjects)
        found: list[Found] = []
        with self._transactions.read() as session:
            for noun, (row, to_result) in _RESULT_BUILDERS.items():
                if noun in ids:
                    named = select(row).where(row.id.in_(ids[noun]), *visible_rows(visibility, row))
                    found += map(to_result, session.scalars(named))
        return {one.subject: one for one in found}


MAX_NAMES = 500
_NUMBER = re.compile(r"[0-9]{1,9}(/\S+)?")


def _begins_with(column: ColumnElement[str], number: str) -> ColumnElement[bool]:
    digits = int(number.partition("/")[0])
    return or_(*(column.startswith(f"{digits:{form}}/") for form in ("", "02")))


def _has_symbol(number: str, typed: str) -> bool:
    symbol = fold_for_search(typed.partition("/")[2])
    return symbol in {"", fold_for_search(number.partition("/")[2])}


def _of_year(rows: Iterable[DecisionRow], year: int) -> list[DecisionRow]:
    return [row for row in rows if (row.dated_on or row.drafted_at.astimezone(HANOI)).year == year]


def _once_numbered(session: Session, number: str, visibility: Visibility) -> list[DecisionRow]:
    """Find the decisions whose audit entries gave them this number or took it away."""
    facts = type_coerce(EntryRow.facts, JSON)
    numbers = [facts[name].as_string() for name in ("number", "number_before")]
    found = (
        select(DecisionRow, *numbers)
        .join(EntryRow, DecisionRow.id == func.substr(EntryRow.chain, len("decision:") + 1))
        .where(EntryRow.tag.in_((*ON_PAPER, RENUMBERED)), *visible_rows(visibility, DecisionRow))
        .where(or_(*(_begins_with(one, number) for one in numbers)))
        .order_by(DecisionRow.id)
    )
    rows = {row.id: row for row, given, before in session.execute(found) if _has_symbol(given or before, number)}
    return list(rows.values())


def _distance(found: Found, words: str) -> int:
    """Rank a result: 0 for an exact name, 1 for a prefix, 2 for a substring, otherwise 3."""
    called = [fold_for_search(name) for name in (found.title, *map(str, found.facts.values()))]
    fits = (words in called, any(name.startswith(words) for name in called), any(words in name for name in called))
    return next((place for place, fit in enumerate(fits) if fit), len(fits))


def _has(words: str, *names: str) -> bool:
    folded = fold_for_search(" ".join(names))
    return all(word in folded for word in words.split())


def _units(units: UnitHistories, words: str) -> Iterator[Found]:
    """Find units by any name they ever had. The result shows the latest name."""
    for unit in units.by_id.values():
        if _has(words, unit.unit_id, *unit.every_name):
            *earlier, latest = (unit.founding_name, *(one.name for one in unit.names))
            before = next((one for one in earlier if _has(words, one)), "")
            facts = {"before": before} if before and not _has(words, latest) else {}
            yield Found("unit", unit.unit_id, latest, facts)


def _people(session: Session, words: str, visibility: Visibility) -> Iterator[Found]:
    """Find accounts in the provinces in which the reader is provincial staff."""
    ours = () if visibility.everything else [AccountRow.id.in_(accounts_of(visibility))]
    return _find_named(session, "account", AccountRow, words, *ours)


def _find_named(
    session: Session, noun: str, row: type[BlocRow] | type[AccountRow], words: str, *wheres: ColumnElement[bool]
) -> Iterator[Found]:
    named = select(row.id, row.name).where(*wheres).order_by(row.name)
    for subject_id, name in session.execute(named):
        if _has(words, subject_id, name):
            yield Found(noun, subject_id, name)


def _find_cases(
    session: Session, words: str, units: UnitHistories, visibility: Visibility, limit: int
) -> Iterator[Found]:
    """Find the newest cases of each kind that contain the words."""

    def newest(row: type[CaseRow], by: InstrumentedAttribute[Any]) -> Iterable[Any]:
        if row is NominationRow:
            matches = nomination_contains_words(words, units)
        else:
            matches = contains_words(row.search_text, words)
        found = select(row).where(*matches, *visible_rows(visibility, row))
        return session.scalars(found.order_by(by.desc(), row.id).limit(limit))

    yield from map(_round, newest(RoundRow, RoundRow.year))
    yield from map(_decision, newest(DecisionRow, DecisionRow.drafted_at))
    yield from map(_sitting, newest(SittingRow, SittingRow.meets_at))
    yield from map(_nomination, newest(NominationRow, NominationRow.proposed_at))


def _round(row: RoundRow) -> Found:
    return Found("round", row.id, row.bloc_name, {"year": row.year})


def _decision(row: DecisionRow) -> Found:
    facts = {"number": row.number, "stage": row.stage, "kind": row.kind}
    return Found("decision", row.id, row.title, facts)


def _sitting(row: SittingRow) -> Found:
    return Found("sitting", row.id, row.council_name, {"meets_at": row.meets_at})


def _nomination(row: NominationRow) -> Found:
    facts = {"award_id": row.award_id, "year": row.year, "stage": row.stage}
    return Found("nomination", row.id, row.title, facts)


_RESULT_BUILDERS: Mapping[str, tuple[type[CaseRow], Callable[[Any], Found]]] = {
    "nomination": (NominationRow, _nomination),
    "sitting": (SittingRow, _sitting),
    "decision": (DecisionRow, _decision),
}
