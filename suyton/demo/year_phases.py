"""The phases of a province's year, in order."""

from enum import StrEnum


class Phase(StrEnum):
    PROPOSALS = "proposals"
    VOTING = "voting"
    APPRAISAL = "appraisal"
    COUNCIL = "council"
    SIGNING = "signing"
    CLOSING = "closing"
