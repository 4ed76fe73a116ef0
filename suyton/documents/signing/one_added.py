"""Whether a file is another one with a signature added, and with nothing else."""

from collections.abc import Iterable, Iterator
from io import BytesIO

from pyhanko.pdf_utils.generic import ArrayObject, DictionaryObject, Reference
from pyhanko.pdf_utils.misc import PdfError
from pyhanko.pdf_utils.reader import PdfFileReader
from pyhanko.sign.fields import MDPPerm, enumerate_sig_fields
from pyhanko.sign.validation import EmbeddedPdfSignature

from suyton.documents.box import Box
from suyton.documents.signing.allowed_additions import only_adds
from suyton.documents.signing.evidence import SignedFile
from suyton.documents.signing.number_fields import FILLED_IN, LOCKS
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
"""How far a frame may be off: tools round."""
A_LINE = 24.0
"""Above and below the place where one signs: the signer's title, and their name."""
APART = 6.0
"""How far a box stands from what is printed: nearer, its words would read as the paper's own."""


def the_one_added(
    before: bytes, after: bytes, field_name: str
) -> tuple[SignedFile, EmbeddedPdfSignature]:
    """The signature by which ``after`` differs from ``before``.

    A tool may have made a field of its own, wherever that hides nothing that is decided.

    Raises:
        NotSigned: no signature was added for whom it waits. DocumentAltered: anything else was.
        SignatureCovers, SignatureLocks: the tool has put it on the text, or allows no number after it.
        CertifiedTooLate, SealFieldRequired: it would invalidate the signature before it.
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
        if len(signatures) > 1 or not _is_only_that(old, new, signature):
            raise DocumentAltered()
        _check_place(before, old, new)
    except PdfError:
        raise DocumentAltered() from None
    return SignedFile(after, new), signature


def _find_added(old: PdfFileReader, new: PdfFileReader) -> list[EmbeddedPdfSignature]:
    known = {name for name, _, _ in enumerate_sig_fields(old, filled_status=True)}
    return [one for one in new.embedded_regular_signatures if one.field_name not in known]


def _is_only_that(old: PdfFileReader, new: PdfFileReader, signature: EmbeddedPdfSignature) -> bool:
    """The added revisions follow the last one of before, and add nothing but signatures."""
    last = old.xrefs.total_revisions - 1
    # A revision could be hooked in below the last one, which would then be passed over.
    if new.xrefs.get_startxref_for_revision(last) != old.last_startxref:
        return False
    return only_adds(new, last, fillable=set(), may_certify=_certifies(signature))


def _certifies(signature: EmbeddedPdfSignature) -> bool:
    """Tell whether the catalog names this signature as the one that certifies the file."""
    root = signature.reader.root
    if "/Perms" not in root or "/DocMDP" not in root["/Perms"]:
        return False
    is_named = root["/Perms"].raw_get("/DocMDP") == signature.sig_field.raw_get("/V")
    return is_named and signature.docmdp_level is not None


def _check_role(signature: EmbeddedPdfSignature, field_name: str) -> None:
    """Check that the signature is for whom the file waits, and lets number, date and seal follow it.

    Raises:
        NotSigned: it is in the place that was prepared for somebody else.
        SignatureLocks: it allows nothing more (DocMDP level 1), or locks a field that is still to be filled.
    """
    if signature.field_name in LOCKS and signature.field_name != field_name:
        raise NotSigned(field=field_name)
    locked = signature.fieldmdp
    locks = locked is not None and any(map(locked.is_locked, (*FILLED_IN, SEAL)))
    if signature.docmdp_level is MDPPerm.NO_CHANGES or (locks and field_name != SEAL):
        raise SignatureLocks()


def _check_earlier_allow(old: PdfFileReader, signature: EmbeddedPdfSignature) -> None:
    """Name the two ways in which an honest seal invalidates the signature before it.

    Raises:
        CertifiedTooLate: it certifies a file that is signed already.
        SealFieldRequired: the earlier signature locks new fields, as the prepared field of earlier
            versions does.
    """
    for earlier in old.embedded_regular_signatures:
        if _certifies(signature):
            raise CertifiedTooLate()
        if earlier.fieldmdp is not None and earlier.fieldmdp.is_locked(signature.field_name):
            raise SealFieldRequired()


def _check_place(before: bytes, old: PdfFileReader, new: PdfFileReader) -> None:
    """Check that no box that the tool added, signed or not, hides anything that is printed or is still
    to be filled in, and that each stands apart from the print. Only where one signs it may touch what
    is there: the signer's title and name, as on paper.

    Raises SignatureCovers.
    """
    for page, (known, present) in enumerate(zip(_annotations(old), _annotations(new), strict=True)):
        for box in (_box_of(present[one]) for one in present.keys() - known):
            if not box.is_empty and not _is_free(before, old, page, box, known.values()):
                raise SignatureCovers()


def _is_free(
    before: bytes, old: PdfFileReader, page: int, box: Box, annotations: Iterable[DictionaryObject]
) -> bool:
    # PDFium is large, and most signatures are in the place that was prepared.
    from suyton.documents.page_pictures import is_blank

    if any(box.overlaps(_box_of(one)) for one in annotations if one.get("/T") in FILLED_IN):
        return False
    signed_on, block = _signing_block(old)
    # Print may come close to the block, so a box within the block need not keep its distance.
    return all(
        is_blank(
            before, page, box.grown(margin), block.grown(margin) if page == signed_on else None
        )
        for margin in (0, APART)
    )


def _box_of(field: DictionaryObject) -> Box:
    left, bottom, right, top = (float(side) for side in field["/Rect"])
    return Box(min(left, right), min(bottom, top), max(left, right), max(bottom, top))


def _annotations(reader: PdfFileReader) -> Iterator[dict[Reference, DictionaryObject]]:
    """What lies on each page: a field may be shown on several."""
    for number in range(int(reader.root["/Pages"]["/Count"])):
        page, _ = reader.find_page_for_modification(number)
        listed = page.get_object().get("/Annots", ArrayObject()).get_object()
        yield {one.reference: one.get_object() for one in map(listed.raw_get, range(len(listed)))}


def _signing_block(reader: PdfFileReader) -> tuple[int, Box]:
    """The page and the place where person and office sign, with the title and the name between which
    that is: a signature and a seal may touch these, as they do on paper."""
    places = [next(enumerate_sig_fields(reader, with_name=name))[2] for name in LOCKS]
    boxes = [_box_of(place.get_object()) for place in places]
    page = next(
        number
        for number, annotations in enumerate(_annotations(reader))
        if places[0].reference in annotations
    )
    return page, Box(
        min(one.left for one in boxes) - POINT,
        min(one.bottom for one in boxes) - A_LINE,
        max(one.right for one in boxes) + POINT,
        max(one.top for one in boxes) + A_LINE,
    )
