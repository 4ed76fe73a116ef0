"""Checks that a PDF differs from the original only by one added signature."""

from collections.abc import Iterable, Iterator
from io import BytesIO

from pyhanko.pdf_utils.generic import ArrayObject, DictionaryObject, Reference
from pyhanko.pdf_utils.reader import PdfFileReader
from pyhanko.sign.fields import MDPPerm, enumerate_sig_fields
from pyhanko.sign.validation import EmbeddedPdfSignature

from suyton.adapters.documents.page_images import is_area_blank
from suyton.adapters.documents.rectangle import Box
from suyton.adapters.documents.signing.allowed_additions import has_only_allowed_additions
from suyton.adapters.documents.signing.number_fields import FILLABLE_FIELDS, SIGNATURE_FIELD_LOCKS
from suyton.adapters.documents.signing.signature_extraction import SignedFile
from suyton.domain import errors
from suyton.ports.documents import SEAL

TOLERANCE_POINTS = 1.0
"""The tolerance for signing tools that round coordinates."""
SIGNER_LINE_HEIGHT = 24.0
"""The height of the signer's title above, and name below, the signature fields."""
MIN_TEXT_DISTANCE = 6.0
"""Minimum distance from printed text. Any closer, a box would read as part of the paper."""


def require_one_added_signature(
    original_pdf: bytes, signed_pdf: bytes, field_name: str
) -> tuple[SignedFile, EmbeddedPdfSignature]:
    """Return the parsed file and the one signature that ``signed_pdf`` adds to ``original_pdf``.

    The signing tool may add its own field, as long as it hides none of the paper's content.

    Raises:
        NotSigned: the expected signature was not added.
        DocumentAltered: something else was changed.
        DocumentMalformed, PdfError: the file breaks the PDF standard.
        SignatureCovers: the signature covers text.
        SignatureLocks: the signature prevents filling in the number.
        CertifiedTooLate, SealFieldRequired: it would invalidate the earlier signature.
    """
    if not signed_pdf.startswith(original_pdf):
        raise errors.DocumentAltered(cause="other_original")
    if len(signed_pdf) == len(original_pdf):
        raise errors.NotSigned(field=field_name)
    _, end_marker, trailing_bytes = signed_pdf[len(original_pdf) :].rpartition(b"%%EOF")
    if end_marker and trailing_bytes.strip(b"\0\t\n\f\r "):
        raise errors.DocumentAltered(cause="bytes_after_signature")

    old_file = PdfFileReader(BytesIO(original_pdf))
    new_file = PdfFileReader(BytesIO(signed_pdf))
    signatures = _list_added_signatures(old_file, new_file)
    if not signatures:
        raise errors.NotSigned(field=field_name)

    signature = signatures[0]
    _check_signature_field_and_locks(signature, field_name)
    _check_earlier_signature_survives(old_file, signature)
    if len(signatures) > 1:
        raise errors.DocumentAltered(cause="several_signatures", variant="several_signatures")
    if not _adds_only_signatures(old_file, new_file, signature):
        raise _explain_other_changes(old_file, new_file, signature)
    _check_content_not_covered(original_pdf, old_file, new_file)
    return SignedFile(signed_pdf, new_file), signature


def _explain_other_changes(
    old_file: PdfFileReader, new_file: PdfFileReader, signature: EmbeddedPdfSignature
) -> errors.DomainError:
    """Build the error for a file to which more than a signature was added."""
    if _has_moved_prepared_field(old_file, signature):
        return errors.DocumentAltered(cause="other_changes", variant="field_moved")

    old_numbers = _list_object_numbers(old_file)
    added_numbers = _list_object_numbers(new_file) - old_numbers
    if added_numbers and min(added_numbers) < max(old_numbers):
        return errors.DocumentMalformed(
            cause=f"Object {min(added_numbers)} fills a gap in a paper of version 1.1 or earlier.", variant="old_paper"
        )
    return errors.DocumentAltered(cause="other_changes")


def _has_moved_prepared_field(old_file: PdfFileReader, signature: EmbeddedPdfSignature) -> bool:
    """Return whether the signing tool changed the field's box, as PDFBox does to sign invisibly."""
    prepared_fields = (
        field.get_object() for _, _, field in enumerate_sig_fields(old_file, with_name=signature.field_name)
    )
    return any(field.get("/Rect") != signature.sig_field.get("/Rect") for field in prepared_fields)


def _list_object_numbers(reader: PdfFileReader) -> set[int]:
    numbers: set[int] = set()
    for revision in range(reader.xrefs.total_revisions):
        numbers.update(reference.idnum for reference in reader.xrefs.explicit_refs_in_revision(revision))
    return numbers


def _list_added_signatures(old_file: PdfFileReader, new_file: PdfFileReader) -> list[EmbeddedPdfSignature]:
    old_fields = {name for name, _, _ in enumerate_sig_fields(old_file, filled_status=True)}
    filled_fields = {name for name, _, _ in enumerate_sig_fields(new_file, filled_status=True)}
    readable_fields = {signature.field_name for signature in new_file.embedded_signatures}
    if filled_fields - old_fields - readable_fields:  # pyHanko skips what it cannot read
        raise errors.DocumentMalformed(cause="The signature is unreadable, or has an unknown SubFilter.")
    return [signature for signature in new_file.embedded_regular_signatures if signature.field_name not in old_fields]


