"""Streams a BagIt bag (RFC 8493) as a ZIP, never stored whole, for the archive to verify with its tools."""

from collections.abc import Iterable, Iterator, Mapping
from datetime import datetime
from hashlib import sha256
from typing import BinaryIO
from zipfile import ZIP_DEFLATED, ZipFile, ZipInfo

from suyton.domain.calendar import HANOI
from suyton.domain.hashing import hash_text

CHUNK_BYTES = 1_000_000
_BAGIT_DECLARATION = "BagIt-Version: 1.0\nTag-File-Character-Encoding: UTF-8\n"


class _OutputBuffer:
    def __init__(self) -> None:
        self._kept = bytearray()

    def write(self, piece: bytes) -> int:
        self._kept += piece
        return len(piece)

    def flush(self) -> None:
        """Do nothing. ``ZipFile`` requires this method."""

    def drain_bytes(self) -> bytes:
        data = bytes(self._kept)
        self._kept = bytearray()
        return data


def stream_bagit_zip(
    name: str, info: Mapping[str, str], payload: Iterable[tuple[str, BinaryIO]], at: datetime
) -> Iterator[bytes]:
    """Yield a ZIP of the folder ``name``, reading ``payload`` lazily into ``data/`` and closing each file."""
    out = _OutputBuffer()
    hashes = dict[str, str]()
    octets = 0
    with ZipFile(out, "w") as archive:  # type: ignore[call-overload] # it writes, and asks no more
        for path, content in payload:
            digest = sha256()
            with content, archive.open(_build_zip_entry(f"{name}/data/{path}", content, at), "w") as target:
                while chunk := content.read(CHUNK_BYTES):
                    digest.update(chunk)
                    octets += len(chunk)
                    target.write(chunk)
                    yield out.drain_bytes()
            hashes[f"data/{path}"] = digest.hexdigest()
        about = {**info, "Payload-Oxum": f"{octets}.{len(hashes)}"}
        tags = {
            "bagit.txt": _BAGIT_DECLARATION,
            "bag-info.txt": "".join(f"{label}: {value}\n" for label, value in about.items()),
            "manifest-sha256.txt": _format_bagit_manifest(hashes),
        }
        tag_hashes = {tag: hash_text(text) for tag, text in tags.items()}
        tags["tagmanifest-sha256.txt"] = _format_bagit_manifest(tag_hashes)
        for tag, text in tags.items():
            archive.writestr(_build_zip_entry(f"{name}/{tag}", None, at), text)
    yield out.drain_bytes()


def _format_bagit_manifest(hashes: Mapping[str, str]) -> str:
    return "".join(f"{digest}  {path}\n" for path, digest in hashes.items())


def _build_zip_entry(path: str, content: BinaryIO | None, at: datetime) -> ZipInfo:
    """Build a deflated ZIP entry, since few programs can stream uncompressed entries."""
    entry = ZipInfo(path, at.astimezone(HANOI).timetuple()[:6])
    entry.compress_type = ZIP_DEFLATED
    if content is not None:  # Without the size, a file over 4 GB would fail midway.
        entry.file_size = content.seek(0, 2)
        content.seek(0)
    return entry
