"""Whom this installation trusts, from folders: roots, intermediates and lists of revocations.

Nothing is fetched: an office without a network validates as well as one with. Whoever keeps the
folders brings the lists up to date; a changed folder is read again at the next question.
"""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from datetime import datetime, timedelta
from hashlib import sha256
from pathlib import Path
from typing import TypeVar

from asn1crypto import algos, crl, keys, pem, x509
from pyhanko_certvalidator import ValidationContext
from pyhanko_certvalidator.policy_decl import (
    AlgorithmUsageConstraint,
    AlgorithmUsagePolicy,
    CertRevTrustPolicy,
    DisallowWeakAlgorithmsPolicy,
    RevocationCheckingPolicy,
    RevocationCheckingRule,
)

from suyton.documents.laid_files import nothing_laid
from suyton.domain.errors import AuthorityUnreadable

Kind = TypeVar("Kind", x509.Certificate, crl.CertificateList)

NOTICE = timedelta(days=7)
"""So long before a list ends, somebody is to fetch the next one."""

ROOTS, INTERMEDIATES, CRLS = "roots", "intermediates", "crls"

# The signer's own certificate is good only where a list of its authority says so; an authority
# below a root where it names a list at all. A list made after the signature speaks of it too.
_POLICY = CertRevTrustPolicy(
    RevocationCheckingPolicy(
        RevocationCheckingRule.CRL_OR_OCSP_REQUIRED, RevocationCheckingRule.CHECK_IF_DECLARED
    ),
    retroactive_revinfo=True,
)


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
        self,
        algo: algos.SignedDigestAlgorithm,
        moment: datetime | None,
        public_key: keys.PublicKeyInfo | None,
    ) -> AlgorithmUsageConstraint:
        return self._SIGNATURES.signature_algorithm_allowed(algo, moment, public_key)


@dataclass(frozen=True)
class Authority:
    """Whose certificates are trusted."""

    name: str
    valid_to: datetime
    revocations_from: datetime | None
    """When it last said what it has revoked; None: its list is missing, and no signature counts."""
    revocations_to: datetime | None
    certified_by: str = ""
    """Who certifies it and is to be entered too; empty where nobody lacks."""

    def lapses_by(self, at: datetime) -> bool:
        """Whether something of it is missing, or its word on what it has revoked ends within days. A
        list that is made for some days is missed from half its time on."""
        if self.certified_by or self.revocations_from is None:
            return True
        if self.revocations_to is None:
            return False
        notice = min(NOTICE, (self.revocations_to - self.revocations_from) / 2)
        return self.revocations_to - notice <= at


@dataclass(frozen=True)
class Trusted:
    """What the folders held when they were read."""

    roots: tuple[x509.Certificate, ...] = ()
    intermediates: tuple[x509.Certificate, ...] = ()
    crls: tuple[crl.CertificateList, ...] = ()

    def context(
        self,
        at: datetime,
        others: Iterable[x509.Certificate] = (),
        more_crls: Iterable[crl.CertificateList] = (),
    ) -> ValidationContext:
        """How a path to a root is looked for, as of ``at`` (RFC 5280, 6)."""
        return ValidationContext(
            trust_roots=list(self.roots),
            other_certs=[*self.intermediates, *others],
            crls=[*self.crls, *more_crls],
            moment=at,
            best_signature_time=at,
            allow_fetching=False,
            revinfo_policy=_POLICY,
            algorithm_usage_policy=_Sha1InChainsOnly(),
        )

    def authorities(self) -> Iterator["Authority"]:
        """Each authority with until when it is trusted, and until when its list holds."""
        lists = {
            one.issuer.human_friendly: one["tbs_cert_list"]
            for one in sorted(self.crls, key=lambda one: one["tbs_cert_list"]["this_update"].native)
        }
        for one in (*self.roots, *self.intermediates):
            listed = lists.get(one.subject.human_friendly)
            since, until = (
                (listed["this_update"].native, listed["next_update"].native)
                if listed is not None
                else (None, None)
            )
            lacking = self.find_missing_root(one)
            yield Authority(_call(one.subject), one.not_valid_after, since, until, lacking)

    def find_missing_root(self, authority: x509.Certificate) -> str:
        """Name whoever certifies this authority, straight or through others, and is not known here;
        empty where the way to a root is whole."""
        known = {one.subject.human_friendly: one for one in self.intermediates}
        roots, seen = {one.subject.human_friendly for one in self.roots}, set[str]()
        name = authority.subject.human_friendly
        while name in known and name not in roots | seen:
            seen.add(name)
            authority = known[name]
            name = authority.issuer.human_friendly
        return "" if name in roots else _call(authority.issuer)

    def revocations_end(self) -> dict[str, datetime]:
        """Until when each authority's word on what it has revoked holds, by its name."""
        ends: dict[str, datetime] = {}
        for one in self.crls:
            name = one.issuer.human_friendly
            until = one["tbs_cert_list"]["next_update"].native
            if until is not None:
                ends[name] = max(until, ends.get(name, until))
        return ends

    def authorities_end(self) -> dict[str, datetime]:
        """Until when each authority's own certificate holds, by its name."""
        ends: dict[str, datetime] = {}
        for one in (*self.roots, *self.intermediates):
            name = one.subject.human_friendly
            ends[name] = max(one.not_valid_after, ends.get(name, one.not_valid_after))
        return ends


