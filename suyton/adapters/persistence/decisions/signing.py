"""Signing: authority checks, decision numbers, certificates, batches and papers read."""

from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import asdict, dataclass, replace
from datetime import date, datetime
from itertools import count

from sqlalchemy import Update, delete, func, select, update
from sqlalchemy.orm import Session

from suyton.adapters.persistence.accounts.directory import load_signer_actor
from suyton.adapters.persistence.audit.log import (
    NO_FILTER_KEYS,
    append_audit_entry,
    build_receipt,
    find_receipt_by_key,
    insert_if_absent,
    lock_audit_chain,
    read_chain_entries,
)
from suyton.adapters.persistence.decisions.changes import refresh_cited_grant_details
from suyton.adapters.persistence.decisions.reserved_numbers import (
    check_numbering_allowed,
    take_reserved_number,
)
from suyton.adapters.persistence.mapping import dataclass_to_columns, from_row, to_row
from suyton.adapters.persistence.organisation.unit_histories import read_unit_histories
from suyton.adapters.persistence.records.subject_names import find_current_nominee_names
from suyton.adapters.persistence.records.title_prizes import map_prize_deductions
from suyton.adapters.persistence.tables.cases import DecisionNumberRow, NominationRow, NumberGivenRow
from suyton.adapters.persistence.tables.organisation import AssignmentRow, OwnPapersRow
from suyton.adapters.persistence.tables.signing import (
    CertificateFileRow,
    CertificateRow,
    ReadDraftRow,
    SigningBatchItemRow,
    SigningBatchRow,
)
from suyton.adapters.persistence.transactions import Queries
from suyton.domain import errors
from suyton.domain.audit import SIGNER_LEFT_FACT, Receipt, hash_user_input
from suyton.domain.authority import Actor, Assignment
from suyton.domain.calendar import to_local_date
from suyton.domain.decision import certificates
from suyton.domain.decision.certificates import BoundCertificate, Certificate
from suyton.domain.decision.issuing import deduct_prize_already_paid, get_decision_date, is_signer_assigned_on
from suyton.domain.decision.procedure import ENTRY_CORRECTED, NUMBER_RELEASED, RENUMBERED, DecisionStage
from suyton.domain.decision.recipient_names import rename_recipients
from suyton.domain.decision.signing import BatchItem, OpenedPaper, SigningBatch, hash_decision_content
from suyton.domain.decision.state import Decision, Recipient, format_decision_number, has_signer_left
from suyton.domain.procedure import Act, Step


def check_and_number_decision(
    session: Session, step: Step[Decision], previous_stage: DecisionStage | None
) -> Step[Decision]:
    """Check a signing step, or give a numbering step its number. Other steps pass unchanged.

    Raises:
        NoLiveAssignment: the assignment was revoked, or ran out, before the signature.
        DocumentNotPrepared: a unit or person was renamed since the paper was prepared.
    """
    decision = step.state
    if step.entry.tag in {RENUMBERED, ENTRY_CORRECTED}:
        if decision.is_on_paper:
            _check_hand_signer_was_assigned(session, decision)
        return _correct_decision_number(session, step)
    if decision.stage is previous_stage or step.entry.tag == NUMBER_RELEASED:
        return step

    if decision.is_on_paper and decision.dated_on is not None:
        _check_hand_signer_was_assigned(session, decision)
        return _assign_decision_number(session, step, decision.dated_on.year)

    if decision.stage is DecisionStage.SIGNED and decision.signed_at is not None:
        if decision.assignment_id:
            _check_assignment_live(session, decision, decision.signed_at)
        if list_recipients_as_of(session, decision, decision.signed_at) != decision.recipients:
            raise errors.DocumentNotPrepared(title=decision.title)

    if decision.stage is DecisionStage.NUMBERED and decision.dated_on is not None:
        if has_signer_left(load_signer_actor(session, decision.signer_id), decision, decision.dated_on):
            step = Step(
                decision, replace(step.entry, facts={**step.entry.facts, SIGNER_LEFT_FACT: decision.signer_name})
            )
        return _assign_decision_number(session, step, decision.dated_on.year)
    return step


