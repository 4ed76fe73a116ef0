"""The acts that pages offer on a nomination: those of `next_acts`, with a few deliberate differences."""

from api.pages.base.context import PageContext
from suyton.domain.nomination.requests import (
    REQUESTS,
    ConcludeOpinions,
    JustifyExcess,
    OnNomination,
    PassAppraisal,
    RecordUnitDecision,
)
from suyton.domain.nomination.state import Nomination

MAIN_REQUESTS = (PassAppraisal, ConcludeOpinions, RecordUnitDecision)
"""The acts that complete a stage."""


def list_offered_requests(
    ctx: PageContext, case: Nomination, *, needs_allowance_reason: bool
) -> list[type[OnNomination]]:
    """List the acts that get a form on the nomination's page, in display order."""
    possible_acts = ctx.list_possible_acts(case)
    offered_requests: list[type[OnNomination]] = []
    for request_class in REQUESTS:
        if request_class in MAIN_REQUESTS:
            # A stage's main form is shown even while its act is blocked: the refusal tells the user what to do first.
            if ctx.caller_steps.has_role_for(case, request_class.act):
                offered_requests.append(request_class)
        elif request_class.act not in possible_acts:
            continue
        elif request_class is JustifyExcess and needs_allowance_reason:
            # Whether the allowance is exceeded depends on other cases, which `is_called_for` cannot see.
            offered_requests.insert(0, request_class)
        elif request_class.is_called_for(case):
            # An act that would be accepted but serves no purpose is left out.
            offered_requests.append(request_class)
    return offered_requests
