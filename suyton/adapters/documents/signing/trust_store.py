"""The trust store: root and intermediate certificates, revocation lists and OCSP responses.

Nothing is fetched here, so validation also works offline. Changes to the folders, and new responses
stored by ``revocation_fetching``, take effect at the next check.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime
from hashlib import sha256
from itertools import chain
from pathlib import Path
from typing import Any, TypeVar

from asn1crypto import algos, keys, ocsp, x509
from cryptography.exceptions import InvalidSignature
from pyhanko_certvalidator import ValidationContext
from pyhanko_certvalidator.policy_decl import (
    NO_REVOCATION,
    AlgorithmUsageConstraint,
    AlgorithmUsagePolicy,
    CertRevTrustPolicy,
    DisallowWeakAlgorithmsPolicy,
)
from pyhanko_certvalidator.sig_validate import (
    DEFAULT_VALIDATION_CONTEXT,
    DefaultSignatureValidator,
    SignatureValidationContext,
)

from suyton.adapters.documents.mirrored_files import find_no_mirrored_folder
from suyton.adapters.documents.signing.certificate_bundles import split_der_objects
from suyton.adapters.documents.signing.revocation_lists import (
    RevocationList,
    SignedEntries,
    index_crl_entries,
    parse_crl_cached,
)
from suyton.domain.decision.certificate_revocation import RevocationSource, SourceKind
from suyton.domain.errors import CheckerBusy
from suyton.ports.documents import RevocationStore

ParsedT = TypeVar("ParsedT")

ROOTS = "roots"
INTERMEDIATES = "intermediates"
CRLS = "crls"

# Revocation is checked after path validation, in ``revocation``. A list issued after a signature
# also applies to that signature.
_REVOCATION_POLICY = CertRevTrustPolicy(NO_REVOCATION, retroactive_revinfo=True)


class _Sha1InChainsOnly(AlgorithmUsagePolicy):
    """Allows SHA-1 for authorities, not documents: the government's first authority uses it until 2030."""

    _DIGESTS = DisallowWeakAlgorithmsPolicy()
    _SIGNATURES = DisallowWeakAlgorithmsPolicy({"md2", "md5"})

    def digest_algorithm_allowed(
        self, algo: algos.DigestAlgorithm, moment: datetime | None
    ) -> AlgorithmUsageConstraint:
        return self._DIGESTS.digest_algorithm_allowed(algo, moment)

    def signature_algorithm_allowed(
        self, algo: algos.SignedDigestAlgorithm, moment: datetime | None, public_key: keys.PublicKeyInfo | None
    ) -> AlgorithmUsageConstraint:
        return self._SIGNATURES.signature_algorithm_allowed(algo, moment, public_key)


ALGORITHM_POLICY = _Sha1InChainsOnly()


class SignatureVerifier(DefaultSignatureValidator):
    """Verifies a certificate authority's signature on a CRL or OCSP response, rejecting MD5 unlike pyHanko."""

    def __init__(self, originals_by_excerpt: Mapping[bytes, RevocationList] | None = None) -> None:
        """Take ``originals_by_excerpt``, which maps the content of each CRL excerpt to the list that was really signed."""
        self._originals_by_excerpt = originals_by_excerpt or {}

    def validate_signature(
        self,
        signature: bytes,
        signed_data: bytes,
        public_key_info: keys.PublicKeyInfo,
        signature_algorithm: algos.SignedDigestAlgorithm,
        context: SignatureValidationContext = DEFAULT_VALIDATION_CONTEXT,
    ) -> None:
        if not ALGORITHM_POLICY.signature_algorithm_allowed(signature_algorithm, None, public_key_info):
            raise InvalidSignature
        if original := self._originals_by_excerpt.get(signed_data):
            signed_data = original.signed_bytes
        try:
            super().validate_signature(signature, signed_data, public_key_info, signature_algorithm, context)
        except AssertionError:  # pyHanko asserts that the key suits the algorithm, which a namesake's need not
            raise InvalidSignature from None


def find_crl_signer(
    revocation_list: RevocationList, authorities: Iterable[x509.Certificate]
) -> x509.Certificate | None:
    """Return the first of these authorities that has the name of the list's issuer and the key that signed it."""
    for authority in authorities:
        if authority.subject == revocation_list.issuer and _is_signed_with(revocation_list, authority.public_key):
            return authority
    return None


