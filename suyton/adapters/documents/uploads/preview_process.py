"""The subprocess that renders a preview of one file.

Its arguments are the resource limits and ``PAGE``. It prints that page as PNG or, for page 0, the
text and size of the pages as JSON. It imports little, because a user is waiting.
"""

import json
import sys
from dataclasses import astuple

from PIL import ImageOps

from suyton.adapters.documents.page_images import (
    UPLOAD_PICTURE_PIXELS,
    PageText,
    encode_png,
    extract_upload_texts,
    render_upload_page,
)
from suyton.adapters.documents.uploads.photos_to_pdf import load_upright_photo
from suyton.adapters.sandbox import apply_resource_limits


def main() -> None:
    """Write a PNG of the requested page to stdout, or for page 0 the texts of the pages as JSON."""
    (page_number,) = map(int, apply_resource_limits())
    content = sys.stdin.buffer.read()
    photo = load_upright_photo(content) if content.startswith((b"\x89PNG", b"\xff\xd8\xff")) else None

    if not page_number:
        texts = [PageText("", photo.width, photo.height, number=1)] if photo else extract_upload_texts(content)
        sys.stdout.write(json.dumps(list(map(astuple, texts))))
    elif photo and page_number == 1:
        sys.stdout.buffer.write(encode_png(ImageOps.contain(photo, UPLOAD_PICTURE_PIXELS)))
    elif not photo and (image := render_upload_page(content, page_number)):
        sys.stdout.buffer.write(encode_png(image))


if __name__ == "__main__":
    main()
