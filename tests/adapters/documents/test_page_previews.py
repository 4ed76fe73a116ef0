"""Uploads are previewed as images that the service renders itself."""

import io
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from PIL import Image

from suyton.adapters.documents.folder_store import FolderStore
from suyton.adapters.documents.uploads.previews import PagePreviews
from suyton.adapters.sandbox import MAX_CONCURRENT, MAX_WAITING, SandboxedProcess
from suyton.domain.errors import CheckerBusy, FileTooComplex

pytestmark = pytest.mark.slow

SHEET = (620, 877)


@pytest.fixture
def store(tmp_path: Path) -> FolderStore:
    return FolderStore(tmp_path, 5)


def build_scanned_sheets(form: str, pages: int = 1) -> bytes:
    """Sheets as a scanner gives them, each of another grey."""
    sheets = [Image.new("RGB", SHEET, (200 + number,) * 3) for number in range(pages)]
    file = io.BytesIO()
    more = {"save_all": True, "append_images": sheets[1:]} if form == "PDF" else {}
    sheets[0].save(file, form, **more)
    return file.getvalue()


def store_pdf(store: FolderStore, content: bytes) -> str:
    return store.put(io.BytesIO(content), "application/pdf", "x.pdf", "other").sha256


@pytest.mark.parametrize(("form", "pages"), [("PDF", 2), ("PNG", 1), ("JPEG", 1)])
def test_a_scan_is_seen_page_by_page(store, form, pages):
    previews = PagePreviews(store)
    sha256 = store_pdf(store, build_scanned_sheets(form, pages))
    assert len(previews.extract_page_texts(sha256)) == pages
    for page in range(1, pages + 1):
        seen = Image.open(io.BytesIO(previews.render_page_png(sha256, page)))
        assert seen.format == "PNG"
        assert abs(seen.height / seen.width - SHEET[1] / SHEET[0]) < 0.01
    assert previews.render_page_png(sha256, pages + 1) == b""


def test_a_published_photo_is_white_where_it_was_transparent(store):
    drawing = io.BytesIO()
    Image.new("P", (40, 40)).save(drawing, "PNG", transparency=0)
    photo = PagePreviews(store).render_photo_jpeg(store_pdf(store, drawing.getvalue()))
    assert Image.open(io.BytesIO(photo)).convert("L").getpixel((20, 20)) > 250


def test_the_preview_of_a_pdf_without_pages_is_refused(store):
    with pytest.raises(FileTooComplex):
        PagePreviews(store).extract_page_texts(store_pdf(store, b"%PDF-1.7\nnothing"))


def test_a_file_that_takes_all_its_time_is_not_tried_again_for_each_page(store, monkeypatch):
    tried = []

    def hard(_: SandboxedProcess, module: str, page: str, *, stdin: bytes) -> bytes:
        tried.append(page)
        raise FileTooComplex()

    monkeypatch.setattr(SandboxedProcess, "run_module", hard)
    previews = PagePreviews(store)
    sha256 = store_pdf(store, build_scanned_sheets("PDF"))
    for page in range(1, 5):
        with pytest.raises(FileTooComplex):
            previews.render_page_png(sha256, page)
    assert tried == ["1"]
    assert previews.render_page_png(sha256, 10**9) == b""


def test_few_wait_for_a_hard_file_and_the_rest_of_the_service_goes_on(monkeypatch):
    over = threading.Event()
    begun = threading.Semaphore(0)

    def hard(_: SandboxedProcess, module: str, *, stdin: bytes) -> bytes:
        begun.release()
        assert over.wait(10)
        return b""

    monkeypatch.setattr(SandboxedProcess, "_run_in_free_slot", hard)
    sandbox = SandboxedProcess()
    with ThreadPoolExecutor(MAX_CONCURRENT + MAX_WAITING) as readers:
        for _ in range(MAX_CONCURRENT + MAX_WAITING):
            readers.submit(sandbox.run_module, "any")
            begun.acquire()
        with pytest.raises(CheckerBusy):
            sandbox.run_module("any")
        over.set()
    assert sandbox.run_module("any") == b""
