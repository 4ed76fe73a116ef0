"""A certificate authority, certificates and keys for the demo, created on its first start.

Every name in them is marked as a demo, so that anyone shown such a signature sees that it has no
legal value.
"""

import math
import os
from collections.abc import Mapping
from datetime import UTC, datetime, timedelta
from functools import cache
from io import BytesIO
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import pkcs12
from cryptography.x509.oid import NameOID
from PIL import Image, ImageDraw, ImageFont

from suyton.adapters.documents.faces import BUNDLED_FONTS_DIR
from suyton.adapters.documents.signing.trust import CRLS, ROOTS
from suyton.domain.decision.certificates import SEAL

MARK = "BẢN MINH HỌA - KHÔNG CÓ GIÁ TRỊ PHÁP LÝ"
"""In English: “Demonstration: of no legal value”."""

PASSWORD = "suyton-demo"  # noqa: S105 (printed at every start; it opens the demonstration's keys alone)
LASTS = timedelta(days=3650)


def make_demonstration(keys: Path, trust: Path, holders: Mapping[str, str]) -> None:
    """Create keys for ``holders`` (id to name) in ``keys``, and the CA and its CRL in ``trust``.

    Existing files are kept, so a restart signs with the same certificates.
    """
    keys.mkdir(mode=0o700, parents=True, exist_ok=True)
    for part in (ROOTS, CRLS):
        (trust / part).mkdir(parents=True, exist_ok=True)
    authority = _authority(keys, trust)
    for holder, name in holders.items():
        if not (file := key_file(keys, holder)).exists():
            _write_file(file, _issue_certificate(authority, name), mode=0o600)
            _write_file(certificate_file(keys, holder), _certificate_of(file), mode=0o644)
        if not (picture := file.with_suffix(".png")).exists():
            is_seal = holder.startswith(SEAL)
            png = demonstration_seal() if is_seal else demonstration_signature()
            _write_file(picture, png, mode=0o644)


def key_file(keys: Path, holder: str) -> Path:
    """Return the path of a holder's key, without the colon that some file systems forbid."""
    return keys / f"{holder.replace(':', '_')}.p12"


def certificate_file(keys: Path, holder: str) -> Path:
    """Return the path of a holder's certificate, to be bound in the database."""
    return key_file(keys, holder).with_suffix(".crt")


class _Authority:
    """The root certificate authority of the demo."""

    def __init__(self, key: ec.EllipticCurvePrivateKey, certificate: x509.Certificate) -> None:
        self.key = key
        self.certificate = certificate


def _authority(keys: Path, trust: Path) -> _Authority:
    key_path, root = keys / "authority.key", trust / ROOTS / "authority.crt"
    if key_path.exists() and root.exists():
        key = serialization.load_pem_private_key(key_path.read_bytes(), None)
        assert isinstance(key, ec.EllipticCurvePrivateKey)  # noqa: S101 (we wrote it)
        return _Authority(key, x509.load_pem_x509_certificate(root.read_bytes()))
    key = ec.generate_private_key(ec.SECP256R1())
    # The name must not be 128 bytes in DER: asn1crypto mistakes that for an indefinite length, and
    # re-encodes the name repeatedly.
    name = _name("Cơ quan cấp chứng thư chữ ký số minh họa")
    certificate = (
        _begin_certificate(name, name, key.public_key())
        .add_extension(x509.BasicConstraints(ca=True, path_length=0), critical=True)
        .add_extension(_usage(issues=True), critical=True)
        .sign(key, hashes.SHA256())
    )
    authority = _Authority(key, certificate)
    pem = serialization.Encoding.PEM
    plain = serialization.NoEncryption()
    private = key.private_bytes(pem, serialization.PrivateFormat.PKCS8, plain)
    _write_file(trust / CRLS / "authority.crl", _revocations(authority), mode=0o644)
    _write_file(key_path, private, mode=0o600)
    # Written last, so that an interrupted start creates everything again.
    _write_file(root, certificate.public_bytes(pem), mode=0o644)
    return authority


def _issue_certificate(authority: _Authority, name: str) -> bytes:
    key = ec.generate_private_key(ec.SECP256R1())
    certificate = (
        _begin_certificate(_name(name), authority.certificate.subject, key.public_key())
        .add_extension(x509.BasicConstraints(ca=False, path_length=None), critical=True)
        .add_extension(_usage(issues=False), critical=True)
        .add_extension(x509.AuthorityKeyIdentifier.from_issuer_public_key(authority.key.public_key()), False)
        .sign(authority.key, hashes.SHA256())
    )
    return pkcs12.serialize_key_and_certificates(
        name.encode(),
        key,
        certificate,
        [authority.certificate],
        serialization.BestAvailableEncryption(PASSWORD.encode()),
    )


def _certificate_of(file: Path) -> bytes:
    _, certificate, _ = pkcs12.load_key_and_certificates(file.read_bytes(), PASSWORD.encode())
    assert certificate is not None  # noqa: S101 (we wrote it)
    return certificate.public_bytes(serialization.Encoding.PEM)


