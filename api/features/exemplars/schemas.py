"""The example of an exemplary model for OpenAPI."""

from decimal import Decimal

from api.schemas.examples import AT, NOMINATION
from suyton.domain.features.exemplars.model import (
    Exemplar,
    ExemplarAward,
    ExemplarStage,
    Gain,
    Method,
    MethodStep,
    Sector,
)

EXEMPLAR = Exemplar(
    id="e-3f9a1c07d2",
    province_id="bac-kan",
    standing_body_id="so-noi-vu",
    nomination_id=NOMINATION.id,
    unit_id="ban-dan-toc",
    award=ExemplarAward(
        award_id=NOMINATION.award_id,
        year=2023,
        honoured_name="Ban Dân tộc",
        names_a_person=False,
        decision_number="01/QĐ-UBND",
    ),
    stage=ExemplarStage.ON_SHOW,
    stage_since=AT,
    title="Nhận hồ sơ tại chợ phiên",
    sector=Sector.ADMINISTRATION,
    method=Method((Gain("Thời gian chờ", Decimal(15), Decimal(4), "ngày"),), (MethodStep("Xin lịch chợ", 7),)),
)
