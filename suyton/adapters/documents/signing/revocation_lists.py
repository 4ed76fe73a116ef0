"""Certificate revocation lists (RFC 5280, 5), parsed once and indexed by serial number.

pyHanko walks through every entry of a list at every check. So it is given an excerpt: the list's
own header and signature, with only the entries of the certificates in question.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from datetime import datetime
from hashlib import sha256
from weakref import WeakValueDictionary

from asn1crypto import crl, parser, x509

_SEQUENCE = 0, 1, 16
"""The ASN.1 class, method and tag of a SEQUENCE."""
_MAX_ENTRY_BYTES = 4096


@dataclass(frozen=True)
class RevocationList:
    """A parsed CRL. ``entries`` maps the bytes of each serial number to its DER entry."""

    der: bytes
    issuer: x509.Name
    this_update: datetime
    next_update: datetime | None
    entries: Mapping[bytes, bytes]

    def load_full_crl(self) -> crl.CertificateList:
        """Return the whole list. Its entries are parsed lazily."""
        return crl.CertificateList.load(self.der)

    @property
    def signed_bytes(self) -> bytes:
        return bytes(self.load_full_crl()["tbs_cert_list"].dump())

    def build_excerpt(self, certificates: Iterable[x509.Certificate]) -> crl.CertificateList:
        """Return the list with only these certificates' entries; its signature still covers :attr:`signed_bytes`."""
        full_crl = self.load_full_crl()
        scope = full_crl.issuing_distribution_point_value
        if scope and scope["indirect_crl"].native:
            return self.load_full_crl()  # there an entry's issuer depends on the entries before it
        serials = (one["tbs_certificate"]["serial_number"].contents for one in certificates)
        entries = parser.emit(*_SEQUENCE, b"".join(self.entries.get(one, b"") for one in serials))
        fields = full_crl["tbs_cert_list"]
        parts = (entries if name == "revoked_certificates" else fields[name].dump() for name in fields)
        signed = parser.emit(*_SEQUENCE, b"".join(parts))
        signature = full_crl["signature_algorithm"].dump() + full_crl["signature"].dump()
        return crl.CertificateList.load(parser.emit(*_SEQUENCE, signed + signature))


_parsed_crls: WeakValueDictionary[bytes, RevocationList] = WeakValueDictionary()


def parse_crl_cached(der: bytes) -> RevocationList:
    """Parse a CRL, reusing one already in memory. Raises ValueError or TypeError."""
    key = sha256(der).digest()
    found = _parsed_crls.get(key)
    if found is None:
        found = _parsed_crls[key] = _parse_crl(der)
    return found


def _parse_crl(der: bytes) -> RevocationList:
    fields = crl.CertificateList.load(der, strict=True)["tbs_cert_list"]
    found = RevocationList(
        der,
        x509.Name.load(fields["issuer"].dump()),
        fields["this_update"].native,
        fields["next_update"].native,
        dict(_split_crl_entries(fields["revoked_certificates"].contents or b"")),
    )
    found.build_excerpt(()).native  # noqa: B018 (a broken header fails here, not at the first signature)
    return found


def _split_crl_entries(entries: bytes) -> Iterator[tuple[bytes, bytes]]:
    start = 0
    while start < len(entries):
        *_, header, content, _ = parser.parse(entries[start : start + _MAX_ENTRY_BYTES])
        *_, serial, _ = parser.parse(content)
        yield serial, header + content
        start += len(header) + len(content)
