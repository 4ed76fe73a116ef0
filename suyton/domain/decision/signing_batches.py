"""Batches in which one account signs or issues many decisions.

Each decision of a batch succeeds or fails on its own, and a failed one stays listed with its
refusal. The PIN or passphrase is not stored: the process that runs the batch holds it in memory. If
that process dies, the rest needs a new batch and the secret again.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from enum import StrEnum

from suyton.domain import errors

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
    heartbeat_at: datetime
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
        if at - self.heartbeat_at > BATCH_HEARTBEAT_TIMEOUT:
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
        id=batch_id, account_id=account_id, act=act, publish=publish, items=items, begun_at=at, heartbeat_at=at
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
    return batch if batch.ended_at is not None else replace(batch, heartbeat_at=at, ended_at=at)


def _replace_batch_item(batch: SigningBatch, updated_item: BatchItem, at: datetime) -> SigningBatch:
    items = tuple(
        updated_item if old_item.decision_id == updated_item.decision_id else old_item for old_item in batch.items
    )
    return replace(batch, items=items, heartbeat_at=at)
