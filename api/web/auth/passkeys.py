"""WebAuthn passkeys, required at sign-in and before acts that bind the province.

The ``webauthn`` library is imported lazily.
"""

import json
import logging
from datetime import datetime, timedelta
from urllib.parse import urlsplit

from api.errors import ApiFault
from api.web.container import Container
from suyton.adapters.persistence.accounts import Account
from suyton.adapters.persistence.callers import Identity
from suyton.adapters.persistence.credentials import sha256
from suyton.adapters.persistence.passkeys import Passkey
from suyton.domain.authority import Actor
from suyton.domain.units.centre import role_requires_passkey

PASSKEY_CHECK_LIFETIME = timedelta(minutes=30)
LOOPBACK = frozenset({"127.0.0.1", "::1"})

log = logging.getLogger("suyton.sign_in")


def needs_passkey_check(caller: Identity, now: datetime) -> bool:
    """Return whether the user must use, or first register, a passkey before a binding act.

    An API token has no session, so it never counts as confirmed.
    """
    if not caller.has_key:
        return role_requires_passkey(caller.actor, caller.provinces.values(), now)
    proved_at = caller.session.proved_at if caller.session else None
    return proved_at is None or now >= proved_at + PASSKEY_CHECK_LIFETIME


def lacks_required_passkey(container: Container, actor: Actor, now: datetime) -> bool:
    """Return whether one of the user's roles requires a passkey and they have none."""
    asks = role_requires_passkey(actor, container.records.provinces(), now)
    return asks and not container.database.passkeys.has(actor.account_id)


def _relying_party(container: Container) -> tuple[str, str]:
    """Return the WebAuthn relying party id and origin.

    Browsers reject IP addresses, so a loopback address becomes ``localhost``.
    """
    url = urlsplit(container.settings.public_url)
    host = "localhost" if url.hostname in LOOPBACK else url.hostname or ""
    return host, f"{url.scheme}://{host}" + (f":{url.port}" if url.port else "")


def address(container: Container) -> str:
    """Return the origin at which passkeys work, or "" if the host is an IP address."""
    host, origin = _relying_party(container)
    return "" if host.replace(".", "").isdigit() or ":" in host else origin


def registration_options(container: Container, secret: str, account: Account) -> str:
    """Return the JSON options with which the browser creates a passkey."""
    import webauthn
    from webauthn.helpers import structs

    known = [
        structs.PublicKeyCredentialDescriptor(id=_id(one)) for one in _keys(container, account)
    ]
    options = webauthn.generate_registration_options(
        rp_id=_relying_party(container)[0],
        rp_name="Suy Tôn",
        user_name=account.login,
        user_display_name=account.name,
        exclude_credentials=known,
    )
    return _write_options(container, secret, options)


def authentication_options(container: Container, secret: str, account: Account) -> str:
    """Return the JSON options with which the browser authenticates by passkey."""
    import webauthn
    from webauthn.helpers import structs

    known = [
        structs.PublicKeyCredentialDescriptor(id=_id(one)) for one in _keys(container, account)
    ]
    options = webauthn.generate_authentication_options(
        rp_id=_relying_party(container)[0], allow_credentials=known
    )
    return _write_options(container, secret, options)


def add(
    container: Container, secret: str, account: Account, name: str, credential: str, now: datetime
) -> None:
    """Verify and store a new passkey; raise ApiFault key_refused if it is invalid."""
    import webauthn
    from webauthn.helpers import bytes_to_base64url
    from webauthn.helpers.exceptions import WebAuthnException

    host, origin = _relying_party(container)
    try:
        made = webauthn.verify_registration_response(
            credential=credential,
            expected_challenge=_challenge(container, secret),
            expected_rp_id=host,
            expected_origin=origin,
        )
    except (WebAuthnException, ValueError) as error:
        raise _refuse_key(account, error) from error
    id_ = bytes_to_base64url(made.credential_id)
    key = Passkey(id_, account.id, name, made.credential_public_key, made.sign_count, now)
    container.database.passkeys.add(key, sha256(secret))
    container.database.passkeys.prove(sha256(secret), key, made.sign_count, now)


def prove(
    container: Container, secret: str, account: Account, credential: str, now: datetime
) -> None:
    """Verify a passkey assertion and mark the session as confirmed.

    Raises ApiFault key_refused, also for a cloned key if the device has a signature counter.
    Devices that sync their keys have none.
    """
    import webauthn
    from webauthn.helpers.exceptions import WebAuthnException

    host, origin = _relying_party(container)
    try:
        credential_id = json.loads(credential)["id"]
        key = next(one for one in _keys(container, account) if one.id == credential_id)
        found = webauthn.verify_authentication_response(
            credential=credential,
            expected_challenge=_challenge(container, secret),
            expected_rp_id=host,
            expected_origin=origin,
            credential_public_key=key.public_key,
            credential_current_sign_count=key.sign_count,
        )
    except (WebAuthnException, ValueError, KeyError, TypeError, StopIteration) as error:
        raise _refuse_key(account, error) from error
    container.database.passkeys.prove(sha256(secret), key, found.new_sign_count, now)


def _keys(container: Container, account: Account) -> tuple[Passkey, ...]:
    return container.database.passkeys.of(account.id)


def _id(key: Passkey) -> bytes:
    from webauthn import base64url_to_bytes

    return base64url_to_bytes(key.id)


def _write_options(container: Container, secret: str, options: "object") -> str:
    """Serialise the options to JSON, and store their single-use challenge."""
    from webauthn import options_to_json

    text = options_to_json(options)  # type: ignore[arg-type]
    container.database.passkeys.ask(sha256(secret), json.loads(text)["challenge"])
    return text


def _challenge(container: Container, secret: str) -> bytes:
    from webauthn import base64url_to_bytes

    challenge = container.database.passkeys.asked(sha256(secret))
    if not challenge:
        raise ValueError("nothing was asked")
    return base64url_to_bytes(challenge)


def _refuse_key(account: Account, fault: Exception) -> ApiFault:
    log.warning("sign_in.key", extra={"account": account.id, "fault": type(fault).__name__})
    return ApiFault("key_refused")
