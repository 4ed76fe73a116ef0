"""The recovery of the artefact and the prize after an award is cancelled."""

from dataclasses import dataclass
from datetime import datetime

from suyton.domain.nomination.outcomes.codes import CancellationGround


@dataclass(frozen=True)
class Recovery:
    """The recovery of artefact and money after a cancellation (Law 06/2022/QH15 Art. 93)."""

    cancelled_by: str
    """The number of the cancelling decision."""
    ground: CancellationGround
    """The legal reason for the cancellation."""
    artefact_returned: bool = False
    money_returned_vnd: int = 0
    recorded_at: datetime | None = None
    money_due_vnd: int | None = None
    """The prize that was granted; None in older cases, which did not store it."""
    decision_id: str = ""
    """The id of the cancelling decision; empty in older recoveries."""

    @property
    def money_left_vnd(self) -> int | None:
        """The money still to be recovered; None if the prize is unknown."""
        due_vnd = self.money_due_vnd
        return None if due_vnd is None else max(0, due_vnd - self.money_returned_vnd)

    @property
    def is_whole(self) -> bool:
        """Whether the artefact and all the money have been returned."""
        return self.artefact_returned and not self.money_left_vnd
