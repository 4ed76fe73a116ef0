"""The hash that tells one text of a pack from another."""

import json
from dataclasses import MISSING, Field, fields, is_dataclass
from hashlib import sha256

from suyton.domain.rules.edition import Origin
from suyton.domain.rules.terms import BaseWage
from suyton.rules.pack import Pack
from suyton.rules.provision import Provision
from suyton.rules.tables import LAST_YEAR_UNTIL

FROM_THE_BEGINNING = {
    "AwardName": {"id", "name_vi", "name_en", "citation", "phrase", "category"},
    "Condition": {
        *("id", "measure", "citation", "any_of", "years", "count", "at_least", "evidence"),
    },
    "CutOff": {"month", "day", "years_later", "citation"},
    "Ground": {
        *("id", "name_vi", "name_en", "citation", "kinds", "subjects", "conditions", "evidence"),
    },
    "Prize": {"subject", "multiple", "citation"},
    "Route": {"kind", "stations", "citation", "dossier"},
}
"""What was always hashed. A field that a term gets later is left out while it says what its
default says: otherwise a new version of the program would take every pack for a changed one."""


OF_THE_OFFICE = {LAST_YEAR_UNTIL, "limit.issue_limit_working_days"}
"""How an office works through its year, whatever its cases are judged by."""


def fingerprint(pack: Pack) -> str:
    """SHA-256 (hex) of :func:`text_of`."""
    return sum_of(text_of(pack))


def sum_of(text: str) -> str:
    """The same of a text that is at hand."""
    return sha256(text.encode()).hexdigest()


def text_of(pack: Pack) -> str:
    """What judges a case, whatever its layout, its notes or its folder.

    The calendar is not in it: new public holidays are announced every year, and a case carries
    the days off that it was opened with.
    """
    said = {
        "pack": [pack.id, pack.valid_from, pack.because],
        "awards": pack.awards,
        "provisions": {
            path: (found.value, found.citation, found.phrase)
            for path, found in pack.provisions.items()
            if judges(path, found)
        },
    }
    return json.dumps(said, sort_keys=True, ensure_ascii=False, default=_plain)


def judges(path: str, found: Provision) -> bool:
    """Whether cases are judged by it. A base wage that a province enters follows the day, whatever
    judged the case."""
    is_entered = isinstance(found.value, BaseWage) and found.origin is Origin.PAGE
    return path not in OF_THE_OFFICE and not is_entered


def _plain(value: object) -> object:
    if not is_dataclass(value):
        return str(value)
    always = FROM_THE_BEGINNING.get(type(value).__name__, set())
    return {
        one.name: getattr(value, one.name)
        for one in fields(value)
        if one.name in always or getattr(value, one.name) != _default(one)
    }


def _default(one: "Field[object]") -> object:
    if one.default_factory is not MISSING:
        return one.default_factory()
    return one.default
