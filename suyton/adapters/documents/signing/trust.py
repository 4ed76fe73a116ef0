"""The trust store: root and intermediate certificates, revocation lists and OCSP responses.

Nothing is fetched here, so validation also works offline. Changes to the folders, and new responses
stored by ``fetching``, take effect at the next check.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import UTC, datetime, timedelta
from hashlib import sha256
from pathlib import Path
from typing import Any, TypeVar

from asn1crypto import algos, keys, ocsp, pem, x509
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

from suyton.adapters.documents.laid_files import no_mirrored_folder
from suyton.adapters.documents.signing.revocation_lists import RevocationList, read_list
from suyton.domain.decision.revocation import LIST_INTERVAL, RevocationSource, SourceKind
from suyton.domain.errors import AuthorityUnreadable
from suyton.ports.documents import RevocationStore

Kind = TypeVar("Kind")

NOTICE = timedelta(days=7)
"""How long before a revocation list expires to warn that a new one is needed."""

ROOTS, INTERMEDIATES, CRLS = "roots", "intermediates", "crls"

# Revocation is checked after path validation, in ``revocation``. A list issued after a signature
# also applies to that signature.
_POLICY = CertRevTrustPolicy(NO_REVOCATION, retroactive_revinfo=True)


class _Sha1InChainsOnly(AlgorithmUsagePolicy):
    """Allows SHA-1 in an authority's signature, but not as the digest of a document.

    The government's first authority signs with SHA-1 and is valid until 2030.
    """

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


ALGORITHMS = _Sha1InChainsOnly()


class SignatureVerifier(DefaultSignatureValidator):
    """Verifies an authority's signature. pyHanko alone would accept MD5 on a list or an answer."""

    def __init__(self, originals: Mapping[bytes, RevocationList] | None = None) -> None:
        """``originals`` maps the content of each excerpt to the list that was really signed."""
        self._originals = originals or {}

    def validate_signature(
        self,
        signature: bytes,
        signed_data: bytes,
        public_key_info: keys.PublicKeyInfo,
        signature_algorithm: algos.SignedDigestAlgorithm,
        context: SignatureValidationContext = DEFAULT_VALIDATION_CONTEXT,
    ) -> None:
        if not ALGORITHMS.signature_algorithm_allowed(signature_algorithm, None, public_key_info):
            raise InvalidSignature
        if original := self._originals.get(signed_data):
            signed_data = original.signed_bytes
        super().validate_signature(signature, signed_data, public_key_info, signature_algorithm, context)


@dataclass(frozen=True)
class Authority:
    """A trusted certificate authority and the state of its revocation data."""

    name: str
    valid_to: datetime
    revocations_from: datetime | None
    """When its latest revocation list was issued; None if it has no list."""
    revocations_to: datetime | None
    certified_by: str = ""
    """The name of a missing authority above it; empty if the chain reaches a root."""
    ocsp_to: datetime | None = None
    """When the first of its current OCSP responses expires. With any, it needs no list."""
    fetched_at: datetime | None = None
    """When its list was last fetched. While that works, nobody has to upload the next one."""

    def lapses_by(self, at: datetime) -> bool:
        """Return whether its chain or list is missing, or the list expires soon after ``at``.

        A short-lived list counts as expiring from the middle of its validity. A list that is being
        fetched automatically counts only once it has expired.
        """
        if self.ocsp_to and self.ocsp_to > at and not self.certified_by:
            return False
        if self.certified_by or self.revocations_from is None:
            return True
        if self.revocations_to is None:
            return False
        if self.fetched_at and at - self.fetched_at < 2 * LIST_INTERVAL:
            return self.revocations_to <= at
        notice = min(NOTICE, (self.revocations_to - self.revocations_from) / 2)
        return self.revocations_to - notice <= at


