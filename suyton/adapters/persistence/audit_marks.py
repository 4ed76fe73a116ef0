"""Marks: the head of each audit chain at each verification, and one hash over all of them.

An entry's hash covers only its own chain. One head for all chains would make every writer wait for
every other, so the next verification ties the chains together with marks instead
(docs/why/audit-log-and-archive.md).
"""

import hashlib
from collections.abc import Container

from sqlalchemy import func, insert, select

from suyton.adapters.persistence.tables.audit_log import ChainRow, MarkRow
from suyton.adapters.persistence.transactions import Queries, take_advisory_lock

_LOCK = 0x5375594D61726B
"""The advisory lock that serialises marking; any fixed number will do."""

AT_ONCE = 10_000


class Marks(Queries):
    """Writes marks and computes their hash."""

    def set(self, *, without: Container[str] = ()) -> str:
        """Mark the head of each chain that has grown since its last mark; return :meth:`sum`.

        The chains in ``without`` failed verification and are not marked.
        """
        marked = select(func.max(MarkRow.length)).where(MarkRow.chain == ChainRow.chain)
        grown = select(ChainRow.chain, ChainRow.length, ChainRow.hash).where(
            ChainRow.length > func.coalesce(marked.scalar_subquery(), 0)
        )
        with self._transactions.write() as session:
            take_advisory_lock(session.connection(), _LOCK)
            heads = session.execute(grown, execution_options={"yield_per": AT_ONCE})
            for some in heads.mappings().partitions():
                marks = [dict(head) for head in some if head["chain"] not in without]
                if marks:
                    session.execute(insert(MarkRow), marks)
        return self.sum()

    def sum(self, last: int | None = None) -> str:
        """Return a hash over the marks up to ``last``, such as ``412:9f86d0…``.

        Stored outside the database, it reveals an audit log that was rewritten or restored: the
        hash of the first 412 marks must never change.
        """
        marks = select(MarkRow.id, MarkRow.chain, MarkRow.length, MarkRow.hash).order_by(MarkRow.id)
        if last is not None:
            marks = marks.where(MarkRow.id <= last)
        number, digest = 0, hashlib.sha256()
        with self._transactions.read() as session:
            rows = session.execute(marks, execution_options={"yield_per": AT_ONCE})
            for number, chain, length, hash_ in rows:  # noqa: B007 (the last number is used)
                digest.update(f"{chain} {length} {hash_}\n".encode())
        return f"{number}:{digest.hexdigest()}"

    def has(self, book_sum: str) -> bool:
        """Return whether a hash that :meth:`sum` returned earlier still matches the marks."""
        last = book_sum.partition(":")[0]
        return last.isdecimal() and self.sum(int(last)) == book_sum

    def choose_hash_to_store(self, before: str) -> str:
        """Return the hash to store for the next check: ``before`` while it no longer matches."""
        return self.sum() if not before or self.has(before) else before
