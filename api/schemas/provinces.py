"""Response models for a province's settings and its archive."""

from dataclasses import dataclass
from datetime import date, datetime

from suyton.domain.decision.signing_mode import SigningMode
from suyton.domain.units.document_settings import OwnOffice


@dataclass(frozen=True)
class OfficeShown:
    """The office details printed on papers ``today``, and the province's ``own`` settings."""

    today: OwnOffice
    own: OwnOffice


@dataclass(frozen=True)
class SigningShown:
    """How a province signs its decisions."""

    signing_mode: SigningMode
    chosen_at: datetime | None
    """Null while the province has not chosen; it then signs both ways."""
    has_own_key: bool
    """Whether the service holds the caller's signing key, so that a `secret` can open it."""
    reviewer_body_ids: tuple[str, ...] = ()
    """The bodies whose reviewers clear a new draft before its signer, in order."""


@dataclass(frozen=True)
class DossierShown:
    """A dossier that has not yet been handed over to the historical archive."""

    chain: str
    title: str
    since: date
    until: date
    lacks: list[str]
    """The required kinds of paper that it lacks."""
