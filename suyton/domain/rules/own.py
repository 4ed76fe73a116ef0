"""A province's overrides of the rule packs: its own rules, days off and working days.

Each change makes a new edition, and all editions are stored. Values are parsed and validated as
strictly as in a pack file (:mod:`suyton.adapters.rules.own`).
"""

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import date
from typing import TypeVar

from suyton.domain.errors import AlreadySo, Unknown
from suyton.domain.rules.terms import Citation


@dataclass(frozen=True)
class OwnRule:
    """One rule, such as ``council_ballot.quorum``: for one award, or for all of them."""

    rule: str
    """The path of the provision in a pack, without its award."""
    award_id: str
    """Empty: for all awards, or for none in particular, as with a time limit."""
    value: tuple[str, ...]
    """The value as typed, such as ``4/5``, or the stations of a route."""
    citation: Citation
    note: str = ""

    @property
    def key(self) -> str:
        return f"{self.rule}@{self.award_id}"


@dataclass(frozen=True)
class OwnDay:
    """A day that is exceptionally a working day, or a day off, in this province."""

    day: date
    is_worked: bool
    occasion: str
    citation: Citation

    @property
    def key(self) -> str:
        return self.day.isoformat()


WAGE = "money.base_wage"
"""A base wage is stored under its start date, so that a new one does not replace the previous."""


def key_wage_by_date(rule: str, value: tuple[str, ...]) -> tuple[str, tuple[str, ...]]:
    """Return the rule and value for storage, moving a base wage's date into the rule's path."""
    if rule == WAGE and len(value) > 1:
        return f"{WAGE}.{value[1]}", value[:1]
    return rule, value


OneT = TypeVar("OneT", OwnRule, OwnDay)


@dataclass(frozen=True)
class OwnRules:
    """One edition of all that a province has set for itself."""

    edition: int = 0
    """Incremented with every change; 0 if the province has never set anything."""
    rules: tuple[OwnRule, ...] = ()
    """In the order in which they were first set: a later one may rest on an earlier."""
    days: tuple[OwnDay, ...] = ()

    def having(self, one: OwnRule | OwnDay) -> "OwnRules":
        """Return the next edition with this rule or day set. Raises AlreadySo."""
        if isinstance(one, OwnDay):
            days = tuple(sorted(_having(self.days, one), key=lambda own: own.day))
            return OwnRules(self.edition + 1, self.rules, days)
        return OwnRules(self.edition + 1, _having(self.rules, one), self.days)

    def lacking(self, one: OwnRule | OwnDay) -> "OwnRules":
        """Return the next edition without this rule or day."""
        rules = tuple(own for own in self.rules if own != one)
        return OwnRules(self.edition + 1, rules, tuple(own for own in self.days if own != one))

    def rule(self, rule: str, award_id: str) -> OwnRule:
        """Find a rule that the province has set. Raises Unknown."""
        return _find_own(self.rules, f"{rule}@{award_id}", "own_rule")

    def day(self, day: date) -> OwnDay:
        """Find a day that the province has set. Raises Unknown."""
        return _find_own(self.days, day.isoformat(), "own_day")


def _having(every: tuple[OneT, ...], one: OneT) -> tuple[OneT, ...]:
    if one in every:
        raise AlreadySo()
    by_key = {own.key: own for own in every} | {one.key: one}
    return tuple(by_key.values())


def _find_own(every: Iterable[OneT], key: str, noun: str) -> OneT:
    for one in every:
        if one.key == key:
            return one
    raise Unknown(noun=noun, id=key)
