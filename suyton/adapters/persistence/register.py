"""The case repository. Each write stores a state, its audit entry and its tasks atomically."""

from collections.abc import Iterable, Sequence
from datetime import date, datetime

from sqlalchemy import bindparam, delete, insert, select, type_coerce
from sqlalchemy.orm import Session

from suyton.adapters.persistence import signing
from suyton.adapters.persistence.audit_log import (
    NOBODY,
    Concern,
    append_entry,
    find_receipt,
    insert_if_absent,
    insert_notices,
    lock_chain,
    lock_chains,
)
from suyton.adapters.persistence.case_writer import CaseWriter, check_follows
from suyton.adapters.persistence.decision_changes import check_change, check_restored
from suyton.adapters.persistence.decision_queries import record_decision_files
from suyton.adapters.persistence.drafters import check_signer_step
from suyton.adapters.persistence.erasure import FILES_TO_DESTROY, forget
from suyton.adapters.persistence.exemplars import follow_publication, update_exemplar
from suyton.adapters.persistence.golden_book import update_golden_book
from suyton.adapters.persistence.mapping import (
    content_to_json,
    fact_from,
    fact_row,
    from_row,
    to_columns,
)
from suyton.adapters.persistence.member_notices import list_member_notices
from suyton.adapters.persistence.movements import note_nominated
from suyton.adapters.persistence.paper_entries import check_paper_step, list_nominations
from suyton.adapters.persistence.score_keeping import store_score_sheets, store_score_table
from suyton.adapters.persistence.signer_notices import list_signer_notices
from suyton.adapters.persistence.stalled_drafts import update_tasks, update_tasks_of_changes
from suyton.adapters.persistence.tables.bodies import UnitRow
from suyton.adapters.persistence.tables.cases import (
    CaseRow,
    DecisionRow,
    NominationRow,
    ReservationRow,
    RoundRow,
    SittingRow,
    StateBeforeRow,
)
from suyton.adapters.persistence.tables.documents import DocumentUseRow
from suyton.adapters.persistence.tables.records import FactRow, SubjectRow, UseRow
from suyton.adapters.persistence.transactions import Queries
from suyton.adapters.persistence.undo_notices import notify_of_undo
from suyton.domain.audit import Receipt
from suyton.domain.authority import PROCESS, Assignment
from suyton.domain.decision.annulment import STAGE_AFTER_ISSUE
from suyton.domain.decision.decision import Decision, DecisionKind, Recipient
from suyton.domain.errors import ActedOnSince, NominationNotReady, SubjectElsewhere, Unknown
from suyton.domain.event import UNDO_TAGS
from suyton.domain.nomination import appraisal
from suyton.domain.nomination import procedure as nomination_procedure
from suyton.domain.nomination import tasks as nomination_tasks
from suyton.domain.nomination.appraisal import Use
from suyton.domain.nomination.bodies import LISTED, check_may_be_listed, is_released
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.procedure import Act, CaseT, Step
from suyton.domain.record import keeping as fact_keeping
from suyton.domain.record.keeping import Subject
from suyton.domain.round import bloc_round
from suyton.domain.round.bloc_round import BlocRound
from suyton.domain.round.score_table import ScoreSheet
from suyton.domain.sitting import sitting
from suyton.domain.sitting.state import Sitting
from suyton.ports import Notice, Placing, RecordedDecision


