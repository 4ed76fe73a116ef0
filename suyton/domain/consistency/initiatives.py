"""Check the cases that passed appraisal in version 1.2.0 on the strength of initiatives that were not reserved."""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from suyton.domain.consistency import repair_instructions
from suyton.domain.invariants import Invariant, Violation
from suyton.domain.nomination.appraisal import build_eligibility_check_input
from suyton.domain.nomination.state import Nomination
from suyton.domain.record.claim_facts import ClaimFacts
from suyton.domain.record.condition_measures import choose_initiatives
from suyton.domain.record.record import InitiativeUse, SubjectRecord
from suyton.domain.rules.rulebook import Rulebook


def verify_initiatives_suffice(
    record: SubjectRecord, passed_cases: Iterable[tuple[Nomination, str, Rulebook]]
) -> Iterator[Violation]:
    """Allocate a person's initiatives, in order, to their cases that passed appraisal; report each with too few.

    Each case comes with the id of the ground on which it passed, and with its rules.
    """
    for case, ground_id, rulebook in passed_cases:
        claim_facts = ClaimFacts(record, build_eligibility_check_input(case, None, case.stage_since), rulebook)
        free_initiative_ids = choose_initiatives(claim_facts, ground_id)
        claim_facts.used_initiative_ids = frozenset()  # choose again, as if no other award had used any
        needed_initiative_ids = choose_initiatives(claim_facts, ground_id)
        if len(free_initiative_ids) < len(needed_initiative_ids):
            detail = "it passed on an initiative that counts for another award too"
            yield Violation(Invariant.ONCE_ONLY, case.chain, detail, repair_instructions.REVIEW)

        uses = (InitiativeUse(initiative_id, case.id, case.award_id) for initiative_id in free_initiative_ids)
        record = replace(record, initiative_uses=(*(record.initiative_uses or ()), *uses))
