"""Users' e-mail preferences, and the e-mails that were sent to them."""

from dataclasses import dataclass
from datetime import UTC, date, datetime, timedelta

from sqlalchemy import delete, or_, select

from suyton.adapters.persistence.mapping import from_row, to_row
from suyton.adapters.persistence.tables.bodies import AccountRow
from suyton.adapters.persistence.tables.personal import EmailPreferenceRow, SentEmailRow
from suyton.adapters.persistence.transactions import Queries
from suyton.domain.letters import LetterTopic, MailWish, Rhythm

KEPT = timedelta(days=30)


@dataclass(frozen=True)
class Letter:
    """An e-mail that was sent to a user."""

    account_id: str
    day: date
    subject: str
    text: str
    sent_at: datetime
    rhythm: Rhythm
    refusal: str = ""
    """The SMTP error, if the mail server rejected it."""
    reported: tuple[str, ...] | None = None
    """The ids of all tasks and notices that it names or counts; None if an older version sent it.
    """

    @property
    def is_put_off(self) -> bool:
        """Whether the rejection is temporary, so that it can be retried (RFC 5321, 4.2.1)."""
        return self.refusal.startswith("4")


class EmailStore(Queries):
    """Stores each user's e-mail preferences and sent e-mails, which only that user can read."""

    def wish(self, account_id: str) -> MailWish | None:
        """Return the user's e-mail preferences, or None if they want no e-mail."""
        with self._transactions.read() as session:
            row = session.get(EmailPreferenceRow, account_id)
            return from_row(row, MailWish) if row else None

    def choose(self, wish: MailWish) -> None:
        """Save a user's e-mail preferences, or delete them if the address is empty."""
        with self._transactions.write() as session:
            if wish.address:
                session.merge(to_row(wish, EmailPreferenceRow))
            else:
                of_theirs = EmailPreferenceRow.account_id == wish.account_id
                session.execute(delete(EmailPreferenceRow).where(of_theirs))

    def wanted(self, rhythm: Rhythm) -> tuple[MailWish, ...]:
        """List the preferences of all open accounts that want some topic at this frequency."""
        columns = (getattr(EmailPreferenceRow, one.value) for one in LetterTopic)
        found = (
            select(EmailPreferenceRow)
            .join(AccountRow, AccountRow.id == EmailPreferenceRow.account_id)
            .where(AccountRow.open_at(datetime.now(UTC)), or_(*(one == rhythm for one in columns)))
            .order_by(EmailPreferenceRow.account_id)
        )
        return self._list_as(MailWish, found)

    def written(self, account_id: str) -> tuple[Letter, ...]:
        """List the stored e-mails to this user, latest first."""
        theirs = select(SentEmailRow).where(SentEmailRow.account_id == account_id)
        return self._list_as(Letter, theirs.order_by(SentEmailRow.sent_at.desc()))

    def put_off(self, day: date) -> tuple[tuple[Letter, MailWish], ...]:
        """List the day's e-mails that are to be retried, each with the user's current preferences."""
        found = (
            select(SentEmailRow, EmailPreferenceRow)
            .join(EmailPreferenceRow, EmailPreferenceRow.account_id == SentEmailRow.account_id)
            .join(AccountRow, AccountRow.id == SentEmailRow.account_id)
            .where(AccountRow.open_at(datetime.now(UTC)))
            .where(SentEmailRow.day == day, SentEmailRow.refusal.startswith("4"))
            .order_by(SentEmailRow.sent_at)
        )
        return tuple((from_row(one, Letter), from_row(wish, MailWish)) for one, wish in self._list_rows(found))

    def note(self, letter: Letter) -> None:
        """Record a sent e-mail, and delete that user's e-mails older than a month."""
        old = (SentEmailRow.account_id == letter.account_id, SentEmailRow.day < letter.day - KEPT)
        with self._transactions.write() as session:
            session.merge(to_row(letter, SentEmailRow))
            session.execute(delete(SentEmailRow).where(*old))
