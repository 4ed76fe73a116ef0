"""Signatures with the structure that PDFBox writes are accepted, or refused with advice that helps.

The fixture `kit` has a certificate authority, keys for the chairman and the seal, and one decision at each step:
`paper`, `signed`, `numbered` and `sealed`. `own_kit` is a kit that the test may change.
"""

import asyncio
from io import BytesIO

import pytest
from pyhanko.pdf_utils.generic import ArrayObject, IndirectObject, NameObject, NumberObject
from pyhanko.pdf_utils.incremental_writer import IncrementalPdfFileWriter
from pyhanko.sign.fields import MDPPerm, enumerate_sig_fields
from pyhanko.sign.signers import PdfSignatureMetadata, PdfSigner, cms_embedder

from suyton.adapters.documents.signing.keys import load_pkcs12_key
from suyton.domain.errors import DocumentAltered
from suyton.ports.documents import SIGNATURE
from suyton.wording import Wording
from tests.adapters.documents.signing.kit import DATE_LINE, FIELDS, NUMBER_GIVEN, SEAL_HOLDER, catch_refusal_code


def sign(kit, writer, **options):
    signer = PdfSigner(PdfSignatureMetadata(SIGNATURE, **options), load_pkcs12_key(kit.chairman.p12("x"), "x"))
    return asyncio.run(signer.async_sign_pdf(writer)).getvalue()


def certify_with_indirect_references(kit, monkeypatch, *, overwrites_text=False):
    writer = IncrementalPdfFileWriter(BytesIO(kit.paper))
    build = cms_embedder.docmdp_reference_dictionary

    def build_indirect(permissions):
        reference = build(permissions)
        parameters = reference["/TransformParams"]
        if overwrites_text:
            text = writer.find_page_for_modification(0)[0].get_object().raw_get("/Contents")
            writer.objects[text.generation, text.idnum] = parameters
            stored = IndirectObject(text.idnum, text.generation, writer)
        else:
            stored = writer.add_object(parameters)
        reference[NameObject("/TransformParams")] = stored
        return writer.add_object(reference)

    monkeypatch.setattr(cms_embedder, "docmdp_reference_dictionary", build_indirect)
    return sign(kit, writer, certify=True, docmdp_permissions=MDPPerm.FILL_FORMS)


def test_a_certification_with_indirect_references_is_accepted_numbered_and_sealed(kit, monkeypatch):
    signed = certify_with_indirect_references(kit, monkeypatch)
    assert kit.check(signed).trusted
    sealed = kit.sign_as(SEAL_HOLDER, FIELDS.fill_number_and_date(signed, NUMBER_GIVEN, DATE_LINE))
    assert [signature.fault for signature in kit.checker.examine(sealed).signatures] == ["", ""]


def test_such_a_reference_may_not_replace_an_object_of_the_paper(kit, monkeypatch):
    signed = certify_with_indirect_references(kit, monkeypatch, overwrites_text=True)
    assert catch_refusal_code(lambda: kit.check(signed)) == "document_altered"


def test_a_signature_that_hides_the_prepared_box_is_refused_with_advice(kit):
    writer = IncrementalPdfFileWriter(BytesIO(kit.paper))
    _, _, field = next(enumerate_sig_fields(writer, with_name=SIGNATURE))
    field.get_object()[NameObject("/Rect")] = ArrayObject([NumberObject(0)] * 4)
    with pytest.raises(DocumentAltered) as refusal:
        kit.check(sign(kit, writer))
    assert "a visible signature" in Wording.load().format_message("en", "error.document_altered", **refusal.value.facts)
