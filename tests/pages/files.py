"""Files as people read them and hand them back."""

from io import BytesIO

from openpyxl import Workbook
from pypdf import PdfReader


def read_pdf_text(pdf: bytes) -> str:
    """What stands on all pages, with one blank between any two words."""
    return " ".join(" ".join(page.extract_text() for page in PdfReader(BytesIO(pdf)).pages).split())


def save_to_bytes(workbook: Workbook) -> bytes:
    file = BytesIO()
    workbook.save(file)
    return file.getvalue()
