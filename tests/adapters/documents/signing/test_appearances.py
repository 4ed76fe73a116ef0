"""The signature image appears in its field, and the seal covers its left third.

The fixture `kit` has a certificate authority, keys for the chairman and the seal, and one decision at each step:
`paper`, `signed`, `numbered` and `sealed`. `own_kit` is a kit that the test may change.
"""

from collections.abc import Callable
from io import BytesIO

import pypdfium2
import pytest
from PIL import Image
from pypdf import PdfReader

from suyton.adapters.documents.signing.number_fields import ANNEX_NUMBER
from suyton.adapters.documents.typst_rendering import FieldPosition
from suyton.demo.signature_pictures import render_demo_seal_png, render_demo_signature_png
from suyton.ports.documents import SEAL, SIGNATURE
from tests.adapters.documents.samples import render_paper
from tests.adapters.documents.signing.kit import APPEARANCES, SigningKit, render_decision
from tests.papers.samples import build_long_grant, build_paper_content

DOTS_PER_MM = 6
FRINGES = 0.001
"""Black letters are smoothed with coloured dots."""


@pytest.fixture
def kit_with_pictures(own_kit: SigningKit) -> SigningKit:
    keys = own_kit.folder / "keys"
    (keys / "chu-tich.png").write_bytes(render_demo_signature_png())
    (keys / "seal_bac-kan.png").write_bytes(render_demo_seal_png())
    return own_kit


def render_area(pdf: bytes, place: FieldPosition) -> Image.Image:
    """Render this area of the page as a PDF viewer would."""
    document = pypdfium2.PdfDocument(pdf)
    document.init_forms()
    page = document[place.page - 1].render(scale=DOTS_PER_MM * 25.4 / 72, may_draw_forms=True)
    left = place.left * DOTS_PER_MM
    top = place.top * DOTS_PER_MM
    right = left + place.width * DOTS_PER_MM
    bottom = top + place.height * DOTS_PER_MM
    page_image: Image.Image = page.to_pil().convert("RGB")
    return page_image.crop((int(left), int(top), int(right), int(bottom)))


def read_pixels(picture: Image.Image) -> list[tuple[int, int, int]]:
    raw = picture.tobytes()
    return list(zip(raw[0::3], raw[1::3], raw[2::3], strict=True))


def is_red(pixel: tuple[int, int, int]) -> bool:
    return pixel[0] > 170 and pixel[1] < 90 and pixel[2] < 90


def is_blue(pixel: tuple[int, int, int]) -> bool:
    return pixel[2] > 130 and pixel[0] < 90 and pixel[1] < 110


def share(picture: Image.Image, colour: Callable[[tuple[int, int, int]], bool]) -> float:
    """How much of the picture has clearly that colour."""
    every = read_pixels(picture)
    return sum(map(colour, every)) / len(every)


@pytest.mark.slow
def test_the_signature_is_blue_and_the_seal_is_red_over_its_left_third(kit_with_pictures):
    places = render_decision().field_positions
    assert share(render_area(kit_with_pictures.paper, places[SIGNATURE]), is_blue) == 0
    signed = render_area(kit_with_pictures.signed, places[SIGNATURE])
    assert share(signed, is_blue) > 0.01
    assert share(signed, is_red) < FRINGES

    sealed = render_area(kit_with_pictures.sealed, places[SIGNATURE])
    third = sealed.width // 3
    left = sealed.crop((0, 0, third, sealed.height))
    right = sealed.crop((third + 2, 0, sealed.width, sealed.height))
    assert share(left, is_red) > 0.01
    assert share(right, is_red) < FRINGES
    assert share(right, is_blue) > 0.01


@pytest.mark.slow
def test_the_seal_is_rendered_at_its_real_size(kit_with_pictures):
    place = render_decision().field_positions[SEAL]
    assert (place.width, place.height) == (36, 36)
    image = render_area(kit_with_pictures.sealed, place)
    reds = [
        (number % image.width, number // image.width)
        for number, pixel in enumerate(read_pixels(image))
        if is_red(pixel)
    ]
    across = max(x for x, _ in reds) - min(x for x, _ in reds)
    assert across / DOTS_PER_MM == pytest.approx(36 * 0.98, abs=0.7)


def test_without_pictures_name_and_hanoi_time_are_written(kit):
    text = read_visible_text(kit.sealed)
    assert "Nông Văn A" in text
    assert "09:30 05/01/2024" in text
    assert "tỉnh Bắc Kạn" in text
    assert "+07:00" not in text


def test_the_picture_of_a_signature_stands_alone(kit_with_pictures):
    assert "09:30" not in read_visible_text(kit_with_pictures.signed)


@pytest.mark.parametrize("number", ["09/QĐ-UBND", "1000/QĐ-UBND", "3127/QĐ-UBND", "113127/QĐ-UBND"])
def test_a_decision_number_is_rendered_on_one_line(number):
    annex = render_paper(build_paper_content(build_long_grant(recipients=12))).field_positions[ANNEX_NUMBER]
    line = APPEARANCES.render_text_line(number, (annex.width, annex.height), italic=True, side="center")
    (page,) = pypdfium2.PdfDocument(line)
    assert page.get_textpage().get_text_range() == number


def read_visible_text(pdf: bytes) -> str:
    """The text that a reader finds, fields included."""
    document = pypdfium2.PdfDocument(pdf)
    document.init_forms()
    for page in document:
        page.flatten()
    flat = BytesIO()
    document.save(flat)
    again = pypdfium2.PdfDocument(flat.getvalue())
    return "\n".join(page.get_textpage().get_text_range() for page in again)


def test_demonstration_pictures_are_transparent_and_always_the_same():
    for make, size in ((render_demo_signature_png, (600, 264)), (render_demo_seal_png, (432, 432))):
        picture = Image.open(BytesIO(make()))
        assert (picture.mode, picture.size) == ("RGBA", size)
        assert picture.getpixel((0, 0)) == (255, 255, 255, 0)
        make.cache_clear()
        assert Image.open(BytesIO(make())).tobytes() == picture.tobytes()


def test_fonts_are_embedded_for_every_appearance(kit_with_pictures):
    assert list_unembedded_fonts(kit_with_pictures.sealed) == set()


def list_unembedded_fonts(pdf: bytes) -> set[str]:
    lacking: set[str] = set()
    for page in PdfReader(BytesIO(pdf)).pages:
        for widget in page.get("/Annots", ()):
            appearance = widget.get_object().get("/AP", {}).get("/N")
            fonts = appearance["/Resources"].get("/Font", {}) if appearance else {}
            for font in fonts.values():
                below = font.get_object()["/DescendantFonts"][0].get_object()
                if "/FontFile2" not in below["/FontDescriptor"]:
                    lacking.add(str(font["/BaseFont"]))
    return lacking
