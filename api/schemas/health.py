"""Response models for the health probes."""

from dataclasses import dataclass

from suyton.version import VERSION


@dataclass(frozen=True)
class TroubleShown:
    """A failed health check, with a message that says whom it affects."""

    code: str
    said: str


@dataclass(frozen=True)
class Health:
    """The service's status: ``ok``, or ``degraded`` with a list of failed health checks."""

    status: str
    register: str = "ok"
    engine: str = "ok"
    troubles: tuple[TroubleShown, ...] = ()
    version: str = VERSION
    """The release of Suy Tôn that answered."""
