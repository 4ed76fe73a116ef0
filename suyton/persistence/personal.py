"""What belongs to one person alone: kept links, notices seen, and acts on many cases at once."""

from collections.abc import Collection
from dataclasses import dataclass
from datetime import date, datetime, timedelta

from sqlalchemy import delete, func, or_, select, update

from suyton.domain.authority import Actor
from suyton.domain.errors import IdempotencyKeyReused
from suyton.domain.many import ManyActs
from suyton.persistence.book import insert_unless_there
from suyton.persistence.mapping import from_row
from suyton.persistence.register_queries import require_found
from suyton.persistence.tables.book import EntryRow, NoticeRow
from suyton.persistence.tables.personal import (
    KeptLinkRow,
    ManyActsRow,
    NoticesSeenRow,
    RecordReaderRow,
)
from suyton.persistence.tasks import addressed_to
from suyton.persistence.transactions import Queries

MOST_LINKS = 30
MOST_READERS = 50
"""So many are shown."""
SHORT, MOST_REASONS, LOOKED_THROUGH = 60, 3, 1_000
"""Reasons to choose from again: how many letters each may have, how many are offered, and among how
many of a person's latest acts they are looked for."""
KEPT = timedelta(days=60)
"""How long it can be read what came of acts on many cases."""


@dataclass(frozen=True)
class KeptLink:
    """A page of this site, under the name that its keeper gave it."""

    id: int
    name: str
    address: str


@dataclass(frozen=True)
class Sidebar:
    """What stands beside every page."""

    links: tuple[KeptLink, ...]
    """In the order in which they were kept."""
    unseen: int
    """How many notices came since the person last looked at them."""


class Personal(Queries):
    """Keeps links, notices and readers. Each question is asked for one account, and tells nothing
    of any other."""

    def beside(self, actor: Actor, at: datetime) -> Sidebar:
        """Read kept links and the count of new notices in one question, since every page asks
        it."""
        wanted = select(KeptLinkRow).where(KeptLinkRow.account_id == actor.account_id)
        seen_at = (
            select(NoticesSeenRow.at)
            .where(NoticesSeenRow.account_id == actor.account_id)
            .scalar_subquery()
        )
        unseen = select(func.count()).where(
            addressed_to(actor, at, NoticeRow), or_(seen_at.is_(None), NoticeRow.at > seen_at)
        )
        with self._transactions.read() as session:
            rows = session.scalars(wanted.order_by(KeptLinkRow.id).limit(MOST_LINKS))
            links = tuple(from_row(row, KeptLink) for row in rows)
            return Sidebar(links, session.scalar(unseen) or 0)

    def reasons_given(self, account_id: str, tags: Collection[str]) -> tuple[str, ...]:
        """The short reasons that a person gave last for such acts, each once and the newest first."""
        # Limited first: else all years are read for somebody who never gave one.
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
        """Keep a page; one that is kept already takes the new name. False where there are enough."""
        link = {"account_id": account_id, "address": address}
        renamed = update(KeptLinkRow).filter_by(**link).values(name=name)
        others = select(func.count()).where(KeptLinkRow.account_id == account_id)
        with self._transactions.write() as session:
            if session.execute(renamed.returning(KeptLinkRow.id)).first():
                return True
            if (session.scalar(others) or 0) >= MOST_LINKS:
                return False
            insert_unless_there(session, KeptLinkRow, **link, name=name)
            return True

    def drop(self, account_id: str, link_id: int) -> None:
        """Keep it no longer; dropping it twice changes nothing."""
        wanted = (KeptLinkRow.account_id == account_id, KeptLinkRow.id == link_id)
        with self._transactions.write() as session:
            session.execute(delete(KeptLinkRow).where(*wanted))

    # --- who reads of whom ------------------------------------------------------------------------

    def note_reader(self, subject_id: str, account_id: str, day: date) -> None:
        """Note that a person reads of the subject's disciplinary measures. Once a day is enough."""
        read = {"subject_id": subject_id, "account_id": account_id, "day": day}
        with self._transactions.read() as session:
            if session.get(RecordReaderRow, read):
                return
        with self._transactions.write() as session:
            insert_unless_there(session, RecordReaderRow, **read)

    def list_record_readers(self, subject_id: str) -> tuple[tuple[date, str], ...]:
        """List who read of this subject's disciplinary measures, by day, the latest first."""
        found = select(RecordReaderRow.day, RecordReaderRow.account_id)
        of_subject = found.where(RecordReaderRow.subject_id == subject_id)
        rows = self._list_rows(of_subject.order_by(RecordReaderRow.day.desc()).limit(MOST_READERS))
        return tuple((day, account_id) for day, account_id in rows)

    # --- notices ----------------------------------------------------------------------------------

    def seen_at(self, account_id: str) -> datetime | None:
        """When this person last looked at their notices."""
        return self._find(select(NoticesSeenRow.at).where(NoticesSeenRow.account_id == account_id))

    def mark_notices_seen(self, account_id: str, at: datetime) -> None:
        """Note that a person looks at their notices now."""
        with self._transactions.write() as session:
            session.merge(NoticesSeenRow(account_id=account_id, at=at))

    # --- acts on many cases -----------------------------------------------------------------------

    def begin(self, many: ManyActs) -> bool:
        """Keep what was asked for; False where it was begun before. What has grown old goes, whosever
        it is: it names people.

        Raises:
            IdempotencyKeyReused: another form has its id.
        """
        beat_at = ManyActsRow.state["beat_at"].as_string()
        with self._transactions.write() as session:
            old = beat_at < (many.beat_at - KEPT).isoformat()
            session.execute(delete(ManyActsRow).where(old, ManyActsRow.id != many.id))
            columns = {"id": many.id, "account_id": many.account_id, "state": many}
            if insert_unless_there(session, ManyActsRow, **columns):
                return True
            there = session.scalars(select(ManyActsRow.state).where(ManyActsRow.id == many.id))
            if not there.one().asks_the_same_as(many):
                raise IdempotencyKeyReused(key=many.id)
            return False

    def note(self, many: ManyActs) -> None:
        """How far they have come."""
        with self._transactions.write() as session:
            session.get_one(ManyActsRow, many.id).state = many

    def find_many_acts(self, account_id: str, many_id: str) -> ManyActs:
        """Raises Unknown, also for what somebody else asked for."""
        wanted = (ManyActsRow.id == many_id, ManyActsRow.account_id == account_id)
        found = self._find(select(ManyActsRow.state).where(*wanted))
        return require_found(found, "many_acts", many_id)
