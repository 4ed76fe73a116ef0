"""The SHA-256 hash of a text, and ids that are shortened with it."""

from hashlib import sha256

MAX_TEMPORAL_ID_BYTES = 255
"""Temporal's tables in PostgreSQL hold no longer workflow id, and its one limit applies to update ids too."""


def hash_text(text: str) -> str:
    return sha256(text.encode()).hexdigest()


def shorten_id(id_: str, max_bytes: int) -> str:
    """Return the id unchanged if it fits in ``max_bytes``; otherwise truncate it and append a hash of the full id."""
    if len(id_.encode()) <= max_bytes:
        return id_
    digest = f"-{hash_text(id_)[:16]}"
    return id_.encode()[: max_bytes - len(digest)].decode(errors="ignore") + digest
