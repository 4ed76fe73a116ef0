"""Uploads are previewed as images."""

from io import BytesIO

import pytest
from PIL import Image, ImageDraw
from pypdf import PdfWriter
from pypdf.annotations import Rectangle

from suyton.adapters.documents.folder_store import FolderStore
from suyton.adapters.documents.uploads.previews import PagePreviews
from tests.architecture.source import ROOT

REPORT = ROOT / "docs/dossier/achievement_report.pdf"


@pytest.mark.slow
def test_a_photo_of_200_megapixels_is_shown_smaller(tmp_path):
    photo = BytesIO()
    store = FolderStore(tmp_path)
    Image.new("L", (16_320, 12_240), 100).save(photo, "JPEG")
    photo.seek(0)
    stored = store.put(photo, "image/jpeg", "anh.jpg", "evidence")
    with Image.open(BytesIO(PagePreviews(store).render_page_png(stored.sha256, 1))) as preview:
        assert preview.width < 2400
        assert preview.convert("L").getpixel((50, 50)) == 100


def show_first_page(folder, file):
    store = FolderStore(folder)
    stored = store.put(BytesIO(file.getvalue()), "application/pdf", "a.pdf", "evidence")
    return Image.open(BytesIO(PagePreviews(store).render_page_png(stored.sha256, 1))).convert("RGB")


def test_a_stamp_that_was_added_below_the_text_is_shown(tmp_path):
    writer = PdfWriter(clone_from=REPORT)
    file = BytesIO()
    width, height = writer.pages[0].mediabox.upper_right
    writer.add_annotation(0, Rectangle(rect=(width - 60, 10, width - 10, 60), interior_color="ff0000"))
    writer.write(file)
    picture = show_first_page(tmp_path, file)
    assert picture.height / picture.width == pytest.approx(height / width, abs=0.01)
    assert picture.getpixel((picture.width - 70, picture.height - 70)) == pytest.approx((255, 0, 0), abs=5)


@pytest.mark.slow
@pytest.mark.parametrize("size", [(298, 421), (4960, 7016)])
def test_a_page_of_any_size_is_drawn_at_one_width(tmp_path, size):
    writer = PdfWriter()
    file = BytesIO()
    writer.add_blank_page(*size)
    writer.write(file)
    assert show_first_page(tmp_path, file).width == pytest.approx(1190, abs=1)


@pytest.mark.parametrize(("mode", "paper", "ink"), [("I;16", 60_000, 9_000), ("1", 1, 0)])
def test_a_thin_line_stays_visible_in_any_depth_of_colour(tmp_path, mode, paper, ink):
    scan = Image.new(mode, (4800, 600), paper)
    file = BytesIO()
    ImageDraw.Draw(scan).line((0, 300, 4800, 300), ink)
    scan.save(file, "PNG")
    darkest, lightest = show_first_page(tmp_path, file).convert("L").getextrema()
    assert lightest - darkest > 20