def _is_signed_with(revocation_list: RevocationList, key: keys.PublicKeyInfo) -> bool:
    if key.sha256 not in revocation_list.verified_keys:
        full_crl = revocation_list.load_full_crl()
        try:
            SignatureVerifier().validate_signature(
                full_crl.signature, revocation_list.signed_bytes, key, full_crl["signature_algorithm"]
            )
        except (InvalidSignature, ValueError):
            revocation_list.verified_keys[key.sha256] = False
        else:
            revocation_list.verified_keys[key.sha256] = True
    return revocation_list.verified_keys[key.sha256]


def identify_signer(authority: x509.Certificate) -> str:
    """Hash an authority's name and key. The database stores it, so it must not change."""
    return sha256(authority.subject.sha256 + authority.public_key.sha256).hexdigest()


@dataclass(frozen=True)
class TrustSnapshot:
    roots: tuple[x509.Certificate, ...] = ()
    intermediates: tuple[x509.Certificate, ...] = ()
    crls: tuple[RevocationList, ...] = ()
    ocsp_sources: tuple[RevocationSource, ...] = ()
    """The source of each verified OCSP response, with its status and validity."""
    ocsp_responses: tuple[bytes, ...] = ()
    """The responses as DER, in the same order, for long-term signatures to embed."""
    remembered_lists: tuple[SignedEntries, ...] = ()
    """The entries of all lists and responses that were ever in use."""

    @property
    def authorities(self) -> tuple[x509.Certificate, ...]:
        return (*self.roots, *self.intermediates)

    def build_path_context(
        self, at: datetime, other_certificates: Iterable[x509.Certificate] = ()
    ) -> ValidationContext:
        """Build the context for path validation at ``at`` (RFC 5280, 6). It does not check revocation."""
        return self._build_validation_context(at, other_certificates)

    def build_long_term_signing_context(
        self, at: datetime, other_certificates: Iterable[x509.Certificate]
    ) -> ValidationContext:
        """Build a context with the CRLs and OCSP responses that long-term signatures embed."""
        crls = [revocation_list.load_full_crl() for revocation_list in self.crls]
        return self._build_validation_context(at, other_certificates, crls=crls, ocsps=self.ocsp_responses)

    def build_crl_context(
        self,
        at: datetime,
        other_certificates: Iterable[x509.Certificate],
        crls_with_entries: Sequence[tuple[RevocationList, bytes]],
    ) -> ValidationContext:
        """Build a validation context from (CRL, entry) pairs, reducing each CRL to that one entry."""
        # pyHanko verifies each signature only once, so a forged list must not borrow a real one's.
        # The earlier list wins, and entered lists come before those in a signed file.
        pairs_by_signature = {}
        for revocation_list, entry in reversed(crls_with_entries):
            pairs_by_signature[revocation_list.load_full_crl().signature] = revocation_list, entry

        excerpts = []
        originals_by_excerpt = {}
        for revocation_list, entry in pairs_by_signature.values():
            excerpt = revocation_list.build_excerpt(entry)
            excerpts.append(excerpt)
            originals_by_excerpt[excerpt["tbs_cert_list"].dump()] = revocation_list

        verifier = SignatureVerifier(originals_by_excerpt)
        return self._build_validation_context(at, other_certificates, crls=excerpts, signature_validator=verifier)

    def build_ocsp_context(
        self, at: datetime, issuer: x509.Certificate, response: ocsp.OCSPResponse
    ) -> ValidationContext:
        verifier = SignatureVerifier()
        return self._build_validation_context(at, [issuer], ocsps=[response], signature_validator=verifier)

    def _build_validation_context(
        self, at: datetime, other_certificates: Iterable[x509.Certificate], **options: Any
    ) -> ValidationContext:
        return ValidationContext(
            trust_roots=list(self.roots),
            other_certs=[*self.intermediates, *other_certificates],
            moment=at,
            best_signature_time=at,
            allow_fetching=False,
            revinfo_policy=_REVOCATION_POLICY,
            algorithm_usage_policy=ALGORITHM_POLICY,
            **options,
        )

    def list_ocsp_responses(self, certificate: x509.Certificate) -> list[tuple[RevocationSource, bytes]]:
        pairs = zip(self.ocsp_sources, self.ocsp_responses, strict=True)
        return [(source, response) for source, response in pairs if source.fingerprint == certificate.sha256.hex()]

    def find_next_ocsp_expiry(self, authority: x509.Name) -> datetime | None:
        now = datetime.now(UTC)
        name = get_common_name(authority)
        expiries = (source.valid_to for source in self.ocsp_sources if source.authority == name)
        return min((expiry for expiry in expiries if expiry and expiry > now), default=None)

    def find_missing_issuer(self, authority: x509.Certificate) -> str:
        """Return the name of the first missing issuer, or "" if the chain reaches a root."""
        intermediates_by_name = {
            intermediate.subject.human_friendly: intermediate for intermediate in self.intermediates
        }
        root_names = {root.subject.human_friendly for root in self.roots}

        visited_names = set[str]()
        name = authority.subject.human_friendly
        while name in intermediates_by_name and name not in root_names | visited_names:
            visited_names.add(name)
            authority = intermediates_by_name[name]
            name = authority.issuer.human_friendly
        return "" if name in root_names else get_common_name(authority.issuer)

    def list_revocation_expiries(self) -> dict[str, datetime]:
        """Return when each authority's revocation data expires, by the authority's name."""
        expiries: dict[str, datetime] = {}
        for revocation_list in self.crls:
            name = revocation_list.issuer.human_friendly
            for expiry in filter(
                None, (revocation_list.next_update, self.find_next_ocsp_expiry(revocation_list.issuer))
            ):
                expiries[name] = max(expiry, expiries.get(name, expiry))
        return expiries

    def list_authority_expiries(self) -> dict[str, datetime]:
        """Return when each authority's certificate expires, by the authority's name."""
        expiries: dict[str, datetime] = {}
        for authority in self.authorities:
            name = authority.subject.human_friendly
            expiries[name] = max(authority.not_valid_after, expiries.get(name, authority.not_valid_after))
        return expiries


