"""The key store of the API process, which encrypts ballot papers but never decrypts them."""

from collections.abc import Sequence
from typing import NoReturn


class KeysOutOfReach(Exception):
    """A process without the key folder tried to use a ballot key. Only workers may."""


class NoKeys:
    """The ballot key store of a process that may hold no keys: every call raises KeysOutOfReach."""

    def make(self, ballot_id: str) -> bytes:
        _raise_keys_unavailable(ballot_id)

    def unseal(self, ballot_id: str, sealed: Sequence[bytes]) -> list[bytes]:
        _raise_keys_unavailable(ballot_id)

    def destroy(self, ballot_id: str) -> None:
        _raise_keys_unavailable(ballot_id)


def _raise_keys_unavailable(ballot_id: str) -> NoReturn:
    message = f"This process keeps no keys of ballots, so it can neither open nor count {ballot_id}."
    raise KeysOutOfReach(message)
