"""The ballot box beside the process, and the outbox by which workflows hear of turnout."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Protocol

from suyton.domain.authority import Actor
from suyton.domain.ballot.ballot import Ballot, BallotReceipt, Choice, Choices, Tally, Turnout
from suyton.domain.ballot.published import PublishedCount, PublishedPaper


@dataclass(frozen=True)
class OpenedBox:
    """A closed box at its count: the sums of the sealed papers, sorted, and the opened papers in
    an order drawn by lot. Nothing leads from the one to the other."""

    sealed: tuple[str, ...]
    papers: tuple[PublishedPaper, ...]


class BallotBox(Protocol):
    """The ballot box beside the process. Roll and papers are kept apart."""

    def open(self, ballot: Ballot, act_key: str, at: datetime) -> None:
        """Set up box and roll, and each voter's task; repeating changes nothing."""
        ...

    def extend(self, ballot_id: str, closes_at: datetime, act_key: str, at: datetime) -> None:
        """Move the closing; raises BallotClosed once the box is closed."""
        ...

    def change_roll(self, ballot: Ballot, act_key: str, at: datetime) -> None:
        """Have the open box take the papers of those on ``ballot``'s roll; repeating changes nothing.

        Raises:
            BallotClosed: it takes no more papers.
            AlreadyVoted: somebody who is to leave the roll has voted.
        """
        ...

    def call_off(self, ballot_id: str, act_key: str, at: datetime) -> None:
        """Do away with a box that was opened by mistake; repeating changes nothing.

        Raises ActedOnSince where a paper is in, or the box is closed.
        """
        ...

    def cast(
        self,
        ballot_id: str,
        actor: Actor,
        choices: Choices,
        key: str,
        at: datetime,
        rest: Choice | None = None,
    ) -> BallotReceipt:
        """One transaction: box open, voter on the roll and not voted, paper sealed and in, entry
        written, voter's task gone, turnout in the outbox. The same key returns the same receipt.

        Raises:
            Unknown, NotOnRoll, AlreadyVoted, BallotNotOpen, BallotClosed, PaperIncomplete,
            PaperForeign.
        """
        ...

    def close(self, ballot_id: str, act_key: str, at: datetime) -> Turnout:
        """Take no more papers; takes the same row lock as casting. Repeating returns the same."""
        ...

    def papers(self, ballot_id: str) -> OpenedBox:
        """Open the papers of a closed box.

        Raises:
            WrongStage: it is open still, or counted already, and its papers are gone.
            BallotKeyMissing, PaperUnreadable: they cannot be opened; nothing is given out.
        """
        ...

    def record_count(self, published: PublishedCount, act_key: str, at: datetime) -> None:
        """One transaction: the tally and what is published, their entry, and the sealed papers
        gone; repeating changes nothing."""
        ...

    def record_missed_quorum(self, tally: Tally, act_key: str, at: datetime) -> None:
        """Record the turnout of a closed box and destroy its papers unopened; idempotent."""
        ...

    def list_voters(self, ballot_id: str) -> tuple[str, ...]:
        """List who has cast a paper."""
        ...

    def tally(self, ballot_id: str) -> Tally | None:
        """The count, or None where it is not recorded."""
        ...

    def drop_key(self, ballot_id: str) -> None:
        """Destroy the key of a counted ballot; repeating changes nothing. Raises WrongStage
        before the count."""
        ...

    def void(self, ballot_id: str, act_key: str, at: datetime) -> Tally | None:
        """Empty a closed box whose papers cannot be opened, and destroy its key, should it turn
        up: nobody reads them any more. Repeating changes nothing; a box that was counted all the
        same keeps its count, which is returned."""
        ...

    def published(self, ballot_id: str) -> PublishedCount:
        """What is published of a counted ballot.

        Raises:
            WrongStage: it is not counted yet.
            Unknown: no such ballot, or one counted before papers were sealed.
        """
        ...

    def turnout(self, ballot_id: str) -> Turnout: ...


class BallotKeys(Protocol):
    """Keeps each ballot's secret key, outside the database. A secret never leaves it."""

    def make(self, ballot_id: str) -> bytes:
        """The ballot's public key (32 bytes); repeating, and racing, gives the same."""
        ...

    def unseal(self, ballot_id: str, sealed: Sequence[bytes]) -> list[bytes]:
        """What the sealed papers hold, in their order.

        Raises:
            BallotKeyMissing: the key is not kept here.
            PaperUnreadable: some of them do not open with it.
        """
        ...

    def destroy(self, ballot_id: str) -> None:
        """Overwrite the key and take it away; repeating changes nothing."""
        ...
