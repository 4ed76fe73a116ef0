"""Streams a package for the historical archive: a BagIt bag (RFC 8493) in one ZIP.

The archive verifies it with its own tools. The ZIP is never held whole in memory or on disk.
"""

from collections.abc import Iterable, Iterator, Mapping
from datetime import datetime
from hashlib import sha256
from typing import BinaryIO
from zipfile import ZIP_DEFLATED, ZipFile, ZipInfo

from suyton.domain.calendar import HANOI

PIECE = 1_000_000
_DECLARED = "BagIt-Version: 1.0\nTag-File-Character-Encoding: UTF-8\n"


class _OutputBuffer:
    """Buffers the ZIP's output until it is sent."""

    def __init__(self) -> None:
        self._kept = bytearray()

    def write(self, piece: bytes) -> int:
        self._kept += piece
        return len(piece)

    def flush(self) -> None:
        """Do nothing. ``ZipFile`` requires this method."""

    def taken(self) -> bytes:
        data, self._kept = bytes(self._kept), bytearray()
        return data


def stream_bagit_zip(
    name: str, info: Mapping[str, str], payload: Iterable[tuple[str, BinaryIO]], at: datetime
) -> Iterator[bytes]:
    """Yield the ZIP in chunks: a folder ``name`` with the payload files under ``data/``.

    ``payload`` is consumed lazily, and each file is closed once it is written.
    """
    out, hashes, octets = _OutputBuffer(), dict[str, str](), 0
    with ZipFile(out, "w") as archive:  # type: ignore[call-overload] # it writes, and asks no more
        for path, content in payload:
            digest = sha256()
            with content, archive.open(_entry(f"{name}/data/{path}", content, at), "w") as target:
                while chunk := content.read(PIECE):
                    digest.update(chunk)
                    octets += len(chunk)
                    target.write(chunk)
                    yield out.taken()
            hashes[f"data/{path}"] = digest.hexdigest()
        about = {**info, "Payload-Oxum": f"{octets}.{len(hashes)}"}
        tags = {
            "bagit.txt": _DECLARED,
            "bag-info.txt": "".join(f"{label}: {value}\n" for label, value in about.items()),
            "manifest-sha256.txt": _manifest(hashes),
        }
        tag_hashes = {tag: sha256(text.encode()).hexdigest() for tag, text in tags.items()}
        tags["tagmanifest-sha256.txt"] = _manifest(tag_hashes)
        for tag, text in tags.items():
            archive.writestr(_entry(f"{name}/{tag}", None, at), text)
    yield out.taken()


def _manifest(hashes: Mapping[str, str]) -> str:
    return "".join(f"{digest}  {path}\n" for path, digest in hashes.items())


def _entry(path: str, content: BinaryIO | None, at: datetime) -> ZipInfo:
    """Build a deflated ZIP entry, since few programs can stream uncompressed entries."""
    entry = ZipInfo(path, at.astimezone(HANOI).timetuple()[:6])
    entry.compress_type = ZIP_DEFLATED
    if content is not None:  # Without the size, a file over 4 GB would fail midway.
        entry.file_size = content.seek(0, 2)
        content.seek(0)
    return entry
