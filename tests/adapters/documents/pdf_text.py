"""Extract the text of a PDF with pypdf or Poppler."""

import io
import subprocess

import pypdf
import pytest

from tests.support.not_run import needs_pdfsig


def strip_whitespace(text: str) -> str:
    """Remove all whitespace, so that a comparison does not depend on where lines break."""
    return "".join(text.split())


def extract_text_with_pypdf(pdf: bytes) -> str:
    return strip_whitespace("".join(page.extract_text() for page in pypdf.PdfReader(io.BytesIO(pdf)).pages))


def by_poppler(pdf: bytes) -> str:
    read = subprocess.run(["pdftotext", "-", "-"], input=pdf, capture_output=True, check=True)
    return strip_whitespace(read.stdout.decode())


each_reader = pytest.mark.parametrize("read", [extract_text_with_pypdf, pytest.param(by_poppler, marks=needs_pdfsig)])
"""pdftotext comes with pdfsig."""


def extract_words(pdf: bytes) -> str:
    """Return the text with one space between any two words."""
    pages = pypdf.PdfReader(io.BytesIO(pdf)).pages
    return " ".join(" ".join(page.extract_text() for page in pages).split())
