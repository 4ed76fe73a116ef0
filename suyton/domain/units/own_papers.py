"""A province's own document settings: letterhead, legal bases, templates, signing.

A setting left empty uses the default and follows changes to it, such as a replaced law, a renamed
body or the operator's configuration file.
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
    """A legal basis that the province's decisions cite besides the laws, such as its own
    regulation.
    """

    text: str
    """The citation, starting with ``Căn cứ``."""
    valid_from: date
    valid_to: date | None = None
    """The first day on which it is no longer cited."""
    source: str = ""
    """The source of its title and dates."""


@dataclass(frozen=True)
class OwnOffice:
    """The letterhead and footer of a province's documents. An empty field uses the default."""

    place_name: str = ""
    """Before the date, such as ``Bắc Kạn``."""
    committee_name: str = ""
    committee_lines: tuple[str, ...] = ()
    committee_symbol: str = ""
    """After the number, such as ``UBND`` in ``QĐ-UBND``."""
    standing_name: str = ""
    standing_lines: tuple[str, ...] = ()
    standing_parent: tuple[str, ...] = ()
    """The standing body's parent organisation."""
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
    """The default legal bases to omit, by their text."""
    bases: tuple[OwnBasis, ...] = ()

    def changes(self, before: "OwnOffice") -> Mapping[str, Any]:
        """Return the fields that differ from ``before``, with their new values."""
        every = {one.name: getattr(self, one.name) for one in fields(OwnOffice)}
        return {name: value for name, value in every.items() if value != getattr(before, name)}

    def beyond(self, along: "OwnOffice", shown: "OwnOffice", kept: "OwnOffice") -> "OwnOffice":
        """Reduce a submitted form to the province's own overrides.

        A field unchanged from ``shown`` keeps its stored value in ``kept``. A field changed to the
        default in ``along`` is left empty.
        """
        typed = self.changes(shown)
        is_default = {name: value == getattr(along, name) for name, value in typed.items()}
        return replace(kept, **{name: type(value)() if is_default[name] else value for name, value in typed.items()})


def signature_picture_path(holder: str) -> str:
    """Return the path of a signature's or seal's image on every machine."""
    return f"pictures/{holder.replace(':', '_')}.png"


@dataclass(frozen=True)
class PrintShift:
    """The offset of the text on preprinted certificates, in millimetres."""

    right: Decimal = Decimal(0)
    down: Decimal = Decimal(0)


@dataclass(frozen=True)
class OwnPapers:
    """All document settings of a province."""

    office: OwnOffice = OwnOffice()
    templates: Mapping[str, DocumentReference] = field(default_factory=dict)
    """The province's own Word templates, by kind of draft."""
    is_register_shared: bool = False
    """Whether other papers share the register of numbers.

    If so, decisions are not numbered automatically: the records clerk enters each number.
    """
    files: Mapping[str, DocumentReference] = field(default_factory=dict)
    """The files that every machine needs to sign and verify documents, by path: certificate
    authorities, revocation lists and signature images.
    """
    shifts: Mapping[str, PrintShift] = field(default_factory=dict)
    """Print offsets by award; the key "" applies to all other awards."""
    fetches_revocations: bool = False
    """Whether the service fetches revocation lists and OCSP answers from the authorities."""
    signing: SigningPolicy = field(default_factory=SigningPolicy)
