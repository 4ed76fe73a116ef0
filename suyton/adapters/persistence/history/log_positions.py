"""The global order of the audit log: every entry has a position, without gaps.

An entry gets its position after its act has committed, so that acts do not wait for each other
(docs/design.md). A trigger queues each new entry in the act's own transaction,
so none is missed.

External systems see the same positions until the database is restored from a backup. Later entries
are then published above every position published before: see :class:`PublicPositions`.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Self, cast

from sqlalchemy import bindparam, func, select, update
from sqlalchemy.orm import InstrumentedAttribute, Session

from suyton.adapters.persistence.audit.log import chained_entry_from_row
from suyton.adapters.persistence.history.entry_filters import HistoryFilter, build_audit_filter_conditions
from suyton.adapters.persistence.history.entry_reader import open_entry_reader
from suyton.adapters.persistence.queries.visibility import Visibility
from suyton.adapters.persistence.tables.audit_log import AuditPositionRow, EntryRow, RestoreRow
from suyton.adapters.persistence.transactions import Queries, require_found, take_advisory_lock
from suyton.domain.audit import PositionedEntry, SealedEntry
from suyton.domain.errors import Unknown
from suyton.domain.event import Event
from suyton.domain.nomination.procedure import CLOSED_STAGES

_LOCK = 0x5375594F72646572
"""The advisory lock for assigning positions; any fixed number will do."""

BATCH_SIZE = 5_000

_POSITION = cast("InstrumentedAttribute[int]", AuditPositionRow.place)
"""The position column typed as non-null, for queries on entries that have one."""

LAST_POSITION = select(func.max(AuditPositionRow.place))
_ASSIGN_POSITION = (
    update(AuditPositionRow).where(AuditPositionRow.entry_id == bindparam("of_entry")).values(place=bindparam("given"))
)
_SELECT_UNASSIGNED = (
    select(AuditPositionRow.entry_id)
    .where(AuditPositionRow.place.is_(None))
    .order_by(AuditPositionRow.entry_id)
    .limit(BATCH_SIZE)
)


MAX_ENTRIES_PER_SECOND = 100
"""Used to estimate how many positions were published since a backup."""


@dataclass(frozen=True)
class PublicPositions:
    """Maps internal positions to public ones, which skip ahead after each restore."""

    restores: tuple[tuple[int, int], ...]
    """For each restore, latest first: the last position before it, and the offset after it."""

    @classmethod
    def load_from_database(cls, session: Session) -> Self:
        query = select(RestoreRow.place, RestoreRow.skipped).order_by(RestoreRow.place.desc())
        return cls(tuple((position, skip_count) for position, skip_count in session.execute(query)))

    def to_public_position(self, position: int) -> int:
        return position + next(
            (skip_count for last_position, skip_count in self.restores if position > last_position), 0
        )

    def to_internal_position(self, public_position: int) -> int:
        """Return the internal position; if a restore lost it, raise Unknown with the last valid one as ``reached``."""
        for last_position, skip_count in self.restores:
            if public_position - skip_count > last_position:
                return public_position - skip_count
            if public_position > self.to_public_position(last_position):
                raise Unknown(
                    noun="event", id=str(public_position), reached=str(self.to_public_position(last_position))
                )
        return public_position


def skip_published_positions(session: Session, copied_at: datetime, last_published_position: int | None = None) -> None:
    """Skip the public positions up to ``last_published_position``, or all that can have been used since ``copied_at``."""
    last_position = session.scalar(LAST_POSITION) or 0
    next_public_position = PublicPositions.load_from_database(session).to_public_position(last_position + 1)
    if last_published_position is None:
        time_since_copy = datetime.now(UTC) - copied_at
        last_published_position = next_public_position + MAX_ENTRIES_PER_SECOND * max(
            1, int(time_since_copy.total_seconds())
        )
    if last_published_position >= next_public_position:
        session.merge(RestoreRow(place=last_position, skipped=last_published_position - last_position))


@dataclass(frozen=True)
class OrderedEntry:
    """The summary of an audit entry that event consumers receive."""

    place: int
    """The public position in the audit log."""
    tag: str
    at: datetime
    chain: str


@dataclass(frozen=True)
class OrderedEntries:
    """The entries that a reader may see in a range, and the position at which it ends."""

    entries: tuple[OrderedEntry, ...]
    end_position: int


class AuditLogOrder(Queries):
    """Reads audit entries in global order. Readers assign missing positions, so no background task is needed."""

    def assign_and_get_last_position(self) -> int:
        """Assign all missing positions, keeping each case's order, and return the last; 0 for an empty log."""
        while self._has_unassigned_positions():
            self._assign_position_batch()
        return self._find_first_value(LAST_POSITION) or 0

    def get_last_public_position(self) -> int:
        last_position = self.assign_and_get_last_position()
        with self._transactions.open_read_session() as session:
            return PublicPositions.load_from_database(session).to_public_position(last_position)

    def skip_positions_after_restore(self, last_published: int | None = None) -> None:
        """Skip the public positions that were used before a restore, up to ``last_published`` or a safe estimate."""
        with self._transactions.open_write_session() as session:
            copied_at = session.scalar(select(func.max(EntryRow.at))) or datetime.now(UTC)
            skip_published_positions(session, copied_at, last_published)

    def _has_unassigned_positions(self) -> bool:
        return self._find_first_value(_SELECT_UNASSIGNED.limit(1)) is not None

    def _assign_position_batch(self) -> None:
        with self._transactions.open_write_session() as session:
            take_advisory_lock(session.connection(), _LOCK)
            last_position = session.scalar(LAST_POSITION) or 0
            unassigned_ids: Iterable[int] = session.scalars(_SELECT_UNASSIGNED)
            assignments = [
                {"of_entry": entry_id, "given": position}
                for position, entry_id in enumerate(unassigned_ids, start=last_position + 1)
            ]
            if assignments:
                session.connection().execute(_ASSIGN_POSITION, assignments)

    def list_entries_after(self, position: int, limit: int, chain: str = "") -> tuple[PositionedEntry, ...]:
        """List the entries after an internal position. Call :meth:`assign_and_get_last_position` first."""
        query = (
            select(_POSITION, EntryRow)
            .join(EntryRow, EntryRow.id == AuditPositionRow.entry_id)
            .where(AuditPositionRow.place > position, *([EntryRow.chain == chain] if chain else ()))
            .order_by(AuditPositionRow.place)
            .limit(limit)
        )
        return tuple(
            PositionedEntry(entry_position, chained_entry_from_row(row))
            for entry_position, row in self._list_rows(query)
        )

    def list_visible_entries_after(self, position: int, filters: HistoryFilter, limit: int) -> OrderedEntries:
        """List the next visible, matching entries after a public position.

        At most :data:`BATCH_SIZE` positions are scanned, however few match, unless an index finds one case's entries.
        Raises Unknown for a position that was not reached yet or was lost in a restore.
        """
        last_position = self.assign_and_get_last_position()
        with self._transactions.open_read_session() as session:
            public_positions = PublicPositions.load_from_database(session)
        start_position = public_positions.to_internal_position(position)
        if start_position > last_position:
            raise Unknown(noun="event", id=str(position))

        end_position = last_position if filters.chain else min(start_position + BATCH_SIZE, last_position)
        columns_query = select(_POSITION, EntryRow.tag, EntryRow.at, EntryRow.chain)
        query = (
            columns_query.join(EntryRow, EntryRow.id == AuditPositionRow.entry_id)
            .where(AuditPositionRow.place > start_position, AuditPositionRow.place <= end_position)
            .where(*build_audit_filter_conditions(filters))
            .order_by(AuditPositionRow.place)
            .limit(limit)
        )
        entries = tuple(
            OrderedEntry(public_positions.to_public_position(internal_position), tag, at, chain)
            for internal_position, tag, at, chain in self._list_rows(query)
        )

        if len(entries) == limit:
            return OrderedEntries(entries, end_position=entries[-1].place)
        return OrderedEntries(entries, end_position=public_positions.to_public_position(end_position))

    def build_events(self, entries: Sequence[OrderedEntry], public_url: str) -> tuple[Event, ...]:
        """Build the events of these entries, adding the stage that each act led to. ``place`` is a public position."""
        if not entries:
            return ()
        with self._transactions.open_read_session() as session:
            public_positions = PublicPositions.load_from_database(session)
            internal_positions = [public_positions.to_internal_position(entry.place) for entry in entries]
            query = select(_POSITION, EntryRow.stage_to).join(EntryRow, EntryRow.id == AuditPositionRow.entry_id)
            stages_by_position = dict(session.execute(query.where(_POSITION.in_(internal_positions))).all())

        def build_event(entry: OrderedEntry, stage: str) -> Event:
            is_closed = stage in CLOSED_STAGES if entry.chain.startswith("nomination:") else None
            event_url = f"{public_url}/api/v1/events/{entry.place}"
            return Event(
                place=entry.place,
                type=entry.tag,
                timestamp=entry.at,
                case=entry.chain,
                link=event_url,
                stage=stage,
                is_closed=is_closed,
            )

        return tuple(
            build_event(entry, stages_by_position.get(position, ""))
            for entry, position in zip(entries, internal_positions, strict=True)
        )

    def get_entry_at_position(self, position: int, visibility: Visibility) -> SealedEntry:
        """Return the entry at a public position, redacted for this reader. Raises Unknown."""
        with open_entry_reader(self._transactions, visibility) as reader:
            session = reader.session
            internal_position = PublicPositions.load_from_database(session).to_internal_position(position)
            query = (
                select(EntryRow)
                .join(AuditPositionRow, EntryRow.id == AuditPositionRow.entry_id)
                .where(
                    AuditPositionRow.place == internal_position,
                    *build_audit_filter_conditions(HistoryFilter(visible_to=visibility)),
                )
            )
            row = require_found(session.scalar(query), "event", str(position))
            return reader.build_entries([row])[0]
