"""The SHA-256 hash of a text."""

from hashlib import sha256


def hash_text(text: str) -> str:
    return sha256(text.encode()).hexdigest()
