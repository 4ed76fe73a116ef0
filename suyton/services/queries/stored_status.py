"""Reads a case's status from the database, for when its workflow cannot be queried."""

from suyton.adapters.persistence.audit.log import build_receipt
from suyton.adapters.persistence.case_queries import CaseQueries, StoredCase
from suyton.domain.case_messages import find_awaited_chain
from suyton.domain.decision.state import Decision
from suyton.domain.nomination.state import Nomination
from suyton.domain.round.procedure import RoundStage
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.state import Sitting
from workflows.messages import CaseStatus, build_status


def read_stored_status(queries: CaseQueries, case: StoredCase) -> CaseStatus:
    tasks = queries.list_case_tasks(case.chain)
    awaited_chain = find_awaited_chain(case) if isinstance(case, Nomination) else ""

    if isinstance(case, Nomination | Decision):
        due_at = case.due_at
    elif isinstance(case, Sitting):
        due_at = {SittingStage.CONVENED: case.attendance_due_at, SittingStage.VOTING: case.closes_at}.get(case.stage)
    else:
        due_at = {RoundStage.SCORING: case.scores_due_at, RoundStage.BALLOTING: case.ballot_closes_at}.get(case.stage)

    awaited_acts = ", ".join(dict.fromkeys(f"{task.role} to {task.act}" for task in tasks))
    last_receipt = build_receipt(queries.list_chain_entries(case.chain)[-1])
    return build_status(case, due_at, awaited_acts or awaited_chain or "the votes", tasks, last_receipt)
