"""Tables for the audit log, which triggers protect from changes, and for tasks and notices."""

from collections.abc import Collection
from datetime import datetime

from sqlalchemy import ColumnElement, Index, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from suyton.adapters.persistence.tables.base import BIG_ID, Base, EnumText, Json, Structured, partial_index_where
from suyton.domain.audit import BrokenLink
from suyton.domain.documents import DocumentReference
from suyton.domain.invariants import Violation
from suyton.domain.roles_and_permissions import Role


class ChainRow(Base):
    """The head of an audit chain. Its row lock serialises the chain's writers."""

    __tablename__ = "audit_chains"

    chain: Mapped[str] = mapped_column(primary_key=True)
    length: Mapped[int]
    hash: Mapped[str]


ON_BEHALF_OF_ANOTHER = "on_behalf_of NOT IN ('', scope_id, account_id)"
"""Matches acts for anyone but the actor or their unit or body. A partial index needs exactly this text."""


class EntryRow(Base):
    """One hash-chained audit entry.

    ``case_type``, ``unit_id``, ``bloc_id`` and ``award_id`` are not hashed: they are copied from the
    chain's subject when the entry is written, and only serve filters.
    """

    __tablename__ = "audit_entries"
    __table_args__ = (
        UniqueConstraint("chain", "sequence"),
        UniqueConstraint("chain", "key"),
        Index(None, "at", "id"),
        Index(None, "unit_id", "at"),
        Index(None, "bloc_id", "at"),
        Index(None, "account_id", "at"),
        Index(None, "award_id", "at"),
        Index(None, "case_type", "at"),
        Index(None, "role", "at"),
        Index(None, "stage_to", "at"),
        Index(None, "tag", "at"),
        Index("ix_audit_entries_for_another", "at", **partial_index_where(ON_BEHALF_OF_ANOTHER)),
    )

    id: Mapped[int] = mapped_column(BIG_ID, primary_key=True)
    chain: Mapped[str]
    sequence: Mapped[int]
    key: Mapped[str]
    """The act's idempotency key."""
    tag: Mapped[str]
    """The event type, such as ``bloc:ballot:cast``."""
    at: Mapped[datetime]
    account_id: Mapped[str]
    account_name: Mapped[str]
    role: Mapped[str]
    scope_id: Mapped[str]
    stage_from: Mapped[str]
    stage_to: Mapped[str]
    reason: Mapped[str]
    on_behalf_of: Mapped[str]
    attachments: Mapped[tuple[DocumentReference, ...]] = mapped_column(Structured(tuple[DocumentReference, ...]))
    facts: Mapped[Json]
    """The details of the act."""
    state_sum: Mapped[str]
    """The hash of the case's stored state after the act; empty if the act changes none, and in old entries."""
    salt: Mapped[str]
    told_sum: Mapped[str]
    """The hash of the salt and the personal data; empty in old entries, which are hashed as a whole."""
    previous_hash: Mapped[str]
    hash: Mapped[str]
    case_type: Mapped[str] = mapped_column("noun", key="case_type")
    """The part of ``chain`` before the colon."""
    unit_id: Mapped[str | None]
    bloc_id: Mapped[str | None]
    award_id: Mapped[str | None]


def match_chains_and_tags(chains: Collection[str], tags: Collection[str]) -> ColumnElement[bool]:
    """Match these chains' entries with these tags, avoiding the tag index, in which a common tag has too many rows."""
    return EntryRow.chain.in_(chains) & EntryRow.tag.concat("").in_(tags)


class AuditPositionRow(Base):
    """An entry's position in the global order of the audit log; NULL until it is assigned."""

    __tablename__ = "audit_places"
    __table_args__ = (Index("ix_audit_places_awaited", "entry_id", **partial_index_where("place IS NULL")),)

    entry_id: Mapped[int] = mapped_column(BIG_ID, primary_key=True, autoincrement=False)
    position: Mapped[int | None] = mapped_column("place", BIG_ID, unique=True, key="position")
    """Counted from 1."""


class RestoreRow(Base):
    """A restore from backup, after which public positions skip those that were already used."""

    __tablename__ = "audit_restores"

    last_position: Mapped[int] = mapped_column(
        "place", BIG_ID, primary_key=True, autoincrement=False, key="last_position"
    )
    """The last position in the restored database."""
    position_offset: Mapped[int] = mapped_column("skipped", BIG_ID, key="position_offset")
    """The offset added to every later position, so that no public position refers to two entries."""


