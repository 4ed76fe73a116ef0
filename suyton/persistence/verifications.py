"""Walks over the whole book that were made, the latest first."""

from collections.abc import Callable, Iterable, Iterator
from datetime import UTC, datetime
from itertools import islice

from sqlalchemy import select

from suyton.domain.audit import BrokenLink, Verification
from suyton.domain.errors import StoreAway
from suyton.persistence.book import insert_unless_there
from suyton.persistence.consistency import ConsistencyChecks
from suyton.persistence.forgetting import FILES_TO_DESTROY
from suyton.persistence.mapping import from_row, to_columns
from suyton.persistence.marks import Marks
from suyton.persistence.register_queries import RegisterQueries
from suyton.persistence.tables.book import VerificationRow
from suyton.persistence.transactions import Queries, Transactions
from suyton.persistence.transparency_log import TransparencyLog
from suyton.ports import DocumentStore
from suyton.transparency.notes import Checkpoint

LINKS_KEPT = 100
"""Enough to see what happened; ``suyton verify`` names them all."""


class SqlVerifications(Queries):
    """The port ``Verifications``, and what pages ask of it."""

    def __init__(
        self,
        transactions: Transactions,
        records: RegisterQueries,
        marks: Marks,
        log: TransparencyLog,
    ) -> None:
        super().__init__(transactions)
        self._log = log
        self._records = records
        self._marks = marks

    def verify(
        self, key: str, documents: DocumentStore | None = None, before: str = ""
    ) -> Verification:
        return self._kept(key) or self._walked(key, documents, before)

    def walk(
        self,
        documents: DocumentStore | None = None,
        before: str = "",
        tell: Callable[[int], object] = int,
        kept: Iterable[Checkpoint] = (),
    ) -> Iterator[BrokenLink]:
        """Whatever does not hold, as :meth:`RegisterQueries.broken_links` finds it, and then the book as a
        whole, by its log and the checkpoints ``kept`` elsewhere. At the end the chains that hold are
        marked, and the log signs what there is."""
        broken = set()
        for link in self._records.broken_links(documents, tell):
            broken.add(link.chain)
            yield link
        if before and not self._marks.has(before):
            yield BrokenLink("book", 1, f"it came to {before}, and was put back or written anew")
        yield from self._log.broken(kept)
        self._marks.set(without=broken)
        self._log.checkpoint()

    def latest(self, limit: int = 1) -> tuple[Verification, ...]:
        """List the results of the last walks, the latest first."""
        wanted = select(VerificationRow).order_by(VerificationRow.ended_at.desc()).limit(limit)
        return self._list_as(Verification, wanted)

    def _kept(self, key: str) -> Verification | None:
        with self._transactions.read() as session:
            row = session.get(VerificationRow, key)
            return None if row is None else from_row(row, Verification)

    def _walked(self, key: str, documents: DocumentStore | None, before: str) -> Verification:
        began_at = datetime.now(UTC)
        broken = tuple(self.walk(documents, before))
        violations = tuple(ConsistencyChecks(self._transactions).find_violations())
        found = Verification(
            id=key,
            began_at=began_at,
            ended_at=datetime.now(UTC),
            chains=self._records.chains(),
            broken=len(broken),
            links=broken[:LINKS_KEPT],
            book_sum=self._marks.to_keep(before),
            undestroyed=tuple(islice(self._destroy_what_is_left(documents), LINKS_KEPT)),
            violated=len(violations),
            violations=violations[:LINKS_KEPT],
        )
        with self._transactions.write() as session:
            insert_unless_there(session, VerificationRow, **to_columns(found, VerificationRow))
        return found

    def _destroy_what_is_left(self, documents: DocumentStore | None) -> Iterator[str]:
        """Destroy the files of destroyed dossiers that are there again, as after a restore; names
        those that stay."""
        for chain, sha256 in self._list_rows(FILES_TO_DESTROY):
            if documents and documents.has(sha256):
                try:
                    documents.remove(sha256)
                except (OSError, StoreAway):
                    yield f"{chain}: {sha256}"
