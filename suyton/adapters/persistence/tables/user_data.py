"""Tables for per-user data: bookmarks, e-mails, reads of records and bulk acts."""

from datetime import date, datetime

from sqlalchemy import Index, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from suyton.adapters.persistence.tables.base import BIG_ID, Base, EnumText, StateRow, Structured, deferred_json_column
from suyton.domain.bulk_acts import BulkAct
from suyton.domain.email_preferences import EmailFrequency

DEFAULT_CHOSEN_AT = "2026-01-01T00:00:00.000000+00:00"
"""The default ``chosen_at`` of e-mail preferences that are older than that column."""


class BookmarkRow(Base):
    __tablename__ = "kept_links"
    __table_args__ = (UniqueConstraint("account_id", "address"),)

    id: Mapped[int] = mapped_column(BIG_ID, primary_key=True)
    account_id: Mapped[str]
    name: Mapped[str]
    address: Mapped[str]
    """The URL of the page."""


class NoticesSeenRow(Base):
    __tablename__ = "notices_seen"

    account_id: Mapped[str] = mapped_column(primary_key=True)
    at: Mapped[datetime]


class EmailPreferenceRow(Base):
    """A user's e-mail address, and how often each topic (``waiting``, ``due``, ``news``) is sent."""

    __tablename__ = "mail_wishes"

    account_id: Mapped[str] = mapped_column(primary_key=True)
    address: Mapped[str]
    language: Mapped[str]
    waiting: Mapped[EmailFrequency] = mapped_column(EnumText(EmailFrequency), server_default="morning")
    due: Mapped[EmailFrequency] = mapped_column(EnumText(EmailFrequency), server_default="morning")
    news: Mapped[EmailFrequency] = mapped_column(EnumText(EmailFrequency), server_default="morning")
    chosen_at: Mapped[datetime] = mapped_column(server_default=DEFAULT_CHOSEN_AT)


class SentEmailRow(Base):
    """An e-mail that was sent, stored so that nothing is reported twice."""

    __tablename__ = "letters"

    account_id: Mapped[str] = mapped_column(primary_key=True)
    sent_at: Mapped[datetime] = mapped_column(primary_key=True)
    day: Mapped[date]
    subject: Mapped[str]
    text: Mapped[str]
    refusal: Mapped[str]
    """The SMTP error, if the mail server rejected it."""
    frequency: Mapped[EmailFrequency] = mapped_column(
        "rhythm", EnumText(EmailFrequency), server_default="morning", key="frequency"
    )
    covered_ids: Mapped[tuple[str, ...] | None] = mapped_column(
        "reported", Structured(tuple[str, ...]), key="covered_ids"
    )
    """The ids of the tasks and notices that it covers; NULL if an older version sent it."""


class MailOutageRow(Base):
    """Exists while workers cannot use the mail server."""

    __tablename__ = "mail_outages"

    since: Mapped[datetime] = mapped_column(primary_key=True)
    reason: Mapped[str]


class DisciplineAccessLogRow(Base):
    """A day on which a user read a disciplinary measure of another unit or its people."""

    __tablename__ = "record_readers"

    subject_id: Mapped[str] = mapped_column(primary_key=True)
    """The id of the record."""
    account_id: Mapped[str] = mapped_column(primary_key=True)
    day: Mapped[date] = mapped_column(primary_key=True)


class BulkActRow(StateRow):
    __tablename__ = "many_acts"
    __table_args__ = (Index(None, "account_id"),)

    account_id: Mapped[str]
    state: Mapped[BulkAct] = deferred_json_column(BulkAct)
