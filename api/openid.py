"""The authorization-code flow of OpenID Connect. Imported where somebody signs in by it: its
libraries take a third of a second."""

import logging
import secrets
from collections.abc import Mapping
from dataclasses import replace
from typing import Any

import requests
from authlib.common.errors import AuthlibBaseError
from authlib.integrations.requests_client import OAuth2Session
from joserfc import jwt
from joserfc.errors import JoseError
from joserfc.jwk import KeySet

from api.providers import Attempt, Provider

log = logging.getLogger("suyton.sign_in")

PATIENCE_SECONDS = 10
LEEWAY_SECONDS = 60
"""So far two clocks may differ."""
SIGNED_BY = ["RS256", "PS256", "ES256"]


class ProviderRefused(Exception):
    """The provider did not say who it is, or what it said does not hold. The log tells why."""

    def __init__(self, provider: str, fault: Exception) -> None:
        # Its kind alone: what it says may repeat the secret that was sent.
        kind = getattr(fault, "error", "") or type(fault).__name__
        log.warning("sign_in.provider", extra={"provider": provider, "fault": kind})
        super().__init__()


def begin(provider: Provider, back: str, where: str, *, ties: bool) -> tuple[str, Attempt]:
    """The address at which the person signs in there; raises ProviderRefused."""
    attempt = Attempt(
        provider.id, "", secrets.token_urlsafe(32), secrets.token_urlsafe(48), where, ties
    )
    try:
        address, state = _session(provider, back).create_authorization_url(
            _endpoints(provider.issuer)["authorization_endpoint"],
            nonce=attempt.nonce,
            code_verifier=attempt.verifier,
        )
    except (requests.RequestException, KeyError, ValueError) as fault:
        raise ProviderRefused(provider.id, fault) from fault
    return address, replace(attempt, state=state)


def claims_of(provider: Provider, back: str, sent: str, attempt: Attempt) -> Mapping[str, Any]:
    """Return what the provider says of whoever came back with the address ``sent``.

    Raises:
        ProviderRefused: the answer is for another sign-in, another service, or too old.
    """
    rules = jwt.JWTClaimsRegistry(
        leeway=LEEWAY_SECONDS,
        iss={"essential": True, "value": provider.issuer},
        aud={"essential": True, "value": provider.client_id},
        exp={"essential": True},
        azp={"value": provider.client_id},
        nonce={"essential": True, "value": attempt.nonce},
        sub={"essential": True},
    )
    try:
        there = _endpoints(provider.issuer)
        token = _session(provider, back, state=attempt.state).fetch_token(
            there["token_endpoint"],
            authorization_response=sent,
            code_verifier=attempt.verifier,
            timeout=PATIENCE_SECONDS,
        )
        keys = [one for one in _ask_address(there["jwks_uri"])["keys"] if _is_ours(one)]
        claims = jwt.decode(
            token["id_token"], KeySet.import_key_set({"keys": keys}), algorithms=SIGNED_BY
        ).claims
        rules.validate(claims)
        more: Mapping[str, Any] | None = {}
        if provider.lacking(claims) and "userinfo_endpoint" in there:
            more = _of_person(provider, there["userinfo_endpoint"], token, claims)
    except (requests.RequestException, AuthlibBaseError, JoseError, KeyError, ValueError) as fault:
        raise ProviderRefused(provider.id, fault) from fault
    claims = {**(more or {}), **claims}
    if lacking := provider.lacking(claims):
        log.warning(
            "sign_in.claims_absent", extra={"provider": provider.id, "claims": sorted(lacking)}
        )
    return claims if more is None else provider.fill_empty(claims)


def _is_ours(key: Mapping[str, Any]) -> bool:
    """Whether ``SIGNED_BY`` may name this key; others need not be understood (RFC 7517, 5)."""
    return key.get("kty") == "RSA" or key.get("crv") == "P-256"


def _of_person(
    provider: Provider, address: str, token: Mapping[str, Any], claims: Mapping[str, Any]
) -> Mapping[str, Any] | None:
    """Ask for what the token leaves out (OpenID Connect Core, 5.4). None without an answer;
    raises ValueError where it is of somebody else."""
    try:
        said = _ask_address(address, {"Authorization": f"Bearer {token['access_token']}"})
    except (requests.RequestException, KeyError) as fault:
        log.warning(
            "sign_in.userinfo", extra={"provider": provider.id, "fault": type(fault).__name__}
        )
        return None
    if said.get("sub") != claims["sub"]:
        raise ValueError("sub")
    return said


def _endpoints(issuer: str) -> Mapping[str, Any]:
    found = _ask_address(f"{issuer.rstrip('/')}/.well-known/openid-configuration")
    if found.get("issuer") != issuer:
        raise ValueError(found.get("issuer"))
    return found


def _ask_address(address: str, headers: Mapping[str, str] | None = None) -> Mapping[str, Any]:
    answer = requests.get(address, headers=headers, timeout=PATIENCE_SECONDS)
    answer.raise_for_status()
    found: Mapping[str, Any] = answer.json()
    return found


def _session(provider: Provider, back: str, state: str | None = None) -> OAuth2Session:
    return OAuth2Session(
        provider.client_id,
        provider.client_secret,
        scope=provider.scope,
        redirect_uri=back,
        state=state,
        code_challenge_method="S256",
    )
