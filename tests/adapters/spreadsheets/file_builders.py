"""Builds small spreadsheet files in each format."""

import re
import zipfile
from io import BytesIO

from openpyxl import Workbook


def build_workbook(*rows):
    book = Workbook()
    for row in rows:
        book.active.append(row)
    return book


def save_workbook(book):
    out = BytesIO()
    book.save(out)
    return out.getvalue()


def build_xlsx(*rows):
    return save_workbook(build_workbook(*rows))


def zip_parts(parts):
    out = BytesIO()
    with zipfile.ZipFile(out, "w", zipfile.ZIP_DEFLATED) as archive:
        for name, content in parts.items():
            archive.writestr(name, content)
    return out.getvalue()


def unzip_parts(content):
    with zipfile.ZipFile(BytesIO(content)) as archive:
        return {name: archive.read(name) for name in archive.namelist()}


def build_ods(rows, *, styles="", table=""):
    """Build an ODS file from the XML of its rows, its styles and its table's attributes."""
    namespaces = " ".join(
        f'xmlns:{name}="urn:oasis:names:tc:opendocument:xmlns:{name}:1.0"'
        for name in ("office", "style", "table", "text")
    )
    content = (
        f"<office:document-content {namespaces}>"
        f"<office:automatic-styles>{styles}</office:automatic-styles><office:body>"
        f'<office:spreadsheet><table:table table:name="Sheet" {table}>{rows}</table:table>'
        "</office:spreadsheet></office:body></office:document-content>"
    )
    return zip_parts({"content.xml": content})


def build_ods_row(text, *, row="", cell=""):
    """Build the XML of a row with one cell, from the attributes of both."""
    paragraph = "" if text is None else f"<text:p>{text}</text:p>"
    return f"<table:table-row {row}><table:table-cell {cell}>{paragraph}</table:table-cell></table:table-row>"


def rewrite_part(content, name, pattern, replacement):
    """Replace a regular expression in one part of a zipped file."""
    parts = unzip_parts(content)
    return zip_parts(parts | {name: re.sub(pattern, replacement, parts[name].decode())})