def _adds_only_signatures(old_file: PdfFileReader, new_file: PdfFileReader, signature: EmbeddedPdfSignature) -> bool:
    """Return whether the new revisions follow the last old one and add only signatures."""
    last_old_revision = old_file.xrefs.total_revisions - 1
    # A revision could link to an earlier one and so skip the last.
    if new_file.xrefs.get_startxref_for_revision(last_old_revision) != old_file.last_startxref:
        return False
    return has_only_allowed_additions(
        new_file, last_old_revision, fillable=set(), may_certify=_is_certifying_signature(signature)
    )


def _is_certifying_signature(signature: EmbeddedPdfSignature) -> bool:
    """Return whether the PDF catalog names this signature as the certifying one."""
    root = signature.reader.root
    if "/Perms" not in root or "/DocMDP" not in root["/Perms"]:
        return False
    is_named = root["/Perms"].raw_get("/DocMDP") == signature.sig_field.raw_get("/V")
    return is_named and signature.docmdp_level is not None


def _check_signature_field_and_locks(signature: EmbeddedPdfSignature, field_name: str) -> None:
    """Check that the signature is in the expected field, and still allows adding the number, date and seal.

    Raises:
        NotSigned: it is in the field prepared for the other signer.
        SignatureLocks: it forbids all changes (DocMDP level 1), or locks a field still to be
            filled.
    """
    if signature.field_name in SIGNATURE_FIELD_LOCKS and signature.field_name != field_name:
        raise errors.NotSigned(field=field_name)

    field_lock = signature.fieldmdp
    locks_unfilled_field = field_lock is not None and any(map(field_lock.is_locked, (*FILLABLE_FIELDS, SEAL)))
    if signature.docmdp_level is MDPPerm.NO_CHANGES or (locks_unfilled_field and field_name != SEAL):
        raise errors.SignatureLocks()


def _check_earlier_signature_survives(old_file: PdfFileReader, signature: EmbeddedPdfSignature) -> None:
    """Raise if adding this seal would invalidate the earlier signature.

    CertifiedTooLate: it certifies a file that is already signed. SealFieldRequired: the earlier signature locks new
    fields, as fields prepared by older versions do.
    """
    for earlier_signature in old_file.embedded_regular_signatures:
        if _is_certifying_signature(signature):
            raise errors.CertifiedTooLate()
        if earlier_signature.fieldmdp is not None and earlier_signature.fieldmdp.is_locked(signature.field_name):
            raise errors.SealFieldRequired()


def _check_content_not_covered(original_pdf: bytes, old_file: PdfFileReader, new_file: PdfFileReader) -> None:
    """Raise SignatureCovers if an added box, signed or not, hides or crowds the content.

    Content includes the fields still to be filled in. In the signing block a box may touch the
    signer's title and name, as on paper.
    """
    pages = zip(_iter_page_annotations(old_file), _iter_page_annotations(new_file), strict=True)
    for page_index, (old_annotations, new_annotations) in enumerate(pages):
        for reference in new_annotations.keys() - old_annotations:
            box = _read_field_box(new_annotations[reference])
            if not box.is_empty and not _is_box_clear_of_content(
                original_pdf, old_file, page_index, box, old_annotations.values()
            ):
                raise errors.SignatureCovers()


def _is_box_clear_of_content(
    original_pdf: bytes, old_file: PdfFileReader, page_index: int, box: Box, annotations: Iterable[DictionaryObject]
) -> bool:
    if any(box.overlaps(_read_field_box(field)) for field in annotations if field.get("/T") in FILLABLE_FIELDS):
        return False

    signing_page, signing_block = _locate_signing_block(old_file)
    # Text may come close to the block, so a box inside the block needs no margin.
    for margin in (0, MIN_TEXT_DISTANCE):
        ignored_area = signing_block.add_margin(margin) if page_index == signing_page else None
        if not is_area_blank(original_pdf, page_index, box.add_margin(margin), ignored_area):
            return False
    return True


def _read_field_box(field: DictionaryObject) -> Box:
    left, bottom, right, top = (float(side) for side in field["/Rect"])
    return Box(min(left, right), min(bottom, top), max(left, right), max(bottom, top))


def _iter_page_annotations(reader: PdfFileReader) -> Iterator[dict[Reference, DictionaryObject]]:
    """Yield the annotations of each page. A field may have widgets on several pages."""
    for number in range(int(reader.root["/Pages"]["/Count"])):
        page, _ = reader.find_page_for_modification(number)
        annotations = page.get_object().get("/Annots", ArrayObject()).get_object()
        pointers = map(annotations.raw_get, range(len(annotations)))
        yield {pointer.reference: pointer.get_object() for pointer in pointers}


def _locate_signing_block(reader: PdfFileReader) -> tuple[int, Box]:
    """Return the page and area of the signature and seal, with the signer's title and name."""
    fields = []
    for name in SIGNATURE_FIELD_LOCKS:
        _, _, field_pointer = next(enumerate_sig_fields(reader, with_name=name))
        fields.append(field_pointer)

    boxes = [_read_field_box(field.get_object()) for field in fields]
    page_index = next(
        number
        for number, annotations in enumerate(_iter_page_annotations(reader))
        if fields[0].reference in annotations
    )
    return page_index, Box(
        min(box.left for box in boxes) - TOLERANCE_POINTS,
        min(box.bottom for box in boxes) - SIGNER_LINE_HEIGHT,
        max(box.right for box in boxes) + TOLERANCE_POINTS,
        max(box.top for box in boxes) + SIGNER_LINE_HEIGHT,
    )
