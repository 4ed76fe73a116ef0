"""Page images of a paper, for previews."""

from base64 import b64encode
from dataclasses import dataclass, replace
from hashlib import sha256
from itertools import pairwise

from suyton.adapters.documents.page_images import PageText, extract_page_texts, render_page_png


@dataclass(frozen=True)
class PdfPreview:
    """A preview for ``parts/pdf_preview.html``. ``url`` is the PDF's URL; add ``?page=1`` for a page image."""

    url: str
    pages: tuple[PageText, ...]
    sha256: str
    image_urls: tuple[str, ...] = ()
    """Page images as data URLs, for a paper that is not stored and so has no URL."""

    @property
    def left_out_pages(self) -> range:
        """The numbers of the pages in the middle of a long upload, which are not shown."""
        gaps = (range(page.number + 1, next_page.number) for page, next_page in pairwise(self.pages))
        return next(filter(None, gaps), range(0))


def build_paper_preview(pdf: bytes, url: str) -> PdfPreview:
    return PdfPreview(url, extract_page_texts(pdf), sha256(pdf).hexdigest())


def build_inline_preview(pdf: bytes, max_pictures: int | None = None) -> PdfPreview:
    """Build a preview with inline page images, for a PDF that has no URL. Pages beyond the limit are only text."""
    preview = build_paper_preview(pdf, "")
    picture_count = len(preview.pages[:max_pictures])
    pngs = (render_page_png(pdf, page_number) or b"" for page_number in range(1, picture_count + 1))
    return replace(preview, image_urls=tuple(f"data:image/png;base64,{b64encode(png).decode()}" for png in pngs))
