"""What a higher level has decided on a letter that asked it for awards."""

from collections.abc import Mapping

from api.pages.desk import Desk
from api.pages.many_acts import many_address
from suyton.domain.decision.decision import Decision, DecisionKind, DecisionStage
from suyton.domain.nomination.nomination import Nomination, NominationStage
from suyton.domain.nomination.requests import RecordHigherDecision, open_requests
from suyton.domain.request import name_of


def asked_above(desk: Desk, letter: Decision) -> Mapping[str, Nomination]:
    """The nominations that an issued letter asks a higher level for, by id; none of any other."""
    if letter.kind is not DecisionKind.FORWARD or letter.stage is not DecisionStage.ISSUED:
        return {}
    return desk.records.nominations_by_id(one.nomination_id for one in letter.standing)


def way_to_answer(desk: Desk, letter: Decision) -> str:
    """Where this person records the answer for all who still await one; empty where they may not."""
    awaiting = [
        one.id
        for one in asked_above(desk, letter).values()
        if one.stage is NominationStage.FORWARDED
        and RecordHigherDecision in open_requests(one, desk.acting_person, desk.now)
    ]
    back = f"/decisions/{letter.id}/recipients"
    return many_address(name_of(RecordHigherDecision), back, awaiting) if awaiting else ""
