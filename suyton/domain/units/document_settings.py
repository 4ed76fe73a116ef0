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
    """The province's own letterhead and footer.

    An empty field uses the default; ``standing_…`` is the standing body's.
    """

    place_name: str = ""
    """The place printed before the date, such as ``Bắc Kạn``."""
    committee_name: str = ""
    committee_lines: tuple[str, ...] = ()
    committee_symbol: str = ""
    """The symbol printed after the number, such as ``UBND`` in ``QĐ-UBND``."""
    standing_name: str = ""
    standing_lines: tuple[str, ...] = ()
    standing_parent: tuple[str, ...] = ()
    """The standing body's parent organisation."""
    standing_symbol: str = ""
    standing_head: str = ""
    """The title of the standing body's head, such as ``Giám đốc``."""
    standing_head_name: str = ""
    standing_address: str = ""
    standing_division: str = ""
    """The standing body's drafting division, such as ``TĐKT`` in ``Lưu: VT, TĐKT``."""
    council_lines: tuple[str, ...] = ()
    council_symbol: str = ""
    carried_out_by: tuple[str, ...] = ()
    """Who has to carry out a decision, besides those it names."""
    copies_to: tuple[str, ...] = ()
    left_out: tuple[str, ...] = ()
    """The default legal bases to omit, by their text."""
    bases: tuple[OwnBasis, ...] = ()

    def find_changed_fields(self, before: "OwnOffice") -> Mapping[str, Any]:
        values = {office_field.name: getattr(self, office_field.name) for office_field in fields(OwnOffice)}
        return {name: value for name, value in values.items() if value != getattr(before, name)}

    def extract_overrides(
        self, defaults: "OwnOffice", displayed_settings: "OwnOffice", stored_settings: "OwnOffice"
    ) -> "OwnOffice":
        """Reduce a submitted form to the province's own overrides.

        A field that is as it was displayed keeps its stored value. A field changed to its default is left empty.
        """
        overrides = {}
        for name, value in self.find_changed_fields(displayed_settings).items():
            is_default = value == getattr(defaults, name)
            overrides[name] = type(value)() if is_default else value
        return replace(stored_settings, **overrides)


def signature_picture_path(holder_id: str) -> str:
    return f"pictures/{holder_id.replace(':', '_')}.png"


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
    """Whether other papers share the number series, so that the records clerk enters each number by hand."""
    files: Mapping[str, DocumentReference] = field(default_factory=dict)
    """Certificate authorities, revocation lists and signature images, by their path on every machine."""
    shifts: Mapping[str, PrintShift] = field(default_factory=dict)
    """Print offsets by award; the key "" applies to all other awards."""
    fetches_revocations: bool = False
    """Whether the service fetches revocation lists and OCSP answers from the authorities."""
    signing: SigningPolicy = field(default_factory=SigningPolicy)
    reviewer_body_ids: tuple[str, ...] = ()
    """The bodies whose reviewers clear a new draft before its signer, in order."""
