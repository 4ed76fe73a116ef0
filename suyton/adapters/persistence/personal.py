"""Per-user data: bookmarks, notices seen, reads of records, and bulk acts."""

from collections.abc import Collection
from dataclasses import dataclass
from datetime import date, datetime, timedelta

from sqlalchemy import delete, func, or_, select, update

from suyton.adapters.persistence.audit_log import insert_if_absent
from suyton.adapters.persistence.mapping import from_row
from suyton.adapters.persistence.tables.audit_log import EntryRow, NoticeRow
from suyton.adapters.persistence.tables.personal import (
    BookmarkRow,
    ManyActsRow,
    NoticesSeenRow,
    RecordReaderRow,
)
from suyton.adapters.persistence.tasks import addressed_to
from suyton.adapters.persistence.transactions import Queries, require_found
from suyton.domain.authority import Actor
from suyton.domain.errors import IdempotencyKeyReused
from suyton.domain.many import ManyActs

MOST_LINKS = 30
MOST_READERS = 50
"""How many readers of a record are listed."""
SHORT, MOST_REASONS, LOOKED_THROUGH = 60, 3, 1_000
"""Limits for suggesting earlier reasons: length, number offered, and latest acts searched."""
KEPT = timedelta(days=60)
"""How long the results of a bulk act are retained."""


@dataclass(frozen=True)
class Bookmark:
    """A bookmark of a page of this site, with the name that the user gave it."""

    id: int
    name: str
    address: str


@dataclass(frozen=True)
class Sidebar:
    """The per-user data in the sidebar of every page."""

    links: tuple[Bookmark, ...]
    """In the order in which they were saved."""
    unseen: int
    """How many notices came since the person last looked at them."""


class Personal(Queries):
    """Stores per-user data. A query for one account reveals nothing of another."""

    def beside(self, actor: Actor, at: datetime) -> Sidebar:
        """Read the user's bookmarks and count of unseen notices, in one transaction."""
        query = select(BookmarkRow).where(BookmarkRow.account_id == actor.account_id)
        seen_at = (
            select(NoticesSeenRow.at)
            .where(NoticesSeenRow.account_id == actor.account_id)
            .scalar_subquery()
        )
        unseen = select(func.count()).where(
            addressed_to(actor, at, NoticeRow), or_(seen_at.is_(None), NoticeRow.at > seen_at)
        )
        with self._transactions.read() as session:
            rows = session.scalars(query.order_by(BookmarkRow.id).limit(MOST_LINKS))
            links = tuple(from_row(row, Bookmark) for row in rows)
            return Sidebar(links, session.scalar(unseen) or 0)

    def reasons_given(self, account_id: str, tags: Collection[str]) -> tuple[str, ...]:
        """List the user's latest distinct short reasons for acts with these tags, newest first."""
        # Limit first, or all years would be read for a user who never gave a reason.
        latest = (
            select(EntryRow.at, EntryRow.tag, EntryRow.reason)
            .where(EntryRow.account_id == account_id)
            .order_by(EntryRow.at.desc())
            .limit(LOOKED_THROUGH)
            .subquery()
        )
        given = (
            select(latest.c.reason)
            .where(latest.c.tag.in_(tags), func.length(latest.c.reason).between(1, SHORT))
            .order_by(latest.c.at.desc())
        )
        return tuple(dict.fromkeys(self._list(given)))[:MOST_REASONS]

    def keep(self, account_id: str, name: str, address: str) -> bool:
        """Bookmark a page, or rename its bookmark. Return False if the limit is reached."""
        link = {"account_id": account_id, "address": address}
        renamed = update(BookmarkRow).filter_by(**link).values(name=name)
        others = select(func.count()).where(BookmarkRow.account_id == account_id)
        with self._transactions.write() as session:
            if session.execute(renamed.returning(BookmarkRow.id)).first():
                return True
            if (session.scalar(others) or 0) >= MOST_LINKS:
                return False
            insert_if_absent(session, BookmarkRow, **link, name=name)
            return True

    def drop(self, account_id: str, link_id: int) -> None:
        """Delete a bookmark. Idempotent."""
        conditions = (BookmarkRow.account_id == account_id, BookmarkRow.id == link_id)
        with self._transactions.write() as session:
            session.execute(delete(BookmarkRow).where(*conditions))

    # --- who read a disciplinary record -----------------------------------------------------------

    def note_reader(self, subject_id: str, account_id: str, day: date) -> None:
        """Record, once a day, that a user read the subject's disciplinary measures."""
        read = {"subject_id": subject_id, "account_id": account_id, "day": day}
        with self._transactions.read() as session:
            if session.get(RecordReaderRow, read):
                return
        with self._transactions.write() as session:
            insert_if_absent(session, RecordReaderRow, **read)

    def list_record_readers(self, subject_id: str) -> tuple[tuple[date, str], ...]:
        """List who read this subject's disciplinary measures, by day, latest first."""
        found = select(RecordReaderRow.day, RecordReaderRow.account_id)
        of_subject = found.where(RecordReaderRow.subject_id == subject_id)
        rows = self._list_rows(of_subject.order_by(RecordReaderRow.day.desc()).limit(MOST_READERS))
        return tuple((day, account_id) for day, account_id in rows)

    # --- notices ----------------------------------------------------------------------------------

    def seen_at(self, account_id: str) -> datetime | None:
        """Return when the user last looked at their notices."""
        return self._find(select(NoticesSeenRow.at).where(NoticesSeenRow.account_id == account_id))

    def mark_notices_seen(self, account_id: str, at: datetime) -> None:
        with self._transactions.write() as session:
            session.merge(NoticesSeenRow(account_id=account_id, at=at))

    # --- bulk acts --------------------------------------------------------------------------------

    def begin(self, many: ManyActs) -> bool:
        """Store a new bulk act. Return False if it was already begun.

        Expired bulk acts of all accounts are deleted, since they name people.

        Raises:
            IdempotencyKeyReused: another request has the same id.
        """
        beat_at = ManyActsRow.state["beat_at"].as_string()
        with self._transactions.write() as session:
            old = beat_at < (many.beat_at - KEPT).isoformat()
            session.execute(delete(ManyActsRow).where(old, ManyActsRow.id != many.id))
            columns = {"id": many.id, "account_id": many.account_id, "state": many}
            if insert_if_absent(session, ManyActsRow, **columns):
                return True
            stored = session.scalars(select(ManyActsRow.state).where(ManyActsRow.id == many.id))
            if not stored.one().is_same_request_as(many):
                raise IdempotencyKeyReused(key=many.id)
            return False

    def note(self, many: ManyActs) -> None:
        """Save the progress of a bulk act."""
        with self._transactions.write() as session:
            session.get_one(ManyActsRow, many.id).state = many

    def find_many_acts(self, account_id: str, many_id: str) -> ManyActs:
        """Return a bulk act. Raises Unknown, also if it belongs to another account."""
        conditions = (ManyActsRow.id == many_id, ManyActsRow.account_id == account_id)
        found = self._find(select(ManyActsRow.state).where(*conditions))
        return require_found(found, "many_acts", many_id)