def _revocations(authority: _Authority) -> bytes:
    """Build an empty certificate revocation list (RFC 5280, section 5)."""
    now = datetime.now(UTC)
    builder = (
        x509.CertificateRevocationListBuilder()
        .issuer_name(authority.certificate.subject)
        .last_update(now - timedelta(days=1))
        .next_update(now + LASTS)
    )
    signed = builder.sign(authority.key, hashes.SHA256())
    return signed.public_bytes(serialization.Encoding.PEM)


def _begin_certificate(
    subject: x509.Name, issuer: x509.Name, public: ec.EllipticCurvePublicKey
) -> x509.CertificateBuilder:
    now = datetime.now(UTC)
    return (
        x509.CertificateBuilder()
        .subject_name(subject)
        .issuer_name(issuer)
        .public_key(public)
        .serial_number(x509.random_serial_number())
        .not_valid_before(now - timedelta(days=1))
        .not_valid_after(now + LASTS)
        .add_extension(x509.SubjectKeyIdentifier.from_public_key(public), critical=False)
    )


def _name(common: str) -> x509.Name:
    return x509.Name(
        [
            x509.NameAttribute(NameOID.COUNTRY_NAME, "VN"),
            x509.NameAttribute(NameOID.ORGANIZATION_NAME, MARK),
            x509.NameAttribute(NameOID.COMMON_NAME, common),
        ]
    )


def _usage(*, issues: bool) -> x509.KeyUsage:
    """Return the key usage: issuing for the root, signing and non-repudiation for others."""
    return x509.KeyUsage(
        digital_signature=not issues,
        content_commitment=not issues,
        key_encipherment=False,
        data_encipherment=False,
        key_agreement=False,
        key_cert_sign=issues,
        crl_sign=issues,
        encipher_only=False,
        decipher_only=False,
    )


def _write_file(file: Path, content: bytes, *, mode: int) -> None:
    """Write a file atomically, never with wider permissions than ``mode``."""
    written = file.with_name(f"{file.name}.new")
    descriptor = os.open(written, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, mode)
    with os.fdopen(descriptor, "wb") as opened:
        opened.write(content)
        opened.flush()
        os.fsync(opened.fileno())
    written.replace(file)


BLUE, RED = (20, 50, 160, 255), (200, 20, 30, 255)
"""The colours of a person's signature and an office's seal (Decree 30/2020/NĐ-CP, Annex I)."""

PICTURE_MARK = "BẢN MINH HỌA"
PIXELS_PER_MM = 12
"""About 300 dpi, like the stored images of real signatures and seals."""

SIGNATURE_MM, SEAL_MM = (50, 22), (36, 36)


@cache
def demonstration_signature() -> bytes:
    """Render a blue scribble as a transparent PNG."""
    picture, pen = _blank(SIGNATURE_MM)
    width, height = picture.size
    points = [
        (width * (0.08 + 0.84 * step / 240), height * (0.42 + 0.28 * math.sin(step / 9) * math.cos(step / 31)))
        for step in range(241)
    ]
    pen.line(points, fill=BLUE, width=PIXELS_PER_MM // 2, joint="curve")
    _write_text(pen, (width / 2, height * 0.88), 3, BLUE)
    return _png(picture)


@cache
def demonstration_seal() -> bytes:
    """Render a red ring with the demo mark across it as a transparent PNG."""
    picture, pen = _blank(SEAL_MM)
    side = picture.size[0]
    for inset, line in ((0.01, 0.03), (0.09, 0.008)):
        edge = side * inset
        pen.ellipse((edge, edge, side - edge, side - edge), outline=RED, width=int(side * line))
    centre = side / 2
    star = [
        (
            centre + side * reach * math.sin(math.pi * corner / 5),
            side * 0.32 - side * reach * math.cos(math.pi * corner / 5),
        )
        for corner, reach in enumerate([0.11, 0.045] * 5)
    ]
    pen.polygon(star, fill=RED)
    _write_text(pen, (centre, side * 0.56), 3, RED)
    return _png(picture)


def _blank(size_mm: tuple[int, int]) -> tuple[Image.Image, ImageDraw.ImageDraw]:
    width, height = (side * PIXELS_PER_MM for side in size_mm)
    picture = Image.new("RGBA", (width, height), (255, 255, 255, 0))
    return picture, ImageDraw.Draw(picture)


def _write_text(pen: ImageDraw.ImageDraw, at: tuple[float, float], height_mm: int, colour: tuple[int, ...]) -> None:
    face = ImageFont.truetype(str(BUNDLED_FONTS_DIR / "LiberationSerif-Bold.ttf"), height_mm * PIXELS_PER_MM)
    pen.text(at, PICTURE_MARK, font=face, fill=colour, anchor="mm")


def _png(picture: Image.Image) -> bytes:
    out = BytesIO()
    picture.save(out, "PNG", optimize=True)
    return out.getvalue()
