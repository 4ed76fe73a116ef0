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

from suyton.adapters.documents.laid_files import no_mirrored_folder
from suyton.domain.errors import KeyMissing, TokenAbsent, WrongSecret
from suyton.domain.units.own_papers import signature_picture_path

_WRONG_PIN = (
    exceptions.PinIncorrect,
    exceptions.PinInvalid,
    exceptions.PinLenRange,
    exceptions.PinLocked,
    exceptions.PinExpired,
    exceptions.UserPinNotInitialized,
)

_modules: dict[str, threading.Lock] = defaultdict(threading.Lock)
"""One lock per module.

A PKCS#11 login applies to the whole process, so a concurrent second session would accept any PIN.
"""


@dataclass(frozen=True)
class TokenKey:
    """A key's location: the PKCS#11 module's path and the labels of token, key and certificate."""

    module: str
    token: str
    key: str
    certificate: str


@contextmanager
def open_token_key(location: TokenKey, holder: str, pin: str) -> Iterator[Signer]:
    """Open a session with the token and yield a signer for the key.

    Raises:
        WrongSecret: the PIN is wrong or locked.
        TokenAbsent: the module, token or key is unavailable, now or while signing.
    """
    with _modules[location.module]:
        try:
            with _token(location).open(user_pin=pin) as session:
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
        except _WRONG_PIN:
            raise WrongSecret(holder=holder) from None
        except exceptions.PKCS11Error:
            raise TokenAbsent(token=location.token) from None


def _token(location: TokenKey) -> pkcs11.Token:
    """Find the token in the current slots. Raises TokenAbsent."""
    try:
        library = pkcs11.lib(location.module)
        # A module may cache its slots. Reinitialize it to find a token plugged in later.
        library.reinitialize()
        return library.get_token(token_label=location.token)
    except (exceptions.PKCS11Error, RuntimeError, OSError):
        raise TokenAbsent(token=location.token) from None


_HOLDER = re.compile(r"[\w][\w:.-]*")


class KeyRing:
    """Looks up signing keys and signature images by holder.

    Without a folder there are no keys, and users sign externally and upload the result. Uploaded
    images, in the folder that ``laid`` returns, take precedence over those in ``folder``.
    """

    def __init__(self, folder: Path | None, laid: Callable[[], Path | None] = no_mirrored_folder) -> None:
        self._folder = folder
        self._laid = laid

    @contextmanager
    def open(self, holder: str, secret: str) -> Iterator[Signer]:
        """Unlock the holder's key for the duration of the ``with`` block.

        Raises KeyMissing, WrongSecret, TokenAbsent.
        """
        location = self._locate_key(holder)
        if isinstance(location, TokenKey):
            with open_token_key(location, holder, secret) as key:
                yield key
            return
        try:
            held = load_pkcs12_key(location.read_bytes(), secret)
        except OSError:
            raise KeyMissing(holder=holder) from None
        except ValueError:
            raise WrongSecret(holder=holder) from None
        yield held

    def picture(self, holder: str) -> Path | None:
        """Return the path of the holder's signature or seal image, if there is one."""
        uploads_dir = self._laid()
        paths = (uploads_dir and uploads_dir / signature_picture_path(holder), self._file(holder, "png"))
        return next((one for one in paths if one and one.is_file()), None)

    def has(self, holder: str) -> bool:
        """Return whether a key is configured for the holder, without trying to open it."""
        return any((path := self._file(holder, ending)) is not None and path.is_file() for ending in ("p12", "toml"))

    def _locate_key(self, holder: str) -> Path | TokenKey:
        config_file, file = self._file(holder, "toml"), self._file(holder, "p12")
        if config_file is None or file is None:
            raise KeyMissing(holder=holder)
        if not config_file.is_file():
            return file
        try:
            config = tomllib.loads(config_file.read_text(encoding="utf-8"))
            if "file" in config:
                return config_file.parent / str(config["file"])
            key = config["key"]
            return TokenKey(config["module"], config["token"], key, config.get("certificate", key))
        except (KeyError, tomllib.TOMLDecodeError):
            raise KeyMissing(holder=holder) from None

    def _file(self, holder: str, ending: str) -> Path | None:
        if self._folder is None or not _HOLDER.fullmatch(holder):
            return None
        return self._folder / f"{holder.replace(':', '_')}.{ending}"


Key = EllipticCurvePrivateKey | RSAPrivateKey


class HeldKey(Signer):
    """Signs with a loaded key. pyHanko's ``SimpleSigner`` loads an RSA key twice per signature."""

    def __init__(self, key: Key, certificate: x509.Certificate, chain: Iterable[x509.Certificate]) -> None:
        self._key = key
        store = SimpleCertificateStore()
        store.register_multiple(chain)
        super().__init__(signing_cert=certificate, cert_registry=store)

    async def async_sign_raw(self, data: bytes, digest_algorithm: str, dry_run: bool = False) -> bytes:
        digest = get_pyca_cryptography_hash(digest_algorithm)
        if isinstance(self._key, RSAPrivateKey):
            return self._key.sign(data, PKCS1v15(), digest)
        return self._key.sign(data, ECDSA(digest))


def load_pkcs12_key(content: bytes, password: str) -> HeldKey:
    """Load the key from a PKCS#12 file.

    Raises:
        ValueError: the password is wrong, or the file has no RSA or elliptic-curve key.
    """
    key, certificate, others = pkcs12.load_key_and_certificates(content, password.encode())
    if certificate is None or not isinstance(key, EllipticCurvePrivateKey | RSAPrivateKey):
        raise ValueError("no key with its certificate")
    own, *chain = (x509.Certificate.load(one.public_bytes(Encoding.DER)) for one in (certificate, *others))
    return HeldKey(key, own, chain)
