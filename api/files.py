"""Files on their way in and out: stored, examined, and sent to those who may have them.

FastAPI reads the body of a route that declares a form before it asks any dependency: a stranger
could fill the disk before being refused. So a route that takes a file declares none, and reads it
here.
"""

import asyncio
import tempfile
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, is_dataclass, replace
from dataclasses import fields as dataclass_fields
from datetime import UTC, datetime, timedelta
from functools import partial
from hashlib import sha256
from pathlib import Path
from typing import IO, Any, BinaryIO
from urllib.parse import quote

from starlette.concurrency import run_in_threadpool
from starlette.datastructures import FormData, UploadFile
from starlette.responses import Response, StreamingResponse

from api.errors import ApiFault
from api.sight import (
    check_sight,
    find_decision,
    may_read_case,
    may_read_decision,
    seen_nomination,
    sight_of,
)
from suyton.documents.confined import AT_ONCE
from suyton.documents.signing.apart import ConfinedExaminer
from suyton.documents.uploads.kinds import kind_of
from suyton.documents.uploads.scans import Scan, Scans
from suyton.documents.uploads.taking import Uploads
from suyton.domain.authority import Actor, Role
from suyton.domain.decision.decision import Decision
from suyton.domain.decision.issue import (
    PaperStage,
    PaperStanding,
    papers_of,
    read_code,
    standing_of,
)
from suyton.domain.decision.signing import Examination
from suyton.domain.documents import MEDIA_TYPES, UNUSED_DAYS, DocumentReference, clean_name
from suyton.domain.errors import (
    CheckerBusy,
    DocumentMissing,
    DocumentNotPrepared,
    FileTooLarge,
)
from suyton.domain.round.bloc_round import BlocRound
from suyton.domain.round.scores import table_of
from suyton.persistence.database import Database
from suyton.persistence.documents import HandedIn
from suyton.persistence.lists import Sight
from suyton.persistence.register_queries import HistoryFilter, RegisterQueries
from suyton.persistence.transactions import read_all
from suyton.ports import DocumentStore
from suyton.spreadsheets.sheet_writing import SheetToFill, write
from suyton.transparency.proofs import LoggedEntry, Proof
from suyton.transparency.tree import ProofFault
from suyton.wording import Language, Wording


def take_in(
    uploads: Uploads, register: HandedIn, file: UploadFile, kind: str, account_id: str, at: datetime
) -> DocumentReference:
    """Store a file and note who handed it in, and under which name; sending it again is harmless.

    Raises: FilesUnused, and as :meth:`Uploads.take`.
    """
    unused = register.unused(account_id, at - timedelta(days=UNUSED_DAYS))
    uploads.check_room(unused, file.size or 0)
    name = file.filename or ""
    reference = uploads.take(file.file, name, kind)
    register.note(reference, account_id, clean_name(name), at)
    return reference


REQUIRED = "Field required"
"""What is said of a field that lacks, as FastAPI says it too."""


def the_file(fields: FormData, name: str = "file") -> UploadFile:
    """The file under ``name``; raises ApiFault request_invalid where there is none."""
    given = fields.get(name)
    if not isinstance(given, UploadFile):
        raise ApiFault("request_invalid", **{f"body.{name}": REQUIRED})
    return given


def the_text(fields: FormData, name: str, default: str, longest: int) -> str:
    """The text under ``name``; raises ApiFault request_invalid for one that is too long."""
    given = fields.get(name, default)
    if not isinstance(given, str) or len(given) > longest:
        raise ApiFault("request_invalid", **{f"body.{name}": f"Text of at most {longest} signs"})
    return given


def file_form(**texts: dict[str, Any]) -> dict[str, Any]:
    """How the description of the API shows such a form: the file, and these fields of text."""
    file = {"type": "string", "format": "binary"}
    fields = {name: {"type": "string", **more} for name, more in texts.items()}
    schema = {"type": "object", "required": ["file"], "properties": {"file": file, **fields}}
    return {
        "requestBody": {"required": True, "content": {"multipart/form-data": {"schema": schema}}}
    }


CHUNK_BYTES = 256 * 1024


def stream_file(
    content: BinaryIO, name: str, media_type: str = "application/octet-stream"
) -> StreamingResponse:
    """The bytes, piece by piece. What people uploaded keeps no media type of its own."""
    return StreamingResponse(_chunks(content), media_type=media_type, headers=download_as(name))


def stream_decision_file(content: BinaryIO, stem: str) -> StreamingResponse:
    """Send a decision's file as what it is: earlier releases took scans that are not PDFs."""
    kind = kind_of(content)
    content.seek(0)
    kind = kind if kind in MEDIA_TYPES else "pdf"
    return stream_file(content, f"{stem}.{kind}", MEDIA_TYPES[kind])