def list_recipients_as_of(session: Session, decision: Decision, at: datetime) -> tuple[Recipient, ...]:
    """Return the recipients with their names as of ``at``, deducting the prizes of their other titles of that day.

    A correction or cancellation uses the details of the grant it refers to.
    """
    if decision.refers_to:
        return refresh_cited_grant_details(session, decision).recipients
    day = to_local_date(at)
    recipients = with_current_recipient_names(session, decision.recipients, day)
    if not decision.is_title:
        return recipients
    deductions = map_prize_deductions(session, [decision], day)
    return tuple(
        deduct_prize_already_paid(recipient, deductions.get(recipient.nomination_id, 0)) for recipient in recipients
    )


def _check_assignment_live(session: Session, decision: Decision, at: datetime) -> None:
    # Locked, so that a revocation is either before this signature or after it.
    row = session.get(AssignmentRow, decision.assignment_id, with_for_update=True)
    assignment = from_row(row, Assignment) if row else None
    if assignment is None or assignment.signer_id != decision.signer_id or not assignment.is_live(at):
        raise errors.NoLiveAssignment(signer=decision.signer_name)


def _check_hand_signer_was_assigned(session: Session, decision: Decision) -> None:
    """Raise NoLiveAssignment unless the assignment was valid on the date of a hand signature."""
    row = session.get(AssignmentRow, decision.assignment_id, with_for_update=True)
    if decision.assignment_id and not (
        row and is_signer_assigned_on(from_row(row, Assignment), decision, get_decision_date(decision))
    ):
        day = get_decision_date(decision).isoformat()
        raise errors.NoLiveAssignment(signer=decision.signer_name, variant="on_day", day=day)


@dataclass(frozen=True)
class NumberSeries:
    """The sequence of numbers with one symbol that a province issues in a year."""

    province_id: str
    year: int
    symbol: str


def _assign_decision_number(session: Session, step: Step[Decision], year: int) -> Step[Decision]:
    """Give the decision its number; the audit entry names the numbers that were skipped."""
    decision = step.state
    facts = dict(step.entry.facts)
    check_numbering_allowed(session, decision)

    series = NumberSeries(decision.province_id, year, decision.symbol)
    last_number = read_last_number_of_series(session, series)
    typed_digits, _, _symbol = decision.number.partition("/")
    requested_number = int(typed_digits or 0)  # 0 asks for the next free number.
    settings_row = session.get(OwnPapersRow, decision.province_id)
    if not requested_number and settings_row and settings_row.settings.is_register_shared:
        # Other papers share this number series, so the clerk must type the number.
        raise errors.NumberMissing()

    reserved_number = take_reserved_number(session, decision, year, requested_number)
    number = allocate_number(session, series, decision.id, reserved_number or requested_number)
    if decision.is_on_paper or reserved_number:
        _continue_series_from_highest(session, series, last_number)

    facts["number"] = format_decision_number(number, series.symbol)
    if requested_number > last_number + 1:
        facts["passed_over"] = f"{last_number + 1} - {number - 1}"
    after = replace(decision, number=facts["number"])
    return Step(after, replace(step.entry, facts=facts))


def _correct_decision_number(session: Session, step: Step[Decision]) -> Step[Decision]:
    """Free the decision's old number, and allocate the corrected one."""
    decision = step.state
    if decision.dated_on is None:
        raise errors.DocumentNotPrepared(title=decision.title)
    series = NumberSeries(decision.province_id, decision.dated_on.year, decision.symbol)
    check_numbering_allowed(session, decision)

    session.execute(delete(NumberGivenRow).filter_by(decision_id=decision.id))
    requested_number = int(decision.number.partition("/")[0])
    reserved_number = take_reserved_number(session, decision, series.year, requested_number)
    allocate_number(session, series, decision.id, requested_number)
    if decision.is_on_paper or reserved_number:
        _continue_series_from_highest(session, series)
    return Step(decision, replace(step.entry, facts={**step.entry.facts, "number": decision.number}))


