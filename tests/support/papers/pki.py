"""Certificate authorities, certificates, revocation lists and keys for tests (RFC 5280).

``authority = Authority.root("CA thử nghiệm")``; ``chairman = authority.issue("Nông Văn A")``; ``write_trust(folder,
authority)`` writes what ``SUYTON_TRUST_DIR`` expects: ``roots``, ``intermediates`` and ``crls``.
``chairman.p12("secret")`` is a PKCS#12 file with its chain. ``government_chain()`` gives a root and an authority that
sign with RSA and SHA-1.
"""

import hashlib
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from pathlib import Path

from asn1crypto import crl as asn1_crl
from asn1crypto import x509 as asn1_x509
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec, padding, rsa
from cryptography.hazmat.primitives.serialization import (
    Encoding,
    NoEncryption,
    PrivateFormat,
    pkcs7,
    pkcs12,
)
from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

from suyton.domain.decision.signing_certificates import Certificate

VALID_FROM = datetime(2023, 1, 1, tzinfo=UTC)
VALID_TO = datetime(2040, 1, 1, tzinfo=UTC)

Key = ec.EllipticCurvePrivateKey | rsa.RSAPrivateKey


def generate_key(kind: str = "p256") -> Key:
    """``p256`` or ``rsa``."""
    if kind == "rsa":
        return rsa.generate_private_key(public_exponent=65537, key_size=2048)
    return ec.generate_private_key(ec.SECP256R1())


@dataclass(frozen=True)
class IssuedCertificate:
    """A certificate with its key and the authorities above it, the nearest first."""

    certificate: x509.Certificate
    key: Key
    chain: tuple[x509.Certificate, ...] = ()

    @property
    def der(self) -> bytes:
        return self.certificate.public_bytes(Encoding.DER)

    @property
    def pem(self) -> bytes:
        return self.certificate.public_bytes(Encoding.PEM)

    @property
    def fingerprint(self) -> str:
        return hashlib.sha256(self.der).hexdigest()

    @property
    def described(self) -> Certificate:
        """As the domain describes it."""
        return Certificate(
            fingerprint=self.fingerprint,
            subject=self.certificate.subject.rfc4514_string(),
            issuer=self.certificate.issuer.rfc4514_string(),
            serial=f"{self.certificate.serial_number:x}",
            valid_from=self.certificate.not_valid_before_utc,
            valid_to=self.certificate.not_valid_after_utc,
        )

    def p12(self, password: str) -> bytes:
        quick = PrivateFormat.PKCS12.encryption_builder().kdf_rounds(1).build(password.encode())
        return pkcs12.serialize_key_and_certificates(b"key", self.key, self.certificate, self.chain, quick)

    def key_pem(self) -> bytes:
        return self.key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption())

    def key_der(self) -> bytes:
        """PKCS#8, not encrypted."""
        return self.key.private_bytes(Encoding.DER, PrivateFormat.PKCS8, NoEncryption())


@dataclass
class Authority:
    """Issues certificates and lists of revocations."""

    own: IssuedCertificate
    revoked: dict[int, datetime] = field(default_factory=dict)
    digest: str = "sha256"
    """What it signs with; ``sha1`` and ``md5`` need an RSA key."""
    reasons: dict[int, x509.ReasonFlags | None] = field(default_factory=dict)

    @classmethod
    def root(cls, name: str, digest: str = "sha256") -> "Authority":
        key = generate_key("p256" if digest == "sha256" else "rsa")
        certificate = _certificate(_named(name), _named(name), key, key, is_ca=True, digest=digest)
        return cls(IssuedCertificate(certificate, key), digest=digest)

    def create_sub_authority(self, name: str) -> "Authority":
        """An authority that this one certifies."""
        kind = "p256" if self.digest == "sha256" else "rsa"
        return Authority(self.issue(name, kind, is_ca=True), digest=self.digest)

    def issue(
        self,
        name: str,
        kind: str = "p256",
        valid_from: datetime = VALID_FROM,
        valid_to: datetime = VALID_TO,
        *,
        is_ca: bool = False,
        stamps_time: bool = False,
        host: str = "",
        extensions: Sequence[x509.ExtensionType] = (),
    ) -> IssuedCertificate:
        key = generate_key(kind)
        certificate = _certificate(
            _named(name),
            self.own.certificate.subject,
            key,
            self.own.key,
            is_ca=is_ca,
            stamps_time=stamps_time,
            valid=(valid_from, valid_to),
            host=host,
            digest=self.digest,
            extensions=extensions,
        )
        return IssuedCertificate(certificate, key, (self.own.certificate, *self.own.chain))

    def revoke(self, issued: IssuedCertificate, at: datetime, reason: str = "") -> None:
        """It stands on every list made from now on. ``reason`` is a name in ``x509.ReasonFlags``."""
        serial = issued.certificate.serial_number
        self.revoked[serial] = at
        self.reasons[serial] = x509.ReasonFlags[reason] if reason else None

    def build_crl(
        self, made_at: datetime = VALID_FROM, until: datetime = VALID_TO, *extensions: x509.ExtensionType
    ) -> bytes:
        """The list of revocations, DER."""
        entries = []
        for serial, at in self.revoked.items():
            entry = x509.RevokedCertificateBuilder(serial, at)
            reason = self.reasons.get(serial)
            entries.append((entry.add_extension(x509.CRLReason(reason), critical=False) if reason else entry).build())
        builder = x509.CertificateRevocationListBuilder(
            self.own.certificate.subject, made_at, until, revoked_certificates=entries
        )
        for extension in (x509.CRLNumber(len(self.revoked) + 1), *extensions):
            builder = builder.add_extension(extension, critical=isinstance(extension, x509.DeltaCRLIndicator))
        der = builder.sign(self.own.key, hashes.SHA256()).public_bytes(Encoding.DER)
        return _sign_again(asn1_crl.CertificateList.load(der), self.own.key, self.digest)

    def build_delta_crl(self, made_at: datetime, base_number: int = 1) -> bytes:
        return self.build_crl(made_at, VALID_TO, x509.DeltaCRLIndicator(base_number))


