"""How long dossiers are kept before what they tell of people is destroyed."""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import date
from functools import cache
from pathlib import Path

from suyton.data_file import Section
from suyton.domain.calendar import HANOI
from suyton.domain.nomination.nomination import Nomination, NominationStage
from suyton.domain.rules.terms import END_OF, Citation
from suyton.rules.provision import read_citation

GRANTED = (NominationStage.AWARDED, NominationStage.FORWARDED, NominationStage.CANCELLED)
"""Stages of closed cases that a decision has granted or sent further up, whatever came after."""


@dataclass(frozen=True)
class Retention:
    """Years by who decides an award; 0: for ever."""

    years: Mapping[str, int]
    citation: Citation
    until_archived: int
    """Years until the historical archive must have what is kept for ever."""
    archived_by: Citation

    def keep_until(self, case: Nomination, decided_by: str) -> date | None:
        """The last day on which the dossier of a closed case is kept; None: it is kept for ever."""
        years = self.years[decided_by]
        if not years and case.stage not in GRANTED:
            years = self.years["chairman"]
        # The date of a decision is typed in, so a wrong one must not shorten the period.
        closed_at = max(case.stage_since, case.decided_at or case.stage_since)
        closed_in = closed_at.astimezone(HANOI).year
        return date(closed_in + years, 12, 31) if years else None

    def archived_until(self, year: int) -> date:
        """By when the historical archive has what ended in a year and is kept for ever."""
        return date(year + self.until_archived, 12, 31)


@cache
def retention() -> Retention:
    """As ``retention.toml`` says; raises DataFileFault."""
    whole = Section.read(Path(__file__).with_suffix(".toml"))
    citation = read_citation(whole)
    whole.text("note")
    given, years = whole.section("years"), {}
    for authority in END_OF:
        value = given.value(authority, "a whole number from 0")
        if not isinstance(value, int) or value < 0:
            given.fault(authority, f"is {value!r}", "a whole number from 0")
        years[authority] = value
    given.finish()
    then = whole.section("handing_over")
    archived_by = read_citation(then)
    then.text("note")
    until_archived = then.count("to_own_archive") + then.count("to_historical_archive")
    then.finish()
    whole.finish()
    return Retention(years, citation, until_archived, archived_by)
