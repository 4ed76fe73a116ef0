"""AES-256-GCM (NIST SP 800-38D) encryption of payloads and stored secrets, with the keys of the key file."""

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
        self.current_key_id, _ = keys.current
        self._ciphers_by_key_id = {key_id: AESGCM(key) for key_id, key in keys.keys.items()}

    def encrypt(self, plaintext: bytes) -> bytes:
        """Encrypt with AES-GCM under the current key, whose id is the associated data."""
        nonce = os.urandom(NONCE_BYTES)
        return nonce + self._ciphers_by_key_id[self.current_key_id].encrypt(
            nonce, plaintext, self.current_key_id.encode()
        )

    def decrypt(self, key_id: str, nonce_and_ciphertext: bytes) -> bytes:
        """Decrypt with the named key; raise PayloadUnreadable if it is missing or the data was altered."""
        cipher = self._ciphers_by_key_id.get(key_id)
        if cipher is None:
            raise PayloadUnreadable(
                f"Data was encrypted with the key {key_id}, which is not in the key file; put it "
                "back (see docs/operations.md)."
            )

        nonce = nonce_and_ciphertext[:NONCE_BYTES]
        ciphertext = nonce_and_ciphertext[NONCE_BYTES:]
        try:
            return cipher.decrypt(nonce, ciphertext, key_id.encode())
        except InvalidTag as error:
            raise PayloadUnreadable("Data was changed after it was encrypted.") from error


class Secrets:
    """Encrypts and decrypts secrets stored in the database; without a key file they are stored unencrypted."""

    def __init__(self, keys: PayloadKeys | None = None) -> None:
        self._cipher = Cipher(keys) if keys else None

    def encrypt(self, secret: str) -> str:
        if self._cipher is None:
            return secret
        ciphertext = base64.b64encode(self._cipher.encrypt(secret.encode())).decode()
        return f"{self._cipher.current_key_id} {ciphertext}"

    def decrypt(self, stored_secret: str) -> str:
        """Decrypt a stored secret, or return a plain one as it is; raises PayloadUnreadable."""
        key_id, _, ciphertext = stored_secret.partition(" ")
        if not ciphertext:
            return stored_secret
        if self._cipher is None:
            raise PayloadUnreadable("SUYTON_PAYLOAD_KEYS_FILE is not set; a secret needs its key.")
        return self._cipher.decrypt(key_id, base64.b64decode(ciphertext)).decode()

    def uses_current_key(self, stored_secret: str) -> bool:
        """Return whether the secret needs no re-encryption after a key rotation; True without keys."""
        return self._cipher is None or stored_secret.startswith(f"{self._cipher.current_key_id} ")
