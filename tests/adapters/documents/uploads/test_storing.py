"""How an upload reaches the store. Nothing of a refused upload is stored."""

import io
from pathlib import Path

import pytest
from pypdf import PdfWriter

from suyton.adapters.documents.folder_store import FolderStore
from suyton.adapters.documents.uploads.intake import Uploads
from suyton.adapters.sandbox import SandboxedProcess
from suyton.domain.documents import ALLOWED_FILE_TYPES, MEDIA_TYPES, UploadRule
from suyton.domain.errors import FileKindRefused, FileMisnamed
from suyton.wording import Wording
from tests.adapters.documents.uploads.files import FORBIDDEN_FILES, MACROS, VALID_FILES, build_photo

REPORT = Path(__file__).parents[4] / "docs/dossier/achievement_report.pdf"


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    return tmp_path / "documents"


@pytest.fixture
def uploads(folder: Path) -> Uploads:
    return Uploads(FolderStore(folder, 1), UploadRule())


@pytest.mark.parametrize("ending", VALID_FILES)
def test_a_file_is_stored_whole_under_its_plain_name_and_real_type(uploads, ending, folder):
    stored = uploads.validate_and_store(io.BytesIO(VALID_FILES[ending]), f"Đề nghị.{ending.upper()}", "other")
    assert (stored.name, stored.media_type) == (f"De-nghi.{ending}", MEDIA_TYPES[ending])
    assert (folder / stored.sha256[:2] / stored.sha256).read_bytes() == VALID_FILES[ending]


@pytest.mark.parametrize("kind", FORBIDDEN_FILES)
def test_a_forbidden_upload_is_refused_by_its_real_type_whatever_its_name(uploads, kind, folder):
    with pytest.raises(FileKindRefused) as refusal:
        uploads.validate_and_store(io.BytesIO(FORBIDDEN_FILES[kind]), "bao-cao.pdf", "other")
    assert refusal.value.facts["found"] == kind
    assert refusal.value.facts["allowed"] == ", ".join(ALLOWED_FILE_TYPES)
    assert not folder.exists()


@pytest.mark.parametrize("ending", MACROS)
def test_macros_are_refused_under_any_name(uploads, ending):
    with pytest.raises(FileKindRefused):
        uploads.validate_and_store(io.BytesIO(MACROS[ending]), f"a.{ending.replace('m', 'x')}", "other")


def build_locked_pdf(user: str, owner: str) -> bytes:
    """A PDF with passwords: to open it, and to print it."""
    written = io.BytesIO()
    writer = PdfWriter()
    writer.add_blank_page(595, 842)
    writer.encrypt(user, owner, algorithm="AES-256")
    writer.write(written)
    return written.getvalue()


@pytest.mark.parametrize(
    ("content", "found"),
    [
        (b"%PDF-1.7\n", "damaged"),
        (REPORT.read_bytes()[:15_000], "damaged"),
        (build_locked_pdf("mật khẩu", "khác"), "encrypted"),  # password; other
        (b"%PDF-1.7\n%%EOF\n", "damaged"),
        (VALID_FILES["pdf"].replace(b"[3 0 R]/Count 1", b"[]/Count 0"), "damaged"),
    ],
    ids=["its head alone", "half of it", "behind a password", "empty", "no page listed"],
)
def test_a_pdf_that_nobody_could_read_is_refused(uploads, content, found, folder):
    with pytest.raises(FileKindRefused) as refusal:
        uploads.validate_and_store(io.BytesIO(content), "bao-cao.pdf", "other")
    assert refusal.value.facts["found"] == found
    assert not folder.exists()


def test_a_pdf_with_a_visible_page_is_taken_without_a_subprocess(uploads, monkeypatch):
    monkeypatch.delattr(SandboxedProcess, "run_module")
    assert uploads.validate_and_store(io.BytesIO(REPORT.read_bytes()), "a.pdf", "other").name == "a.pdf"


