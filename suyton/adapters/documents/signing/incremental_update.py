"""Incremental PDF updates, which append to a file and leave its existing bytes unchanged."""

import hashlib
from io import BytesIO

from pyhanko.pdf_utils.generic import ArrayObject, ByteStringObject, IndirectObject
from pyhanko.pdf_utils.incremental_writer import IncrementalPdfFileWriter
from pyhanko.pdf_utils.reader import PdfFileReader
from pyhanko.pdf_utils.writer import BasePdfFileWriter


class Revision(IncrementalPdfFileWriter):
    """A deterministic incremental writer: the same changes give the same bytes.

    pyHanko would write the time and its own name into the metadata, and generate a random id. Here
    the metadata, which carries the PDF/A claim, is unchanged, and the id is derived from the file's
    hash.
    """

    def __init__(self, pdf: bytes) -> None:
        """Parse the PDF and derive the new revision's id from its hash. Raises PdfReadError."""
        super().__init__(BytesIO(pdf))
        # pyHanko takes /Size for the last number in use, but it is the first free one (ISO 32000-1, 7.5.5).
        # LibreOffice and Poppler write broken files when a number is skipped.
        self._lastobj_id = self.prev.trailer["/Size"] - 1

        permanent_id = self._document_id[0]
        revision_id = ByteStringObject(hashlib.sha256(pdf).digest()[:16])
        if "/ID" not in self.prev.trailer:
            permanent_id = revision_id
        self._document_id = ArrayObject([permanent_id, revision_id])

    def _update_meta(self) -> None:
        """Do nothing, so that pyHanko leaves the metadata unchanged."""

    def serialize_pdf(self) -> bytes:
        out = BytesIO()
        self.write(out)
        return out.getvalue()


def import_appearance(writer: BasePdfFileWriter, appearance: bytes) -> IndirectObject:
    xobject = writer.import_page_as_xobject(PdfFileReader(BytesIO(appearance)))
    assert isinstance(xobject, IndirectObject)  # noqa: S101 (pyHanko leaves it untyped)
    return xobject