def get_common_name(name: x509.Name) -> str:
    """Return the common name of a subject or issuer, or else the full name."""
    common_name = name.native.get("common_name")
    return common_name if isinstance(common_name, str) else str(name.human_friendly)


class TrustFolder:
    """Loads and caches the trust store from the subfolders ``roots``, ``intermediates``, ``crls``.

    Files are PEM, DER or PKCS#7. They are read from ``folder`` and from the folder of uploads; without either, nobody
    is trusted. Fetched revocation data and remembered revocations are added.
    """

    def __init__(
        self,
        folder: Path | None,
        find_mirrored_folder: Callable[[], Path | None] = find_no_mirrored_folder,
        revocation_store: RevocationStore | None = None,
    ) -> None:
        self._folder = folder
        self._find_mirrored_folder = find_mirrored_folder
        self._revocation_store = revocation_store
        self._snapshot_cache: tuple[object, TrustSnapshot] = None, TrustSnapshot()
        """The cache key (the state of the files and sources) and the cached snapshot."""
        self._remembered_lists_by_id: dict[str, SignedEntries] = {}
        self._had_folder = bool(folder and folder.is_dir())

    def list_folders(self) -> tuple[Path, ...]:
        return tuple(filter(None, (self._folder, self._find_mirrored_folder())))

    def load_snapshot(self) -> TrustSnapshot:
        """Return the snapshot, reloaded if a file or source changed; raise ValueError for an invalid file."""
        folders = self.list_folders()
        sources = [source for source in self.list_fetched_sources() if source.sha256]
        seen_count = self._revocation_store.count_seen_revocations() if self._revocation_store else 0
        cache_key = tuple(_list_file_mtimes_and_sizes(folders)), tuple(source.sha256 for source in sources), seen_count
        last_cache_key, last_snapshot = self._snapshot_cache
        if cache_key == last_cache_key:
            return last_snapshot

        ocsp_sources = tuple(source for source in sources if source.kind is SourceKind.OCSP)
        fetched_crls = self._load_fetched_revocation_data(source for source in sources if source.kind is SourceKind.CRL)
        roots, bundled_intermediates = _load_roots(folders)
        snapshot = TrustSnapshot(
            roots=roots,
            intermediates=(
                *bundled_intermediates,
                *chain(*_parse_subfolder(folders, INTERMEDIATES, parse_certificate)),
            ),
            crls=(*chain(*_parse_subfolder(folders, CRLS, parse_crl_cached)), *map(parse_crl_cached, fetched_crls)),
            ocsp_sources=ocsp_sources,
            ocsp_responses=self._load_fetched_revocation_data(ocsp_sources),
            remembered_lists=self._load_remembered_revocations(seen_count),
        )
        self._snapshot_cache = cache_key, snapshot
        return snapshot

    def require_snapshot(self) -> TrustSnapshot:
        """Return the snapshot for verifying a signature; raise CheckerBusy if a file or the folder cannot be read.

        A missing trust folder is no error if it never existed and administrators have uploaded root certificates.
        """
        try:
            snapshot = self.load_snapshot()
        except (ValueError, OSError) as error:  # the service status names the file
            raise CheckerBusy(variant="signatures_unchecked") from error
        if self._folder and not self._folder.is_dir() and (self._had_folder or not snapshot.roots):
            raise CheckerBusy(variant="signatures_unchecked")
        return snapshot

    def list_fetched_sources(self) -> Sequence[RevocationSource]:
        return self._revocation_store.list_sources() if self._revocation_store else ()

    def _load_fetched_revocation_data(self, sources: Iterable[RevocationSource]) -> tuple[bytes, ...]:
        return (
            tuple(self._revocation_store.read_source_content(source.id) for source in sources)
            if self._revocation_store
            else ()
        )

    def _load_remembered_revocations(self, seen_count: int) -> tuple[SignedEntries, ...]:
        if self._revocation_store and seen_count != len(self._remembered_lists_by_id):
            self._remembered_lists_by_id = {
                record.id: self._remembered_lists_by_id.get(record.id)
                or SignedEntries(record.signer, record.issued_at, index_crl_entries(record.entries))
                for record in self._revocation_store.list_seen_revocations()
            }
        return tuple(self._remembered_lists_by_id.values())


