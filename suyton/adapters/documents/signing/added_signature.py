"""Checks that a PDF differs from the original only by one added signature."""

from collections.abc import Iterable, Iterator
from io import BytesIO

from pyhanko.pdf_utils.generic import ArrayObject, DictionaryObject, Reference
from pyhanko.pdf_utils.reader import PdfFileReader
from pyhanko.sign.fields import MDPPerm, enumerate_sig_fields
from pyhanko.sign.validation import EmbeddedPdfSignature

from suyton.adapters.documents.box import Box
from suyton.adapters.documents.page_pictures import is_area_blank
from suyton.adapters.documents.signing.allowed_additions import has_only_allowed_additions
from suyton.adapters.documents.signing.evidence import SignedFile
from suyton.adapters.documents.signing.number_fields import FILLABLE_FIELDS, SIGNATURE_FIELD_LOCKS
from suyton.domain import errors
from suyton.ports.documents import SEAL

TOLERANCE_POINTS = 1.0
"""The tolerance for signing tools that round coordinates."""
SIGNER_LINE_HEIGHT = 24.0
"""The height of the signer's title above, and name below, the signature fields."""
MIN_TEXT_DISTANCE = 6.0
"""Minimum distance from printed text. Any closer, a box would read as part of the paper."""


def require_one_added_signature(
    before: bytes, after: bytes, field_name: str
) -> tuple[SignedFile, EmbeddedPdfSignature]:
    """Return the parsed file and the one signature that ``after`` adds to ``before``.

    The signing tool may add its own field, as long as it hides none of the paper's content.

    Raises:
        NotSigned: the expected signature was not added.
        DocumentAltered: something else was changed.
        DocumentMalformed, PdfError: the file breaks the PDF standard.
        SignatureCovers: the signature covers text.
        SignatureLocks: the signature prevents filling in the number.
        CertifiedTooLate, SealFieldRequired: it would invalidate the earlier signature.
    """
    if not after.startswith(before):
        raise errors.DocumentAltered(cause="other_original")
    if len(after) == len(before):
        raise errors.NotSigned(field=field_name)
    _, end_marker, rest = after[len(before) :].rpartition(b"%%EOF")
    if end_marker and rest.strip(b"\0\t\n\f\r "):
        raise errors.DocumentAltered(cause="bytes_after_signature")
    old, new = (PdfFileReader(BytesIO(pdf)) for pdf in (before, after))
    signatures = _list_added_signatures(old, new)
    if not signatures:
        raise errors.NotSigned(field=field_name)
    signature = signatures[0]
    _check_signature_field_and_locks(signature, field_name)
    _check_earlier_signature_survives(old, signature)
    if len(signatures) > 1:
        raise errors.DocumentAltered(cause="several_signatures", variant="several_signatures")
    if not _adds_only_signatures(old, new, signature):
        if _has_moved_prepared_field(old, signature):
            raise errors.DocumentAltered(cause="other_changes", variant="field_moved")
        known = _list_object_numbers(old)
        if (first := min(_list_object_numbers(new) - known, default=max(known))) < max(known):
            raise errors.DocumentMalformed(
                cause=f"Object {first} fills a gap in a paper of version 1.1 or earlier.", variant="old_paper"
            )
        raise errors.DocumentAltered(cause="other_changes")
    _check_content_not_covered(before, old, new)
    return SignedFile(after, new), signature


def _has_moved_prepared_field(old: PdfFileReader, signature: EmbeddedPdfSignature) -> bool:
    """Return whether the signing tool changed the field's box, as PDFBox does to sign invisibly."""
    prepared = (field.get_object() for _, _, field in enumerate_sig_fields(old, with_name=signature.field_name))
    return any(one.get("/Rect") != signature.sig_field.get("/Rect") for one in prepared)


def _list_object_numbers(reader: PdfFileReader) -> set[int]:
    revisions = range(reader.xrefs.total_revisions)
    return {one.idnum for revision in revisions for one in reader.xrefs.explicit_refs_in_revision(revision)}


def _list_added_signatures(old: PdfFileReader, new: PdfFileReader) -> list[EmbeddedPdfSignature]:
    known = {name for name, _, _ in enumerate_sig_fields(old, filled_status=True)}
    filled = {name for name, _, _ in enumerate_sig_fields(new, filled_status=True)}
    if filled - known - {one.field_name for one in new.embedded_signatures}:  # pyHanko skips what it cannot read
        raise errors.DocumentMalformed(cause="The signature is unreadable, or has an unknown SubFilter.")
    return [one for one in new.embedded_regular_signatures if one.field_name not in known]


