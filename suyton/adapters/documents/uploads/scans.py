"""Scans of papers that were signed by hand: a PDF, or photos turned into one."""

import json
from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import lru_cache
from io import BytesIO

from suyton.adapters.documents.uploads.kinds import detect_file_kind
from suyton.adapters.documents.uploads.preview_process import PAGES_AT_MOST
from suyton.adapters.sandbox import SandboxedProcess
from suyton.domain.documents import MEDIA_TYPES, DocumentReference, make_safe_file_name
from suyton.domain.errors import NotAScan, ScanInParts
from suyton.ports import DocumentStore

PHOTO_KINDS = frozenset({"jpg", "png"})
CACHE_SIZE = 64
"""A scan is read for the review and again for the entry."""
_PROCESS = "suyton.adapters.documents.uploads.scan_process"


@dataclass(frozen=True)
class Scan:
    """A stored PDF and what its first pages show."""

    document: DocumentReference
    text: str
    has_image: bool
    """False for a file that a program wrote, since a scanner or a camera gives images."""
    qr_codes: Sequence[str]


class Scans:
    """Reads uploaded scans in a sandboxed process."""

    def __init__(self, store: DocumentStore) -> None:
        self._store = store
        self._process = SandboxedProcess()
        self._read_cached = lru_cache(CACHE_SIZE)(self._read)

    def read(self, files: Sequence[DocumentReference]) -> Scan:
        """Return the scan that these stored files make: one PDF, or one photo per page.

        Photos are stored as a new PDF. The content decides what a file is, not its media type.

        Raises:
            NotAScan: a file is neither a readable PDF nor a readable photo.
            ScanInParts: a PDF comes with other files, or there are too many photos.
            FileTooHard, CheckerBusy, and the errors of the store.
        """
        return self._read_cached(tuple(files))

    def _read(self, files: tuple[DocumentReference, ...]) -> Scan:
        if len(files) > PAGES_AT_MOST:
            raise ScanInParts(most=PAGES_AT_MOST)
        contents = [self._load(file) for file in files]
        kinds = [detect_file_kind(BytesIO(content)) for content in contents]
        for file, kind in zip(files, kinds, strict=True):
            if kind != "pdf" and kind not in PHOTO_KINDS:
                raise NotAScan(name=file.name)
        first = files[0]
        if kinds == ["pdf"]:
            pdf = contents[0]
            document = replace(first, size=len(pdf), media_type=MEDIA_TYPES["pdf"])
        elif "pdf" in kinds:
            raise ScanInParts(most=PAGES_AT_MOST)
        else:
            sizes = (str(len(content)) for content in contents)
            pdf = self._run(files, "convert", *sizes, given=b"".join(contents))
            name = make_safe_file_name(first.name, "pdf")
            document = self._store.put(BytesIO(pdf), MEDIA_TYPES["pdf"], name, first.kind)
        return Scan(document, **json.loads(self._run(files, "inspect", given=pdf)))

    def _load(self, file: DocumentReference) -> bytes:
        with self._store.open(file.sha256) as content:
            return content.read()

    def _run(self, files: Sequence[DocumentReference], *arguments: str, given: bytes) -> bytes:
        answer = self._process.run(_PROCESS, *arguments, given=given)
        if not answer:
            raise NotAScan(name=", ".join(file.name for file in files))
        return answer
