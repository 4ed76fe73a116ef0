"""Compare rendered pages with reviewed reference images.

After an intended change, run the test with ``SUYTON_TEST_KEEP_PICTURES=1``, review every image that changed, and commit
it.
"""

import os
from pathlib import Path

import pypdfium2
from PIL import Image, ImageChops

REFERENCE_DIR = Path(__file__).with_name("kept_pictures")
DOTS_PER_INCH = 50
SEEN = 60
"""Greys of 255 by which a dot must differ to be seen as another; less is the smoothing of edges."""
DOTS_ALLOWED = 12
"""Fewer than one letter of the text has."""


def render_pages(pdf: bytes) -> list[Image.Image]:
    """Each page in greys, at a resolution where a word is still a shape of its own."""
    document = pypdfium2.PdfDocument(pdf)
    try:
        return [page.render(scale=DOTS_PER_INCH / 72).to_pil().convert("L") for page in document]
    finally:
        document.close()


def count_differing_dots(picture: Image.Image, other: Image.Image) -> int:
    """How many dots of two pictures are seen to differ; all of them where the sizes do."""
    if picture.size != other.size:
        return picture.width * picture.height
    histogram = ImageChops.difference(picture, other).histogram()
    return sum(histogram[SEEN:])


def assert_matches_reference(name: str, pdf: bytes) -> None:
    """Compare each page of ``pdf`` with its reference image ``name-1.png``, ``name-2.png`` …"""
    rendered = render_pages(pdf)
    if os.environ.get("SUYTON_TEST_KEEP_PICTURES"):
        _save_references(name, rendered)
    references = sorted(REFERENCE_DIR.rglob(f"{name}-?.png"))
    assert len(references) == len(rendered), f"{name}: {len(rendered)} pages, {len(references)} are kept"
    for file, page in zip(references, rendered, strict=True):
        with Image.open(file) as picture:
            apart = count_differing_dots(page, picture.convert("L"))
        assert apart <= DOTS_ALLOWED, f"{file.name}: {apart} dots differ"


def _save_references(name: str, rendered: list[Image.Image]) -> None:
    (REFERENCE_DIR / name).mkdir(exist_ok=True)
    for old in REFERENCE_DIR.rglob(f"{name}-?.png"):
        old.unlink()
    for number, page in enumerate(rendered, start=1):
        page.quantize(32).save(REFERENCE_DIR / name / f"{name}-{number}.png", optimize=True)
