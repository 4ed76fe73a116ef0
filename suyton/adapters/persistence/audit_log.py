"""The audit log: append entries to hash chains and read them. Also writes tasks and notices."""

import secrets
from collections.abc import Hashable, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from functools import lru_cache
from typing import cast

from sqlalchemy import Executable, Table, bindparam, delete, insert, literal, select, update
from sqlalchemy.dialects import postgresql, sqlite
from sqlalchemy.orm import Session

from suyton.adapters.persistence.mapping import from_row, to_columns
from suyton.adapters.persistence.state_hashes import compute_state_hashes
from suyton.adapters.persistence.substitute_notices import make_acted_for_notice
from suyton.adapters.persistence.tables.audit_log import ChainRow, EntryRow, NoticeRow, TaskRow
from suyton.adapters.persistence.tables.base import Base
from suyton.adapters.persistence.tables.documents import DocumentUseRow
from suyton.domain.audit import GENESIS, INPUT_HASH_FACT, Entry, Receipt, SealedEntry, seal, with_personal_data_hash
from suyton.domain.documents import DocumentReference
from suyton.domain.errors import IdempotencyKeyReused
from suyton.domain.procedure import Act
from suyton.domain.task import Task
from suyton.ports import Notice


@dataclass(frozen=True)
class Concern:
    """The unit, bloc and award that an audit entry can be filtered by. Not part of its hash."""

    unit_id: str | None = None
    bloc_id: str | None = None
    award_id: str | None = None


NOBODY = Concern()

SALT_BYTES = 16


@dataclass(frozen=True)
class ChainHead:
    """The length and last hash of a chain, as read under its row lock."""

    chain: str
    length: int
    hash: str


# Built once: building a statement costs more than running it.
_FIND_HEAD = select(ChainRow).where(ChainRow.chain == bindparam("chain")).with_for_update()
_CHAINS = cast(Table, ChainRow.__table__)
_LOCK_HEAD = select(_CHAINS).where(_CHAINS.c.chain == bindparam("chain")).with_for_update()
_LOCK_HEADS = (
    select(_CHAINS.c.chain)
    .where(_CHAINS.c.chain.in_(bindparam("chains", expanding=True)))
    .order_by(_CHAINS.c.chain)
    .with_for_update()
)
_FIND_ENTRY = select(EntryRow).where(EntryRow.chain == bindparam("chain"), EntryRow.key == bindparam("key"))
_INSERT_ENTRY = insert(cast(Table, EntryRow.__table__))
_MOVE_HEAD = update(_CHAINS).where(_CHAINS.c.chain == bindparam("of_chain"))


def insert_if_absent(session: Session, row_kind: type[Base], **values: object) -> bool:
    """Insert a row unless its key is taken; True if it was inserted.

    On PostgreSQL this waits for whoever is inserting the same key, so it is also a lock.
    """
    statement = _build_insert_if_absent(session.get_bind().dialect.name, row_kind)
    return session.connection().execute(statement, values).first() is not None


def insert_missing(session: Session, row_kind: type[Base], rows: Sequence[Mapping[str, object]]) -> int:
    """Insert, in one statement, the rows whose keys are free, and return their number."""
    if not rows:
        return 0
    statement = _build_insert_if_absent(session.get_bind().dialect.name, row_kind)
    return len(session.connection().execute(statement, rows).all())


@lru_cache
def _build_insert_if_absent(dialect: str, row_kind: Hashable) -> Executable:
    build = sqlite.insert if dialect == "sqlite" else postgresql.insert
    table = cast(type[Base], row_kind).__table__
    # RETURNING shows whether a row was inserted; no row count is available for inserts.
    return build(cast(Table, table)).on_conflict_do_nothing().returning(literal(1))


def lock_chain(session: Session, chain: str) -> ChainRow:
    """Lock a chain's head until the transaction ends and return it, creating it if needed."""
    head = session.scalars(_FIND_HEAD, {"chain": chain}).one_or_none()
    if head is not None:
        return head
    insert_if_absent(session, ChainRow, chain=chain, length=0, hash=GENESIS)
    return session.scalars(_FIND_HEAD, {"chain": chain}).one()