def pack_certificates(form: str, *issued: IssuedCertificate) -> bytes:
    """Put certificates in one file: a ``PEM bundle``, a ``PEM p7b`` or a ``DER p7b``."""
    if form == "PEM bundle":
        return b"".join(issued_certificate.pem for issued_certificate in issued)
    return pkcs7.serialize_certificates(
        [issued_certificate.certificate for issued_certificate in issued], getattr(Encoding, form[:3])
    )


def name_points(url: str) -> list[x509.DistributionPoint]:
    return [x509.DistributionPoint([x509.UniformResourceIdentifier(url)], None, None, None)]


def build_government_chain() -> tuple[Authority, Authority]:
    """Make a root and an authority below it that sign with RSA and SHA-1, as the government's do."""
    root = Authority.root("Co quan chung thuc so thu nghiem (RootCA)", "sha1")
    return root, root.create_sub_authority("Co quan chung thuc so thu nghiem")


def write_trust(folder: Path, *authorities: Authority) -> Path:
    """Write the trust folder: roots, intermediates, and each authority's list of revocations."""
    subfolders = {part: folder / part for part in ("roots", "intermediates", "crls")}
    for part in subfolders.values():
        part.mkdir(parents=True, exist_ok=True)
    for number, authority in enumerate(authorities):
        certificate = authority.own.certificate
        part = subfolders["roots" if certificate.issuer == certificate.subject else "intermediates"]
        (part / f"{number}.pem").write_bytes(certificate.public_bytes(Encoding.PEM))
        (subfolders["crls"] / f"{number}.crl").write_bytes(authority.build_crl())
    return folder


def write_keys(folder: Path, keys: Mapping[str, IssuedCertificate], password: str) -> Path:
    """Write the folder of keys: one PKCS#12 file for each holder, such as ``seal:bac-kan``."""
    folder.mkdir(parents=True, exist_ok=True)
    for holder, issued in keys.items():
        (folder / f"{holder.replace(':', '_')}.p12").write_bytes(issued.p12(password))
    return folder


def _named(name: str) -> x509.Name:
    return x509.Name([x509.NameAttribute(NameOID.COUNTRY_NAME, "VN"), x509.NameAttribute(NameOID.COMMON_NAME, name)])


def _certificate(
    subject: x509.Name,
    issuer: x509.Name,
    key: Key,
    signing_key: Key,
    *,
    is_ca: bool = False,
    stamps_time: bool = False,
    valid: tuple[datetime, datetime] = (VALID_FROM - timedelta(days=1), VALID_TO),
    host: str = "",
    digest: str = "sha256",
    extensions: Sequence[x509.ExtensionType] = (),
) -> x509.Certificate:
    builder = (
        x509.CertificateBuilder(issuer, subject, key.public_key(), x509.random_serial_number())
        .not_valid_before(valid[0])
        .not_valid_after(valid[1])
        .add_extension(x509.BasicConstraints(ca=is_ca, path_length=None), critical=True)
        .add_extension(
            x509.KeyUsage(
                digital_signature=not is_ca,
                content_commitment=not is_ca,
                key_encipherment=False,
                data_encipherment=False,
                key_agreement=False,
                key_cert_sign=is_ca,
                crl_sign=is_ca,
                encipher_only=False,
                decipher_only=False,
            ),
            critical=True,
        )
        .add_extension(x509.SubjectKeyIdentifier.from_public_key(key.public_key()), critical=False)
        .add_extension(x509.AuthorityKeyIdentifier.from_issuer_public_key(signing_key.public_key()), critical=False)
    )
    if stamps_time:
        purpose = x509.ExtendedKeyUsage([ExtendedKeyUsageOID.TIME_STAMPING])
        builder = builder.add_extension(purpose, critical=True)
    if host:
        names = x509.SubjectAlternativeName([x509.DNSName(host)])
        builder = builder.add_extension(names, critical=False)
    for extension in extensions:
        builder = builder.add_extension(extension, critical=False)
    der = builder.sign(signing_key, hashes.SHA256()).public_bytes(Encoding.DER)
    return x509.load_der_x509_certificate(_sign_again(asn1_x509.Certificate.load(der), signing_key, digest))


def alter_certificate(issued: IssuedCertificate, signer: Authority | None = None, **fields) -> IssuedCertificate:
    """Change fields of a certificate. Without a ``signer`` its signature no longer matches."""
    certificate = asn1_x509.Certificate.load(issued.der)
    for name, value in fields.items():
        certificate["tbs_certificate"][name] = value
    if signer:
        content = certificate["tbs_certificate"].dump()
        certificate["signature_value"] = signer.own.key.sign(content, ec.ECDSA(hashes.SHA256()))
    return IssuedCertificate(x509.load_der_x509_certificate(certificate.dump()), issued.key, issued.chain)


def _sign_again(signed, key: Key, digest: str) -> bytes:
    """Sign a certificate or list with an old digest, which ``cryptography``'s builders refuse."""
    if digest != "sha256":
        content, algorithm, signature = signed
        signed[content]["signature"] = signed[algorithm] = {"algorithm": f"{digest}_rsa"}
        old = getattr(hashes, digest.upper())()
        signed[signature] = key.sign(signed[content].dump(), padding.PKCS1v15(), old)
    return signed.dump()
