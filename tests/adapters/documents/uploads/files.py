"""Small files of every allowed upload type, and of forbidden types.

Those in ``kept_uploads`` were written by LibreOffice; the others are generated here.
"""

import io
import zipfile
from collections.abc import Mapping
from io import BytesIO
from pathlib import Path

from openpyxl import Workbook
from PIL import Image

from tests.support.papers.plain_papers import build_plain_pdf

SAMPLES_DIR = Path(__file__).parents[1] / "kept_uploads"
TEXT = "Báo cáo thành tích năm 2023\r\n"


def read_sample(ending: str) -> bytes:
    return (SAMPLES_DIR / f"bao-cao.{ending}").read_bytes()


def build_workbook() -> bytes:
    book = Workbook()
    written = io.BytesIO()
    book.active["A1"] = "Điểm"  # type: ignore[index]
    book.save(written)
    return written.getvalue()


def build_zip(parts: Mapping[str, bytes]) -> bytes:
    """A ZIP package of these parts, in this order."""
    written = io.BytesIO()
    with zipfile.ZipFile(written, "w", zipfile.ZIP_DEFLATED) as package:
        for name, content in parts.items():
            package.writestr(name, content)
    return written.getvalue()


def unzip_parts(package: bytes) -> dict[str, bytes]:
    with zipfile.ZipFile(io.BytesIO(package)) as opened:
        return {name: opened.read(name) for name in opened.namelist()}


def replace_parts(package: bytes, **parts: bytes) -> bytes:
    """The package with parts put in or replaced; ``__`` in a name stands for a slash."""
    new = {name.replace("__", "/"): part for name, part in parts.items()}
    return build_zip(unzip_parts(package) | new)


def rename_inner_entry(compound: bytes, old: str, new: str) -> bytes:
    """A compound file with one entry of its directory under another name."""
    here, there = (name.encode("utf-16-le").ljust(64, b"\0") for name in (old, new))
    before = here + (2 * len(old) + 2).to_bytes(2, "little")
    assert compound.count(before) == 1
    return compound.replace(before, there + (2 * len(new) + 2).to_bytes(2, "little"))


VALID_FILES = {
    "txt": TEXT.encode(),
    "csv": "mã;điểm\nI.1;5\n".encode(),
    "rtf": read_sample("rtf"),
    "doc": read_sample("doc"),
    "docx": read_sample("docx"),
    "odt": read_sample("odt"),
    "pdf": build_plain_pdf(),
    "xls": rename_inner_entry(read_sample("doc"), "WordDocument", "Workbook"),
    "xlsx": build_workbook(),
    "ods": replace_parts(read_sample("odt"), mimetype=b"application/vnd.oasis.opendocument.spreadsheet"),
    "png": b"\x89PNG\r\n\x1a\n\x00\x00\x00\x0dIHDR",
    "jpg": b"\xff\xd8\xff\xe0\x00\x10JFIF",
}
"""One file of each allowed kind, by its ending."""

FORBIDDEN_FILES = {
    "empty": b"",
    "heic": b"\x00\x00\x00\x18ftypheic\x00\x00\x00\x00mif1heic",
    "executable": b"MZ\x90\x00\x03\x00\x00\x00",
    "script": b"#!/bin/sh\nrm -rf /\n",
    "html": b"\xef\xbb\xbf \n<!DOCTYPE HTML><html><script>alert(1)</script>",
    "svg": b'<?xml version="1.0"?>\n<svg xmlns="http://www.w3.org/2000/svg"><script/></svg>',
    "xml": b'<?xml version="1.0"?><a/>',
    "picture": b"GIF89a\x01\x00\x01\x00\x00",
    "archive": build_zip({"a.txt": b"x"}),
    "encrypted": rename_inner_entry(read_sample("doc"), "WordDocument", "EncryptedPackage"),
    "unknown": b"\x00\x01\x02\x03",
}
"""One file of each kind that nobody may hand in, by what it is taken for."""

MACROS = {
    "docm": replace_parts(read_sample("docx"), word__vbaProject_bin=b"x").replace(b"_bin", b".bin"),
    "xlsm": replace_parts(build_workbook(), xl__macrosheets__sheet1=b"<x/>"),
    "odt": replace_parts(read_sample("odt"), Basic__Standard__Module1=b"Sub Main"),
    "doc": rename_inner_entry(read_sample("doc"), "WordDocument", "Macros"),
}
"""Documents that can run code."""


def build_photo(kind="JPEG", size=(600, 800), colour="white", mode="RGB", **options):
    file = BytesIO()
    Image.new(mode, size, colour).save(file, kind, **options)
    return file.getvalue()
