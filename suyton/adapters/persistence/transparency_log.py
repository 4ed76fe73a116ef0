"""The transparency log: a Merkle tree over the ordered audit log, with signed checkpoints.

Leaf ``n`` is the hash of the entry at position ``n + 1``, so the log reveals nothing to outsiders,
and whoever has an entry can prove it (docs/why/audit-log-and-archive.md). Leaves are read from the
audit log. The hashes of full tiles are stored, so a checkpoint costs only the new entries.
"""

import logging
import sys
from collections.abc import Collection, Iterable, Iterator
from contextlib import closing
from datetime import UTC, datetime, timedelta
from itertools import islice
from typing import Any

from sqlalchemy import Select, bindparam, exists, func, insert, select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.audit_log import insert_if_absent
from suyton.adapters.persistence.audit_order import AuditLogOrder
from suyton.adapters.persistence.audit_queries import entries_for_reader
from suyton.adapters.persistence.nomination_queries import EVERYTHING
from suyton.adapters.persistence.tables.audit_log import (
    AuditPositionRow,
    CheckpointRow,
    EntryRow,
    TileRow,
)
from suyton.adapters.persistence.transactions import Queries, Transactions, take_advisory_lock
from suyton.domain.audit import BrokenLink, PlacedEntry
from suyton.transparency.notes import Checkpoint, Verifier
from suyton.transparency.proofs import LoggedEntry, Proof
from suyton.transparency.tree import (
    TILE,
    TILE_LEVELS,
    Hashes,
    ProofFault,
    StreamedTree,
    Tree,
    fold_hashes,
    hash_leaf,
)
from suyton.transparency.witnesses import LogKeys, ask_witnesses

_LOCK = 0x5375594C6F67
"""The advisory lock for storing tiles; any fixed number will do."""

AT_ONCE = 100
"""How many tiles are computed in one transaction."""

CHECKPOINT_MAX_AGE = timedelta(minutes=1)
"""How long a checkpoint is reused for anonymous callers, so that they cannot force signing."""

log = logging.getLogger("suyton.log")


