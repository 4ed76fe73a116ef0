"""Queries that poll for changes on behalf of many open pages at once."""

from collections.abc import Collection, Mapping

from sqlalchemy import func, select, tuple_

from suyton.adapters.persistence.mapping import from_row
from suyton.adapters.persistence.tables.audit_log import ChainRow, EntryRow, TaskRow
from suyton.adapters.persistence.transactions import Queries
from suyton.domain.audit import Entry
from suyton.domain.task import Task

MOST = 200
"""The most changes returned at once. A page that is this far behind reloads instead."""


class ChangeQueries(Queries):
    """Queries that run every second; each is one index lookup."""

    def lengths(self, chains: Collection[str]) -> Mapping[str, int]:
        """Return the number of audit entries in each of these chains that exists."""
        query = select(ChainRow.chain, ChainRow.length).where(ChainRow.chain.in_(chains))
        return dict(self._list_rows(query))

    def since(self, chain: str, length: int) -> tuple[Entry, ...]:
        """List a chain's audit entries after its first ``length``, in order."""
        query = (
            select(EntryRow)
            .where(EntryRow.chain == chain, EntryRow.sequence > length)
            .order_by(EntryRow.sequence)
            .limit(MOST)
        )
        return self._list_as(Entry, query)

    def written_at(self, places: Collection[tuple[str, int]]) -> Mapping[tuple[str, int], Entry]:
        """Find audit entries by chain and sequence number. Those not yet written are left out."""
        query = select(EntryRow).where(tuple_(EntryRow.chain, EntryRow.sequence).in_(places))
        return {(row.chain, row.sequence): from_row(row, Entry) for row in self._list(query)}

    def latest_task(self) -> int:
        """Return the highest task id, or 0 if there are no tasks."""
        return self._find(select(func.max(TaskRow.id))) or 0

    def tasks_after(self, number: int) -> Mapping[int, Task]:
        """Return the tasks whose id is above ``number``, by id."""
        query = select(TaskRow).where(TaskRow.id > number).order_by(TaskRow.id).limit(MOST)
        return {row.id: from_row(row, Task) for row in self._list(query)}
