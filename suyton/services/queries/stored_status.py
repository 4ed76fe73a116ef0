"""Reads a case's status from the database, for when its workflow cannot be queried."""

from suyton.adapters.persistence.audit.log import build_receipt
from suyton.adapters.persistence.case_queries import CaseQueries, StoredCase
from suyton.domain.case_messages import find_awaited_chain
from suyton.domain.nomination.state import Nomination
from workflows.messages import CaseStatus, build_status


def read_stored_status(queries: CaseQueries, case: StoredCase) -> CaseStatus:
    tasks = queries.list_case_tasks(case.chain)
    awaited_chain = find_awaited_chain(case) if isinstance(case, Nomination) else ""

    awaited_acts = ", ".join(dict.fromkeys(f"{task.role} to {task.act}" for task in tasks))
    last_receipt = build_receipt(queries.list_chain_entries(case.chain)[-1])
    return build_status(case, awaited_acts or awaited_chain or "the votes", tasks, last_receipt)
