"""Marks in the book: how each chain ended when the book was checked, and one sum over them all.

An entry is bound to its own chain alone. One head over all chains would bind it to every other, and
make every writer wait for every other; a mark does it with the next check
(docs/why/audit-log-and-archive.md).
"""

import hashlib
from collections.abc import Container

from sqlalchemy import func, insert, select

from suyton.persistence.tables.book import ChainRow, MarkRow
from suyton.persistence.transactions import Queries, take_turns

_LOCK = 0x5375594D61726B
"""Two checks that end together must mark one after the other; any fixed number will do."""

AT_ONCE = 10_000


class Marks(Queries):
    """Sets marks, and says what they come to."""

    def set(self, *, without: Container[str] = ()) -> str:
        """Mark the end of each chain that has grown since its last mark; the :meth:`sum` then.

        ``without`` are chains that do not hold: nobody vouches for them.
        """
        marked = select(func.max(MarkRow.length)).where(MarkRow.chain == ChainRow.chain)
        grown = select(ChainRow.chain, ChainRow.length, ChainRow.hash).where(
            ChainRow.length > func.coalesce(marked.scalar_subquery(), 0)
        )
        with self._transactions.write() as session:
            take_turns(session.connection(), _LOCK)
            heads = session.execute(grown, execution_options={"yield_per": AT_ONCE})
            for some in heads.mappings().partitions():
                marks = [dict(head) for head in some if head["chain"] not in without]
                if marks:
                    session.execute(insert(MarkRow), marks)
        return self.sum()

    def sum(self, last: int | None = None) -> str:
        """One sum over the marks up to the ``last``, such as ``412:9f86d0…``.

        Kept outside the database it tells a book that was written anew or put back: the marks up to
        the 412th never come to another sum again.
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
        """Whether the book still begins with what it was when :meth:`sum` gave this."""
        last = book_sum.partition(":")[0]
        return last.isdecimal() and self.sum(int(last)) == book_sum

    def to_keep(self, before: str) -> str:
        """The sum to be kept until the next time: the one from ``before`` while it does not fit."""
        return self.sum() if not before or self.has(before) else before
