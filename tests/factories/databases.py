"""Test databases, with cheap password hashing and a fixed key for signing the audit log."""

from pathlib import Path

from argon2 import PasswordHasher

from suyton.adapters.ballot_encryption.key_folder import FolderKeys
from suyton.adapters.persistence.database import Database
from suyton.transparency.notes import LOG, SigningKey
from suyton.transparency.witnesses import LogKeys

QUICK_HASHER = PasswordHasher(time_cost=1, memory_cost=8, parallelism=1)
"""Production uses the cost that argon2 recommends."""

LOG_KEYS = LogKeys(SigningKey("thidua.example.vn/log", LOG, bytes(32)))


def open_test_database(home: Path, url: str = "") -> Database:
    """Connect to the database at ``url`` (default: SQLite in ``home``, with the ballot keys)."""
    return Database.connect(
        url or f"sqlite:///{home / 'suyton.db'}",
        hasher=QUICK_HASHER,
        ballot_keys=FolderKeys(home / "ballot-keys"),
        log_keys=LOG_KEYS,
    )
