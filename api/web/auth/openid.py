"""The OpenID Connect authorization-code flow. Imported lazily: its libraries take 0.3 s."""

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

from api.services.openid_providers import Attempt, Provider

log = logging.getLogger("suyton.sign_in")

PATIENCE_SECONDS = 10
LEEWAY_SECONDS = 60
"""Allowed clock skew."""
SIGNED_BY = ["RS256", "PS256", "ES256"]


class ProviderRefused(Exception):
    """The provider failed to identify the user, or its response is invalid. Logs the cause."""

    def __init__(self, provider: str, fault: Exception) -> None:
        # Log only the type: the message may contain the client secret.
        kind = getattr(fault, "error", "") or type(fault).__name__
        log.warning("sign_in.provider", extra={"provider": provider, "fault": kind})
        super().__init__()


def begin(provider: Provider, back: str, next_path: str, *, ties: bool) -> tuple[str, Attempt]:
    """Return the authorization URL and the attempt's state; or raise ProviderRefused."""
    attempt = Attempt(provider.id, "", secrets.token_urlsafe(32), secrets.token_urlsafe(48), next_path, ties)
    try:
        url, state = _session(provider, back).create_authorization_url(
            _endpoints(provider.issuer)["authorization_endpoint"], nonce=attempt.nonce, code_verifier=attempt.verifier
        )
    except (requests.RequestException, KeyError, ValueError) as error:
        raise ProviderRefused(provider.id, error) from error
    return url, replace(attempt, state=state)


def claims_of(provider: Provider, redirect_uri: str, sent: str, attempt: Attempt) -> Mapping[str, Any]:
    """Exchange the code in the callback URL ``sent`` for the user's validated claims.

    Raises:
        ProviderRefused: the request failed, or the token is expired or for another sign-in or
            client.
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
        endpoints = _endpoints(provider.issuer)
        token = _session(provider, redirect_uri, state=attempt.state).fetch_token(
            endpoints["token_endpoint"],
            authorization_response=sent,
            code_verifier=attempt.verifier,
            timeout=PATIENCE_SECONDS,
        )
        keys = [one for one in _ask_address(endpoints["jwks_uri"])["keys"] if _is_supported_key(one)]
        claims = jwt.decode(token["id_token"], KeySet.import_key_set({"keys": keys}), algorithms=SIGNED_BY).claims
        rules.validate(claims)
        more: Mapping[str, Any] | None = {}
        if provider.lacking(claims) and "userinfo_endpoint" in endpoints:
            more = _fetch_userinfo(provider, endpoints["userinfo_endpoint"], token, claims)
    except (requests.RequestException, AuthlibBaseError, JoseError, KeyError, ValueError) as error:
        raise ProviderRefused(provider.id, error) from error
    claims = {**(more or {}), **claims}
    if lacking := provider.lacking(claims):
        log.warning("sign_in.claims_absent", extra={"provider": provider.id, "claims": sorted(lacking)})
    return claims if more is None else provider.fill_empty(claims)


def _is_supported_key(key: Mapping[str, Any]) -> bool:
    """Return whether ``SIGNED_BY`` can use this key; others may be ignored (RFC 7517, 5)."""
    return key.get("kty") == "RSA" or key.get("crv") == "P-256"


def _fetch_userinfo(
    provider: Provider, url: str, token: Mapping[str, Any], claims: Mapping[str, Any]
) -> Mapping[str, Any] | None:
    """Fetch the UserInfo claims (OpenID Connect Core, 5.4); None if the request fails.

    Raises ValueError if they are about another user.
    """
    try:
        userinfo = _ask_address(url, {"Authorization": f"Bearer {token['access_token']}"})
    except (requests.RequestException, KeyError) as error:
        log.warning("sign_in.userinfo", extra={"provider": provider.id, "fault": type(error).__name__})
        return None
    if userinfo.get("sub") != claims["sub"]:
        raise ValueError("sub")
    return userinfo


def _endpoints(issuer: str) -> Mapping[str, Any]:
    found = _ask_address(f"{issuer.rstrip('/')}/.well-known/openid-configuration")
    if found.get("issuer") != issuer:
        raise ValueError(found.get("issuer"))
    return found


def _ask_address(url: str, headers: Mapping[str, str] | None = None) -> Mapping[str, Any]:
    response = requests.get(url, headers=headers, timeout=PATIENCE_SECONDS)
    response.raise_for_status()
    found: Mapping[str, Any] = response.json()
    return found


def _session(provider: Provider, redirect_uri: str, state: str | None = None) -> OAuth2Session:
    return OAuth2Session(
        provider.client_id,
        provider.client_secret,
        scope=provider.scope,
        redirect_uri=redirect_uri,
        state=state,
        code_challenge_method="S256",
    )