def _load_roots(folders: Iterable[Path]) -> tuple[tuple[x509.Certificate, ...], tuple[x509.Certificate, ...]]:
    """Return the root certificates, and the intermediates that are bundled in one file with their issuer."""
    roots: list[x509.Certificate] = []
    intermediates: list[x509.Certificate] = []
    for bundle in _parse_subfolder(folders, ROOTS, parse_certificate):
        for certificate in bundle:
            is_self_issued = certificate.subject == certificate.issuer
            if not is_self_issued and any(issuer.subject == certificate.issuer for issuer in bundle):
                intermediates.append(certificate)
            else:
                roots.append(certificate)
    return tuple(roots), tuple(intermediates)


def _parse_subfolder(
    folders: Iterable[Path], subfolder: str, parse: Callable[[bytes], ParsedT]
) -> Iterator[list[ParsedT]]:
    """Yield the contents of each file."""
    for path in _list_subfolder_files(folders, subfolder):
        try:
            yield [parse(der) for der in split_der_objects(path.read_bytes())]
        except (ValueError, TypeError) as error:
            kind = "CertificateList" if subfolder == CRLS else "Certificate"
            raise ValueError(f"{path} is no {kind}: {error}") from error


def parse_certificate(der: bytes) -> x509.Certificate:
    certificate = x509.Certificate.load(der, strict=True)
    certificate.native  # noqa: B018 (it is parsed whole here, not at the first signature)
    return certificate


def _list_subfolder_files(folders: Iterable[Path], subfolder: str) -> Iterator[Path]:
    for folder in folders:
        if (folder / subfolder).is_dir():
            files = (path for path in (folder / subfolder).iterdir() if path.is_file())
            yield from sorted(file for file in files if not file.name.startswith("."))


def _list_file_mtimes_and_sizes(folders: Iterable[Path]) -> Iterator[tuple[str, int, int]]:
    for subfolder in (ROOTS, INTERMEDIATES, CRLS):
        for path in _list_subfolder_files(folders, subfolder):
            stat = path.stat()
            yield str(path), stat.st_mtime_ns, stat.st_size
