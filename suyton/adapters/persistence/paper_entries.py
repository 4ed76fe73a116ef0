"""Decisions signed on paper: their prints, and the checks of an entry that need the database.

The checks run in the transaction that records the act, so no caller can get around them.
"""

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.audit_log import lock_chain
from suyton.adapters.persistence.decision_changes import list_changes
from suyton.adapters.persistence.drafters import check_signer_step, find_drafter
from suyton.adapters.persistence.mapping import from_row
from suyton.adapters.persistence.signing import paid_by_other_titles
from suyton.adapters.persistence.tables.audit_log import EntryRow
from suyton.adapters.persistence.tables.bodies import AccountRow, AppointmentRow, AssignmentRow
from suyton.adapters.persistence.tables.cases import DecisionFileRow, DecisionPrintRow, DecisionRow, NominationRow
from suyton.adapters.persistence.transactions import Queries
from suyton.domain.authority import Assignment, Role
from suyton.domain.decision import prints
from suyton.domain.decision.annulment import check_annullable
from suyton.domain.decision.decision import (
    ANNULMENT_REQUESTED,
    ENTRY_ANNULLED,
    ENTRY_CORRECTED,
    ISSUED_ON_PAPER,
    Decision,
)
from suyton.domain.decision.issue import PaperStage, decision_date, deduct_other_titles, papers_of
from suyton.domain.decision.prints import Print
from suyton.domain.errors import DrafterCannotIssue, ScanIsDraft, ScanTaken
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.procedure import Step


class PaperEntries(Queries):
    """Records prints, and validates an entry without recording it."""

    def record_print(self, decision: Decision, at: datetime, *, shows_version: bool) -> int:
        """Return the version of a copy of this draft: the last one, or a new one if it changed."""
        content = prints.print_content(decision)
        with self._transactions.write() as session:
            lock_chain(session, decision.chain)
            query = select(DecisionPrintRow).filter_by(decision_id=decision.id)
            row = session.scalars(query.order_by(DecisionPrintRow.version.desc())).first()
            if row is None or row.content != content:
                version = row.version + 1 if row else 1
                row = DecisionPrintRow(decision_id=decision.id, version=version, content=content, printed_at=at)
                session.add(row)
            row.shows_version = shows_version or bool(row.shows_version)
            return row.version

    def list_prints(self, decision_id: str) -> tuple[Print, ...]:
        """List the prints of a decision, oldest first."""
        with self._transactions.read() as session:
            return _list_prints(session, decision_id)

    def preview(self, step: Step[Decision]) -> Decision:
        """Return the decision as recording this step would leave it. Raises as that would."""
        with self._transactions.read() as session:
            stored = session.get_one(DecisionRow, step.state.id)
            check_signer_step(session, step, stored.state)
            return check_paper_step(session, step, stored).state


def check_paper_step(session: Session, step: Step[Decision], stored: DecisionRow) -> Step[Decision]:
    """Check an entry, its correction or its annulment, and return the step to record.

    Any other step is returned as it is.
    """
    tag, before = step.entry.tag, stored.state
    if tag in {ANNULMENT_REQUESTED, ENTRY_ANNULLED}:
        changes = list_changes(session, before.refers_to or before.id)
        others = (change for change in changes if change.id != before.id)
        check_annullable(before, list_nominations(session, before), others)
    if tag not in {ISSUED_ON_PAPER, ENTRY_CORRECTED}:
        return step
    after = step.state
    if tag == ISSUED_ON_PAPER:
        _check_not_drafter(session, step)
    if after.dated_on != before.dated_on:
        prints.check_signing_day(decision_date(after), stored.drafted_at, list_changes(session, after.id))
        if tag == ENTRY_CORRECTED:
            prints.check_before_answers(after, list_nominations(session, after))
    if after.issued_paper and after.issued_paper != before.issued_paper:
        _check_scan_is_free(session, after.id, after.issued_paper.sha256)
    complete = _match_print if tag == ISSUED_ON_PAPER else _follow_corrected_day
    step = complete(session, step, before)
    if after.dated_on != before.dated_on and not step.state.print_version:
        _check_draft_unchanged(session, after)
    return step


