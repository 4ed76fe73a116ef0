"""The offices of a province as they stand at the head and the foot of its papers.

Data, found by :mod:`suyton.documents.offices`: what the province says itself, over its file.
Layout of these parts: Decree 30/2020/NĐ-CP Annex I.
"""

import re
from collections.abc import Mapping
from dataclasses import asdict, dataclass, field, replace
from datetime import date

from suyton.domain.calendar import day_in_words
from suyton.domain.decision.decision import GOLDEN_BOOK, DecisionKind
from suyton.domain.errors import BasesMissing, PeriodReversed, SymbolFaulty
from suyton.domain.units.organisation import Province
from suyton.domain.units.own_papers import OwnBasis, OwnOffice, PrintShift

KINDS = {"tỉnh": "Tỉnh ủy", "thành phố": "Thành ủy"}
"""What a province may be, each with its Party committee."""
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
"""Who leads a body, by how its name begins."""
RANKS = ("Luật", "Nghị định", "Thông tư")
"""Papers name the higher text first; whatever is none of these comes last."""

NAMED_BY = "Căn cứ "

SYMBOL = re.compile(r"[\w&.-]+")

Letterhead = dict[str, object]


@dataclass(frozen=True)
class Body:
    """One body that issues papers."""

    name: str
    """In running text, such as ``Sở Nội vụ``."""
    lines: tuple[str, ...]
    """Its name in capitals, as the head of a paper breaks it."""
    symbol: str
    """After the kind of paper, such as ``SNV`` in ``TTr-SNV``."""
    head: str
    """The post of whoever leads it, such as ``Giám đốc``."""
    head_name: str = ""
    """Who leads it; empty: the name is written in by hand."""
    parent: tuple[str, ...] = ()
    """The body above it in capitals; the Committee has none."""
    address: str = ""
    place: str = ""
    """Where it issues papers; empty: where its province does."""
    division: str = ""
    """Which of its divisions drafts papers on awards, such as ``TĐKT``; empty: it is not known."""

    @property
    def kept_by(self) -> str:
        """Say who keeps the original: the records clerk, and the division that drafted it (Decree
        30/2020/NĐ-CP Annex I, II.9)."""
        return ", ".join(filter(None, ("Lưu: VT", self.division)))

    @property
    def led_by(self) -> str:
        """Name the body's leader, in running text: ``Giám đốc Sở Y tế``, ``Chánh Thanh tra
        tỉnh``."""
        said_twice = next((kind for kind in HEADS if self.head.endswith(f" {kind}")), "")
        return f"{self.head.removesuffix(said_twice).strip()} {self.name}"

    def renamed(self, name: str) -> "Body":
        """Return the body under another name, from which its lines, symbol and head follow."""
        first_letters = "".join(word[0] for word in name.split() if word[0].isalpha())
        return replace(
            self,
            name=name,
            lines=(name.upper(),),
            symbol=first_letters.upper(),
            head=head_of_body(name),
        )


@dataclass(frozen=True)
class Basis:
    """A law or decree that a decision rests on, while it is in force."""

    text: str
    """From ``Căn cứ`` on, without a stop at the end."""
    valid_from: date
    valid_to: date | None = None
    """The first day on which it is no longer named."""
    source: str = ""
    """Where its title and its days were read."""
    confirmed: bool = False
    """Whether they were; an office that names bases of its own answers for them itself."""

    def holds(self, on: date) -> bool:
        return self.valid_from <= on and self.is_needed(on)

    def is_needed(self, on: date) -> bool:
        """Whether papers of that day or a later one name it."""
        return self.valid_to is None or on < self.valid_to


@dataclass(frozen=True)
class Spot:
    """Where one text stands on a printed certificate: millimetres from the left and top edge."""

    left: float
    top: float
    width: float
    size_pt: float
    align: str = "center"


@dataclass(frozen=True)
class Stock:
    """Certificates that are printed already: their size, and how far the printer is off, in mm."""

    width: float = 297
    height: float = 210
    shift_right: float = 0
    shift_down: float = 0