@dataclass(frozen=True)
class TrustSnapshot:
    """A snapshot of the trust store."""

    roots: tuple[x509.Certificate, ...] = ()
    intermediates: tuple[x509.Certificate, ...] = ()
    crls: tuple[RevocationList, ...] = ()
    answers: tuple[RevocationSource, ...] = ()
    """The verified OCSP answers."""
    responses: tuple[bytes, ...] = ()
    """The same answers as DER, for long-term signatures to embed."""

    def context(self, at: datetime, others: Iterable[x509.Certificate] = ()) -> ValidationContext:
        """Build the context for a path to a root, as of ``at`` (RFC 5280, 6).

        It does not check revocation: pass the path to ``revocation.require_unrevoked``.
        """
        return self._build_context(at, others)

    def embedding_context(self, at: datetime, others: Iterable[x509.Certificate]) -> ValidationContext:
        """Build a :meth:`context` with the lists and answers that a long-term signature embeds."""
        crls = [one.load() for one in self.crls]
        return self._build_context(at, others, crls=crls, ocsps=self.responses)

    def revocation_context(
        self,
        at: datetime,
        others: Iterable[x509.Certificate],
        lists: Sequence[RevocationList],
        chain: Sequence[x509.Certificate],
    ) -> ValidationContext:
        """Build a :meth:`context` with what ``lists`` say about the certificates in ``chain``."""
        # pyHanko verifies each signature only once, so a forged list must not borrow a real one's.
        # The earlier list wins, and entered lists come before those in a signed file.
        distinct = {one.load().signature: one for one in reversed(lists)}
        excerpts = [(one.excerpt(chain), one) for one in distinct.values()]
        originals = {part["tbs_cert_list"].dump(): whole for part, whole in excerpts}
        return self._build_context(
            at, [*others, *chain], crls=[part for part, _ in excerpts], signature_validator=SignatureVerifier(originals)
        )

    def ocsp_context(self, at: datetime, issuer: x509.Certificate, response: ocsp.OCSPResponse) -> ValidationContext:
        """Build a :meth:`context` in which one OCSP answer is verified."""
        verifier = SignatureVerifier()
        return self._build_context(at, [issuer], ocsps=[response], signature_validator=verifier)

    def _build_context(self, at: datetime, others: Iterable[x509.Certificate], **more: Any) -> ValidationContext:
        return ValidationContext(
            trust_roots=list(self.roots),
            other_certs=[*self.intermediates, *others],
            moment=at,
            best_signature_time=at,
            allow_fetching=False,
            revinfo_policy=_POLICY,
            algorithm_usage_policy=ALGORITHMS,
            **more,
        )

    def answers_about(self, certificate: x509.Certificate) -> list[RevocationSource]:
        return [one for one in self.answers if one.fingerprint == certificate.sha256.hex()]

    def authorities(self) -> Iterator["Authority"]:
        """Yield each authority with the expiry of its certificate and its revocation data."""
        by_age = sorted(self.crls, key=lambda one: one.this_update)
        lists = {one.issuer.human_friendly: (one.this_update, one.next_update) for one in by_age}
        for one in (*self.roots, *self.intermediates):
            since, until = lists.get(one.subject.human_friendly, (None, None))
            lacking, ocsp_to = self.find_missing_root(one), self._find_ocsp_end(one.subject)
            yield Authority(name_of(one.subject), one.not_valid_after, since, until, lacking, ocsp_to)

    def _find_ocsp_end(self, authority: x509.Name) -> datetime | None:
        now, name = datetime.now(UTC), name_of(authority)
        ends = (one.valid_to for one in self.answers if one.authority == name)
        return min((end for end in ends if end and end > now), default=None)

    def find_missing_root(self, authority: x509.Certificate) -> str:
        """Return the name of the first missing issuer, or "" if the chain reaches a root."""
        known = {one.subject.human_friendly: one for one in self.intermediates}
        roots, seen = {one.subject.human_friendly for one in self.roots}, set[str]()
        name = authority.subject.human_friendly
        while name in known and name not in roots | seen:
            seen.add(name)
            authority = known[name]
            name = authority.issuer.human_friendly
        return "" if name in roots else name_of(authority.issuer)

    def revocations_end(self) -> dict[str, datetime]:
        """Return when each authority's revocation data expires, by the authority's name."""
        ends: dict[str, datetime] = {}
        for one in self.crls:
            name = one.issuer.human_friendly
            for until in filter(None, (one.next_update, self._find_ocsp_end(one.issuer))):
                ends[name] = max(until, ends.get(name, until))
        return ends

    def authorities_end(self) -> dict[str, datetime]:
        """Return when each authority's certificate expires, by the authority's name."""
        ends: dict[str, datetime] = {}
        for one in (*self.roots, *self.intermediates):
            name = one.subject.human_friendly
            ends[name] = max(one.not_valid_after, ends.get(name, one.not_valid_after))
        return ends


@dataclass(frozen=True)
class AuthorityFile:
    """Describes a file with an authority's certificate or revocation list."""

    place: str
    """The relative path in a :class:`TrustFolder`. One authority's lists sort by issue time."""
    issuer: str
    valid_to: datetime | None


