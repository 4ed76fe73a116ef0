"""The subprocess that renders a preview of one file.

Its arguments are the resource limits and ``PAGE``. It prints that page as PNG or, for page 0, the
text and size of the pages as JSON. It imports little, because a user is waiting.
"""

import json
import sys
from dataclasses import astuple

from suyton.adapters.documents.page_pictures import MAX_PAGES, extract_page_texts, render_page_png
from suyton.adapters.documents.uploads.photos import photos_to_pdf
from suyton.adapters.sandbox import apply_resource_limits


def main() -> None:
    (page,) = map(int, apply_resource_limits())
    pdf = sys.stdin.buffer.read()
    if pdf.startswith((b"\x89PNG", b"\xff\xd8\xff")):
        pdf = photos_to_pdf([pdf])
    if page:
        output = render_page_png(pdf, page) or b""
    else:
        output = json.dumps([astuple(one) for one in extract_page_texts(pdf, MAX_PAGES)]).encode()
    sys.stdout.buffer.write(output)


if __name__ == "__main__":
    main()