class SqlRegister(Queries):
    """The CaseRegister port on SQLAlchemy.

    Every write of a case first locks its chain, so that two writers queue there and the second sees
    what the first has done.
    """

    def record_nomination(self, step: Step[Nomination], notices: Sequence[Notice] = ()) -> Receipt:
        after = step.state
        with self._transactions.write() as session:
            case = CaseWriter(session, NominationRow, after.id, step)
            if receipt := case.find_receipt():
                return receipt
            case.check_follows()
            stored = case.before
            before = stored.stage if stored else None
            _check_undo_unlisted(session, before, step)
            notify_of_undo(session, step, after.title)
            if stored is not None:
                check_restored(session, stored, after)
            release_by_nomination(session, before, after)
            update_subject_record(session, stored, step)
            if after.destroyed_at is not None:
                forget(session, step)
            if after.last_act is not None:
                case.keep_state_before()
            case.write_state()
            case.replace_tasks(nomination_tasks.awaited_tasks(after))
            if after.destroyed_at and after.decision_id:
                update_tasks_of_changes(session, after.decision_id, step.entry.at)
            if before is None:
                note_nominated(session, after)
            if NominationStage.AWARDED in {before, after.stage} or after.destroyed_at:
                update_exemplar(session, step)
            insert_notices(session, notices)
            concern = Concern(after.unit_id, after.bloc_id, after.award_id)
            return case.append_entry(concern)

    def record_round(
        self,
        step: Step[BlocRound],
        sheets: Sequence[ScoreSheet] = (),
        notices: Sequence[Notice] = (),
    ) -> Receipt:
        after = step.state
        with self._transactions.write() as session:
            case = CaseWriter(session, RoundRow, after.id, step)
            if receipt := case.find_receipt():
                return receipt
            case.check_follows()
            if after.last_act is not None:
                case.keep_state_before()
            case.write_state()
            notify_of_undo(session, step, f"{after.bloc_name} {after.year}")
            store_score_table(session, after)
            store_score_sheets(session, after.id, sheets)
            case.replace_tasks(bloc_round.awaited_tasks(after))
            insert_notices(session, notices)
            concern = Concern(unit_id=step.entry.facts.get("unit"), bloc_id=after.bloc_id)
            return case.append_entry(concern)

    def record_sitting(self, step: Step[Sitting], notices: Sequence[Notice] = ()) -> Receipt:
        after = step.state
        with self._transactions.write() as session:
            case = CaseWriter(session, SittingRow, after.id, step)
            if receipt := case.find_receipt():
                return receipt
            case.check_follows()
            stored = case.before
            before = {one.nomination_id for one in stored.agenda} if stored else set()
            added = {one.nomination_id for one in after.agenda} - before
            reserve_nominations(session, "sitting", after.chain, added)
            if after.last_act is not None:
                case.keep_state_before()
            if after.is_closed:
                release_by_list(session, "sitting", after.chain)
            of_members = list_member_notices(stored, step) if stored else ()
            insert_notices(session, (*of_members, *notices))
            case.write_state(convened_at=step.entry.at)
            notify_of_undo(session, step, after.council_name)
            case.replace_tasks(sitting.awaited_tasks(after))
            return case.append_entry(NOBODY)

    def record_decision(
        self, step: Step[Decision], notices: Sequence[Notice] = ()
    ) -> RecordedDecision:
        with self._transactions.write() as session:
            head = lock_chain(session, step.state.chain)
            stored = session.get(DecisionRow, step.state.id)
            receipt = find_receipt(session, step.entry)
            if receipt is not None and stored is not None:
                return RecordedDecision(receipt, stored.state)
            check_follows(step.state, stored.revision if stored else 0)
            before = stored.stage if stored else None
            earlier = stored.state if stored else step.state
            if stored is not None:
                check_signer_step(session, step, stored.state)
                step = check_paper_step(session, step, stored)
            check_change(session, step.state, before)
            step = signing.complete_step(session, step, before)
            step = update_golden_book(session, step, stored.state if stored else None)
            after = step.state
            if stored is None and after.kind.takes_from_lists:
                reserve_nominations(
                    session, "decision", after.chain, [r.nomination_id for r in after.recipients]
                )
            if after.is_closed:
                release_by_list(session, "decision", after.chain)
            if earlier.stage.has_number and not after.stage.has_number:
                _undo_numbering(session, earlier)
            insert_notices(session, (*list_signer_notices(earlier, step), *notices))
            row = stored or DecisionRow(drafted_at=step.entry.at)
            row.state = after
            session.add(row)
            notify_of_undo(session, step, after.title)
            record_decision_files(session, after)
            if before is after.stage and earlier.is_public != after.is_public:
                follow_publication(session, list_nominations(session, after), step)
            update_tasks(session, after, step.entry.at)
            receipt = append_entry(session, head, step.entry, Concern(award_id=after.award_id))
            return RecordedDecision(receipt, after)

    def tell(self, *notices: Notice) -> None:
        with self._transactions.write() as session:
            insert_notices(session, notices)

    def nomination(self, nomination_id: str) -> Nomination | None:
        return self._find(select(NominationRow.state).where(NominationRow.id == nomination_id))

    def nomination_before(self, nomination: Nomination) -> Nomination | None:
        return self._state_before(nomination, NominationRow)

    def sitting_before(self, sitting: Sitting) -> Sitting | None:
        return self._state_before(sitting, SittingRow)

    def round_before(self, round_: BlocRound) -> BlocRound | None:
        return self._state_before(round_, RoundRow)

    def _state_before(self, case: CaseT, kind: type[CaseRow]) -> CaseT | None:
        query = select(type_coerce(StateBeforeRow.state, kind.state.type)).where(
            StateBeforeRow.chain == case.chain,
            StateBeforeRow.revision == case.revision - 1,
        )
        return self._find(query)

    def nominations_of_round(self, round_id: str) -> tuple[Nomination, ...]:
        cases = select(NominationRow.state).where(NominationRow.round_id == round_id)
        return self._list(cases.order_by(NominationRow.id))

    def list_nominated(self, round_id: str) -> tuple[str, ...]:
        ids = select(NominationRow.id).where(NominationRow.round_id == round_id)
        return self._list(ids.order_by(NominationRow.id))

    def find_placing(self, decision_id: str) -> Placing:
        row = NominationRow
        with self._transactions.read() as session:
            draft = session.scalar(select(DecisionRow.state).where(DecisionRow.id == decision_id))
            named = [one.nomination_id for one in draft.standing] if draft else []
            columns = select(row.id, row.is_closed, row.decision_id, row.stage)
            found = session.execute(columns.where(row.id.in_(named))).all()
        # After an annulment, a nomination that this draft closed is about to be reopened.
        reopening = (decision_id, STAGE_AFTER_ISSUE[draft.kind]) if draft else None
        ended = tuple(
            one.id for one in found if one.is_closed and (one.decision_id, one.stage) != reopening
        )
        placed = sum(one.decision_id == decision_id and not one.is_closed for one in found)
        return Placing(placed, len(named) - placed - len(ended), ended)

    def nominations_named(self, nomination_ids: Sequence[str]) -> tuple[Nomination, ...]:
        query = select(NominationRow.state).where(NominationRow.id.in_(nomination_ids))
        found = {one.id: one for one in self._list(query)}
        if missing := [one for one in nomination_ids if one not in found]:
            raise Unknown(noun="nomination", id=missing[0])
        return tuple(found[one] for one in nomination_ids)

    def round(self, round_id: str) -> BlocRound | None:
        return self._find(select(RoundRow.state).where(RoundRow.id == round_id))

    def sitting(self, sitting_id: str) -> Sitting | None:
        return self._find(select(SittingRow.state).where(SittingRow.id == sitting_id))

    def decision(self, decision_id: str) -> Decision | None:
        return self._find(select(DecisionRow.state).where(DecisionRow.id == decision_id))

    def documents_of(self, chain: str) -> tuple[str, ...]:
        own = FILES_TO_DESTROY.where(DocumentUseRow.chain == chain)
        return tuple(row.sha256 for row in self._list_rows(own.order_by("sha256")))

    def recipients_on(self, decision: Decision, at: datetime) -> tuple[Recipient, ...]:
        with self._transactions.read() as session:
            return signing.recipients_on(session, decision, at)

    def assignment_for(self, signer_id: str, province_id: str, at: datetime) -> Assignment | None:
        with self._transactions.read() as session:
            return signing.live_assignment(session, signer_id, province_id, at)

    def assignment_on(self, decision: Decision, day: date) -> Assignment | None:
        with self._transactions.read() as session:
            return signing.assignment_on(session, decision, day)


