"""The example of the statistics for OpenAPI."""

from api.schemas.examples import AT
from suyton.adapters.features.reports.store import Figures, Honoured, Month, OpenCases, Pace, Working
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.rules.terms import CommendationKind, SubjectKind

STATISTICS = Figures(
    year=2023,
    honoured=(
        Honoured("vhxh", "ban-dan-toc", "provincial_emulation_flag", CommendationKind.MERIT, SubjectKind.COLLECTIVE, 1),
    ),
    years={2023: 1},
    open=(OpenCases(NominationStage.IN_APPRAISAL, 3, 1, 0, AT),),
    late=(Month(AT.date().replace(day=1), 1),),
    pace=Pace(1, {NominationStage.IN_APPRAISAL: 8.5}),
    working=(Working(2023, 12, 7),),
)
