"""Routes for the statistics behind the charts."""

from datetime import UTC, datetime

from api.routes.query_params import AsOf, CallerProvince, CallerVisibility
from api.schemas import examples
from api.schemas.fields import Year
from api.web.container import AppContainer
from api.web.exemplars import count_exemplars
from api.web.openapi import operation
from api.web.routing import json_router
from suyton.adapters.persistence.nomination_queries import NominationFilter
from suyton.adapters.persistence.statistics import Figures, Timeliness
from suyton.domain.calendar import end_of
from suyton.domain.exemplar.exemplar import ExemplarCounts
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.timeliness import KindTime, StageTime
from suyton.domain.rules.terms import CommendationKind

router = json_router("/statistics", tags=["statistics"])


@router.get("", **operation("Figures of what I may read", examples.STATISTICS))
def statistics(
    visibility: CallerVisibility,
    container: AppContainer,
    year: int = 0,
    bloc_id: str = "",
    unit_id: str = "",
    award_id: str = "",
    on: AsOf = None,
) -> Figures:
    """Get awards by type, open cases by age, late cases by month, and days at each stage.

    Without a year, awards are those of the latest year that has any.
    """
    query = NominationFilter(
        bloc_id=bloc_id, unit_id=unit_id, award_id=award_id, year=year, visible_to=visibility, on=on
    )
    return container.records.figures(query, end_of(on) if on else datetime.now(UTC))


_APPRAISED = StageTime(NominationStage.IN_APPRAISAL, 4, (20,), 12, 1)
_TIMED = Timeliness(2026, (KindTime(CommendationKind.SUDDEN, 12, 9, 41, (_APPRAISED,)),), ())


@router.get("/timeliness", **operation("From deed to award", _TIMED))
def timeliness(year: Year, visibility: CallerVisibility, container: AppContainer) -> Timeliness:
    """Compare the year's latest 100 awards of each type with their time limits.

    Also lists the open cases that have waited longest.
    """
    return container.records.timeliness(year, visibility, container.rulebooks.of)


_COUNTED = ExemplarCounts(2026, 6, 19, 11)


@router.get(
    "/exemplars", name="exemplar_counts", **operation("Exemplary models of a year", _COUNTED)
)
def count_models(
    year: Year, province_id: CallerProvince, container: AppContainer, on: AsOf = None
) -> ExemplarCounts:
    """Count the models that the caller's province published, and uptakes begun and completed."""
    return count_exemplars(container, province_id, year, on)
