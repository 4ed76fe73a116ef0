"""Signing many decisions at once, and what can be said of a signed file.

Each succeeds or fails on its own; what fails stays in the list with its own refusal. No secret is
here: the process that runs the batch holds it in memory, and if that process dies, what is left
needs a new batch and the secret anew.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from enum import StrEnum
from hashlib import sha256

from suyton.domain import errors
from suyton.domain.decision.decision import AS_PRINTED, Decision

SILENCE = timedelta(seconds=60)
"""A running batch that gave no sign of life for longer has lost its process."""

FATAL = (
    errors.WrongSecret,
    errors.KeyResting,
    errors.TokenAbsent,
    errors.KeyMissing,
    errors.CertificateExpired,
    errors.CertificateRevoked,
    errors.CertificateUntrusted,
    errors.WrongCertificate,
    errors.PictureDamaged,
    errors.PictureTooLarge,
    errors.TimeStampAbsent,
    errors.EngineAway,
)
"""Refusals that any further decision would meet too, so they end the batch. A token locks itself
after a few wrong PINs, so a wrong one must not be tried twice."""


class BatchAct(StrEnum):
    """What is done to each decision; the acts of the same name on one."""

    SIGN = "sign"
    ISSUE = "issue"


class BatchStanding(StrEnum):
    RUNNING = "running"
    STOPPING = "stopping"
    """A stop was asked for; the decision in hand is finished first."""
    STOPPED = "stopped"
    """It ended before its list did: a stop was asked for, or the key could not sign."""
    FINISHED = "finished"
    INTERRUPTED = "interrupted"
    """The process that ran it died; nobody goes on with it."""


UNDER_WAY = frozenset({BatchStanding.RUNNING, BatchStanding.STOPPING})


class ItemStanding(StrEnum):
    WAITING = "waiting"
    DONE = "done"
    FAILED = "failed"


@dataclass(frozen=True)
class BatchItem:
    """One decision of the list. ``error`` and ``facts`` say what refused it, where it failed."""

    decision_id: str
    standing: ItemStanding = ItemStanding.WAITING
    error: str = ""
    facts: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class SigningBatch:
    """One confirmation, by one account, and how far it has come."""

    id: str
    account_id: str
    act: BatchAct
    publish: bool
    """Whether what is issued is put on the public list."""
    items: tuple[BatchItem, ...]
    """In the order in which they are done."""
    begun_at: datetime
    beat_at: datetime
    """The last sign of life of the process that runs it."""
    stop_asked: bool = False
    ended_at: datetime | None = None

    @property
    def left(self) -> tuple[str, ...]:
        """The decisions that were never tried."""
        return self._with(ItemStanding.WAITING)

    @property
    def done(self) -> tuple[str, ...]:
        return self._with(ItemStanding.DONE)

    @property
    def failed(self) -> tuple[str, ...]:
        return self._with(ItemStanding.FAILED)

    def _with(self, standing: ItemStanding) -> tuple[str, ...]:
        return tuple(one.decision_id for one in self.items if one.standing is standing)

    def standing(self, at: datetime) -> BatchStanding:
        """How the batch stands at ``at``."""
        if self.ended_at is not None:
            return BatchStanding.STOPPED if self.left else BatchStanding.FINISHED
        if at - self.beat_at > SILENCE:
            return BatchStanding.INTERRUPTED
        return BatchStanding.STOPPING if self.stop_asked else BatchStanding.RUNNING

    def asks_the_same_as(self, other: "SigningBatch") -> bool:
        """Whether both are one confirmation, sent twice."""
        return _list_asked(self) == _list_asked(other)


def _list_asked(batch: SigningBatch) -> tuple[object, ...]:
    ids = tuple(one.decision_id for one in batch.items)
    return batch.account_id, batch.act, batch.publish, ids


def begin_batch(
    batch_id: str,
    account_id: str,
    act: BatchAct,
    decision_ids: Sequence[str],
    at: datetime,
    *,
    publish: bool = False,
) -> SigningBatch:
    """A new batch; a decision named twice is done once."""
    items = tuple(BatchItem(one) for one in dict.fromkeys(decision_ids))
    return SigningBatch(batch_id, account_id, act, publish, items, at, at)


def next_item(batch: SigningBatch) -> str | None:
    """The decision to do next; None where nothing is left or no more is to be done."""
    if batch.ended_at is not None or batch.stop_asked:
        return None
    return next(iter(batch.left), None)


def mark_done(batch: SigningBatch, decision_id: str, at: datetime) -> SigningBatch:
    """Note in the batch that this decision is signed or issued."""
    return _mark_item(batch, BatchItem(decision_id, ItemStanding.DONE), at)


def mark_failed(
    batch: SigningBatch, decision_id: str, error: errors.DomainError, at: datetime
) -> SigningBatch:
    """Note in the batch that this decision was refused. A refusal that every other one would meet
    too ends the whole batch."""
    item = BatchItem(decision_id, ItemStanding.FAILED, error.code, error.facts)
    after = _mark_item(batch, item, at)
    return end_batch(after, at) if isinstance(error, FATAL) else after


def stop_wanted(batch: SigningBatch) -> SigningBatch:
    """Ask the batch to begin nothing further. One that has ended or was asked stays as it is."""
    return batch if batch.ended_at is not None else replace(batch, stop_asked=True)


def end_batch(batch: SigningBatch, at: datetime) -> SigningBatch:
    """Note that the batch's process does no more of it. The first end stays."""
    return batch if batch.ended_at is not None else replace(batch, beat_at=at, ended_at=at)


