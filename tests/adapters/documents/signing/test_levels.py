"""PAdES levels B-B to B-LTA: how long a signature can be verified, and which time is used.

The fixture `kit` has a certificate authority, keys for the chairman and the seal, and one decision at each step:
`paper`, `signed`, `numbered` and `sealed`. `own_kit` is a kit that the test may change.
"""

from collections.abc import Iterator
from datetime import UTC, datetime, timedelta

import pytest

from suyton.adapters.documents.signing.checker import PadesChecker
from suyton.adapters.documents.signing.signer import PadesLevel, PadesSigner
from suyton.adapters.documents.signing.trust_store import TrustFolder
from suyton.domain.decision.signing_certificates import Certificate
from suyton.ports.documents import SEAL, SIGNATURE, SignatureSpec
from tests.adapters.documents.signing.kit import (
    APPEARANCES,
    CHAIRMAN,
    DATE_LINE,
    FIELDS,
    NUMBER_GIVEN,
    SEAL_HOLDER,
    SECRET,
    SIGNED_AT,
    SigningKit,
    catch_refusal_code,
)
from tests.adapters.documents.signing.sealed_papers import build_signer
from tests.support.papers.pki import write_trust
from tests.support.papers.time_stamps import TimeStamps, serve_time_stamps

pytestmark = pytest.mark.slow

STAMPED_AT = SIGNED_AT + timedelta(seconds=20)
WITH_TIME = [PadesLevel.TIME, PadesLevel.LONG_TERM, PadesLevel.ARCHIVE]


@pytest.fixture(scope="session")
def authority(kit: SigningKit) -> Iterator[TimeStamps]:
    issued = kit.authority.issue("TSA thử nghiệm", "rsa", stamps_time=True)
    with serve_time_stamps(issued, STAMPED_AT) as answering:
        yield answering


def sign_for_long_term(desk: SigningKit) -> bytes:
    """Sign with a timestamp and with validation data for the certificates."""
    stamping = desk.authority.issue("TSA", "rsa", stamps_time=True)
    with serve_time_stamps(stamping, STAMPED_AT) as answering:
        signer = build_signer(desk, answering, PadesLevel.LONG_TERM)
        return signer.sign(desk.paper, SignatureSpec(CHAIRMAN, SIGNATURE, SIGNED_AT), SECRET)


@pytest.mark.parametrize("level", WITH_TIME)
def test_person_and_office_sign_at_every_level_with_an_attested_time(kit, authority, level):
    signer = build_signer(kit, authority, level)
    signed = signer.sign(kit.paper, SignatureSpec(CHAIRMAN, SIGNATURE, SIGNED_AT), SECRET)
    person = kit.check(signed)
    assert (person.level, person.signed_at) == (level.upper(), STAMPED_AT)
    assert person.time_attested

    numbered = FIELDS.fill_number_and_date(signed, NUMBER_GIVEN, DATE_LINE)
    sealed = signer.sign(numbered, SignatureSpec(SEAL_HOLDER, SEAL, SIGNED_AT), SECRET)
    kit.checker.check_added(numbered, sealed, SEAL, (kit.office.fingerprint,))
    examination = kit.checker.examine(sealed)
    assert examination.whole
    assert [signature.level for signature in examination.signatures] == [level.upper()] * 2
    assert [signature.fault for signature in examination.signatures] == ["", ""]


def test_a_level_that_needs_a_time_stamp_needs_its_authority(kit):
    with pytest.raises(ValueError, match="time-stamp authority"):
        PadesSigner(kit.keys, kit.trust, APPEARANCES, level=PadesLevel.TIME)


def test_a_failing_timestamp_authority_stops_signing_and_is_checked_before_numbering(kit, authority):
    signer = build_signer(kit, authority, PadesLevel.TIME)
    spec = SignatureSpec(CHAIRMAN, SIGNATURE, SIGNED_AT)
    authority.is_away = True
    try:
        assert catch_refusal_code(lambda: signer.ready(CHAIRMAN, SECRET, SIGNED_AT)) == "time_stamp_absent"
        assert catch_refusal_code(lambda: signer.sign(kit.paper, spec, SECRET)) == "time_stamp_absent"
    finally:
        authority.is_away = False
    assert isinstance(signer.ready(CHAIRMAN, SECRET, SIGNED_AT), Certificate)


