"""Whatever is wrong with a signature: nothing is issued, and no number is spent."""

from dataclasses import replace

import pytest

from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.decision.requests import Issue, Sign, StrikeRecipient
from suyton.domain.decision.signing_certificates import seal_holder_id
from suyton.domain.documents import DocumentReference
from suyton.domain.errors import (
    CertificateExpired,
    CertificateRevoked,
    CertificateUntrusted,
    DocumentAltered,
    DocumentNotPrepared,
    DomainError,
    NoLiveAssignment,
    NotAuthorised,
    NotSigned,
    NotTheSigner,
    WrongCertificate,
    WrongStage,
)
from suyton.ports.documents import SEAL, SIGNATURE
from tests.support.office import Office
from tests.support.papers.plain_papers import PlainChecker, add_signature, build_certificate_for
from tests.support.people import CHAIRMAN

pytestmark = pytest.mark.slow

SEALED_BY = seal_holder_id("bac-kan")
CERTIFICATE_ERRORS = (CertificateExpired, CertificateRevoked, CertificateUntrusted)
FILES: dict[str, type[DomainError]] = {
    "unsigned": NotSigned,
    "altered": DocumentAltered,
    "another file": DocumentAltered,
    "another's certificate": WrongCertificate,
    "in the other's place": DocumentAltered,
}


def build_spoilt_file(office: Office, before: DocumentReference, how: str, field: str) -> DocumentReference:
    """A file that is not ``before`` with the signature that is asked for."""
    other, own = (SEAL, "pho-chu-tich") if field == SIGNATURE else (SIGNATURE, SEALED_BY)
    paper = office.read_file(before)
    by = build_certificate_for(own).fingerprint
    files = {
        "unsigned": paper,
        "altered": add_signature(paper.replace(b"\n", b" \n", 1), field, by),
        "another file": add_signature(b"Another paper\n", field, by),
        "another's certificate": add_signature(paper, field, build_certificate_for("chu-tich").fingerprint),
        "in the other's place": add_signature(paper, other, by),
    }
    return office.store_file(files[how])


async def assert_signature_refused(
    office: Office, draft: str, expected: type[DomainError], document: DocumentReference | None
) -> None:
    """The signature is refused, and everything is as it was."""
    before = office.get_decision(draft)
    with pytest.raises(expected):
        await office.send_update(f"decision:{draft}", Sign(office.signer, document))
    assert office.get_decision(draft) == before


async def assert_seal_is_refused(
    office: Office, draft: str, expected: type[DomainError], document: DocumentReference | None
) -> None:
    """The seal is refused; the decision keeps its number, and is not issued."""
    before = office.get_decision(draft)
    with pytest.raises(expected):
        await office.send_update(f"decision:{draft}", Issue(office.clerk, document))
    after = office.get_decision(draft)
    assert after == before
    assert (after.stage, after.number) == (DecisionStage.NUMBERED, "01/QĐ-UBND")


async def assert_valid_signature_accepted(office: Office, draft: str) -> None:
    """After every refusal the right file is taken, and the number is the first of its series."""
    await office.sign_pdf(draft)
    await office.assign_number(draft)
    assert office.get_decision(draft).number == "01/QĐ-UBND"


async def test_no_file_but_the_prepared_one_rightly_signed_is_taken(office):
    first, _, draft = await office.create_nominations_with_draft()
    await assert_signature_refused(office, draft, DocumentNotPrepared, document=None)
    await office.prepare_pdf(draft)
    paper = office.get_decision(draft).paper
    assert paper is not None
    for how, expected in FILES.items():
        await assert_signature_refused(office, draft, expected, build_spoilt_file(office, paper, how, SIGNATURE))
    await assert_signature_refused(office, draft, DocumentNotPrepared, document=None)
    await assert_valid_signature_accepted(office, draft)
    numbered = office.get_decision(draft).numbered_paper
    assert numbered is not None
    for how, expected in FILES.items():
        await assert_seal_is_refused(office, draft, expected, build_spoilt_file(office, numbered, how, SEAL))
    await assert_seal_is_refused(office, draft, DocumentNotPrepared, document=None)
    assert office.get_stage(first) == "in_signing", "nobody is told before it is issued"
    await office.seal_and_issue(draft)
    await office.wait_for_stage(first, "awarded")


async def test_a_certificate_that_does_not_hold_signs_and_seals_nothing(office):
    checker = office.paperwork.checker
    assert isinstance(checker, PlainChecker)
    _, _, draft = await office.create_nominations_with_draft()
    await office.prepare_pdf(draft)
    for error in CERTIFICATE_ERRORS:
        checker.troubles = {build_certificate_for("pho-chu-tich").fingerprint: error}
        signed = office.add_signature(draft, "paper", SIGNATURE, "pho-chu-tich")
        await assert_signature_refused(office, draft, error, signed)
    checker.troubles = {}
    await assert_valid_signature_accepted(office, draft)
    for error in CERTIFICATE_ERRORS:
        checker.troubles = {build_certificate_for(SEALED_BY).fingerprint: error}
        sealed = office.add_signature(draft, "numbered_paper", SEAL, SEALED_BY)
        await assert_seal_is_refused(office, draft, error, sealed)
    checker.troubles = {}
    await office.seal_and_issue(draft)
    assert office.get_decision(draft).stage is DecisionStage.ISSUED


async def test_a_file_rendered_before_the_draft_changed_is_signed_no_more(office):
    first, _, draft = await office.create_nominations_with_draft()
    await office.prepare_pdf(draft)
    old = office.add_signature(draft, "paper", SIGNATURE, "pho-chu-tich")
    striking = StrikeRecipient(office.signer, first, "Chờ xác minh thêm")
    await office.send_update(f"decision:{draft}", striking)
    await assert_signature_refused(office, draft, DocumentNotPrepared, old)
    await office.prepare_pdf(draft)
    await assert_signature_refused(office, draft, DocumentAltered, old)
    await assert_valid_signature_accepted(office, draft)


async def test_a_signature_without_office_or_assignment_spends_no_number(office):
    _, _, draft = await office.create_nominations_with_draft()
    await office.prepare_pdf(draft)
    signed = office.add_signature(draft, "paper", SIGNATURE, "pho-chu-tich")
    before = office.get_decision(draft)
    chairman = replace(office, signer=CHAIRMAN)
    clerk = replace(office, signer=office.clerk)
    await assert_signature_refused(chairman, draft, NotTheSigner, signed)
    await assert_signature_refused(clerk, draft, NotAuthorised, signed)
    with pytest.raises(NotTheSigner):  # the office may prepare the file; another signer may not
        await chairman.prepare_pdf(draft)
    with pytest.raises(WrongStage):
        await office.assign_number(draft)
    office.revoke_assignment(await office.now())
    await assert_signature_refused(office, draft, NoLiveAssignment, signed)
    assert office.get_decision(draft) == before


async def test_only_the_records_clerk_numbers_and_issues(office):
    _, _, draft = await office.create_nominations_with_draft()
    await office.prepare_and_sign(draft)
    signed = office.get_decision(draft)
    usurpers = (office.signer, office.standing, office.secretary)
    for usurper in usurpers:
        with pytest.raises(NotAuthorised):
            await replace(office, clerk=usurper).assign_number(draft)
    assert office.get_decision(draft) == signed
    await office.assign_number(draft)
    for usurper in usurpers:
        with pytest.raises(NotAuthorised):
            await replace(office, clerk=usurper).seal_and_issue(draft)
    assert office.get_decision(draft).stage is DecisionStage.NUMBERED
