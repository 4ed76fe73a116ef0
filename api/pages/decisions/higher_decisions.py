"""Decisions of a higher level on the nominations forwarded to it by a submission letter."""

from collections.abc import Mapping

from api.pages.base.bulk_acts import bulk_act_url
from api.pages.base.context import PageContext
from suyton.domain.decision.decision import Decision, DecisionKind, DecisionStage
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.requests import RecordHigherDecision, open_requests
from suyton.domain.request import name_of


def find_forwarded_nominations(ctx: PageContext, letter: Decision) -> Mapping[str, Nomination]:
    """Return the nominations in an issued submission letter by id; empty for other decisions."""
    if letter.kind is not DecisionKind.FORWARD or letter.stage is not DecisionStage.ISSUED:
        return {}
    return ctx.records.nominations_by_id(one.nomination_id for one in letter.standing)


def higher_answer_url(ctx: PageContext, letter: Decision) -> str:
    """Return the URL for recording the higher level's answer on all pending nominations.

    It is empty if there are none that the user may record it for.
    """
    awaiting = [
        one.id
        for one in find_forwarded_nominations(ctx, letter).values()
        if one.stage is NominationStage.FORWARDED
        and RecordHigherDecision in open_requests(one, ctx.acting_person, ctx.now)
    ]
    back = f"/decisions/{letter.id}/recipients"
    return bulk_act_url(name_of(RecordHigherDecision), back, awaiting) if awaiting else ""
