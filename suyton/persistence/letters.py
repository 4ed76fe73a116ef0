"""Who wants to be written to, and what they were written."""

from dataclasses import dataclass
from datetime import UTC, date, datetime, timedelta

from sqlalchemy import delete, or_, select

from suyton.domain.letters import LetterTopic, MailWish, Rhythm
from suyton.persistence.mapping import from_row, to_row
from suyton.persistence.tables.bodies import AccountRow
from suyton.persistence.tables.personal import LetterRow, MailWishRow
from suyton.persistence.transactions import Queries

KEPT = timedelta(days=30)


@dataclass(frozen=True)
class Letter:
    """What somebody was written."""

    account_id: str
    day: date
    subject: str
    text: str
    sent_at: datetime
    rhythm: Rhythm
    refusal: str = ""
    """Why their mailbox did not take it."""
    reported: tuple[str, ...] | None = None
    """The ids of all tasks and notices that it names or counts; None in a letter of an older version."""

    @property
    def is_put_off(self) -> bool:
        """Whether the mailbox may take it later (RFC 5321, 4.2.1)."""
        return self.refusal.startswith("4")


class Letters(Queries):
    """Keeps the letters to each person, and which they want. Nobody else reads them."""

    def wish(self, account_id: str) -> MailWish | None:
        """Return which letters the person wants. None where they want none."""
        with self._transactions.read() as session:
            row = session.get(MailWishRow, account_id)
            return from_row(row, MailWish) if row else None

    def choose(self, wish: MailWish) -> None:
        """Write there from now on; nowhere, where the address is empty."""
        with self._transactions.write() as session:
            if wish.address:
                session.merge(to_row(wish, MailWishRow))
            else:
                of_theirs = MailWishRow.account_id == wish.account_id
                session.execute(delete(MailWishRow).where(of_theirs))

    def wanted(self, rhythm: Rhythm) -> tuple[MailWish, ...]:
        """Everyone who wants letters in this rhythm."""
        columns = (getattr(MailWishRow, one.value) for one in LetterTopic)
        found = (
            select(MailWishRow)
            .join(AccountRow, AccountRow.id == MailWishRow.account_id)
            .where(AccountRow.open_at(datetime.now(UTC)), or_(*(one == rhythm for one in columns)))
            .order_by(MailWishRow.account_id)
        )
        return self._list_as(MailWish, found)

    def written(self, account_id: str) -> tuple[Letter, ...]:
        """List the letters that went out to this person in the last weeks, the latest first."""
        theirs = select(LetterRow).where(LetterRow.account_id == account_id)
        return self._list_as(Letter, theirs.order_by(LetterRow.sent_at.desc()))

    def put_off(self, day: date) -> tuple[tuple[Letter, MailWish], ...]:
        """List the letters of this day that are to be tried again, each with where it goes now."""
        found = (
            select(LetterRow, MailWishRow)
            .join(MailWishRow, MailWishRow.account_id == LetterRow.account_id)
            .join(AccountRow, AccountRow.id == LetterRow.account_id)
            .where(AccountRow.open_at(datetime.now(UTC)))
            .where(LetterRow.day == day, LetterRow.refusal.startswith("4"))
            .order_by(LetterRow.sent_at)
        )
        return tuple(
            (from_row(one, Letter), from_row(wish, MailWish))
            for one, wish in self._list_rows(found)
        )

    def note(self, letter: Letter) -> None:
        """Keep a letter that went out. The person's older ones go after a month."""
        old = (LetterRow.account_id == letter.account_id, LetterRow.day < letter.day - KEPT)
        with self._transactions.write() as session:
            session.merge(to_row(letter, LetterRow))
            session.execute(delete(LetterRow).where(*old))