def release_decision_number(session: Session, decision: Decision) -> None:
    """Free a decision's number; if it was the last one assigned, it is assigned again next."""
    row = session.scalar(select(NumberGivenRow).filter_by(decision_id=decision.id))
    if row is None:
        return
    # After an annulment a signed sheet may bear the number, and is still to be entered.
    if not decision.is_on_paper:
        series = NumberSeries(row.province_id, row.year, row.symbol)
        update_if_last = update(DecisionNumberRow).filter_by(**asdict(series), last=row.number)
        session.execute(update_if_last.values(last=row.number - 1))
    session.delete(row)


def peek_next_number(session: Session, series: NumberSeries) -> int:
    last_number = read_last_number_of_series(session, series)
    query = select(NumberGivenRow.number).filter_by(**asdict(series))
    taken_numbers = {*session.scalars(query.where(NumberGivenRow.number > last_number))}
    return next(number for number in count(last_number + 1) if number not in taken_numbers)


def set_next_number_of_series(session: Session, series: NumberSeries, number: int) -> None:
    """Make ``number`` the next number of the series; raise NumberTaken if it was already assigned."""
    key = asdict(series)
    insert_if_absent(session, DecisionNumberRow, **key, last=0)
    session.execute(update(DecisionNumberRow).filter_by(**key).values(last=number - 1))
    # Checked after the update, whose row lock keeps others from giving a number meanwhile.
    if session.get(NumberGivenRow, (*key.values(), number)):
        raise errors.NumberTaken(number=format_decision_number(number, series.symbol))


def _continue_series_from_highest(session: Session, series: NumberSeries, minimum: int = 0) -> None:
    """Continue the series from its highest number, since papers are often entered out of order."""
    highest = select(func.max(NumberGivenRow.number)).filter_by(**asdict(series))
    last = max(minimum, session.scalar(highest) or 0)
    session.execute(update(DecisionNumberRow).filter_by(**asdict(series)).values(last=last))


def read_last_number_of_series(session: Session, series: NumberSeries) -> int:
    query = select(DecisionNumberRow.last).filter_by(**asdict(series))
    return session.scalar(query) or 0


def allocate_number(session: Session, series: NumberSeries, holder_id: str, requested: int = 0) -> int:
    """Give ``holder_id`` the requested or next free number, unless it has one; raise NumberTaken.

    The series continues from that number, and a rollback frees it, so a failure leaves no gap.
    """
    key = asdict(series)
    insert_if_absent(session, DecisionNumberRow, **key, last=0)
    update_series = update(DecisionNumberRow).filter_by(**key)
    # Write before reading, so that concurrent callers wait at the row lock.
    increment = update_series.values(last=DecisionNumberRow.last + 1).returning(DecisionNumberRow.last)
    next_number = session.execute(increment).scalar_one()

    number = requested or next_number
    while not insert_if_absent(session, NumberGivenRow, **key, number=number, decision_id=holder_id):
        holder_query = select(NumberGivenRow.number).filter_by(decision_id=holder_id)
        if (existing_number := session.scalar(holder_query)) is not None:
            number = existing_number
            break
        if requested:
            raise errors.NumberTaken(number=format_decision_number(number, series.symbol))
        number += 1

    if number != next_number:
        session.execute(update_series.values(last=number))
    return number


