"""Signing: authority checks, decision numbers, certificates, batches and papers read."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from datetime import date, datetime, time
from itertools import count

from sqlalchemy import Update, delete, func, select, update
from sqlalchemy.orm import Session

from suyton.adapters.persistence.audit_log import (
    NOBODY,
    append_entry,
    find_receipt_by_key,
    insert_if_absent,
    lock_chain,
    read_chain,
    receipt_of,
)
from suyton.adapters.persistence.decision_changes import follow_grant, list_changes
from suyton.adapters.persistence.mapping import from_row, to_columns, to_row
from suyton.adapters.persistence.subject_names import find_current_names
from suyton.adapters.persistence.tables.bodies import AssignmentRow, OwnPapersRow
from suyton.adapters.persistence.tables.cases import DecisionNumberRow, DecisionRow, NominationRow, NumberGivenRow
from suyton.adapters.persistence.tables.signing import (
    CertificateFileRow,
    CertificateRow,
    ReadPaperRow,
    SigningBatchItemRow,
    SigningBatchRow,
)
from suyton.adapters.persistence.transactions import Queries
from suyton.adapters.persistence.unit_histories import histories
from suyton.domain.audit import Receipt, sum_of
from suyton.domain.authority import Actor, Assignment
from suyton.domain.calendar import HANOI
from suyton.domain.decision import certificates
from suyton.domain.decision.certificates import BoundCertificate, Certificate
from suyton.domain.decision.changes import apply_changes
from suyton.domain.decision.decision import (
    ENTRY_CORRECTED,
    NUMBER_RELEASED,
    RENUMBERED,
    SIGNED,
    Decision,
    DecisionKind,
    DecisionStage,
    Recipient,
    format_number,
)
from suyton.domain.decision.issue import decision_date, is_assigned_on, pay_highest
from suyton.domain.decision.signing import BatchItem, OpenedPaper, SigningBatch, hash_decision_content
from suyton.domain.errors import (
    CertificateTaken,
    DocumentNotPrepared,
    IdempotencyKeyReused,
    NoLiveAssignment,
    NumberMissing,
    NumberTaken,
    Unknown,
)
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.procedure import Act, Step
from suyton.domain.units.organisation import UnitHistories


def complete_step(session: Session, step: Step[Decision], before: DecisionStage | None) -> Step[Decision]:
    """Check a signing step, or give a numbering step its number. Other steps pass unchanged.

    Raises:
        NoLiveAssignment: the assignment was revoked, or ran out, before the signature.
        DocumentNotPrepared: a unit or person was renamed since the paper was prepared.
    """
    decision = step.state
    if step.entry.tag in {RENUMBERED, ENTRY_CORRECTED}:
        if decision.is_on_paper:
            _check_assigned_on(session, decision)
        return _correct_number(session, step)
    if decision.stage is before or step.entry.tag == NUMBER_RELEASED:
        return step
    if decision.is_on_paper and decision.dated_on is not None:
        _check_assigned_on(session, decision)
        return _give_numbers(session, step, decision.dated_on.year)
    if decision.stage is DecisionStage.SIGNED and decision.signed_at is not None:
        if decision.assignment_id:
            _check_assignment(session, decision, decision.signed_at)
        if recipients_on(session, decision, decision.signed_at) != decision.recipients:
            raise DocumentNotPrepared(title=decision.title)
    if decision.stage is DecisionStage.NUMBERED and decision.dated_on is not None:
        return _give_numbers(session, step, decision.dated_on.year)
    return step


def recipients_on(session: Session, decision: Decision, at: datetime) -> tuple[Recipient, ...]:
    """Return the recipients with the names and prize money that apply on that day in Hanoi.

    What other titles of the same day pay is deducted. A correction or cancellation names them as
    its grant does.
    """
    if decision.refers_to:
        return follow_grant(session, decision).recipients
    day = at.astimezone(HANOI).date()
    named = named_on(session, decision.recipients, day)
    if not decision.is_title:
        return named
    paid = paid_by_other_titles(session, [decision], day)
    return tuple(pay_highest(one, paid.get(one.nomination_id, 0)) for one in named)


def paid_by_other_titles(session: Session, decisions: Collection[Decision], day: date) -> Mapping[str, int]:
    """Return, by nomination, what other signed titles pay to these decisions' recipients.

    Only titles for the same year and of the same day count. A cancelled title pays nothing.
    """
    if not decisions:
        return {}
    since = datetime.combine(day, time.min, HANOI)
    signed = select(DecisionRow.state).where(
        DecisionRow.province_id.in_({one.province_id for one in decisions}),
        DecisionRow.kind == DecisionKind.GRANT,
        DecisionRow.stage.in_(SIGNED),
        DecisionRow.stage_since >= since,
        DecisionRow.id.not_in([one.id for one in decisions]),
    )
    others = [one for one in session.scalars(signed) if one.is_title and decision_date(one) == day]
    changes = list_changes(session, *(one.id for one in others)) if others else ()
    in_force = (apply_changes(other, (one for one in changes if one.refers_to == other.id)) for other in others)
    paid = {one.nomination_id: one.prize_vnd for other in in_force for one in other.standing}
    if not paid:
        return {}
    named = [one.nomination_id for decision in decisions for one in decision.standing]
    query = select(NominationRow.state).where(NominationRow.id.in_([*named, *paid]))
    whose = {one.id: (one.honoured_id, one.year) for one in session.scalars(query)}
    sums: dict[tuple[str, int], int] = defaultdict(int)
    for nomination_id, vnd in paid.items():
        sums[whose[nomination_id]] += vnd
    return {one: sums.get(whose[one], 0) for one in named}


def _check_assignment(session: Session, decision: Decision, at: datetime) -> None:
    # Locked, so that a revocation is either before this signature or after it.
    row = session.get(AssignmentRow, decision.assignment_id, with_for_update=True)
    given = from_row(row, Assignment) if row else None
    if given is None or given.signer_id != decision.signer_id or not given.is_live(at):
        raise NoLiveAssignment(signer=decision.signer_name)


def _check_assigned_on(session: Session, decision: Decision) -> None:
    """Raise NoLiveAssignment unless the assignment was valid on the date of a hand signature."""
    row = session.get(AssignmentRow, decision.assignment_id, with_for_update=True)
    if decision.assignment_id and not (
        row and is_assigned_on(from_row(row, Assignment), decision, decision_date(decision))
    ):
        day = decision_date(decision).isoformat()
        raise NoLiveAssignment(signer=decision.signer_name, variant="on_day", day=day)


@dataclass(frozen=True)
class Series:
    """The sequence of numbers with one symbol that a province issues in a year."""

    province_id: str
    year: int
    symbol: str


def _give_numbers(session: Session, step: Step[Decision], year: int) -> Step[Decision]:
    """Give the decision its number; the audit entry names the numbers that were skipped."""
    decision, facts = step.state, dict(step.entry.facts)
    series = Series(decision.province_id, year, decision.symbol)
    before = last_number(session, series)
    requested = int(decision.number.partition("/")[0] or 0)
    own = session.get(OwnPapersRow, decision.province_id)
    if not requested and own and own.said.is_register_shared:
        raise NumberMissing()
    number = give_number(session, series, decision.id, requested)
    if decision.is_on_paper:
        _continue_from_highest(session, series, before)
    facts["number"] = format_number(number, series.symbol)
    if requested > before + 1:
        facts["passed_over"] = f"{before + 1} - {number - 1}"
    after = replace(decision, number=facts["number"])
    return Step(after, replace(step.entry, facts=facts))


def _correct_number(session: Session, step: Step[Decision]) -> Step[Decision]:
    """Free the number that the decision had, and enter the one that it has now."""
    decision = step.state
    if decision.dated_on is None:
        raise DocumentNotPrepared(title=decision.title)
    series = Series(decision.province_id, decision.dated_on.year, decision.symbol)
    session.execute(delete(NumberGivenRow).filter_by(decision_id=decision.id))
    give_number(session, series, decision.id, int(decision.number.partition("/")[0]))
    if decision.is_on_paper:
        _continue_from_highest(session, series)
    return Step(decision, replace(step.entry, facts={**step.entry.facts, "number": decision.number}))


def release_number(session: Session, decision: Decision) -> None:
    """Free a decision's number. If it was the last one given, it is given again next."""
    given = session.scalar(select(NumberGivenRow).filter_by(decision_id=decision.id))
    if given is None:
        return
    # After an annulment a signed sheet may bear the number, and is still to be entered.
    if not decision.is_on_paper:
        series = Series(given.province_id, given.year, given.symbol)
        was_last = update(DecisionNumberRow).filter_by(**asdict(series), last=given.number)
        session.execute(was_last.values(last=given.number - 1))
    session.delete(given)


