"""A returned file must be the prepared file plus one signature by the expected signer.

The fixture `kit` has a certificate authority, keys for the chairman and the seal, and one decision at each step:
`paper`, `signed`, `numbered` and `sealed`. `own_kit` is a kit that the test may change.
"""

from dataclasses import replace
from io import BytesIO

import pytest
from pyhanko.sign.fields import MDPPerm
from pypdf import PdfReader, PdfWriter

from suyton.adapters.documents.typst_rendering import FieldPosition
from suyton.ports.documents import SEAL, SIGNATURE
from tests.adapters.documents.signing.kit import (
    CHAIRMAN,
    DATE_LINE,
    FIELDS,
    NUMBER_GIVEN,
    SEAL_HOLDER,
    catch_refusal_code,
    render_decision,
)
from tests.adapters.documents.signing.outside_changes import (
    FREE,
    sign_in_added_field,
    sign_with_other_software,
    with_a_note,
)

pytestmark = pytest.mark.slow

PREPARED = render_decision().field_positions[SIGNATURE]


def test_a_signature_made_here_is_what_was_added(kit):
    facts = kit.check(kit.signed)
    assert (facts.field, facts.subject) == (SIGNATURE, "Nông Văn A")
    assert facts.fingerprint == kit.chairman.fingerprint
    assert (facts.intact, facts.valid, facts.trusted, facts.covers_file) == (True,) * 4


@pytest.mark.parametrize("subfilter", ["adbe.pkcs7.detached", "ETSI.CAdES.detached"])
def test_a_signature_made_with_other_software_is_as_good(kit, subfilter):
    signed = sign_with_other_software(kit, kit.paper, SIGNATURE, subfilter=subfilter)
    assert kit.check(signed).trusted
    numbered = FIELDS.fill_number_and_date(signed, NUMBER_GIVEN, DATE_LINE)
    sealed = kit.sign_as(SEAL_HOLDER, numbered)
    assert [signature.fault for signature in kit.checker.examine(sealed).signatures] == ["", ""]


def test_a_field_of_its_own_will_do_where_nothing_is_rendered_elsewhere(kit):
    unseen = sign_with_other_software(kit, kit.paper, "Signature1")
    assert kit.check(unseen).field == "Signature1"
    within = sign_in_added_field(kit, kit.paper, PREPARED)
    assert kit.check(within).field == "Signature1"


@pytest.mark.parametrize(
    "place",
    [replace(PREPARED, width=PREPARED.width + 5), replace(PREPARED, top=PREPARED.top - 4), FREE],
    ids=["a little wider", "touching the title", "at the head of the page"],
)
def test_a_tool_may_put_its_box_wherever_nothing_is_hidden(kit, place):
    signed = sign_in_added_field(kit, kit.paper, place)
    assert kit.check(signed).field == "Signature1"
    numbered = FIELDS.fill_number_and_date(signed, NUMBER_GIVEN, DATE_LINE)
    sealed = sign_in_added_field(kit, numbered, replace(FREE, left=100), "Signature2")
    mine = (kit.chairman.fingerprint,)
    assert kit.checker.check_added(numbered, sealed, SEAL, mine).field == "Signature2"
    assert [signature.fault for signature in kit.checker.examine(sealed).signatures] == ["", ""]


@pytest.mark.parametrize(
    "place",
    [
        FieldPosition(page=1, left=30, top=150, width=150, height=40),
        FieldPosition(page=1, left=150, top=100, width=20, height=5),
        replace(PREPARED, left=20),
    ],
    ids=["over the text", "a few words in a line", "over those who get a copy"],
)
def test_a_box_that_could_hide_or_add_words_is_refused(kit, place):
    elsewhere = sign_in_added_field(kit, kit.paper, place)
    assert catch_refusal_code(lambda: kit.check(elsewhere)) == "signature_covers"


def test_a_signature_that_lets_no_number_follow_is_refused(kit):
    locking = sign_with_other_software(kit, kit.paper, "Signature1", certify=MDPPerm.NO_CHANGES)
    assert catch_refusal_code(lambda: kit.check(locking)) == "signature_locks"


