"""Queries that poll for changes on behalf of many open pages at once."""

from collections.abc import Collection, Mapping

from sqlalchemy import func, select, tuple_

from suyton.adapters.persistence.mapping import from_row
from suyton.adapters.persistence.tables.audit_log import ChainRow, EntryRow, TaskRow
from suyton.adapters.persistence.transactions import Queries
from suyton.domain.audit import Entry
from suyton.domain.task import Task

MAX_CHANGES = 200
"""The most changes returned at once. A page that is this far behind reloads instead."""


class ChangeQueries(Queries):
    """Polls for new audit entries and tasks for open pages, every second, with one index lookup per query."""

    def get_chain_lengths(self, chains: Collection[str]) -> Mapping[str, int]:
        query = select(ChainRow.chain, ChainRow.length).where(ChainRow.chain.in_(chains))
        return dict(self._list_rows(query))

    def list_entries_after(self, chain: str, sequence: int) -> tuple[Entry, ...]:
        query = (
            select(EntryRow)
            .where(EntryRow.chain == chain, EntryRow.sequence > sequence)
            .order_by(EntryRow.sequence)
            .limit(MAX_CHANGES)
        )
        return self._list_as_dataclasses(Entry, query)

    def find_entries_by_sequence(self, chain_sequences: Collection[tuple[str, int]]) -> Mapping[tuple[str, int], Entry]:
        query = select(EntryRow).where(tuple_(EntryRow.chain, EntryRow.sequence).in_(chain_sequences))
        return {(row.chain, row.sequence): from_row(row, Entry) for row in self._list_values(query)}

    def get_highest_task_id(self) -> int:
        return self._find_first_value(select(func.max(TaskRow.id))) or 0

    def list_tasks_after(self, task_id: int) -> Mapping[int, Task]:
        query = select(TaskRow).where(TaskRow.id > task_id).order_by(TaskRow.id).limit(MAX_CHANGES)
        return {row.id: from_row(row, Task) for row in self._list_values(query)}
