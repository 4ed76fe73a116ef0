"""The document folder stores files atomically, by SHA-256, under sanitized names."""

import errno
import hashlib
import io
from pathlib import Path
from unittest.mock import Mock, patch

import pytest

from suyton.adapters.documents.folder_store import FolderStore
from suyton.adapters.operator_errors import describe_operator_error
from suyton.domain.errors import DocumentDamaged, DocumentMissing, FileTooLarge, StoreFull, StoreUnavailable

MEGABYTE = 1024 * 1024
CONTENT = "Tờ trình".encode()
SHA256 = hashlib.sha256(CONTENT).hexdigest()


@pytest.fixture
def store(tmp_path: Path) -> FolderStore:
    return FolderStore(tmp_path / "documents", 1)


def list_files(tmp_path: Path) -> list[str]:
    return sorted(path.name for path in tmp_path.rglob("*") if path.is_file())


def test_a_document_is_stored_by_its_sha256_and_read_back(store):
    stored = store.put(io.BytesIO(CONTENT), "text/plain", "a.txt", "other")
    assert (stored.sha256, stored.size, stored.kind) == (SHA256, len(CONTENT), "other")
    assert store.has(SHA256)
    with store.open(SHA256) as content:
        assert content.read() == CONTENT


def test_the_same_bytes_are_stored_once(store, tmp_path):
    for name in ("a.txt", "b.txt"):
        store.put(io.BytesIO(CONTENT), "text/plain", name, "other")
    assert list_files(tmp_path) == [SHA256]


def test_a_file_over_the_limit_leaves_nothing(store, tmp_path):
    store.put(io.BytesIO(b"x" * MEGABYTE), "text/plain", "a", "other")
    with pytest.raises(FileTooLarge) as refusal:
        store.put(io.BytesIO(b"y" * (MEGABYTE + 1)), "text/plain", "a", "other")
    assert refusal.value.facts == {"limit": "1"}
    assert len(list_files(tmp_path)) == 1


def test_a_stream_that_breaks_leaves_nothing(store, tmp_path):
    class Broken(io.BytesIO):
        def read(self, size: int | None = -1, /) -> bytes:
            chunk = super().read(size)
            if not chunk:
                raise ConnectionResetError
            return chunk

    with pytest.raises(ConnectionResetError):
        store.put(Broken(CONTENT), "text/plain", "a", "other")
    assert list_files(tmp_path) == []
    assert not store.has(SHA256)


@pytest.mark.parametrize("harm", [b"", CONTENT + b"x", CONTENT[:-1] + b"!"])
def test_a_damaged_file_is_reported_and_not_returned_and_storing_it_again_repairs_it(store, tmp_path, harm):
    store.put(io.BytesIO(CONTENT), "text/plain", "a.txt", "other")
    (tmp_path / "documents" / SHA256[:2] / SHA256).write_bytes(harm)
    with pytest.raises(DocumentDamaged) as refusal:
        store.open(SHA256)
    assert refusal.value.facts == {"sha256": SHA256}
    store.put(io.BytesIO(CONTENT), "text/plain", "a.txt", "other")
    with store.open(SHA256) as content:
        assert content.read() == CONTENT


@pytest.mark.parametrize("sha256", ["0" * 64, "", "../../etc/passwd", SHA256.upper(), "0" * 63])
def test_an_unknown_or_malformed_hash_is_reported_as_missing(store, sha256):
    store.put(io.BytesIO(b"another"), "text/plain", "a.txt", "other")
    assert not store.has(sha256)
    with pytest.raises(DocumentMissing):
        store.open(sha256)


def test_a_full_disk_is_reported_and_leaves_nothing(store, tmp_path):
    class NoRoom(io.BytesIO):
        def read(self, size: int | None = -1, /) -> bytes:
            raise OSError(errno.ENOSPC, "No space left on device")

    with pytest.raises(StoreFull):
        store.put(NoRoom(CONTENT), "text/plain", "a", "other")
    assert list_files(tmp_path) == []


def test_a_folder_that_does_not_answer_is_an_outage_and_the_operator_learns_why(store):
    stale = Mock(side_effect=OSError(errno.ESTALE, "Stale file handle"))
    for use in (
        lambda: store.open(SHA256),
        lambda: store.has(SHA256),
        lambda: store.put(io.BytesIO(CONTENT), "text/plain", "a.txt", "other"),
    ):
        with pytest.raises(StoreUnavailable) as outage, patch.multiple(Path, open=stale, exists=stale, mkdir=stale):
            use()
        assert "Stale file handle" in (describe_operator_error(outage.value, "en") or "")


def test_a_folder_that_is_gone_or_not_mounted_is_an_outage_and_no_missing_document(tmp_path):
    folder = tmp_path / "documents"
    store = FolderStore(folder, 1)
    stored = store.put(io.BytesIO(b"signed"), "text/plain", "a.txt", "other")
    folder.rename(tmp_path / "elsewhere")
    with pytest.raises(StoreUnavailable):
        store.open(stored.sha256)
    folder.mkdir()
    with pytest.raises(StoreUnavailable):
        store.open(stored.sha256)
