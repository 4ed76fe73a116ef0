"""A paper as a web page shows it: what was filled in and signed is seen and said."""

from io import BytesIO

import pytest
from PIL import Image

from suyton.adapters.documents.page_pictures import extract_page_texts, render_page_png
from tests.adapters.documents.signing.desk import DATED, NUMBER_GIVEN, refused


def test_every_page_is_said_with_its_number_its_date_and_its_seal(desk):
    before, after = (" ".join(one.text for one in extract_page_texts(pdf)) for pdf in (desk.paper, desk.sealed))
    assert "QUYẾT ĐỊNH" in before
    assert NUMBER_GIVEN not in before
    assert NUMBER_GIVEN in after
    assert DATED in after
    assert "ngày 31 tháng 12 năm 2023 của Chính phủ quy định" in after, "a paragraph is one line"


def test_a_page_is_a_picture_of_its_size_and_there_is_none_beyond_the_last(desk):
    pages = extract_page_texts(desk.sealed)
    first = render_page_png(desk.sealed, 1)
    assert first
    shown = Image.open(BytesIO(first))
    assert 1000 < shown.width < 1190, "the white edge is cut"
    assert shown.width == pytest.approx(2 * pages[0].width, abs=2)
    assert shown.height == pytest.approx(2 * pages[0].height, abs=2)
    assert first != render_page_png(desk.paper, 1)
    assert render_page_png(desk.sealed, len(pages) + 1) is None
    assert render_page_png(desk.sealed, 0) is None


def test_what_is_no_pdf_is_refused_as_damaged():
    assert refused(lambda: extract_page_texts(b"no PDF at all")) == "document_damaged"
