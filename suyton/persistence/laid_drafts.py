"""Drafts that lie before a signer who cannot sign: handed back to the standing body."""

from collections import defaultdict
from datetime import datetime

from sqlalchemy import select
from sqlalchemy.orm import Session

from suyton.domain.authority import Role
from suyton.domain.decision.decision import (
    Decision,
    DecisionAct,
    DecisionStage,
    SignerStanding,
    awaited_tasks,
)
from suyton.persistence.book import insert_notice, lock_chain, replace_tasks
from suyton.persistence.signing import live_assignment
from suyton.persistence.tables.bodies import AppointmentRow
from suyton.persistence.tables.book import TaskRow
from suyton.persistence.tables.cases import DecisionRow
from suyton.persistence.transactions import Queries
from suyton.ports import Notice

_ACTS = (DecisionAct.SIGN.value, DecisionAct.REASSIGN.value)


class LaidDrafts(Queries):
    """What becomes of the drafts of those who cannot sign."""

    def hand_back(self, at: datetime) -> None:
        """Have the standing body lay before another what its signer cannot sign, and tell it so once;
        what the signer can sign again waits for them alone."""
        acts: dict[str, set[str]] = defaultdict(set)
        stuck: set[str] = set()
        with self._transactions.read() as session:
            wanted = select(TaskRow).where(TaskRow.act.in_(_ACTS))
            standings: dict[tuple[str, Role, str], SignerStanding] = {}
            for task in session.scalars(wanted):
                acts[task.subject].add(task.act)
                if task.act == DecisionAct.SIGN:
                    signer = task.account_id, task.role, task.scope_id
                    if signer not in standings:
                        standings[signer] = _standing(session, at, *signer)
                    if standings[signer] is not SignerStanding.READY:
                        stuck.add(task.subject)
        for subject, there in acts.items():
            if subject in stuck or DecisionAct.REASSIGN in there:
                self._settle(subject, there, at)

    def _settle(self, subject: str, there: set[str], at: datetime) -> None:
        with self._transactions.write() as session:
            lock_chain(session, subject)
            row = session.get(DecisionRow, subject.removeprefix("decision:"))
            if row is None or row.stage is not DecisionStage.IN_SIGNING:
                return
            draft = row.state
            standing = _standing(session, at, draft.signer_id, draft.signer_role, draft.province_id)
            tasks = awaited_tasks(draft, standing)
            if {one.act for one in tasks} == there:
                return
            replace_tasks(session, subject, tasks)
            if standing is not SignerStanding.READY:
                insert_notice(session, make_return_notice(draft, at))


def _standing(
    session: Session, at: datetime, account_id: str, role: Role, province_id: str
) -> SignerStanding:
    held = select(AppointmentRow).filter_by(account_id=account_id, role=role, scope_id=province_id)
    if not any(
        one.valid_from <= at and (one.valid_to is None or at < one.valid_to)
        for one in session.scalars(held)
    ):
        return SignerStanding.GONE
    if role is Role.CHAIRMAN or live_assignment(session, account_id, province_id, at):
        return SignerStanding.READY
    return SignerStanding.UNASSIGNED


def make_return_notice(draft: Decision, at: datetime) -> Notice:
    """Tell the standing body once a day at most, however often an assignment ends and begins."""
    return Notice(
        key=f"{draft.chain}:signer_unable:{draft.signer_id}:{at.date()}",
        role=Role.STANDING_OFFICER,
        scope_id=draft.standing_body_id,
        subject=draft.chain,
        code="signer_unable",
        at=at,
        facts={"title": draft.title, "signer": draft.signer_name},
    )
