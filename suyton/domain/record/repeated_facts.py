"""Compares the facts of a proposal with those that the nominee's record already has."""

from collections.abc import Collection, Hashable, Iterable
from dataclasses import replace

from suyton.domain.nomination.state import Nomination
from suyton.domain.record.deed_attestations import with_deed_of
from suyton.domain.record.fact_acts import FactStanding, RecordedFact
from suyton.domain.record.record import Attestation, Fact, Honour, Initiative, Rating, build_fact_code


def is_on_record(case: Nomination, content: Fact, record_facts: Iterable[RecordedFact]) -> bool:
    """Return whether a declared or confirmed fact already states what the case's proposal states."""
    return any(
        fact.standing in {FactStanding.DECLARED, FactStanding.CONFIRMED}
        and _build_statement(_read_for_case(case, fact)) == _build_statement(content)
        and (fact.evidence or not isinstance(content, Attestation))  # without evidence, it proves nothing
        for fact in record_facts
    )


def list_superseded_facts(
    case: Nomination, contents: Collection[Fact], record_facts: Iterable[RecordedFact], proposer_ids: Collection[str]
) -> list[RecordedFact]:
    """List the unconfirmed facts of earlier proposers for which the case's proposal states only other values."""
    topics = set(map(_build_topic, contents))
    statements = set(map(_build_statement, contents))

    superseded_facts = []
    for fact in record_facts:
        content = _read_for_case(case, fact)
        is_replaceable = fact.standing is FactStanding.DECLARED and fact.declared_by in proposer_ids
        if is_replaceable and _build_topic(content) in topics and _build_statement(content) not in statements:
            superseded_facts.append(fact)
    return superseded_facts


def _read_for_case(case: Nomination, fact: RecordedFact) -> Fact:
    """Take an attestation that names no deed for the case's own, until it is confirmed and another may have used it."""
    return with_deed_of(case, fact.content) if fact.standing is FactStanding.DECLARED else fact.content


def _build_statement(content: Fact) -> Fact:
    if isinstance(content, Attestation):
        return replace(content, evidence="", achievement_name="")
    if isinstance(content, Rating):
        return Rating(content.year, content.level)
    return content


def _build_topic(content: Fact) -> Hashable:
    """Build a key for what a fact is about, whatever its value."""
    match content:
        case Attestation():
            return build_fact_code(content), content.achievement_id
        case Initiative():
            return content.id
        case Honour():
            return content.award_id, content.year, content.kind, content.achievement_id
    return build_fact_code(content)
