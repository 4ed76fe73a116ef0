"""AES-256-GCM encryption of payloads and stored secrets, with the keys of the key file.

Source: NIST SP 800-38D.
"""

import base64
import os

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import AESGCM

from suyton.adapters.payloads.keys import PayloadKeys

NONCE_BYTES = 12
"""Nonces are random, so one key may encrypt 2**32 messages (SP 800-38D, 8.3)."""


class PayloadUnreadable(Exception):
    """Data cannot be read: its key or its rules are missing, or it was tampered with."""


class Cipher:
    """Encrypts with the first key of the key file, and decrypts with any of them."""

    def __init__(self, keys: PayloadKeys) -> None:
        self.current = keys.current[0]
        self._ciphers = {key_id: AESGCM(key) for key_id, key in keys.keys.items()}

    def encrypt(self, text: bytes) -> bytes:
        """Encrypt with AES-GCM under the current key, whose id is the associated data."""
        nonce = os.urandom(NONCE_BYTES)
        return nonce + self._ciphers[self.current].encrypt(nonce, text, self.current.encode())

    def decrypt(self, key_id: str, closed: bytes) -> bytes:
        """Decrypt with the given key; raise PayloadUnreadable if it is missing or the data altered."""
        cipher = self._ciphers.get(key_id)
        if cipher is None:
            raise PayloadUnreadable(
                f"Data was encrypted with the key {key_id}, which is not in the key file; put it "
                "back (see docs/operations.md)."
            )
        nonce, ciphertext = closed[:NONCE_BYTES], closed[NONCE_BYTES:]
        try:
            return cipher.decrypt(nonce, ciphertext, key_id.encode())
        except InvalidTag as error:
            raise PayloadUnreadable("Data was changed after it was encrypted.") from error


class Secrets:
    """Encrypts small secrets for the database, each as `key-id base64`.

    Without keys, secrets are stored as plain text; those stored that way stay readable.
    """

    def __init__(self, keys: PayloadKeys | None = None) -> None:
        self._cipher = Cipher(keys) if keys else None

    def encrypt(self, secret: str) -> str:
        if self._cipher is None:
            return secret
        encrypted = base64.b64encode(self._cipher.encrypt(secret.encode())).decode()
        return f"{self._cipher.current} {encrypted}"

    def decrypt(self, kept: str) -> str:
        """Decrypt a stored secret, or return a plain one as it is; raises PayloadUnreadable."""
        key_id, _, encrypted = kept.partition(" ")
        if not encrypted:
            return kept
        if self._cipher is None:
            raise PayloadUnreadable("SUYTON_PAYLOAD_KEYS_FILE is not set; a secret needs its key.")
        return self._cipher.decrypt(key_id, base64.b64decode(encrypted)).decode()

    def uses_current_key(self, kept: str) -> bool:
        """Return False if the secret must be re-encrypted with the current key, for key rotation."""
        return self._cipher is None or kept.startswith(f"{self._cipher.current} ")
