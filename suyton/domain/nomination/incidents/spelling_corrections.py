"""Corrections of the words by which papers name the nominee."""

from dataclasses import dataclass
from datetime import datetime
from typing import Self

from suyton.domain.nomination.incidents.base import Part
from suyton.domain.nomination.nominee_details import Particulars
from suyton.domain.nomination.procedure import (
    NominationAct,
    list_audit_tags,
)

SPELLING_TAGS = list_audit_tags(NominationAct.CORRECT_SPELLING)


@dataclass(frozen=True)
class SpellingCorrection(Part):
    """A change that the standing body made to the words by which papers name the nominee."""

    at: datetime
    corrected_by: str
    """The officer's name."""
    reason: str
    old_line: str
    """The nominee's name, post and unit as papers printed them before."""
    new_line: str
    old_name: str
    old_particulars: Particulars
    """The nominee's details before the correction."""
    printed_address: str
    """The workplace or address that papers print after this correction."""
    stated_address: str
    """The one that the unit stated, which still counts for the nominee's record."""

    def rewind(self, at: datetime) -> Self | None:
        return self if self.at <= at else None
