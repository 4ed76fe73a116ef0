"""The table of exemplary models."""

from sqlalchemy.orm import Mapped, mapped_column

from suyton.adapters.persistence.tables.base import EnumText, StateRow, deferred_json_column
from suyton.domain.features.exemplars.model import Exemplar, ExemplarStage


class ExemplarRow(StateRow):
    __tablename__ = "exemplars"

    province_id: Mapped[str]
    stage: Mapped[ExemplarStage] = mapped_column(EnumText(ExemplarStage))
    state: Mapped[Exemplar] = deferred_json_column(Exemplar)


IS_EXEMPLAR_FORGOTTEN = ExemplarRow.stage == ExemplarStage.FORGOTTEN
