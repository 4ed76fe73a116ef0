"""Draws the demo's signature and seal, each marked as a demonstration."""

import math
from functools import cache
from io import BytesIO

from PIL import Image, ImageDraw, ImageFont

from suyton.adapters.documents.font_loading import BUNDLED_FONTS_DIR

# The colours of a person's signature and an office's seal (Decree 30/2020/NĐ-CP, Annex I).
BLUE = (20, 50, 160, 255)
RED = (200, 20, 30, 255)

PICTURE_MARK = "BẢN MINH HỌA"
PIXELS_PER_MM = 12
"""About 300 dpi, like the stored images of real signatures and seals."""

SIGNATURE_MM = (50, 22)
SEAL_MM = (36, 36)


@cache
def render_demo_signature_png() -> bytes:
    picture, pen = _create_blank_image(SIGNATURE_MM)
    width, height = picture.size
    points = [
        (width * (0.08 + 0.84 * step / 240), height * (0.42 + 0.28 * math.sin(step / 9) * math.cos(step / 31)))
        for step in range(241)
    ]
    pen.line(points, fill=BLUE, width=PIXELS_PER_MM // 2, joint="curve")
    _draw_demo_watermark(pen, (width / 2, height * 0.88), 3, BLUE)
    return _encode_png(picture)


@cache
def render_demo_seal_png() -> bytes:
    picture, pen = _create_blank_image(SEAL_MM)
    side = picture.size[0]
    for inset, line_width in ((0.01, 0.03), (0.09, 0.008)):
        edge = side * inset
        pen.ellipse((edge, edge, side - edge, side - edge), outline=RED, width=int(side * line_width))

    middle = side / 2
    star_corners = [
        (
            middle + side * radius * math.sin(math.pi * corner / 5),
            side * 0.32 - side * radius * math.cos(math.pi * corner / 5),
        )
        for corner, radius in enumerate([0.11, 0.045] * 5)
    ]
    pen.polygon(star_corners, fill=RED)
    _draw_demo_watermark(pen, (middle, side * 0.56), height_mm=3, colour=RED)
    return _encode_png(picture)


def _create_blank_image(size_mm: tuple[int, int]) -> tuple[Image.Image, ImageDraw.ImageDraw]:
    width, height = (side * PIXELS_PER_MM for side in size_mm)
    picture = Image.new("RGBA", (width, height), (255, 255, 255, 0))
    return picture, ImageDraw.Draw(picture)


def _draw_demo_watermark(
    pen: ImageDraw.ImageDraw, at: tuple[float, float], height_mm: int, colour: tuple[int, ...]
) -> None:
    font = ImageFont.truetype(str(BUNDLED_FONTS_DIR / "LiberationSerif-Bold.ttf"), height_mm * PIXELS_PER_MM)
    pen.text(at, PICTURE_MARK, font=font, fill=colour, anchor="mm")


def _encode_png(picture: Image.Image) -> bytes:
    buffer = BytesIO()
    picture.save(buffer, "PNG", optimize=True)
    return buffer.getvalue()