def test_an_untrusted_timestamp_attests_nothing(kit, own_kit):
    untrusted = own_kit.authority.issue("TSA lạ", "rsa", stamps_time=True)
    with serve_time_stamps(untrusted, STAMPED_AT) as answering:
        signer = build_signer(kit, answering, PadesLevel.TIME)
        signed = signer.sign(kit.paper, SignatureSpec(CHAIRMAN, SIGNATURE, SIGNED_AT), SECRET)
    (facts,) = kit.checker.examine(signed).signatures
    assert (facts.level, facts.time_attested, facts.signed_at) == ("B-B", False, SIGNED_AT)
    assert facts.fault == ""


def test_a_certificate_revoked_after_the_attested_time_still_counts(own_kit):
    signed = sign_for_long_term(own_kit)
    own_kit.revoke(own_kit.chairman, STAMPED_AT + timedelta(days=1))
    assert own_kit.check(signed).trusted


def test_a_certificate_revoked_before_the_signature_is_not_trusted(own_kit):
    signed = sign_for_long_term(own_kit)
    own_kit.revoke(own_kit.chairman, SIGNED_AT - timedelta(days=1))
    (facts,) = own_kit.checker.examine(signed).signatures
    assert (facts.trusted, facts.fault) == (False, "certificate_revoked")
    assert facts.intact
    assert facts.valid


def test_a_time_that_nobody_attests_cannot_be_set_back(own_kit):
    signed = own_kit.signed
    own_kit.revoke(own_kit.chairman, SIGNED_AT + timedelta(days=1))
    (facts,) = own_kit.checker.examine(signed).signatures
    assert facts.trusted, "as of the time it claims"
    assert catch_refusal_code(lambda: own_kit.check(signed)) == "certificate_revoked"


def test_the_clock_is_used_where_no_time_is_attested(own_kit):
    signed = own_kit.signed
    own_kit.checker = PadesChecker(own_kit.trust, lambda: datetime(2050, 1, 1, tzinfo=UTC))
    assert catch_refusal_code(lambda: own_kit.check(signed)) == "certificate_expired"


def test_a_revocation_list_is_required(own_kit):
    for file in (own_kit.folder / "trust" / "crls").iterdir():
        file.unlink()
    assert catch_refusal_code(lambda: own_kit.signer.ready(CHAIRMAN, SECRET, SIGNED_AT)) == "certificate_untrusted"
    write_trust(own_kit.folder / "trust", own_kit.root, own_kit.authority)
    own_kit.signer.ready(CHAIRMAN, SECRET, SIGNED_AT)


def test_revocation_data_embedded_in_the_pdf_is_used_when_the_list_is_gone(own_kit):
    signed = sign_for_long_term(own_kit)
    for file in (own_kit.folder / "trust" / "crls").iterdir():
        file.unlink()
    (facts,) = own_kit.checker.examine(signed).signatures
    assert (facts.level, facts.fault) == ("B-LT", "")


def test_without_a_trust_folder_nobody_is_trusted(kit):
    (facts,) = PadesChecker(TrustFolder(None)).examine(kit.signed).signatures
    assert (facts.intact, facts.valid, facts.trusted) == (True, True, False)
    assert facts.fault == "certificate_untrusted"


def test_a_file_that_is_no_certificate_is_named(own_kit):
    (own_kit.folder / "trust" / "roots" / "note.txt").write_text("not one")
    with pytest.raises(ValueError, match=r"note\.txt"):
        own_kit.trust.load_snapshot()


def test_a_revoked_time_stamp_authority_attests_nothing(own_kit):
    stamping = own_kit.authority.issue("TSA", "rsa", stamps_time=True)
    spec = SignatureSpec(CHAIRMAN, SIGNATURE, SIGNED_AT)
    with serve_time_stamps(stamping, STAMPED_AT) as answering:
        signer = build_signer(own_kit, answering, PadesLevel.LONG_TERM)
        signed = signer.sign(own_kit.paper, spec, SECRET)
        own_kit.revoke(stamping, SIGNED_AT - timedelta(days=1))
        assert catch_refusal_code(lambda: signer.sign(own_kit.paper, spec, SECRET)) == "certificate_revoked"
    assert not own_kit.checker.examine(signed).signatures[0].time_attested
