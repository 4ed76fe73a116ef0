"""The process that looks at one file: ``PAGE`` after its limits gives that page's picture, 0 the
words and sizes of all pages as JSON. It imports little, since a reader waits for it."""

import json
import sys
from dataclasses import astuple

from suyton.documents.confined import confine
from suyton.documents.page_pictures import picture, words
from suyton.documents.uploads.photos import photos_to_pdf

PAGES_AT_MOST = 40
"""Shown of one file; whoever needs more opens the file."""


def main() -> None:
    """Look and print."""
    (page,) = map(int, confine())
    pdf = sys.stdin.buffer.read()
    if pdf.startswith((b"\x89PNG", b"\xff\xd8\xff")):
        pdf = photos_to_pdf([pdf])
    if page:
        seen = picture(pdf, page) or b""
    else:
        seen = json.dumps([astuple(one) for one in words(pdf, PAGES_AT_MOST)]).encode()
    sys.stdout.buffer.write(seen)


if __name__ == "__main__":
    main()
