"""A scan is a PDF, or photos turned into one."""

from io import BytesIO

import pypdfium2
import pytest
import segno
from PIL import Image

from suyton.adapters.documents.uploads.scans import ScanReader
from suyton.domain.errors import NotAScan, ScanInParts
from tests.adapters.documents.uploads.files import build_photo
from tests.factories.held_files import HeldFiles
from tests.support.papers.plain_papers import build_plain_pdf


def join_into_scan(*contents):
    """Return the scan of these files, which all claim to be PDFs, and its bytes."""
    store = HeldFiles()
    files = [store.put(BytesIO(content), "application/pdf", "trang.jpg", "scan") for content in contents]
    scan = ScanReader(store).read_scan(files)
    with store.open(scan.document.sha256) as content:
        return scan, content.read()


@pytest.mark.slow
def test_a_pdf_is_stored_as_it_is():
    scan, content = join_into_scan(build_plain_pdf("scan"))
    assert content == build_plain_pdf("scan")
    assert not scan.has_image


@pytest.mark.slow
def test_photos_become_the_upright_pages_of_one_pdf_without_the_cameras_notes():
    exif = Image.Exif()
    exif[0x0112] = 6  # held sideways
    exif[0x010F] = "CameraMaker"
    photos = (
        build_photo(size=(800, 600), colour="black", exif=exif),
        build_photo("PNG", size=(800, 600), colour="black"),
    )
    scan, content = join_into_scan(*photos)
    tops = [page.render(grayscale=True).to_pil().getpixel((300, 50)) for page in pypdfium2.PdfDocument(content)]
    assert [grey < 50 for grey in tops] == [True, False], "an upright photo fills the page; a wide one leaves its top"
    assert b"CameraMaker" not in content
    assert (scan.document.name, scan.document.kind, scan.has_image) == ("trang.pdf", "scan", True)
    assert b"Date" not in content, "the same photos must give the same bytes on any day"


@pytest.mark.slow
def test_photos_of_any_size_become_pages_of_one_size():
    _, content = join_into_scan(build_photo(size=(300, 400)), build_photo(size=(2400, 1800)))
    assert {tuple(map(round, page.get_size())) for page in pypdfium2.PdfDocument(content)} == {(595, 842)}


@pytest.mark.slow
def test_a_grey_scan_with_16_bits_keeps_its_grey():
    _, content = join_into_scan(build_photo("PNG", colour=100 * 256, mode="I;16"))
    assert pypdfium2.PdfDocument(content)[0].render(grayscale=True).to_pil().getpixel((300, 400)) == 100


@pytest.mark.slow
def test_a_transparent_photo_gets_a_white_background():
    _, content = join_into_scan(build_photo("PNG", colour=(0, 0, 0, 0), mode="RGBA"))
    page = pypdfium2.PdfDocument(content)[0].render(grayscale=True).to_pil()
    assert page.getpixel((100, 100)) == 255


@pytest.mark.slow
def test_the_qr_code_of_a_photo_is_read():
    code = BytesIO()
    segno.make("https://thidua.example.vn/verify/7K3M9QXT24ND").save(code, "png", scale=8)
    assert join_into_scan(code.getvalue())[0].qr_codes == ["https://thidua.example.vn/verify/7K3M9QXT24ND"]


@pytest.mark.parametrize(
    "content", [b"x", b"a;b\n1;2\n", b"%PDF-1.7\nnothing\n%%EOF", build_photo()[:300], build_photo("PNG")[:60]]
)
def test_other_and_damaged_files_are_refused(content):
    with pytest.raises(NotAScan):
        join_into_scan(content)


@pytest.mark.parametrize(
    "contents",
    [(build_plain_pdf("1"), build_plain_pdf("2")), (build_photo(), build_plain_pdf()), (build_photo(),) * 41],
)
def test_a_scan_in_several_pdfs_or_too_many_photos_is_refused(contents):
    with pytest.raises(ScanInParts):
        join_into_scan(*contents)
