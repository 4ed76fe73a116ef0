"""Certificate revocation lists (RFC 5280, 5), parsed once and indexed by serial number.

pyHanko walks through every entry of a list at every check. So it is given an excerpt: the list's
own header and signature, with only the entry of the certificate in question.
"""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from hashlib import sha256
from weakref import WeakValueDictionary

from asn1crypto import crl, ocsp, parser, x509
from pyhanko_certvalidator.revinfo.constants import KNOWN_CRL_EXTENSIONS

_SEQUENCE = 0, 1, 16
"""The ASN.1 class, method and tag of a SEQUENCE."""
_MAX_ENTRY_BYTES = 4096
CLOCK_TOLERANCE = timedelta(minutes=10)


@dataclass(frozen=True)
class RevocationList:
    """A parsed CRL. ``entries`` maps the bytes of each serial number to its DER entry."""

    der: bytes
    issuer: x509.Name
    this_update: datetime
    next_update: datetime | None
    entries: Mapping[bytes, bytes]
    number: int
    base_number: int | None
    """For a delta list, the lowest number of a base list that it can update."""
    scope: bytes
    """Its issuing distribution point; empty if it covers all of the issuer's certificates."""
    is_indirect: bool
    """Whether it may list the certificates of other issuers."""
    names_delta: bool
    """Whether it points to a delta list, without which it is incomplete."""
    verified_keys: dict[bytes, bool] = field(default_factory=dict, compare=False)
    """Caches, by a public key's hash, whether that key signed the list."""

    @property
    def is_delta(self) -> bool:
        return self.base_number is not None

    def is_current(self, at: datetime) -> bool:
        return self.next_update is not None and at <= self.next_update

    def completes(self, base: "RevocationList", at: datetime) -> bool:
        """Return whether this is a delta CRL for ``base`` that is current at ``at``. Both must have the same key."""
        return (
            self.base_number is not None
            and self.base_number <= base.number
            and self.scope == base.scope
            and self.is_current(at)
        )

    def can_update(self, base: "RevocationList") -> bool:
        """Return whether this delta CRL can be applied to ``base``, which must have the same key and scope."""
        is_understood = self.build_excerpt().critical_extensions <= KNOWN_CRL_EXTENSIONS
        return is_understood and (self.base_number or 0) <= base.number and self.this_update >= base.this_update

    def load_full_crl(self) -> crl.CertificateList:
        """Return the whole list. Its entries are parsed lazily."""
        return crl.CertificateList.load(self.der)

    @property
    def signed_bytes(self) -> bytes:
        return bytes(self.load_full_crl()["tbs_cert_list"].dump())

    def find_entry(self, certificate: x509.Certificate) -> bytes:
        """Return the certificate's CRL entry as DER, or empty bytes if it is not listed."""
        serial = get_serial_bytes(certificate)
        if not self.is_indirect or serial not in self.entries:
            return self.entries.get(serial, b"") if self.issuer == certificate.issuer else b""

        # In an indirect list, an entry that names an issuer does so for the entries after it too.
        issuer = self.issuer
        for entry in self.load_full_crl()["tbs_cert_list"]["revoked_certificates"]:
            issuer = entry.issuer_name or issuer
            if entry["user_certificate"].contents == serial and issuer == certificate.issuer:
                return _add_issuer_to_crl_entry(entry, issuer)
        return b""

    def build_excerpt(self, entry: bytes = b"") -> crl.CertificateList:
        """Return a copy of the CRL that has only this entry; its signature still covers :attr:`signed_bytes`."""
        full_crl = self.load_full_crl()
        entries = _wrap_in_sequence(entry)
        fields = full_crl["tbs_cert_list"]
        parts = (entries if name == "revoked_certificates" else fields[name].dump() for name in fields)
        signed_part = _wrap_in_sequence(b"".join(parts))
        signature = full_crl["signature_algorithm"].dump() + full_crl["signature"].dump()
        return crl.CertificateList.load(_wrap_in_sequence(signed_part + signature))


@dataclass(frozen=True)
class SignedEntries:
    """Entries, by serial number, of a list or OCSP response whose signature was verified."""

    signer: str
    issued_at: datetime
    entries: Mapping[bytes, bytes]


