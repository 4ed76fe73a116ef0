"""Decides where the certificates and revocation lists of an uploaded file belong in the trust store."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from hashlib import sha256

from asn1crypto import x509

from suyton.adapters.documents.signing.certificate_bundles import (
    decode_pem_blocks,
    has_unfinished_pem_block,
    split_der_objects,
)
from suyton.adapters.documents.signing.revocation_lists import RevocationList, is_dated_ahead, parse_crl_cached
from suyton.adapters.documents.signing.trust_store import (
    CRLS,
    INTERMEDIATES,
    ROOTS,
    find_crl_signer,
    get_common_name,
    identify_signer,
    parse_certificate,
)
from suyton.domain.errors import AuthorityUnreadable


@dataclass(frozen=True)
class AuthorityFile:
    """One authority's certificate, or one revocation list."""

    content: bytes
    path: str
    """The relative path in a :class:`TrustFolder`."""
    issuer: str
    valid_to: datetime | None


def split_authority_file(
    content: bytes, file_name: str, other_authorities: Sequence[x509.Certificate] = ()
) -> list[AuthorityFile]:
    """Return the authorities and lists in a file, without any signer's certificate; else raise AuthorityUnreadable.

    ``other_authorities`` are the other authorities that may have signed a list.
    """
    certificates = []
    crls = []
    try:
        for der in dict.fromkeys(split_der_objects(content)):
            try:
                certificates.append(parse_certificate(der))
            except ValueError:
                crls.append(parse_crl_cached(der))
        authorities = [certificate for certificate in certificates if certificate.ca]
        authority_files = [
            *map(_describe_authority, authorities),
            *(_describe_crl(crl, [*authorities, *other_authorities]) for crl in crls),
        ]
    except (ValueError, TypeError, LookupError) as error:
        raise AuthorityUnreadable(file=file_name) from error

    if not authority_files or has_unfinished_pem_block(content):
        raise AuthorityUnreadable(file=file_name)
    if any(is_dated_ahead(crl.this_update) for crl in crls):
        raise AuthorityUnreadable(file=file_name, variant="dated_ahead")

    is_whole_file = decode_pem_blocks(content) == [authority_files[0].content]
    return [replace(authority_files[0], content=content)] if is_whole_file else authority_files


def _describe_authority(certificate: x509.Certificate) -> AuthorityFile:
    subfolder = ROOTS if certificate.subject == certificate.issuer else INTERMEDIATES
    path = f"{subfolder}/{certificate.sha256.hex()[:16]}.cer"
    return AuthorityFile(certificate.dump(), path, get_common_name(certificate.subject), certificate.not_valid_after)


def _describe_crl(crl: RevocationList, authorities: Sequence[x509.Certificate]) -> AuthorityFile:
    """Build the `AuthorityFile` of a CRL, choosing its path in the trust store.

    CRLs with the same issuer, key, scope and kind (base or delta) share the file name up to the first dot. The rest
    of the name sorts them by age.
    """
    # Only the signature tells the key. Without a known signer a list is a series of its own, and replaces none.
    signer = find_crl_signer(crl, authorities)
    series = f"{identify_signer(signer)} {crl.is_delta} ".encode() + crl.scope if signer else crl.der
    path = f"{CRLS}/{sha256(series).hexdigest()[:16]}.{crl.this_update:%Y%m%d%H%M%S}-{crl.number:040x}.crl"
    return AuthorityFile(crl.der, path, get_common_name(crl.issuer), crl.next_update)
