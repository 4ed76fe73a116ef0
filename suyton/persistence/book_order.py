"""One order over the whole book: the place of each entry among all, without a gap.

An entry gets its place after its act, so that no act waits for another
(docs/why/audit-log-and-archive.md). A trigger notes each new entry as awaited in the act's own
transaction, so that none is ever left out.

Others are told the same places until the register is put back from a backup. What is new then is told
past all that was told before: see :class:`ToldPlaces`.
"""

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Self, cast

from sqlalchemy import bindparam, func, select, update
from sqlalchemy.orm import InstrumentedAttribute, Session

from suyton.domain.audit import PlacedEntry, SealedEntry
from suyton.domain.errors import Unknown
from suyton.domain.event import Event
from suyton.persistence.book import sealed_from
from suyton.persistence.lists import Sight
from suyton.persistence.register_queries import (
    HistoryFilter,
    entries_wanted,
    lines_for,
    require_found,
)
from suyton.persistence.tables.book import EntryRow, PlaceRow, RestoreRow
from suyton.persistence.transactions import Queries, take_turns

_LOCK = 0x5375594F72646572
"""Who gives places does so alone; any fixed number will do."""

AT_ONCE = 5_000

_PLACE = cast("InstrumentedAttribute[int]", PlaceRow.place)
"""Where only entries are asked for that have their place."""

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
"""No register enters more for long; so many places may have been told after a backup was taken."""


@dataclass(frozen=True)
class ToldPlaces:
    """How others count the places, by the last place before each restore and what is skipped since."""

    restores: tuple[tuple[int, int], ...]
    """The latest first."""

    @classmethod
    def read(cls, session: Session) -> Self:
        rows = select(RestoreRow.place, RestoreRow.skipped).order_by(RestoreRow.place.desc())
        return cls(tuple((place, skipped) for place, skipped in session.execute(rows)))

    def told(self, place: int) -> int:
        """The place as others know it."""
        return place + next((skipped for last, skipped in self.restores if place > last), 0)

    def own(self, told: int) -> int:
        """The place that others know as ``told``.

        Raises:
            Unknown: it was lost with a restore; ``reached`` is the last one told that still holds.
        """
        for last, skipped in self.restores:
            if told - skipped > last:
                return told - skipped
            if told > self.told(last):
                raise Unknown(noun="event", id=str(told), reached=str(self.told(last)))
        return told


@dataclass(frozen=True)
class OrderedLine:
    """What is told of an entry to whoever follows the order."""

    place: int
    """As others know it."""
    tag: str
    at: datetime
    chain: str

    def event(self, public_url: str) -> Event:
        """Return the event by which other systems hear of the entry."""
        link = f"{public_url}/api/v1/events/{self.place}"
        return Event(self.place, self.tag, self.at, self.chain, link)


@dataclass(frozen=True)
class OrderedLines:
    """A stretch of the order: what a reader may know of it, and the place up to which it goes."""

    lines: tuple[OrderedLine, ...]
    reached: int


class BookOrder(Queries):
    """The one order of all entries. Whoever asks for it gives places first, so nothing has to run
    beside the service."""

    def last(self) -> int:
        """The last place, once every entry that was written has its own; 0 for an empty book.

        Entries of one case keep their order: the later one is written once the earlier is there.
        """
        while self._is_awaited():
            self._give_places()
        return self._find(LAST_PLACE) or 0

    def last_told(self) -> int:
        """The same as others know it."""
        last = self.last()
        with self._transactions.read() as session:
            return ToldPlaces.read(session).told(last)

    def go_on_after_restore(self, told: int | None = None) -> None:
        """Tell no place again that was told before the register was put back.

        ``told`` is the last of those; where nobody knows it, as many are skipped as there can have been
        since the last entry.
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
        """Entries past this place, in their order; :meth:`last` says how far there are any. Of one
        chain, where that is named."""
        asked = (
            select(_PLACE, EntryRow)
            .join(EntryRow, EntryRow.id == PlaceRow.entry_id)
            .where(PlaceRow.place > place, *([EntryRow.chain == chain] if chain else ()))
            .order_by(PlaceRow.place)
            .limit(limit)
        )
        return tuple(
            PlacedEntry(number, sealed_from(row)) for number, row in self._list_rows(asked)
        )

    def seen(self, place: int, wanted: HistoryFilter, limit: int) -> OrderedLines:
        """The next entries past this place that this reader may see and asks for, and how far they
        have come by them; places are as others know them.

        However few those are, no more than :data:`AT_ONCE` places are looked at. Raises Unknown for a
        place that the order has not come to, or has lost: whoever was there followed another register.
        """
        last = self.last()
        with self._transactions.read() as session:
            places = ToldPlaces.read(session)
        told, place = place, places.own(place)
        if place > last:
            raise Unknown(noun="event", id=str(told))
        line = select(_PLACE, EntryRow.tag, EntryRow.at, EntryRow.chain)
        asked = (
            line.join(EntryRow, EntryRow.id == PlaceRow.entry_id)
            .where(PlaceRow.place > place, PlaceRow.place <= place + AT_ONCE)
            .where(*entries_wanted(wanted))
            .order_by(PlaceRow.place)
            .limit(limit)
        )
        lines = tuple(
            OrderedLine(places.told(own), tag, at, chain)
            for own, tag, at, chain in self._list_rows(asked)
        )
        if len(lines) == limit:
            return OrderedLines(lines, lines[-1].place)
        return OrderedLines(lines, places.told(min(place + AT_ONCE, last)))

    def entry(self, place: int, sight: Sight) -> SealedEntry:
        """Return the entry at a place that others know, as this reader may know it. Raises Unknown."""
        with self._transactions.read() as session:
            own = ToldPlaces.read(session).own(place)
            asked = (
                select(EntryRow)
                .join(PlaceRow, EntryRow.id == PlaceRow.entry_id)
                .where(PlaceRow.place == own, *entries_wanted(HistoryFilter(visible_to=sight)))
            )
            row = require_found(session.scalar(asked), "event", str(place))
            return lines_for(session, sight, [row])[0]
