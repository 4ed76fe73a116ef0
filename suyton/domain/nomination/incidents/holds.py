"""Holds, which block a nomination until a matter is concluded (Decree 152/2025 Art. 4(4))."""

from dataclasses import dataclass, replace
from datetime import datetime
from enum import StrEnum
from typing import Self

from suyton.domain.errors import HoldCauseReserved, ListFact
from suyton.domain.nomination.incidents.base import Part
from suyton.domain.nomination.procedure import (
    DECIDED_STAGES,
    NominationStage,
)
from suyton.domain.rules.rulebook import Rulebook


class HoldCause(StrEnum):
    """The reason why a case is on hold."""

    DISCIPLINE = "discipline"
    INVESTIGATION = "investigation"
    INSPECTION = "inspection"
    COMPLAINT = "complaint"
    PRESS = "press"
    CONSULTATION = "consultation"
    """An agency that was consulted objects."""
    LEAD_LOST = "lead_lost"
    """The award is for the leader of a bloc, and by the corrected scores the unit does not lead."""
    UNSAID = "unsaid"
    """Shown to the unit in place of the real cause, to protect whoever reported it."""


CHOSEN_HOLD_CAUSES = tuple(cause for cause in HoldCause if cause not in {HoldCause.LEAD_LOST, HoldCause.UNSAID})
"""The causes for which the council holds an item."""
DIRECT_HOLD_CAUSES = tuple(cause for cause in CHOSEN_HOLD_CAUSES if cause is not HoldCause.CONSULTATION)
"""The causes for which the standing body holds a case. An agency's objection holds it without them."""


def check_hold_cause(cause: HoldCause, allowed_causes: tuple[HoldCause, ...]) -> None:
    if cause not in allowed_causes:
        raise HoldCauseReserved(causes=ListFact(allowed_causes))


class HoldConclusion(StrEnum):
    """The conclusion of a hold. If fault is found, the case can only be refused or withdrawn."""

    NO_FAULT = "no_fault"
    FAULT = "fault"


@dataclass(frozen=True)
class Hold(Part):
    """A matter that blocks the case from ``opened_at`` until it is concluded. It outlasts every change of stage."""

    id: str
    cause: HoldCause
    opened_at: datetime
    reason: str
    """The reason shown to the unit."""
    closed_at: datetime | None = None
    conclusion: HoldConclusion | None = None
    closing_reason: str = ""
    note: str = ""
    """The office's internal note."""

    @property
    def stands(self) -> bool:
        """Whether the hold is still open, or ended with a finding of fault."""
        return self.closed_at is None or self.conclusion is HoldConclusion.FAULT

    @property
    def is_about_nominee(self) -> bool:
        """Whether it stands, and casts doubt on the nominee's other awards too."""
        return self.stands and self.cause is not HoldCause.LEAD_LOST

    def rewind(self, at: datetime) -> Self | None:
        if self.opened_at > at:
            return None
        is_closed_later = self.closed_at is not None and self.closed_at > at
        return replace(self, closed_at=None, conclusion=None, closing_reason="") if is_closed_later else self

    def enter_stage(self, before: NominationStage, after: NominationStage, at: datetime, rulebook: Rulebook) -> Self:
        """End a hold for a lost lead if a decision on paper has overtaken it. `suyton verify` reports that award."""
        is_overtaken = self.cause is HoldCause.LEAD_LOST and self.stands and after in DECIDED_STAGES
        return replace(self, closed_at=at, conclusion=None) if is_overtaken else self