def next_number(session: Session, series: Series) -> int:
    """Return the number that would be given next, without taking it."""
    last = last_number(session, series)
    taken = select(NumberGivenRow.number).filter_by(**asdict(series))
    ahead = {*session.scalars(taken.where(NumberGivenRow.number > last))}
    return next(number for number in count(last + 1) if number not in ahead)


def continue_from(session: Session, series: Series, number: int) -> None:
    """Continue the series from ``number``. Raises NumberTaken if that was already given."""
    key = asdict(series)
    insert_if_absent(session, DecisionNumberRow, **key, last=0)
    session.execute(update(DecisionNumberRow).filter_by(**key).values(last=number - 1))
    # Checked after the update, whose row lock keeps others from giving a number meanwhile.
    if session.get(NumberGivenRow, (*key.values(), number)):
        raise NumberTaken(number=format_number(number, series.symbol))


def _continue_from_highest(session: Session, series: Series, least: int = 0) -> None:
    """Continue the series from its highest number, since papers are often entered out of order."""
    highest = select(func.max(NumberGivenRow.number)).filter_by(**asdict(series))
    last = max(least, session.scalar(highest) or 0)
    session.execute(update(DecisionNumberRow).filter_by(**asdict(series)).values(last=last))


def last_number(session: Session, series: Series) -> int:
    """Return the number given last, or 0 before the first."""
    found = select(DecisionNumberRow.last).filter_by(**asdict(series))
    return session.scalar(found) or 0


