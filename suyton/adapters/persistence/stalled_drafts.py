"""The tasks of unsigned drafts, which depend on who can sign and on how the province signs."""

from collections import defaultdict
from collections.abc import Sequence
from datetime import datetime
from functools import cache, partial

from sqlalchemy import select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.audit_log import insert_notice, lock_chain, replace_tasks
from suyton.adapters.persistence.decision_changes import is_overtaken, lock_open_changes
from suyton.adapters.persistence.signing import live_assignment
from suyton.adapters.persistence.signing_modes import find_ways, read_signing_setup
from suyton.adapters.persistence.tables.audit_log import TaskRow
from suyton.adapters.persistence.tables.bodies import AppointmentRow
from suyton.adapters.persistence.tables.cases import DecisionRow
from suyton.adapters.persistence.transactions import Queries
from suyton.domain.authority import Role
from suyton.domain.decision.decision import (
    SIGNER_TASKS,
    Decision,
    DecisionAct,
    DecisionStage,
    SignerStanding,
    awaited_tasks,
    overtaken_tasks,
    signing_tasks,
)
from suyton.domain.decision.signing_mode import SigningWays
from suyton.domain.task import Task
from suyton.ports import Notice

_ACTS = (*SIGNER_TASKS, DecisionAct.ISSUE_ON_PAPER.value, DecisionAct.REASSIGN.value)


class UnsignedDrafts(Queries):
    """Keeps the tasks of unsigned drafts in step with who can sign, and how."""

    def ways_of(self, draft: Decision, at: datetime) -> SigningWays:
        """Return the ways in which this draft may be signed at ``at``."""
        with self._transactions.read() as session:
            return find_ways(session, draft, at)

    def is_overtaken(self, change: Decision) -> bool:
        """Tell whether a correction or cancellation can no longer be issued."""
        with self._transactions.read() as session:
            return is_overtaken(session, change)

    def refresh_draft_tasks(self, at: datetime) -> None:
        """Update the tasks of unsigned drafts after a change in who can sign, or how.

        Offices, assignments, certificates and the province's signing mode all count. The standing
        body is notified once of a draft that its signer cannot sign, so that it can choose another.
        """
        acts: dict[str, set[str]] = defaultdict(set)
        expected: dict[str, set[str]] = {}
        with self._transactions.read() as session:
            standing = cache(partial(_standing, session, at))
            setup = cache(partial(read_signing_setup, session, at))
            for task in session.scalars(select(TaskRow).where(TaskRow.act.in_(_ACTS))):
                acts[task.subject].add(task.act)
                signer_id, province_id = task.account_id, task.scope_id
                if task.act in SIGNER_TASKS and standing(signer_id, task.role, province_id) is SignerStanding.READY:
                    ways = setup(province_id).ways_for(signer_id, task.since)
                    expected[task.subject] = set(signing_tasks(ways))
        for subject, stored_acts in acts.items():
            if stored_acts != expected.get(subject):
                self._settle(subject, stored_acts, at)

    def _settle(self, subject: str, stored_acts: set[str], at: datetime) -> None:
        with self._transactions.write() as session:
            lock_chain(session, subject)
            row = session.get(DecisionRow, subject.removeprefix("decision:"))
            if row is None or row.stage is not DecisionStage.IN_SIGNING:
                return
            draft = row.state
            if is_overtaken(session, draft):
                _store_tasks(session, draft, overtaken_tasks(draft), at)
                return
            standing = _standing(session, at, draft.signer_id, draft.signer_role, draft.province_id)
            tasks = awaited_tasks(draft, standing, find_ways(session, draft, at))
            if {one.act for one in tasks} == stored_acts:
                return
            _store_tasks(session, draft, tasks, at)
            if standing is not SignerStanding.READY:
                insert_notice(session, make_return_notice(draft, at))


def update_tasks(session: Session, decision: Decision, at: datetime) -> None:
    """Store the tasks of a decision after an act on it, and of the corrections and cancellations
    that the act may have overtaken."""
    _update_own_tasks(session, decision, at)
    # An act on an unsigned draft overtakes nothing, so it need not lock the others.
    if decision.stage is not DecisionStage.IN_SIGNING or decision.annulled_entries:
        update_tasks_of_changes(session, decision.refers_to or decision.id, at)


def update_tasks_of_changes(session: Session, grant_id: str, at: datetime) -> None:
    """Store the tasks of a grant's open changes, by whether each can still be issued."""
    for change in lock_open_changes(session, grant_id):
        _update_own_tasks(session, change, at)


def _update_own_tasks(session: Session, decision: Decision, at: datetime) -> None:
    if is_overtaken(session, decision):
        tasks = overtaken_tasks(decision)
    else:
        is_draft = decision.stage is DecisionStage.IN_SIGNING
        ways = find_ways(session, decision, at) if is_draft else SigningWays()
        tasks = awaited_tasks(decision, ways=ways)
    _store_tasks(session, decision, tasks, at)


def _store_tasks(session: Session, decision: Decision, tasks: Sequence[Task], at: datetime) -> None:
    replace_tasks(session, decision.chain, tasks)
    if any(one.act == DecisionAct.ISSUE_ON_PAPER for one in tasks):
        insert_notice(session, make_print_notice(decision, at))


def _standing(session: Session, at: datetime, account_id: str, role: Role, province_id: str) -> SignerStanding:
    held = select(AppointmentRow).filter_by(account_id=account_id, role=role, scope_id=province_id)
    if not any(one.valid_from <= at and (one.valid_to is None or at < one.valid_to) for one in session.scalars(held)):
        return SignerStanding.GONE
    if role is Role.CHAIRMAN or live_assignment(session, account_id, province_id, at):
        return SignerStanding.READY
    return SignerStanding.UNASSIGNED


def make_return_notice(draft: Decision, at: datetime) -> Notice:
    """Build the notice to the standing body that the signer cannot sign a draft.

    Its key allows one a day, however often an assignment ends and begins.
    """
    return Notice(
        key=f"{draft.chain}:signer_unable:{draft.signer_id}:{at.date()}",
        role=Role.STANDING_OFFICER,
        scope_id=draft.standing_body_id,
        subject=draft.chain,
        code="signer_unable",
        at=at,
        facts={"title": draft.title, "signer": draft.signer_name},
    )


def make_print_notice(draft: Decision, at: datetime) -> Notice:
    """Build the notice to the records clerk to print a draft; one for each signer it names."""
    until = draft.due_at.isoformat() if draft.due_at else ""
    return Notice(
        key=f"{draft.chain}:decision_to_print:{draft.signer_id}:{draft.stage_since.timestamp()}",
        role=Role.RECORDS_CLERK,
        scope_id=draft.province_id,
        subject=draft.chain,
        code="decision_to_print",
        at=at,
        facts={"title": draft.title, "signer": draft.signer_name, "until": until},
    )