def lock_head(session: Session, chain: str) -> ChainHead:
    """Lock a chain as ``lock_chain`` does, and return plain values for appending one entry."""
    while (head := session.connection().execute(_LOCK_HEAD, {"chain": chain}).first()) is None:
        if insert_if_absent(session, ChainRow, chain=chain, length=0, hash=GENESIS):
            return ChainHead(chain, 0, GENESIS)
    return ChainHead(head.chain, head.length, head.hash)


def lock_chains(session: Session, chains: Sequence[str]) -> None:
    """Lock those of the chains that exist, always in the same order so that nobody deadlocks."""
    session.connection().execute(_LOCK_HEADS, {"chains": chains}).all()


def append_entry(session: Session, head: ChainRow, entry: Entry, concern: Concern) -> Receipt:
    """Append an audit entry to a locked chain, with the hash of its subject's stored state."""
    hashes = compute_state_hashes(session, [entry.chain])
    entry = replace(entry, state_sum=hashes.get(entry.chain, ""))
    chained = _chain_entry(ChainHead(head.chain, head.length, head.hash), entry)
    session.connection().execute(_INSERT_ENTRY, _columns(chained, concern))
    _follow_entry(session, entry)
    head.length, head.hash = chained.sequence, chained.hash
    return receipt_of(chained)


def append_entry_at(session: Session, head: ChainHead, entry: Entry, concern: Concern) -> SealedEntry:
    """Append an audit entry after ``head``, using the ``state_sum`` that it already has."""
    chained = _chain_entry(head, entry)
    connection = session.connection()
    connection.execute(_INSERT_ENTRY, _columns(chained, concern))
    _follow_entry(session, entry)
    moved = {"of_chain": head.chain, "length": chained.sequence, "hash": chained.hash}
    connection.execute(_MOVE_HEAD, moved)
    return chained


def _follow_entry(session: Session, entry: Entry) -> None:
    """Record the entry's files, and notify the person in whose place it was made."""
    record_document_uses(session, entry.chain, entry.attachments)
    if notice := make_acted_for_notice(entry):
        insert_notice(session, notice)


def record_document_uses(session: Session, chain: str, documents: Iterable[DocumentReference]) -> None:
    """Record that ``chain`` refers to these files, so that its readers may download them."""
    rows = [{"sha256": document.sha256, "chain": chain} for document in documents]
    insert_missing(session, DocumentUseRow, rows)


def _chain_entry(head: ChainHead, entry: Entry) -> SealedEntry:
    sequence = head.length + 1
    entry = with_personal_data_hash(entry, secrets.token_hex(SALT_BYTES))
    return SealedEntry(sequence, head.hash, seal(head.hash, sequence, entry), entry)


def _columns(sealed: SealedEntry, concern: Concern) -> dict[str, object]:
    entry = sealed.entry
    return to_columns(entry, EntryRow) | {
        "facts": dict(entry.facts),
        "sequence": sealed.sequence,
        "previous_hash": sealed.previous_hash,
        "hash": sealed.hash,
        "noun": entry.chain.partition(":")[0],
        "unit_id": concern.unit_id,
        "bloc_id": concern.bloc_id,
        "award_id": concern.award_id,
    }


def insert_notice(session: Session, notice: Notice) -> None:
    """Insert a notice unless its key exists."""
    insert_notices(session, (notice,))


def insert_notices(session: Session, notices: Iterable[Notice]) -> None:
    """Insert, in one statement, the notices whose keys do not exist yet."""
    rows = [to_columns(one, NoticeRow) | {"facts": dict(one.facts)} for one in notices]
    insert_missing(session, NoticeRow, rows)


def find_receipt(session: Session, entry: Entry) -> Receipt | None:
    """Return the receipt of this act if it is already in the audit log.

    Raises:
        IdempotencyKeyReused: the chain has this key for another act, or for other content.
    """
    content_hash = entry.facts.get(INPUT_HASH_FACT, "")
    return _find_done(session, entry.chain, entry.key, (entry.tag, entry.account_id), content_hash)


def find_receipt_by_key(session: Session, chain: str, tag: str, act: Act) -> Receipt | None:
    """Find the receipt of an act by its key, for when its entry cannot be built again.

    Raises IdempotencyKeyReused as :func:`find_receipt` does.
    """
    return _find_done(session, chain, act.key, (tag, act.actor.account_id), act.asked)


