"""The contents of a ballot box, and the protocol for its encryption keys."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Protocol

from suyton.domain.ballot.published_count import PublishedBallotPaper


@dataclass(frozen=True)
class OpenedBox:
    """The contents of a closed ballot box, with nothing to link a hash to a paper.

    `sealed` holds the sorted hashes of the encrypted papers, and `papers` the decrypted papers in
    random order.
    """

    sealed: tuple[str, ...]
    papers: tuple[PublishedBallotPaper, ...]


class BallotKeys(Protocol):
    """Stores each ballot's private key outside the database and never discloses it."""

    def make(self, ballot_id: str) -> bytes:
        """Create a key pair and return the 32-byte public key; idempotent, even concurrently."""
        ...

    def unseal(self, ballot_id: str, sealed: Sequence[bytes]) -> list[bytes]:
        """Decrypt the papers, keeping their order. Raise BallotKeyMissing or PaperUnreadable."""
        ...

    def destroy(self, ballot_id: str) -> None:
        """Overwrite and delete the key; idempotent."""
        ...
