"""Protocols for the ballot box and its encryption keys, which live outside the workflows."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Protocol

from suyton.domain.ballot.ballot import Ballot, BallotReceipt, Choice, Choices, Tally, Turnout
from suyton.domain.ballot.published_count import PublishedBallotPaper, PublishedCount
from suyton.domain.ballot.vote_progress import BoxStatus, OwnerState
from suyton.domain.roles_and_permissions import Actor


@dataclass(frozen=True)
class OpenedBox:
    """The contents of a closed ballot box, with nothing to link a hash to a paper.

    `sealed` holds the sorted hashes of the encrypted papers, and `papers` the decrypted papers in
    random order.
    """

    sealed: tuple[str, ...]
    papers: tuple[PublishedBallotPaper, ...]


class BallotBox(Protocol):
    """Stores votes outside the workflow, with the voter roll separate from the papers."""

    def open(self, ballot: Ballot, act_key: str, at: datetime) -> None:
        """Create the box, the voter roll and each voter's task; idempotent."""
        ...

    def extend(self, ballot_id: str, closes_at: datetime, act_key: str, at: datetime) -> None:
        """Move the closing time; raise `BallotClosed` if the box is closed."""
        ...

    def change_roll(self, ballot: Ballot, act_key: str, at: datetime) -> None:
        """Replace the voter roll; idempotent. Raise BallotClosed, or AlreadyVoted if a removed voter has voted."""
        ...

    def call_off(self, ballot_id: str, act_key: str, at: datetime) -> None:
        """Cancel the ballot; idempotent. Raise `ActedOnSince` if a vote was cast or the box is closed."""
        ...

    def cast(
        self, ballot_id: str, actor: Actor, choices: Choices, key: str, at: datetime, rest: Choice | None = None
    ) -> BallotReceipt:
        """Cast a vote in one transaction; the same key returns the same receipt.

        Checks that the box is open and the voter is on the roll and has not voted. Then stores the
        encrypted paper, writes the audit entry, removes the voter's task and puts the turnout in
        the outbox.

        Raises:
            Unknown, NotOnRoll, AlreadyVoted, BallotNotOpen, BallotClosed, PaperIncomplete,
                BallotPaperHasUnknownNames.
        """
        ...

    def close(self, ballot_id: str, act_key: str, at: datetime) -> Turnout:
        """Close the box under the same row lock as `cast`; idempotent."""
        ...

    def papers(self, ballot_id: str) -> OpenedBox:
        """Decrypt the papers of a closed box.

        Raises:
            WrongStage: the box is still open, or was counted and its papers deleted.
            BallotKeyMissing, PaperUnreadable: decryption failed; no paper is returned.
        """
        ...

    def record_count(self, published: PublishedCount, act_key: str, at: datetime) -> None:
        """Store the count and its audit entry and delete the encrypted papers, in one idempotent transaction."""
        ...

    def record_missed_quorum(self, tally: Tally, act_key: str, at: datetime) -> None:
        """Record the turnout of a closed box and destroy its papers unopened; idempotent."""
        ...

    def drop_absorbed_voters(self, at: datetime) -> None:
        """Remove from all open ballots the merged units whose successor would vote twice. `cast` does this too."""
        ...

    def list_voters(self, ballot_id: str) -> tuple[str, ...]:
        """List who has voted, not everyone on the roll."""
        ...

    def tally(self, ballot_id: str) -> Tally | None:
        """Return the count, or None if it is not recorded."""
        ...

    def drop_key(self, ballot_id: str) -> None:
        """Destroy the ballot's key; idempotent. Raise `WrongStage` if the ballot is not counted yet."""
        ...

    def void(self, ballot_id: str, act_key: str, at: datetime) -> Tally | None:
        """Empty a closed box whose papers cannot be decrypted; idempotent.

        The box's key is destroyed if it is found, so that nobody can read the papers later. If the box was already
        counted, its tally is kept and returned.
        """
        ...

    def published(self, ballot_id: str) -> PublishedCount:
        """Return the published count; raise WrongStage before the count.

        Raise Unknown if there is no such ballot, or it was counted before papers were encrypted.
        """
        ...

    def turnout(self, ballot_id: str) -> Turnout: ...

    def check_owner(self, owner: OwnerState, at: datetime) -> None:
        """Raise StaleRevision if the round or sitting differs from the database, or has an unprocessed message."""
        ...

    def is_slate_settled(self, owner_chain: str) -> bool:
        """Return whether every candidate's nomination has joined the ballot, or has replied that it cannot join."""
        ...

    def list_uncounted(self, owner_chain: str) -> tuple[str, ...]:
        """List the ids of a round's or sitting's boxes that are open or closed, but neither counted nor void."""
        ...

    def is_key_gone(self, ballot_id: str) -> bool:
        """Return whether the key that opens this box no longer exists."""
        ...

    def read_status(self, owner_chain: str, ballot_id: str, at: datetime) -> BoxStatus: ...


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
