"""What every document store promises, on a folder and on a bucket."""

import hashlib
import io
import socket
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import boto3
import pytest
from moto.server import ThreadedMotoServer

from suyton.adapters.documents.folder_store import FolderStore
from suyton.adapters.documents.from_settings import build_document_store
from suyton.adapters.documents.s3_store import S3Store
from suyton.domain.errors import DocumentDamaged, DocumentMissing, FileTooLarge, StoreUnavailable
from suyton.ports import DocumentStore
from suyton.settings import Settings
from tests.support.servers.small_servers import serve_in_thread

pytestmark = pytest.mark.slow

MEGABYTE = 1024 * 1024
CONTENT = "Quyết định".encode()
SHA256 = hashlib.sha256(CONTENT).hexdigest()
BUCKET = "suyton-papers"


@pytest.fixture(autouse=True)
def credentials(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("AWS_ACCESS_KEY_ID", "test")
    monkeypatch.setenv("AWS_SECRET_ACCESS_KEY", "test")


@pytest.fixture(scope="module")
def bucket_service() -> Iterator[str]:
    """What speaks S3, on this machine."""
    server = ThreadedMotoServer("127.0.0.1", 0, verbose=False)
    server.start()
    host, port = server.get_host_and_port()
    yield f"http://{host}:{port}"
    server.stop()


@pytest.fixture
def bucket(bucket_service: str) -> Iterator[S3Store]:
    client = boto3.client("s3", endpoint_url=bucket_service, region_name="us-east-1")
    client.create_bucket(Bucket=BUCKET)
    yield S3Store(f"s3://{BUCKET}/tinh", 2, endpoint=bucket_service, region="us-east-1")
    for s3_object in client.list_objects_v2(Bucket=BUCKET).get("Contents", []):
        client.delete_object(Bucket=BUCKET, Key=s3_object["Key"])
    client.delete_bucket(Bucket=BUCKET)


@pytest.fixture(params=["folder", "bucket"])
def store(request: pytest.FixtureRequest, tmp_path: Path) -> DocumentStore:
    """Return an empty document store: once a folder, and once a bucket."""
    if request.param == "folder":
        return FolderStore(tmp_path / "documents", 2)
    bucket_store: DocumentStore = request.getfixturevalue("bucket")
    return bucket_store


def read(store: DocumentStore, sha256: str) -> bytes:
    with store.open(sha256) as content:
        return content.read()


def test_a_stored_file_is_read_back_by_its_hash(store):
    stored = store.put(io.BytesIO(CONTENT), "application/pdf", "qd.pdf", "issued")
    assert (stored.sha256, stored.size, stored.kind) == (SHA256, len(CONTENT), "issued")
    assert store.has(SHA256)
    assert read(store, SHA256) == CONTENT
    again = store.put(io.BytesIO(CONTENT), "application/pdf", "qd.pdf", "issued")
    assert again == stored


def test_a_file_of_more_than_one_piece_comes_back_whole(store):
    large = bytes(range(256)) * 7_000
    stored = store.put(io.BytesIO(large), "application/pdf", "a.pdf", "other")
    assert read(store, stored.sha256) == large


def test_a_file_over_the_limit_leaves_nothing(store):
    large = b"x" * (2 * MEGABYTE + 1)
    with pytest.raises(FileTooLarge):
        store.put(io.BytesIO(large), "application/pdf", "a.pdf", "other")
    assert not store.has(hashlib.sha256(large).hexdigest())


@pytest.mark.parametrize("sha256", ["0" * 64, "", "../../etc/passwd", SHA256.upper()])
def test_a_file_that_was_never_stored_is_reported_as_missing(store, sha256):
    store.put(io.BytesIO(b"another"), "text/plain", "a.txt", "other")
    assert not store.has(sha256)
    with pytest.raises(DocumentMissing):
        store.open(sha256)


def test_a_bucket_that_gives_other_bytes_gives_none(bucket, bucket_service):
    bucket.put(io.BytesIO(CONTENT), "application/pdf", "qd.pdf", "issued")
    client = boto3.client("s3", endpoint_url=bucket_service, region_name="us-east-1")
    (stored,) = client.list_objects_v2(Bucket=BUCKET)["Contents"]
    client.put_object(Bucket=BUCKET, Key=stored["Key"], Body=b"something else")
    with pytest.raises(DocumentDamaged):
        bucket.open(SHA256)
    bucket.put(io.BytesIO(CONTENT), "application/pdf", "qd.pdf", "issued")
    assert read(bucket, SHA256) == CONTENT


@contextmanager
def open_bucket_on(service: type[BaseHTTPRequestHandler]) -> Iterator[S3Store]:
    server = ThreadingHTTPServer(("127.0.0.1", 0), service)
    with serve_in_thread(server):
        endpoint = f"http://127.0.0.1:{server.server_port}"
        yield S3Store(f"s3://{BUCKET}", 1, endpoint=endpoint, region="x")


class BreaksOff(BaseHTTPRequestHandler):
    """Promises more than it sends."""

    def do_HEAD(self) -> None:
        self.send_response(200)
        self.send_header("Content-Length", "100000")
        self.end_headers()

    def do_GET(self) -> None:
        self.do_HEAD()
        self.wfile.write(b"x" * 5_000)
        self.close_connection = True

    def log_message(self, *args: object) -> None:
        pass


def test_a_bucket_that_breaks_off_in_the_middle_is_unavailable():
    with open_bucket_on(BreaksOff) as broken, pytest.raises(StoreUnavailable):
        broken.open(SHA256)


class WithoutChecksums(BreaksOff):
    """A fake S3 that rejects the checksums that boto3 adds, as several services do."""

    def do_PUT(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        refused = [name for name in self.headers if "checksum" in name or "trailer" in name]
        self.send_response(501 if refused else 200)
        self.send_header("Content-Length", "0")
        self.end_headers()


def test_a_service_without_checksum_support_works():
    with open_bucket_on(WithoutChecksums) as plain:
        assert plain.put(io.BytesIO(CONTENT), "application/pdf", "a.pdf", "other").sha256 == SHA256


class WithoutBucket(BreaksOff):
    """Answers as S3 does for a bucket that does not exist: only the answer to GET has a body with the cause."""

    def do_HEAD(self) -> None:
        self.send_response(404)
        self.end_headers()

    def do_GET(self) -> None:
        self.do_HEAD()
        self.wfile.write(b"<Error><Code>NoSuchBucket</Code></Error>")


@pytest.mark.parametrize("read_file", [S3Store.has, S3Store.open])
def test_a_wrong_bucket_is_an_outage_and_not_a_missing_file(read_file):
    with open_bucket_on(WithoutBucket) as wrong_bucket, pytest.raises(StoreUnavailable):
        read_file(wrong_bucket, SHA256)


def test_an_unavailable_bucket_is_reported():
    with socket.socket() as taken:
        taken.bind(("127.0.0.1", 0))
        port = taken.getsockname()[1]
        unavailable = S3Store(f"s3://{BUCKET}", 1, endpoint=f"http://127.0.0.1:{port}", region="x")
        for act in (lambda: unavailable.has(SHA256), lambda: unavailable.open(SHA256)):
            with pytest.raises(StoreUnavailable):
                act()
        with pytest.raises(StoreUnavailable):
            unavailable.put(io.BytesIO(CONTENT), "application/pdf", "a.pdf", "other")


def test_the_settings_choose_the_store(tmp_path):
    options = {
        "SUYTON_DATABASE_URL": "sqlite:///x",
        "SUYTON_TEMPORAL_ADDRESS": "x:1",
        "SUYTON_STORE_DIR": str(tmp_path),
    }
    assert isinstance(build_document_store(Settings.read(options)), FolderStore)
    options |= {"SUYTON_STORE_DIR": "", "SUYTON_STORE_URL": "s3://suyton-papers"}
    options |= {"SUYTON_S3_REGION": "x"}
    assert isinstance(build_document_store(Settings.read(options)), S3Store)
