"""Sample papers, rendered with the same fonts on every machine."""

from functools import cache

from suyton.adapters.documents.typst_rendering import Content, RenderedPdf, TypstRenderer
from suyton.domain.documents import DocumentKind
from tests.papers.before_decision import EARLIER
from tests.papers.decision_contents import DRAWN
from tests.papers.samples import SIGNED_AT

RENDERER = TypstRenderer(system_fonts=False)


def render_paper(content: Content, kind: DocumentKind = DocumentKind.DECISION) -> RenderedPdf:
    return RENDERER.render(kind, content, SIGNED_AT)


@cache
def sample_pdf(name: str) -> bytes:
    """Render the sample with this reference image name, once."""
    kind, content = (DRAWN | EARLIER)[name]
    return render_paper(content, kind).pdf


AS_MARKUP = '#let x = 1 *đậm* _nghiêng_ $a^2$ \\ @nhãn "ngoặc" <label> // hết -- ~ = tựa'
