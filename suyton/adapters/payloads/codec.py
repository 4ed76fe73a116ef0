"""Encrypt every Temporal payload: inputs, results, updates and failures.

Only the province's own processes can then read names, reasons and amounts. Workflow ids, types,
times and search attributes stay readable, because the server needs them.

Source: Temporal's payload codec contract.
"""

from collections.abc import Sequence
from dataclasses import replace

from temporalio.api.common.v1 import Payload
from temporalio.converter import DataConverter, DefaultFailureConverterWithEncodedAttributes, PayloadCodec

from suyton.adapters.payloads.cipher import Cipher
from suyton.adapters.payloads.keys import PayloadKeys

ENCODING = b"binary/encrypted"
KEY_ID = "encryption-key-id"


class AesGcmCodec(PayloadCodec):
    """Encrypts with the first key of the key file, and decrypts with the key that a payload names.

    Unencrypted payloads pass through, so that encryption can be turned on while cases are running.
    """

    def __init__(self, keys: PayloadKeys) -> None:
        self._cipher = Cipher(keys)
        self.key_ids = tuple(keys.keys)

    async def encode(self, payloads: Sequence[Payload]) -> list[Payload]:
        """Encrypt each payload, including its metadata."""
        return [self._encrypt_payload(payload) for payload in payloads]

    async def decode(self, payloads: Sequence[Payload]) -> list[Payload]:
        """Decrypt each payload; raises PayloadUnreadable."""
        return [self._decrypt_payload(payload) for payload in payloads]

    def _encrypt_payload(self, payload: Payload) -> Payload:
        key_id = self._cipher.current_key_id.encode("ascii")
        ciphertext = self._cipher.encrypt(payload.SerializeToString())
        return Payload(metadata={"encoding": ENCODING, KEY_ID: key_id}, data=ciphertext)

    def _decrypt_payload(self, payload: Payload) -> Payload:
        if payload.metadata.get("encoding") != ENCODING:
            return payload
        key_id = payload.metadata[KEY_ID].decode("ascii", "replace")
        return Payload.FromString(self._cipher.decrypt(key_id, payload.data))


def with_payload_encryption(converter: DataConverter, keys: PayloadKeys) -> DataConverter:
    """Return the converter with encryption of payloads and failure messages added."""
    return replace(
        converter, payload_codec=AesGcmCodec(keys), failure_converter_class=DefaultFailureConverterWithEncodedAttributes
    )
