"""Page previews show the filled fields and signatures, as images and as text.

The fixture `kit` has a certificate authority, keys for the chairman and the seal, and one decision at each step:
`paper`, `signed`, `numbered` and `sealed`. `own_kit` is a kit that the test may change.
"""

from io import BytesIO

import pytest
from PIL import Image

from suyton.adapters.documents.page_images import extract_page_texts, render_page_png
from tests.adapters.documents.signing.kit import DATE_LINE, NUMBER_GIVEN, catch_refusal_code


def test_every_page_is_described_with_its_number_its_date_and_its_seal(kit):
    before, after = (" ".join(page.text for page in extract_page_texts(pdf)) for pdf in (kit.paper, kit.sealed))
    assert "QUYẾT ĐỊNH" in before  # decision
    assert NUMBER_GIVEN not in before
    assert NUMBER_GIVEN in after
    assert DATE_LINE in after
    # In English: the Government's, of 31 December 2023
    assert "ngày 31 tháng 12 năm 2023 của Chính phủ quy định" in after, "a paragraph is one line"


def test_a_page_is_a_picture_of_its_size_and_there_is_none_beyond_the_last(kit):
    pages = extract_page_texts(kit.sealed)
    first = render_page_png(kit.sealed, 1)
    assert first
    image = Image.open(BytesIO(first))
    assert 1000 < image.width < 1190, "the white edge is cut"
    assert image.width == pytest.approx(2 * pages[0].width, abs=2)
    assert image.height == pytest.approx(2 * pages[0].height, abs=2)
    assert first != render_page_png(kit.paper, 1)
    assert render_page_png(kit.sealed, len(pages) + 1) is None
    assert render_page_png(kit.sealed, 0) is None


def test_a_file_that_is_no_pdf_is_refused_as_damaged():
    assert catch_refusal_code(lambda: extract_page_texts(b"no PDF at all")) == "document_damaged"