def reserve_nominations(
    session: Session, noun: str, holder: str, nomination_ids: Iterable[str]
) -> None:
    """Reserve nominations for a sitting's agenda or a decision's draft.

    Raises:
        Unknown: there is no such nomination.
        NominationNotReady: it is at another stage, or another open list has it.
        CaseHeld: it is on hold.
    """
    wanted, listed, _ = LISTED[noun]
    if not (ids := sorted(nomination_ids)):
        return
    # Lock the chains, so that an undo cannot run concurrently.
    lock_chains(session, [f"nomination:{one}" for one in ids])
    named = select(NominationRow.state).where(NominationRow.id.in_(ids))
    cases = {case.id: case for case in session.scalars(named)}
    reserved = select(ReservationRow.nomination_id).where(
        ReservationRow.nomination_id.in_(ids), ReservationRow.noun == noun
    )
    taken = set(session.scalars(reserved))
    for nomination_id in ids:
        if nomination_id not in cases:
            raise Unknown(noun="nomination", id=nomination_id)
        check_may_be_listed(cases[nomination_id], noun)
        if nomination_id in taken:
            raise NominationNotReady(nomination=nomination_id, stage=listed, wanted=wanted)
        taken.add(nomination_id)
    # Other reservers hold the same locks. Failing that, the primary key forces a retry.
    rows = [{"nomination_id": one, "noun": noun, "holder": holder} for one in ids]
    session.execute(insert(ReservationRow), rows)


