"""Retention periods: how long dossiers are stored before their personal data is destroyed."""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import date
from functools import cache
from pathlib import Path

from suyton.adapters.rules.provision import read_citation
from suyton.adapters.toml_reader import Section
from suyton.domain.calendar import HANOI
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.rules.terms import END_OF, Citation

GRANTED = (NominationStage.AWARDED, NominationStage.FORWARDED, NominationStage.CANCELLED)
"""Stages of closed cases that a decision granted or forwarded, even if it was later cancelled."""


@dataclass(frozen=True)
class Retention:
    """Retention periods in years, by who decides the award. 0 means permanent."""

    years: Mapping[str, int]
    citation: Citation
    until_archived: int
    """Years until permanent records must be handed to the historical archive."""
    archived_by: Citation

    def keep_until(self, case: Nomination, decided_by: str) -> date | None:
        """Return the last day to retain a closed case's dossier, or None if it is permanent."""
        years = self.years[decided_by]
        if not years and case.stage not in GRANTED:
            years = self.years["chairman"]
        # The date of a decision is typed in, so a wrong one must not shorten the period.
        closed_at = max(case.stage_since, case.decided_at or case.stage_since)
        closed_in = closed_at.astimezone(HANOI).year
        return date(closed_in + years, 12, 31) if years else None

    def archived_until(self, year: int) -> date:
        """Return the deadline for handing a year's permanent records to the historical archive."""
        return date(year + self.until_archived, 12, 31)


@cache
def retention() -> Retention:
    """Load ``retention.toml``. Raises DataFileFault."""
    root = Section.read(Path(__file__).with_suffix(".toml"))
    citation = read_citation(root)
    root.text("note")
    given, years = root.section("years"), {}
    for authority in END_OF:
        value = given.value(authority, "a whole number from 0")
        if not isinstance(value, int) or value < 0:
            given.fault(authority, f"is {value!r}", "a whole number from 0")
        years[authority] = value
    given.finish()
    handing_over = root.section("handing_over")
    archived_by = read_citation(handing_over)
    handing_over.text("note")
    until_archived = handing_over.count("to_own_archive") + handing_over.count("to_historical_archive")
    handing_over.finish()
    root.finish()
    return Retention(years, citation, until_archived, archived_by)
