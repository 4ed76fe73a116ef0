"""AES-256-GCM with the keys of the key file, for whatever only the province's processes may read.

Source: NIST SP 800-38D.
"""

import base64
import os

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import AESGCM

from suyton.payloads.keys import PayloadKeys

NONCE_BYTES = 12
"""Random for each text: one key may close 2**32 of them (SP 800-38D, 8.3)."""


class PayloadUnreadable(Exception):
    """Something cannot be read without a key or rules that are gone, or it was changed since."""


class Cipher:
    """Closes with the first key of the file; opens with whichever is named."""

    def __init__(self, keys: PayloadKeys) -> None:
        self.current = keys.current[0]
        self._ciphers = {key_id: AESGCM(key) for key_id, key in keys.keys.items()}

    def close(self, text: bytes) -> bytes:
        """Bound to the id of the key in use, :attr:`current`."""
        nonce = os.urandom(NONCE_BYTES)
        return nonce + self._ciphers[self.current].encrypt(nonce, text, self.current.encode())

    def open(self, key_id: str, closed: bytes) -> bytes:
        """Raises PayloadUnreadable."""
        cipher = self._ciphers.get(key_id)
        if cipher is None:
            raise PayloadUnreadable(
                f"Something was closed with the key {key_id}, which is not in the key file; put it "
                "back (see docs/operations.md)."
            )
        nonce, text = closed[:NONCE_BYTES], closed[NONCE_BYTES:]
        try:
            return cipher.decrypt(nonce, text, key_id.encode())
        except InvalidTag as fault:
            raise PayloadUnreadable("Something was changed after it was closed.") from fault


class Secrets:
    """Small secrets that the register keeps, each as ``id base64``. Without keys, and from before
    there were any, they are kept as they are."""

    def __init__(self, keys: PayloadKeys | None = None) -> None:
        self._cipher = Cipher(keys) if keys else None

    def close(self, secret: str) -> str:
        if self._cipher is None:
            return secret
        closed = base64.b64encode(self._cipher.close(secret.encode())).decode()
        return f"{self._cipher.current} {closed}"

    def open(self, kept: str) -> str:
        """Raises PayloadUnreadable."""
        key_id, _, closed = kept.partition(" ")
        if not closed:
            return kept
        if self._cipher is None:
            raise PayloadUnreadable("SUYTON_PAYLOAD_KEYS_FILE is not set; a secret needs its key.")
        return self._cipher.open(key_id, base64.b64decode(closed)).decode()

    def is_closed(self, kept: str) -> bool:
        """Whether the key in use closed it; else it is to be closed anew, so that a key can go."""
        return self._cipher is None or kept.startswith(f"{self._cipher.current} ")
