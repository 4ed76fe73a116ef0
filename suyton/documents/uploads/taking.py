"""The way of an upload into the store."""

from typing import BinaryIO

from suyton.documents.confined import ConfinedProcess
from suyton.documents.store import BYTES_PER_MB
from suyton.documents.uploads.kinds import is_doubtful, kind_of
from suyton.documents.uploads.macros import drop_macros
from suyton.documents.uploads.virus_scan import Scanner
from suyton.domain.documents import (
    MEDIA_TYPES,
    UNUSED_DAYS,
    DocumentReference,
    UploadRule,
    is_list,
    kept_name,
    kind_named,
)
from suyton.domain.errors import FileKindRefused, FileMisnamed, FilesUnused
from suyton.ports import DocumentStore

_ALIKE = frozenset({"txt", "csv"})
"""Plain text both; only the name tells which."""


class Uploads:
    """Takes files in. Without a ``scanner`` nobody looks for viruses."""

    def __init__(
        self, store: DocumentStore, rule: UploadRule, scanner: Scanner | None = None
    ) -> None:
        self._store = store
        self._rule = rule
        self._scanner = scanner
        self._confined = ConfinedProcess()

    def check_room(self, unused: int, size: int) -> None:
        """Whether somebody may hand in ``size`` bytes more, beside ``unused`` that no case uses yet.

        Raises:
            FilesUnused: it would be more than the province's rule allows.
        """
        if unused + size > self._rule.unused_mb * BYTES_PER_MB:
            raise FilesUnused(limit=self._rule.unused_mb, days=UNUSED_DAYS)

    def take(self, content: BinaryIO, name: str, kind: str) -> DocumentReference:
        """Look at a file, and store it under a plain name with the media type it really has.

        ``name`` as its sender calls it; ``kind`` is what the paper is in its dossier. ``content``
        can be read from its start more than once.

        Raises:
            FileKindRefused: its content is of no kind allowed here. FileMisnamed: its name says
                another kind. FileInfected: the virus scanner found something. ScannerAway: there
                is one, and it did not look. FileTooLarge, StoreFull, StoreAway; as
            :meth:`ConfinedProcess.run` does. Nothing is kept.
        """
        if is_list(kind) and kind_named(name) == "xlsm" and kind_of(content) in {"macros", "xlsx"}:
            content, name = drop_macros(content), kept_name(name, "xlsx")
        found = self._judged(self._kind_of(content), name)
        if self._scanner is not None:
            self._scanner.check(content, name)
        content.seek(0)
        plain = kept_name(name, found, self._rule.name_letters)
        return self._store.put(content, MEDIA_TYPES[found], plain, kind)

    def _kind_of(self, content: BinaryIO) -> str:
        """What the file is; a PDF that nobody could read is ``encrypted`` or ``damaged``."""
        found = kind_of(content)
        if found != "pdf" or not is_doubtful(content):
            return found
        content.seek(0)
        return self._confined.run("suyton.documents.uploads.opening", given=content.read()).decode()

    def _judged(self, found: str, name: str) -> str:
        said = kind_named(name)
        if found in _ALIKE and said in _ALIKE:
            found = said
        if found not in self._rule.kinds:
            allowed = ", ".join(self._rule.kinds)
            raise FileKindRefused(name=name, found=found, allowed=allowed)
        if said not in {"", found}:
            raise FileMisnamed(name=name, said=said, found=found)
        return found
