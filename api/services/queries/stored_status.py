"""The status of a case as the database has it, for when its workflow cannot be asked."""

from suyton.adapters.persistence.audit.log import build_receipt
from suyton.adapters.persistence.register_queries import RegisterQueries, StoredCase
from suyton.domain.decision.decision import Decision
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.round.procedure import RoundStage
from suyton.domain.signals import find_awaited_chain
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.state import Sitting
from workflows.messages import CaseStatus


def read_stored_status(records: RegisterQueries, case: StoredCase) -> CaseStatus:
    tasks, lies_with, decision = records.list_case_tasks(case.chain), "", ""
    if isinstance(case, Nomination):
        due_at, lies_with, decision = case.due_at, find_awaited_chain(case), case.decision_number or case.decision_id
    elif isinstance(case, Decision):
        due_at, decision = case.due_at, case.number or case.id
    elif isinstance(case, Sitting):
        due_at = {SittingStage.CONVENED: case.meets_at, SittingStage.VOTING: case.closes_at}.get(case.stage)
    else:
        due_at = {RoundStage.SCORING: case.scores_due_at, RoundStage.BALLOTING: case.ballot_closes_at}.get(case.stage)
    awaited = ", ".join(dict.fromkeys(f"{task.role} to {task.act}" for task in tasks))
    return CaseStatus(
        stage=case.stage,
        since=case.stage_since,
        due_at=None if case.is_closed else due_at,
        waits_for="" if case.is_closed else awaited or lies_with or "the votes",
        awaited=tasks,
        lies_with=lies_with,
        last_act=build_receipt(records.list_chain_entries(case.chain)[-1]),
        decision=decision,
    )
