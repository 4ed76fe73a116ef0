"""Tables for ballots and rolls. No column links a paper's row to a voter's row."""

from datetime import datetime

from sqlalchemy import ForeignKey, Index
from sqlalchemy.orm import Mapped, mapped_column, relationship

from suyton.adapters.persistence.tables.base import BIG_ID, Base, EnumText, StateRow, Structured, deferred_json_column
from suyton.domain.ballot.ballot import Ballot, BallotStage, Tally


class BallotRow(StateRow):
    __tablename__ = "ballots"
    __table_args__ = (Index(None, "owner"),)

    owner: Mapped[str]
    """The chain of the ballot's round or sitting."""
    opens_at: Mapped[datetime]
    closes_at: Mapped[datetime]
    stage: Mapped[BallotStage] = mapped_column(EnumText(BallotStage))
    tally: Mapped[Tally | None] = mapped_column(Structured(Tally))
    public_key: Mapped[str]
    """The hex key that encrypts ballot papers. The private key is not in the database."""
    paper_bytes: Mapped[int]
    """The length of every ballot paper before encryption."""
    state: Mapped[Ballot] = deferred_json_column(Ballot)
    """The ballot with the rules that it was opened under, which later rule packs do not change.

    The roll is stored in rows instead, since casting updates one voter.
    """
    roll: Mapped[list["RollRow"]] = relationship(
        order_by="RollRow.position", cascade="all, delete-orphan", lazy="select"
    )


class RollRow(Base):
    """A voter on a ballot's voter list, and whether they have voted. Their choices are never stored here."""

    __tablename__ = "ballot_roll"

    ballot_id: Mapped[str] = mapped_column(ForeignKey("ballots.id", ondelete="CASCADE"), primary_key=True)
    voter_id: Mapped[str] = mapped_column(primary_key=True)
    position: Mapped[int]
    name: Mapped[str]
    has_voted: Mapped[bool]


class BallotPaperRow(Base):
    """One encrypted paper, keyed by its SHA-256 hash, without a timestamp. Deleted at the count.

    On SQLite the table has no row ids, which would reveal the order of casting.
    """

    __tablename__ = "ballot_papers"
    __table_args__ = (Index(None, "ballot_id"), {"sqlite_with_rowid": False})

    id: Mapped[str] = mapped_column(primary_key=True)
    ballot_id: Mapped[str] = mapped_column(ForeignKey("ballots.id", ondelete="CASCADE"))
    ciphertext: Mapped[bytes] = mapped_column("sealed", key="ciphertext")


class CountRow(Base):
    """The published count of a ballot, as the exact text whose hash is in the audit log."""

    __tablename__ = "ballot_counts"

    ballot_id: Mapped[str] = mapped_column(ForeignKey("ballots.id", ondelete="CASCADE"), primary_key=True)
    text: Mapped[str] = mapped_column("published", key="text")


class TurnoutRow(Base):
    """The outbox of turnout updates that have yet to be signalled to a workflow."""

    __tablename__ = "turnout_outbox"

    id: Mapped[int] = mapped_column(BIG_ID, primary_key=True)
    workflow_id: Mapped[str]
    ballot_id: Mapped[str]
    vote_count: Mapped[int] = mapped_column("cast", key="vote_count")
    voter_count: Mapped[int] = mapped_column("roll", key="voter_count")
