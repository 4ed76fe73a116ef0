"""The office details printed in the letterhead and footer of a province's papers.

:mod:`suyton.adapters.documents.offices` loads them. Their layout follows Decree 30/2020/NĐ-CP Annex I.
"""

import re
from collections.abc import Mapping
from dataclasses import asdict, dataclass, field, replace
from datetime import date

from suyton.domain.calendar import format_official_date
from suyton.domain.decision.decision import GOLDEN_BOOK, DecisionKind
from suyton.domain.errors import BasesMissing, PeriodReversed, SymbolFaulty
from suyton.domain.units.organisation import Province
from suyton.domain.units.own_papers import OwnBasis, OwnOffice, PrintShift

KINDS = {"tỉnh": "Tỉnh ủy", "thành phố": "Thành ủy"}
"""The kinds of province, each with the name of its Party committee."""
HEADS = {
    "Sở": "Giám đốc",
    "Bệnh viện": "Giám đốc",
    "Trung tâm": "Giám đốc",
    "Ban": "Trưởng ban",
    "Trường": "Hiệu trưởng",
    "Thanh tra": "Chánh Thanh tra",
    "Văn phòng": "Chánh Văn phòng",
    "Ủy ban nhân dân": "Chủ tịch",
}
"""The title of a body's head, by the prefix of the body's name."""
RANKS = ("Luật", "Nghị định", "Thông tư")
"""The order of legal bases on a paper, highest first. Any others come last."""

NAMED_BY = "Căn cứ "

SYMBOL = re.compile(r"[\w&.-]+")

Letterhead = dict[str, object]


@dataclass(frozen=True)
class Body:
    """One body that issues papers."""

    name: str
    """In running text, such as ``Sở Nội vụ``."""
    lines: tuple[str, ...]
    """Its name in capitals, split into the lines of the letterhead."""
    symbol: str
    """Its abbreviation in paper numbers, such as ``SNV`` in ``TTr-SNV``."""
    head: str
    """The title of its head, such as ``Giám đốc``."""
    head_name: str = ""
    """Empty if the name is written in by hand."""
    parent: tuple[str, ...] = ()
    """The body above it in capitals; the Committee has none."""
    address: str = ""
    place: str = ""
    """The place of issue; empty to use the province's."""
    division: str = ""
    """The division that drafts papers on awards, such as ``TĐKT``; empty if unknown."""

    @property
    def kept_by(self) -> str:
        """The filing note: the records clerk and the drafting division keep the original.

        Source: Decree 30/2020/NĐ-CP Annex I, II.9.
        """
        return ", ".join(filter(None, ("Lưu: VT", self.division)))

    @property
    def led_by(self) -> str:
        """The head's title in running text: ``Giám đốc Sở Y tế``, ``Chánh Thanh tra tỉnh``."""
        repeated = next((kind for kind in HEADS if self.head.endswith(f" {kind}")), "")
        return f"{self.head.removesuffix(repeated).strip()} {self.name}"

    def renamed(self, name: str) -> "Body":
        """Return the body renamed, with lines, symbol and head derived from the new name."""
        first_letters = "".join(word[0] for word in name.split() if word[0].isalpha())
        return replace(self, name=name, lines=(name.upper(),), symbol=first_letters.upper(), head=head_of_body(name))


@dataclass(frozen=True)
class Basis:
    """A law or decree that decisions cite as a legal basis while it is in force."""

    text: str
    """Starts with ``Căn cứ`` and has no final punctuation."""
    valid_from: date
    valid_to: date | None = None
    """The first day on which it is no longer cited."""
    source: str = ""
    """The source of its title and dates."""
    confirmed: bool = False
    """Whether title and dates were checked. An office is responsible for the bases it adds."""

    def holds(self, on: date) -> bool:
        return self.valid_from <= on and self.is_needed(on)

    def is_needed(self, on: date) -> bool:
        """Return whether papers dated ``on`` or later cite this basis."""
        return self.valid_to is None or on < self.valid_to


@dataclass(frozen=True)
class Spot:
    """A text's position on a preprinted certificate, in millimetres from the left and top edge."""

    left: float
    top: float
    width: float
    size_pt: float
    align: str = "center"


@dataclass(frozen=True)
class Stock:
    """Preprinted certificates: their size and the printer's offset, in millimetres."""

    width: float = 297
    height: float = 210
    shift_right: float = 0
    shift_down: float = 0


