"""The global order of the audit log: every entry has a position, without gaps.

An entry gets its position after its act has committed, so that acts do not wait for each other
(docs/why/audit-log-and-archive.md). A trigger queues each new entry in the act's own transaction,
so none is missed.

External systems see the same positions until the database is restored from a backup. Later entries
are then published above every position published before: see :class:`PublicPositions`.
"""

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Self, cast

from sqlalchemy import bindparam, func, select, update
from sqlalchemy.orm import InstrumentedAttribute, Session

from suyton.adapters.persistence.audit_log import chained_entry_from_row
from suyton.adapters.persistence.audit_queries import (
    HistoryFilter,
    audit_filter_conditions,
    entries_for_reader,
)
from suyton.adapters.persistence.nomination_queries import Visibility
from suyton.adapters.persistence.tables.audit_log import AuditPositionRow, EntryRow, RestoreRow
from suyton.adapters.persistence.transactions import Queries, require_found, take_advisory_lock
from suyton.domain.audit import PlacedEntry, SealedEntry
from suyton.domain.errors import Unknown
from suyton.domain.event import Event

_LOCK = 0x5375594F72646572
"""The advisory lock for assigning positions; any fixed number will do."""

AT_ONCE = 5_000

_PLACE = cast("InstrumentedAttribute[int]", AuditPositionRow.place)
"""The position column typed as non-null, for queries on entries that have one."""

LAST_POSITION = select(func.max(AuditPositionRow.place))
_GIVE = (
    update(AuditPositionRow)
    .where(AuditPositionRow.entry_id == bindparam("of_entry"))
    .values(place=bindparam("given"))
)
_AWAITED = (
    select(AuditPositionRow.entry_id)
    .where(AuditPositionRow.place.is_(None))
    .order_by(AuditPositionRow.entry_id)
    .limit(AT_ONCE)
)


PER_SECOND = 100
"""An upper bound on entries per second, to estimate the positions published since a backup."""


@dataclass(frozen=True)
class PublicPositions:
    """Maps internal positions to public ones, which skip ahead after each restore."""

    restores: tuple[tuple[int, int], ...]
    """For each restore, latest first: the last position before it, and the offset after it."""

    @classmethod
    def read(cls, session: Session) -> Self:
        rows = select(RestoreRow.place, RestoreRow.skipped).order_by(RestoreRow.place.desc())
        return cls(tuple((place, skipped) for place, skipped in session.execute(rows)))

    def told(self, place: int) -> int:
        """Convert an internal position to the public one."""
        return place + next((skipped for last, skipped in self.restores if place > last), 0)

    def own(self, told: int) -> int:
        """Convert a public position to the internal one.

        Raises:
            Unknown: it was lost in a restore; ``reached`` is the last public position still valid.
        """
        for last, skipped in self.restores:
            if told - skipped > last:
                return told - skipped
            if told > self.told(last):
                raise Unknown(noun="event", id=str(told), reached=str(self.told(last)))
        return told


@dataclass(frozen=True)
class OrderedEntry:
    """The summary of an audit entry that event consumers receive."""

    place: int
    """The public position."""
    tag: str
    at: datetime
    chain: str

    def event(self, public_url: str) -> Event:
        """Return the event that announces the entry to other systems."""
        link = f"{public_url}/api/v1/events/{self.place}"
        return Event(self.place, self.tag, self.at, self.chain, link)


@dataclass(frozen=True)
class OrderedEntries:
    """The entries that a reader may see in a range, and the position at which it ends."""

    lines: tuple[OrderedEntry, ...]
    reached: int