def _find_done(session: Session, chain: str, key: str, done_by: tuple[str, str], asked: str) -> Receipt | None:
    found = find_entry(session, chain, key)
    if found is None:
        return None
    receipt = receipt_of(found)
    if (found.entry.tag, found.entry.account_id) != done_by or receipt.asked not in {"", asked}:
        raise IdempotencyKeyReused(key=key, chain=chain, at=receipt.at.isoformat())
    return receipt


def find_entry(session: Session, chain: str, key: str) -> SealedEntry | None:
    """Find the audit entry with this idempotency key in a chain."""
    row = session.scalars(_FIND_ENTRY, {"chain": chain, "key": key}).one_or_none()
    return None if row is None else chained_entry_from_row(row)


def read_chain(session: Session, *chains: str) -> Iterable[SealedEntry]:
    """Read the audit entries of these chains, chain by chain and in sequence."""
    rows = session.scalars(
        select(EntryRow).where(EntryRow.chain.in_(chains)).order_by(EntryRow.chain, EntryRow.sequence)
    )
    return (chained_entry_from_row(row) for row in rows)


def chained_entry_from_row(row: EntryRow) -> SealedEntry:
    """Convert a row to an audit entry with its sequence number and hashes."""
    entry = from_row(row, Entry)
    return SealedEntry(row.sequence, row.previous_hash, row.hash, entry)


def receipt_of(sealed: SealedEntry) -> Receipt:
    """Return the receipt that the actor gets for an entry."""
    entry = sealed.entry
    return Receipt(
        chain=entry.chain,
        sequence=sealed.sequence,
        key=entry.key,
        tag=entry.tag,
        at=entry.at,
        stage=entry.stage_to,
        hash=sealed.hash,
        asked=entry.facts.get(INPUT_HASH_FACT, ""),
    )


_TASKS = cast(Table, TaskRow.__table__)
_FIND_TASKS = select(_TASKS).where(_TASKS.c.subject == bindparam("subject"))
_INSERT_TASK = insert(_TASKS)
_MOVE_TASK = update(_TASKS).where(_TASKS.c.id == bindparam("task"))
_END_TASK = delete(_TASKS).where(_TASKS.c.id == bindparam("task"))
_DROP = delete(TaskRow).where(
    TaskRow.subject == bindparam("subject"),
    TaskRow.scope_id == bindparam("scope"),
    TaskRow.account_id == bindparam("account"),
)


def replace_tasks(session: Session, subject: str, tasks: Iterable[Task]) -> None:
    """Replace all tasks of ``subject`` with ``tasks``.

    A task that already exists keeps its ``since``, so that other changes to the case do not reset
    its age.
    """
    stored = session.execute(_FIND_TASKS, {"subject": subject})
    rows = {(row.act, row.role, row.scope_id, row.account_id): row for row in stored}
    new, moved = [], []
    for task in tasks:
        row = rows.pop((task.act, task.role, task.scope_id, task.account_id), None)
        if row is None:
            new.append(task)
        elif (row.until, row.title) != (task.until, task.title):
            moved.append({"task": row.id, "until": task.until, "title": task.title})
    done = [{"task": row.id} for row in rows.values()]
    # Insert first: otherwise SQLite would reuse the ids of the deleted tasks.
    insert_tasks(session, new)
    for statement, values in ((_MOVE_TASK, moved), (_END_TASK, done)):
        if values:
            session.connection().execute(statement, values)


def insert_tasks(session: Session, tasks: Iterable[Task]) -> None:
    """Insert tasks that are known not to exist yet."""
    if rows := [to_columns(task, TaskRow) for task in tasks]:
        session.connection().execute(_INSERT_TASK, rows)


def set_task_deadlines(session: Session, subject: str, until: datetime) -> None:
    """Set the deadline of all tasks of ``subject``."""
    for row in session.scalars(select(TaskRow).where(TaskRow.subject == subject)):
        row.until = until


def drop_task(session: Session, subject: str, scope_id: str, account_id: str) -> None:
    """Delete one person's task on ``subject``."""
    person = {"subject": subject, "scope": scope_id, "account": account_id}
    session.connection().execute(_DROP, person)
