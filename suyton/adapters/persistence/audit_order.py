"""The global order of the audit log: every entry has a position, without gaps.

An entry gets its position after its act has committed, so that acts do not wait for each other
(docs/why/audit-log-and-archive.md). A trigger queues each new entry in the act's own transaction,
so none is missed.

External systems see the same positions until the database is restored from a backup. Later entries
are then published above every position published before: see :class:`ToldPlaces`.
"""

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Self, cast

from sqlalchemy import bindparam, func, select, update
from sqlalchemy.orm import InstrumentedAttribute, Session

from suyton.adapters.persistence.audit_log import sealed_from
from suyton.adapters.persistence.nomination_queries import Visibility
from suyton.adapters.persistence.register_queries import (
    HistoryFilter,
    entries_wanted,
    lines_for,
    require_found,
)
from suyton.adapters.persistence.tables.audit_log import EntryRow, PlaceRow, RestoreRow
from suyton.adapters.persistence.transactions import Queries, take_turns
from suyton.domain.audit import PlacedEntry, SealedEntry
from suyton.domain.errors import Unknown
from suyton.domain.event import Event

_LOCK = 0x5375594F72646572
"""The advisory lock for assigning positions; any fixed number will do."""

AT_ONCE = 5_000

_PLACE = cast("InstrumentedAttribute[int]", PlaceRow.place)
"""The position column typed as non-null, for queries on entries that have one."""

LAST_PLACE = select(func.max(PlaceRow.place))
_GIVE = (
    update(PlaceRow)
    .where(PlaceRow.entry_id == bindparam("of_entry"))
    .values(place=bindparam("given"))
)
_AWAITED = (
    select(PlaceRow.entry_id)
    .where(PlaceRow.place.is_(None))
    .order_by(PlaceRow.entry_id)
    .limit(AT_ONCE)
)


PER_SECOND = 100
"""An upper bound on entries per second, to estimate the positions published since a backup."""


@dataclass(frozen=True)
class ToldPlaces:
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
class OrderedLine:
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
class OrderedLines:
    """The entries that a reader may see in a range, and the position at which it ends."""

    lines: tuple[OrderedLine, ...]
    reached: int


class BookOrder(Queries):
    """Reads audit entries in their global order.

    Readers assign the missing positions first, so no background task is needed.
    """

    def last(self) -> int:
        """Assign all missing positions and return the last one; 0 for an empty log.

        Entries of one case keep their order, since each is written after the previous one commits.
        """
        while self._is_awaited():
            self._give_places()
        return self._find(LAST_PLACE) or 0

    def last_told(self) -> int:
        """Return the last position as a public one."""
        last = self.last()
        with self._transactions.read() as session:
            return ToldPlaces.read(session).told(last)

    def go_on_after_restore(self, told: int | None = None) -> None:
        """Skip the public positions that were used before the database was restored.

        ``told`` is the last of them. If it is unknown, skip as many as can have been used since the
        last entry.
        """
        with self._transactions.write() as session:
            last = session.scalar(LAST_PLACE) or 0
            here = ToldPlaces.read(session).told(last + 1)
            if told is None:
                latest = session.scalar(select(func.max(EntryRow.at))) or datetime.now(UTC)
                since = datetime.now(UTC) - latest
                told = here + PER_SECOND * max(1, int(since.total_seconds()))
            if told >= here:
                session.merge(RestoreRow(place=last, skipped=told - last))

    def _is_awaited(self) -> bool:
        return self._find(_AWAITED.limit(1)) is not None

    def _give_places(self) -> None:
        with self._transactions.write() as session:
            take_turns(session.connection(), _LOCK)
            last = session.scalar(LAST_PLACE) or 0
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
            .join(EntryRow, EntryRow.id == PlaceRow.entry_id)
            .where(PlaceRow.place > place, *([EntryRow.chain == chain] if chain else ()))
            .order_by(PlaceRow.place)
            .limit(limit)
        )
        return tuple(
            PlacedEntry(number, sealed_from(row)) for number, row in self._list_rows(query)
        )

    def seen(self, place: int, wanted: HistoryFilter, limit: int) -> OrderedLines:
        """List the next visible, matching entries after a public position.

        At most :data:`AT_ONCE` positions are scanned, however few match. Raises Unknown for a
        position that was not reached yet or was lost in a restore.
        """
        last = self.last()
        with self._transactions.read() as session:
            places = ToldPlaces.read(session)
        public_place, place = place, places.own(place)
        if place > last:
            raise Unknown(noun="event", id=str(public_place))
        line = select(_PLACE, EntryRow.tag, EntryRow.at, EntryRow.chain)
        query = (
            line.join(EntryRow, EntryRow.id == PlaceRow.entry_id)
            .where(PlaceRow.place > place, PlaceRow.place <= place + AT_ONCE)
            .where(*entries_wanted(wanted))
            .order_by(PlaceRow.place)
            .limit(limit)
        )
        lines = tuple(
            OrderedLine(places.told(own), tag, at, chain)
            for own, tag, at, chain in self._list_rows(query)
        )
        if len(lines) == limit:
            return OrderedLines(lines, lines[-1].place)
        return OrderedLines(lines, places.told(min(place + AT_ONCE, last)))

    def entry(self, place: int, visibility: Visibility) -> SealedEntry:
        """Return the entry at a public position, redacted for this reader. Raises Unknown."""
        with self._transactions.read() as session:
            own = ToldPlaces.read(session).own(place)
            query = (
                select(EntryRow)
                .join(PlaceRow, EntryRow.id == PlaceRow.entry_id)
                .where(PlaceRow.place == own, *entries_wanted(HistoryFilter(visible_to=visibility)))
            )
            row = require_found(session.scalar(query), "event", str(place))
            return lines_for(session, visibility, [row])[0]