def give_number(session: Session, series: Series, holder: str, wanted: int = 0) -> int:
    """Assign the requested number, or else the next free one, to ``holder`` and return it.

    A holder that already has a number keeps it. The series continues from that number. A rollback
    returns it, so a failure leaves no gap. Raises NumberTaken.
    """
    key = asdict(series)
    insert_if_absent(session, DecisionNumberRow, **key, last=0)
    last = update(DecisionNumberRow).filter_by(**key)
    # Write before reading, so that concurrent callers wait at the row lock.
    counted = last.values(last=DecisionNumberRow.last + 1).returning(DecisionNumberRow.last)
    following = session.execute(counted).scalar_one()
    number = wanted or following
    while not insert_if_absent(session, NumberGivenRow, **key, number=number, decision_id=holder):
        has = select(NumberGivenRow.number).filter_by(decision_id=holder)
        if (own := session.scalar(has)) is not None:
            number = own
            break
        if wanted:
            raise NumberTaken(number=format_number(number, series.symbol))
        number += 1
    if number != following:
        session.execute(last.values(last=number))
    return number


def live_assignment(session: Session, signer_id: str, province_id: str, at: datetime) -> Assignment | None:
    """Find the signer's assignment that is valid at ``at``; of several, the latest to begin."""
    rows = session.scalars(
        select(AssignmentRow)
        .where(AssignmentRow.signer_id == signer_id, AssignmentRow.province_id == province_id)
        .order_by(AssignmentRow.valid_from.desc(), AssignmentRow.id)
    )
    given = (from_row(row, Assignment) for row in rows)
    return next((one for one in given if one.is_live(at)), None)


