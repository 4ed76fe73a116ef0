"""An allowance: the most awards of one kind that a unit, bloc, movement, sitting or year may have.

``suyton.domain.nomination.allowance_use`` counts the cases that use it.
"""

import re
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field, fields, replace
from enum import StrEnum
from fractions import Fraction
from math import ceil, floor
from typing import Any

from suyton.domain.audit import HASHED_IF_SET
from suyton.domain.errors import AllowanceInvalid
from suyton.domain.rules.award_rules import CommendationKind, SubjectKind, UnitKind


class AllowanceScope(StrEnum):
    """What an allowance is counted per: a unit, bloc, movement, sitting or year."""

    YEAR = "year"
    """The whole province, in one emulation year."""
    UNIT = "unit"
    """One proposing unit, in one year or, for movements, in one movement."""
    BLOC = "bloc"
    MOVEMENT = "movement"
    SITTING = "sitting"


class ShareBase(StrEnum):
    """The total of which an allowance is a percentage or fraction."""

    BLOC_MEMBERS = "bloc_members"
    MOVEMENT_UNITS = "movement_units"
    MOVEMENT_PEOPLE = "movement_people"
    """The sum of the headcounts with which units joined the movement."""
    AWARD_NOMINEES = "award_nominees"
    """Those in the same scope who have a live case for this award or for ``of_award``."""


class Rounding(StrEnum):
    DOWN = "down"
    NEAREST = "nearest"
    """A half is rounded up."""
    UP = "up"


class RecipientGroup(StrEnum):
    """The recipients that an allowance counts."""

    ALL = "all"
    COLLECTIVES = "collectives"
    """Enterprises included."""
    INDIVIDUALS = "individuals"
    HOUSEHOLDS = "households"


_GROUP_BY_SUBJECT_KIND = {
    SubjectKind.COLLECTIVE: RecipientGroup.COLLECTIVES,
    SubjectKind.ENTERPRISE: RecipientGroup.COLLECTIVES,
    SubjectKind.INDIVIDUAL: RecipientGroup.INDIVIDUALS,
    SubjectKind.HOUSEHOLD: RecipientGroup.HOUSEHOLDS,
}


class Milestone(StrEnum):
    """The step from which a case counts against an allowance, in the order of a route."""

    PROPOSAL = "proposal"
    ENDORSEMENT = "endorsement"
    APPRAISAL = "appraisal"
    RECOMMENDATION = "recommendation"
    """The council has recommended the case or, if none is on its route, it has passed appraisal."""


_DEFAULT_MILESTONES = {
    AllowanceScope.UNIT: Milestone.PROPOSAL,
    AllowanceScope.BLOC: Milestone.ENDORSEMENT,
    AllowanceScope.MOVEMENT: Milestone.APPRAISAL,
    AllowanceScope.YEAR: Milestone.RECOMMENDATION,
    AllowanceScope.SITTING: Milestone.RECOMMENDATION,
}


class IfExceeded(StrEnum):
    """What happens to a case that exceeds an allowance, from the strictest to the mildest."""

    REFUSE = "refuse"
    REASON = "reason"
    WARN = "warn"
    """The case goes on, and is shown as over the allowance. A reason is asked for, and can be given later."""


_TERMS_OF_A_RAISE = frozenset({"number", "share", "if_exceeded"})


