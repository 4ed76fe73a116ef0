"""A warning in an answer of the API."""

from dataclasses import dataclass


@dataclass(frozen=True)
class WarningShown:
    """Something that the caller should know."""

    code: str
    """Names the warning; it is stable, so programs can rely on it. A later release may add codes."""
    text: str
    """The warning in the caller's language."""
