"""What a province sets for itself over the packs: rules of its own, and days off or worked.

Each change makes a new edition, and all of them are kept. What a value means, and whether a pack
allows it, is read as strictly as a file would be (:mod:`suyton.rules.own`).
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
    """As it is typed: ``4/5``; or the stations of a way, one by one."""
    citation: Citation
    note: str = ""

    @property
    def key(self) -> str:
        return f"{self.rule}@{self.award_id}"


@dataclass(frozen=True)
class OwnDay:
    """One day on which the province's offices work, or do not, otherwise than elsewhere."""

    day: date
    is_worked: bool
    occasion: str
    citation: Citation

    @property
    def key(self) -> str:
        return self.day.isoformat()


WAGE = "money.base_wage"
"""A wage is a rule under the day from which it holds, so that the one before it stays."""


def under_its_day(rule: str, value: tuple[str, ...]) -> tuple[str, tuple[str, ...]]:
    """The rule and its value as they are kept: a base wage is typed with its day beside it."""
    if rule == WAGE and len(value) > 1:
        return f"{WAGE}.{value[1]}", value[:1]
    return rule, value


OneT = TypeVar("OneT", OwnRule, OwnDay)


@dataclass(frozen=True)
class OwnRules:
    """One edition of all that a province has set for itself."""

    edition: int = 0
    """Raised by one with every change; 0: it has never set anything."""
    rules: tuple[OwnRule, ...] = ()
    """In the order in which they were first set: a later one may rest on an earlier."""
    days: tuple[OwnDay, ...] = ()

    def having(self, one: OwnRule | OwnDay) -> "OwnRules":
        """The next edition, with this set; raises AlreadySo."""
        if isinstance(one, OwnDay):
            days = tuple(sorted(_having(self.days, one), key=lambda own: own.day))
            return OwnRules(self.edition + 1, self.rules, days)
        return OwnRules(self.edition + 1, _having(self.rules, one), self.days)

    def lacking(self, one: OwnRule | OwnDay) -> "OwnRules":
        """The next edition, with this taken back."""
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