def find_live_assignment(session: Session, signer_id: str, province_id: str, at: datetime) -> Assignment | None:
    """Find the signer's assignment that is valid at ``at``; of several, the latest to begin."""
    rows = session.scalars(
        select(AssignmentRow)
        .where(AssignmentRow.signer_id == signer_id, AssignmentRow.province_id == province_id)
        .order_by(AssignmentRow.valid_from.desc(), AssignmentRow.id)
    )
    assignments = (from_row(row, Assignment) for row in rows)
    return next((assignment for assignment in assignments if assignment.is_live(at)), None)


def find_assignment_on_day(session: Session, decision: Decision, day: date) -> Assignment | None:
    """Find the latest assignment under which the signer could sign on a day in Vietnam."""
    rows = session.scalars(
        select(AssignmentRow)
        .where(AssignmentRow.signer_id == decision.signer_id)
        .order_by(AssignmentRow.valid_from.desc(), AssignmentRow.id)
    )
    assignments = (from_row(row, Assignment) for row in rows)
    return next((assignment for assignment in assignments if is_signer_assigned_on(assignment, decision, day)), None)


class SqlCertificates(Queries):
    def list_files(self) -> tuple[bytes, ...]:
        return self._list_values(select(CertificateFileRow.content))

    def file(self, fingerprint: str) -> bytes:
        query = select(CertificateFileRow.content).filter_by(fingerprint=fingerprint)
        return self._find_first_value(query) or b""

    def bind(self, bound: BoundCertificate, actor: Actor, key: str, at: datetime, file: bytes = b"") -> Receipt:
        """Bind a certificate to its holder; raise CertificateTaken if it was bound before."""
        fingerprint = bound.certificate.fingerprint
        chain = certificates.certificate_chain_id(fingerprint)
        act = Act(key, actor, at, asked=hash_user_input(bound.holder))
        with self._transactions.open_write_session() as session:
            head = lock_audit_chain(session, chain)
            if receipt := find_receipt_by_key(session, chain, certificates.BOUND, act):
                return receipt

            step = certificates.bind_certificate_to_holder(bound, act)
            is_new_file = bool(file) and insert_if_absent(
                session, CertificateFileRow, fingerprint=fingerprint, content=file
            )
            if (row := session.get(CertificateRow, fingerprint)) is not None:
                if is_new_file and row.holder == bound.holder and row.unbound_at is None:
                    # The call only supplied the file of an existing binding, so it gets that binding's receipt.
                    return build_receipt(next(iter(read_chain_entries(session, chain))))
                raise errors.CertificateTaken(subject=row.subject, holder=row.holder)

            session.add(_build_certificate_row(step.state))
            return append_audit_entry(session, head, step.entry, NO_FILTER_KEYS)

    def unbind(self, fingerprint: str, actor: Actor, key: str, at: datetime, reason: str) -> Receipt:
        chain = certificates.certificate_chain_id(fingerprint)
        act = Act(key, actor, at, reason, asked=hash_user_input(reason))
        with self._transactions.open_write_session() as session:
            # Locking creates a chain, which an unknown certificate must not get.
            if session.get(CertificateRow, fingerprint) is None:
                raise errors.Unknown(noun="certificate", id=fingerprint)
            head = lock_audit_chain(session, chain)
            if receipt := find_receipt_by_key(session, chain, certificates.UNBOUND, act):
                return receipt

            row = session.get_one(CertificateRow, fingerprint, populate_existing=True)
            step = certificates.unbind_signing_certificate(_build_bound_certificate(row), act)
            row.unbound_at = step.state.unbound_at
            return append_audit_entry(session, head, step.entry, NO_FILTER_KEYS)

    def note_tried(self, fingerprint: str, actor: Actor, key: str, at: datetime) -> Receipt:
        chain = certificates.certificate_chain_id(fingerprint)
        act = Act(key, actor, at)
        with self._transactions.open_write_session() as session:
            if session.get(CertificateRow, fingerprint) is None:
                raise errors.Unknown(noun="certificate", id=fingerprint)
            head = lock_audit_chain(session, chain)
            if receipt := find_receipt_by_key(session, chain, certificates.TRIED, act):
                return receipt

            row = session.get_one(CertificateRow, fingerprint, populate_existing=True)
            step = certificates.record_test_signature(_build_bound_certificate(row), act)
            row.tried_at = step.state.tried_at
            return append_audit_entry(session, head, step.entry, NO_FILTER_KEYS)

    def bound_to(self, holder: str, at: datetime) -> tuple[BoundCertificate, ...]:
        query = select(CertificateRow).where(CertificateRow.holder == holder)
        bindings = _build_sorted_certificates(self._list_values(query))
        return tuple(binding for binding in bindings if binding.is_bound_at(at))

    def all_bound(self, province_id: str) -> tuple[BoundCertificate, ...]:
        query = select(CertificateRow).where(CertificateRow.province_id == province_id)
        return _build_sorted_certificates(self._list_values(query))


