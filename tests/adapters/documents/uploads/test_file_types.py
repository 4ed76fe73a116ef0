"""File types are detected from content: generated files, LibreOffice's, and malicious ones."""

import io
import random
import struct
import zipfile

import pytest

from suyton.adapters.documents.uploads.file_types import OLE_MAGIC, detect_file_kind, detect_zip_kind
from suyton.wording import LANGUAGES, Wording
from tests.adapters.documents.uploads.files import (
    FORBIDDEN_FILES,
    MACROS,
    TEXT,
    VALID_FILES,
    build_zip,
    read_sample,
    replace_parts,
    unzip_parts,
)


def detect_kind(content: bytes) -> str:
    return detect_file_kind(io.BytesIO(content))


@pytest.mark.parametrize("ending", VALID_FILES)
def test_a_file_of_every_allowed_kind_is_detected_by_its_content(ending):
    assert detect_kind(VALID_FILES[ending]) == ("txt" if ending == "csv" else ending)


@pytest.mark.parametrize("kind", FORBIDDEN_FILES)
def test_forbidden_kinds_are_detected_too(kind):
    assert detect_kind(FORBIDDEN_FILES[kind]) == kind


@pytest.mark.parametrize("ending", MACROS)
def test_a_document_that_can_run_code_is_detected(ending):
    assert detect_kind(MACROS[ending]) == "macros"


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_text_is_text_in_every_encoding_of_an_office(encoding):
    assert detect_kind(TEXT.encode(encoding)) == "txt"


def test_text_of_the_old_vietnamese_code_page_is_text():
    assert detect_kind("Đ ă â ê ô ơ ư".encode("cp1258")) == "txt"


@pytest.mark.parametrize("first", ["MZ là hai chữ", "BM", "RIFF", "a < b"])  # MZ are two letters
def test_text_may_begin_with_characters_that_mean_something_elsewhere(first):
    assert detect_kind(first.encode()) == "txt"


@pytest.mark.parametrize("place", [10, 300_000])
def test_a_file_with_a_nul_byte_anywhere_is_not_text(place):
    assert detect_kind(b"a" * place + b"\x00" + b"a") == "unknown"


def test_a_character_cut_in_two_between_chunks_is_still_text():
    assert detect_kind(b"a" * (256 * 1024 - 1) + "ộ".encode()) == "txt"


def test_a_page_hidden_in_utf_16_is_a_page():
    assert detect_kind("<html><script>".encode("utf-16")) == "html"


def test_a_word_document_that_only_calls_itself_macro_free_is_detected():
    types = b'<Types><Override ContentType="application/vnd.ms-word.document.macroEnabled"/></Types>'
    assert detect_kind(replace_parts(read_sample("docx"), **{"[Content_Types].xml": types})) == "macros"


def test_a_document_of_word_online_is_one():
    """Its main part is called otherwise, as ECMA-376, part 2, allows."""
    for ending, part in (("docx", "word/document"), ("xlsx", "xl/workbook")):
        moved = {
            name.replace(part, f"{part}2"): content.replace(part.encode(), f"{part}2".encode())
            for name, content in unzip_parts(VALID_FILES[ending]).items()
        }
        assert detect_kind(build_zip(moved)) == ending


@pytest.mark.parametrize("before", [b"\r\n", b"\xef\xbb\xbf", b"u\xabZ\x8a{\x9a\x9f\xa9\x00"])
def test_a_pdf_may_have_something_before_it(before):
    assert detect_kind(before + VALID_FILES["pdf"]) == "pdf"


def test_an_empty_library_of_macros_is_none():
    empty = {"Basic__script-lc.xml": b"<x/>", "Basic__Standard__script-lb.xml": b"<x/>"}
    assert detect_kind(replace_parts(read_sample("odt"), **empty)) == "odt"


def test_a_package_of_another_program_is_an_archive():
    assert detect_kind(build_zip({"[Content_Types].xml": b"", "ppt/presentation.xml": b""})) == "archive"
    assert detect_kind(build_zip({"mimetype": b"application/epub+zip"})) == "archive"
    assert detect_kind(VALID_FILES["xlsx"][:-30]) == "archive"


def test_a_package_with_endless_contents_is_not_read(monkeypatch):
    many = build_zip({f"{'x' * 200}{number}": b"" for number in range(5_000)})

    def opened(*_: object) -> None:
        raise AssertionError("its table of contents was read")

    monkeypatch.setattr(zipfile, "ZipFile", opened)
    assert detect_zip_kind(io.BytesIO(many)) == "archive"


def test_a_compound_file_with_a_circle_in_its_directory_ends():
    whole = bytearray(read_sample("doc"))
    first = int.from_bytes(whole[48:52], "little")
    table = int.from_bytes(whole[76:80], "little")
    place = (table + 1) * 512 + first * 4
    whole[place : place + 4] = first.to_bytes(4, "little")
    assert detect_kind(bytes(whole)) == "unknown"


@pytest.mark.parametrize("first", [0, 0x7FFF_FFFF])
def test_a_compound_file_whose_table_leads_back_to_itself_ends(first):
    """1.5 kB that claim to hold 2 TB. The package olefile does not end on it."""
    sectors = 0xFFFF_FFFF
    listed = 127
    sizes = (0, 0, sectors, first, 0, 4096, 0xFFFF_FFFE, 0, 1, sectors // listed)
    head = OLE_MAGIC + bytes(16) + struct.pack("<6H10L", 62, 3, 0xFFFE, 9, 6, 0, *sizes)
    circle = struct.pack("<128L", *[0] * listed, 1)
    assert detect_kind(head + bytes(109 * 4) + bytes(512) + circle) == "unknown"


@pytest.mark.parametrize("ending", ["doc", "docx", "odt"])
def test_damaged_office_files_are_detected_without_an_exception(ending):
    chance = random.Random(7)
    for _ in range(150):
        whole = bytearray(VALID_FILES[ending][: chance.randrange(9, len(VALID_FILES[ending]))])
        for _ in range(8):
            whole[chance.randrange(8, len(whole))] = chance.randrange(256)
        assert detect_kind(bytes(whole))


@pytest.mark.parametrize("language", LANGUAGES)
def test_every_kind_has_a_word(language):
    wording = Wording.load()
    for kind in (*VALID_FILES, *FORBIDDEN_FILES, "macros", "damaged"):
        assert wording.has_message(language, f"file_kind.{kind}"), kind