@dataclass(frozen=True, kw_only=True)
class AllowanceTerms:
    """The terms of an allowance, as given in a rule file, on the rules page or for a movement."""

    per: AllowanceScope
    """Who shares the places."""
    if_exceeded: IfExceeded
    """Whether going over is refused, needs a reason first, or is only shown with a request for the reason."""
    recipients: RecipientGroup | None = None
    """The recipients that are counted. Left out: all."""
    number: int | None = None
    """The number of places. Give this or `share`."""
    share: str = ""
    """The places as a share, such as `10%` or `1/3`."""
    share_of: ShareBase | None = None
    """What `share` is a share of."""
    rounding: Rounding | None = None
    """How a share is rounded. Left out: down."""
    counted_from: Milestone | None = None
    """The step at which a case takes its place. Left out: the usual one for `per`."""
    unit_ids: tuple[str, ...] = ()
    """Only for each of these units."""
    unit_kind: UnitKind | None = None
    """Only for each unit of this kind that no other allowance names."""
    other_units: bool = False
    """Only for each unit that no other allowance names by id or kind."""
    commendation: CommendationKind | None = None
    """Only for this kind of commendation."""
    of_award: str = ""
    """The award whose nominees are the base of a share of `award_nominees`."""
    except_ground: str = ""
    """Nominees on this ground take no place, and are taken out of a base of `award_nominees`."""
    bloc_ids: tuple[str, ...] = field(default=(), metadata=HASHED_IF_SET)
    """Only for each of these blocs. For them it replaces the award's other allowances per bloc."""

    def get_terms(self) -> dict[str, Any]:
        return {term.name: getattr(self, term.name) for term in fields(AllowanceTerms)}

    def format_terms(self) -> dict[str, str]:
        """Return the terms that are set, as text."""
        terms = {name: value for name, value in self.get_terms().items() if value or (name, value) == ("number", 0)}
        return {name: ", ".join(value) if isinstance(value, tuple) else str(value) for name, value in terms.items()}

    def list_term_texts(self) -> tuple[str, ...]:
        return tuple(f"{name}={value}" for name, value in self.format_terms().items())


@dataclass(frozen=True, kw_only=True)
class Allowance(AllowanceTerms):
    """An allowance for one award. A case must fit all that apply to it."""

    id: str
    """Its name among the allowances of its award or movement."""
    award_id: str
    """The award that it limits."""
    source: str
    """The regulation, or the name of the movement, that sets it."""

    @property
    def milestone(self) -> Milestone:
        return self.counted_from or _DEFAULT_MILESTONES[self.per]

    @property
    def is_binding(self) -> bool:
        """True if exceeding it can refuse an act. A rule pack's allowances only warn."""
        return self.if_exceeded is not IfExceeded.WARN

    @property
    def is_within_movement(self) -> bool:
        """True if the allowance is counted per movement instead of per year."""
        is_for_movements = self.commendation is CommendationKind.MOVEMENT
        return self.per is AllowanceScope.MOVEMENT or (self.per is AllowanceScope.UNIT and is_for_movements)

    def is_quota_at(self, milestone: Milestone) -> bool:
        """Return whether the allowance caps how many cases the vote at this step may put forward."""
        is_shared = self.per is not AllowanceScope.UNIT
        return is_shared and self.if_exceeded is IfExceeded.REFUSE and self.milestone is milestone

    def counts(self, kind: CommendationKind, subject_kind: SubjectKind, ground_id: str) -> bool:
        """Return whether such a case counts against the allowance. A case without a ground is never exempt."""
        return (
            self.commendation in {None, kind}
            and self.recipients in {None, RecipientGroup.ALL, _GROUP_BY_SUBJECT_KIND[subject_kind]}
            and not (self.except_ground and ground_id == self.except_ground)
        )

    def raise_to(self, later: Mapping[str, str]) -> "Allowance":
        """Relax the allowance by the ``later`` terms: take the larger size and the milder ``if_exceeded`` of the two.

        Return it unchanged if the later terms apply to a different set of cases.
        """
        current_terms = self.format_terms()
        if any(current_terms.get(name) != later.get(name) for name in {*current_terms, *later} - _TERMS_OF_A_RAISE):
            return self

        consequences = self.if_exceeded, IfExceeded(later.get("if_exceeded", self.if_exceeded))
        milder_allowance = replace(self, if_exceeded=max(consequences, key=[*IfExceeded].index))
        if self.number is not None:
            return replace(milder_allowance, number=max(self.number, int(later["number"])))
        return replace(
            milder_allowance, share=max(self.share, later["share"], key=lambda share: parse_share(share) or 0)
        )

    def compute_size(self, base: int) -> int:
        """Return the number of awards allowed; ``base`` is the total that a share refers to."""
        if self.number is not None:
            return self.number
        exact_size = (parse_share(self.share) or Fraction(0)) * base
        if self.rounding is Rounding.UP:
            return ceil(exact_size)
        return floor(exact_size + Fraction(1, 2) if self.rounding is Rounding.NEAREST else exact_size)


