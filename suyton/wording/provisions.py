"""Formatting of the provisions of rule packs."""

from collections.abc import Mapping

from suyton.domain.rules.pack_display import Stated
from suyton.wording.locale_formats import Language
from suyton.wording.wording import Wording

_ALLOWANCE_CLAUSES = (
    *("of_award", "rounding", "except_ground", "commendation"),
    *("bloc_ids", "unit_ids", "unit_kind", "other_units", "counted_from", "if_exceeded"),
)


def format_provision_value(wording: Wording, language: Language, code: str, params: Mapping[str, str]) -> str:
    clauses = [f"allowance_clause.{term}" for term in _ALLOWANCE_CLAUSES if term in params]
    keys = [f"provision.{code}", *(clauses if code.startswith("allowance") else ())]
    return "; ".join(wording.format_message(language, key, **params) for key in keys)


def format_provision(wording: Wording, language: Language, provision: Stated) -> str:
    value_text = format_provision_value(wording, language, provision.code, dict(provision.facts))
    paper_labels = ", ".join(wording.get_label(language, "paper", kind) for kind in provision.papers)
    name = provision.name_vi if language == "vi" else provision.name_en
    description = f"{name} ({value_text})" if name else value_text
    return (
        f"{description}; {wording.format_message(language, 'provision.papers', papers=paper_labels)}"
        if paper_labels
        else description
    )