def _adds_only_signatures(old: PdfFileReader, new: PdfFileReader, signature: EmbeddedPdfSignature) -> bool:
    """Return whether the new revisions follow the last old one and add only signatures."""
    last = old.xrefs.total_revisions - 1
    # A revision could link to an earlier one and so skip the last.
    if new.xrefs.get_startxref_for_revision(last) != old.last_startxref:
        return False
    return has_only_allowed_additions(new, last, fillable=set(), may_certify=_is_certifying_signature(signature))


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
    locked = signature.fieldmdp
    locks = locked is not None and any(map(locked.is_locked, (*FILLABLE_FIELDS, SEAL)))
    if signature.docmdp_level is MDPPerm.NO_CHANGES or (locks and field_name != SEAL):
        raise errors.SignatureLocks()


def _check_earlier_signature_survives(old: PdfFileReader, signature: EmbeddedPdfSignature) -> None:
    """Raise if adding this seal would invalidate the earlier signature.

    CertifiedTooLate: it certifies a file that is already signed. SealFieldRequired: the earlier signature locks new
    fields, as fields prepared by older versions do.
    """
    for earlier in old.embedded_regular_signatures:
        if _is_certifying_signature(signature):
            raise errors.CertifiedTooLate()
        if earlier.fieldmdp is not None and earlier.fieldmdp.is_locked(signature.field_name):
            raise errors.SealFieldRequired()


def _check_content_not_covered(before: bytes, old: PdfFileReader, new: PdfFileReader) -> None:
    """Raise SignatureCovers if an added box, signed or not, hides or crowds the content.

    Content includes the fields still to be filled in. In the signing block a box may touch the
    signer's title and name, as on paper.
    """
    for page, (known, present) in enumerate(zip(_iter_page_annotations(old), _iter_page_annotations(new), strict=True)):
        for box in (_read_field_box(present[one]) for one in present.keys() - known):
            if not box.is_empty and not _is_box_clear_of_content(before, old, page, box, known.values()):
                raise errors.SignatureCovers()


def _is_box_clear_of_content(
    before: bytes, old: PdfFileReader, page: int, box: Box, annotations: Iterable[DictionaryObject]
) -> bool:
    if any(box.overlaps(_read_field_box(one)) for one in annotations if one.get("/T") in FILLABLE_FIELDS):
        return False
    signing_page, block = _locate_signing_block(old)
    # Text may come close to the block, so a box inside the block needs no margin.
    return all(
        is_area_blank(before, page, box.add_margin(margin), block.add_margin(margin) if page == signing_page else None)
        for margin in (0, MIN_TEXT_DISTANCE)
    )


def _read_field_box(field: DictionaryObject) -> Box:
    left, bottom, right, top = (float(side) for side in field["/Rect"])
    return Box(min(left, right), min(bottom, top), max(left, right), max(bottom, top))


def _iter_page_annotations(reader: PdfFileReader) -> Iterator[dict[Reference, DictionaryObject]]:
    """Yield the annotations of each page. A field may have widgets on several pages."""
    for number in range(int(reader.root["/Pages"]["/Count"])):
        page, _ = reader.find_page_for_modification(number)
        listed = page.get_object().get("/Annots", ArrayObject()).get_object()
        yield {one.reference: one.get_object() for one in map(listed.raw_get, range(len(listed)))}


def _locate_signing_block(reader: PdfFileReader) -> tuple[int, Box]:
    """Return the page and area of the signature and seal, with the signer's title and name."""
    fields = [next(enumerate_sig_fields(reader, with_name=name))[2] for name in SIGNATURE_FIELD_LOCKS]
    boxes = [_read_field_box(field.get_object()) for field in fields]
    page = next(
        number
        for number, annotations in enumerate(_iter_page_annotations(reader))
        if fields[0].reference in annotations
    )
    return page, Box(
        min(one.left for one in boxes) - TOLERANCE_POINTS,
        min(one.bottom for one in boxes) - SIGNER_LINE_HEIGHT,
        max(one.right for one in boxes) + TOLERANCE_POINTS,
        max(one.top for one in boxes) + SIGNER_LINE_HEIGHT,
    )