def assignment_on(session: Session, decision: Decision, day: date) -> Assignment | None:
    """Find the latest assignment under which the signer could sign on a day in Vietnam."""
    rows = session.scalars(
        select(AssignmentRow)
        .where(AssignmentRow.signer_id == decision.signer_id)
        .order_by(AssignmentRow.valid_from.desc(), AssignmentRow.id)
    )
    given = (from_row(row, Assignment) for row in rows)
    return next((one for one in given if is_assigned_on(one, decision, day)), None)


class SqlCertificates(Queries):
    """The Certificates port on SQLAlchemy."""

    def file(self, fingerprint: str) -> bytes:
        query = select(CertificateFileRow.content).filter_by(fingerprint=fingerprint)
        return self._find(query) or b""

    def bind(self, bound: BoundCertificate, actor: Actor, key: str, at: datetime, file: bytes = b"") -> Receipt:
        fingerprint = bound.certificate.fingerprint
        chain = certificates.certificate_chain_id(fingerprint)
        act = Act(key, actor, at, asked=sum_of(bound.holder))
        with self._transactions.write() as session:
            head = lock_chain(session, chain)
            if receipt := find_receipt_by_key(session, chain, certificates.BOUND, act):
                return receipt
            step = certificates.bind_to_holder(bound, act)
            is_new_file = bool(file) and insert_if_absent(
                session, CertificateFileRow, fingerprint=fingerprint, content=file
            )
            if (stored := session.get(CertificateRow, fingerprint)) is not None:
                if is_new_file and stored.holder == bound.holder and stored.unbound_at is None:
                    return receipt_of(next(iter(read_chain(session, chain))))
                raise CertificateTaken(subject=stored.subject, holder=stored.holder)
            session.add(_row_of(step.state))
            return append_entry(session, head, step.entry, NOBODY)

    def unbind(self, fingerprint: str, actor: Actor, key: str, at: datetime, reason: str) -> Receipt:
        chain = certificates.certificate_chain_id(fingerprint)
        act = Act(key, actor, at, reason, asked=sum_of(reason))
        with self._transactions.write() as session:
            # Locking creates a chain, which an unknown certificate must not get.
            if session.get(CertificateRow, fingerprint) is None:
                raise Unknown(noun="certificate", id=fingerprint)
            head = lock_chain(session, chain)
            if receipt := find_receipt_by_key(session, chain, certificates.UNBOUND, act):
                return receipt
            row = session.get_one(CertificateRow, fingerprint, populate_existing=True)
            step = certificates.unbound(_bound_from(row), act)
            row.unbound_at = step.state.unbound_at
            return append_entry(session, head, step.entry, NOBODY)

    def note_tried(self, fingerprint: str, actor: Actor, key: str, at: datetime) -> Receipt:
        chain, act = certificates.certificate_chain_id(fingerprint), Act(key, actor, at)
        with self._transactions.write() as session:
            if session.get(CertificateRow, fingerprint) is None:
                raise Unknown(noun="certificate", id=fingerprint)
            head = lock_chain(session, chain)
            if receipt := find_receipt_by_key(session, chain, certificates.TRIED, act):
                return receipt
            row = session.get_one(CertificateRow, fingerprint, populate_existing=True)
            step = certificates.record_test_signature(_bound_from(row), act)
            row.tried_at = step.state.tried_at
            return append_entry(session, head, step.entry, NOBODY)

    def bound_to(self, holder: str, at: datetime) -> tuple[BoundCertificate, ...]:
        query = select(CertificateRow).where(CertificateRow.holder == holder)
        found = _in_order(self._list(query))
        return tuple(bound for bound in found if bound.is_live(at))

    def all_bound(self, province_id: str) -> tuple[BoundCertificate, ...]:
        query = select(CertificateRow).where(CertificateRow.province_id == province_id)
        return _in_order(self._list(query))


