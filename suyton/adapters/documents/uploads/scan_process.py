"""The sandboxed process behind ``scans.py``. It reads files from standard input.

``convert SIZE...`` prints the PDF made of photos of these sizes. ``inspect`` prints as JSON what a
PDF shows. Both print nothing for a file that cannot be read.
"""

import json
import sys

import pypdfium2
import zxingcpp
from pypdfium2.raw import FPDF_PAGEOBJ_IMAGE

from suyton.adapters.documents.uploads.photos_to_pdf import MAX_SIDE_PIXELS, photos_to_pdf
from suyton.adapters.sandbox import apply_resource_limits

PAGES_INSPECTED = 3


def main() -> None:
    """Convert the photos on stdin to a PDF, or inspect the PDF on stdin. Write nothing if the input is unreadable."""
    command, *photo_byte_counts = apply_resource_limits()
    stdin = sys.stdin.buffer
    try:
        if command == "convert":
            output = photos_to_pdf(stdin.read(int(byte_count)) for byte_count in photo_byte_counts)
        else:
            output = _inspect_scanned_pdf(stdin.read())
    except (OSError, SyntaxError, ValueError, pypdfium2.PdfiumError):  # Pillow raises the first 3
        output = b""
    sys.stdout.buffer.write(output)


def _inspect_scanned_pdf(pdf: bytes) -> bytes:
    with pypdfium2.PdfDocument(pdf) as document:
        if not len(document):
            return b""

        pages = [document[index] for index in range(min(len(document), PAGES_INSPECTED))]
        pictures = (
            page.render(scale=MAX_SIDE_PIXELS / max(page.get_size()), grayscale=True).to_pil() for page in pages
        )
        text = " ".join(page.get_textpage().get_text_range() for page in pages)
        has_image = any(_has_image(page) for page in document)
        qr_codes: list[str] = []
        for picture in pictures:
            qr_codes.extend(code.text for code in zxingcpp.read_barcodes(picture))
        inspection = {"text": text, "has_image": has_image, "qr_codes": qr_codes, "page_count": len(document)}
    return json.dumps(inspection).encode()


def _has_image(page: pypdfium2.PdfPage) -> bool:
    return any(True for _ in page.get_objects([FPDF_PAGEOBJ_IMAGE]))


if __name__ == "__main__":
    main()
