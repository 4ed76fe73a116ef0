"""Registers in which a password costs nothing, and whose log is signed with a key that all know."""

from pathlib import Path

from argon2 import PasswordHasher

from suyton.adapters.ballot_encryption.key_folder import FolderKeys
from suyton.adapters.persistence.database import Database
from suyton.transparency.notes import LOG, SigningKey
from suyton.transparency.witnesses import LogKeys

QUICK_HASHER = PasswordHasher(time_cost=1, memory_cost=8, parallelism=1)
"""What a password costs in service is argon2's own recommendation."""

LOG_KEYS = LogKeys(SigningKey("thidua.example.vn/log", LOG, bytes(32)))


def open_register(home: Path, url: str = "") -> Database:
    """The register at ``url``, or else in ``home``, where the keys of its ballots lie."""
    return Database.connect(
        url or f"sqlite:///{home / 'suyton.db'}",
        hasher=QUICK_HASHER,
        ballot_keys=FolderKeys(home / "ballot-keys"),
        log_keys=LOG_KEYS,
    )