def _in_order(rows: Iterable[CertificateRow]) -> tuple[BoundCertificate, ...]:
    found = (_bound_from(row) for row in rows)
    return tuple(sorted(found, key=lambda one: (one.bound_at, one.certificate.fingerprint)))


def _row_of(bound: BoundCertificate) -> CertificateRow:
    return to_row(
        bound.certificate,
        CertificateRow,
        holder=bound.holder,
        province_id=bound.province_id,
        bound_at=bound.bound_at,
        unbound_at=bound.unbound_at,
    )


def _bound_from(row: CertificateRow) -> BoundCertificate:
    return from_row(row, BoundCertificate, certificate=from_row(row, Certificate))


def named_on(session: Session, recipients: Sequence[Recipient], day: date) -> tuple[Recipient, ...]:
    """Name units as they are called on ``day``, and people as their records do now. An unknown unit
    stays as proposed."""
    units = histories(session)
    wanted = NominationRow.id.in_([one.nomination_id for one in recipients])
    cases = {case.id: case for case in session.scalars(select(NominationRow.state).where(wanted))}
    names = {case.id: case.subject_name for case in cases.values() if case.subject_id}
    names |= find_current_names(session, cases.values())
    named = (one if one.struck else replace(one, name=names.get(one.nomination_id) or one.name) for one in recipients)
    return tuple(_name_recipient(one, cases.get(one.nomination_id), units, day) for one in named)


def _name_recipient(one: Recipient, case: Nomination | None, units: UnitHistories, day: date) -> Recipient:
    if one.struck or one.unit_id not in units.by_id:
        return one
    printed = units.printed_on(one.unit_id, day)
    if case is None:
        return replace(one, unit_name=printed)
    ended = case.achieved_to or date(case.year, 12, 31)
    earlier = units.of(one.unit_id).name_on(min(ended, day))
    return replace(one, unit_name=printed, name_at_achievement="" if earlier == printed else earlier)


class SigningBatches(Queries):
    """Stores batches of decisions that are signed with one confirmation.

    A missing batch raises Unknown. Each writer updates only its own columns.
    """

    def begin(self, batch: SigningBatch) -> bool:
        """Store a new batch. Return False if it was already begun.

        Raises:
            IdempotencyKeyReused: another confirmation has the same id.
        """
        with self._transactions.write() as session:
            if not insert_if_absent(session, SigningBatchRow, **to_columns(batch, SigningBatchRow)):
                if not _find_batch(session, batch.id).is_same_request_as(batch):
                    raise IdempotencyKeyReused(key=batch.id)
                return False
            session.add_all(
                SigningBatchItemRow(batch_id=batch.id, position=place, **asdict(item))
                for place, item in enumerate(batch.items)
            )
            return True

    def batch(self, batch_id: str) -> SigningBatch:
        with self._transactions.read() as session:
            return _find_batch(session, batch_id)

    def latest(self, account_id: str, limit: int = 5) -> tuple[SigningBatch, ...]:
        """List an account's latest batches, newest first."""
        query = (
            select(SigningBatchRow)
            .where(SigningBatchRow.account_id == account_id)
            .order_by(SigningBatchRow.begun_at.desc(), SigningBatchRow.id)
            .limit(limit)
        )
        with self._transactions.read() as session:
            return _with_items(session, session.scalars(query).all())

    def mark(self, batch_id: str, item: BatchItem, at: datetime) -> None:
        """Record the result for one decision of a batch, and a heartbeat."""
        marked = (
            update(SigningBatchItemRow)
            .where(SigningBatchItemRow.batch_id == batch_id, SigningBatchItemRow.decision_id == item.decision_id)
            .values(**asdict(item))
        )
        with self._transactions.write() as session:
            session.execute(marked)
            session.execute(_of(batch_id).values(beat_at=at))

    def record_heartbeat(self, batch_id: str, at: datetime) -> bool:
        """Record a heartbeat of the batch's process, and return whether a stop was requested."""
        with self._transactions.write() as session:
            beaten = _of(batch_id).values(beat_at=at).returning(SigningBatchRow.stop_asked)
            return session.execute(beaten).scalar_one()

    def ask_stop(self, batch_id: str) -> None:
        """Ask the batch's process to start no further item. Harmless if repeated or too late."""
        with self._transactions.write() as session:
            _find_batch(session, batch_id)
            session.execute(_of(batch_id).values(stop_asked=True))

    def end(self, batch_id: str, at: datetime) -> None:
        """Record that the batch has ended, keeping an earlier end time."""
        with self._transactions.write() as session:
            still_open = _of(batch_id).where(SigningBatchRow.ended_at.is_(None))
            session.execute(still_open.values(beat_at=at, ended_at=at))


