"""The name of an award's year on papers: a calendar year or a school year."""

from collections.abc import Sequence

from suyton.domain.nomination.state import Nomination
from suyton.domain.round.state import BlocRound


def format_year_span(case: Nomination | BlocRound, years_before: int = 0) -> str:
    """Return ``2026``, or ``2025-2026`` for a school year."""
    year = case.year - years_before
    return f"{year - 1}-{year}" if case.is_school_year else str(year)


def format_award_year(case: Nomination | BlocRound, years_before: int = 0) -> str:
    """Format the year to follow the word “năm”: ``2026``, or ``học 2025-2026`` for a school year.

    Provinces' own templates also put this text after “năm”.
    """
    span = format_year_span(case, years_before)
    return f"học {span}" if case.is_school_year else span


def format_shared_award_year(nominations: Sequence[Nomination]) -> str:
    """Format the first nomination's year, as a school year only if all are for school years."""
    first_nomination = nominations[0]
    return (
        format_award_year(first_nomination)
        if all(nomination.is_school_year for nomination in nominations)
        else str(first_nomination.year)
    )
