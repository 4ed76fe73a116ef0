"""Configuration of OpenID Connect providers for single sign-on.

VNeID, the National Public Service Portal and provincial staff directories all support it.
``SUYTON_SIGN_IN_PROVIDERS`` names the configuration file. A provider authenticates the user; the
province's administrator grants permissions.
"""

import json
from collections.abc import Iterable, Mapping
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

from suyton.adapters.toml_reader import Section


@dataclass(frozen=True)
class ClaimedOffice:
    """Grants an office while a claim contains ``value``. A withheld claim changes nothing."""

    claim: str
    value: str
    office: str

    def is_in(self, claims: Mapping[str, Any]) -> bool:
        """Return whether the claim contains the value."""
        values = claims.get(self.claim) or ()
        return self.value in ([values] if isinstance(values, str) else values)


@dataclass(frozen=True)
class Attempt:
    """A sign-in in progress, stored in the browser until the provider redirects back."""

    provider: str
    state: str
    nonce: str
    verifier: str
    next: str
    ties: bool = False
    """Whether a signed-in user is linking this provider to their account."""

    def __str__(self) -> str:
        return json.dumps(asdict(self))

    @classmethod
    def read(cls, text: str) -> "Attempt | None":
        """Parse a serialised attempt; return None if it is empty or malformed."""
        try:
            return cls(**json.loads(text))
        except (ValueError, TypeError):
            return None


@dataclass(frozen=True)
class Provider:
    """One provider's configuration."""

    id: str
    name: str
    issuer: str
    client_id: str
    client_secret: str
    scope: str
    login_claim: str
    """The claim that holds our login. If empty, users link their accounts themselves."""
    offices: tuple[ClaimedOffice, ...]

    def lacking(self, claims: Mapping[str, Any]) -> frozenset[str]:
        """Return the configured claims that the provider omitted."""
        expected = {self.login_claim, *(one.claim for one in self.offices)} - {""}
        return frozenset(one for one in expected if claims.get(one) is None)

    def fill_empty(self, claims: Mapping[str, Any]) -> Mapping[str, Any]:
        """Return the claims with an empty list for each role claim that is absent and not withheld.

        Keycloak leaves an empty claim out. Entra leaves out a long one, and says so in
        ``_claim_names`` (OpenID Connect Core, 5.6.2) or ``hasgroups``.
        """
        withheld = {*(claims.get("_claim_names") or ()), self.login_claim}
        if claims.get("hasgroups"):
            withheld.add("groups")
        return {**claims, **{name: [] for name in self.lacking(claims) - withheld}}


def read_providers(file: Path | None) -> Mapping[str, Provider]:
    """Read the sign-in providers from their file, by id. Raises DataFileFault."""
    if file is None:
        return {}
    whole = Section.read(file)
    found = {one.id: one for one in map(_provider, whole.sections("provider"))}
    whole.finish()
    return found


def _provider(section: Section) -> Provider:
    provider = Provider(
        id=section.text("id"),
        name=section.text("name"),
        issuer=section.text("issuer"),
        client_id=section.text("client_id"),
        client_secret=_secret(section),
        scope=section.text("scope", "openid profile"),
        login_claim=section.text("login_claim", ""),
        offices=tuple(_offices(section.sections("office") if section.has("office") else ())),
    )
    section.finish()
    return provider


def _secret(section: Section) -> str:
    file = Path(section.text("client_secret_file"))
    try:
        return file.read_text("utf-8").strip()
    except OSError:
        section.fault("client_secret_file", f"{file} cannot be read", "a readable file")


def _offices(sections: Iterable[Section]) -> Iterable[ClaimedOffice]:
    for one in sections:
        yield ClaimedOffice(one.text("claim"), one.text("value"), one.text("office"))
        one.finish()
