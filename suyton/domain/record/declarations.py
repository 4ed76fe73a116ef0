"""The facts that a unit can declare with a proposal, and the verdict once they are confirmed."""

from collections.abc import Iterable
from dataclasses import replace

from suyton.domain.record.eligibility import parse_needed_fact_code
from suyton.domain.record.fact_acts import FactStanding, RecordedFact, Subject, build_subject_record
from suyton.domain.record.record import Answer, FactKind, SubjectRecord, Verdict

SUPPORTING_FACT_KINDS = frozenset(FactKind) - {FactKind.DISCIPLINE, FactKind.HOLD}
"""The kinds of fact that can prove a condition."""


def list_declarable_facts(verdict: Verdict) -> list[str]:
    """List the codes of the facts that would settle open conditions, such as ``rating:2023``.

    Initiatives of all scopes share the code ``initiative``.
    """
    codes = (
        FactKind.INITIATIVE.value if code.startswith(f"{FactKind.INITIATIVE}:") else code
        for finding in verdict.findings
        if finding.answer is Answer.CANNOT_TELL and finding.ground_id in {"", verdict.ground_id}
        for code in finding.would_change
    )
    return [code for code in dict.fromkeys(codes) if parse_needed_fact_code(code)[0] in SUPPORTING_FACT_KINDS]


def list_unconfirmed_facts(facts: Iterable[RecordedFact]) -> list[RecordedFact]:
    """List the supporting facts that await the standing body's confirmation."""
    return [one for one in facts if one.standing is FactStanding.DECLARED and one.kind in SUPPORTING_FACT_KINDS]


def build_record_as_if_confirmed(subject: Subject, facts: Iterable[RecordedFact]) -> SubjectRecord:
    return build_subject_record(subject, (replace(one, standing=FactStanding.CONFIRMED) for one in facts), (), {})
