"""Ties an attestation about a deed to that deed, so that it proves no other.

A deed is a named achievement, such as a rescue or a movement. It is known by its `achievement_id`, which every
nomination for it shares.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import TypeGuard

from suyton.domain.nomination.state import Nomination
from suyton.domain.record.fact_acts import RecordedFact
from suyton.domain.record.record import Attestation, Fact
from suyton.domain.rules.award_rules import Measure
from suyton.domain.rules.rulebook import Rulebook

DEED_ATTESTATIONS = frozenset(
    {
        "achievement_at_work",
        "contribution_recognised",
        "contribution_to_province",
        "household_contribution",
        "influence_in_province",
        "leads_movement",
        "movement_result",
        "national_movement_result",
        "old_law_standards",
        "political_task",
        "prize_in_region",
        "regional_prize",
        "sudden_achievement",
        "unit_achievement",
    }
)
"""What is attested of a deed. Anything else, such as `conduct`, is attested of the nominee for a whole year."""


@dataclass(frozen=True)
class DeedPass:
    """A pass of a case for a deed. It counts even if it was undone, since the deed may come back."""

    case: Nomination
    audit_facts: Mapping[str, str]
    position: int
    """Its place in the audit log."""
    rulebook: Rulebook | None
    """None if the case's rules are lost. The pass may then have used any attestation."""

    def has_proven(self, attestation: Attestation) -> bool:
        """Return whether the pass found a condition proven that this attestation would prove."""
        case = self.case
        if case.year != attestation.year or "verdict" not in self.audit_facts:
            return False
        if self.rulebook is None:
            return True

        open_questions = self.audit_facts.get("open_questions", "").split(", ")
        ground_id = self.audit_facts.get("verdict_ground", "")
        return any(
            condition.measure is Measure.ATTESTED
            and attestation.what in {condition.any_of[0], *condition.formerly}
            and f"attestation:{condition.any_of[0]}:{case.year}" not in open_questions
            for condition in self.rulebook.award(case.award_id).list_conditions(case.kind, ground_id)
        )


def lacks_deed(content: Fact) -> TypeGuard[Attestation]:
    """Return whether a fact is an attestation about a deed that does not say which."""
    return isinstance(content, Attestation) and content.what in DEED_ATTESTATIONS and not content.achievement_id


def with_deed_of(case: Nomination, content: Fact) -> Fact:
    """Name the case's deed in a fact that was stated for the case, if the fact is about a deed."""
    return _name_deed(content, case) if lacks_deed(content) else content


def _name_deed(attestation: Attestation, case: Nomination) -> Attestation:
    if not case.achievement_id:
        return attestation
    return replace(attestation, achievement_id=case.achievement_id, achievement_name=case.achievement_name)


def is_about_other_deed(case: Nomination, content: Fact) -> bool:
    return isinstance(content, Attestation) and not content.counts_for(case.achievement_id)


def assign_attestations_to_deeds(
    confirmed_facts: Iterable[RecordedFact], positions_by_fact_id: Mapping[str, int], passes: Sequence[DeedPass]
) -> list[Attestation]:
    """List a record's attestations; one that names no deed is listed once for each deed that has passed with it.

    Only a record of version 1.7.0 or earlier has several such deeds. ``positions_by_fact_id`` has the place of each
    fact's last confirmation in the audit log.
    """
    attestations_by_fact_id = {
        fact.id: replace(fact.content, evidence=fact.evidence)
        for fact in confirmed_facts
        if isinstance(fact.content, Attestation)
    }
    named_proofs = {
        (attestation.year, attestation.what, attestation.achievement_id)
        for attestation in attestations_by_fact_id.values()
        if attestation.holds and attestation.evidence
    }

    attestations = []
    for fact_id, attestation in attestations_by_fact_id.items():
        cases = []
        for deed_pass in passes if lacks_deed(attestation) and attestation.holds else ():
            was_confirmed = positions_by_fact_id.get(fact_id, 0) < deed_pass.position
            has_own_proof = (attestation.year, attestation.what, deed_pass.case.achievement_id) in named_proofs
            if was_confirmed and not has_own_proof and deed_pass.has_proven(attestation):
                cases.append(deed_pass.case)
        attestations += [_name_deed(attestation, case) for case in cases] or [attestation]
    return list(dict.fromkeys(attestations))
