"""What has changed since somebody last looked, asked in few questions for many who look."""

from collections.abc import Collection, Mapping

from sqlalchemy import func, select, tuple_

from suyton.domain.audit import Entry
from suyton.domain.task import Task
from suyton.persistence.mapping import from_row
from suyton.persistence.tables.book import ChainRow, EntryRow, TaskRow
from suyton.persistence.transactions import Queries

MOST = 200
"""More than one look at a page has to catch up with; who is told of so many reads the page anew."""


class ChangeQueries(Queries):
    """Questions that are asked every second; each is one look into an index."""

    def lengths(self, chains: Collection[str]) -> Mapping[str, int]:
        """How many lines the book has on each of these cases; one that is not there is left out."""
        asked = select(ChainRow.chain, ChainRow.length).where(ChainRow.chain.in_(chains))
        return dict(self._list_rows(asked))

    def since(self, chain: str, length: int) -> tuple[Entry, ...]:
        """List what was written about a case after its first ``length`` lines, in its order."""
        asked = (
            select(EntryRow)
            .where(EntryRow.chain == chain, EntryRow.sequence > length)
            .order_by(EntryRow.sequence)
            .limit(MOST)
        )
        return self._list_as(Entry, asked)

    def written_at(self, places: Collection[tuple[str, int]]) -> Mapping[tuple[str, int], Entry]:
        """Find the lines at these places of their cases; one that is not written yet is left out."""
        asked = select(EntryRow).where(tuple_(EntryRow.chain, EntryRow.sequence).in_(places))
        return {(row.chain, row.sequence): from_row(row, Entry) for row in self._list(asked)}

    def latest_task(self) -> int:
        """The number of the task that was given last; 0 where none waits."""
        return self._find(select(func.max(TaskRow.id))) or 0

    def tasks_after(self, number: int) -> Mapping[int, Task]:
        """Tasks given after that one, by their numbers."""
        asked = select(TaskRow).where(TaskRow.id > number).order_by(TaskRow.id).limit(MOST)
        return {row.id: from_row(row, Task) for row in self._list(asked)}