def test_a_pdf_that_only_forbids_printing_is_taken(uploads):
    assert (
        uploads.validate_and_store(io.BytesIO(build_locked_pdf(user="", owner="khác")), "a.pdf", "other").name  # other
        == "a.pdf"
    )


@pytest.mark.parametrize(
    ("kind", "ending"), [("png", "jpg"), ("rtf", "doc"), ("xlsx", "xls"), ("jpg", "heic"), ("txt", "xls")]
)
def test_an_allowed_type_under_another_name_is_stored_as_what_it_is(uploads, kind, ending):
    stored = uploads.validate_and_store(io.BytesIO(VALID_FILES[kind]), f"bao-cao.{ending}", "other")
    assert (stored.name, stored.media_type) == (f"bao-cao.{kind}", MEDIA_TYPES[kind])


def test_text_under_the_name_of_a_script_is_refused(uploads, folder):
    with pytest.raises(FileMisnamed) as refusal:
        uploads.validate_and_store(io.BytesIO(VALID_FILES["txt"]), "bao-cao.bat", "other")
    assert refusal.value.facts == {"name": "bao-cao.bat", "said": "bat", "found": "txt"}
    assert not folder.exists()


@pytest.mark.parametrize(
    ("paper_kind", "allowed"), [("paper_original", "pdf, png, jpg"), ("history_list", "xlsx, xls, ods, csv, docx")]
)
def test_a_refusal_says_how_to_save_the_file_and_lists_the_types_of_its_field(uploads, paper_kind, allowed):
    with pytest.raises(FileKindRefused) as refusal:
        uploads.validate_and_store(io.BytesIO(build_photo("TIFF")), "quet.tif", paper_kind)
    message = Wording.load().format_message("en", "error.file_kind_refused", **refusal.value.facts)
    assert "save it as PDF or JPG" in message
    assert message.endswith(f": {allowed}.")


def test_a_web_archive_that_is_named_as_a_word_file_is_a_web_page(uploads):
    with pytest.raises(FileKindRefused) as refusal:
        uploads.validate_and_store(
            io.BytesIO(b"MIME-Version: 1.0\r\nContent-Type: multipart/related"), "a.doc", "other"
        )
    assert refusal.value.facts["found"] == "html"


def test_an_old_word_file_with_a_password_is_refused(uploads):
    content = bytearray(VALID_FILES["doc"])
    content[content.index(b"\xec\xa5") + 11] |= 1  # the flag in the header of Word's stream
    with pytest.raises(FileKindRefused) as refusal:
        uploads.validate_and_store(io.BytesIO(content), "a.doc", "other")
    assert refusal.value.facts["found"] == "encrypted"


def test_a_name_without_an_ending_gets_the_one_of_its_content(uploads):
    # In English: report
    assert uploads.validate_and_store(io.BytesIO(VALID_FILES["pdf"]), "Báo cáo", "other").name == "Bao-cao.pdf"
    for ending in (".jpeg", ".jfif", ""):
        # In English: photo
        assert uploads.validate_and_store(io.BytesIO(VALID_FILES["jpg"]), f"ảnh{ending}", "other").name == "anh.jpg"
    taken = uploads.validate_and_store(io.BytesIO(VALID_FILES["pdf"]), "Tờ trình số 15.2026", "other")
    assert taken.name == "To-trinh-so-15-2026.pdf"


def test_a_province_may_allow_less(folder):
    strict = Uploads(FolderStore(folder, 1), UploadRule(("pdf",), name_letters=20))
    with pytest.raises(FileKindRefused) as refusal:
        strict.validate_and_store(io.BytesIO(VALID_FILES["csv"]), "a.csv", "other")
    assert refusal.value.facts == {"name": "a.csv", "found": "csv", "allowed": "pdf"}
    stored = strict.validate_and_store(io.BytesIO(VALID_FILES["pdf"]), "a" * 90 + ".pdf", "other")
    assert len(stored.name) == 20