class LostActRow(Base):
    """An act of which Temporal has a receipt, and the audit log no entry. `LostAct` describes the columns."""

    __tablename__ = "lost_acts"

    hash: Mapped[str] = mapped_column(primary_key=True)
    chain: Mapped[str]
    title: Mapped[str]
    key: Mapped[str]
    tag: Mapped[str]
    at: Mapped[datetime]
    account_id: Mapped[str]
    recipients: Mapped[str]
    number: Mapped[str]
    is_number_taken: Mapped[bool]
    accepted_at: Mapped[datetime | None]
    """When the operator accepted the loss. Until then, this row marks the database as incomplete."""


class TileRow(Base):
    """The hash of a full tile of the transparency log. It never changes."""

    __tablename__ = "log_tiles"

    level: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    number: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    """The tile's index within its level, from 0."""
    hash: Mapped[bytes]


class CheckpointRow(Base):
    """A signed checkpoint of the transparency log, with its witnesses' signatures."""

    __tablename__ = "log_checkpoints"

    origin: Mapped[str] = mapped_column(primary_key=True)
    """The name of the log. A new one is begun when the old one cannot be continued."""
    size: Mapped[int] = mapped_column(BIG_ID, primary_key=True, autoincrement=False)
    """The number of audit entries that it covers."""
    at: Mapped[datetime]
    key: Mapped[str]
    """The public key that verifies the checkpoint's signature."""
    note: Mapped[str]
    """The text of the checkpoint, with its signatures."""


class VerificationRow(Base):
    """The result of one verification of the whole audit log."""

    __tablename__ = "verifications"

    id: Mapped[str] = mapped_column(primary_key=True)
    began_at: Mapped[datetime]
    ended_at: Mapped[datetime] = mapped_column(index=True)
    chains: Mapped[int]
    """The number of audit chains."""
    broken: Mapped[int]
    """The number of broken links; ``links`` has the first few."""
    links: Mapped[tuple[BrokenLink, ...]] = mapped_column(Structured(tuple[BrokenLink, ...]))
    book_sum: Mapped[str]
    """The hash of the whole audit log."""
    undestroyed: Mapped[tuple[str, ...]] = mapped_column(Structured(tuple[str, ...]))
    """The files of destroyed dossiers that could not be deleted."""
    violated: Mapped[int]
    """The number of violations; ``violations`` has the first few."""
    stale: Mapped[int] = mapped_column(server_default="0")
    """The number of cases whose derived columns are stale."""
    violations: Mapped[tuple[Violation, ...]] = mapped_column(Structured(tuple[Violation, ...]))


class BackupRow(Base):
    __tablename__ = "backups"

    taken_at: Mapped[datetime] = mapped_column(primary_key=True)


class JobFailureRow(Base):
    """Exists from the failure of a backup or nightly check until the same job succeeds."""

    __tablename__ = "job_failures"

    job: Mapped[str] = mapped_column(primary_key=True)
    since: Mapped[datetime]
    reason: Mapped[str]


class MarkRow(Base):
    """The head of an audit chain as recorded by a verification. Append-only, like audit entries."""

    __tablename__ = "audit_marks"
    __table_args__ = (UniqueConstraint("chain", "length"),)

    id: Mapped[int] = mapped_column(BIG_ID, primary_key=True)
    chain: Mapped[str]
    length: Mapped[int]
    hash: Mapped[str]


class TaskRow(Base):
    __tablename__ = "tasks"
    __table_args__ = (Index(None, "chain"), Index(None, "account_id"), Index(None, "role", "scope_id"))

    id: Mapped[int] = mapped_column(BIG_ID, primary_key=True)
    chain: Mapped[str] = mapped_column("subject", key="chain")
    act: Mapped[str]
    role: Mapped[Role] = mapped_column(EnumText(Role))
    scope_id: Mapped[str]
    since: Mapped[datetime]
    due_at: Mapped[datetime | None] = mapped_column("until", key="due_at")
    account_id: Mapped[str]
    """Empty if the task is for whoever holds the role."""
    title: Mapped[str]


class NoticeRow(Base):
    __tablename__ = "notices"
    __table_args__ = (Index(None, "account_id"), Index(None, "role", "scope_id"), Index(None, "chain"))

    id: Mapped[int] = mapped_column(BIG_ID, primary_key=True)
    key: Mapped[str] = mapped_column(unique=True)
    role: Mapped[Role] = mapped_column(EnumText(Role))
    scope_id: Mapped[str]
    chain: Mapped[str] = mapped_column("subject", key="chain")
    code: Mapped[str]
    at: Mapped[datetime]
    account_id: Mapped[str]
    facts: Mapped[Json]
    """The parameters of the message that ``code`` names."""