@dataclass(frozen=True)
class IssuingOffice:
    """The bodies that issue a province's papers, and the fixed text of those papers."""

    province_id: str
    province: str
    """In running text, such as ``tỉnh Bắc Kạn``."""
    place: str
    """The place of issue, printed before the date."""
    committee: Body
    standing: Body
    council: Body
    authority: str
    """The deciding authority, printed above the legal bases. Awards are the Chairman's own power.
    """
    chairman: str
    vice_chairman: str
    bases: tuple[Basis, ...]
    carried_out_by: tuple[str, ...]
    """Who has to carry out a decision, besides those it names."""
    copies_to: tuple[str, ...]
    """The default copy list of a decision."""
    listed_up_to: int
    """Up to this many recipients are listed in Article 1; more go into an annex."""
    flags: tuple[str, ...] = ()
    """Ids of the awards whose artefact is a flag, which is ordered and not printed."""
    overprint: Mapping[str, Spot] = field(default_factory=dict)
    """The position of each text on preprinted certificates, by the text's name."""
    stock: Stock = Stock()
    shifts: Mapping[str, PrintShift] = field(default_factory=dict)
    """Printer offsets set by the province, by award id. The key "" applies to all other awards."""

    def stock_of(self, award_id: str) -> Stock:
        """Return an award's preprinted stock, with the province's printer offset applied."""
        shift = self.shifts.get(award_id, self.shifts.get(""))
        if shift is None:
            return self.stock
        return replace(self.stock, shift_right=float(shift.right), shift_down=float(shift.down))

    def named_on(self, on: date) -> list[Basis]:
        """List the legal bases in force on a day."""
        return [basis for basis in self.bases if basis.holds(on)]

    def bases_on(self, on: date) -> list[str]:
        """List the texts of the legal bases in force on a day."""
        return [basis.text for basis in self.named_on(on)]

    def dated(self, on: date) -> str:
        """Format place and date. Days below 10 and months 1 and 2 get a leading zero."""
        return f"{self.place}, {format_official_date(on)}"

    def check(self, on: date) -> None:
        """Validate the details that every paper needs, wherever they were entered.

        Raises:
            SymbolFaulty: a body's symbol is invalid.
            PeriodReversed: a basis does not end after it begins.
            BasesMissing: no basis is in force on that day.
        """
        bodies = {"committee": self.committee, "standing": self.standing, "council": self.council}
        for name, body in bodies.items():
            if not SYMBOL.fullmatch(body.symbol) or not body.symbol.isupper():
                fault = SymbolFaulty(symbol=body.symbol)
                fault.concerns = (f"{name}_symbol",)
                raise fault
        for one in self.bases:
            if one.valid_to and one.valid_to <= one.valid_from:
                raise PeriodReversed(first=f"{one.valid_from}", last=f"{one.valid_to}")
        if not self.named_on(on):
            raise BasesMissing()

    @property
    def symbols(self) -> tuple[str, ...]:
        """The symbols of the office's number series, in order of use."""
        kinds = dict.fromkeys(one.abbreviation for one in DecisionKind)
        return (*(f"{one}-{self.committee.symbol}" for one in kinds), GOLDEN_BOOK)

    @property
    def said(self) -> OwnOffice:
        """The current values of the details that a province may override."""
        return OwnOffice(
            place_name=self.place,
            committee_name=self.committee.name,
            committee_lines=self.committee.lines,
            committee_symbol=self.committee.symbol,
            standing_name=self.standing.name,
            standing_lines=self.standing.lines,
            standing_parent=self.standing.parent,
            standing_symbol=self.standing.symbol,
            standing_head=self.standing.head,
            standing_head_name=self.standing.head_name,
            standing_address=self.standing.address,
            standing_division=self.standing.division,
            council_lines=self.council.lines,
            council_symbol=self.council.symbol,
            carried_out_by=self.carried_out_by,
            copies_to=self.copies_to,
        )

    def with_overrides(self, own: OwnOffice) -> "IssuingOffice":
        """Return the office with the province's overrides applied.

        If the standing body is renamed, the texts that mention it are updated too.
        """
        before = self.standing
        standing = _with(
            before.renamed(own.standing_name) if own.standing_name else before,
            lines=own.standing_lines,
            parent=own.standing_parent,
            symbol=own.standing_symbol,
            head=own.standing_head,
            head_name=own.standing_head_name,
            division=own.standing_division,
        )
        new_names = {f"{before.head} {before.name}": f"{standing.head} {standing.name}", before.name: standing.name}
        (address,) = _rename_lines((before.address,), new_names)
        committee = _with(
            self.committee, name=own.committee_name, lines=own.committee_lines, symbol=own.committee_symbol
        )
        bases = [one for one in self.bases if one.text not in own.left_out]
        bases += map(_own_basis, own.bases)
        return replace(
            self,
            place=own.place_name or self.place,
            committee=committee,
            standing=replace(standing, address=own.standing_address or address),
            council=_with(self.council, lines=own.council_lines, symbol=own.council_symbol),
            authority=f"CHỦ TỊCH {committee.name.upper()}" if own.committee_name else self.authority,
            carried_out_by=own.carried_out_by or _rename_lines(self.carried_out_by, new_names),
            copies_to=own.copies_to or _rename_lines(self.copies_to, new_names),
            bases=tuple(sorted(bases, key=_rank) if own.bases else bases),
        )

    def letterhead(
        self, body: Body, kind: str, *, on: date | None = None, symbol: str = "", **more: object
    ) -> Letterhead:
        """Build the letterhead of a paper issued by ``body``, dated ``on`` if that is known.

        ``kind`` is the paper's abbreviation, such as ``TTr``. A sheet that accompanies a decision
        has none, and so no number of its own.

        ``more`` may hold ``number``, ``open=True`` if number and date are filled in at issue, and a
        letter's ``subject``.
        """
        place = body.place or self.place
        return {
            "parent": list(body.parent),
            "body": list(body.lines),
            "symbol": symbol or (f"{kind}-{body.symbol}" if kind else ""),
            "place": place,
            "dated": f"{place}, {format_official_date(on)}" if on else "",
            **more,
        }


