"""Check a nomination against its lists, tasks and notices."""

from collections.abc import Collection, Iterator
from dataclasses import dataclass
from datetime import date, datetime

from suyton.domain.authority import Role
from suyton.domain.calendar import HANOI
from suyton.domain.consistency import remedies
from suyton.domain.invariants import Invariant, Violation
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import PROCEDURE, NominationStage
from suyton.domain.nomination.tasks import list_open_tasks
from suyton.domain.task import Task

_S = NominationStage


@dataclass(frozen=True)
class SentNotice:
    """The parts of a notification that the consistency checks read."""

    code: str
    at: datetime
    number: str


def find_decision_date(case: Nomination) -> date | None:
    return case.decided_at.astimezone(HANOI).date() if case.decided_at else None


def find_awaited_chain_id(case: Nomination) -> str:
    """Return the audit chain of the round, sitting or decision that a case waits for."""
    match case.stage:
        case _S.IN_BLOC | _S.IN_BALLOT | _S.ACCLAIMED:
            return f"round:{case.round_id}"
        case _S.IN_COUNCIL:
            return f"sitting:{case.sitting_id}"
        case _S.IN_SIGNING:
            return f"decision:{case.decision_id}"
    return ""


def verify_awaited_case_lists_it(case: Nomination, *, is_listed: bool) -> Iterator[Violation]:
    """Check that the round, sitting or decision that a case waits for still lists it."""
    if find_awaited_chain_id(case) and not is_listed:
        detail = f"it is {case.stage} and waits for {find_awaited_chain_id(case)}, which is done with it"
        yield Violation(Invariant.NO_DEAD_END, case.chain, detail, remedies.RESEND, find_awaited_chain_id(case))


def verify_nomination_tasks(case: Nomination, stored: Collection[Task]) -> Iterator[Violation]:
    """Check that the stored tasks match those derived from the case, and that each can be done."""
    tasks = list_open_tasks(case)
    yield from verify_stored_tasks(case.chain, tasks, stored)
    if not (case.is_closed or tasks or find_awaited_chain_id(case)):
        detail = f"it is {case.stage} and awaits nobody"
        yield Violation(Invariant.NO_DEAD_END, case.chain, detail, remedies.REVIEW)
    for task in tasks:
        if not _can_task_be_done(case, task):
            detail = f"{task.role} cannot do the task {task.act} while it is {case.stage}"
            yield Violation(Invariant.NO_DEAD_END, case.chain, detail, remedies.REVIEW)


def verify_stored_tasks(chain: str, expected_tasks: Collection[Task], stored: Collection[Task]) -> Iterator[Violation]:
    expected, found = (
        {(one.act, one.role, one.scope_id, one.account_id) for one in some} for some in (expected_tasks, stored)
    )
    if differing := sorted({act for act, *_ in expected ^ found}):
        detail = f"its task list is wrong about {', '.join(differing)}"
        yield Violation(Invariant.NO_DEAD_END, chain, detail, remedies.REPAIR_DATA)


def _can_task_be_done(case: Nomination, task: Task) -> bool:
    """Return whether the task's role, or the workflow through another case, can do its act at this stage."""
    return case.destroyed_at is None and any(
        row.act == task.act and case.stage in row.at and {task.role, Role.PROCESS} & {*row.roles}
        for row in PROCEDURE.transitions
    )


def verify_outcome_notified(case: Nomination, notices: Collection[SentNotice]) -> Iterator[Violation]:
    """Check that the unit was notified of the outcome, and of its decision's current number."""
    if not case.is_closed or case.destroyed_at:  # its notices are destroyed with a dossier
        return
    since = [notice for notice in notices if notice.at >= case.stage_since]
    if not any(notice.code == f"nomination_{case.stage}" for notice in since):
        detail = f"its unit was not notified that it is {case.stage}"
    elif not any(notice.number == case.decision_number for notice in since):
        detail = f"its unit was not notified of the number {case.decision_number}"
    else:
        return
    yield Violation(Invariant.OUTCOME_ANNOUNCED, case.chain, detail, remedies.REPAIR_DATA)


def verify_award_not_dated_too_early(case: Nomination) -> Iterator[Violation]:
    """Check that a decision predates neither the achievement nor, if entered by hand, the case's year."""
    day = find_decision_date(case)
    is_typed = case.stage is not _S.FORWARDED and (case.is_decided_above or not case.decision_id)
    if day is None or not (is_typed or case.stage is _S.AWARDED):
        return
    first = max(date(case.year, 1, 1) if is_typed else date.min, case.achieved_from or date.min)
    if day < first:
        detail = f"its decision is dated {day}, before the achievement began on {first}"
        remedy = remedies.REENTER_DECISION if is_typed else remedies.REVIEW
        yield Violation(Invariant.DATES_IN_ORDER, case.chain, detail, remedy)
