"""The hash that identifies the content of a rule pack."""

import json
from dataclasses import MISSING, Field, fields, is_dataclass

from suyton.adapters.rules.pack_parsing import Pack
from suyton.adapters.rules.provision import Provision
from suyton.adapters.rules.table_parsing import LAST_YEAR_UNTIL, UNCONFIRMED_CUT_OFF
from suyton.domain.hashing import hash_text
from suyton.domain.rules.award_rules import BaseWage
from suyton.domain.rules.pack_display import Origin

ALWAYS_HASHED_FIELDS = {
    "AwardName": {"id", "name_vi", "name_en", "citation", "phrase", "category"},
    "Condition": {*("id", "measure", "citation", "any_of", "years", "count", "at_least", "evidence")},
    "CutOff": {"month", "day", "years_later", "citation"},
    "Ground": {*("id", "name_vi", "name_en", "citation", "kinds", "subjects", "conditions", "evidence")},
    "Prize": {"subject", "multiple", "citation"},
    "Route": {"kind", "stations", "citation", "dossier"},
}
"""Any field added later is hashed only if it is not at its default, so that upgrades change no hash."""


UNHASHED_PATHS = {LAST_YEAR_UNTIL, "limit.issue_limit_working_days"}
"""Paths that only organize an office's work and do not affect how a case is judged."""


def hash_rule_pack(pack: Pack) -> str:
    return hash_text(serialize_pack(pack))


def serialize_pack(pack: Pack) -> str:
    """Serialize the rules that judge a case as canonical JSON, without notes or file names.

    The calendar is left out: new public holidays are announced every year, and a case carries the
    days off that it was opened with.
    """
    rules = {
        "pack": [pack.id, pack.valid_from, pack.choice_reason],
        "awards": pack.awards,
        "provisions": {
            path: (provision.value, provision.citation, provision.phrase)
            for path, provision in pack.provisions.items()
            if affects_case_judgement(path, provision)
        },
    }
    return json.dumps(rules, sort_keys=True, ensure_ascii=False, default=_to_json_value)


def affects_case_judgement(path: str, provision: Provision) -> bool:
    """Return whether a provision affects how a case is judged; an entered base wage applies by date instead."""
    is_entered_base_wage = isinstance(provision.value, BaseWage) and provision.origin is Origin.PAGE
    return path not in UNHASHED_PATHS and not is_entered_base_wage and f".{UNCONFIRMED_CUT_OFF}." not in path


def _to_json_value(value: object) -> object:
    if not is_dataclass(value):
        return str(value)
    always_hashed_names = ALWAYS_HASHED_FIELDS.get(type(value).__name__, set())
    return {
        field.name: getattr(value, field.name)
        for field in fields(value)
        if field.name in always_hashed_names or getattr(value, field.name) != _get_field_default(field)
    }


def _get_field_default(field: "Field[object]") -> object:
    if field.default_factory is not MISSING:
        return field.default_factory()
    return field.default
