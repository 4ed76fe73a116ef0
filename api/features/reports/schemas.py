"""The example of the statistics for OpenAPI."""

from api.schemas.examples import AT
from suyton.adapters.features.reports.store import Figures, Honoured, Month, OpenCases, Pace, Working
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.rules.award_rules import CommendationKind, SubjectKind

STATISTICS = Figures(
    year=2023,
    honoured=(
        Honoured(
            bloc_id="vhxh",
            unit_id="ban-dan-toc",
            award_id="provincial_emulation_flag",
            kind=CommendationKind.MERIT,
            subject_kind=SubjectKind.COLLECTIVE,
            cases=1,
        ),
    ),
    years={2023: 1},
    open=(OpenCases(stage=NominationStage.IN_APPRAISAL, under_a_month=3, under_three=1, longer=0, oldest=AT),),
    late=(Month(AT.date().replace(day=1), 1),),
    pace=Pace(1, {NominationStage.IN_APPRAISAL: 8.5}),
    working=(Working(2023, 12, 7),),
)
