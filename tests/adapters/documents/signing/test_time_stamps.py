"""Every answer that RFC 3161 allows a time-stamp authority ends in a time stamp or in `time_stamp_absent`."""

from datetime import timedelta

import pytest
from asn1crypto import cms, core, tsp, x509

from suyton.adapters.documents.signing.from_settings import build_signing_adapters
from suyton.ports.documents import SIGNATURE, SignatureSpec
from suyton.settings import Settings
from tests.adapters.documents.signing.kit import CHAIRMAN, SECRET, SIGNED_AT, catch_refusal_code
from tests.support.papers.time_stamps import serve_time_stamps

pytestmark = pytest.mark.slow

SPEC = SignatureSpec(CHAIRMAN, SIGNATURE, SIGNED_AT)


@pytest.fixture(scope="module")
def certificate(kit):
    return kit.authority.issue("TSA", "rsa", stamps_time=True)


@pytest.fixture
def authority(certificate):
    with serve_time_stamps(certificate, SIGNED_AT + timedelta(seconds=5)) as server:
        yield server


@pytest.fixture
def signer(kit, authority):
    settings = Settings(
        database_url="sqlite://",
        temporal_address="",
        signing_keys_dir=kit.folder / "keys",
        trust_dir=kit.folder / "trust",
        tsa_url=authority.url,
        pades_level="b-lta",
    )
    return build_signing_adapters(settings).signer


def encode_status_alone(status, **details):
    status_info = tsp.PKIStatusInfo({"status": status, **details})
    return lambda _: core.Sequence(contents=status_info.dump()).dump()


def grant_with_modifications(response):
    response["status"] = {"status": "granted_with_mods", "status_string": ["Another policy"]}
    return response.dump()


def name_signer_by_key_identifier(response):
    signed_data = response["time_stamp_token"]["content"]
    signer_info = signed_data["signer_infos"][0]
    serial_number = signer_info["sid"].chosen["serial_number"].native
    [certificate] = [one.chosen for one in signed_data["certificates"] if one.chosen.serial_number == serial_number]
    signer_info["sid"] = cms.SignerIdentifier({"subject_key_identifier": certificate.key_identifier})
    signer_info["version"] = "v3"
    return response.dump()


def add_attribute_certificate(response):
    """Time-stamping appliances add one that attests the calibration of their clock."""
    algorithm = {"algorithm": "sha256_rsa"}
    names = [x509.GeneralName({"dns_name": "tsa.example.vn"})]
    attributes = {
        "version": "v2",
        "holder": {"entity_name": names},
        "issuer": cms.AttCertIssuer({"v2_form": {"issuer_name": names}}),
        "signature": algorithm,
        "serial_number": 1,
        "att_cert_validity_period": {"not_before_time": SIGNED_AT, "not_after_time": SIGNED_AT},
        "attributes": [{"type": "role", "values": [{"role_name": names[0]}]}],
    }
    certificate = {"ac_info": attributes, "signature_algorithm": algorithm, "signature": b"0"}
    response["time_stamp_token"]["content"]["certificates"].append(
        cms.CertificateChoices({"v2_attr_cert": certificate})
    )
    return response.dump()


@pytest.mark.parametrize(
    "answer",
    [
        {"encode": grant_with_modifications},
        {"encode": name_signer_by_key_identifier},
        {"encode": add_attribute_certificate},
        {"content_type": "application/timestamp-reply; charset=utf-8"},
        {"content_type": "application/timestamp-response"},
    ],
    ids=["granted with modifications", "key identifier", "attribute certificate", "charset", "other media type"],
)
def test_every_valid_time_stamp_is_accepted(kit, authority, signer, answer):
    vars(authority).update(answer)
    signer.ready(CHAIRMAN, SECRET, SIGNED_AT)
    [signature] = kit.checker.examine(signer.sign(kit.paper, SPEC, SECRET)).signatures
    assert (signature.level, signature.time_attested, signature.fault) == ("B-LTA", True, "")


@pytest.mark.parametrize(
    "encode",
    [
        encode_status_alone("rejection", fail_info={"time_not_available"}),
        encode_status_alone("waiting"),
        encode_status_alone("granted"),
        lambda _: b"<html>Sign in</html>",
        lambda _: b"",
    ],
    ids=["rejection", "waiting", "granted without a token", "page", "empty"],
)
def test_an_answer_without_a_time_stamp_is_refused(kit, authority, signer, encode):
    authority.encode = encode
    assert catch_refusal_code(lambda: signer.ready(CHAIRMAN, SECRET, SIGNED_AT)) == "time_stamp_absent"
    assert catch_refusal_code(lambda: signer.sign(kit.paper, SPEC, SECRET)) == "time_stamp_absent"


def test_the_answer_to_an_earlier_request_is_refused(authority, signer):
    responses = []

    def repeat_first(response):
        responses.append(response.dump())
        return responses[0]

    authority.encode = repeat_first
    signer.ready(CHAIRMAN, SECRET, SIGNED_AT)
    assert catch_refusal_code(lambda: signer.ready(CHAIRMAN, SECRET, SIGNED_AT)) == "time_stamp_absent"
