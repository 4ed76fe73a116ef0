"""Batch signing of decisions, and the results of verifying a signed file.

Each decision of a batch succeeds or fails on its own, and a failed one stays listed with its
refusal. The PIN or passphrase is not stored: the process that runs the batch holds it in memory. If
that process dies, the rest needs a new batch and the secret again.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from enum import StrEnum

from suyton.domain import errors
from suyton.domain.decision.state import NO_CORRECTIONS, Decision
from suyton.domain.hashing import hash_text

BATCH_HEARTBEAT_TIMEOUT = timedelta(seconds=60)
"""A running batch without a heartbeat for longer than this counts as interrupted."""

BATCH_FATAL_ERRORS = (
    errors.WrongSecret,
    errors.SigningKeyLockedOut,
    errors.TokenAbsent,
    errors.KeyMissing,
    errors.CertificateExpired,
    errors.CertificateRevoked,
    errors.CertificateUntrusted,
    errors.WrongCertificate,
    errors.PictureDamaged,
    errors.PictureTooLarge,
    errors.TimeStampAbsent,
    errors.TemporalUnavailable,
)
"""Errors that would recur for every decision, so they end the batch. Retrying a wrong PIN locks a token."""


class BatchAct(StrEnum):
    """The act that a batch performs on each decision."""

    SIGN = "sign"
    ISSUE = "issue"


class SigningBatchStatus(StrEnum):
    RUNNING = "running"
    STOPPING = "stopping"
    """A stop was requested; the current decision is finished first."""
    STOPPED = "stopped"
    """It ended early: a stop was requested, or the key could not sign."""
    FINISHED = "finished"
    INTERRUPTED = "interrupted"
    """The process that ran it died. It is not resumed."""


RUNNING_BATCH_STATUSES = frozenset({SigningBatchStatus.RUNNING, SigningBatchStatus.STOPPING})


class ItemStanding(StrEnum):
    WAITING = "waiting"
    DONE = "done"
    FAILED = "failed"


@dataclass(frozen=True)
class BatchItem:
    """One decision of a batch. If it failed, ``error`` and ``facts`` describe the refusal."""

    decision_id: str
    standing: ItemStanding = ItemStanding.WAITING
    """The status of this decision in the batch."""
    error: str = ""
    """The error code."""
    facts: Mapping[str, str] = field(default_factory=dict)
    """The values of the error message's placeholders."""


@dataclass(frozen=True)
class SigningBatch:
    """A list of decisions that one account confirmed for signing or issuing, with its progress."""

    id: str
    account_id: str
    act: BatchAct
    publish: bool
    """Whether to put the issued decisions on the public list."""
    items: tuple[BatchItem, ...]
    """The decisions, in processing order."""
    begun_at: datetime
    beat_at: datetime
    """The last heartbeat of the process that runs it."""
    stop_asked: bool = False
    ended_at: datetime | None = None

    @property
    def pending_decision_ids(self) -> tuple[str, ...]:
        return self._list_ids_with_status(ItemStanding.WAITING)

    @property
    def done_decision_ids(self) -> tuple[str, ...]:
        return self._list_ids_with_status(ItemStanding.DONE)

    @property
    def failed_decision_ids(self) -> tuple[str, ...]:
        return self._list_ids_with_status(ItemStanding.FAILED)

    def _list_ids_with_status(self, status: ItemStanding) -> tuple[str, ...]:
        return tuple(batch_item.decision_id for batch_item in self.items if batch_item.standing is status)

    def get_status_at(self, at: datetime) -> SigningBatchStatus:
        if self.ended_at is not None:
            return SigningBatchStatus.STOPPED if self.pending_decision_ids else SigningBatchStatus.FINISHED
        if at - self.beat_at > BATCH_HEARTBEAT_TIMEOUT:
            return SigningBatchStatus.INTERRUPTED
        return SigningBatchStatus.STOPPING if self.stop_asked else SigningBatchStatus.RUNNING

    def is_same_request_as(self, other: "SigningBatch") -> bool:
        return _build_batch_identity_key(self) == _build_batch_identity_key(other)


def _build_batch_identity_key(batch: SigningBatch) -> tuple[object, ...]:
    decision_ids = tuple(batch_item.decision_id for batch_item in batch.items)
    return batch.account_id, batch.act, batch.publish, decision_ids


def create_signing_batch(
    batch_id: str, account_id: str, act: BatchAct, decision_ids: Sequence[str], at: datetime, *, publish: bool = False
) -> SigningBatch:
    items = tuple(BatchItem(decision_id) for decision_id in dict.fromkeys(decision_ids))
    return SigningBatch(
        id=batch_id, account_id=account_id, act=act, publish=publish, items=items, begun_at=at, beat_at=at
    )


def find_next_decision_in_batch(batch: SigningBatch) -> str | None:
    """Return the next decision to process; None if the batch is done, ended or stopping."""
    if batch.ended_at is not None or batch.stop_asked:
        return None
    return next(iter(batch.pending_decision_ids), None)


def mark_decision_done_in_batch(batch: SigningBatch, decision_id: str, at: datetime) -> SigningBatch:
    return _replace_batch_item(batch, BatchItem(decision_id, ItemStanding.DONE), at)


