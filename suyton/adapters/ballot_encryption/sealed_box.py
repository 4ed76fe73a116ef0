"""Public-key encryption with libsodium's sealed boxes (X25519, XSalsa20-Poly1305)."""

import hashlib
from dataclasses import dataclass

from nacl.exceptions import CryptoError
from nacl.public import PrivateKey, PublicKey, SealedBox


@dataclass(frozen=True)
class KeyPair:
    """A ballot's key pair: ``public`` encrypts and ``secret`` decrypts. 32 bytes each."""

    public: bytes
    secret: bytes

    def __repr__(self) -> str:
        return f"KeyPair(public={self.public.hex()})"


def generate_key_pair() -> KeyPair:
    return _build_key_pair(PrivateKey.generate())


def derive_key_pair(secret: bytes) -> KeyPair:
    """Derive the key pair from a stored secret. Raises ValueError unless it has 32 bytes."""
    try:
        return _build_key_pair(PrivateKey(secret))
    except CryptoError as error:
        raise ValueError(str(error)) from error


def encrypt_ballot_paper(public_key: bytes, content: bytes) -> bytes:
    """Encrypt the content. The ciphertext is 48 bytes longer and differs on each call."""
    return SealedBox(PublicKey(public_key)).encrypt(content)


def decrypt_ballot_paper(key: KeyPair, ciphertext: bytes) -> bytes:
    """Decrypt a ciphertext. Raises ValueError if that fails with this key."""
    try:
        return SealedBox(PrivateKey(key.secret)).decrypt(ciphertext)
    except CryptoError as error:
        raise ValueError("a sealed paper does not open with this key") from error


def hash_encrypted_ballot_paper(ciphertext: bytes) -> str:
    """Return the hex SHA-256 by which a voter finds their encrypted ballot paper in the published list."""
    return hashlib.sha256(ciphertext).hexdigest()


def _build_key_pair(key: PrivateKey) -> KeyPair:
    return KeyPair(bytes(key.public_key), bytes(key))
