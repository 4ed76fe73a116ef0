"""Demonstration keys are created once, marked as such, and unreadable by other users."""

import stat
from pathlib import Path

import pytest
from cryptography import x509
from cryptography.hazmat.primitives.serialization import pkcs12

from suyton.adapters.documents.signing.certificates import read_x509_certificate
from suyton.demo.signing_keys import MARK, PASSWORD, build_certificate_path, build_key_path, create_demo_keys_and_ca
from suyton.domain.errors import CertificateUnreadable

HOLDERS = {"pho-chu-tich": "Phó Chủ tịch", "seal:bac-kan": "Ủy ban nhân dân tỉnh Bắc Kạn"}


@pytest.fixture
def folders(tmp_path: Path) -> tuple[Path, Path]:
    """Return the demonstration's folder of keys and its trust folder."""
    keys = tmp_path / "keys"
    trust = tmp_path / "trust"
    create_demo_keys_and_ca(keys, trust, HOLDERS)
    return keys, trust


def test_a_second_start_signs_with_the_same_certificates(folders):
    keys, trust = folders
    before = {file: file.read_bytes() for folder in folders for file in folder.rglob("*.*")}
    create_demo_keys_and_ca(keys, trust, {**HOLDERS, "chu-tich": "Chủ tịch"})
    assert {file: file.read_bytes() for file in before} == before
    assert build_key_path(keys, "chu-tich").exists()


def test_every_certificate_says_that_it_is_a_demonstration(folders):
    keys, trust = folders
    root = x509.load_pem_x509_certificate((trust / "roots" / "authority.crt").read_bytes())
    for holder, name in HOLDERS.items():
        opened = pkcs12.load_pkcs12(build_key_path(keys, holder).read_bytes(), PASSWORD.encode())
        assert opened.cert is not None
        certificate = opened.cert.certificate
        certificate.verify_directly_issued_by(root)
        parsed_certificate = read_x509_certificate(build_certificate_path(keys, holder))
        assert parsed_certificate.fingerprint
        assert MARK in parsed_certificate.subject
        assert name in parsed_certificate.subject
        assert MARK in parsed_certificate.issuer


def test_nobody_else_on_the_machine_reads_a_key(folders):
    keys, _ = folders
    assert stat.S_IMODE(keys.stat().st_mode) == 0o700
    secret = [*keys.glob("*.p12"), keys / "authority.key"]
    assert len(secret) == 3
    assert sorted(file.name for file in keys.glob("*.png")) == ["pho-chu-tich.png", "seal_bac-kan.png"]
    assert {stat.S_IMODE(file.stat().st_mode) for file in secret} == {0o600}


def test_a_file_that_is_no_certificate_is_named_in_the_error(folders, tmp_path):
    keys, _ = folders
    for file in (build_key_path(keys, "pho-chu-tich"), tmp_path / "nothing.crt"):
        with pytest.raises(CertificateUnreadable, match=file.name):
            read_x509_certificate(file)
