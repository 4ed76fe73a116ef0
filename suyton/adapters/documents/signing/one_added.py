"""Checks that a PDF differs from the original only by one added signature."""

from collections.abc import Iterable, Iterator
from io import BytesIO

from pyhanko.pdf_utils.generic import ArrayObject, DictionaryObject, Reference
from pyhanko.pdf_utils.misc import PdfError
from pyhanko.pdf_utils.reader import PdfFileReader
from pyhanko.sign.fields import MDPPerm, enumerate_sig_fields
from pyhanko.sign.validation import EmbeddedPdfSignature

from suyton.adapters.documents.box import Box
from suyton.adapters.documents.signing.allowed_additions import only_adds
from suyton.adapters.documents.signing.evidence import SignedFile
from suyton.adapters.documents.signing.number_fields import FILLED_IN, LOCKS
from suyton.domain.errors import (
    CertifiedTooLate,
    DocumentAltered,
    NotSigned,
    SealFieldRequired,
    SignatureCovers,
    SignatureLocks,
)
from suyton.ports.documents import SEAL

POINT = 1.0
"""Tolerance in points, because signing tools round coordinates."""
SIGNER_LINE_HEIGHT = 24.0
"""The height of the signer's title above, and name below, the signature fields."""
MIN_TEXT_DISTANCE = 6.0
"""Minimum distance from printed text. Any closer, a box would read as part of the paper."""


def find_added_signature(before: bytes, after: bytes, field_name: str) -> tuple[SignedFile, EmbeddedPdfSignature]:
    """Return the parsed file and the one signature that ``after`` adds to ``before``.

    The signing tool may add its own field, as long as it hides none of the paper's content.

    Raises:
        NotSigned: the expected signature was not added.
        DocumentAltered: something else was changed.
        SignatureCovers: the signature covers text.
        SignatureLocks: the signature prevents filling in the number.
        CertifiedTooLate, SealFieldRequired: it would invalidate the earlier signature.
    """
    if not after.startswith(before):
        raise DocumentAltered()
    if len(after) == len(before):
        raise NotSigned(field=field_name)
    try:
        old, new = (PdfFileReader(BytesIO(pdf)) for pdf in (before, after))
        signatures = _find_added(old, new)
        if not signatures:
            raise NotSigned(field=field_name)
        signature = signatures[0]
        _check_role(signature, field_name)
        _check_earlier_allow(old, signature)
        if len(signatures) > 1 or not _adds_only_signatures(old, new, signature):
            raise DocumentAltered()
        _check_place(before, old, new)
    except PdfError:
        raise DocumentAltered() from None
    return SignedFile(after, new), signature


def _find_added(old: PdfFileReader, new: PdfFileReader) -> list[EmbeddedPdfSignature]:
    known = {name for name, _, _ in enumerate_sig_fields(old, filled_status=True)}
    return [one for one in new.embedded_regular_signatures if one.field_name not in known]


def _adds_only_signatures(old: PdfFileReader, new: PdfFileReader, signature: EmbeddedPdfSignature) -> bool:
    """Return whether the new revisions follow the last old one and add only signatures."""
    last = old.xrefs.total_revisions - 1
    # A revision could link to an earlier one and so skip the last.
    if new.xrefs.get_startxref_for_revision(last) != old.last_startxref:
        return False
    return only_adds(new, last, fillable=set(), may_certify=_certifies(signature))


def _certifies(signature: EmbeddedPdfSignature) -> bool:
    """Return whether the catalog names this signature as the one that certifies the file."""
    root = signature.reader.root
    if "/Perms" not in root or "/DocMDP" not in root["/Perms"]:
        return False
    is_named = root["/Perms"].raw_get("/DocMDP") == signature.sig_field.raw_get("/V")
    return is_named and signature.docmdp_level is not None


def _check_role(signature: EmbeddedPdfSignature, field_name: str) -> None:
    """Check that this is the expected signature, and that number, date and seal can follow.

    Raises:
        NotSigned: it is in the field prepared for the other signer.
        SignatureLocks: it forbids all changes (DocMDP level 1), or locks a field still to be
            filled.
    """
    if signature.field_name in LOCKS and signature.field_name != field_name:
        raise NotSigned(field=field_name)
    locked = signature.fieldmdp
    locks = locked is not None and any(map(locked.is_locked, (*FILLED_IN, SEAL)))
    if signature.docmdp_level is MDPPerm.NO_CHANGES or (locks and field_name != SEAL):
        raise SignatureLocks()


def _check_earlier_allow(old: PdfFileReader, signature: EmbeddedPdfSignature) -> None:
    """Raise if a well-meant seal would invalidate the earlier signature.

    Raises:
        CertifiedTooLate: it certifies a file that is already signed.
        SealFieldRequired: the earlier signature locks new fields, as fields prepared by older
            versions do.
    """
    for earlier in old.embedded_regular_signatures:
        if _certifies(signature):
            raise CertifiedTooLate()
        if earlier.fieldmdp is not None and earlier.fieldmdp.is_locked(signature.field_name):
            raise SealFieldRequired()


def _check_place(before: bytes, old: PdfFileReader, new: PdfFileReader) -> None:
    """Raise SignatureCovers if an added box, signed or not, hides or crowds the content.

    Content includes the fields still to be filled in. In the signing block a box may touch the
    signer's title and name, as on paper.
    """
    for page, (known, present) in enumerate(zip(_annotations(old), _annotations(new), strict=True)):
        for box in (_box_of(present[one]) for one in present.keys() - known):
            if not box.is_empty and not _is_free(before, old, page, box, known.values()):
                raise SignatureCovers()


def _is_free(before: bytes, old: PdfFileReader, page: int, box: Box, annotations: Iterable[DictionaryObject]) -> bool:
    # Imported late: PDFium is large, and most signatures use the prepared field.
    from suyton.adapters.documents.page_pictures import is_blank

    if any(box.overlaps(_box_of(one)) for one in annotations if one.get("/T") in FILLED_IN):
        return False
    signed_on, block = _signing_block(old)
    # Text may come close to the block, so a box inside the block needs no margin.
    return all(
        is_blank(before, page, box.grown(margin), block.grown(margin) if page == signed_on else None)
        for margin in (0, MIN_TEXT_DISTANCE)
    )


def _box_of(field: DictionaryObject) -> Box:
    left, bottom, right, top = (float(side) for side in field["/Rect"])
    return Box(min(left, right), min(bottom, top), max(left, right), max(bottom, top))


def _annotations(reader: PdfFileReader) -> Iterator[dict[Reference, DictionaryObject]]:
    """Yield the annotations of each page. A field may have widgets on several pages."""
    for number in range(int(reader.root["/Pages"]["/Count"])):
        page, _ = reader.find_page_for_modification(number)
        listed = page.get_object().get("/Annots", ArrayObject()).get_object()
        yield {one.reference: one.get_object() for one in map(listed.raw_get, range(len(listed)))}


def _signing_block(reader: PdfFileReader) -> tuple[int, Box]:
    """Return the page and area of the signature and seal, with the signer's title and name."""
    fields = [next(enumerate_sig_fields(reader, with_name=name))[2] for name in LOCKS]
    boxes = [_box_of(field.get_object()) for field in fields]
    page = next(number for number, annotations in enumerate(_annotations(reader)) if fields[0].reference in annotations)
    return page, Box(
        min(one.left for one in boxes) - POINT,
        min(one.bottom for one in boxes) - SIGNER_LINE_HEIGHT,
        max(one.right for one in boxes) + POINT,
        max(one.top for one in boxes) + SIGNER_LINE_HEIGHT,
    )
