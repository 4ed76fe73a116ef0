"""The number and the date of a paper: fields of a form, filled in after the person has signed.

ISO 32000-1, 12.7. A signature leaves what is filled into an open field of the form intact, so the
number can be given after the signature and before the seal (docs/why/documents-and-signatures.md).
The seal's field locks all others. The person's locks none: any lock that spares only named fields
would also forbid the field that a clerk's own software adds for the seal.
"""

from pyhanko.pdf_utils.generic import (
    ArrayObject,
    DictionaryObject,
    FloatObject,
    IndirectObject,
    NameObject,
    NumberObject,
    TextStringObject,
)
from pyhanko.pdf_utils.reader import PdfFileReader
from pyhanko.sign.fields import (
    FieldMDPAction,
    FieldMDPSpec,
    SigFieldSpec,
    append_signature_field,
    enumerate_sig_fields,
)

from suyton.documents.rendering import Place, Rendered
from suyton.documents.signing.appearance import Appearances, Size, into
from suyton.documents.signing.field_tags import tag
from suyton.documents.signing.revision import Revision
from suyton.ports.documents import (
    ANNEX_DATE,
    ANNEX_NUMBER,
    DATE,
    NUMBER,
    PROOF,
    SEAL,
    SIGNATURE,
)

POINTS_PER_MM = 72 / 25.4
HAS_SIGNATURES, APPEND_ONLY = 1, 2
"""Flags of the form (ISO 32000-1, 12.7.2): there are signature fields; add, do not rewrite."""

PRINTED, READ_ONLY = 4, 1
"""Flag of an annotation (PDF/A asks for it) and of a field: no reader offers to type into it."""
MANY_LINES = 1 << 12
"""Flag of a field of text (ISO 32000-1, 12.7.4.3)."""

FILLED_IN = (NUMBER, DATE, ANNEX_NUMBER, ANNEX_DATE, PROOF)
"""The fields that get their value between signature and seal."""

SPOKEN = {
    NUMBER: "Số và ký hiệu văn bản",
    DATE: "Địa danh và thời gian ban hành văn bản",
    ANNEX_NUMBER: "Số và ký hiệu văn bản mà phụ lục kèm theo",
    ANNEX_DATE: "Thời gian ban hành văn bản mà phụ lục kèm theo",
    SIGNATURE: "Chữ ký số của người có thẩm quyền",
    SEAL: "Chữ ký số của cơ quan, tổ chức",
}
"""What a screen reader says: the names that Decree 30, Annex I gives to these parts of a paper."""

LOCKS: dict[str, FieldMDPSpec | None] = {SIGNATURE: None, SEAL: FieldMDPSpec(FieldMDPAction.ALL)}
"""The prepared signature fields, and what a signature in each of them locks."""