def test_the_office_does_not_sign_in_the_persons_place_nor_the_person_in_the_offices(kit):
    sealed_first = kit.sign_as(SEAL_HOLDER, kit.paper)
    assert catch_refusal_code(lambda: kit.check(sealed_first, kit.office)) == "not_signed"
    mine = (kit.chairman.fingerprint,)
    checked = kit.checker.check_added
    assert catch_refusal_code(lambda: checked(kit.paper, kit.signed, SEAL, mine)) == "not_signed"


def test_the_same_file_back_is_not_signed(kit):
    assert catch_refusal_code(lambda: kit.check(kit.paper)) == "not_signed"
    assert catch_refusal_code(lambda: kit.check(kit.paper + b"\n% nothing\n")) == "not_signed"


def test_another_certificate_than_the_bound_one_is_refused(kit):
    assert catch_refusal_code(lambda: kit.check(kit.signed, kit.office)) == "wrong_certificate"
    checked = kit.checker.check_added
    assert catch_refusal_code(lambda: checked(kit.paper, kit.signed, SIGNATURE, ())) == "wrong_certificate"


def test_a_certificate_that_nobody_here_trusts_is_refused(kit, own_kit):
    mine = (kit.chairman.fingerprint,)
    checked = own_kit.checker.check_added
    refusal = catch_refusal_code(lambda: checked(kit.paper, kit.signed, SIGNATURE, mine))
    assert refusal == "certificate_untrusted"


def test_a_file_saved_again_is_altered_even_if_it_looks_the_same(kit):
    writer = PdfWriter(clone_from=PdfReader(BytesIO(kit.signed)))
    out = BytesIO()
    writer.write(out)
    assert catch_refusal_code(lambda: kit.check(out.getvalue())) == "document_altered"


def test_another_prepared_paper_is_altered(kit):
    other = FIELDS.fill_number_and_date(kit.paper, "1/QĐ-UBND", DATE_LINE)
    refusal = catch_refusal_code(lambda: kit.checker.check_added(other, kit.signed, SIGNATURE, ()))
    assert refusal == "document_altered"


def test_a_number_filled_in_before_signing_is_altered(kit):
    signed = kit.sign_as(CHAIRMAN, FIELDS.fill_number_and_date(kit.paper, NUMBER_GIVEN, DATE_LINE))
    assert catch_refusal_code(lambda: kit.check(signed)) == "document_altered"


def test_a_number_filled_in_after_signing_is_altered_too(kit):
    assert catch_refusal_code(lambda: kit.check(kit.numbered)) == "document_altered"


def test_two_signatures_at_once_are_refused(kit):
    assert catch_refusal_code(lambda: kit.check(kit.sign_as(SEAL_HOLDER, kit.signed))) == "document_altered"


def test_a_note_on_the_page_is_found_whether_made_before_or_after_signing(kit):
    before = kit.sign_as(CHAIRMAN, with_a_note(kit.paper))
    assert catch_refusal_code(lambda: kit.check(before)) == "document_altered"
    after = with_a_note(kit.signed)
    assert catch_refusal_code(lambda: kit.check(after)) == "document_altered"
    (facts,) = kit.checker.examine(after).signatures
    assert (facts.intact, facts.covers_file) == (True, False)
    assert facts.fault == "document_altered"


def test_a_signature_over_another_content_is_found(kit):
    """The page's text is replaced after signing by text of the same length."""
    position = kit.signed.index(b"/MediaBox")
    altered = kit.signed.replace(b"/MediaBox", b"/MediaBoX", 1)
    assert altered[position : position + 9] == b"/MediaBoX"
    assert catch_refusal_code(lambda: kit.check(altered)) == "document_altered"


def test_bytes_hidden_behind_the_signature_are_found(kit):
    end = kit.signed.index(b">", kit.signed.index(b"/Contents <"))
    altered = kit.signed[: end - 40] + b"DEADBEEF" + kit.signed[end - 32 :]
    assert catch_refusal_code(lambda: kit.check(altered)) == "document_altered"


def test_garbage_after_the_signature_is_found(kit):
    assert catch_refusal_code(lambda: kit.check(kit.signed + b"x" * 2000)) == "document_altered"
