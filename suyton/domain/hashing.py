"""The SHA-256 hash of a text, and ids that are shortened with it."""

from hashlib import sha256

MAX_TEMPORAL_ID_BYTES = 255
"""Temporal's tables in PostgreSQL hold no longer workflow id, and its one limit applies to update ids too."""


def hash_text(text: str) -> str:
    return sha256(text.encode()).hexdigest()


def shorten_id(id_: str, max_bytes: int) -> str:
    """Return an id that fits as it is, and otherwise its beginning with a hash of the whole."""
    if len(id_.encode()) <= max_bytes:
        return id_
    digest = f"-{hash_text(id_)[:16]}"
    return id_.encode()[: max_bytes - len(digest)].decode(errors="ignore") + digest