def is_dated_ahead(issued_at: datetime) -> bool:
    """Return whether a CRL or OCSP response is dated in the future, which would make it outrank later valid ones."""
    return issued_at > datetime.now(UTC) + CLOCK_TOLERANCE


def get_serial_bytes(certificate: x509.Certificate) -> bytes:
    return bytes(certificate["tbs_certificate"]["serial_number"].contents)


def _add_issuer_to_crl_entry(entry: crl.RevokedCertificate, issuer: x509.Name) -> bytes:
    if entry.issuer_name is None:
        names = [x509.GeneralName("directory_name", issuer.copy())]
        issuer_extension = {"extn_id": "certificate_issuer", "critical": True, "extn_value": names}
        entry["crl_entry_extensions"] = [*(entry["crl_entry_extensions"] or ()), issuer_extension]
    return bytes(entry.dump())


_parsed_crls: WeakValueDictionary[bytes, RevocationList] = WeakValueDictionary()


def _wrap_in_sequence(contents: bytes) -> bytes:
    class_, method, tag = _SEQUENCE
    der: bytes = parser.emit(class_, method, tag, contents)
    return der


def parse_crl_cached(der: bytes) -> RevocationList:
    """Parse a CRL, reusing one already in memory. Raises ValueError or TypeError."""
    key = sha256(der).digest()
    revocation_list = _parsed_crls.get(key)
    if revocation_list is None:
        revocation_list = _parse_crl(der)
        _parsed_crls[key] = revocation_list
    return revocation_list


def _parse_crl(der: bytes) -> RevocationList:
    full_crl = crl.CertificateList.load(der, strict=True)
    fields = full_crl["tbs_cert_list"]
    scope = full_crl.issuing_distribution_point_value
    number = full_crl.crl_number_value
    base_number = full_crl.delta_crl_indicator_value

    revocation_list = RevocationList(
        der=der,
        issuer=x509.Name.load(fields["issuer"].dump()),
        this_update=fields["this_update"].native,
        next_update=fields["next_update"].native,
        entries=index_crl_entries(fields["revoked_certificates"].contents or b""),
        number=0 if number is None else number.native,
        base_number=None if base_number is None else base_number.native,
        scope=b"" if scope is None else scope.dump(),
        is_indirect=scope is not None and scope["indirect_crl"].native,
        names_delta=bool(full_crl.freshest_crl_value),
    )
    revocation_list.build_excerpt().native  # noqa: B018 (a broken header fails here, not at the first signature)
    return revocation_list


def index_crl_entries(entries: bytes) -> dict[bytes, bytes]:
    """Map the serial number of each of these consecutive DER entries to that entry."""
    return dict(_split_crl_entries(entries))


def _split_crl_entries(entries: bytes) -> Iterator[tuple[bytes, bytes]]:
    start = 0
    while start < len(entries):
        *_, header, content, _ = parser.parse(entries[start : start + _MAX_ENTRY_BYTES])
        *_, serial, _ = parser.parse(content)
        yield serial, header + content
        start += len(header) + len(content)


def read_ocsp_single_response(response: bytes) -> ocsp.SingleResponse:
    """Return the one certificate status in a verified OCSP response."""
    return ocsp.OCSPResponse.load(response).basic_ocsp_response["tbs_response_data"]["responses"][0]


def to_crl_entries(single_response: ocsp.SingleResponse) -> dict[bytes, bytes]:
    """Convert an OCSP response to CRL entries by serial number: one if the certificate is revoked, else none."""
    if single_response["cert_status"].name != "revoked":
        return {}

    revocation = single_response["cert_status"].chosen
    entry = {
        "user_certificate": single_response["cert_id"]["serial_number"].native,
        "revocation_date": x509.Time("general_time", revocation["revocation_time"].native),
        "crl_entry_extensions": [
            {"extn_id": "crl_reason", "extn_value": revocation["revocation_reason"].native or "unspecified"}
        ],
    }
    return index_crl_entries(crl.RevokedCertificate(entry).dump())
