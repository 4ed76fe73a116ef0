"""The default years: the year under review, and the year for which blocs are being planned."""

from collections.abc import Iterable, Sequence
from datetime import date

from suyton.adapters.persistence.case_queries import CaseQueries
from suyton.domain.round.state import build_round_id
from suyton.ports.repositories import RulesInForce


def get_year_under_review(rules: RulesInForce, today: date) -> int:
    """Return the first year that is still open for proposals; just after New Year, that is the previous year."""
    return rules.list_open_award_years(today)[0]


def find_year_to_plan(queries: CaseQueries, bloc_ids: Iterable[str], years: Sequence[int]) -> int:
    """Return the first working year in which no bloc has a round, or else the last one."""
    round_ids = (build_round_id(bloc_id, year) for bloc_id in bloc_ids for year in years)
    years_with_round = {round_.year for round_ in queries.find_rounds_by_id(round_ids).values()}
    return next((year for year in years if year not in years_with_round), years[-1])