def _build_sorted_certificates(rows: Iterable[CertificateRow]) -> tuple[BoundCertificate, ...]:
    bindings = (_build_bound_certificate(row) for row in rows)
    return tuple(sorted(bindings, key=lambda binding: (binding.bound_at, binding.certificate.fingerprint)))


def _build_certificate_row(bound: BoundCertificate) -> CertificateRow:
    return to_row(
        bound.certificate,
        CertificateRow,
        holder=bound.holder,
        province_id=bound.province_id,
        bound_at=bound.bound_at,
        unbound_at=bound.unbound_at,
    )


def _build_bound_certificate(row: CertificateRow) -> BoundCertificate:
    return from_row(row, BoundCertificate, certificate=from_row(row, Certificate))


def with_current_recipient_names(session: Session, recipients: Sequence[Recipient], day: date) -> tuple[Recipient, ...]:
    units = read_unit_histories(session)
    is_listed = NominationRow.id.in_([recipient.nomination_id for recipient in recipients])
    cases = {case.id: case for case in session.scalars(select(NominationRow.state).where(is_listed))}
    return rename_recipients(recipients, cases, find_current_nominee_names(session, cases.values()), units, day)


class SigningBatches(Queries):
    """Stores batches of decisions signed with one confirmation; each writer updates only its own columns.

    An unknown batch raises Unknown.
    """

    def begin_batch(self, batch: SigningBatch) -> bool:
        """Store a new batch; return False if it exists. Raise IdempotencyKeyReused if a different batch has its id."""
        with self._transactions.open_write_session() as session:
            if not insert_if_absent(session, SigningBatchRow, **dataclass_to_columns(batch, SigningBatchRow)):
                if not _require_batch(session, batch.id).is_same_request_as(batch):
                    raise errors.IdempotencyKeyReused(key=batch.id)
                return False
            session.add_all(
                SigningBatchItemRow(batch_id=batch.id, position=position, **asdict(item))
                for position, item in enumerate(batch.items)
            )
            return True

    def get_batch(self, batch_id: str) -> SigningBatch:
        with self._transactions.open_read_session() as session:
            return _require_batch(session, batch_id)

    def list_latest_batches(self, account_id: str, limit: int = 5) -> tuple[SigningBatch, ...]:
        query = (
            select(SigningBatchRow)
            .where(SigningBatchRow.account_id == account_id)
            .order_by(SigningBatchRow.begun_at.desc(), SigningBatchRow.id)
            .limit(limit)
        )
        with self._transactions.open_read_session() as session:
            return _load_batches_with_items(session, session.scalars(query).all())

    def record_item_result(self, batch_id: str, item: BatchItem, at: datetime) -> None:
        """Record the result for one decision of a batch, and a heartbeat."""
        update_item = (
            update(SigningBatchItemRow)
            .where(SigningBatchItemRow.batch_id == batch_id, SigningBatchItemRow.decision_id == item.decision_id)
            .values(**asdict(item))
        )
        with self._transactions.open_write_session() as session:
            session.execute(update_item)
            session.execute(_build_batch_update(batch_id).values(beat_at=at))

    def record_heartbeat(self, batch_id: str, at: datetime) -> bool:
        """Record a heartbeat of the batch's process, and return whether a stop was requested."""
        with self._transactions.open_write_session() as session:
            beaten = _build_batch_update(batch_id).values(beat_at=at).returning(SigningBatchRow.stop_asked)
            return session.execute(beaten).scalar_one()

    def request_stop(self, batch_id: str) -> None:
        """Ask the batch's process to start no further item. Harmless if repeated or too late."""
        with self._transactions.open_write_session() as session:
            _require_batch(session, batch_id)
            session.execute(_build_batch_update(batch_id).values(stop_asked=True))

    def record_batch_ended(self, batch_id: str, at: datetime) -> None:
        """Record that the batch has ended, keeping an earlier end time."""
        with self._transactions.open_write_session() as session:
            still_open = _build_batch_update(batch_id).where(SigningBatchRow.ended_at.is_(None))
            session.execute(still_open.values(beat_at=at, ended_at=at))


