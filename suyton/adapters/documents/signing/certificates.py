"""Parses X.509 certificates and checks that they are valid, trusted and not revoked."""

import asyncio
from collections.abc import Iterable, Sequence
from contextlib import suppress
from datetime import UTC, datetime
from itertools import pairwise
from pathlib import Path

from asn1crypto import crl, pem, x509
from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric.ec import ECDSA, EllipticCurvePublicKey
from cryptography.hazmat.primitives.asymmetric.padding import PKCS1v15
from cryptography.hazmat.primitives.asymmetric.rsa import RSAPublicKey
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.serialization import load_der_public_key
from cryptography.x509 import load_der_x509_certificate
from pyhanko_certvalidator.errors import PathBuildingError, ValidationError
from pyhanko_certvalidator.path import ValidationPath
from pyhanko_certvalidator.validate import async_validate_path

from suyton.adapters.documents.signing.revocation import require_unrevoked
from suyton.adapters.documents.signing.trust_store import (
    ALGORITHM_POLICY,
    SignatureVerifier,
    TrustSnapshot,
    get_common_name,
)
from suyton.domain.decision.signing_certificates import Certificate
from suyton.domain.errors import CertificateExpired, CertificateRevoked, CertificateUnreadable, CertificateUntrusted

SIGNING_KEY_USAGES = ("non_repudiation", "digital_signature")
"""Key usages (RFC 5280, 4.2.1.3) that allow signing. Either will do, as authorities differ."""


def read_x509_certificate(file: Path) -> Certificate:
    """Read the first certificate in a file. Raises CertificateUnreadable."""
    try:
        return parse_first_certificate(file.read_bytes(), str(file))
    except OSError as error:
        raise CertificateUnreadable(file=str(file)) from error


def parse_first_certificate(content: bytes, file: str) -> Certificate:
    """Parse the first PEM or DER certificate (RFC 7468, RFC 5280); else raise CertificateUnreadable."""
    try:
        if pem.detect(content):
            kind, _, content = pem.unarmor(content)
            if kind != "CERTIFICATE":
                raise CertificateUnreadable(file=file)
        return to_domain_certificate(x509.Certificate.load(content, strict=True))
    except (ValueError, TypeError) as error:
        raise CertificateUnreadable(file=file) from error


def to_domain_certificate(certificate: x509.Certificate) -> Certificate:
    return Certificate(
        fingerprint=compute_fingerprint(certificate),
        subject=_format_x509_name(certificate, "subject"),
        issuer=_format_x509_name(certificate, "issuer"),
        serial=f"{certificate.serial_number:x}",
        valid_from=certificate.not_valid_before.astimezone(UTC),
        valid_to=certificate.not_valid_after.astimezone(UTC),
    )


def compute_fingerprint(certificate: x509.Certificate) -> str:
    """Return the SHA-256 of the certificate's DER encoding, in lower-case hexadecimal."""
    return str(certificate.sha256.hex())


def parse_x509_certificates(content: bytes) -> list[x509.Certificate]:
    """Load the certificates of a PEM or DER file, stopping at the first invalid block."""
    blocks = pem.unarmor(content, multiple=True) if pem.detect(content) else [("", "", content)]
    certificates = []
    with suppress(ValueError, TypeError):
        for _, _, der in blocks:
            certificate = x509.Certificate.load(der, strict=True)
            to_domain_certificate(certificate)  # a broken one fails here, not during validation
            certificates.append(certificate)
    return certificates


def dump_certificates_as_pem(certificates: Iterable[x509.Certificate]) -> bytes:
    return b"".join(pem.armor("CERTIFICATE", certificate.dump()) for certificate in certificates)


def require_valid_certificate(
    certificate: x509.Certificate,
    snapshot: TrustSnapshot,
    at: datetime,
    other_certificates: Iterable[x509.Certificate] = (),
    crls: Iterable[crl.CertificateList] = (),
) -> None:
    """Raise unless the certificate was valid, trusted and not revoked at ``at``.

    ``other_certificates`` and ``crls`` come from the signed file. They help to validate the path, but are not
    trusted themselves.

    Raises CertificateExpired, CertificateRevoked, CertificateUntrusted.
    """
    valid_from = certificate.not_valid_before
    valid_to = certificate.not_valid_after
    if not valid_from <= at <= valid_to:
        raise CertificateExpired(
            subject=get_common_name(certificate.subject),
            valid_from=valid_from.isoformat(),
            valid_to=valid_to.isoformat(),
        )

    key_usage = certificate.key_usage_value
    if key_usage is not None and not key_usage.native & set(SIGNING_KEY_USAGES):
        raise make_untrusted_error(certificate, "key_usage", certificate.issuer)
    asyncio.run(require_unrevoked_path(certificate, snapshot, at, tuple(other_certificates), tuple(crls)))


async def require_unrevoked_path(
    certificate: x509.Certificate,
    snapshot: TrustSnapshot,
    at: datetime,
    other_certificates: Sequence[x509.Certificate],
    crls: Sequence[crl.CertificateList],
) -> None:
    """Raise unless one trusted path has no revoked certificate. The error is that of the last path."""
    *other_paths, last_path = await build_trusted_paths(certificate, snapshot, at, other_certificates)
    for path in other_paths:
        with suppress(CertificateRevoked, CertificateUntrusted):
            return await require_unrevoked(path, snapshot, at, other_certificates, crls)
    return await require_unrevoked(last_path, snapshot, at, other_certificates, crls)


