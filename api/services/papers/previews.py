"""Page images of a paper, for previews."""

from base64 import b64encode
from dataclasses import dataclass, replace
from hashlib import sha256

from suyton.adapters.documents.page_pictures import PageText, extract_page_texts, render_page_png


@dataclass(frozen=True)
class PaperShown:
    """A paper's preview for ``parts/paper.html``.

    ``address`` is the PDF's URL; with ``?page=1`` it returns an image of that page.
    """

    address: str
    pages: tuple[PageText, ...]
    sha256: str
    pictures: tuple[str, ...] = ()
    """Page images as data URLs, for a paper that is not stored and so has no URL."""


def build_paper_preview(pdf: bytes, address: str) -> PaperShown:
    """Build the preview of a rendered or stored PDF."""
    return PaperShown(address, extract_page_texts(pdf), sha256(pdf).hexdigest())


def build_inline_preview(pdf: bytes) -> PaperShown:
    """Build a preview with inline page images, for a PDF that has no URL."""
    preview = build_paper_preview(pdf, "")
    pages = (render_page_png(pdf, page) or b"" for page in range(1, len(preview.pages) + 1))
    return replace(
        preview, pictures=tuple(f"data:image/png;base64,{b64encode(one).decode()}" for one in pages)
    )