def describe_authority(content: bytes, file: str) -> AuthorityFile:
    """Identify a PEM or DER file as an authority's certificate or revocation list.

    Raises AuthorityUnreadable if it is neither.
    """
    try:
        der = split_ders(content)[0]
        try:
            certificate = x509.Certificate.load(der, strict=True)
            fingerprint, name, until = (certificate.sha256.hex(), certificate.subject, certificate.not_valid_after)
            subfolder = ROOTS if certificate.subject == certificate.issuer else INTERMEDIATES
            path = f"{subfolder}/{fingerprint[:16]}.cer"
            if not certificate.ca:
                raise AuthorityUnreadable(file=file)
        except ValueError:
            listed = read_list(der)
            name, since, until = listed.issuer, listed.this_update, listed.next_update
            issuer_hash = sha256(name.dump()).hexdigest()[:16]
            path = f"{CRLS}/{issuer_hash}.{since:%Y%m%d%H%M%S}.crl"
    except (ValueError, TypeError, IndexError) as error:
        raise AuthorityUnreadable(file=file) from error
    return AuthorityFile(path, name_of(name), until)


def name_of(name: x509.Name) -> str:
    """Return the common name of a subject or issuer, or else the full name."""
    common = name.native.get("common_name")
    return common if isinstance(common, str) else str(name.human_friendly)


class TrustFolder:
    """Loads and caches the trust store from the subfolders ``roots``, ``intermediates``, ``crls``.

    Files are PEM or DER. They are read from ``folder`` and from the folder of uploads that ``laid``
    returns; without either, nobody is trusted. ``fetched`` adds fetched revocation data.
    """

    def __init__(
        self,
        folder: Path | None,
        laid: Callable[[], Path | None] = no_mirrored_folder,
        fetched: RevocationStore | None = None,
    ) -> None:
        self._folder = folder
        self._laid = laid
        self._fetched = fetched
        self._last: tuple[object, TrustSnapshot] = None, TrustSnapshot()
        """The cache key (the state of the files and sources) and the cached snapshot."""

    def folders(self) -> tuple[Path, ...]:
        """List the configured folder and the folder of uploads, where there are any."""
        return tuple(filter(None, (self._folder, self._laid())))

    def now(self) -> TrustSnapshot:
        """Return the current snapshot, reloading it if a file or source has changed.

        Raises:
            ValueError: a file cannot be parsed; the message names it.
        """
        folders = self.folders()
        sources = [one for one in self._fetched.sources() if one.sha256] if self._fetched else []
        state = tuple(_stat_files(folders)), tuple(one.sha256 for one in sources)
        known, trusted = self._last
        if state != known:
            answers = tuple(one for one in sources if one.kind is SourceKind.OCSP)
            lists = self._load(one for one in sources if one.kind is SourceKind.CRL)
            trusted = TrustSnapshot(
                tuple(_read_part(folders, ROOTS, _parse_certificate)),
                tuple(_read_part(folders, INTERMEDIATES, _parse_certificate)),
                (*_read_part(folders, CRLS, read_list), *map(read_list, lists)),
                answers,
                self._load(answers),
            )
            self._last = state, trusted
        return trusted

    def list_authorities(self) -> tuple[Authority, ...]:
        """List the authorities, each with the last successful fetch of its list."""
        sources = self._fetched.sources() if self._fetched else ()
        fetches = sorted(
            (one.succeeded_at, one.authority) for one in sources if one.kind is SourceKind.CRL and one.succeeded_at
        )
        last = {name: at for at, name in fetches}
        return tuple(replace(one, fetched_at=last.get(one.name)) for one in self.now().authorities())

    def _load(self, sources: Iterable[RevocationSource]) -> tuple[bytes, ...]:
        return tuple(self._fetched.content(one.id) for one in sources) if self._fetched else ()


def _read_part(folders: Iterable[Path], part: str, parse: Callable[[bytes], Kind]) -> Iterator[Kind]:
    for path in _files(folders, part):
        try:
            yield from map(parse, split_ders(path.read_bytes()))
        except (ValueError, TypeError) as error:
            kind = "CertificateList" if part == CRLS else "Certificate"
            raise ValueError(f"{path} is no {kind}: {error}") from error


def _parse_certificate(der: bytes) -> x509.Certificate:
    found = x509.Certificate.load(der, strict=True)
    found.native  # noqa: B018 (it is parsed whole here, not at the first signature)
    return found


def _files(folders: Iterable[Path], part: str) -> Iterator[Path]:
    for folder in folders:
        if (folder / part).is_dir():
            files = (one for one in (folder / part).iterdir() if one.is_file())
            yield from sorted(one for one in files if not one.name.startswith("."))


def _stat_files(folders: Iterable[Path]) -> Iterator[tuple[str, int, int]]:
    for part in (ROOTS, INTERMEDIATES, CRLS):
        for path in _files(folders, part):
            stat = path.stat()
            yield str(path), stat.st_mtime_ns, stat.st_size


def split_ders(content: bytes) -> list[bytes]:
    """Return the DER objects in a PEM or DER file."""
    if not pem.detect(content):
        return [content]
    return [der for _, _, der in pem.unarmor(content, multiple=True)]