def _mark_item(batch: SigningBatch, item: BatchItem, at: datetime) -> SigningBatch:
    items = tuple(item if one.decision_id == item.decision_id else one for one in batch.items)
    return replace(batch, items=items, beat_at=at)


@dataclass(frozen=True)
class SignatureFacts:
    """One signature in a PDF."""

    field: str
    """``Signature`` of the person, ``Seal`` of the office; other tools may name theirs freely."""
    subject: str
    fingerprint: str
    intact: bool
    """What was signed is unchanged (the digest agrees)."""
    valid: bool
    """The signature is the certificate's own (the cryptography agrees), over a digest that is not
    broken."""
    trusted: bool
    """The certificate leads to a root that is trusted here, and was valid and not revoked."""
    covers_file: bool
    """Nothing was added after it but what may be: the number, later signatures, proofs of time."""
    signed_at: datetime | None
    """As the signer's machine said, or as a time-stamp authority attests (``time_attested``)."""
    time_attested: bool
    level: str
    """``B-B``, ``B-T``, ``B-LT`` or ``B-LTA`` (ETSI EN 319 142-1)."""
    fault: str = ""
    """The code of the first fact that does not hold, such as ``certificate_revoked``."""
    sha256: str = ""
    """Of the file as it was with this signature: the book names it so."""


@dataclass(frozen=True)
class Examination:
    """A file as it was examined; ``readable`` is False for what is no PDF at all."""

    sha256: str
    readable: bool
    signatures: tuple[SignatureFacts, ...] = ()
    whole: bool = False
    """The last signature covers every byte of the file."""
    proof: str = ""
    """What the file itself says to prove that it stands in the transparency log; not yet believed."""

    def check_signatures(self) -> None:
        """Raise EarlierSignatureInvalid if a signature in the file has a fault."""
        for one in self.signatures:
            if one.fault:
                raise errors.EarlierSignatureInvalid(subject=one.subject, cause=one.fault)


@dataclass(frozen=True)
class OpenedPaper:
    """That a person has read the paper of a decision that waits for them."""

    words: str
    """The sum of what it said then: once it says something else, it is unread again."""
    is_left: bool = False
    """The reader leaves it for later: it is not signed with the others."""
    sha256: str = ""
    """Of the file that they had before them."""

    def is_of(self, decision: Decision) -> bool:
        """Whether the decision still says what was read."""
        return self.words == sum_of_words(decision)

    def check_signs(self, prepared: Decision) -> None:
        """Check that the file to be signed is to the byte what was read; raises ReadOtherwise.

        Between the two a unit may have been renamed, a wage raised, a template changed.
        """
        if self.sha256 and prepared.paper and self.sha256 != prepared.paper.sha256:
            raise errors.ReadOtherwise(title=prepared.title)


def sum_of_words(decision: Decision) -> str:
    """Return the SHA-256 of all that a decision's paper says of its own: names, merits, money, terms."""
    named = [
        (one.nomination_id, one.honoured_name, one.corrected_name, one.merit, one.prize_vnd)
        for one in decision.standing
    ]
    terms = decision.effective_on, decision.proposal, decision.copies_to, decision.explanation
    more = [one.corrected for one in decision.standing if one.corrected != AS_PRINTED]
    said = repr((decision.kind.value, decision.award_id, decision.title, named, terms, *more))
    return sha256(said.encode()).hexdigest()
