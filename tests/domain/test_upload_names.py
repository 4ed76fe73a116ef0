"""Any uploaded file name is turned into one that every system here can store."""

import unicodedata

import pytest
from hypothesis import given
from hypothesis import strategies as st

from suyton.domain.documents import (
    ALLOWED_FILE_TYPES,
    MAX_NAME_LENGTH,
    MAX_ORIGINAL_NAME_LENGTH,
    get_file_extension,
    make_safe_download_name,
    make_safe_file_name,
    sanitize_file_name,
)


@pytest.mark.parametrize(
    ("sent", "kept"),
    [
        ("Báo cáo thành tích.pdf", "Bao-cao-thanh-tich.pdf"),
        (unicodedata.normalize("NFD", "Đề nghị khen thưởng.PDF"), "De-nghi-khen-thuong.pdf"),
        ("đường Đỗ Ước.pdf", "duong-Do-Uoc.pdf"),
        ("../../etc/passwd", "passwd.pdf"),
        ("C:\\Users\\an\\to trinh.pdf", "to-trinh.pdf"),
        ("CON.pdf", "tep-CON.pdf"),
        ("com¹.pdf", "tep-com1.pdf"),
        ("a.exe.pdf", "a-exe.pdf"),
        ("Phần 2. Số liệu", "Phan-2-So-lieu.pdf"),
        ("công_văn (1) №7.pdf", "cong-van-1-No7.pdf"),
        ("", "tep.pdf"),
        ("报告.pdf", "tep.pdf"),
        ("phieu\u202efdp.pdf", "phieu-fdp.pdf"),
    ],
)
def test_a_name_is_sanitized(sent, kept):
    assert make_safe_file_name(sent, "pdf") == kept


@given(st.text(max_size=300), st.sampled_from(ALLOWED_FILE_TYPES), st.integers(20, 80))
def test_every_name_becomes_one_that_any_system_takes(sent, kind, letters):
    safe_name = make_safe_file_name(sent, kind, letters)
    stem, dot, ending = safe_name.rpartition(".")
    assert (dot, ending) == (".", kind)
    assert 1 <= len(stem) <= letters - len(kind) - 1
    assert all(sign.isascii() and (sign.isalnum() or sign == "-") for sign in stem)
    assert not stem.startswith("-")
    assert not stem.endswith("-")
    assert stem.lower() not in {"con", "prn", "aux", "nul", "com1", "lpt9"}
    assert make_safe_file_name(safe_name, kind, letters) == safe_name
    assert get_file_extension(safe_name) == kind


def test_a_name_that_is_a_device_is_caught_in_every_spelling():
    for device in ("nul", "Prn", "AUX", "lpt1", "ＣＯＮ"):
        assert make_safe_file_name(f"{device}.txt", "txt").startswith("tep-")


def test_a_long_name_keeps_its_extension():
    safe_name = make_safe_file_name("Báo cáo " * 20 + ".docx", "docx")
    assert len(safe_name) <= MAX_NAME_LENGTH
    assert safe_name.endswith(".docx")


@pytest.mark.parametrize(
    ("given", "kept"),
    [
        ("Báo cáo.pdf", "Báo cáo.pdf"),
        ("/etc/passwd", "passwd"),
        ("C:\\Users\\an\\to-trinh.docx", "to-trinh.docx"),
        ("a\r\nSet-Cookie: x.pdf", "aSet-Cookie: x.pdf"),
        ("phieu\u202efdp.exe", "phieufdp.exe"),
        ("Ba\u0301o ca\u0301o.pdf", "Báo cáo.pdf"),
        ("", ""),
    ],
)
def test_a_name_as_it_was_sent_loses_folders_and_tricks(given, kept):
    assert sanitize_file_name(given) == kept


def test_a_long_name_as_it_was_sent_keeps_its_extension():
    cleaned = sanitize_file_name("á" * 400 + ".pdf")
    assert len(cleaned) == MAX_ORIGINAL_NAME_LENGTH
    assert cleaned.endswith(".pdf")


@pytest.mark.parametrize(
    ("asked", "name"),
    [
        ("Báo cáo.PDF", "Báo cáo.PDF"),
        ("ảnh.jpeg", "ảnh.jpeg"),
        ("Báo cáo", "Báo cáo"),  # report
        ("a.bat", "a.bat.txt"),
        ("a.bat ", "a.bat.txt"),
        ("a.bat.", "a.bat..txt"),
        ("a.pdf.html", "a.pdf.html.txt"),
        ("a.settingcontent-ms", "a.settingcontent-ms.txt"),
        ("x/../a.docm", "a.docm.txt"),
    ],
)
def test_a_file_is_given_under_no_name_that_would_run_it(asked, name):
    assert make_safe_download_name(asked) == name
