"""Pages of our own papers as a web page shows them: a picture of each, and its words.

PDFium reads them in this process, so that only papers of our own making may be given here; for
what people upload, which may be made to do harm, see ``uploads/leafing.py``.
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

from suyton.documents.box import Box
from suyton.domain.errors import DocumentDamaged

DOTS_PER_POINT = 2
"""Sharp on a screen of double density."""
COLOURS = 32
"""Enough for ink, a seal and a signature; a page then has a third of its bytes."""
EDGE = 28
"""White left around what is drawn, in points: a centimetre."""
PAPERS_KEPT = 64
NEARLY_WHITE = 250
"""Of 255: nobody sees it on paper."""

_ONE_AT_A_TIME = threading.Lock()
"""PDFium may be used by one thread of a process at once."""


@dataclass(frozen=True)
class PageWords:
    """What stands on one page, a line for each paragraph, and the page's size in points."""

    text: str
    width: int
    height: int


@lru_cache(PAPERS_KEPT)
def words(pdf: bytes, most: int | None = None) -> tuple[PageWords, ...]:
    """The paper's pages, or the first ``most``, in words for whoever cannot see their pictures."""
    with _open_pdf(pdf) as document:
        return tuple(_words(_flat(document, number)) for number in range(len(document))[:most])


@lru_cache(PAPERS_KEPT)
def picture(pdf: bytes, page: int) -> bytes | None:
    """A page as PNG, the first being 1; None where the paper has no such page."""
    with _open_pdf(pdf) as document:
        if not 1 <= page <= len(document):
            return None
        drawn: Image.Image = _flat(document, page - 1).render(scale=DOTS_PER_POINT).to_pil()
    png = BytesIO()
    few = drawn.convert("RGB").quantize(COLOURS, method=Image.Quantize.FASTOCTREE)
    few.save(png, "PNG")
    return png.getvalue()


def is_blank(pdf: bytes, page: int, box: Box, besides: Box | None = None) -> bool:
    """Whether nothing is drawn within a box, whatever there is within another; the first page is 0."""
    with _open_pdf(pdf) as document:
        height = document[page].get_height()
        drawn: Image.Image = document[page].render(scale=DOTS_PER_POINT, grayscale=True).to_pil()

    def dots(box: Box) -> tuple[int, int, int, int]:
        sides = box.left, height - box.top, box.right, height - box.bottom
        left, top, right, bottom = (max(0, round(side * DOTS_PER_POINT)) for side in sides)
        return left, top, right, bottom

    if besides is not None:
        drawn.paste(255, dots(besides))
    return min(drawn.crop(dots(box)).tobytes(), default=255) > NEARLY_WHITE


def can_open(pdf: bytes) -> bool:
    """Tell whether PDFium finds a page in the file."""
    try:
        with _open_pdf(pdf) as document:
            return len(document) > 0
    except DocumentDamaged:
        return False


@contextmanager
def _open_pdf(pdf: bytes) -> Iterator[Any]:
    """Raises DocumentDamaged for what is no PDF."""
    with _ONE_AT_A_TIME:
        try:
            document = pypdfium2.PdfDocument(pdf)
        except pypdfium2.PdfiumError as fault:
            raise DocumentDamaged(sha256=sha256(pdf).hexdigest()) from fault
        try:
            document.init_forms()
            yield document
        finally:
            document.close()


def _flat(document: Any, number: int) -> Any:
    """The page with what stands in its fields (number, date, signatures), its white edge cut to a
    narrow one, so that its letters are as large as they can be."""
    if document.formenv:
        with closing(document[number]) as page:
            page.flatten()
    with closing(document[number]) as page:
        drawn = [one.get_bounds() for one in page.get_objects(max_depth=1)] or [page.get_mediabox()]
        left, bottom, right, top = page.get_mediabox()
        page.set_cropbox(
            max(left, min(one[0] for one in drawn) - EDGE),
            max(bottom, min(one[1] for one in drawn) - EDGE),
            min(right, max(one[2] for one in drawn) + EDGE),
            min(top, max(one[3] for one in drawn) + EDGE),
        )
    return document[number]


def _words(page: Any) -> PageWords:
    # A line that goes on below ends with the blank between the words.
    lines = page.get_textpage().get_text_range().replace("\r\n", "\n").replace(" \n", " ")
    return PageWords(lines.strip(), round(page.get_width()), round(page.get_height()))
