"""How far a province's year has come."""

from enum import StrEnum


class Phase(StrEnum):
    """The phases of a province's year, in order."""

    PROPOSALS = "proposals"
    VOTING = "voting"
    APPRAISAL = "appraisal"
    COUNCIL = "council"
    SIGNING = "signing"
    CLOSING = "closing"
