"""Tables for per-user data: bookmarks, e-mails, reads of records and bulk acts."""

from datetime import date, datetime

from sqlalchemy import Index, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from suyton.adapters.persistence.tables.base import BIG_ID, Base, EnumText, StateRow, Structured, deferred_json_column
from suyton.domain.letters import Rhythm
from suyton.domain.many import ManyActs

LONG_AGO = "2026-01-01T00:00:00.000000+00:00"
"""The default ``chosen_at`` of e-mail preferences that are older than that column."""


class BookmarkRow(Base):
    """A user's named bookmark."""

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


class EmailPreferenceRow(Base):
    """A user's e-mail address and preferences."""

    __tablename__ = "mail_wishes"

    account_id: Mapped[str] = mapped_column(primary_key=True)
    address: Mapped[str]
    language: Mapped[str]
    waiting: Mapped[Rhythm] = mapped_column(EnumText(Rhythm), server_default="morning")
    due: Mapped[Rhythm] = mapped_column(EnumText(Rhythm), server_default="morning")
    news: Mapped[Rhythm] = mapped_column(EnumText(Rhythm), server_default="morning")
    chosen_at: Mapped[datetime] = mapped_column(server_default=LONG_AGO)


class SentEmailRow(Base):
    """An e-mail that was sent, stored so that nothing is reported twice."""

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
    """A day on which a user outside a unit read a disciplinary measure on it or its people."""

    __tablename__ = "record_readers"

    subject_id: Mapped[str] = mapped_column(primary_key=True)
    account_id: Mapped[str] = mapped_column(primary_key=True)
    day: Mapped[date] = mapped_column(primary_key=True)


class ManyActsRow(StateRow):
    """A bulk act on many cases, with the result for each."""

    __tablename__ = "many_acts"
    __table_args__ = (Index(None, "account_id"),)

    account_id: Mapped[str]
    state: Mapped[ManyActs] = deferred_json_column(ManyActs)
