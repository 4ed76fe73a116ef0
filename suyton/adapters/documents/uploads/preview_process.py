"""The subprocess that renders a preview of one file.

Its arguments are the resource limits and ``PAGE``. It prints that page as PNG or, for page 0, the
text and size of the pages as JSON. It imports little, because a user is waiting.
"""

import json
import sys
from dataclasses import astuple

from suyton.adapters.documents.page_pictures import picture, words
from suyton.adapters.documents.sandbox import confine
from suyton.adapters.documents.uploads.photos import photos_to_pdf

PAGES_AT_MOST = 40
"""Pages previewed per file. To see more, the user opens the file."""


def main() -> None:
    (page,) = map(int, confine())
    pdf = sys.stdin.buffer.read()
    if pdf.startswith((b"\x89PNG", b"\xff\xd8\xff")):
        pdf = photos_to_pdf([pdf])
    if page:
        output = picture(pdf, page) or b""
    else:
        output = json.dumps([astuple(one) for one in words(pdf, PAGES_AT_MOST)]).encode()
    sys.stdout.buffer.write(output)


if __name__ == "__main__":
    main()
