"""The facts that a unit can declare with a proposal, and the verdict once they are confirmed."""

from collections.abc import Iterable, Sequence
from dataclasses import replace

from suyton.domain.documents import DocumentKind, DocumentReference
from suyton.domain.record.duplicate_facts import build_fact_key
from suyton.domain.record.eligibility import parse_needed_fact_code
from suyton.domain.record.fact_acts import FactStanding, RecordedFact, Subject, build_subject_record
from suyton.domain.record.record import Answer, Attestation, Fact, FactKind, SubjectRecord, Verdict, build_fact_code

SUPPORTING_FACT_KINDS = frozenset(FactKind) - {FactKind.DISCIPLINE, FactKind.HOLD}
"""The kinds of fact that can prove a condition."""

EVIDENCE_PAPER = "evidence"
"""The kind of a paper that was uploaded to prove declared facts."""

PLACEHOLDER_EVIDENCE = "supposed"
"""Stands for the evidence of a fact that is only assumed."""


def list_declarable_facts(verdict: Verdict) -> list[str]:
    """List the codes of the facts that would settle open conditions, such as ``rating:2023``.

    Initiatives of all scopes share the code ``initiative``.
    """
    codes = []
    for finding in verdict.findings:
        if finding.answer is Answer.CANNOT_TELL and finding.ground_id in {"", verdict.ground_id}:
            for code in finding.would_change:
                is_initiative = code.startswith(f"{FactKind.INITIATIVE}:")
                codes.append(FactKind.INITIATIVE.value if is_initiative else code)
    return [code for code in dict.fromkeys(codes) if parse_needed_fact_code(code)[0] in SUPPORTING_FACT_KINDS]


def list_unconfirmed_facts(facts: Iterable[RecordedFact]) -> list[RecordedFact]:
    """List the supporting facts that await the standing body's confirmation."""
    return [fact for fact in facts if fact.standing is FactStanding.DECLARED and fact.kind in SUPPORTING_FACT_KINDS]


def is_disputed(fact: RecordedFact, record_facts: Sequence[RecordedFact]) -> bool:
    """Return whether a fact denies a condition, or another declared or confirmed fact contradicts it."""
    if isinstance(fact.content, Attestation) and not fact.content.holds:
        return True
    code = build_fact_code(fact.content)
    contents = [
        other.content for other in record_facts if other.standing in {FactStanding.DECLARED, FactStanding.CONFIRMED}
    ]
    statements = {build_fact_key(content) for content in contents if code and build_fact_code(content) == code}
    return len(statements) > 1


def has_unconfirmed_obstacle(facts: Iterable[RecordedFact]) -> bool:
    """Return whether a disciplinary measure or an open matter awaits the standing body's confirmation."""
    return any(fact.standing is FactStanding.DECLARED and fact.kind not in SUPPORTING_FACT_KINDS for fact in facts)


def build_record_as_if_confirmed(subject: Subject, facts: Iterable[RecordedFact]) -> SubjectRecord:
    confirmed_facts = (replace(fact, standing=FactStanding.CONFIRMED) for fact in facts)
    return build_subject_record(subject, confirmed_facts, known_years=(), nomination_ids_by_initiative_id={})


def build_assumed_facts(subject: Subject, contents: Iterable[Fact]) -> list[RecordedFact]:
    """Build facts that are on no record, as if they had been declared with evidence."""
    return [
        RecordedFact(
            id=str(position),
            subject_id=subject.id,
            content=content,
            standing=FactStanding.DECLARED,
            declared_by="",
            evidence=PLACEHOLDER_EVIDENCE,
        )
        for position, content in enumerate(contents)
    ]


def choose_evidence(papers: Sequence[DocumentReference]) -> DocumentReference | None:
    """Choose the evidence for declared facts: the paper uploaded as evidence, else the achievement report, else any."""
    return min(
        papers,
        key=lambda paper: (paper.kind != EVIDENCE_PAPER, paper.kind != DocumentKind.ACHIEVEMENT_REPORT),
        default=None,
    )
