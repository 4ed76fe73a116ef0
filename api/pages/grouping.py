"""What is alike, gathered under one heading."""

from collections.abc import Callable, Iterable
from typing import TypeVar

ItemT = TypeVar("ItemT")
KeyT = TypeVar("KeyT")


def group_by(items: Iterable[ItemT], key: Callable[[ItemT], KeyT]) -> dict[KeyT, tuple[ItemT, ...]]:
    """Group items by their key, wherever they stand; the groups come in the order of their first."""
    groups: dict[KeyT, list[ItemT]] = {}
    for one in items:
        groups.setdefault(key(one), []).append(one)
    return {same: tuple(group) for same, group in groups.items()}