def _undo_numbering(session: Session, numbered: Decision) -> None:
    """Free the number that a decision has lost, and restore the reservations it had before.

    Raises:
        AchievementRewarded, InitiativeUsed: another case took what a cancelled award had used.
    """
    signing.release_number(session, numbered)
    session.execute(delete(ReservationRow).filter_by(holder=numbered.chain))
    for case in list_nominations(session, numbered):
        if numbered.kind.takes_from_lists:
            insert_if_absent(
                session,
                ReservationRow,
                nomination_id=case.id,
                noun="decision",
                holder=numbered.chain,
            )
        elif numbered.kind is DecisionKind.CANCEL:
            for use in appraisal.uses_of(case):
                _claim_use(session, use, case.id)


def release_by_list(session: Session, noun: str, holder: str) -> None:
    """Release a closed list's reservations of nominations that have received its signal.

    A nomination that is still on the list, or at the stage before, has yet to receive the signal,
    and stays reserved. Otherwise another list could take it before the old signal arrives, and a
    lost signal could not be traced to its sender.
    """
    before, listed, _ = LISTED[noun]
    unheard = select(NominationRow.id).where(NominationRow.stage.in_((before, listed)))
    session.execute(
        delete(ReservationRow).where(
            ReservationRow.holder == holder,
            ReservationRow.noun == noun,
            ReservationRow.nomination_id.not_in(unheard),
        )
    )


def _check_undo_unlisted(
    session: Session, before: NominationStage | None, step: Step[Nomination]
) -> None:
    """Refuse to undo an act on a nomination that a list has just taken and not yet signalled."""
    if step.entry.tag in UNDO_TAGS:
        for noun, (awaiting, _, _) in LISTED.items():
            key = (step.state.id, noun)
            if before is awaiting and session.get(ReservationRow, key) is not None:
                raise ActedOnSince()


_RELEASE = delete(ReservationRow).where(
    ReservationRow.nomination_id == bindparam("case"), ReservationRow.noun == bindparam("list")
)


def release_by_nomination(
    session: Session, before: NominationStage | None, after: Nomination
) -> None:
    """Release a nomination's reservation once it has left an agenda or a draft."""
    for noun in LISTED:
        if is_released(noun, before, after):
            session.connection().execute(_RELEASE, {"case": after.id, "list": noun})


def update_subject_record(
    session: Session, stored: Nomination | None, step: Step[Nomination]
) -> None:
    """Claim or release what the case uses, and update its subject's name and honour.

    Raises:
        AchievementRewarded, InitiativeUsed: another live case uses the same.
        SubjectElsewhere: a new case names a subject who is on record with another unit.
    """
    after, before = step.state, stored.stage if stored else None
    if before is None and after.subject_id:
        # From here on the person or household has a record of their own.
        _insert_own_subject(session, appraisal.subject_of(after))
    if stored and after.subject_id and after.subject_name != stored.subject_name:
        _rename(session, stored, step)
    if appraisal.starts_using(before, after.stage):
        # Lock the subject, so that two of its cases cannot check for each other concurrently.
        session.execute(select(SubjectRow.id).filter_by(id=after.honoured_id).with_for_update())
        for use in appraisal.uses_of(after):
            _claim_use(session, use, after.id)
    if after.stage in appraisal.RELEASING_STAGES:
        session.execute(delete(UseRow).where(UseRow.nomination_id == after.id))
    if after.stage is NominationStage.AWARDED and before is not NominationStage.AWARDED:
        _grant(session, step)
    elif stored and _changes_honour(stored, after):
        _update_honour(session, step)


def _insert_subject(session: Session, subject: Subject) -> None:
    insert_if_absent(session, SubjectRow, **to_columns(subject, SubjectRow))


def _rename(session: Session, before: Nomination, step: Step[Nomination]) -> None:
    row = session.get(SubjectRow, before.subject_id)
    if row is not None and row.unit_id == before.unit_id:
        row.name = appraisal.name_on_record(row.name, before, step)


