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
    """Empty if the rule applies to all awards or, like a time limit, to none in particular."""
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


BASE_WAGE_RULE = "money.base_wage"
"""A base wage is stored under its start date, so that a new one does not replace the previous."""


def move_wage_date_to_path(rule: str, value: tuple[str, ...]) -> tuple[str, tuple[str, ...]]:
    if rule == BASE_WAGE_RULE and len(value) > 1:
        return f"{BASE_WAGE_RULE}.{value[1]}", value[:1]
    return rule, value


OverrideT = TypeVar("OverrideT", OwnRule, OwnDay)


@dataclass(frozen=True)
class OwnRules:
    """One edition of a province's own rules and days."""

    edition: int = 0
    """Incremented with every change; 0 if the province has never set anything."""
    rules: tuple[OwnRule, ...] = ()
    """In the order in which they were first set, since a later rule may depend on an earlier one."""
    days: tuple[OwnDay, ...] = ()

    def with_override(self, override: OwnRule | OwnDay) -> "OwnRules":
        """Return the next edition with this rule or day set; raise AlreadySo if nothing changes."""
        if isinstance(override, OwnDay):
            days = tuple(sorted(_add_or_replace_override(self.days, override), key=lambda own: own.day))
            return OwnRules(self.edition + 1, self.rules, days)
        return OwnRules(self.edition + 1, _add_or_replace_override(self.rules, override), self.days)

    def without_override(self, override: OwnRule | OwnDay) -> "OwnRules":
        rules = tuple(own for own in self.rules if own != override)
        return OwnRules(self.edition + 1, rules, tuple(own for own in self.days if own != override))

    def get_rule(self, rule: str, award_id: str) -> OwnRule:
        return _get_override(self.rules, f"{rule}@{award_id}", "own_rule")

    def get_day_override(self, day: date) -> OwnDay:
        return _get_override(self.days, day.isoformat(), "own_day")


def _add_or_replace_override(overrides: tuple[OverrideT, ...], override: OverrideT) -> tuple[OverrideT, ...]:
    if override in overrides:
        raise AlreadySo()
    by_key = {own.key: own for own in overrides} | {override.key: override}
    return tuple(by_key.values())


def _get_override(overrides: Iterable[OverrideT], key: str, entity_type: str) -> OverrideT:
    for one in overrides:
        if one.key == key:
            return one
    raise Unknown(noun=entity_type, id=key)
