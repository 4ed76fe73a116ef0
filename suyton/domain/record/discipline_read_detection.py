"""Recognise what reveals a disciplinary measure away from the record, so that its reader can be logged."""

import json
from collections.abc import Iterable

from suyton.domain.audit import UNMET_CONDITIONS_FACT, Entry
from suyton.domain.record.claim_facts import AFTER_DISCIPLINE
from suyton.domain.record.record import Answer, FactKind
from suyton.domain.rules.award_rules import Measure

_REVEALING_PREFIXES = (
    FactKind.DISCIPLINE,
    f"attestation:{AFTER_DISCIPLINE}",
    f"{Measure.NEVER_DISCIPLINED}.{Answer.NOT_ELIGIBLE}",
)


def codes_reveal_discipline(codes: Iterable[str]) -> bool:
    """Return whether a code of a fact, a failed condition or a remedy can only come from a measure."""
    return any(code.startswith(_REVEALING_PREFIXES) for code in codes)


def findings_reveal_discipline(findings_json: str) -> bool:
    return any(
        codes_reveal_discipline((finding["code"], *finding.get("would_change", ())))
        for finding in json.loads(findings_json)
    )


def entry_reveals_discipline(entry: Entry) -> bool:
    details = entry.facts
    return (
        details.get("fact_kind") == FactKind.DISCIPLINE
        or codes_reveal_discipline(details.get("open_questions", "").split(", "))
        or (UNMET_CONDITIONS_FACT in details and findings_reveal_discipline(details[UNMET_CONDITIONS_FACT]))
    )
