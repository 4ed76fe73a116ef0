"""Stores documents by SHA-256 in a folder, with atomic writes."""

import errno
import hashlib
import math
import os
import re
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import IO, BinaryIO

from suyton.domain.documents import DocumentReference, sanitize_file_name
from suyton.domain.errors import DocumentDamaged, DocumentMissing, FileTooLarge, StoreFull, StoreUnavailable

CHUNK_BYTES = 256 * 1024
BYTES_PER_MB = 1024 * 1024
DISK_FULL_ERRNOS = frozenset({errno.ENOSPC, errno.EDQUOT, errno.EFBIG})

_SHA256 = re.compile(r"[0-9a-f]{64}")


@contextmanager
def _convert_file_errors() -> Iterator[None]:
    """Convert an OSError to StoreFull if the disk is full, and else to StoreUnavailable."""
    try:
        yield
    except ConnectionError:  # of the stream that is being stored
        raise
    except OSError as error:
        raise (StoreFull() if error.errno in DISK_FULL_ERRNOS else StoreUnavailable()) from error


class FolderStore:
    """Stores documents of at most ``limit_mb`` each by their SHA-256, in a local or mounted folder."""

    def __init__(self, directory: Path, limit_mb: float = math.inf) -> None:
        self._directory = directory
        self._limit_mb = limit_mb

    @_convert_file_errors()
    def put(self, content: BinaryIO, media_type: str, name: str, kind: str) -> DocumentReference:
        """Store a stream atomically, durably and idempotently; on FileTooLarge or StoreFull nothing is stored."""
        self._directory.mkdir(parents=True, exist_ok=True)
        descriptor, temporary_path = tempfile.mkstemp(prefix="incoming-", dir=self._directory)
        try:
            with os.fdopen(descriptor, "wb") as file:
                sha256, size = copy_and_hash(content, file, self._limit_mb)
                file.flush()
                os.fsync(file.fileno())
            self._move_into_place(Path(temporary_path), sha256)
        except BaseException:
            Path(temporary_path).unlink(missing_ok=True)
            raise

        return DocumentReference(
            sha256=sha256, size=size, media_type=media_type, name=sanitize_file_name(name), kind=kind
        )

    @_convert_file_errors()
    def open(self, sha256: str) -> BinaryIO:
        """Verify and open a document; raise DocumentMissing, or DocumentDamaged if it is unreadable or altered."""
        try:
            file = self._get_document_path(sha256).open("rb")
        except FileNotFoundError:
            if not any(self._directory.iterdir()):  # as a share that is not mounted
                raise
            raise DocumentMissing(sha256=sha256) from None

        try:
            if hash_stream(file) != sha256:
                raise DocumentDamaged(sha256=sha256)
            file.seek(0)
        except OSError as error:
            # A sector that cannot be read any more is damage too.
            file.close()
            raise DocumentDamaged(sha256=sha256) from error
        except BaseException:
            file.close()
            raise
        return file

    @_convert_file_errors()
    def has(self, sha256: str) -> bool:
        """Return whether a document is stored; False for an invalid hash."""
        try:
            return self._get_document_path(sha256).exists()
        except DocumentMissing:
            return False

    def remove(self, sha256: str) -> None:
        """Delete a document if it exists."""
        self._get_document_path(sha256).unlink(missing_ok=True)

    def touch_document(self, sha256: str) -> None:
        """Update the file's modification time, which records when it was last needed."""
        os.utime(self._get_document_path(sha256))

    def copy_documents_to(self, target_store: "FolderStore") -> tuple[str, ...]:
        """Copy the documents that ``target_store`` lacks or has damaged. Return the hashes of those damaged here."""
        damaged_hashes = []
        for path in sorted(self._directory.glob("??/*")):
            sha256 = path.name
            if target_store.has_intact(sha256):
                target_store.touch_document(sha256)
                continue
            try:
                with self.open(sha256) as content:
                    target_store.put(content, media_type="", name=sha256, kind="")
            except DocumentDamaged:
                damaged_hashes.append(sha256)
            except DocumentMissing:
                continue  # destroyed meanwhile, or not a document
        return tuple(damaged_hashes)

    def has_intact(self, sha256: str) -> bool:
        try:
            self.open(sha256).close()
        except (DocumentMissing, DocumentDamaged, StoreUnavailable):
            return False
        return True

    def _move_into_place(self, temporary_path: Path, sha256: str) -> None:
        path = self._get_document_path(sha256)
        path.parent.mkdir(exist_ok=True)
        temporary_path.replace(path)

        # Fsync the folders too, or a power cut could still lose the directory entry.
        for folder in (path.parent, self._directory):
            descriptor = os.open(folder, os.O_RDONLY)
            try:
                os.fsync(descriptor)
            finally:
                os.close(descriptor)

    def _get_document_path(self, sha256: str) -> Path:
        if not is_sha256(sha256):
            raise DocumentMissing(sha256=sha256)
        return self._directory / sha256[:2] / sha256


def is_sha256(text: str) -> bool:
    """Return whether the text is a lower-case hex SHA-256, and so safe as a file name."""
    return _SHA256.fullmatch(text) is not None


def copy_and_hash(content: BinaryIO, target: IO[bytes], limit_mb: float) -> tuple[str, int]:
    """Copy a stream and return its SHA-256 and size. Raises FileTooLarge."""
    digest = hashlib.sha256()
    size = 0
    while chunk := content.read(CHUNK_BYTES):
        size += len(chunk)
        if size > limit_mb * BYTES_PER_MB:
            raise FileTooLarge(limit=int(limit_mb))
        digest.update(chunk)
        target.write(chunk)
    return digest.hexdigest(), size


def hash_stream(content: IO[bytes]) -> str:
    """Return the SHA-256 of the whole stream, leaving the position at its end."""
    digest = hashlib.sha256()
    content.seek(0)
    while chunk := content.read(CHUNK_BYTES):
        digest.update(chunk)
    return digest.hexdigest()