class TransparencyLog(Queries):
    """Signs checkpoints over the audit log, and builds inclusion proofs.

    Without keys there are no checkpoints and no proofs.
    """

    def __init__(
        self, transactions: Transactions, order: AuditLogOrder, keys: LogKeys | None
    ) -> None:
        super().__init__(transactions)
        self._order = order
        self._keys = keys

    @property
    def key(self) -> Verifier | None:
        """The public key for verifying checkpoints; None if the log is not signed."""
        return self._keys.own.verifier if self._keys else None

    # --- the tree --------------------------------------------------------------------------------

    def tree(self, size: int) -> Tree:
        """Return the Merkle tree over the first ``size`` entries, whose tiles must be stored."""
        return Tree(size, self.tile)

    def tile(self, level: int, index: int, width: int) -> Hashes:
        """Return the first ``width`` hashes of a tile, or as many as exist."""
        with self._transactions.read() as session:
            return _hashes(session, level, index * TILE, width)

    def read_entry_hashes(self, index: int, width: int) -> Hashes:
        """Return the entry hashes from which a tile's leaves are computed."""
        with self._transactions.read() as session:
            return _read_entry_hashes(session, index * TILE, width)

    def _store_tiles(self, size: int) -> None:
        """Store the hash of each full tile, lowest level first."""
        level = 0
        while full := size >> TILE_LEVELS * (level + 1):
            while self._store_tile_batch(level, full):
                pass
            level += 1

    def _store_tile_batch(self, level: int, full: int) -> bool:
        next_number = select(func.max(TileRow.number) + 1).where(TileRow.level == level)
        with self._transactions.write() as session:
            take_advisory_lock(session.connection(), _LOCK)
            first = session.scalar(next_number) or 0
            count = min(AT_ONCE, full - first)
            if count <= 0:
                return False
            hashes = _hashes(session, level, first * TILE, count * TILE)
            if len(hashes) != count * TILE:
                raise ProofFault("there are places without their entries")
            tiles = (
                {
                    "level": level,
                    "number": first + n,
                    "hash": fold_hashes(hashes[n * TILE :][:TILE]),
                }
                for n in range(count)
            )
            session.execute(insert(TileRow), list(tiles))
            return True

    # --- checkpoints -----------------------------------------------------------------------------

    def last(self) -> Checkpoint | None:
        """Return the last signed checkpoint, however old it is."""
        return self._signed(_SIGNED.order_by(CheckpointRow.size.desc()))

    def newest(self) -> Checkpoint | None:
        """Return a checkpoint for anonymous callers: the last one if recent, or else a new one."""
        at = self._find(select(func.max(CheckpointRow.at)))
        return (
            self.last() if at and datetime.now(UTC) - at < CHECKPOINT_MAX_AGE else self.checkpoint()
        )

    def checkpoint(self) -> Checkpoint | None:
        """Return a checkpoint over all entries, signing a new one if needed.

        A new checkpoint must extend the last one. If the audit log was rewritten, the last one is
        returned.
        """
        if self._keys is None:
            return None
        size, last = self._order.last(), self.last()
        if last is not None and last.size == size:
            return last
        now, tree, own = datetime.now(UTC), self.tree(size), self._keys.own
        try:
            self._store_tiles(size)
            if last is not None and (last.size > size or self.tree(last.size).root() != last.root):
                raise ProofFault(f"it differs from the checkpoint at {last.size} entries")
            made = Checkpoint.signed(own, tree, now)
        except ProofFault as error:
            log.error("log.rewritten", extra={"entries": size, "fault": str(error)})
            return last
        made = ask_witnesses(made, tree, self._keys.witnesses, last)
        signed = {"origin": own.name, "size": size, "at": now, "key": str(own.verifier)}
        with self._transactions.write() as session:
            insert_if_absent(session, CheckpointRow, **signed, note=str(made))
        return self.last()

    def _signed(self, query: Select[str]) -> Checkpoint | None:
        if self._keys is None:
            return None
        with self._transactions.read() as session:
            note = session.scalar(query.limit(1), {"origin": self._keys.own.name})
        return Checkpoint.read(note) if note else None

    # --- proofs ----------------------------------------------------------------------------------

    def proof(self, chain: str, sha256: str) -> Proof | None:
        """Build the inclusion proof of the entry that names a file by this SHA-256 hash.

        It uses the first checkpoint that covers the entry, so it is always the same. Return None if
        no proof is possible.
        """
        self._order.last()
        for one in self.placed([chain]):
            names_it = one.sealed.entry.facts.get("sha256") == sha256
            if names_it and (over := self._over(one.place)):
                try:
                    proof = Proof.of(one, self.tree(over.size), over)
                    self.standing(proof)
                except ProofFault as error:
                    log.error("log.rewritten", extra={"entry": one.place, "fault": str(error)})
                    return None
                return proof
        return None

    def proofs(self, chains: Collection[str]) -> tuple[Proof, ...]:
        """Build inclusion proofs for all entries of these chains, against one checkpoint."""
        if (over := self.checkpoint()) is None:
            return ()
        tree = self.tree(over.size)
        return tuple(Proof.of(one, tree, over) for one in self.placed(chains, over.size))

    def placed(self, chains: Collection[str], until: int = sys.maxsize) -> list[PlacedEntry]:
        """List the entries of these chains with their positions, in the global order."""
        entries = (
            select(AuditPositionRow.place, EntryRow)
            .join(EntryRow, EntryRow.id == AuditPositionRow.entry_id)
            .where(EntryRow.chain.in_(chains), AuditPositionRow.place <= until)
            .order_by(AuditPositionRow.place)
        )
        with self._transactions.read() as session:
            found = [(place, row) for place, row in session.execute(entries) if place]
            lines = entries_for_reader(session, EVERYTHING, [row for _, row in found])
            return [PlacedEntry(place, one) for (place, _), one in zip(found, lines, strict=True)]

    def standing(self, proof: Proof) -> LoggedEntry:
        """Verify a proof against all keys ever used, and return its entry. Raises ProofFault."""
        keys = self._list(select(CheckpointRow.key).distinct())
        witnesses = self._keys.witnesses if self._keys else ()
        return proof.check(map(Verifier.read, keys), (one.key for one in witnesses))

    def _over(self, place: int) -> Checkpoint | None:
        first = _SIGNED.where(CheckpointRow.size >= place).order_by(CheckpointRow.size)
        if (found := self._signed(first)) is None:
            self.checkpoint()
            found = self._signed(first)
        return found

    def broken(self, kept: Iterable[Checkpoint] = ()) -> Iterator[BrokenLink]:
        """Verify the audit log against its own checkpoints and the given external ones.

        Yields what does not match. Every entry's hash is read again, and no stored tile is trusted.
        """
        size, growing, holds = self._order.last(), StreamedTree(), 0
        with self._transactions.read() as session:
            latest = select(CheckpointRow.origin).order_by(CheckpointRow.at.desc()).limit(1)
            own = session.scalars(_SIGNED, {"origin": session.scalar(latest)}).all()
            signed = sorted((*map(Checkpoint.read, own), *kept), key=lambda one: one.size)
            if session.scalar(select(exists(_UNKNOWN))):
                yield BrokenLink("log", size, "some entries have no global position")
            with closing(
                session.scalars(_ENTRY_HASHES, {"after": 0, "until": size}, **_PIECEWISE)
            ) as entry_hashes:
                for one in signed:
                    for entry_hash in islice(entry_hashes, one.size - growing.size):
                        growing.add(hash_leaf(_record(entry_hash)))
                    if (growing.size, growing.root()) != (one.size, one.root):
                        at = f"at {one.size} entries; it matches at {holds}"
                        yield BrokenLink(
                            "log", one.size, f"the audit log differs from the checkpoint {at}"
                        )
                        return
                    holds = one.size


