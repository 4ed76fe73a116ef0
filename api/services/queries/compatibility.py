"""Answers as an earlier release gave them, for the programs that depend on them."""

from api.services.queries.next_steps import NextStep
from suyton.adapters.persistence.case_queries import StoredCase
from suyton.domain.nomination.procedure import NominationAct
from suyton.domain.nomination.state import Nomination


def keep_steps_of_1_4(case: StoredCase, steps: list[NextStep]) -> list[NextStep]:
    """Leave out the optional acts of a round, sitting or decision, except a proposal, as version 1.4.0 did."""
    if isinstance(case, Nomination):
        return steps
    return [step for step in steps if step.role is not None or step.act == NominationAct.PROPOSE]
