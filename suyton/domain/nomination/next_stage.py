"""The stage to which an act leads where `PROCEDURE` does not fix it: along the route, or back after a return."""

from itertools import pairwise

from suyton.domain.nomination.procedure import (
    ENTRY_STAGE_BY_STATION,
    STAGES_BEFORE_ARRIVAL,
    STANDING_BODY_STAGES,
    NominationAct,
    NominationStage,
)
from suyton.domain.nomination.state import Nomination
from suyton.domain.rules.award_rules import Station

_STATIONS_LEFT_BY_ACT: dict[NominationAct, frozenset[Station]] = {
    NominationAct.REPORT: frozenset({Station.BLOC}),
    NominationAct.PASS_APPRAISAL: frozenset({Station.APPRAISAL}),
    NominationAct.RECOMMEND: frozenset({Station.STANDING_COMMITTEE, Station.COUNCIL}),
    NominationAct.CONCLUDE_OPINIONS: frozenset({Station.OPINIONS}),
}


def get_next_route_stage(nomination: Nomination, nomination_act: NominationAct) -> NominationStage:
    """Return the next stage for an act whose target depends on the route, not on ``PROCEDURE``."""
    if nomination_act is NominationAct.RESUBMIT and nomination.stage is NominationStage.REFUSED:
        return get_stage_after_reopening(nomination)
    if nomination_act is NominationAct.RESUBMIT:
        return nomination.returned_from or ENTRY_STAGE_BY_STATION[nomination.route[0]]
    if nomination_act is NominationAct.PROPOSE:
        return ENTRY_STAGE_BY_STATION[nomination.route[0]]
    if nomination_act is NominationAct.OPEN_HOLD and nomination.stage is NominationStage.IN_SIGNING:
        return NominationStage.AWAITING_DECISION  # struck from the draft by the workflow

    finished_stations = _STATIONS_LEFT_BY_ACT.get(nomination_act, frozenset())
    for station, next_station in pairwise(nomination.route):
        if station in finished_stations:
            return ENTRY_STAGE_BY_STATION[next_station]
    return nomination.stage


def get_stage_after_reopening(nomination: Nomination) -> NominationStage:
    """Return the stage at which an ended nomination resumes when it is reopened.

    A nomination that a decision awarded keeps its stage, because only another decision can change that.
    """
    route = nomination.route
    match nomination.stage:
        case NominationStage.NOT_ACCLAIMED:
            return NominationStage.AWAITING_FRESH_BALLOT
        case NominationStage.REFUSED:
            station = Station.APPRAISAL if Station.APPRAISAL in route else route[0]
            return nomination.returned_from or ENTRY_STAGE_BY_STATION[station]
        case NominationStage.NOT_RECOMMENDED:
            return NominationStage.AWAITING_COUNCIL
        case NominationStage.FORWARDED | NominationStage.CANCELLED:
            return NominationStage.AWAITING_DECISION
        case NominationStage.AWARDED if not nomination.decision_id:
            return NominationStage.AWAITING_UNIT_DECISION
    return nomination.stage


def find_stage_after_resubmission(nomination: Nomination, next_stage: NominationStage) -> NominationStage | None:
    """Return the case's `returned_from` at the next stage. A dossier that is past the appraisal resumes there."""
    stage = nomination.stage
    if next_stage is stage:
        return nomination.returned_from
    if next_stage is NominationStage.RETURNED:
        return NominationStage.IN_APPRAISAL if stage in STANDING_BODY_STAGES else stage
    return stage if next_stage is NominationStage.REFUSED and stage in STAGES_BEFORE_ARRIVAL else None