def download_as(name: str) -> dict[str, str]:
    """The header by which a browser keeps an answer as a file of this name."""
    return {"Content-Disposition": f"attachment; filename*=UTF-8''{quote(name, safe='')}"}


def _chunks(content: BinaryIO) -> Iterator[bytes]:
    with content:
        while chunk := content.read(CHUNK_BYTES):
            yield chunk


class FileSight:
    """Who may fetch a file: whoever handed it in, and whoever is shown a field or entry that names it.

    A file is asked for by its SHA-256, which cannot be guessed but can be passed on, so that having
    it is no leave to read.
    """

    def __init__(self, store: DocumentStore, database: Database) -> None:
        self._store = store
        self._database = database
        self._records = database.records
        self._scans = Scans(store)

    def may_fetch(self, actor: Actor, sha256: str, at: datetime) -> bool:
        """Whether this person may read the file now."""
        handed_in = self._database.handed_in
        if handed_in.is_from(sha256, actor.account_id):
            return True
        sight = sight_of(self._records, actor, at)
        chains = handed_in.chains_naming(sha256)
        if sight.everything and (chains or actor.scopes(Role.AUDITOR, at)):
            return True
        return any(self._is_shown_in(chain, sight, sha256) for chain in chains) or any(
            sight.has_all_of(decision.province_id)
            or (may_read_decision(sight, decision) and _names_file(decision, sha256))
            for _, decision in self._records.decisions_of_file(sha256)
        )

    def _is_shown_in(self, chain: str, sight: Sight, sha256: str) -> bool:
        """Tell whether the file is named by a part of the case that this reader is shown."""
        noun, _, subject = chain.partition(":")
        if noun == "exemplar":
            wanted = HistoryFilter(chain=chain, visible_to=sight)
            return _names_file(tuple(read_all(partial(self._records.history, wanted))), sha256)
        if not may_read_case(self._database, sight, chain):
            return False
        if noun == "nomination":
            case = seen_nomination(self._records, sight, subject)
            return _names_file(case, sha256) or _names_file(
                self._records.chain(chain, sight), sha256
            )
        return noun != "decision" or _names_file(self._records.chain(chain, sight), sha256)

    def opened(self, actor: Actor, sha256: str, at: datetime) -> BinaryIO:
        """The file's bytes.

        Raises:
            Unknown: it is not for this person, or there is no such file; they cannot tell which.
            DocumentMissing, DocumentDamaged, StoreAway: it should be there and is not.
        """
        check_sight(self.may_fetch(actor, sha256, at), "document", sha256[:64])
        return self._store.open(sha256)

    def check_named(self, actor: Actor, papers: Iterable[DocumentReference]) -> None:
        """Check that whoever names files in an act has them at hand.

        Raises:
            DocumentMissing: one is not in the store, or not for this person: naming it in a case
                of one's own would else be a way to read it.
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


def _names_file(shown: object, sha256: str) -> bool:
    """Tell whether a state or an audit entry refers to the file, in whichever field."""
    if isinstance(shown, DocumentReference):
        return shown.sha256 == sha256
    if is_dataclass(shown):
        shown = [getattr(shown, one.name) for one in dataclass_fields(shown)]
    return isinstance(shown, tuple | list) and any(_names_file(one, sha256) for one in shown)


def decision_file(
    records: RegisterQueries,
    store: DocumentStore,
    sight: Sight,
    decision_id: str,
    stage: PaperStage,
) -> BinaryIO:
    """A decision's PDF as it was prepared, signed, numbered or issued.

    Raises:
        Unknown, DocumentNotPrepared, DocumentMissing, DocumentDamaged, StoreAway.
    """
    decision = find_decision(records, sight, decision_id)
    document = papers_of(decision)[stage]
    if document is None:
        raise DocumentNotPrepared(title=decision.title)
    return store.open(document.sha256)


MEDIA_TYPE = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
_VOCABULARIES = ("sheet_file.", "criterion_kind.")


def sheet_to_fill(records: RegisterQueries, round_: BlocRound, unit_id: str) -> SheetToFill:
    """The unit's own sheet as it stands; raises NotAMember, NoScoreTable."""
    line, table = round_.line(unit_id), table_of(round_)
    own = records.score_sheets(round_)[line.self_sheet.sha256].lines if line.self_sheet else ()
    return SheetToFill(round_.id, unit_id, table, own)


