"""Store uploaded files, decide who may read them, and check papers for the public."""

import asyncio
import tempfile
from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass, is_dataclass, replace
from dataclasses import fields as dataclass_fields
from datetime import UTC, datetime, timedelta
from functools import partial
from hashlib import sha256
from pathlib import Path
from typing import IO, BinaryIO

from api.services.visibility import (
    check_visible,
    find_decision,
    find_visible_nomination,
    may_read_case,
    may_read_decision,
    visibility_of,
)
from suyton.adapters.documents.signing.sandboxed_checker import SandboxedExaminer
from suyton.adapters.documents.uploads.intake import Uploads
from suyton.adapters.documents.uploads.scans import Scan, Scans
from suyton.adapters.persistence.audit_queries import HistoryFilter
from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.documents import UploadRecords
from suyton.adapters.persistence.nomination_queries import Visibility
from suyton.adapters.persistence.register_queries import RegisterQueries
from suyton.adapters.persistence.transactions import read_all
from suyton.adapters.sandbox import AT_ONCE
from suyton.adapters.threads import run_in_threadpool
from suyton.domain.authority import Actor, Role
from suyton.domain.decision.decision import Decision
from suyton.domain.decision.issue import (
    PaperStage,
    PaperStanding,
    build_paper_standing,
    papers_of,
    parse_lookup_code,
)
from suyton.domain.decision.signing import Examination
from suyton.domain.documents import UNUSED_DAYS, DocumentReference, clean_name
from suyton.domain.errors import CheckerBusy, DocumentMissing, DocumentNotPrepared, FileTooLarge
from suyton.ports import DocumentStore
from suyton.transparency.proofs import LoggedEntry, Proof
from suyton.transparency.tree import ProofFault


def take_in(
    uploads: Uploads,
    upload_log: UploadRecords,
    content: BinaryIO,
    name: str,
    size: int,
    kind: str,
    account_id: str,
    at: datetime,
) -> DocumentReference:
    """Store an upload and record its uploader and name. Idempotent.

    Raises FilesUnused, and as :meth:`Uploads.take` does.
    """
    unused = upload_log.unused(account_id, at - timedelta(days=UNUSED_DAYS))
    uploads.check_upload_quota(unused, size)
    reference = uploads.take(content, name, kind)
    upload_log.note(reference, account_id, clean_name(name), at)
    return reference


CHUNK_BYTES = 256 * 1024


class FileAccess:
    """Read permissions for files: the uploader, and whoever sees a field or entry naming it.

    A file's SHA-256 cannot be guessed but can be passed on, so knowing it grants no access.
    """

    def __init__(self, store: DocumentStore, database: Database) -> None:
        self._store = store
        self._database = database
        self._records = database.records
        self._scans = Scans(store)

    def may_fetch(self, actor: Actor, sha256: str, at: datetime) -> bool:
        """Return whether the user may read the file at `at`."""
        handed_in = self._database.handed_in
        if handed_in.is_from(sha256, actor.account_id):
            return True
        visibility = visibility_of(self._records, actor, at)
        chains = handed_in.list_referring_chains(sha256)
        if visibility.everything and (chains or actor.scopes(Role.AUDITOR, at)):
            return True
        return any(self._is_shown_in(chain, visibility, sha256) for chain in chains) or any(
            visibility.has_all_of(decision.province_id)
            or (may_read_decision(visibility, decision) and _names_file(decision, sha256))
            for _, decision in self._records.decisions_of_file(sha256)
        )

    def _is_shown_in(self, chain: str, visibility: Visibility, sha256: str) -> bool:
        """Return whether a part of the case that the reader may see refers to the file."""
        noun, _, subject = chain.partition(":")
        if noun == "exemplar":
            query = HistoryFilter(chain=chain, visible_to=visibility)
            return _names_file(tuple(read_all(partial(self._records.history, query))), sha256)
        if not may_read_case(self._database, visibility, chain):
            return False
        if noun == "nomination":
            case = find_visible_nomination(self._records, visibility, subject)
            return _names_file(case, sha256) or _names_file(
                self._records.chain(chain, visibility), sha256
            )
        return noun != "decision" or _names_file(self._records.chain(chain, visibility), sha256)

    def opened(self, actor: Actor, sha256: str, at: datetime) -> BinaryIO:
        """Open the file for this user.

        Raises:
            Unknown: the user may not read it or it does not exist; they cannot tell which.
            DocumentMissing, DocumentDamaged, StoreAway: the store cannot deliver it.
        """
        check_visible(self.may_fetch(actor, sha256, at), "document", sha256[:64])
        return self._store.open(sha256)

    def check_named(self, actor: Actor, papers: Iterable[DocumentReference]) -> None:
        """Raise DocumentMissing unless each file is stored and the user may read it.

        Otherwise attaching a file to one's own case would be a way to read it.
        """
        now, hashes = datetime.now(UTC), [paper.sha256 for paper in papers]
        own = self._database.handed_in.find_own(hashes, actor.account_id) if hashes else ()
        for one in hashes:
            if not (self._store.has(one) and (one in own or self.may_fetch(actor, one, now))):
                raise DocumentMissing(sha256=one)

    def read_scan(self, actor: Actor, files: Sequence[DocumentReference]) -> Scan:
        """Return the scan made of this person's files, and note its PDF as their upload.

        Raises as :meth:`check_named` and :meth:`Scans.read` do.
        """
        self.check_named(actor, files)
        scan = self._scans.read(files)
        if scan.document.sha256 != files[0].sha256:
            pdf, now = scan.document, datetime.now(UTC)
            self._database.handed_in.note(pdf, actor.account_id, pdf.name, now)
        return scan


