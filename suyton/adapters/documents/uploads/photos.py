"""Photos as the pages of a PDF. Call this only in a sandboxed process: photos are untrusted."""

from collections.abc import Iterable
from io import BytesIO

from PIL import Image, ImageOps

A4_INCHES = 8.27
MAX_SIDE_PIXELS = 2400
"""Large enough to read a photographed page."""


def photos_to_pdf(photos: Iterable[bytes]) -> bytes:
    """Make a deterministic PDF with one upright page per PNG or JPEG, without the camera's metadata."""
    first, *rest = map(_load_upright_photo, photos)
    pdf = BytesIO()
    first.save(
        pdf,
        "PDF",
        resolution=first.width / A4_INCHES,
        save_all=True,
        append_images=rest,
        creationDate=None,
        modDate=None,
    )
    return pdf.getvalue()


def _load_upright_photo(photo: bytes) -> Image.Image:
    Image.MAX_IMAGE_PIXELS = None  # phones take 200 million; the process has its own memory limit
    with Image.open(BytesIO(photo), formats=("PNG", "JPEG")) as image:
        image.thumbnail((MAX_SIDE_PIXELS, MAX_SIDE_PIXELS), reducing_gap=1)  # decodes a JPEG smaller
        upright = ImageOps.exif_transpose(image).convert("RGBA")
    page = Image.new("RGB", upright.size, "white")
    page.paste(upright, mask=upright)
    return page