async def build_trusted_paths(
    certificate: x509.Certificate, snapshot: TrustSnapshot, at: datetime, other_certificates: Sequence[x509.Certificate]
) -> list[ValidationPath]:
    """Build the valid paths to a trusted root, ignoring revocation; raise CertificateUntrusted if none."""
    context = snapshot.build_path_context(at, other_certificates)
    try:
        paths = await context.path_builder.async_build_paths(certificate)
    except PathBuildingError:
        paths = []

    valid_paths = []
    errors = []
    for path in paths:
        try:
            _require_valid_chain_links(path, at)
            await async_validate_path(context, path)
        except CertificateUntrusted as error:
            errors.append(error)
        except ValidationError:
            errors.append(make_untrusted_error(certificate, "path_invalid", certificate.issuer))
        else:
            valid_paths.append(path)

    if not valid_paths:
        raise errors[0] if errors else _explain_missing_trust_path(certificate, snapshot, other_certificates)
    return valid_paths


def _require_valid_chain_links(path: ValidationPath, at: datetime) -> None:
    """Raise CertificateUntrusted for a weak algorithm, bad signature or expired issuer; pyHanko omits causes."""
    chain = list(path.iter_certs(include_root=True))
    for issuer, certificate in pairwise(chain):
        algorithm = certificate["signature_algorithm"]
        key = issuer.public_key
        if not ALGORITHM_POLICY.signature_algorithm_allowed(algorithm, at, key):
            raise make_untrusted_error(chain[-1], "weak_algorithm", issuer.subject)
        try:
            signed_bytes = certificate["tbs_certificate"].dump()
            SignatureVerifier().validate_signature(certificate.signature, signed_bytes, key, algorithm)
        except (InvalidSignature, ValueError):
            raise make_untrusted_error(chain[-1], "bad_signature", issuer.subject) from None
        if not issuer.not_valid_before <= at <= issuer.not_valid_after:
            raise make_untrusted_error(chain[-1], "authority_expired", issuer.subject)


def _explain_missing_trust_path(
    certificate: x509.Certificate, snapshot: TrustSnapshot, other_certificates: Sequence[x509.Certificate]
) -> CertificateUntrusted:
    """Build the error that says why there is no path, following issuers by name to the first missing one."""
    issuers_by_name = {issuer.subject.hashable: issuer for issuer in (*other_certificates, *snapshot.intermediates)}
    root_names = {root.subject.hashable for root in snapshot.roots}

    chain_end = certificate
    while chain_end.issuer.hashable not in root_names:
        issuer = issuers_by_name.pop(chain_end.issuer.hashable, None)
        if issuer is None:
            cause = "issuer_unknown" if chain_end.issuer == certificate.issuer else "chain_incomplete"
            return make_untrusted_error(certificate, cause, chain_end.issuer)
        chain_end = issuer
    return make_untrusted_error(certificate, "other_key", certificate.issuer)


def make_untrusted_error(certificate: x509.Certificate, cause: str, authority: x509.Name) -> CertificateUntrusted:
    return CertificateUntrusted(
        subject=get_common_name(certificate.subject),
        issuer=get_common_name(certificate.issuer),
        cause=cause,
        authority=get_common_name(authority),
    )


def has_trusted_issuer_with_crl(certificate: Certificate, snapshot: TrustSnapshot) -> bool:
    """Return whether the certificate's issuer is trusted and has a CRL.

    Issuers are compared by name, because certificates bound by older releases have no stored file.
    """
    crl_issuers = {revocation_list.issuer.human_friendly for revocation_list in snapshot.crls}
    return certificate.issuer in {
        _format_x509_name(authority, "subject")
        for authority in snapshot.authorities
        if authority.subject.human_friendly in crl_issuers and not snapshot.find_missing_issuer(authority)
    }


def verify_raw_signature(certificate: x509.Certificate, signed_bytes: bytes, signature: bytes) -> bool:
    """Return whether the certificate's key made a raw signature (RSA PKCS#1 v1.5 or ECDSA, with SHA-256)."""
    key = load_der_public_key(certificate.public_key.dump())
    try:
        if isinstance(key, RSAPublicKey):
            key.verify(signature, signed_bytes, PKCS1v15(), SHA256())
        elif isinstance(key, EllipticCurvePublicKey):
            key.verify(signature, signed_bytes, ECDSA(SHA256()))
        else:
            return False
    except InvalidSignature:
        return False
    return True


def _format_x509_name(certificate: x509.Certificate, attribute: str) -> str:
    """Format the subject or issuer by RFC 4514, such as ``CN=Nông Văn A,C=VN``."""
    try:
        name = getattr(load_der_x509_certificate(certificate.dump()), attribute)
        return str(name.rfc4514_string())
    except ValueError:
        # Some authorities issue certificates that the strict parser rejects.
        return str(getattr(certificate, attribute).human_friendly)