class ReadDrafts(Queries):
    """Records which draft decisions each user has read on the signing page, or left for later."""

    def record_paper_read(self, account_id: str, decision: Decision, sha256: str) -> None:
        """Record that a user has read this file, with the decision's current wording."""
        self._upsert_read_status(account_id, decision.id, words=hash_decision_content(decision), sha256=sha256)

    def record_content_read(self, account_id: str, decision_id: str, content_hash: str) -> None:
        """Record that a user was shown these words and prizes, but not the file."""
        self._upsert_read_status(account_id, decision_id, words=content_hash)

    def record_briefing_read(self, account_id: str, decision: Decision) -> None:
        """Record only a user's first reading, since a later one may show other words under the same revision."""
        status = self.find_read_status(account_id, [decision.id]).get(decision.id)
        if status is None or not status.words:
            self.record_content_read(account_id, decision.id, hash_decision_content(decision))

    def record_api_download(self, account_id: str, decision_id: str, sha256: str) -> None:
        """Record that an API client downloaded this file for a user, who may sign only that file."""
        status = self.find_read_status(account_id, [decision_id]).get(decision_id)
        if status is None or status.sha256 != sha256:
            self._upsert_read_status(account_id, decision_id, words="", sha256=sha256)

    def set_left_for_later(self, account_id: str, decision_id: str, is_left: bool) -> None:
        self._upsert_read_status(account_id, decision_id, is_left=is_left)

    def find_read_status(self, account_id: str, decision_ids: Iterable[str]) -> dict[str, OpenedPaper]:
        query = select(ReadDraftRow).where(
            ReadDraftRow.account_id == account_id, ReadDraftRow.decision_id.in_(tuple(decision_ids))
        )
        return {row.decision_id: OpenedPaper(row.words, row.is_left, row.sha256) for row in self._list_values(query)}

    def _upsert_read_status(self, account_id: str, decision_id: str, **changed: object) -> None:
        key = {"account_id": account_id, "decision_id": decision_id}
        initial = {"words": "", "sha256": "", "is_left": False} | changed
        with self._transactions.open_write_session() as session:
            if not insert_if_absent(session, ReadDraftRow, **key, **initial):
                session.execute(update(ReadDraftRow).filter_by(**key).values(**changed))


def _build_batch_update(batch_id: str) -> Update:
    return update(SigningBatchRow).where(SigningBatchRow.id == batch_id)


def _require_batch(session: Session, batch_id: str) -> SigningBatch:
    row = session.get(SigningBatchRow, batch_id)
    if row is None:
        raise errors.Unknown(noun="signing_batch", id=batch_id)
    return _load_batches_with_items(session, (row,))[0]


def _load_batches_with_items(session: Session, rows: Iterable[SigningBatchRow]) -> tuple[SigningBatch, ...]:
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
