"""What can happen to Temporal in a step."""

from dataclasses import dataclass
from enum import StrEnum

# The moves by which Temporal is damaged at rest, its data is copied, and the operator repairs.
DAMAGE = "damage"
BACK_UP = "back_up"
REPAIR = "repair"


class Harm(StrEnum):
    """A way in which the simulation damages Temporal."""

    LOSE = "Temporal loses its data"
    REWIND = "the older copy of Temporal is put back"
    TERMINATE = "a workflow is terminated"


@dataclass(frozen=True)
class Damage:
    """On a step with a request, it strikes while the signals of that act are under way."""

    harm: Harm
    chain: str = ""
    """The workflow to terminate, unless the sender of a held signal is terminated instead."""
    signals_sent: int = 0
    """So many signals of the act arrive. The others are held back."""
    is_repaired: bool = True
    """Whether repair runs at once. Otherwise people go on working until a later step repairs."""
    days_down: int = 0
    """How long the service is stopped, for damage at rest."""

    def __str__(self) -> str:
        parts = (self.harm, self.chain, self.days_down and f"down for {self.days_down} days")
        return ", ".join((*filter(None, parts), "repaired at once" if self.is_repaired else "not repaired yet"))
