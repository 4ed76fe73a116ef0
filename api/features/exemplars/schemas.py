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
    *("e-3f9a1c07d2", "bac-kan", "so-noi-vu", NOMINATION.id, "ban-dan-toc"),
    ExemplarAward(
        award_id=NOMINATION.award_id,
        year=2023,
        honoured_name="Ban Dân tộc",
        names_a_person=False,
        decision_number="01/QĐ-UBND",
    ),
    *(ExemplarStage.ON_SHOW, AT, "Nhận hồ sơ tại chợ phiên", Sector.ADMINISTRATION),
    Method((Gain("Thời gian chờ", Decimal(15), Decimal(4), "ngày"),), (MethodStep("Xin lịch chợ", 7),)),
)