_SIGNED = select(CheckpointRow.note).where(CheckpointRow.origin == bindparam("origin"))
_ENTRY_HASHES = (
    select(EntryRow.hash)
    .join(AuditPositionRow, AuditPositionRow.entry_id == EntryRow.id)
    .where(
        AuditPositionRow.place > bindparam("after"), AuditPositionRow.place <= bindparam("until")
    )
    .order_by(AuditPositionRow.place)
)
_UNKNOWN = select(EntryRow.id).where(~exists().where(AuditPositionRow.entry_id == EntryRow.id))
"""Selects entries without a position row. A new entry has one, with a NULL position."""
_PIECEWISE: dict[str, Any] = {"execution_options": {"yield_per": AT_ONCE * TILE}}


def _hashes(session: Session, level: int, first: int, count: int) -> Hashes:
    """Return ``count`` hashes of one level from ``first`` on: of leaves, or of full tiles."""
    if level == 0:
        return [hash_leaf(entry_hash) for entry_hash in _read_entry_hashes(session, first, count)]
    below = TileRow.number.between(first, first + count - 1)
    query = select(TileRow.hash).where(TileRow.level == level - 1, below)
    return session.scalars(query.order_by(TileRow.number)).all()


def _read_entry_hashes(session: Session, first: int, count: int) -> Hashes:
    found = session.scalars(_ENTRY_HASHES, {"after": first, "until": first + count})
    return [_record(entry_hash) for entry_hash in found]


def _record(entry_hash: str) -> bytes:
    """Decode an entry's hash into leaf data. A malformed hash gives a leaf that matches nothing."""
    try:
        return bytes.fromhex(entry_hash)
    except ValueError:
        return entry_hash.encode()
