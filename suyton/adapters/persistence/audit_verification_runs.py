"""Runs verifications of the whole audit log, and stores their results."""

from collections.abc import Callable, Iterable, Iterator
from datetime import UTC, datetime
from itertools import islice

from sqlalchemy import select

from suyton.adapters.persistence.audit_log import insert_if_absent
from suyton.adapters.persistence.audit_marks import Marks
from suyton.adapters.persistence.consistency import ConsistencyChecks
from suyton.adapters.persistence.erasure import FILES_TO_DESTROY
from suyton.adapters.persistence.mapping import from_row, to_columns
from suyton.adapters.persistence.register_queries import RegisterQueries
from suyton.adapters.persistence.tables.audit_log import VerificationRow
from suyton.adapters.persistence.transactions import Queries, Transactions
from suyton.adapters.persistence.transparency_log import TransparencyLog
from suyton.domain.audit import BrokenLink, Verification
from suyton.domain.errors import StoreAway
from suyton.ports import DocumentStore
from suyton.transparency.notes import Checkpoint

MAX_STORED_FINDINGS = 100
"""How many findings of each kind are stored; ``suyton verify`` prints them all."""


class SqlVerifications(Queries):
    """The Verifications port on SQLAlchemy, and the queries that pages need."""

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
        return self._find_stored_result(key) or self._verify_and_store(key, documents, before)

    def walk(
        self,
        documents: DocumentStore | None = None,
        before: str = "",
        tell: Callable[[int], object] = int,
        kept: Iterable[Checkpoint] = (),
    ) -> Iterator[BrokenLink]:
        """Verify each chain, then the audit log as a whole, and yield the broken links.

        The whole is checked against the hash ``before``, the transparency log and the given
        external checkpoints. At the end, the intact chains are marked and a checkpoint is signed.
        """
        broken = set()
        for link in self._records.broken_links(documents, tell):
            broken.add(link.chain)
            yield link
        if before and not self._marks.has(before):
            yield BrokenLink(
                "book", 1, f"its hash was {before}; it has since been restored or rewritten"
            )
        yield from self._log.broken(kept)
        self._marks.set(without=broken)
        self._log.checkpoint()

    def latest(self, limit: int = 1) -> tuple[Verification, ...]:
        """List the results of the last verifications, latest first."""
        query = select(VerificationRow).order_by(VerificationRow.ended_at.desc()).limit(limit)
        return self._list_as(Verification, query)

    def _find_stored_result(self, key: str) -> Verification | None:
        with self._transactions.read() as session:
            row = session.get(VerificationRow, key)
            return None if row is None else from_row(row, Verification)

    def _verify_and_store(
        self, key: str, documents: DocumentStore | None, before: str
    ) -> Verification:
        began_at = datetime.now(UTC)
        broken = tuple(self.walk(documents, before))
        violations = tuple(ConsistencyChecks(self._transactions).find_violations())
        found = Verification(
            id=key,
            began_at=began_at,
            ended_at=datetime.now(UTC),
            chains=self._records.chains(),
            broken=len(broken),
            links=broken[:MAX_STORED_FINDINGS],
            book_sum=self._marks.choose_hash_to_store(before),
            undestroyed=tuple(islice(self._destroy_what_is_left(documents), MAX_STORED_FINDINGS)),
            violated=len(violations),
            violations=violations[:MAX_STORED_FINDINGS],
        )
        with self._transactions.write() as session:
            insert_if_absent(session, VerificationRow, **to_columns(found, VerificationRow))
        return found

    def _destroy_what_is_left(self, documents: DocumentStore | None) -> Iterator[str]:
        """Delete files of destroyed dossiers that have reappeared, as after a restore.

        Yields those that could not be deleted.
        """
        for chain, sha256 in self._list_rows(FILES_TO_DESTROY):
            if documents and documents.has(sha256):
                try:
                    documents.remove(sha256)
                except (OSError, StoreAway):
                    yield f"{chain}: {sha256}"