@dataclass(frozen=True)
class AuthorityFile:
    """What a file says of an authority: its certificate, or its list of revoked ones."""

    place: str
    """In a folder like :class:`TrustFolder` reads; lists of one authority sort by their time."""
    issuer: str
    valid_to: datetime | None


def describe_authority(content: bytes, file: str) -> AuthorityFile:
    """What this file is, PEM or DER; raises AuthorityUnreadable where it is neither of the two."""
    try:
        der = _ders(content)[0]
        try:
            found = x509.Certificate.load(der, strict=True)
            sum_, name, until = found.sha256.hex(), found.subject, found.not_valid_after
            part = ROOTS if found.subject == found.issuer else INTERMEDIATES
            place = f"{part}/{sum_[:16]}.cer"
            if not found.ca:
                raise AuthorityUnreadable(file=file)
        except ValueError:
            listed = crl.CertificateList.load(der, strict=True)
            about, name = listed["tbs_cert_list"], listed.issuer
            until, since = about["next_update"].native, about["this_update"].native
            whose = sha256(name.dump()).hexdigest()[:16]
            place = f"{CRLS}/{whose}.{since:%Y%m%d%H%M%S}.crl"
    except (ValueError, TypeError, IndexError) as fault:
        raise AuthorityUnreadable(file=file) from fault
    return AuthorityFile(place, _call(name), until)


def _call(name: x509.Name) -> str:
    """What people call an authority."""
    return str(name.native.get("common_name") or name.human_friendly)


class TrustFolder:
    """``roots``, ``intermediates`` and ``crls`` in one folder, each file PEM or DER, and in the one that
    ``laid`` gives, with what was handed in on a page.

    Without a folder nobody is trusted.
    """

    def __init__(self, folder: Path | None, laid: Callable[[], Path | None] = nothing_laid) -> None:
        self._folder = folder
        self._laid = laid
        self._state: tuple[tuple[str, int, int], ...] | None = None
        self._trusted = Trusted()

    def folders(self) -> tuple[Path, ...]:
        """List the folders that count now."""
        return tuple(filter(None, (self._folder, self._laid())))

    def now(self) -> Trusted:
        """What the folders say now.

        Raises:
            ValueError: a file in it is neither PEM nor DER of its kind; it names the file.
        """
        folders = self.folders()
        state = tuple(_as_they_are(folders))
        if state != self._state:
            self._trusted = Trusted(
                tuple(self._read(folders, ROOTS, x509.Certificate)),
                tuple(self._read(folders, INTERMEDIATES, x509.Certificate)),
                tuple(self._read(folders, CRLS, crl.CertificateList)),
            )
            self._state = state
        return self._trusted

    @staticmethod
    def _read(folders: Iterable[Path], part: str, kind: type[Kind]) -> Iterator[Kind]:
        for path in _files(folders, part):
            try:
                for der in _ders(path.read_bytes()):
                    found = kind.load(der, strict=True)
                    found.native  # noqa: B018 (it is parsed whole here, not at the first signature)
                    yield found
            except (ValueError, TypeError) as error:
                raise ValueError(f"{path} is no {kind.__name__}: {error}") from error


def _files(folders: Iterable[Path], part: str) -> Iterator[Path]:
    for folder in folders:
        if (folder / part).is_dir():
            files = (one for one in (folder / part).iterdir() if one.is_file())
            yield from sorted(one for one in files if not one.name.startswith("."))


def _as_they_are(folders: Iterable[Path]) -> Iterator[tuple[str, int, int]]:
    for part in (ROOTS, INTERMEDIATES, CRLS):
        for path in _files(folders, part):
            about = path.stat()
            yield str(path), about.st_mtime_ns, about.st_size


def _ders(content: bytes) -> list[bytes]:
    if not pem.detect(content):
        return [content]
    return [der for _, _, der in pem.unarmor(content, multiple=True)]
