"""A file is accepted only if the public check finds every signature in it valid.

The fixture `kit` has a certificate authority, keys for the chairman and the seal, and one decision at each step:
`paper`, `signed`, `numbered` and `sealed`. `own_kit` is a kit that the test may change.
"""

from dataclasses import replace
from datetime import timedelta
from io import BytesIO

import pytest
from pyhanko.pdf_utils.generic import DictionaryObject, NameObject
from pyhanko.pdf_utils.reader import PdfFileReader
from pyhanko.sign.fields import MDPPerm, SigFieldSpec, append_signature_field

from suyton.adapters.documents.signing.incremental_update import Revision
from suyton.adapters.documents.signing.number_fields import convert_to_pdf_rect
from suyton.adapters.documents.typst_rendering import FieldPosition
from suyton.domain.errors import EarlierSignatureInvalid
from suyton.ports.documents import DATE, SEAL, SIGNATURE, SignatureSpec
from tests.adapters.documents.signing.kit import (
    CHAIRMAN,
    DATE_LINE,
    FIELDS,
    NUMBER_GIVEN,
    SEAL_HOLDER,
    SECRET,
    SIGNED_AT,
    add_fields_as_released,
    catch_refusal_code,
    render_decision,
)
from tests.adapters.documents.signing.outside_changes import (
    FREE,
    sign_in_added_field,
    sign_with_other_software,
    with_a_note,
)

pytestmark = pytest.mark.exhaustive

PLACES = render_decision().field_positions
OVER_THE_TEXT = FieldPosition(page=1, left=30, top=150, width=150, height=40)


def number(signed):
    return FIELDS.fill_number_and_date(signed, NUMBER_GIVEN, DATE_LINE)


def check_seal(desk, numbered, sealed):
    keys = desk.chairman.fingerprint, desk.office.fingerprint
    return desk.checker.check_added(numbered, sealed, SEAL, keys)


def signature_errors(desk, pdf):
    return [signature.fault for signature in desk.checker.examine(pdf).signatures]


@pytest.mark.parametrize("place", [FREE, PLACES[SEAL]], ids=["elsewhere", "on the prepared place"])
def test_a_seal_in_its_own_box_follows_a_signature_in_the_prepared_field(kit, place):
    sealed = sign_in_added_field(kit, kit.numbered, place)
    assert check_seal(kit, kit.numbered, sealed).field == "Signature1"
    assert signature_errors(kit, sealed) == ["", ""]


def test_a_seal_that_reaches_the_words_beside_its_place_is_refused(kit):
    place = replace(PLACES[SEAL], left=PLACES[SEAL].left - 14)  # the words end 12 mm before it
    sealed = sign_in_added_field(kit, kit.numbered, place)
    assert catch_refusal_code(lambda: check_seal(kit, kit.numbered, sealed)) == "signature_covers"


def test_a_box_where_the_date_will_stand_is_refused(kit):
    date = PLACES[DATE]
    signed = sign_in_added_field(
        kit, kit.paper, replace(date, left=date.left + 20, top=date.top + 2, width=20, height=4)
    )
    assert catch_refusal_code(lambda: kit.check(signed)) == "signature_covers"


def test_a_second_box_that_nobody_signed_may_not_lie_on_the_text_either(kit):
    revision = Revision(kit.numbered)
    box = convert_to_pdf_rect(revision, OVER_THE_TEXT)
    append_signature_field(revision, SigFieldSpec("Cover", 0, box))  # type: ignore[arg-type]
    sealed = kit.sign_as(SEAL_HOLDER, revision.serialize_pdf())
    assert catch_refusal_code(lambda: check_seal(kit, kit.numbered, sealed)) == "signature_covers"


def test_a_page_may_list_its_annotations_by_reference(kit):
    revision = Revision(kit.paper)
    page, _ = revision.find_page_for_modification(0)
    append_signature_field(revision, SigFieldSpec("Signature1", 0, convert_to_pdf_rect(revision, FREE)))  # type: ignore[arg-type]
    page.get_object()["/Annots"] = revision.add_object(page.get_object()["/Annots"])
    revision.mark_update(page)
    signed = kit.signer.sign(revision.serialize_pdf(), SignatureSpec(CHAIRMAN, "Signature1", SIGNED_AT), SECRET)
    assert kit.check(signed).field == "Signature1"