def parse_joined_terms(text: str) -> dict[str, str]:
    """Parse the texts of `AllowanceTerms.list_term_texts`, joined by commas as in the audit log."""
    return dict(term_text.partition("=")[::2] for term_text in re.split(r", (?=\w+=)", text) if term_text)


def parse_share(text: str) -> Fraction | None:
    """Parse ``10%``, ``2,5%`` or ``1/3``; return None unless it is a share above 0 and at most 1."""
    if percent := re.fullmatch(r"(\d{1,3}(?:[.,]\d{1,2})?) ?%", text, re.ASCII):
        share = Fraction(percent[1].replace(",", ".")) / 100
    elif re.fullmatch(r"\d{1,4}/[1-9]\d{0,3}", text, re.ASCII):
        share = Fraction(text)
    else:
        return None
    return share if 0 < share <= 1 else None


_SCOPE_BY_BASE = {
    ShareBase.BLOC_MEMBERS: AllowanceScope.BLOC,
    ShareBase.MOVEMENT_UNITS: AllowanceScope.MOVEMENT,
    ShareBase.MOVEMENT_PEOPLE: AllowanceScope.MOVEMENT,
}


def check_allowance(allowance: Allowance) -> None:
    """Raise AllowanceInvalid, naming the first term that is missing or contradicts another."""
    share_base = allowance.share_of
    scope = allowance.per
    unit_filter_count = sum(map(bool, (allowance.unit_ids, allowance.unit_kind, allowance.other_units)))
    validity_by_term = {
        "name": re.fullmatch(r"[a-z0-9][a-z0-9_-]{0,79}", allowance.id) is not None,
        "number": (allowance.number is None) == bool(allowance.share) and (allowance.number or 0) >= 0,
        "share": not allowance.share or parse_share(allowance.share) is not None,
        "share_of": bool(share_base) == bool(allowance.share)
        and (share_base is None or _SCOPE_BY_BASE.get(share_base, scope) is scope),
        "of_award": (share_base is ShareBase.AWARD_NOMINEES) == (allowance.of_award not in {"", allowance.award_id}),
        "unit_ids": unit_filter_count <= (1 if scope is AllowanceScope.UNIT else 0),
        "bloc_ids": not allowance.bloc_ids or scope is AllowanceScope.BLOC,
        "counted_from": scope is not AllowanceScope.SITTING or allowance.milestone is Milestone.RECOMMENDATION,
    }
    for term, is_valid in validity_by_term.items():
        if not is_valid:
            raise AllowanceInvalid(term=term)


def select_allowances_for_bloc(allowances: Collection[Allowance], bloc_id: str) -> tuple[Allowance, ...]:
    """Drop the allowances for other blocs, and the general ones per bloc if this bloc has its own."""
    has_own_allowance = any(bloc_id in allowance.bloc_ids for allowance in allowances)
    return tuple(
        allowance
        for allowance in allowances
        if allowance.per is not AllowanceScope.BLOC
        or (bloc_id in allowance.bloc_ids if has_own_allowance else not allowance.bloc_ids)
    )


def select_allowances_for_unit(
    allowances: Collection[Allowance], unit_id: str, unit_kind: UnitKind | None
) -> tuple[Allowance, ...]:
    """Keep the allowances that apply to all units, and the most specific of those that apply to this unit.

    An allowance for the unit's id comes first, then one for its kind, then one for “other units”.
    """
    unit_allowances = [allowance for allowance in allowances if unit_id in allowance.unit_ids]
    kind_allowances = [
        allowance for allowance in allowances if allowance.unit_kind and allowance.unit_kind is unit_kind
    ]
    closest_allowances = (
        unit_allowances or kind_allowances or [allowance for allowance in allowances if allowance.other_units]
    )
    return tuple(
        allowance
        for allowance in allowances
        if allowance in closest_allowances or not (allowance.unit_ids or allowance.unit_kind or allowance.other_units)
    )
