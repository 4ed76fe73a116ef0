"""The letterhead and the head's title on the papers that a unit or its nominee writes."""

import re
from dataclasses import replace

from suyton.domain.name_matching import split_commune_name
from suyton.domain.nomination.printed_recipient_line import is_division
from suyton.domain.nomination.state import Nomination
from suyton.domain.record.identity import strip_collective_words
from suyton.domain.rules.award_rules import NON_UNIT_SUBJECT_KINDS, SubjectKind, UnitKind
from suyton.domain.units.organisation import Unit
from suyton.papers.issuing_office import GENERAL_HEAD_TITLE, IssuingBody, IssuingOffice, derive_head_title

_NO_LETTERHEAD = IssuingBody(name="", lines=(), symbol="", head="Đại diện tập thể")
_PLACE_AFTER_NAME = re.compile(r", (xã(?! hội)|phường|đặc khu|thị trấn|thị xã|huyện|quận|thành phố|tỉnh) .*")


def build_unit_issuing_body(unit: Unit, office: IssuingOffice, parent_name: str = "") -> IssuingBody:
    """Build a unit's issuing body. For a commune, it is its People's Committee, with the commune as place of issue."""
    if commune := split_commune_name(unit.name):
        commune_kind, commune_name = commune
        full_name = f"{commune_kind.capitalize() if commune_name[0].isdigit() else commune_kind} {commune_name}"
        return IssuingBody(
            name=f"Ủy ban nhân dân {full_name}",
            lines=("ỦY BAN NHÂN DÂN", full_name.upper()),
            symbol="UBND",
            head="Chủ tịch",
            place=full_name if commune_name[0].isdigit() else commune_name,
            signs_for="Ủy ban nhân dân",
        )
    return IssuingBody(
        name=unit.name,
        lines=(unit.name.upper(),),
        symbol=abbreviate_unit_name(unit),
        head=derive_head_title(unit.name),
        parent=_list_parent_lines(unit, office, parent_name),
    )


def build_nominee_issuing_body(
    nomination: Nomination, unit: Unit, office: IssuingOffice, parent_name: str
) -> IssuingBody:
    """Build the body that heads a nominee's own report. ``unit`` keeps the nominee's record."""
    if not nomination.subject_name or nomination.is_other_unit_itself:
        return build_unit_issuing_body(unit, office, parent_name)

    name = _PLACE_AFTER_NAME.sub("", strip_collective_words(nomination.line.name))
    if nomination.subject_kind in NON_UNIT_SUBJECT_KINDS or is_division(name):
        return _NO_LETTERHEAD

    nominee_body = build_unit_issuing_body(Unit(nomination.subject_id, name), office)
    if nomination.subject_kind is SubjectKind.COLLECTIVE and nominee_body.head == GENERAL_HEAD_TITLE:
        return _NO_LETTERHEAD  # no known kind of body: a hamlet or a club has no head with a seal
    return replace(nominee_body, symbol="")  # the service does not know how this body numbers its papers


def _list_parent_lines(unit: Unit, office: IssuingOffice, parent_name: str) -> tuple[str, ...]:
    if commune := split_commune_name(parent_name):
        return (" ".join(("UBND", *commune)).upper(),)
    if parent_name:
        return (parent_name.upper(),)
    is_department = unit.kind is UnitKind.DEPARTMENT or unit.name.startswith("Sở ")
    return office.council.parent if is_department else ()


def abbreviate_unit_name(unit: Unit) -> str:
    """Abbreviate a unit's name: ``Sở GD&ĐT`` becomes ``SGDĐT``, and ``Ban Dân tộc`` becomes ``BDT``."""
    words = (unit.short_name or unit.name).replace("-", " ").split()
    return "".join(_abbreviate_word(word) for word in words if word != "và")


def _abbreviate_word(word: str) -> str:
    capitals = [letter for letter in word if letter.isupper()]
    return "".join(capitals) if len(capitals) > 1 else word[:1].upper()
