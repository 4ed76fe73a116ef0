"""Reads ``tests/slow.toml``, the list of tests that only ``make proof`` runs."""

import tomllib
from pathlib import Path

_LISTS = tomllib.loads((Path(__file__).parents[1] / "slow.toml").read_text("utf-8"))
LONGEST = tuple(_LISTS["longest"])
SLOW = (*LONGEST, *_LISTS["slow"])
KEPT = tuple(_LISTS["kept"])


def is_slow(test_id: str) -> bool:
    """Return whether the list leaves this test to ``make proof``."""
    return test_id.startswith(SLOW) and not test_id.startswith(KEPT)


def has_only_slow_tests(file: str) -> bool:
    return is_slow(file) and not any(entry.startswith(file) for entry in KEPT)
