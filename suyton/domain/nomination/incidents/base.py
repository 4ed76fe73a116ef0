"""What the repeatable items of a nomination have in common."""

from abc import ABC, abstractmethod
from collections.abc import Iterator
from datetime import datetime
from typing import NamedTuple, Self

from suyton.domain.nomination.procedure import (
    NominationAct,
    NominationStage,
)
from suyton.domain.roles_and_permissions import Role
from suyton.domain.rules.rulebook import Rulebook


class Duty(NamedTuple):
    """The act, role and period of a task. The nomination adds its own fields to make a full `Task`."""

    act: NominationAct
    role: Role
    since: datetime
    until: datetime | None = None
    """The deadline; None if there is none."""
    agency_id: str = ""


class Part(ABC):
    """Base class of a nomination's repeatable items, such as holds and consultations, with a history and tasks."""

    @abstractmethod
    def rewind(self, at: datetime) -> Self | None:
        """Return this item as it was at that time, or None if it did not exist yet."""

    def list_duties(self) -> Iterator[Duty]:
        """Yield this item's tasks. The nomination shows those whose act is allowed at its stage."""
        yield from ()

    def enter_stage(self, before: NominationStage, after: NominationStage, at: datetime, rulebook: Rulebook) -> Self:
        """Return this item after its nomination has changed its stage. By default, it stays as it is."""
        return self
