"""The reminders and overdue notices of a case. Its workflow knows when they are due, and the database to whom."""

from collections.abc import Iterable, Iterator
from datetime import datetime
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.cases.ballot_locks import format_ballot_chain_name
from suyton.adapters.persistence.cases.round_tasks import mark_ended_members
from suyton.adapters.persistence.queries.tasks import TASK_COLUMNS, build_task, match_tasks_in_force
from suyton.adapters.persistence.tables import STATE_ROWS
from suyton.adapters.persistence.tables.audit_log import TaskRow
from suyton.domain.alarms import Alarm
from suyton.domain.case_references import parse_chain
from suyton.domain.decision.notices import DecisionNotices
from suyton.domain.decision.state import Decision
from suyton.domain.nomination.notices import NominationNotices
from suyton.domain.nomination.state import Nomination
from suyton.domain.notices import Notice, Notices
from suyton.domain.roles_and_permissions import Role
from suyton.domain.round.notices import RoundNotices
from suyton.domain.round.state import BlocRound
from suyton.domain.sitting.notices import SittingNotices
from suyton.domain.sitting.state import Sitting
from suyton.domain.working_days import to_local_date


def list_alarm_notices(
    session: Session, chain: str, alarms: Iterable[Alarm], escalation_role: Role, at: datetime
) -> Iterator[Notice]:
    case_type, case_id = parse_chain(chain)
    table = STATE_ROWS[case_type]
    case = session.scalar(select(table.state).where(table.id == case_id))

    notices: Notices[Any]
    match case:
        case Nomination():
            notices = NominationNotices(case, at, escalation_role)
        case BlocRound():
            notices = RoundNotices(mark_ended_members(session, case, to_local_date(at)), at)
        case Sitting():
            notices = SittingNotices(case, at)
        case Decision():
            notices = DecisionNotices(case, at)
        case _:  # the database has lost the case
            return

    chains = [chain, format_ballot_chain_name(case.ballot_id)] if isinstance(case, BlocRound | Sitting) else [chain]
    query = select(TASK_COLUMNS).where(TaskRow.chain.in_(chains), match_tasks_in_force(at)).order_by(TaskRow.id)
    for alarm in alarms:
        tasks = [build_task(columns) for columns in session.scalars(query.where(TaskRow.due_at == alarm.due_at))]
        yield from notices.list_for_alarm(alarm, tasks)
