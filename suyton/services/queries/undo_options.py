"""The ways back that a case really has. After a withdrawal, they depend on what its bloc has done since."""

from functools import partial

from suyton.adapters.persistence.case_queries import CaseQueries
from suyton.adapters.persistence.paging import iterate_all_items
from suyton.adapters.persistence.queries.nomination_filters import NominationFilter
from suyton.domain.ballot.ballot import BallotStage
from suyton.domain.case_references import parse_chain
from suyton.domain.decision.procedure import SIGNED_STAGES
from suyton.domain.event import UNDO_ACT_BY_TAG
from suyton.domain.nomination.procedure import NominationAct, NominationStage, list_audit_tags
from suyton.domain.nomination.state import Nomination
from suyton.domain.round.ballot import has_last_act_excluded_nominations
from suyton.domain.round.procedure import RoundAct
from suyton.domain.round.state import BlocRound, has_gone_on_without
from suyton.domain.sitting.procedure import SittingAct, SittingStage
from suyton.domain.sitting.state import Sitting
from suyton.services.queries.proposable_awards import can_unit_still_propose


def find_undo_act(queries: CaseQueries, chain: str, tag: str) -> str:
    """Return the act that undoes a case's last act, which has this tag; empty if there is none."""
    case_type, case_id = parse_chain(chain)
    if tag in list_audit_tags(NominationAct.WITHDRAW):
        case = queries.find_nominations_by_id([case_id]).get(case_id)
        if not (case and case.last_act) or NominationAct.TAKE_BACK in list_acts_barred_by_round(queries, case):
            return ""

    if tag in UNDO_ACT_BY_TAG and case_type in {"round", "sitting"}:
        round_or_sitting = queries.get_round(case_id) if case_type == "round" else queries.get_sitting(case_id)
        # The last vote or opinion starts the count automatically, and after the count the act cannot be undone.
        is_counted = isinstance(round_or_sitting, Sitting) and round_or_sitting.stage not in {
            SittingStage.CONVENED,
            SittingStage.VOTING,
        }
        if is_counted or has_ballot_opening_been_used(queries, round_or_sitting):
            return ""
    return UNDO_ACT_BY_TAG.get(tag, "")


def list_acts_barred_by_round(queries: CaseQueries, case: Nomination) -> set[NominationAct]:
    if case.stage is not NominationStage.WITHDRAWN or not case.round_id:
        return set()
    round_ = queries.get_round(case.round_id)
    is_barred_by_act = {
        NominationAct.PROPOSE: not can_unit_still_propose(round_, case.unit_id, case.award_id),
        NominationAct.TAKE_BACK: has_gone_on_without(round_, case),
    }
    return {act for act in is_barred_by_act if is_barred_by_act[act]}


def list_acts_barred_by_decision(queries: CaseQueries, case: Nomination) -> set[NominationAct]:
    """List the acts that would take a nomination out of a decision that is already signed."""
    if case.stage is not NominationStage.IN_SIGNING:
        return set()
    draft_id = case.decision_id or queries.get_nomination(case.id).decision_id  # a unit's copy hides it
    is_signed = bool(draft_id) and queries.get_decision(draft_id).stage in SIGNED_STAGES
    return {NominationAct.WITHDRAW, NominationAct.OPEN_HOLD} if is_signed else set()


_ACTS_OPENING_A_BALLOT = frozenset(
    {RoundAct.OPEN_BALLOT, RoundAct.HOLD_SECOND_BALLOT, SittingAct.RECORD_PRESENCE, SittingAct.OPEN_ITEM}
)


def has_ballot_opening_been_used(queries: CaseQueries, case: BlocRound | Sitting) -> bool:
    """Return whether the case's last act opened a ballot, and is final: somebody has voted, or it ended a nomination."""
    has_opened_ballot = case.last_act is not None and case.last_act.act in _ACTS_OPENING_A_BALLOT
    if has_opened_ballot and isinstance(case, BlocRound):
        nominations = iterate_all_items(partial(queries.list_nominations, NominationFilter(round_id=case.id)))
        if has_last_act_excluded_nominations(case, tuple(nominations)):
            return True
    ballots = queries.list_ballot_views(case.chain) if has_opened_ballot else ()
    return any(ballot.stage is BallotStage.OPEN and ballot.turnout.cast for ballot in ballots)
