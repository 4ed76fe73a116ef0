"""PNG files for a signature: a good one, and bad ones with the refusal that each gets."""

from io import BytesIO

from PIL import Image


def _encode(picture: Image.Image) -> bytes:
    out = BytesIO()
    picture.save(out, "PNG")
    return out.getvalue()


GOOD_PICTURE = _encode(Image.radial_gradient("L").convert("RGBA"))
BAD_PICTURES = (
    (GOOD_PICTURE[: len(GOOD_PICTURE) // 2], "picture_damaged"),
    (GOOD_PICTURE[:20], "picture_damaged"),
    (GOOD_PICTURE[:500] + b"noise" + GOOD_PICTURE[505:], "picture_damaged"),
    (_encode(Image.new("1", (12_000, 12_000))), "picture_too_large"),
)