def head_of_body(name: str) -> str:
    """Return the title of a body's head, derived from the body's name."""
    posts = (post for kind, post in HEADS.items() if name.startswith(f"{kind} "))
    return next(posts, "Thủ trưởng")


def derive_office(province: Province, model: IssuingOffice) -> IssuingOffice:
    """Derive the office of a province that has no file: standard names, the rest from ``model``."""
    written = next((one for one in KINDS if province.name.lower().startswith(one)), "")
    kind, place = written or "tỉnh", province.name[len(written) :].strip()
    name = f"{kind} {place}"
    above = (f"UBND {name.upper()}",)
    body = province.standing_body_name.partition(" (")[0]  # drop the description in brackets
    standing = replace(
        model.standing.renamed(body),
        parent=above,
        division="",
        address=f"{body} {name} (cơ quan thường trực Hội đồng Thi đua - Khen thưởng {kind})",
    )
    names = {
        f"{model.standing.head} {model.standing.name}": f"{standing.head} {body}",
        model.standing.name: body,
        "Tỉnh ủy": KINDS[kind],
        " tỉnh": f" {kind}",
    }
    committee = f"Ủy ban nhân dân {name}"
    return replace(
        model,
        province_id=province.id,
        province=name,
        place=place,
        committee=replace(model.committee, name=committee, lines=(model.committee.lines[0], name.upper())),
        standing=standing,
        council=replace(model.council, name=f"Hội đồng Thi đua - Khen thưởng {name}", parent=above),
        authority=f"CHỦ TỊCH {committee.upper()}",
        carried_out_by=_rename_lines(model.carried_out_by, names),
        copies_to=_rename_lines(model.copies_to, names),
    )


def _with(body: Body, **overrides: object) -> Body:
    """Return the body with the non-empty overrides applied."""
    return replace(body, **{name: one for name, one in overrides.items() if one})  # type: ignore[arg-type]


def _rename_lines(lines: tuple[str, ...], names: Mapping[str, str]) -> tuple[str, ...]:
    """Replace names in the lines, except in the name of a central (“Trung ương”) body."""
    known = re.compile(f"({'|'.join(map(re.escape, names))})(?! Trung ương)")
    return tuple(known.sub(lambda found: names[found[1]], one) for one in lines)


def _own_basis(own: OwnBasis) -> Basis:
    """Normalize a basis entered by the province. It is confirmed if it has a source."""
    text = own.text.strip(" .,;").removeprefix(NAMED_BY)
    return Basis(**asdict(own) | {"text": NAMED_BY + text}, confirmed=bool(own.source))


def _rank(basis: Basis) -> int:
    title = basis.text.removeprefix(NAMED_BY)
    return next((rank for rank, kind in enumerate(RANKS) if title.startswith(kind)), len(RANKS))
