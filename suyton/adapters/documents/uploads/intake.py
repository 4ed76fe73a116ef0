"""Validates uploads and stores them."""

from typing import BinaryIO

from suyton.adapters.documents.store import BYTES_PER_MB
from suyton.adapters.documents.uploads.kinds import detect_file_kind, may_be_unreadable_pdf
from suyton.adapters.documents.uploads.macros import drop_macros
from suyton.adapters.documents.uploads.virus_scan import Scanner
from suyton.adapters.sandbox import SandboxedProcess
from suyton.domain.documents import (
    MEDIA_TYPES,
    UNUSED_DAYS,
    DocumentReference,
    UploadRule,
    get_file_extension,
    is_list,
    make_safe_file_name,
)
from suyton.domain.errors import FileKindRefused, FileMisnamed, FilesUnused
from suyton.ports import DocumentStore

_ALIKE = frozenset({"txt", "csv"})
"""Both are plain text; only the file name distinguishes them."""


class Uploads:
    """Validates and stores uploads. Without a ``scanner`` there is no virus scan."""

    def __init__(
        self, store: DocumentStore, rule: UploadRule, scanner: Scanner | None = None
    ) -> None:
        self._store = store
        self._rule = rule
        self._scanner = scanner
        self._confined = SandboxedProcess()

    def check_upload_quota(self, unused: int, size: int) -> None:
        """Raise FilesUnused if ``size`` more bytes would exceed the quota of unused uploads.

        ``unused`` is the size of the user's uploads that no case uses yet.
        """
        if unused + size > self._rule.unused_mb * BYTES_PER_MB:
            raise FilesUnused(limit=self._rule.unused_mb, days=UNUSED_DAYS)

    def take(self, content: BinaryIO, name: str, kind: str) -> DocumentReference:
        """Validate a file and store it with a sanitized name and its detected media type.

        ``name`` is the sender's file name, and ``kind`` the paper's role in its dossier.
        ``content`` must be seekable. Nothing is stored on an error.

        Raises:
            FileKindRefused: the file type is not allowed.
            FileMisnamed: the extension does not match the content.
            FileInfected, ScannerAway: the virus scan found something, or did not complete.
            FileTooLarge, StoreFull, StoreAway, and the errors of :meth:`SandboxedProcess.run`.
        """
        if (
            is_list(kind)
            and get_file_extension(name) == "xlsm"
            and detect_file_kind(content) in {"macros", "xlsx"}
        ):
            content, name = drop_macros(content), make_safe_file_name(name, "xlsx")
        found = self._check_kind(self._kind_of(content), name)
        if self._scanner is not None:
            self._scanner.check(content, name)
        content.seek(0)
        plain = make_safe_file_name(name, found, self._rule.name_letters)
        return self._store.put(content, MEDIA_TYPES[found], plain, kind)

    def _kind_of(self, content: BinaryIO) -> str:
        """Detect the file type; an unreadable PDF is ``encrypted`` or ``damaged``."""
        found = detect_file_kind(content)
        if found != "pdf" or not may_be_unreadable_pdf(content):
            return found
        content.seek(0)
        return self._confined.run(
            "suyton.adapters.documents.uploads.check_process", given=content.read()
        ).decode()

    def _check_kind(self, found: str, name: str) -> str:
        said = get_file_extension(name)
        if found in _ALIKE and said in _ALIKE:
            found = said
        if found not in self._rule.kinds:
            allowed = ", ".join(self._rule.kinds)
            raise FileKindRefused(name=name, found=found, allowed=allowed)
        if said not in {"", found}:
            raise FileMisnamed(name=name, said=said, found=found)
        return found
