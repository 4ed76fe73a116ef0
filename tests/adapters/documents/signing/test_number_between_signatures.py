"""Signed, numbered, sealed: both signatures stand, and the seal covers the whole file.

The fixture `kit` has a certificate authority, keys for the chairman and the seal, and one decision at each step:
`paper`, `signed`, `numbered` and `sealed`. `own_kit` is a kit that the test may change.
"""

import itertools
from dataclasses import replace
from hashlib import sha256
from io import BytesIO

import pytest
from pypdf import PdfReader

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


def test_a_paper_is_prepared_with_all_later_fields_empty(kit):
    fields = PdfReader(BytesIO(kit.paper)).get_fields() or {}
    assert {name: field.get("/FT") for name, field in fields.items()} == {
        "Number": "/Tx",
        "Date": "/Tx",
        "Signature": "/Sig",
        "Seal": "/Sig",
        "Proof": "/Tx",
    }
    assert not any(field.get("/V") for field in fields.values())


def test_every_field_has_an_appearance_and_is_printed_as_the_archive_requires(kit):
    reader = PdfReader(BytesIO(kit.paper))
    widgets = [widget.get_object() for page in reader.pages for widget in page.get("/Annots", ())]
    fields = [widget for widget in widgets if widget["/Subtype"] == "/Widget"]
    assert len(fields) == 4
    assert all(field["/F"] == 4 and "/N" in field["/AP"] for field in fields)
    form = reader.trailer["/Root"]["/AcroForm"]  # type: ignore[index]
    assert "/NeedAppearances" not in form


def test_every_field_is_tied_into_the_tags_for_screen_readers(kit):
    reader = PdfReader(BytesIO(kit.sealed))
    tags = reader.trailer["/Root"]["/StructTreeRoot"]  # type: ignore[index]
    numbers = tags["/ParentTree"]["/Nums"]
    filed = dict(zip(numbers[0::2], numbers[1::2], strict=True))
    children = tags["/K"][0].get_object()["/K"]
    for page in reader.pages:
        assert str(page["/Tabs"]) == "/S"
        for reference in page.get("/Annots", ()):
            field = reference.get_object()
            element = filed[field["/StructParent"]]
            assert element in list(children)
            assert element.get_object()["/S"] == "/Form"
            assert element.get_object()["/Alt"] == field["/TU"]
            assert element.get_object()["/K"].raw_get("/Obj") == reference
    assert tags["/ParentTreeNextKey"] == max(filed) + 1


def test_the_same_input_gives_the_same_bytes(kit):
    assert FIELDS.add_empty_fields(render_decision()) == kit.paper
    assert FIELDS.fill_number_and_date(kit.signed, NUMBER_GIVEN, DATE_LINE) == kit.numbered


def test_each_step_leaves_every_byte_before_it_as_it_was(kit):
    steps = [kit.paper, kit.signed, kit.numbered, kit.sealed]
    assert all(after.startswith(before) and len(after) > len(before) for before, after in itertools.pairwise(steps))


def test_number_and_date_are_read_on_the_page(kit):
    assert NUMBER_GIVEN not in _read_text(kit.signed)
    text = _read_text(kit.sealed)
    assert NUMBER_GIVEN in text
    assert DATE_LINE in text


def test_the_proof_of_the_log_is_filled_in_with_the_number_and_lies_on_no_page(kit):
    proof = "c2sp.org/tlog-proof@v1\nindex 0\n\nthidua.example.vn/log\n1\n\n— thidua.example.vn/log x\n"
    sealed = kit.sign_as(SEAL_HOLDER, FIELDS.fill_number_and_date(kit.signed, NUMBER_GIVEN, DATE_LINE, proof))
    examination = kit.checker.examine(sealed)
    assert examination.proof == proof
    assert examination.whole
    assert [signature.fault for signature in examination.signatures] == ["", ""]
    assert examination.signatures[0].sha256 == sha256(kit.signed).hexdigest()
    assert (PdfReader(BytesIO(sealed)).get_fields() or {})["Proof"]["/V"] == proof
    assert _read_text(sealed) == _read_text(kit.sealed)


@pytest.mark.slow
def test_number_and_day_are_filled_in_at_the_head_of_an_annex_too(kit):
    with_annex = render_decision()
    second = {
        "AnnexNumber": FieldPosition(page=1, left=30, top=230, width=31, height=6),
        "AnnexDate": FieldPosition(page=1, left=70, top=230, width=53, height=6),
    }
    paper = FIELDS.add_empty_fields(replace(with_annex, field_positions={**with_annex.field_positions, **second}))
    numbered = FIELDS.fill_number_and_date(kit.sign_as(CHAIRMAN, paper), NUMBER_GIVEN, DATE_LINE)
    fields = PdfReader(BytesIO(numbered)).get_fields() or {}
    assert fields["AnnexNumber"]["/V"] == NUMBER_GIVEN
    assert fields["AnnexDate"]["/V"] == "ngày 05 tháng 01 năm 2024"  # 5 January 2024
    examination = kit.checker.examine(kit.sign_as(SEAL_HOLDER, numbered))
    assert [signature.fault for signature in examination.signatures] == ["", ""]


def test_both_signatures_stand_and_the_seal_covers_the_whole_file(kit):
    examination = kit.checker.examine(kit.sealed)
    assert examination.whole
    assert [signature.field for signature in examination.signatures] == [SIGNATURE, SEAL]
    # In English: People's Committee of Bắc Kạn
    assert [signature.subject for signature in examination.signatures] == ["Nông Văn A", "Ủy ban nhân dân tỉnh Bắc Kạn"]
    assert all(signature.intact and signature.valid and signature.trusted for signature in examination.signatures)
    assert all(signature.covers_file and signature.fault == "" for signature in examination.signatures)
    assert all(signature.level == "B-B" and not signature.time_attested for signature in examination.signatures)


def test_between_number_and_seal_the_signature_stands_and_the_file_is_not_whole(kit):
    examination = kit.checker.examine(kit.numbered)
    assert [signature.fault for signature in examination.signatures] == [""]
    assert not examination.whole


def test_a_number_filled_in_again_after_the_seal_is_found(kit):
    person, seal = kit.checker.examine(FIELDS.fill_number_and_date(kit.sealed, "9999/QĐ-UBND", DATE_LINE)).signatures
    assert seal.intact
    assert not seal.covers_file
    assert seal.fault == "document_altered"
    assert person.intact


def test_a_field_is_signed_once(kit):
    assert catch_refusal_code(lambda: kit.sign_as(CHAIRMAN, kit.signed)) == "document_altered"


def test_a_pdf_that_was_not_prepared_is_not_signed(kit):
    assert catch_refusal_code(lambda: kit.sign_as(CHAIRMAN, b"no PDF")) == "document_altered"
    assert catch_refusal_code(lambda: kit.sign_as(CHAIRMAN, render_decision().pdf)) == "document_altered"


def _read_text(pdf: bytes) -> str:
    """Return the page's text, including that of its fields' appearances."""
    reader = PdfReader(BytesIO(pdf))
    texts = []
    for page in reader.pages:
        texts.append(page.extract_text())
        for widget in page.get("/Annots", ()):
            appearance = widget.get_object()["/AP"]["/N"]
            texts.append(page.extract_xform_text(appearance))
    return "\n".join(texts)
