"""Finds the year for which blocs are being planned."""

from collections.abc import Iterable, Sequence

from suyton.adapters.persistence.case_queries import CaseQueries
from suyton.domain.round.bloc_round import build_round_id


def find_year_to_plan(queries: CaseQueries, bloc_ids: Iterable[str], years: Sequence[int]) -> int:
    """Return the first working year in which no bloc has a round, or else the last one."""
    ids = (build_round_id(bloc, year) for bloc in bloc_ids for year in years)
    begun = {one.year for one in queries.find_rounds_by_id(ids).values()}
    return next((one for one in years if one not in begun), years[-1])
