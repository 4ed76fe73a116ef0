"""Photos as the pages of a PDF. Call this only in a sandboxed process: photos are untrusted."""

from collections.abc import Iterable
from io import BytesIO

from PIL import Image, ImageOps

A4_INCHES = 8.27
MAX_SIDE_PIXELS = 2400
"""Large enough to read a photographed page."""
A4_PIXELS = 1697, MAX_SIDE_PIXELS


def photos_to_pdf(photos: Iterable[bytes]) -> bytes:
    """Make a deterministic PDF with one A4 page per PNG or JPEG, without the camera's metadata."""
    first_page, *other_pages = (ImageOps.pad(load_upright_photo(photo), A4_PIXELS, color="white") for photo in photos)
    pdf = BytesIO()
    first_page.save(
        pdf,
        "PDF",
        resolution=first_page.width / A4_INCHES,
        save_all=True,
        append_images=other_pages,
        creationDate=None,
        modDate=None,
    )
    return pdf.getvalue()


def load_upright_photo(photo: bytes) -> Image.Image:
    """Load a PNG or JPEG of any depth of colour as RGB, on white where it is transparent."""
    Image.MAX_IMAGE_PIXELS = None  # phones take 200 million; the process has its own memory limit
    with Image.open(BytesIO(photo), formats=("PNG", "JPEG")) as stored_image:
        image = _convert_for_scaling(stored_image)
        image.thumbnail((MAX_SIDE_PIXELS, MAX_SIDE_PIXELS), reducing_gap=1)  # decodes a JPEG smaller
        upright_image = ImageOps.exif_transpose(image).convert("RGBA")
    page = Image.new("RGB", upright_image.size, "white")
    page.paste(upright_image, mask=upright_image)
    return page


def _convert_for_scaling(image: Image.Image) -> Image.Image:
    """Convert 16-bit grey and palette images before scaling.

    Otherwise Pillow would clip 16-bit grey to white, and drop the thin lines of palette images.
    """
    if image.mode.startswith("I"):
        return image.point(lambda grey: grey / 256).convert("L")
    if image.mode in {"1", "P"}:
        return image.convert("L" if image.mode == "1" else "RGBA")
    return image