@pytest.mark.parametrize("level", [MDPPerm.FILL_FORMS, MDPPerm.ANNOTATE])
@pytest.mark.parametrize("field", [SIGNATURE, "Signature1"])
def test_a_certified_paper_is_numbered_and_sealed(kit, field, level):
    signed = sign_with_other_software(kit, kit.paper, field, certify=level)
    assert kit.check(signed).field == field
    numbered = number(signed)
    for sealed in kit.sign_as(SEAL_HOLDER, numbered), sign_in_added_field(kit, numbered, FREE, "Dau"):
        check_seal(kit, numbered, sealed)
        assert signature_errors(kit, sealed) == ["", ""]


def test_a_note_is_a_change_even_where_the_certification_allows_notes(kit):
    signed = sign_with_other_software(kit, kit.paper, SIGNATURE, certify=MDPPerm.ANNOTATE)
    assert signature_errors(kit, with_a_note(signed)) == ["document_altered"]


def test_nothing_may_follow_a_certification_at_level_1(kit):
    signed = sign_with_other_software(kit, kit.paper, SIGNATURE, certify=MDPPerm.NO_CHANGES)
    assert signature_errors(kit, signed) == [""]
    assert signature_errors(kit, number(signed)) == ["document_altered"]


@pytest.mark.parametrize("certify", [None, MDPPerm.FILL_FORMS])
def test_no_other_permission_comes_in_with_a_signature(kit, certify):
    revision = Revision(kit.paper)
    # A certification adds /DocMDP to /Perms. /UR3 would grant usage rights in Adobe Reader.
    revision.root["/Perms"] = DictionaryObject({NameObject("/UR3"): DictionaryObject()})
    revision.update_root()
    signed = sign_with_other_software(kit, revision.serialize_pdf(), SIGNATURE, certify=certify)
    assert catch_refusal_code(lambda: kit.check(signed)) == "document_altered"


def with_a_freed_object(pdf, number):
    """Append a revision that only marks this object number as free, as iText 5 writes it."""
    reader = PdfFileReader(BytesIO(pdf))
    size = max(reader.trailer["/Size"], number + 1)
    trailer = f"/Size {size} /Root {reader.root_ref.idnum} 0 R /Prev {reader.last_startxref}"
    table = f"xref\n{number} 1\n0000000000 65535 f \ntrailer\n<<{trailer}>>\n"
    return pdf + f"{table}startxref\n{len(pdf)}\n%%EOF\n".encode()


def test_an_unused_object_number_may_be_freed_but_no_object(kit):
    reader = PdfFileReader(BytesIO(kit.numbered))
    unused = reader.trailer["/Size"]
    assert signature_errors(kit, with_a_freed_object(kit.numbered, unused)) == [""]
    page, _ = reader.find_page_for_modification(0)
    text = page.get_object().raw_get("/Contents").idnum
    for used in text, unused - 1:
        assert signature_errors(kit, with_a_freed_object(kit.numbered, used)) == ["document_altered"]


def test_a_document_hashed_with_sha1_is_refused_for_that_and_not_called_altered(kit):
    signed = sign_with_other_software(kit, kit.paper, SIGNATURE, digest="sha1")
    assert catch_refusal_code(lambda: kit.check(signed)) == "weak_digest"
    (signature,) = kit.checker.examine(signed).signatures
    assert (signature.fault, signature.valid) == ("weak_digest", False)
    assert (signature.intact, signature.trusted, signature.covers_file) == (True, True, True)


def test_no_seal_is_accepted_over_a_signature_that_is_no_longer_valid(own_kit):
    sealed = own_kit.sealed
    own_kit.revoke(own_kit.chairman, SIGNED_AT + timedelta(days=1))
    check_seal(own_kit, own_kit.numbered, sealed)

    own_kit.revoke(own_kit.chairman, SIGNED_AT - timedelta(days=1))
    with pytest.raises(EarlierSignatureInvalid) as refusal:
        check_seal(own_kit, own_kit.numbered, sealed)
    assert refusal.value.facts == {"subject": "Nông Văn A", "cause": "certificate_revoked"}


def test_a_paper_with_the_lock_of_the_released_version_is_sealed_in_the_prepared_field(kit):
    paper = add_fields_as_released()
    signed = kit.sign_as(CHAIRMAN, paper)
    kit.checker.check_added(paper, signed, SIGNATURE, (kit.chairman.fingerprint,))
    numbered = number(signed)

    in_a_box = sign_in_added_field(kit, numbered, FREE)
    assert catch_refusal_code(lambda: check_seal(kit, numbered, in_a_box)) == "seal_field_required"
    for sealed in kit.sign_as(SEAL_HOLDER, numbered), sign_with_other_software(kit, numbered, SEAL):
        check_seal(kit, numbered, sealed)
        assert signature_errors(kit, sealed) == ["", ""]
