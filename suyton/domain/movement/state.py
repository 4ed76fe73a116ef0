"""A province's thematic movement: launched for a period, joined by units, reviewed at its end.

The Chairman launches it, and the standing body enters his plan (Law 06/2022/QH15 Art. 16.1b, 17,
18.3). Those who excel are nominated for an award of the kind ``movement``, with the movement as the
achievement. It needs no timers, so there is no Temporal workflow.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import date, datetime

from suyton.domain import errors
from suyton.domain.documents import DocumentReference
from suyton.domain.movement.procedure import MovementStage
from suyton.domain.round.plan_and_targets import Registration
from suyton.domain.rules.allowance import Allowance


@dataclass(frozen=True)
class MovementResult:
    """A unit's result, also as a percentage of its registered targets."""

    achieved: str
    """What the unit achieved, in its own words."""
    percent: int


@dataclass(frozen=True)
class MovementHonour:
    """The award for which the review names a unit."""

    unit_id: str
    award_id: str


@dataclass(frozen=True)
class Movement:
    id: str
    """The slug of the name under which it was launched, which is also its achievement id."""
    province_id: str
    standing_body_id: str
    name: str
    begins_on: date
    ends_on: date
    plan: str
    stage: MovementStage
    stage_since: datetime
    papers: tuple[DocumentReference, ...] = ()
    """The files that support its plan, each as ``POST /documents`` returned it."""
    registrations: Mapping[str, Registration] = field(default_factory=dict)
    """The registrations by unit id."""
    review: str = ""
    """The findings of the review that ended the movement."""
    revision: int = 0
    results: Mapping[str, MovementResult] = field(default_factory=dict)
    """The results by unit id."""
    honours: tuple[MovementHonour, ...] = ()
    exemplary: tuple[str, ...] = ()
    """The honoured units that become exemplary models once they have their award."""
    conference_on: date | None = None
    """The day of the conference that reviews it."""
    dossiers_due_on: date | None = None
    """The last day for its dossiers. Later ones need their lateness waived."""
    allowances: tuple[Allowance, ...] = ()
    """Its own allowances, which apply to its nominations besides those of the rules."""
    headcounts: Mapping[str, int] = field(default_factory=dict)
    """How many people take part, by unit id."""

    def check_unit_joined(self, unit_id: str) -> None:
        if unit_id not in self.registrations:
            raise errors.NotInMovement(unit=unit_id)

    def find_unit_award_id(self, unit_id: str) -> str:
        return next((honour.award_id for honour in self.honours if honour.unit_id == unit_id), "")

    def group_units_by_result(self) -> dict[str, list[str]]:
        """Group the units into ``met``, ``missed`` and ``unreported``, the best result first."""
        ranked_unit_ids = sorted(self.results, key=lambda unit_id: (-self.results[unit_id].percent, unit_id))
        return {
            "met": [unit_id for unit_id in ranked_unit_ids if self.results[unit_id].percent >= 100],
            "missed": [unit_id for unit_id in ranked_unit_ids if self.results[unit_id].percent < 100],
            "unreported": sorted(self.registrations.keys() - self.results.keys()),
        }

    @property
    def chain(self) -> str:
        return f"movement:{self.id}"
