"""The process that looks at one file: ``PAGE`` after its limits gives that page's picture, 0 the
words and sizes of all pages as JSON. It imports little, since a reader waits for it."""

import json
import sys
from dataclasses import astuple
from io import BytesIO

from PIL import Image, ImageOps

from suyton.documents.confined import confine
from suyton.documents.page_pictures import picture, words

PAGES_AT_MOST = 40
"""Shown of one file; whoever needs more opens the file."""
A4_INCHES = 8.27
LONGEST_SIDE = 2400
"""In pixels: enough to read a photographed page."""


def main() -> None:
    """Look and print."""
    (page,) = map(int, confine())
    pdf = _as_pdf(sys.stdin.buffer.read())
    if page:
        seen = picture(pdf, page) or b""
    else:
        seen = json.dumps([astuple(one) for one in words(pdf, PAGES_AT_MOST)]).encode()
    sys.stdout.buffer.write(seen)


def _as_pdf(given: bytes) -> bytes:
    """The file, or a page with the picture that it is, as wide as a sheet of A4."""
    if not given.startswith((b"\x89PNG", b"\xff\xd8\xff")):
        return given
    page = BytesIO()
    Image.MAX_IMAGE_PIXELS = None  # phones take 200 million; this process has a limit of its own
    with Image.open(BytesIO(given), formats=("PNG", "JPEG")) as found:
        found.thumbnail((LONGEST_SIDE, LONGEST_SIDE), reducing_gap=1)  # a JPEG is read smaller
        upright = ImageOps.exif_transpose(found).convert("RGB")
        upright.save(page, "PDF", resolution=upright.width / A4_INCHES)
    return page.getvalue()


if __name__ == "__main__":
    main()
