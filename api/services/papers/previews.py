"""Page images of a paper, for previews."""

from base64 import b64encode
from dataclasses import dataclass, replace
from hashlib import sha256

from starlette.responses import Response

from suyton.adapters.documents.page_pictures import PageText, extract_page_texts, render_page_png
from suyton.domain.errors import Unknown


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


def build_paper_preview(paper: Response | bytes, address: str) -> PaperShown:
    """Build the preview of a rendered or stored PDF."""
    pdf = _pdf_of(paper)
    return PaperShown(address, extract_page_texts(pdf), sha256(pdf).hexdigest())


def build_inline_preview(pdf: bytes) -> PaperShown:
    """Build a preview with inline page images, for a PDF that has no URL."""
    preview = build_paper_preview(pdf, "")
    pages = (render_page_png(pdf, page) or b"" for page in range(1, len(preview.pages) + 1))
    return replace(
        preview, pictures=tuple(f"data:image/png;base64,{b64encode(one).decode()}" for one in pages)
    )


def picture_of_page(paper: Response | bytes, page: int) -> Response:
    """Render one page as a PNG response; raise Unknown if there is no such page."""
    return as_picture(render_page_png(_pdf_of(paper), page), page)


def as_picture(png: bytes | None, page: int) -> Response:
    """Wrap a page image in a response; raise Unknown if there is none."""
    if not png:
        raise Unknown(noun="page", id=str(page))
    return Response(png, media_type="image/png")


def _pdf_of(paper: Response | bytes) -> bytes:
    return paper if isinstance(paper, bytes) else bytes(paper.body)
