"""Loads signing keys from a folder, as PKCS#12 files or from PKCS#11 tokens.

A holder such as ``chu-tich`` or ``seal:bac-kan`` (``seal_bac-kan`` in file names) can have:
    ``HOLDER.p12``: a password-protected PKCS#12 file.
    ``HOLDER.toml``: a key on a token, given by ``module``, ``token``, ``key`` and, if its label
        differs, ``certificate``; or ``file``, the path of a PKCS#12 file elsewhere.
    ``HOLDER.png``: a transparent image of the signature or seal.

Passwords and PINs are never stored, logged or included in an exception.
"""

import re
import threading
import tomllib
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

import pkcs11
from asn1crypto import x509
from cryptography.hazmat.primitives.asymmetric.ec import ECDSA, EllipticCurvePrivateKey
from cryptography.hazmat.primitives.asymmetric.padding import PKCS1v15
from cryptography.hazmat.primitives.asymmetric.rsa import RSAPrivateKey
from cryptography.hazmat.primitives.serialization import Encoding, pkcs12
from pkcs11 import exceptions
from pyhanko.sign import Signer
from pyhanko.sign.pkcs11 import PKCS11Signer
from pyhanko_certvalidator.registry import SimpleCertificateStore
from pyhanko_certvalidator.util import get_pyca_cryptography_hash

from suyton.adapters.documents.mirrored_files import find_no_mirrored_folder
from suyton.adapters.documents.signing.key_files import build_holder_path
from suyton.domain.errors import KeyMissing, StoreUnavailable, TokenAbsent, WrongSecret
from suyton.domain.units.document_settings import signature_picture_path

_WRONG_PIN_ERRORS = (
    exceptions.PinIncorrect,
    exceptions.PinInvalid,
    exceptions.PinLenRange,
    exceptions.PinLocked,
    exceptions.PinExpired,
    exceptions.UserPinNotInitialized,
)

_UNUSABLE_IN_SECRET = re.compile(r"[\x00\ud800-\udfff]")
"""A NUL makes the PKCS#12 loader panic, and a lone surrogate cannot be encoded."""

_module_locks: dict[str, threading.Lock] = defaultdict(threading.Lock)
"""One lock per PKCS#11 module: a login is process-wide, so a concurrent session would accept any PIN."""


@dataclass(frozen=True)
class TokenKey:
    """A key's location: the PKCS#11 module's path and the labels of token, key and certificate."""

    module: str
    token: str
    key: str
    certificate: str


@contextmanager
def open_token_key(location: TokenKey, holder: str, pin: str) -> Iterator[Signer]:
    """Yield a signer. Raise WrongSecret for a wrong or locked PIN, TokenAbsent if module, token or key is lost."""
    with _module_locks[location.module]:
        try:
            with _get_pkcs11_token(location).open(user_pin=pin) as session:
                signer = PKCS11Signer(
                    session,
                    cert_label=location.certificate,
                    key_label=location.key,
                    other_certs_to_pull=None,
                    # Hash in this process: SoftHSM has no ECDSA with hashing, and tokens are slow.
                    use_raw_mechanism=True,
                )
                # Load the key and certificate now, to distinguish an empty token from a bad file.
                _ = signer.signing_cert
                yield signer
        except _WRONG_PIN_ERRORS:
            raise WrongSecret(holder=holder) from None
        except exceptions.PKCS11Error:
            raise TokenAbsent(token=location.token) from None


def _get_pkcs11_token(location: TokenKey) -> pkcs11.Token:
    try:
        library = pkcs11.lib(location.module)
        # A module may cache its slots. Reinitialize it to find a token plugged in later.
        library.reinitialize()
        return library.get_token(token_label=location.token)
    except (exceptions.PKCS11Error, RuntimeError, OSError):
        raise TokenAbsent(token=location.token) from None


class KeyRing:
    """Looks up signing keys and signature images by holder.

    Without a folder there are no keys, and users sign externally and upload the result. Uploaded images take precedence
    over those in ``folder``.
    """

    def __init__(
        self, folder: Path | None, find_mirrored_folder: Callable[[], Path | None] = find_no_mirrored_folder
    ) -> None:
        self._folder = folder
        self._find_mirrored_folder = find_mirrored_folder

    @contextmanager
    def unlock_key(self, holder: str, secret: str) -> Iterator[Signer]:
        """Unlock the holder's key for the ``with`` block. Raises KeyMissing, WrongSecret, TokenAbsent, StoreUnavailable."""
        location = self._locate_key(holder)
        if _UNUSABLE_IN_SECRET.search(secret):
            raise WrongSecret(holder=holder)

        if isinstance(location, TokenKey):
            with open_token_key(location, holder, secret) as key:
                yield key
            return

        try:
            loaded_key = load_pkcs12_key(location.read_bytes(), secret)
        except OSError:
            raise KeyMissing(holder=holder) from None
        except ValueError:
            raise WrongSecret(holder=holder) from None
        yield loaded_key

    def find_signature_image(self, holder: str) -> Path | None:
        uploads_dir = self._find_mirrored_folder()
        paths = (
            uploads_dir and uploads_dir / signature_picture_path(holder),
            build_holder_path(self._folder, holder, "png"),
        )
        return next((path for path in paths if path and path.is_file()), None)

    def _locate_key(self, holder: str) -> Path | TokenKey:
        config_file = build_holder_path(self._folder, holder, "toml")
        key_file = build_holder_path(self._folder, holder, "p12")
        if config_file is None or key_file is None:
            raise KeyMissing(holder=holder)
        if not key_file.parent.is_dir():
            raise StoreUnavailable(variant="signing_keys")
        if not config_file.is_file():
            return key_file

        try:
            config = tomllib.loads(config_file.read_text(encoding="utf-8"))
            if "file" in config:
                return config_file.parent / str(config["file"])
            key_label = config["key"]
            return TokenKey(config["module"], config["token"], key_label, config.get("certificate", key_label))
        except (KeyError, tomllib.TOMLDecodeError):
            raise KeyMissing(holder=holder) from None


PrivateKey = EllipticCurvePrivateKey | RSAPrivateKey


class InMemorySigner(Signer):
    """Signs with a loaded key. pyHanko's ``SimpleSigner`` loads an RSA key twice per signature."""

    def __init__(self, key: PrivateKey, certificate: x509.Certificate, chain: Iterable[x509.Certificate]) -> None:
        self._key = key
        store = SimpleCertificateStore()
        store.register_multiple(chain)
        super().__init__(signing_cert=certificate, cert_registry=store)

    async def async_sign_raw(self, data: bytes, digest_algorithm: str, dry_run: bool = False) -> bytes:
        digest = get_pyca_cryptography_hash(digest_algorithm)
        if isinstance(self._key, RSAPrivateKey):
            return self._key.sign(data, PKCS1v15(), digest)
        return self._key.sign(data, ECDSA(digest))


def load_pkcs12_key(content: bytes, password: str) -> InMemorySigner:
    """Load the key; raise ValueError if the password is wrong or the file has no RSA or elliptic-curve key."""
    key, certificate, issuers = pkcs12.load_key_and_certificates(content, password.encode())
    if certificate is None or not isinstance(key, EllipticCurvePrivateKey | RSAPrivateKey):
        raise ValueError("no key with its certificate")

    chain = [x509.Certificate.load(link.public_bytes(Encoding.DER)) for link in (certificate, *issuers)]
    return InMemorySigner(key, chain[0], chain[1:])
