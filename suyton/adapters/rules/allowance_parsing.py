"""Parses an allowance from a rule file, or from the ``term=value`` texts in which the rules page stores it."""

from collections.abc import Iterable, Mapping
from enum import StrEnum
from typing import Any

from suyton.adapters.rules.provision import Provision, read_citation
from suyton.adapters.rules.value_parsing import parse_enum
from suyton.adapters.toml_reader import DataFileFault, Section
from suyton.domain.errors import AllowanceInvalid
from suyton.domain.rules.allowance import (
    Allowance,
    AllowanceScope,
    IfExceeded,
    Milestone,
    RecipientGroup,
    Rounding,
    ShareBase,
    check_allowance,
)
from suyton.domain.rules.award_rules import CommendationKind, UnitKind
from suyton.domain.rules.pack_display import extract_award_id

_OPTIONAL_ENUM_TERMS: Mapping[str, type[StrEnum]] = {
    "recipients": RecipientGroup,
    "share_of": ShareBase,
    "rounding": Rounding,
    "counted_from": Milestone,
    "unit_kind": UnitKind,
    "commendation": CommendationKind,
}
_LIST_TERMS = ("unit_ids", "bloc_ids")
_ALLOWED_BY_TERM = {
    "name": "a table name of small letters, digits, - and _",
    "number": "either a whole number from 0, or a share",
    "share": "a share such as 10% or 1/3",
    "share_of": "with a share: bloc_members per bloc, movement_units or movement_people per movement, award_nominees",
    "of_award": "another award, with share_of award_nominees",
    "unit_ids": "one of unit_ids, unit_kind and other_units, with per unit",
    "bloc_ids": "a list of blocs, with per bloc",
    "counted_from": "recommendation, with per sitting",
}


def parse_allowance(section: Section, allowance_id: str) -> Allowance:
    optional_terms: dict[str, Any] = {
        name: parse_enum(section, name, enum_type)
        for name, enum_type in _OPTIONAL_ENUM_TERMS.items()
        if section.has_key(name)
    }
    optional_terms |= {name: section.get_text(name, "") for name in ("share", "of_award", "except_ground")}
    optional_terms |= {name: section.get_texts(name) for name in _LIST_TERMS if section.has_key(name)}

    number = section.get_raw_value("number", _ALLOWED_BY_TERM["number"]) if section.has_key("number") else None
    if number is not None and type(number) is not int:
        section.raise_invalid_key("number", f"is {number!r}", _ALLOWED_BY_TERM["number"])

    allowance = Allowance(
        id=allowance_id,
        award_id=extract_award_id(section.path),
        source=read_citation(section).source,
        per=parse_enum(section, "per", AllowanceScope),
        if_exceeded=parse_enum(section, "if_exceeded", IfExceeded),
        number=number,
        other_units=section.has_key("other_units") and section.get_bool("other_units"),
        **optional_terms,
    )

    try:
        check_allowance(allowance)
    except AllowanceInvalid as error:
        term = error.facts["term"]
        section.raise_invalid_key(term, "is missing, or does not fit the other keys", _ALLOWED_BY_TERM[term])
    return allowance


def build_allowance_table(texts: Iterable[str]) -> dict[str, Any]:
    """Convert ``term=value`` texts to the table of a rule file; raise ValueError."""
    table: dict[str, Any] = dict(text.split("=", 1) for text in texts)
    if "number" in table:
        table["number"] = int(table["number"])
    table |= {name: list(dict.fromkeys(table[name].split(", "))) for name in _LIST_TERMS if name in table}
    if "other_units" in table:
        table["other_units"] = ("False", "True").index(table["other_units"]) == 1
    return table


def check_allowance_references(provisions: Mapping[str, Provision], known_paths: Iterable[str]) -> None:
    """Raise DataFileFault if an allowance names an award or ground that has no provision among ``known_paths``."""
    paths = set(known_paths)
    for path, provision in provisions.items():
        if isinstance(allowance := provision.value, Allowance):
            if allowance.of_award and f"award.{allowance.of_award}.decided_by" not in paths:
                raise DataFileFault(provision.file, f"{path}.of_award", f"is {allowance.of_award!r}", "a known award")
            if allowance.except_ground and f"award.{allowance.award_id}.ground.{allowance.except_ground}" not in paths:
                problem = f"is {allowance.except_ground!r}"
                raise DataFileFault(provision.file, f"{path}.except_ground", problem, "a ground of the award")