def mark_decision_failed_in_batch(
    batch: SigningBatch, decision_id: str, error: errors.DomainError, at: datetime
) -> SigningBatch:
    """Mark a decision as failed, and end the batch if the error is in ``BATCH_FATAL_ERRORS``."""
    updated_item = BatchItem(decision_id, ItemStanding.FAILED, error.code, error.facts)
    after = _replace_batch_item(batch, updated_item, at)
    return end_batch(after, at) if isinstance(error, BATCH_FATAL_ERRORS) else after


def request_batch_stop(batch: SigningBatch) -> SigningBatch:
    """Request that the batch stop after the current decision. An ended batch is unchanged."""
    return batch if batch.ended_at is not None else replace(batch, stop_asked=True)


def end_batch(batch: SigningBatch, at: datetime) -> SigningBatch:
    return batch if batch.ended_at is not None else replace(batch, beat_at=at, ended_at=at)


def _replace_batch_item(batch: SigningBatch, updated_item: BatchItem, at: datetime) -> SigningBatch:
    items = tuple(
        updated_item if old_item.decision_id == updated_item.decision_id else old_item for old_item in batch.items
    )
    return replace(batch, items=items, beat_at=at)


@dataclass(frozen=True)
class SignatureFacts:
    """One signature in a PDF."""

    field: str
    """``Signature`` for the person, ``Seal`` for the office. Other tools may use any name."""
    subject: str
    """The distinguished name of the certificate's owner."""
    fingerprint: str
    intact: bool
    """Whether the signed bytes are unchanged (the digest matches)."""
    valid: bool
    """Whether the signature verifies against the certificate and uses a secure digest algorithm."""
    trusted: bool
    """Whether the certificate chains to a trusted root, and was valid and not revoked."""
    covers_file: bool
    """Whether only allowed changes follow it: the number, later signatures and time stamps."""
    signed_at: datetime | None
    """The signer's local time or, if ``time_attested``, that of a time-stamp authority."""
    time_attested: bool
    level: str
    """``B-B``, ``B-T``, ``B-LT`` or ``B-LTA`` (ETSI EN 319 142-1)."""
    fault: str = ""
    """The error code of the first failed check, such as ``certificate_revoked``."""
    sha256: str = ""
    """SHA-256 hash of the file up to this signature, as the audit log records it."""


@dataclass(frozen=True)
class Examination:
    """The result of verifying a PDF's digital signatures; ``readable`` is False if it is not a PDF."""

    sha256: str
    readable: bool
    signatures: tuple[SignatureFacts, ...] = ()
    whole: bool = False
    """Whether the last signature covers every byte of the file."""
    proof: str = ""
    """The transparency log proof embedded in the file, not yet verified."""

    def check_signatures(self) -> None:
        for signature in self.signatures:
            if signature.fault:
                raise errors.EarlierSignatureInvalid(subject=signature.subject, cause=signature.fault)


@dataclass(frozen=True)
class OpenedPaper:
    """A record that a person has read the paper of a decision that awaits them."""

    words: str
    """The content hash of what was read. If the content changes, the paper is unread again."""
    is_left: bool = False
    """Whether the reader has put the decision aside, so that it is not signed with the others."""
    sha256: str = ""
    """SHA-256 hash of the file that was read."""

    def is_of(self, prepared_decision: Decision) -> bool:
        """Return whether this is a reading of the prepared file, or of all its words and prizes."""
        is_same_file = prepared_decision.paper is not None and prepared_decision.paper.sha256 == self.sha256
        return is_same_file or self.words == hash_decision_content(prepared_decision)

    def check_same_file_as_read(self, prepared_decision: Decision) -> None:
        """Raise ChangedSinceReading unless the file to be signed is exactly the file that the signer read.

        Since the reading, a unit may have been renamed, the base wage raised or a template changed.
        """
        if self.sha256 and prepared_decision.paper and self.sha256 != prepared_decision.paper.sha256:
            raise errors.ChangedSinceReading(title=prepared_decision.title)


def hash_decision_content(decision: Decision) -> str:
    """Return the SHA-256 hash of a decision's content: names, citations, prizes and terms.

    The corrected details are appended only if there are any, so that the stored hashes of other decisions stay valid.
    """
    recipient_values = [
        (
            recipient.nomination_id,
            str(recipient.line),
            recipient.corrected_name,
            recipient.merit,
            recipient.prize_vnd,
        )
        for recipient in decision.current_recipients
    ]
    terms = decision.effective_on, decision.proposal, decision.copies_to, decision.explanation
    corrections = [
        recipient.corrected for recipient in decision.current_recipients if recipient.corrected != NO_CORRECTIONS
    ]
    workplaces = [correction.workplace for correction in corrections if correction.changes_workplace]
    printed_details = [correction.printed_details for correction in corrections if correction.changes_printed_details]
    content = repr(
        (
            decision.kind.value,
            decision.award_id,
            decision.title,
            recipient_values,
            terms,
            *corrections,
            *workplaces,
            *printed_details,
        )
    )
    return hash_text(content)
