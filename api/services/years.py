"""The one definition of "this year", for every form, list and request that leaves the year out."""

from datetime import date

from suyton.ports.repositories import RulesInForce


def get_year_under_review(rules: RulesInForce, today: date) -> int:
    """Return the first year that is still open for proposals; just after New Year, that is the previous year."""
    return rules.list_open_award_years(today)[0]
