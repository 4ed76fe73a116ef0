"""Every mix of signature and seal, with iText as the outside software and a SHA-1 chain."""

from dataclasses import dataclass
from datetime import UTC, datetime
from functools import cache

import pytest

from suyton.ports.documents import SEAL, SIGNATURE
from tests.adapters.documents.signing.kit import (
    CHAIRMAN,
    DATE_LINE,
    FIELDS,
    NUMBER_GIVEN,
    SEAL_HOLDER,
    SigningKit,
    add_fields_as_released,
    catch_refusal_code,
)
from tests.adapters.documents.signing.sealed_papers import GOOD, run_pdfsig
from tests.support.not_run import needs_itext, needs_pdfsig
from tests.support.papers.itext import IText, OwnBox
from tests.support.papers.pki import build_government_chain, write_trust

pytestmark = [needs_itext, pytest.mark.exhaustive]

KEY = "key in the service"
FIELD = "prepared field"
ON_PLACE = "own box on the prepared place"
ELSEWHERE = "own box elsewhere"
INVISIBLE = "invisible"
WAYS = (KEY, FIELD, ON_PLACE, ELSEWHERE, INVISIBLE)
SIGNATURES = [(KEY, 0), *((way, level) for way in WAYS[1:] for level in (0, 2, 3))]
"""How the person signs, and at which DocMDP level they certify."""

FREE = {
    SIGNATURE: OwnBox(page=2, left=330, bottom=400, right=480, top=470),
    SEAL: OwnBox(page=2, left=200, bottom=380, right=300, top=480),
}


@dataclass
class ITextSigner:
    """A signing kit that also trusts a chain like the government's, whose keys iText signs with."""

    kit: SigningKit
    itext: IText

    def __post_init__(self):
        root, authority = build_government_chain()
        write_trust(self.kit.folder / "trust", self.kit.root, self.kit.authority, root, authority)
        self.keys = {
            SIGNATURE: authority.issue("Nông Văn A", "rsa"),
            SEAL: authority.issue("Ủy ban nhân dân tỉnh Bắc Kạn", "rsa"),
        }
        self.kit.save_key(CHAIRMAN, self.keys[SIGNATURE])
        self.kit.save_key(SEAL_HOLDER, self.keys[SEAL])
        self.numbered = cache(self._sign_and_number)

    def sign(self, pdf, field, way, **options):
        if way == KEY:
            holder = SEAL_HOLDER if field == SEAL else CHAIRMAN
            return self.kit.sign_as(holder, pdf, datetime.now(UTC))
        place = {FIELD: field, ON_PLACE: OwnBox.on_field(pdf, field), ELSEWHERE: FREE[field]}
        return self.itext.sign(pdf, self.keys[field], place.get(way), **options)

    def hand_in(self, pdf, field, way, **options):
        """Sign, and have the file checked as an upload is."""
        signed = self.sign(pdf, field, way, **options)
        self.kit.checker.check_added(pdf, signed, field, (self.keys[field].fingerprint,))
        return signed

    def _sign_and_number(self, paper, way, certify=0):
        signed = self.hand_in(paper, SIGNATURE, way, certify=certify)
        return FIELDS.fill_number_and_date(signed, NUMBER_GIVEN, DATE_LINE)

    def assert_valid(self, sealed):
        examination = self.kit.checker.examine(sealed)
        assert examination.whole
        assert [(signature.fingerprint, signature.fault) for signature in examination.signatures] == [
            (key.fingerprint, "") for key in self.keys.values()
        ]


@pytest.fixture(scope="module")
def itext_signer(itext, tmp_path_factory):
    return ITextSigner(SigningKit(tmp_path_factory.mktemp("itext")), itext)


@pytest.mark.parametrize("seal", WAYS)
@pytest.mark.parametrize(("signature", "certify"), SIGNATURES)
def test_every_mix_is_accepted_and_publicly_valid(itext_signer, signature, certify, seal):
    numbered = itext_signer.numbered(itext_signer.kit.paper, signature, certify)
    itext_signer.assert_valid(itext_signer.hand_in(numbered, SEAL, seal))


