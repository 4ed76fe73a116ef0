"""The ways back that a case really has. After a withdrawal, they depend on what its bloc has done since."""

from datetime import datetime

from api.services.queries.open_awards import can_unit_still_propose
from suyton.adapters.persistence.case_queries import CaseQueries
from suyton.domain.authority import Actor
from suyton.domain.event import UNDO_ACT_BY_TAG
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationAct, NominationStage, list_audit_tags
from suyton.domain.nomination.requests import OnNomination, list_available_requests
from suyton.domain.round.bloc_round import has_gone_on_without


def list_offered_requests(
    queries: CaseQueries, case: Nomination, actor: Actor, at: datetime
) -> tuple[type[OnNomination], ...]:
    barred = _list_acts_barred_by_round(queries, case)
    return tuple(one for one in list_available_requests(case, actor, at) if one.act not in barred)


def find_undo_act(queries: CaseQueries, chain: str, tag: str) -> str:
    """Return the act that undoes a case's last act, which has this tag; empty if there is none."""
    if tag in list_audit_tags(NominationAct.WITHDRAW):
        case_id = chain.partition(":")[2]
        case = queries.find_current_nominations([case_id]).get(case_id)
        if not (case and case.last_act) or NominationAct.TAKE_BACK in _list_acts_barred_by_round(queries, case):
            return ""
    return UNDO_ACT_BY_TAG.get(tag, "")


def _list_acts_barred_by_round(queries: CaseQueries, case: Nomination) -> set[NominationAct]:
    if case.stage is not NominationStage.WITHDRAWN or not case.round_id:
        return set()
    round_ = queries.get_round(case.round_id)
    is_barred = {
        NominationAct.PROPOSE: not can_unit_still_propose(round_, case.unit_id, case.award_id),
        NominationAct.TAKE_BACK: has_gone_on_without(round_, case),
    }
    return {act for act in is_barred if is_barred[act]}
