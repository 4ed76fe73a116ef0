"""What belongs to one person alone."""

from datetime import date, datetime

from sqlalchemy import Index, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from suyton.domain.letters import Rhythm
from suyton.domain.many import ManyActs
from suyton.persistence.tables.base import (
    BIG_ID,
    Base,
    EnumText,
    StateRow,
    Structured,
    kept_as_value,
)

LONG_AGO = "2026-01-01T00:00:00.000000+00:00"
"""When those chose their letters who did so before that was noted."""


class KeptLinkRow(Base):
    """A page that somebody wants to find again under a name of their own."""

    __tablename__ = "kept_links"
    __table_args__ = (UniqueConstraint("account_id", "address"),)

    id: Mapped[int] = mapped_column(BIG_ID, primary_key=True)
    account_id: Mapped[str]
    name: Mapped[str]
    address: Mapped[str]


class NoticesSeenRow(Base):
    """When somebody last looked at their notices."""

    __tablename__ = "notices_seen"

    account_id: Mapped[str] = mapped_column(primary_key=True)
    at: Mapped[datetime]


class MailWishRow(Base):
    """Who wants to be written to, and where."""

    __tablename__ = "mail_wishes"

    account_id: Mapped[str] = mapped_column(primary_key=True)
    address: Mapped[str]
    language: Mapped[str]
    waiting: Mapped[Rhythm] = mapped_column(EnumText(Rhythm), server_default="morning")
    due: Mapped[Rhythm] = mapped_column(EnumText(Rhythm), server_default="morning")
    news: Mapped[Rhythm] = mapped_column(EnumText(Rhythm), server_default="morning")
    chosen_at: Mapped[datetime] = mapped_column(server_default=LONG_AGO)


class LetterRow(Base):
    """What somebody was written, so that nothing is told twice."""

    __tablename__ = "letters"

    account_id: Mapped[str] = mapped_column(primary_key=True)
    sent_at: Mapped[datetime] = mapped_column(primary_key=True)
    day: Mapped[date]
    subject: Mapped[str]
    text: Mapped[str]
    refusal: Mapped[str]
    rhythm: Mapped[Rhythm] = mapped_column(EnumText(Rhythm), server_default="morning")
    reported: Mapped[tuple[str, ...] | None] = mapped_column(Structured(tuple[str, ...]))


class RecordReaderRow(Base):
    """Somebody outside a unit read on a day of a measure against it or one of its people."""

    __tablename__ = "record_readers"

    subject_id: Mapped[str] = mapped_column(primary_key=True)
    account_id: Mapped[str] = mapped_column(primary_key=True)
    day: Mapped[date] = mapped_column(primary_key=True)


class ManyActsRow(StateRow):
    """One act on many cases, and what came of each."""

    __tablename__ = "many_acts"
    __table_args__ = (Index(None, "account_id"),)

    account_id: Mapped[str]
    state: Mapped[ManyActs] = kept_as_value(ManyActs)