class AuditLogOrder(Queries):
    """Reads audit entries in their global order.

    Readers assign the missing positions first, so no background task is needed.
    """

    def last(self) -> int:
        """Assign all missing positions and return the last one; 0 for an empty log.

        Entries of one case keep their order, since each is written after the previous one commits.
        """
        while self._has_unassigned_positions():
            self._assign_positions()
        return self._find(LAST_POSITION) or 0

    def last_public_position(self) -> int:
        """Return the last position as a public one."""
        last = self.last()
        with self._transactions.read() as session:
            return PublicPositions.read(session).told(last)

    def skip_positions_after_restore(self, told: int | None = None) -> None:
        """Skip the public positions that were used before the database was restored.

        ``told`` is the last of them. If it is unknown, skip as many as can have been used since the
        last entry.
        """
        with self._transactions.write() as session:
            last = session.scalar(LAST_POSITION) or 0
            here = PublicPositions.read(session).told(last + 1)
            if told is None:
                latest = session.scalar(select(func.max(EntryRow.at))) or datetime.now(UTC)
                since = datetime.now(UTC) - latest
                told = here + PER_SECOND * max(1, int(since.total_seconds()))
            if told >= here:
                session.merge(RestoreRow(place=last, skipped=told - last))

    def _has_unassigned_positions(self) -> bool:
        return self._find(_AWAITED.limit(1)) is not None

    def _assign_positions(self) -> None:
        with self._transactions.write() as session:
            take_advisory_lock(session.connection(), _LOCK)
            last = session.scalar(LAST_POSITION) or 0
            awaited: Iterable[int] = session.scalars(_AWAITED)
            given = [
                {"of_entry": entry, "given": place}
                for place, entry in enumerate(awaited, start=last + 1)
            ]
            if given:
                session.connection().execute(_GIVE, given)

    def after(self, place: int, limit: int, chain: str = "") -> tuple[PlacedEntry, ...]:
        """List the entries after an internal position, in order, optionally of one chain.

        Only entries that have a position are found: call :meth:`last` first.
        """
        query = (
            select(_PLACE, EntryRow)
            .join(EntryRow, EntryRow.id == AuditPositionRow.entry_id)
            .where(AuditPositionRow.place > place, *([EntryRow.chain == chain] if chain else ()))
            .order_by(AuditPositionRow.place)
            .limit(limit)
        )
        return tuple(
            PlacedEntry(number, chained_entry_from_row(row))
            for number, row in self._list_rows(query)
        )

    def seen(self, place: int, wanted: HistoryFilter, limit: int) -> OrderedEntries:
        """List the next visible, matching entries after a public position.

        At most :data:`AT_ONCE` positions are scanned, however few match. Raises Unknown for a
        position that was not reached yet or was lost in a restore.
        """
        last = self.last()
        with self._transactions.read() as session:
            places = PublicPositions.read(session)
        public_place, place = place, places.own(place)
        if place > last:
            raise Unknown(noun="event", id=str(public_place))
        line = select(_PLACE, EntryRow.tag, EntryRow.at, EntryRow.chain)
        query = (
            line.join(EntryRow, EntryRow.id == AuditPositionRow.entry_id)
            .where(AuditPositionRow.place > place, AuditPositionRow.place <= place + AT_ONCE)
            .where(*audit_filter_conditions(wanted))
            .order_by(AuditPositionRow.place)
            .limit(limit)
        )
        lines = tuple(
            OrderedEntry(places.told(own), tag, at, chain)
            for own, tag, at, chain in self._list_rows(query)
        )
        if len(lines) == limit:
            return OrderedEntries(lines, lines[-1].place)
        return OrderedEntries(lines, places.told(min(place + AT_ONCE, last)))

    def entry(self, place: int, visibility: Visibility) -> SealedEntry:
        """Return the entry at a public position, redacted for this reader. Raises Unknown."""
        with self._transactions.read() as session:
            own = PublicPositions.read(session).own(place)
            query = (
                select(EntryRow)
                .join(AuditPositionRow, EntryRow.id == AuditPositionRow.entry_id)
                .where(
                    AuditPositionRow.place == own,
                    *audit_filter_conditions(HistoryFilter(visible_to=visibility)),
                )
            )
            row = require_found(session.scalar(query), "event", str(place))
            return entries_for_reader(session, visibility, [row])[0]
