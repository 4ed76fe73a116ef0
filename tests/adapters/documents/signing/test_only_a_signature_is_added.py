"""What comes back is the prepared file with one signature added, by whoever is to sign."""

import asyncio
from dataclasses import replace
from io import BytesIO

import pytest
from pyhanko.pdf_utils.generic import ArrayObject, DictionaryObject, NameObject, TextStringObject
from pyhanko.pdf_utils.incremental_writer import IncrementalPdfFileWriter
from pyhanko.sign.fields import MDPPerm, SigFieldSpec, SigSeedSubFilter, append_signature_field
from pyhanko.sign.signers import PdfSignatureMetadata, PdfSigner
from pypdf import PdfReader, PdfWriter

from suyton.adapters.documents.rendering import Place
from suyton.adapters.documents.signing import keys
from suyton.adapters.documents.signing.number_fields import box_of
from suyton.adapters.documents.signing.revision import Revision
from suyton.ports.documents import SEAL, SIGNATURE
from tests.adapters.documents.signing.desk import CHAIRMAN, DATED, FIELDS, NUMBER_GIVEN, OFFICE, Desk, drawn, refused

Box = tuple[float, float, float, float]
PREPARED = drawn().places[SIGNATURE]
FREE = Place(1, 20, 5, 60, 10)


def signed_outside(
    desk: Desk,
    pdf: bytes,
    field: str,
    box: Box | None = None,
    subfilter: str = "adbe.pkcs7.detached",
    page: int = 1,
    certify: MDPPerm | None = None,
    digest: str = "sha256",
) -> bytes:
    """As other software signs: its own metadata, its own stamp, an older kind of signature."""
    writer = IncrementalPdfFileWriter(BytesIO(pdf))
    if field not in (SIGNATURE, SEAL):
        append_signature_field(writer, SigFieldSpec(field, page - 1, box))  # type: ignore[arg-type]
    metadata = PdfSignatureMetadata(
        field,
        subfilter=SigSeedSubFilter(f"/{subfilter}"),
        certify=certify is not None,
        docmdp_permissions=certify or MDPPerm.NO_CHANGES,
        md_algorithm=digest,
    )
    signer = PdfSigner(metadata, keys.load_pkcs12_key(desk.chairman.p12("x"), "x"))
    signed: bytes = asyncio.run(signer.async_sign_pdf(writer)).getvalue()
    return signed


def signed_in_a_box(desk: Desk, pdf: bytes, place: Place, field: str = "Signature1") -> bytes:
    """In a field that the other software lays there itself."""
    return signed_outside(desk, pdf, field, box_of(Revision(pdf), place), page=place.page)


def test_a_signature_made_here_is_what_was_added(desk):
    facts = desk.check(desk.signed)
    assert (facts.field, facts.subject) == (SIGNATURE, "Nông Văn A")
    assert facts.fingerprint == desk.chairman.fingerprint
    assert (facts.intact, facts.valid, facts.trusted, facts.covers_file) == (True,) * 4


@pytest.mark.parametrize("subfilter", ["adbe.pkcs7.detached", "ETSI.CAdES.detached"])
def test_a_signature_made_with_other_software_is_as_good(desk, subfilter):
    signed = signed_outside(desk, desk.paper, SIGNATURE, subfilter=subfilter)
    assert desk.check(signed).trusted
    numbered = FIELDS.fill(signed, NUMBER_GIVEN, DATED)
    sealed = desk.signed_by(OFFICE, numbered)
    assert [one.fault for one in desk.checker.examine(sealed).signatures] == ["", ""]


def test_a_field_of_its_own_will_do_where_nothing_is_drawn_elsewhere(desk):
    unseen = signed_outside(desk, desk.paper, "Signature1")
    assert desk.check(unseen).field == "Signature1"
    within = signed_in_a_box(desk, desk.paper, PREPARED)
    assert desk.check(within).field == "Signature1"


@pytest.mark.parametrize(
    "place",
    [replace(PREPARED, width=PREPARED.width + 5), replace(PREPARED, top=PREPARED.top - 4), FREE],
    ids=["a little wider", "touching the title", "at the head of the page"],
)
def test_a_tool_may_put_its_box_wherever_nothing_is_hidden(desk, place):
    signed = signed_in_a_box(desk, desk.paper, place)
    assert desk.check(signed).field == "Signature1"
    numbered = FIELDS.fill(signed, NUMBER_GIVEN, DATED)
    sealed = signed_in_a_box(desk, numbered, replace(FREE, left=100), "Signature2")
    mine = (desk.chairman.fingerprint,)
    assert desk.checker.check_added(numbered, sealed, SEAL, mine).field == "Signature2"
    assert [one.fault for one in desk.checker.examine(sealed).signatures] == ["", ""]


@pytest.mark.parametrize(
    "place",
    [Place(1, 30, 150, 150, 40), Place(1, 150, 100, 20, 5), replace(PREPARED, left=20)],
    ids=["over the text", "a few words in a line", "over those who get a copy"],
)
def test_a_box_that_could_hide_or_add_words_is_refused(desk, place):
    elsewhere = signed_in_a_box(desk, desk.paper, place)
    assert refused(lambda: desk.check(elsewhere)) == "signature_covers"


