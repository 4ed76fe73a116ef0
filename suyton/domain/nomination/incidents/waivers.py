"""What lets a nomination go on although its dossier is late, or it exceeds an allowance."""

from dataclasses import dataclass
from datetime import datetime


@dataclass(frozen=True)
class Lateness:
    """A dossier's arrival after the cut-off. The role named by the rule pack may waive it."""

    last_day: datetime
    """The deadline for dossiers: the close of business on the last day."""
    received_at: datetime
    waived_by: str = ""
    """The name of the person who accepted the late dossier; empty until somebody has."""
    reason: str = ""


@dataclass(frozen=True)
class AllowanceReason:
    """Why a case may go over its allowances."""

    text: str
    """The reason."""
    given_by: str
    """The name of the person who gave it."""
    at: datetime
    """When it was given."""
    is_from_standing_body: bool = False
    """False if the proposing unit gave it."""
