"""Page previews of PDFs: a PNG image and the text of each page.

PDFium runs in the calling process, so the service may pass only PDFs that it rendered itself. For untrusted uploads,
see ``uploads/previews.py``.
"""

import threading
from collections.abc import Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass
from functools import lru_cache
from hashlib import sha256
from io import BytesIO
from typing import Any

import pypdfium2
from PIL import Image

from suyton.adapters.documents.rectangle import Box
from suyton.domain.errors import DocumentDamaged

DOTS_PER_POINT = 2
"""Preview resolution, high enough to be sharp on a 2x display."""
PALETTE_SIZE = 32
"""Enough for text, a seal and a signature, at a third of the file size."""
CROP_MARGIN_POINTS = 28
PREVIEW_CACHE_SIZE = 64
UPLOAD_PICTURE_PIXELS = 1190, 3570
"""The width of an upload's picture, which is that of A4, and the height that makes a very long page narrower."""
FIRST_PAGES = 90
"""How many pages at the start of a long upload are previewed."""
LAST_PAGES = 10
"""How many pages at its end are previewed. Signatures are usually there."""
NEARLY_WHITE = 250
"""Grey levels above this (of 255) are invisible on paper."""

_PDFIUM_LOCK = threading.Lock()
"""PDFium is not thread-safe."""


@dataclass(frozen=True)
class PageText:
    """The text of one page, with one line per paragraph, the page's size in points, and its number from 1."""

    text: str
    width: int
    height: int
    number: int


@lru_cache(PREVIEW_CACHE_SIZE)
def extract_page_texts(pdf: bytes) -> tuple[PageText, ...]:
    with _open_pdf(pdf) as document:
        return tuple(
            _extract_page_text(_flatten_and_crop(document, index), index + 1) for index in range(len(document))
        )


@lru_cache(PREVIEW_CACHE_SIZE)
def render_page_png(pdf: bytes, page: int) -> bytes | None:
    """Render a page (counted from 1) as PNG, or return None if there is no such page."""
    with _open_pdf(pdf) as document:
        if not 1 <= page <= len(document):
            return None
        image: Image.Image = _flatten_and_crop(document, page - 1).render(scale=DOTS_PER_POINT).to_pil()
    return encode_png(image, PALETTE_SIZE)


def extract_upload_texts(pdf: bytes) -> list[PageText]:
    """Extract the text of the first and the last pages of an upload."""
    with _open_pdf(pdf) as document:
        indexes = range(len(document))
        shown_indexes = sorted({*indexes[:FIRST_PAGES], *indexes[-LAST_PAGES:]})
        return [_extract_page_text(_flatten(document, index), index + 1) for index in shown_indexes]


def render_upload_page(pdf: bytes, page: int) -> Image.Image | None:
    """Render the whole of a page (counted from 1) at a fixed width, or return None if there is no such page."""
    with _open_pdf(pdf) as document:
        if not 1 <= page <= len(document):
            return None
        pdf_page = _flatten(document, page - 1)
        scale = min(limit / side for limit, side in zip(UPLOAD_PICTURE_PIXELS, pdf_page.get_size(), strict=True))
        image: Image.Image = pdf_page.render(scale=scale).to_pil()
    return image


def encode_png(image: Image.Image, colours: int = 256) -> bytes:
    png = BytesIO()
    image.convert("RGB").quantize(colours, method=Image.Quantize.FASTOCTREE).save(png, "PNG")
    return png.getvalue()


def is_area_blank(pdf: bytes, page: int, box: Box, ignored: Box | None = None) -> bool:
    """Return whether ``box`` is blank outside the area ``ignored``. Pages count from 0."""
    with _open_pdf(pdf) as document:
        height = document[page].get_height()
        image: Image.Image = document[page].render(scale=DOTS_PER_POINT, grayscale=True).to_pil()

    def convert_box_to_pixels(box: Box) -> tuple[int, int, int, int]:
        sides = box.left, height - box.top, box.right, height - box.bottom
        left, top, right, bottom = (max(0, round(side * DOTS_PER_POINT)) for side in sides)
        return left, top, right, bottom

    if ignored is not None:
        image.paste(255, convert_box_to_pixels(ignored))
    return min(image.crop(convert_box_to_pixels(box)).tobytes(), default=255) > NEARLY_WHITE


def prepend_sheets(cover_pdf: bytes, pdf: bytes) -> bytes:
    """Put a cover's pages before a PDF, which then begins on a new sheet even if both sides are printed."""
    output = BytesIO()
    with _open_pdf(pdf) as document, pypdfium2.PdfDocument(cover_pdf) as cover:
        document.import_pages(cover, index=0)
        if len(cover) % 2:
            document.new_page(*cover.get_page_size(0), index=len(cover))
        document.save(output)
    return output.getvalue()


def count_pages(pdf: bytes) -> int:
    with _open_pdf(pdf) as document:
        return len(document)


def can_open_pdf(pdf: bytes) -> bool:
    try:
        return count_pages(pdf) > 0
    except DocumentDamaged:
        return False


@contextmanager
def _open_pdf(pdf: bytes) -> Iterator[Any]:
    """Open a PDF under the PDFium lock. Raises DocumentDamaged if it is not a PDF."""
    with _PDFIUM_LOCK:
        try:
            document = pypdfium2.PdfDocument(pdf)
        except pypdfium2.PdfiumError as error:
            raise DocumentDamaged(sha256=sha256(pdf).hexdigest()) from error
        try:
            document.init_forms()
            yield document
        finally:
            document.close()


def _flatten(document: Any, page_index: int) -> Any:
    """Return the page with its fields flattened, so that it shows number, date and signatures."""
    if document.formenv:
        with closing(document[page_index]) as page:
            page.flatten()
    return document[page_index]


def _flatten_and_crop(document: Any, page_index: int) -> Any:
    """Return the page of a generated PDF, flattened and with its margins cropped, which enlarges the text."""
    with closing(_flatten(document, page_index)) as page:
        object_bounds = [page_object.get_bounds() for page_object in page.get_objects(max_depth=1)]
        lefts, bottoms, rights, tops = zip(*(object_bounds or [page.get_mediabox()]), strict=True)
        page_left, page_bottom, page_right, page_top = page.get_mediabox()
        page.set_cropbox(
            max(page_left, min(lefts) - CROP_MARGIN_POINTS),
            max(page_bottom, min(bottoms) - CROP_MARGIN_POINTS),
            min(page_right, max(rights) + CROP_MARGIN_POINTS),
            min(page_top, max(tops) + CROP_MARGIN_POINTS),
        )
    return document[page_index]


def _extract_page_text(page: Any, number: int) -> PageText:
    # A wrapped line ends with a space, so join it to the next.
    lines = page.get_textpage().get_text_range().replace("\r\n", "\n").replace(" \n", " ")
    return PageText(lines.strip(), round(page.get_width()), round(page.get_height()), number)
