"""Stores each revocation permanently, as a CRL may drop the entry of an expired certificate (RFC 5280, 3.3)."""

from collections.abc import Iterable, Iterator, Sequence
from hashlib import sha256

from asn1crypto import x509

from suyton.adapters.documents.signing.certificates import parse_x509_certificates
from suyton.adapters.documents.signing.revocation_lists import SignedEntries, read_ocsp_single_response, to_crl_entries
from suyton.adapters.documents.signing.trust_store import TrustSnapshot, find_crl_signer, identify_signer
from suyton.domain.decision.certificate_revocation import SeenRevocations
from suyton.ports.documents import RevocationStore


def list_possible_crl_signers(snapshot: TrustSnapshot, certificate_files: Iterable[bytes]) -> list[x509.Certificate]:
    """List the trust store's authorities, and the issuer certificates bundled in these signing certificate files."""
    signers = list(snapshot.authorities)
    for file in certificate_files:
        signers += parse_x509_certificates(file)[1:]  # the first is the signing certificate itself
    return signers


def remember_revocations(snapshot: TrustSnapshot, store: RevocationStore, certificate_files: Iterable[bytes]) -> None:
    """Store the entries of the lists and OCSP answers in use. Call it before any of them is replaced or removed."""
    for current_list in _iter_verified_entries(snapshot, list_possible_crl_signers(snapshot, certificate_files)):
        new_entries = set(current_list.entries.values())
        for remembered_list in snapshot.remembered_lists:
            if remembered_list.signer == current_list.signer:
                new_entries.difference_update(remembered_list.entries.values())

        if entries_der := b"".join(sorted(new_entries)):
            entries_hash = sha256(current_list.signer.encode() + entries_der).hexdigest()
            store.save_seen_revocations(
                SeenRevocations(entries_hash, current_list.signer, current_list.issued_at, entries_der)
            )


def _iter_verified_entries(snapshot: TrustSnapshot, signers: Sequence[x509.Certificate]) -> Iterator[SignedEntries]:
    for crl in snapshot.crls:
        # An indirect list's serial numbers belong to other issuers than its signer.
        if not crl.is_indirect and (signer := find_crl_signer(crl, signers)):
            yield SignedEntries(identify_signer(signer), crl.this_update, crl.entries)

    for single_response in map(read_ocsp_single_response, snapshot.ocsp_responses):
        certificate_id = single_response["cert_id"]
        algorithm = certificate_id["hash_algorithm"]["algorithm"].native
        hashes = certificate_id.native
        for issuer in signers:
            name_and_key_hashes = getattr(issuer.subject, algorithm), getattr(issuer.public_key, algorithm)
            if name_and_key_hashes == (hashes["issuer_name_hash"], hashes["issuer_key_hash"]):
                yield SignedEntries(
                    identify_signer(issuer), single_response["this_update"].native, to_crl_entries(single_response)
                )
