"""The refusals that need a second case, and that the repository or an activity therefore makes."""

from suyton.domain import errors
from suyton.domain.decision import grant_references, hand_signed_annulment
from suyton.domain.decision.procedure import SIGNED_STAGES, DecisionAct
from suyton.domain.nomination.procedure import NominationAct
from suyton.domain.round import top_rank_awards
from suyton.domain.round.state import check_may_propose, is_undo_overtaken


def check_record(world, record):
    """Raise a DomainError if the product would refuse to store this act."""
    if record.noun == "nomination":
        _check_nomination_record(world, record)
    elif record.noun == "decision":
        _check_decision_record(world, record)


def _check_nomination_record(world, record):
    case = record.after
    round_ = world.cases.get(f"round:{case.round_id}")
    if record.row.act is NominationAct.PROPOSE and round_:
        check_may_propose(round_, case.unit_id)
    if record.row.act is NominationAct.CLOSE_HOLD and record.before.has_lost_lead and not case.has_lost_lead:
        _check_leads(world, case)
    if record.row.act is NominationAct.TAKE_BACK:
        if round_ and is_undo_overtaken(round_, record.before, case):
            raise errors.ActedOnSince()
        if case.is_closed and not record.before.decision_id:
            grant_references.check_undo_keeps_current_number(case, world.list_cases("decision"))


def _check_decision_record(world, record):
    decision = record.before
    nominations = [world.cases[f"nomination:{recipient.nomination_id}"] for recipient in decision.current_recipients]
    grant_id = decision.refers_to or decision.id
    changes = [
        change for change in world.list_cases("decision") if change.refers_to == grant_id and change.id != decision.id
    ]
    if record.row.act in {DecisionAct.REQUEST_ANNULMENT, DecisionAct.ANNUL_ENTRY}:
        hand_signed_annulment.check_entry_annullable(decision, nominations, changes)
    advances = record.changes_stage and record.after.stage in SIGNED_STAGES
    if decision.refers_to and (advances or record.row.act is DecisionAct.DRAFT):
        grant_references.check_awards_changeable(decision, changes, nominations)
    if not decision.refers_to and advances and not record.after.is_on_paper:
        for case in nominations:
            _check_leads(world, case)


def _check_leads(world, case):
    if case.round_id and top_rank_awards.lacks_required_lead(
        case, world.cases[f"round:{case.round_id}"], world.rulebook
    ):
        raise errors.NotLeading()
