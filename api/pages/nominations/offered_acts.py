"""The acts that pages offer on a nomination: those of `next_acts`, with a few deliberate differences."""

from api.pages.base.context import PageContext
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.requests import (
    REQUESTS,
    ConcludeOpinions,
    JustifyExcess,
    OnNomination,
    PassAppraisal,
    RecordUnitDecision,
)

MAIN_REQUESTS = (PassAppraisal, ConcludeOpinions, RecordUnitDecision)
"""The acts that complete a stage."""


def list_offered_requests(
    ctx: PageContext, case: Nomination, *, needs_allowance_reason: bool
) -> list[type[OnNomination]]:
    """List the acts that get a form on the nomination's page, in display order."""
    possible_acts = ctx.list_possible_acts(case)
    offered_kinds: list[type[OnNomination]] = []
    for kind in REQUESTS:
        if kind in MAIN_REQUESTS:
            # A stage's main form stays while something else must be done first, because its refusal says what.
            if ctx.caller_steps.has_role_for(case, kind.act):
                offered_kinds.append(kind)
        elif kind.act not in possible_acts:
            continue
        elif kind is JustifyExcess and needs_allowance_reason:
            # The need for a first reason depends on other cases, which `is_called_for` cannot see.
            offered_kinds.insert(0, kind)
        elif kind.is_called_for(case):
            # An act that would be accepted but serves no purpose is left out.
            offered_kinds.append(kind)
    return offered_kinds