@dataclass(frozen=True)
class IssuingOffice:
    """Who issues the papers of one province, and what these always say."""

    province_id: str
    province: str
    """In running text, such as ``tỉnh Bắc Kạn``."""
    place: str
    """Where papers are issued: the first word of their date."""
    committee: Body
    standing: Body
    council: Body
    authority: str
    """Who decides, as it stands above the bases: awards are the Chairman's own power."""
    chairman: str
    vice_chairman: str
    bases: tuple[Basis, ...]
    carried_out_by: tuple[str, ...]
    """Who has to carry out a decision, besides those it names."""
    copies_to: tuple[str, ...]
    """Who gets a copy of a decision, unless it says otherwise."""
    listed_up_to: int
    """As many recipients stand in Article 1 itself; more of them fill an annex."""
    flags: tuple[str, ...] = ()
    """Ids of the awards whose artefact is a flag, which is ordered and not printed."""
    overprint: Mapping[str, Spot] = field(default_factory=dict)
    """Where each text goes on certificates that are printed already, by the text's name."""
    stock: Stock = Stock()
    shifts: Mapping[str, PrintShift] = field(default_factory=dict)
    """How far the printer is off by what the province says itself, by award; "" for all others."""

    def stock_of(self, award_id: str) -> Stock:
        """Return the printed certificates of an award, with how far the printer is off on them."""
        shift = self.shifts.get(award_id, self.shifts.get(""))
        if shift is None:
            return self.stock
        return replace(self.stock, shift_right=float(shift.right), shift_down=float(shift.down))

    def named_on(self, on: date) -> list[Basis]:
        """List the bases on which a decision of that day rests."""
        return [basis for basis in self.bases if basis.holds(on)]

    def bases_on(self, on: date) -> list[str]:
        """List the bases on which a decision of that day rests, in the words of the paper."""
        return [basis.text for basis in self.named_on(on)]

    def dated(self, on: date) -> str:
        """Place and date as a paper bears them; days below 10 and months 1 and 2 take a zero."""
        return f"{self.place}, {day_in_words(on)}"

    def check(self, on: date) -> None:
        """Check that the office has what no paper may lack, wherever it was entered.

        Raises:
            SymbolFaulty: a symbol is none. PeriodReversed: a basis ends before it begins.
            BasesMissing: a decision of that day would rest on nothing.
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
        """What its series of numbers are known by, in the order of their use."""
        kinds = dict.fromkeys(one.abbreviation for one in DecisionKind)
        return (*(f"{one}-{self.committee.symbol}" for one in kinds), GOLDEN_BOOK)

    @property
    def said(self) -> OwnOffice:
        """Return what a province may say otherwise of its office, as it stands now."""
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

    def saying(self, own: OwnOffice) -> "IssuingOffice":
        """Return the office with what the province says itself. Whatever names the standing body
        follows its name."""
        was = self.standing
        standing = _with(
            was.renamed(own.standing_name) if own.standing_name else was,
            lines=own.standing_lines,
            parent=own.standing_parent,
            symbol=own.standing_symbol,
            head=own.standing_head,
            head_name=own.standing_head_name,
            division=own.standing_division,
        )
        now = {
            f"{was.head} {was.name}": f"{standing.head} {standing.name}",
            was.name: standing.name,
        }
        (address,) = _rename_lines((was.address,), now)
        committee = _with(
            self.committee,
            name=own.committee_name,
            lines=own.committee_lines,
            symbol=own.committee_symbol,
        )
        bases = [one for one in self.bases if one.text not in own.left_out]
        bases += map(_own_basis, own.bases)
        return replace(
            self,
            place=own.place_name or self.place,
            committee=committee,
            standing=replace(standing, address=own.standing_address or address),
            council=_with(self.council, lines=own.council_lines, symbol=own.council_symbol),
            authority=f"CHỦ TỊCH {committee.name.upper()}"
            if own.committee_name
            else self.authority,
            carried_out_by=own.carried_out_by or _rename_lines(self.carried_out_by, now),
            copies_to=own.copies_to or _rename_lines(self.copies_to, now),
            bases=tuple(sorted(bases, key=_rank) if own.bases else bases),
        )

    def letterhead(
        self, body: Body, kind: str, *, on: date | None = None, symbol: str = "", **more: object
    ) -> Letterhead:
        """The head of a paper by ``body``; ``kind`` is its abbreviation, such as ``TTr``. A sheet that
        goes with a decision has none, and so no number of its own. ``on`` is its day where it is known.

        ``more`` may be ``number``, or ``open=True`` where number and day are filled in at issue, and
        ``subject`` for a letter.
        """
        place = body.place or self.place
        return {
            "parent": list(body.parent),
            "body": list(body.lines),
            "symbol": symbol or (f"{kind}-{body.symbol}" if kind else ""),
            "place": place,
            "dated": f"{place}, {day_in_words(on)}" if on else "",
            **more,
        }


def head_of_body(name: str) -> str:
    """The post of whoever leads the body of this name."""
    posts = (post for kind, post in HEADS.items() if name.startswith(f"{kind} "))
    return next(posts, "Thủ trưởng")


def named_after(province: Province, model: IssuingOffice) -> IssuingOffice:
    """The office of a province that keeps no file of its own: its bodies are named as they always are,
    and all else is like ``model``."""
    written = next((one for one in KINDS if province.name.lower().startswith(one)), "")
    kind, place = written or "tỉnh", province.name[len(written) :].strip()
    name = f"{kind} {place}"
    above = (f"UBND {name.upper()}",)
    body = province.standing_body_name.partition(" (")[0]  # what it does stands in brackets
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
        committee=replace(
            model.committee, name=committee, lines=(model.committee.lines[0], name.upper())
        ),
        standing=standing,
        council=replace(model.council, name=f"Hội đồng Thi đua - Khen thưởng {name}", parent=above),
        authority=f"CHỦ TỊCH {committee.upper()}",
        carried_out_by=_rename_lines(model.carried_out_by, names),
        copies_to=_rename_lines(model.copies_to, names),
    )


def _with(body: Body, **said: object) -> Body:
    """Return the body with whatever is said otherwise. What is empty stays as it is."""
    return replace(body, **{name: one for name, one in said.items() if one})  # type: ignore[arg-type]


def _rename_lines(lines: tuple[str, ...], names: Mapping[str, str]) -> tuple[str, ...]:
    """Lines with other names in them; a ministry's body may be called like the province's."""
    known = re.compile(f"({'|'.join(map(re.escape, names))})(?! Trung ương)")
    return tuple(known.sub(lambda found: names[found[1]], one) for one in lines)


def _own_basis(own: OwnBasis) -> Basis:
    """As papers name it, however it was copied from one; who says where it was read has read it."""
    text = own.text.strip(" .,;").removeprefix(NAMED_BY)
    return Basis(**asdict(own) | {"text": NAMED_BY + text}, confirmed=bool(own.source))


def _rank(basis: Basis) -> int:
    of = basis.text.removeprefix(NAMED_BY)
    return next((place for place, kind in enumerate(RANKS) if of.startswith(kind)), len(RANKS))