def download(sheet: SheetToFill, wording: Wording, language: Language) -> Response:
    """A score sheet as a file, always as a download."""
    labels = {
        key.removeprefix(prefix): said
        for prefix in _VOCABULARIES
        for key, said in wording.sentences[language].items()
        if key.startswith(prefix)
    }
    headers = download_as(f"{sheet.round_id}-{sheet.unit_id}.xlsx")
    return Response(write(sheet, labels), media_type=MEDIA_TYPE, headers=headers)


LIMIT_MB = 20
"""Of a file to check. Ours are well below: 400 recipients come to half a megabyte."""


@dataclass(frozen=True)
class CheckedFile:
    """A file as it was examined, and what the register knows of it."""

    examination: Examination
    stage: PaperStage | None = None
    """Which file of a decision it is, byte for byte; None: it is none of the register's."""
    standing: PaperStanding | None = None
    """Of the decision that it is a file of, once that is issued."""
    stood: LoggedEntry | None = None
    """Its place in the transparency log, by the proof that the file brings along."""
    is_replaced: bool = False
    """True for a former scan of a decision: it was replaced, or its entry was annulled."""


def proof_of(database: Database, standing: PaperStanding) -> Proof | None:
    """Prove that the signature of an issued paper stands in the log. None where there is no log."""
    decision = database.records.decision_by_code(standing.code)
    if decision is None or decision.signed_paper is None:
        return None
    return database.log.proof(decision.chain, decision.signed_paper.sha256)


def find_log_entry(database: Database, standing: PaperStanding) -> LoggedEntry | None:
    """Find the log entry of a paper's signature. None without a log, or if the book was changed."""
    with suppress(ProofFault):
        if proof := proof_of(database, standing):
            return database.log.standing(proof)
    return None


def standing_by_code(records: RegisterQueries, typed: str) -> PaperStanding | None:
    """The issued paper that bears this code. One not issued is answered as one that is not there."""
    code = read_code(typed)
    decision = records.decision_by_code(code) if code else None
    return _standing(records, decision) if decision else None


class PublicChecks:
    """Checks files for anyone, a few at once; whoever comes while all places are taken is told so,
    and holds up nobody."""

    def __init__(self, database: Database, examiner: ConfinedExaminer) -> None:
        self._database = database
        self._examiner = examiner
        self._places = asyncio.Semaphore(AT_ONCE)

    def require_place(self) -> None:
        """Raises CheckerBusy. Asked before a file is read, so that none is sent in vain."""
        if self._places.locked():
            raise CheckerBusy()

    async def check(self, content: BinaryIO) -> CheckedFile:
        """As :func:`check_file`."""
        self.require_place()
        async with self._places:
            return await run_in_threadpool(check_file, self._database, self._examiner, content)


def check_file(database: Database, examiner: ConfinedExaminer, content: BinaryIO) -> CheckedFile:
    """Examine a file and look it up; nothing of it is kept.

    Raises:
        FileTooLarge, FileTooHard, CheckerBusy.
    """
    with tempfile.NamedTemporaryFile(prefix="suyton-check-", suffix=".pdf") as kept:
        sum_ = _copy(content, kept.file)
        kept.flush()
        found = replace(examiner.examine(Path(kept.name)), sha256=sum_)
    records, stood = database.records, _find_log_entry(database, found)
    # Only of a decision that is issued is anything said: of a draft nobody outside should know.
    checked = CheckedFile(found, stood=stood)
    for stage, decision in records.decisions_of_file(sum_):
        standing = _standing(records, decision)
        if stage is PaperStage.ISSUED and (standing is None or standing.sha256 != sum_):
            checked = replace(checked, standing=standing, is_replaced=True)
        elif standing is not None:
            return CheckedFile(found, stage, standing, stood)
    return checked


def _find_log_entry(database: Database, found: Examination) -> LoggedEntry | None:
    """By the file's own proof; None where it has none, or one that does not hold."""
    with suppress(ProofFault):
        proof = Proof.read(found.proof)
        if proof.is_of({one.sha256 for one in found.signatures}):
            return database.log.standing(proof)
    return None


def _standing(records: RegisterQueries, decision: Decision) -> PaperStanding | None:
    return standing_of(decision, records.changes_of(decision.id))


def _copy(content: BinaryIO, to: IO[bytes]) -> str:
    digest, size = sha256(), 0
    while chunk := content.read(CHUNK_BYTES):
        size += len(chunk)
        if size > LIMIT_MB * 1024 * 1024:
            raise FileTooLarge(limit=LIMIT_MB)
        digest.update(chunk)
        to.write(chunk)
    return digest.hexdigest()