class NumberFields:
    """The number and the date of a paper: left open for the signer, filled in at issue."""

    def __init__(self, appearances: Appearances) -> None:
        self._appearances = appearances

    def lay(self, paper: Rendered) -> bytes:
        """The paper with its open places as empty form fields and signature fields."""
        revision = Revision(paper.pdf)
        form = DictionaryObject({NameObject("/Fields"): ArrayObject()})
        form[NameObject("/DA")] = TextStringObject("/TiRo 13 Tf 0 g")
        # From the start, so that no signature has to change the form.
        form[NameObject("/SigFlags")] = NumberObject(HAS_SIGNATURES | APPEND_ONLY)
        revision.root[NameObject("/AcroForm")] = revision.add_object(form)
        revision.update_root()
        for name, place in paper.places.items():
            if name in LOCKS:
                _lay_signature(revision, name, place)
            else:
                self._lay_text(revision, name, place)
        _lay_proof(revision)
        return revision.written()

    def fill(self, signed: bytes, number: str, dated: str, proof: str = "") -> bytes:
        """An added revision with all of it filled in, which the signature before it allows.

        ``number`` such as ``2051/QĐ-UBND``; ``dated`` such as ``Bắc Kạn, ngày 05 tháng 01 năm 2024``.
        A paper that was laid before there was a log has no field for its ``proof``. The same input
        gives the same bytes.
        """
        revision = Revision(signed)
        day = dated.rpartition(", ")[2]
        given = {NUMBER: number, DATE: dated, ANNEX_NUMBER: number, ANNEX_DATE: day}
        if proof:
            given[PROOF] = proof
        for reference in revision.root["/AcroForm"]["/Fields"]:
            field = reference.get_object()
            words = given.get(str(field.get("/T")))
            if words is not None:
                field[NameObject("/V")] = TextStringObject(words)
                if "/Rect" in field:
                    self._show(revision, field, words)
                revision.mark_update(reference)
        return revision.written()

    def _lay_text(self, revision: Revision, name: str, place: Place) -> None:
        page, _ = revision.find_page_for_modification(place.page - 1)
        field = DictionaryObject(
            {
                NameObject("/FT"): NameObject("/Tx"),
                NameObject("/T"): TextStringObject(name),
                NameObject("/TU"): TextStringObject(SPOKEN.get(name, name)),
                NameObject("/Ff"): NumberObject(READ_ONLY),
                NameObject("/DA"): TextStringObject("/TiRo 13 Tf 0 g"),
                NameObject("/Type"): NameObject("/Annot"),
                NameObject("/Subtype"): NameObject("/Widget"),
                NameObject("/F"): NumberObject(PRINTED),
                NameObject("/P"): page,
                NameObject("/Rect"): ArrayObject(
                    FloatObject(f"{side:.3f}") for side in box_of(revision, place)
                ),
            }
        )
        reference = revision.add_object(field)
        self._show(revision, field, "")
        revision.root["/AcroForm"]["/Fields"].append(reference)
        revision.register_annotation(page, reference)
        tag(revision, reference)

    def _show(self, revision: Revision, field: DictionaryObject, words: str) -> None:
        is_number = str(field["/T"]) == NUMBER
        drawn = self._appearances.line(
            words, size_of(field), italic=not is_number, side="left" if is_number else "center"
        )
        field[NameObject("/AP")] = DictionaryObject({NameObject("/N"): into(revision, drawn)})


def _lay_proof(revision: Revision) -> None:
    """A field without a place on any page: it is for programs, and a screen reader would spell it."""
    field = DictionaryObject(
        {
            NameObject("/FT"): NameObject("/Tx"),
            NameObject("/T"): TextStringObject(PROOF),
            NameObject("/Ff"): NumberObject(READ_ONLY | MANY_LINES),
        }
    )
    revision.root["/AcroForm"]["/Fields"].append(revision.add_object(field))


def proof_in(reader: PdfFileReader) -> str:
    """Read the proof of its log entry that a paper carries in a field. Empty where it has none."""
    for reference in reader.root["/AcroForm"]["/Fields"]:
        field = reference.get_object()
        if field.get("/T") == PROOF and "/V" in field:
            return str(field["/V"])
    return ""


def _lay_signature(revision: Revision, name: str, place: Place) -> None:
    spec = SigFieldSpec(
        name,
        on_page=place.page - 1,
        box=box_of(revision, place),  # type: ignore[arg-type]  # fractions of a point are allowed
        field_mdp_spec=LOCKS[name],
        readable_field_name=SPOKEN[name],
    )
    append_signature_field(revision, spec)
    (_, _, reference) = next(enumerate_sig_fields(revision, with_name=name))
    reference.get_object()[NameObject("/F")] = NumberObject(PRINTED)
    tag(revision, reference)


def box_of(revision: Revision, place: Place) -> tuple[float, float, float, float]:
    """The place as PDF counts: points from the page's left and bottom edge."""
    page, _ = revision.find_page_for_modification(place.page - 1)
    left_edge, _, _, top_edge = (float(side) for side in _media_box(page))
    left = left_edge + place.left * POINTS_PER_MM
    top = top_edge - place.top * POINTS_PER_MM
    return (
        left,
        top - place.height * POINTS_PER_MM,
        left + place.width * POINTS_PER_MM,
        top,
    )


def _media_box(page: IndirectObject) -> ArrayObject:
    found = page.get_object()
    while "/MediaBox" not in found:
        found = found["/Parent"]
    box = found["/MediaBox"]
    assert isinstance(box, ArrayObject)  # noqa: S101 (ISO 32000-1, 7.7.3.3)
    return box


def size_of(field: DictionaryObject) -> Size:
    """The size of a field's place, in millimetres."""
    left, bottom, right, top = (float(side) for side in field["/Rect"])
    return round((right - left) / POINTS_PER_MM, 2), round((top - bottom) / POINTS_PER_MM, 2)
