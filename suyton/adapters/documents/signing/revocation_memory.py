"""Stores each revocation permanently, as a CRL may drop the entry of an expired certificate (RFC 5280, 3.3)."""

from collections.abc import Iterable, Iterator, Sequence
from hashlib import sha256

from asn1crypto import x509

from suyton.adapters.documents.signing.certificates import parse_x509_certificates
from suyton.adapters.documents.signing.revocation_lists import SignedEntries, read_ocsp_answer, to_crl_entries
from suyton.adapters.documents.signing.trust import TrustSnapshot, find_crl_signer, identify_signer
from suyton.domain.decision.revocation import SeenRevocations
from suyton.ports.documents import RevocationStore


def list_possible_crl_signers(trusted: TrustSnapshot, files: Iterable[bytes]) -> list[x509.Certificate]:
    """List the trust store's authorities, and the issuer certificates bundled in these signing certificate files."""
    return [*trusted.authorities, *(one for file in files for one in parse_x509_certificates(file)[1:])]


def remember_revocations(trusted: TrustSnapshot, store: RevocationStore, files: Iterable[bytes]) -> None:
    """Store the entries of the lists and OCSP answers in use. Call it before any of them is replaced or removed."""
    for seen in _iter_verified_entries(trusted, list_possible_crl_signers(trusted, files)):
        new = set(seen.entries.values())
        for known in trusted.remembered:
            if known.signer == seen.signer:
                new.difference_update(known.entries.values())
        if entries := b"".join(sorted(new)):
            id_ = sha256(seen.signer.encode() + entries).hexdigest()
            store.save_seen_revocations(SeenRevocations(id_, seen.signer, seen.issued_at, entries))


def _iter_verified_entries(trusted: TrustSnapshot, signers: Sequence[x509.Certificate]) -> Iterator[SignedEntries]:
    for listed in trusted.crls:
        # An indirect list's serial numbers belong to other issuers than its signer.
        if not listed.is_indirect and (signer := find_crl_signer(listed, signers)):
            yield SignedEntries(identify_signer(signer), listed.this_update, listed.entries)
    for answer in map(read_ocsp_answer, trusted.responses):
        asked = answer["cert_id"]
        digest = asked["hash_algorithm"]["algorithm"].native
        hashes = asked.native
        for one in signers:
            name_and_key = getattr(one.subject, digest), getattr(one.public_key, digest)
            if name_and_key == (hashes["issuer_name_hash"], hashes["issuer_key_hash"]):
                yield SignedEntries(identify_signer(one), answer["this_update"].native, to_crl_entries(answer))
