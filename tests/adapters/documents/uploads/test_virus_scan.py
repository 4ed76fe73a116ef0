"""Uploads are scanned for viruses before storage, here by a small fake clamd."""

import io
import os
import socketserver
import struct
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from suyton.adapters.documents.folder_store import FolderStore
from suyton.adapters.documents.uploads.intake import Uploads
from suyton.adapters.documents.uploads.virus_scan import ClamdScanner
from suyton.domain.documents import UploadRule
from suyton.domain.errors import FileInfected, ScannerUnavailable
from tests.support.servers.small_servers import serve_in_thread

EICAR = rb"X5O!P%@AP[4\PZX54(P^)7CC)7}$" + rb"EICAR-STANDARD-ANTIVIRUS-TEST-FILE!$H+H*"
"""The harmless string that every scanner calls a virus (eicar.org)."""

STREAM_MAX_BYTES = 1024 * 1024


class _Clamd(socketserver.StreamRequestHandler):
    """One INSTREAM session: it finds EICAR, has a limit, and closes at it, as the real one does."""

    def handle(self) -> None:
        command = self.rfile.read(10)
        if command != b"zINSTREAM\0":
            self.wfile.write(b"UNKNOWN COMMAND\0")
            return
        whole = b""
        while length := struct.unpack("!L", self.rfile.read(4))[0]:
            whole += self.rfile.read(length)
            if len(whole) > STREAM_MAX_BYTES:
                self.wfile.write(b"INSTREAM size limit exceeded. ERROR\0")
                return
        self.answer(whole)

    def answer(self, whole: bytes) -> None:
        self.wfile.write(b"stream: Eicar-Test-Signature FOUND\0" if EICAR in whole else b"stream: OK\0")


class _Silent(_Clamd):
    def answer(self, whole: bytes) -> None:
        time.sleep(0.6)


class _Torn(_Clamd):
    def answer(self, whole: bytes) -> None:
        self.wfile.write(b"stream: O")


class _Limited(_Clamd):
    """With ``AlertExceedsMax``, and a ``MaxFileSize`` that the file is over."""

    def answer(self, whole: bytes) -> None:
        self.wfile.write(b"stream: Heuristics.Limits.Exceeded.MaxFileSize FOUND\0")


@contextmanager
def serve_fake_clamd(kind: type[_Clamd] = _Clamd) -> Iterator[str]:
    """A daemon on a free port; yields its address."""
    server = socketserver.ThreadingTCPServer(("127.0.0.1", 0), kind)
    with serve_in_thread(server):
        yield f"127.0.0.1:{server.server_address[1]}"


def upload(folder: Path, address: str, content: bytes) -> str:
    """Upload a file through the scanner at this address, and return its hash."""
    uploads = Uploads(FolderStore(folder, 5), UploadRule(), ClamdScanner(address, 0.3))
    return uploads.validate_and_store(io.BytesIO(content), "a.txt", "other").sha256


def test_a_clean_file_is_stored_whole(tmp_path):
    with serve_fake_clamd() as address:
        sha256 = upload(tmp_path, address, b"clean " * 100_000)
    with FolderStore(tmp_path, 5).open(sha256) as stored:
        assert stored.read() == b"clean " * 100_000


@pytest.mark.parametrize("before", [0, 600_000])
def test_an_infected_file_is_refused_by_the_name_of_what_it_has(tmp_path, before):
    with serve_fake_clamd() as address, pytest.raises(FileInfected) as refusal:
        upload(tmp_path / "kept", address, b"a" * before + EICAR)
    assert refusal.value.facts == {"name": "a.txt", "found": "Eicar-Test-Signature"}
    assert not (tmp_path / "kept").exists()


@pytest.mark.parametrize("kind", [_Silent, _Torn, _Limited])
def test_a_scanner_that_gives_no_whole_answer_lets_nothing_in(tmp_path, kind):
    with serve_fake_clamd(kind) as address, pytest.raises(ScannerUnavailable):
        upload(tmp_path / "kept", address, b"clean")
    assert not (tmp_path / "kept").exists()


def test_a_file_longer_than_the_scanner_takes_is_not_let_in_unseen(tmp_path):
    with serve_fake_clamd() as address, pytest.raises(ScannerUnavailable):
        upload(tmp_path / "kept", address, b"a" * (4 * STREAM_MAX_BYTES))
    assert not (tmp_path / "kept").exists()


def test_an_unavailable_scanner_lets_nothing_in(tmp_path):
    with serve_fake_clamd() as address:
        pass
    for nobody in (address, f"unix:{tmp_path / 'nobody'}"):
        with pytest.raises(ScannerUnavailable):
            upload(tmp_path / "kept", nobody, b"clean")
    assert not (tmp_path / "kept").exists()


def test_a_scanner_on_a_local_socket_works_too(tmp_path):
    # A socket's path may be no longer than 107 bytes, which a test's own folder can be.
    with tempfile.TemporaryDirectory(prefix="clamd-") as short:
        path = os.path.join(short, "s")
        server = socketserver.ThreadingUnixStreamServer(path, _Clamd)
        with serve_in_thread(server), pytest.raises(FileInfected):
            upload(tmp_path, f"unix:{path}", EICAR)