def list_nominations(session: Session, decision: Decision) -> Sequence[Nomination]:
    """List the nominations that a decision still names."""
    named = [recipient.nomination_id for recipient in decision.standing]
    query = select(NominationRow.state).where(NominationRow.id.in_(named))
    return session.scalars(query.order_by(NominationRow.id)).all()


def _check_not_drafter(session: Session, step: Step[Decision]) -> None:
    """Refuse an entry by the account that drafted the decision: no key vouches for a paper."""
    entry = step.entry
    if find_drafter(session, entry.chain) != entry.account_id:
        return
    clerks = (
        select(AccountRow.name)
        .join(AppointmentRow, AppointmentRow.account_id == AccountRow.id)
        .where(AppointmentRow.role == Role.RECORDS_CLERK, AppointmentRow.scope_id == entry.scope_id)
        .where(AccountRow.id != entry.account_id, AppointmentRow.valid_from <= entry.at)
        .where(AppointmentRow.valid_to.is_(None) | (AppointmentRow.valid_to > entry.at))
    )
    names = ", ".join(sorted(set(session.scalars(clerks))))
    if not names:
        raise DrafterCannotIssue(clerks=names, variant="no_other_clerk")
    raise DrafterCannotIssue(clerks=names)


def _match_print(session: Session, step: Step[Decision], draft: Decision) -> Step[Decision]:
    entered = step.state
    printed = prints.find_print(_list_prints(session, entered.id), entered.print_version)
    if printed is None:
        return step
    # The sheet names the draft's signer, although another may have signed in their place.
    as_drafted = replace(entered, signer_id=draft.signer_id, signer_name=draft.signer_name)
    prints.check_unchanged(printed, prints.print_content(as_drafted))
    if assignment := session.get(AssignmentRow, entered.assignment_id):
        prints.check_authority_at_print(from_row(assignment, Assignment), printed, entered)
    facts = {**step.entry.facts, "print_version": str(printed.version)}
    return Step(replace(entered, print_version=printed.version), replace(step.entry, facts=facts))


def _check_draft_unchanged(session: Session, entered: Decision) -> None:
    """Check a sheet by its date, where there is no recorded print to compare it with."""
    changes = select(func.max(EntryRow.at)).where(
        EntryRow.chain == entered.chain, EntryRow.tag.in_(prints.DRAFT_CHANGE_TAGS)
    )
    prints.check_not_changed_since(decision_date(entered), session.scalar(changes))


def _follow_corrected_day(session: Session, step: Step[Decision], before: Decision) -> Step[Decision]:
    """Deduct what other titles paid on the corrected day, and log a total that has changed."""
    after = step.state
    if after.is_title and after.dated_on != before.dated_on:
        after = deduct_other_titles(after, paid_by_other_titles(session, [after], decision_date(after)))
    if after.total_vnd == before.total_vnd:
        return Step(after, step.entry)
    totals = {"total_vnd": str(after.total_vnd), "total_vnd_before": str(before.total_vnd)}
    return Step(after, replace(step.entry, facts={**step.entry.facts, **totals}))


def _check_scan_is_free(session: Session, decision_id: str, sha256: str) -> None:
    """Refuse a file that is an unsigned draft, or that another decision has now.

    A scan that was replaced, or whose entry was annulled, is free for the decision it belongs to.
    """
    query = (
        select(DecisionFileRow.stage, DecisionRow.state)
        .join(DecisionRow, DecisionRow.id == DecisionFileRow.decision_id)
        .where(DecisionFileRow.sha256 == sha256)
    )
    for stage, other in session.execute(query):
        if stage is PaperStage.PREPARED:
            raise ScanIsDraft()
        current = papers_of(other)[stage]
        if other.id != decision_id and current and current.sha256 == sha256:
            raise ScanTaken(number=other.number or other.title)


def _list_prints(session: Session, decision_id: str) -> tuple[Print, ...]:
    query = select(DecisionPrintRow).filter_by(decision_id=decision_id)
    rows = session.scalars(query.order_by(DecisionPrintRow.version))
    return tuple(from_row(row, Print) for row in rows)
