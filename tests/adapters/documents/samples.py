"""Papers drawn with the same faces on every machine."""

from functools import cache

from suyton.adapters.documents.rendering import Content, Rendered, TypstRenderer
from suyton.domain.documents import DocumentKind
from tests.papers.drawn import DRAWN
from tests.papers.earlier import EARLIER
from tests.papers.samples import AT

RENDERER = TypstRenderer(system_fonts=False)


def draw(content: Content, kind: DocumentKind = DocumentKind.DECISION) -> Rendered:
    return RENDERER.render(kind, content, AT)


@cache
def sample_pdf(name: str) -> bytes:
    """A sample by the name of its picture, drawn once."""
    kind, content = (DRAWN | EARLIER)[name]
    return draw(content, kind).pdf