@needs_pdfsig
def test_poppler_agrees_on_the_usual_way(itext_signer, tmp_path):
    sealed = itext_signer.hand_in(itext_signer.numbered(itext_signer.kit.paper, ON_PLACE, 2), SEAL, ON_PLACE)
    assert list(run_pdfsig(sealed, tmp_path).values()) == [GOOD, GOOD]


@pytest.mark.parametrize("digest", ["SHA-256", "SHA-512"])
def test_cades_is_accepted_too(itext_signer, digest):
    options = {"standard": "CADES", "digest": digest}
    signed = itext_signer.hand_in(itext_signer.kit.paper, SIGNATURE, ON_PLACE, certify=2, **options)
    numbered = FIELDS.fill_number_and_date(signed, NUMBER_GIVEN, DATE_LINE)
    itext_signer.assert_valid(itext_signer.hand_in(numbered, SEAL, ON_PLACE, **options))


@pytest.mark.parametrize("way", [FIELD, ON_PLACE])
def test_certifying_at_level_1_is_refused(itext_signer, way):
    paper = itext_signer.kit.paper
    assert catch_refusal_code(lambda: itext_signer.hand_in(paper, SIGNATURE, way, certify=1)) == "signature_locks"


@pytest.mark.parametrize("certify", [0, 2])
def test_a_seal_may_not_certify_a_signed_file(itext_signer, certify):
    numbered = itext_signer.numbered(itext_signer.kit.paper, ON_PLACE, certify)
    refusal = catch_refusal_code(lambda: itext_signer.hand_in(numbered, SEAL, ON_PLACE, certify=2))
    assert refusal == "certified_too_late"


def test_a_seal_may_certify_the_test_page_where_it_is_the_first_signature(itext_signer):
    sealed = itext_signer.hand_in(itext_signer.kit.paper, SEAL, ON_PLACE, certify=2)
    assert [signature.fault for signature in itext_signer.kit.checker.examine(sealed).signatures] == [""]


@pytest.mark.parametrize("field", [SIGNATURE, SEAL])
def test_sha1_as_the_digest_of_the_document_is_refused(itext_signer, field):
    paper = itext_signer.kit.paper if field == SIGNATURE else itext_signer.numbered(itext_signer.kit.paper, KEY, 0)
    assert catch_refusal_code(lambda: itext_signer.hand_in(paper, field, ON_PLACE, digest="SHA-1")) == "weak_digest"
    weak = itext_signer.kit.checker.examine(itext_signer.sign(paper, field, ON_PLACE, digest="SHA-1"))
    assert (weak.signatures[-1].fault, weak.signatures[-1].intact) == ("weak_digest", True)


def test_a_box_on_the_text_is_refused(itext_signer):
    signed = itext_signer.itext.sign(
        itext_signer.kit.paper,
        itext_signer.keys[SIGNATURE],
        OwnBox(page=1, left=100, bottom=300, right=300, top=400),
        certify=2,
    )
    assert (
        catch_refusal_code(lambda: itext_signer.kit.check(signed, itext_signer.keys[SIGNATURE])) == "signature_covers"
    )


@pytest.mark.parametrize("seal", WAYS)
@pytest.mark.parametrize(("signature", "certify"), [(KEY, 0), (FIELD, 2), (ON_PLACE, 2)])
def test_a_paper_of_the_released_version_goes_on(itext_signer, signature, certify, seal):
    numbered = itext_signer.numbered(add_fields_as_released(), signature, certify)
    if signature in {KEY, FIELD} and seal not in {KEY, FIELD}:
        assert catch_refusal_code(lambda: itext_signer.hand_in(numbered, SEAL, seal)) == "seal_field_required"
    else:
        itext_signer.assert_valid(itext_signer.hand_in(numbered, SEAL, seal))