class ReadPapers(Queries):
    """Records which papers each user has read on the signing page, or left for later."""

    def note(self, account_id: str, decision: Decision, sha256: str) -> None:
        """Record that a user has read this file, with the decision's current wording."""
        self._keep(account_id, decision.id, words=hash_decision_content(decision), sha256=sha256)

    def note_fetched(self, account_id: str, decision_id: str, sha256: str) -> None:
        """Record that an API client downloaded this file for a user, who may sign only that file.

        The signing page shows it as unread, unless the user has read the same file there.
        """
        known = self.of(account_id, [decision_id]).get(decision_id)
        if known is None or known.sha256 != sha256:
            self._keep(account_id, decision_id, words="", sha256=sha256)

    def leave(self, account_id: str, decision_id: str, is_left: bool) -> None:
        """Mark a decision as left for later, or clear that mark."""
        self._keep(account_id, decision_id, is_left=is_left)

    def of(self, account_id: str, decision_ids: Iterable[str]) -> dict[str, OpenedPaper]:
        """Find what the person has read of these decisions."""
        query = select(ReadPaperRow).where(
            ReadPaperRow.account_id == account_id, ReadPaperRow.decision_id.in_(tuple(decision_ids))
        )
        return {row.decision_id: OpenedPaper(row.words, row.is_left, row.sha256) for row in self._list(query)}

    def _keep(self, account_id: str, decision_id: str, **changed: object) -> None:
        key = {"account_id": account_id, "decision_id": decision_id}
        first = {"words": "", "sha256": "", "is_left": False} | changed
        with self._transactions.write() as session:
            if not insert_if_absent(session, ReadPaperRow, **key, **first):
                session.execute(update(ReadPaperRow).filter_by(**key).values(**changed))


def _of(batch_id: str) -> Update:
    return update(SigningBatchRow).where(SigningBatchRow.id == batch_id)


def _find_batch(session: Session, batch_id: str) -> SigningBatch:
    row = session.get(SigningBatchRow, batch_id)
    if row is None:
        raise Unknown(noun="signing_batch", id=batch_id)
    return _with_items(session, (row,))[0]


def _with_items(session: Session, rows: Iterable[SigningBatchRow]) -> tuple[SigningBatch, ...]:
    rows = tuple(rows)
    if not rows:
        return ()
    query = (
        select(SigningBatchItemRow)
        .where(SigningBatchItemRow.batch_id.in_([row.id for row in rows]))
        .order_by(SigningBatchItemRow.position)
    )
    items: dict[str, list[BatchItem]] = defaultdict(list)
    for row in session.scalars(query):
        items[row.batch_id].append(from_row(row, BatchItem))
    return tuple(from_row(row, SigningBatch, items=tuple(items[row.id])) for row in rows)
