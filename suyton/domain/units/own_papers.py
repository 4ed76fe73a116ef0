"""What a province says itself of its papers.

What it leaves open is as it comes along, and follows whatever changes there: a law that is replaced,
a body that is renamed, the file of whoever runs the service.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field, fields, replace
from datetime import date
from decimal import Decimal
from typing import Any

from suyton.domain.decision.signing_mode import SigningPolicy
from suyton.domain.documents import DocumentReference


@dataclass(frozen=True)
class OwnBasis:
    """What the province's decisions rest on beside the laws, such as its own regulation."""

    text: str
    """From ``Căn cứ`` on."""
    valid_from: date
    valid_to: date | None = None
    """The first day on which it is no longer named."""
    source: str = ""
    """Where its title and its days were read."""


@dataclass(frozen=True)
class OwnOffice:
    """What stands at the head and the foot of its papers; what is empty is as it comes along."""

    place_name: str = ""
    """Before the date, such as ``Bắc Kạn``."""
    committee_name: str = ""
    committee_lines: tuple[str, ...] = ()
    committee_symbol: str = ""
    """After the number, such as ``UBND`` in ``QĐ-UBND``."""
    standing_name: str = ""
    standing_lines: tuple[str, ...] = ()
    standing_parent: tuple[str, ...] = ()
    """The body above it."""
    standing_symbol: str = ""
    standing_head: str = ""
    standing_head_name: str = ""
    standing_address: str = ""
    standing_division: str = ""
    """Its division that drafts papers on awards, such as ``TĐKT`` in ``Lưu: VT, TĐKT``."""
    council_lines: tuple[str, ...] = ()
    council_symbol: str = ""
    carried_out_by: tuple[str, ...] = ()
    copies_to: tuple[str, ...] = ()
    left_out: tuple[str, ...] = ()
    """Bases that come along and are not named, by their text."""
    bases: tuple[OwnBasis, ...] = ()

    def changes(self, before: "OwnOffice") -> Mapping[str, Any]:
        """List by field what is said otherwise than in ``before``."""
        every = {one.name: getattr(self, one.name) for one in fields(OwnOffice)}
        return {name: said for name, said in every.items() if said != getattr(before, name)}

    def beyond(self, along: "OwnOffice", shown: "OwnOffice", kept: "OwnOffice") -> "OwnOffice":
        """Keep of a filled-in form only what the province says itself. What was left as it was
        ``shown`` stays as it was ``kept``, and what is as it comes ``along`` is left open."""
        typed = self.changes(shown)
        is_open = {name: said == getattr(along, name) for name, said in typed.items()}
        return replace(
            kept, **{name: type(said)() if is_open[name] else said for name, said in typed.items()}
        )


def place_of_picture(holder: str) -> str:
    """Where the picture of a signature or a seal is laid on every machine."""
    return f"pictures/{holder.replace(':', '_')}.png"


@dataclass(frozen=True)
class PrintShift:
    """How much farther texts go on printed certificates, in millimetres."""

    right: Decimal = Decimal(0)
    down: Decimal = Decimal(0)


@dataclass(frozen=True)
class OwnPapers:
    """All that a province says of its papers."""

    office: OwnOffice = OwnOffice()
    templates: Mapping[str, DocumentReference] = field(default_factory=dict)
    """Its own Word files, by the draft that is made from them."""
    is_register_shared: bool = False
    """Whether other papers take numbers of the same register: then no decision takes the next one by
    itself, and the records clerk enters each."""
    files: Mapping[str, DocumentReference] = field(default_factory=dict)
    """What every machine needs to sign papers and to check them, by where it lies there: authorities,
    their lists of revoked certificates, pictures of signatures."""
    shifts: Mapping[str, PrintShift] = field(default_factory=dict)
    """How much farther texts go on printed certificates, by award; under "" for all others."""
    fetches_revocations: bool = False
    """Whether the service fetches revocation lists and OCSP answers from the authorities."""
    signing: SigningPolicy = field(default_factory=SigningPolicy)
