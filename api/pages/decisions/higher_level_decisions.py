"""Decisions of a higher level on the nominations forwarded to it by a submission letter."""

from collections.abc import Mapping

from api.pages.base.bulk_acts import build_bulk_act_url
from api.pages.base.context import PageContext
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.decision.state import Decision, DecisionKind
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.requests import RecordHigherDecision
from suyton.domain.nomination.state import Nomination
from suyton.domain.request import get_request_name


def find_forwarded_nominations(ctx: PageContext, letter: Decision) -> Mapping[str, Nomination]:
    """Return the nominations in an issued submission letter by id; empty for other decisions."""
    if letter.kind is not DecisionKind.FORWARD or letter.stage is not DecisionStage.ISSUED:
        return {}
    return ctx.queries_as_of_day.find_nominations_by_id(
        recipient.nomination_id for recipient in letter.current_recipients
    )


def build_url_to_record_higher_award(ctx: PageContext, letter: Decision) -> str:
    """Build the URL of the bulk act that records the higher level's decision on the letter's nominations.

    Return "" if the user may record it for none of them.
    """
    awaiting_ids = [
        nomination.id
        for nomination in find_forwarded_nominations(ctx, letter).values()
        if nomination.stage is NominationStage.FORWARDED and ctx.can_do(nomination, RecordHigherDecision)
    ]
    return_url = f"/decisions/{letter.id}/recipients"
    return build_bulk_act_url(get_request_name(RecordHigherDecision), return_url, awaiting_ids) if awaiting_ids else ""