def _names_file(value: object, sha256: str) -> bool:
    """Return whether any field of a state or audit entry refers to the file."""
    if isinstance(value, DocumentReference):
        return value.sha256 == sha256
    if is_dataclass(value):
        value = [getattr(value, one.name) for one in dataclass_fields(value)]
    return isinstance(value, tuple | list) and any(_names_file(one, sha256) for one in value)


def decision_file(
    records: RegisterQueries,
    store: DocumentStore,
    visibility: Visibility,
    decision_id: str,
    stage: PaperStage,
) -> BinaryIO:
    """Open a decision's PDF as it was prepared, signed, numbered or issued.

    Raises Unknown, DocumentNotPrepared, DocumentMissing, DocumentDamaged or StoreAway.
    """
    decision = find_decision(records, visibility, decision_id)
    document = papers_of(decision)[stage]
    if document is None:
        raise DocumentNotPrepared(title=decision.title)
    return store.open(document.sha256)


LIMIT_MB = 20
"""Size limit of a file to verify. Ours are far smaller: 400 recipients take 0.5 MB."""


@dataclass(frozen=True)
class CheckedFile:
    """The result of verifying a file, and what the database knows of it."""

    examination: Examination
    stage: PaperStage | None = None
    """Which version of a decision's file it matches byte for byte; None if none."""
    standing: PaperStanding | None = None
    """The status of the matching decision, once that is issued."""
    stood: LoggedEntry | None = None
    """Its transparency log entry, according to the proof embedded in the file."""
    is_replaced: bool = False
    """True for a former scan of a decision: it was replaced, or its entry was annulled."""


def proof_of(database: Database, standing: PaperStanding) -> Proof | None:
    """Return the transparency log's inclusion proof for a paper's signature, if any."""
    decision = database.records.decision_by_code(standing.code)
    if decision is None or decision.signed_paper is None:
        return None
    return database.log.proof(decision.chain, decision.signed_paper.sha256)


def find_log_entry(database: Database, standing: PaperStanding) -> LoggedEntry | None:
    """Find the log entry of a paper's signature; None without a log or a valid proof."""
    with suppress(ProofFault):
        if proof := proof_of(database, standing):
            return database.log.standing(proof)
    return None


def standing_by_code(records: RegisterQueries, typed: str) -> PaperStanding | None:
    """Return the status of the issued paper with this code; None if unknown or not issued."""
    code = parse_lookup_code(typed)
    decision = records.decision_by_code(code) if code else None
    return _standing(records, decision) if decision else None


class PublicChecks:
    """Verifies files for the public, a few at a time. Refuses rather than queues when busy."""

    def __init__(self, database: Database, examiner: SandboxedExaminer) -> None:
        self._database = database
        self._examiner = examiner
        self._slots = asyncio.Semaphore(AT_ONCE)

    def require_free_slot(self) -> None:
        """Raise CheckerBusy if no slot is free. Call it before reading the upload."""
        if self._slots.locked():
            raise CheckerBusy()

    async def check(self, content: BinaryIO) -> CheckedFile:
        """Run :func:`check_file` in a free slot."""
        self.require_free_slot()
        async with self._slots:
            return await run_in_threadpool(check_file, self._database, self._examiner, content)


def check_file(database: Database, examiner: SandboxedExaminer, content: BinaryIO) -> CheckedFile:
    """Verify a PDF's signatures and look it up by hash, without storing it.

    Raises FileTooLarge, FileTooHard or CheckerBusy.
    """
    with tempfile.NamedTemporaryFile(prefix="suyton-check-", suffix=".pdf") as temporary:
        file_hash = _copy_and_hash(content, temporary.file)
        temporary.flush()
        found = replace(examiner.examine(Path(temporary.name)), sha256=file_hash)
    records, log_entry = database.records, _find_log_entry(database, found)
    # Report only issued decisions: the public must not learn of drafts.
    checked = CheckedFile(found, stood=log_entry)
    for stage, decision in records.decisions_of_file(file_hash):
        standing = _standing(records, decision)
        if stage is PaperStage.ISSUED and (standing is None or standing.sha256 != file_hash):
            checked = replace(checked, standing=standing, is_replaced=True)
        elif standing is not None:
            return CheckedFile(found, stage, standing, log_entry)
    return checked


def _find_log_entry(database: Database, found: Examination) -> LoggedEntry | None:
    """Find the log entry by the file's embedded proof; None if that is missing or invalid."""
    with suppress(ProofFault):
        proof = Proof.read(found.proof)
        if proof.covers({one.sha256 for one in found.signatures}):
            return database.log.standing(proof)
    return None


def _standing(records: RegisterQueries, decision: Decision) -> PaperStanding | None:
    return build_paper_standing(decision, records.changes_of(decision.id))


def _copy_and_hash(content: BinaryIO, to: IO[bytes]) -> str:
    digest, size = sha256(), 0
    while chunk := content.read(CHUNK_BYTES):
        size += len(chunk)
        if size > LIMIT_MB * 1024 * 1024:
            raise FileTooLarge(limit=LIMIT_MB)
        digest.update(chunk)
        to.write(chunk)
    return digest.hexdigest()