def _insert_own_subject(session: Session, subject: Subject) -> None:
    """Create the subject's record, or raise SubjectElsewhere if it belongs to another unit.

    Nominating another unit's subject would give access to their record.
    """
    _insert_subject(session, subject)
    row = session.get(SubjectRow, subject.id)
    is_other_unit = subject.id != subject.unit_id and session.get(UnitRow, subject.id) is not None
    if is_other_unit or (row is not None and row.unit_id != subject.unit_id):
        raise SubjectElsewhere(subject=subject.id)


def _claim_use(session: Session, use: Use, nomination_id: str) -> None:
    """Claim an achievement, year or initiative for the case.

    Raises InitiativeUsed or AchievementRewarded if another case has it and they may not share it.
    """
    shared = f"{use.what} {use.key}"
    others = select(NominationRow.id, NominationRow.award_id).where(
        NominationRow.id == UseRow.nomination_id,
        NominationRow.id != nomination_id,
        (UseRow.what == shared) | ((UseRow.what == use.what) & (UseRow.key == use.key)),
    )
    for other in session.execute(others):
        if other.award_id not in use.beside:
            raise appraisal.already_used_error(use, other.id, _decision_of(session, other.id))
    if use.beside:
        own = {"what": shared, "key": nomination_id, "nomination_id": nomination_id}
        insert_if_absent(session, UseRow, **own)
    else:
        _claim_use_exclusively(session, use, nomination_id)


def _claim_use_exclusively(session: Session, use: Use, nomination_id: str) -> None:
    """Claim a use exclusively, by primary key. On PostgreSQL a second claimant waits here."""
    values = {"what": use.what, "key": use.key, "nomination_id": nomination_id}
    while not insert_if_absent(session, UseRow, **values):
        holder = session.scalar(
            select(UseRow.nomination_id).where(UseRow.what == use.what, UseRow.key == use.key)
        )
        if holder == nomination_id:
            return
        if holder is not None:
            raise appraisal.already_used_error(use, holder, _decision_of(session, holder))
        # It was released in between: retry.


def _decision_of(session: Session, nomination_id: str) -> str:
    case = session.scalar(select(NominationRow.state).where(NominationRow.id == nomination_id))
    return case.decision_number if case else ""


def _grant(session: Session, step: Step[Nomination]) -> None:
    subject = _subject(session, step.state)
    head = lock_chain(session, subject.chain)
    granted = fact_keeping.grant_honour(
        subject, appraisal.honour_id(step.state), appraisal.honour_of(step.state), _act(step)
    )
    session.merge(fact_row(granted.state, step.entry.at))
    append_entry(session, head, granted.entry, _concern(step.state))


def _changes_honour(before: Nomination, after: Nomination) -> bool:
    """Return whether the award has ended, or its decision has another number or date."""
    if before.stage is NominationStage.AWARDED and after.stage is not before.stage:
        return True
    was, now = ((one.decision_number, one.decided_at) for one in (before, after))
    return was != now and after.stage in {
        NominationStage.AWARDED,
        *nomination_procedure.CANCELLED_STAGES,
    }


def _update_honour(session: Session, step: Step[Nomination]) -> None:
    row = session.get(FactRow, appraisal.honour_id(step.state))
    if row is None:
        return  # awarded before records were kept
    subject = _subject(session, step.state)
    head = lock_chain(session, subject.chain)
    updated = appraisal.update_honour_from_case(subject, fact_from(row), step, _act(step))
    row.standing = updated.state.standing
    row.content = content_to_json(updated.state.content, updated.state.kind)
    append_entry(session, head, updated.entry, _concern(step.state))


def _subject(session: Session, nomination: Nomination) -> Subject:
    """Return the subject's record, creating it if needed."""
    _insert_subject(session, appraisal.subject_of(nomination))
    row = session.get(SubjectRow, nomination.honoured_id)
    return from_row(row, Subject) if row else appraisal.subject_of(nomination)


def _act(step: Step[Nomination]) -> Act:
    """Build the act by which the process updates a record. The case's entry names the signer."""
    key = f"{step.state.chain}:{step.state.revision}"
    return Act(key, PROCESS, step.entry.at, step.entry.reason)


def _concern(nomination: Nomination) -> Concern:
    return Concern(unit_id=nomination.unit_id, award_id=nomination.award_id)