def test_a_signature_that_lets_no_number_follow_is_refused(desk):
    locking = signed_outside(desk, desk.paper, "Signature1", certify=MDPPerm.NO_CHANGES)
    assert refused(lambda: desk.check(locking)) == "signature_locks"


def test_the_office_does_not_sign_in_the_persons_place_nor_the_person_in_the_offices(desk):
    sealed_first = desk.signed_by(OFFICE, desk.paper)
    assert refused(lambda: desk.check(sealed_first, desk.office)) == "not_signed"
    mine, checked = (desk.chairman.fingerprint,), desk.checker.check_added
    assert refused(lambda: checked(desk.paper, desk.signed, SEAL, mine)) == "not_signed"


def test_the_same_file_back_is_not_signed(desk):
    assert refused(lambda: desk.check(desk.paper)) == "not_signed"
    assert refused(lambda: desk.check(desk.paper + b"\n% nothing\n")) == "not_signed"


def test_another_certificate_than_the_bound_one_is_refused(desk):
    assert refused(lambda: desk.check(desk.signed, desk.office)) == "wrong_certificate"
    checked = desk.checker.check_added
    assert refused(lambda: checked(desk.paper, desk.signed, SIGNATURE, ())) == "wrong_certificate"


def test_a_certificate_that_nobody_here_trusts_is_refused(desk, own_desk):
    mine = (desk.chairman.fingerprint,)
    checked = own_desk.checker.check_added
    refusal = refused(lambda: checked(desk.paper, desk.signed, SIGNATURE, mine))
    assert refusal == "certificate_untrusted"


def test_a_file_saved_anew_is_altered_even_if_it_looks_the_same(desk):
    writer = PdfWriter(clone_from=PdfReader(BytesIO(desk.signed)))
    out = BytesIO()
    writer.write(out)
    assert refused(lambda: desk.check(out.getvalue())) == "document_altered"


def test_another_prepared_paper_is_altered(desk):
    other = FIELDS.fill(desk.paper, "1/QĐ-UBND", DATED)
    refusal = refused(lambda: desk.checker.check_added(other, desk.signed, SIGNATURE, ()))
    assert refusal == "document_altered"


def test_a_number_filled_in_before_signing_is_altered(desk):
    signed = desk.signed_by(CHAIRMAN, FIELDS.fill(desk.paper, NUMBER_GIVEN, DATED))
    assert refused(lambda: desk.check(signed)) == "document_altered"


def test_a_number_filled_in_after_signing_is_altered_too(desk):
    assert refused(lambda: desk.check(desk.numbered)) == "document_altered"


def test_two_signatures_at_once_are_refused(desk):
    assert refused(lambda: desk.check(desk.signed_by(OFFICE, desk.signed))) == "document_altered"


def with_a_note(pdf: bytes) -> bytes:
    """A note stuck on the first page, as a revision."""
    revision = Revision(pdf)
    page, _ = revision.find_page_for_modification(0)
    note = DictionaryObject(
        {
            NameObject("/Type"): NameObject("/Annot"),
            NameObject("/Subtype"): NameObject("/FreeText"),
            NameObject("/Rect"): ArrayObject(page.get_object()["/MediaBox"]),
            NameObject("/Contents"): TextStringObject("tặng thêm"),
            NameObject("/DA"): TextStringObject("/Helv 12 Tf"),
        }
    )
    revision.register_annotation(page, revision.add_object(note))
    return revision.written()


def test_a_note_on_the_page_is_found_whether_made_before_or_after_signing(desk):
    before = desk.signed_by(CHAIRMAN, with_a_note(desk.paper))
    assert refused(lambda: desk.check(before)) == "document_altered"
    after = with_a_note(desk.signed)
    assert refused(lambda: desk.check(after)) == "document_altered"
    (facts,) = desk.checker.examine(after).signatures
    assert (facts.intact, facts.covers_file) == (True, False)
    assert facts.fault == "document_altered"


def test_a_signature_over_another_content_is_found(desk):
    """The page's text exchanged under the signature, with the length kept."""
    position = desk.signed.index(b"/MediaBox")
    altered = desk.signed.replace(b"/MediaBox", b"/MediaBoX", 1)
    assert altered[position : position + 9] == b"/MediaBoX"
    assert refused(lambda: desk.check(altered)) == "document_altered"


def test_bytes_hidden_behind_the_signature_are_found(desk):
    end = desk.signed.index(b">", desk.signed.index(b"/Contents <"))
    altered = desk.signed[: end - 40] + b"DEADBEEF" + desk.signed[end - 32 :]
    assert refused(lambda: desk.check(altered)) == "document_altered"


def test_garbage_after_the_signature_is_found(desk):
    assert refused(lambda: desk.check(desk.signed + b"x" * 2000)) == "document_altered"
