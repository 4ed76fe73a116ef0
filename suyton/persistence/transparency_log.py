"""The transparency log: a Merkle tree over the order of the book, and what was signed of it.

Leaf ``n`` is the seal of the entry at place ``n + 1``, so the log tells a stranger nothing, and
whoever has an entry can prove it (docs/why/audit-log-and-archive.md). Leaves are read from the
book itself; kept is what full tiles come to, so that a checkpoint costs only what is new.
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

from suyton.domain.audit import BrokenLink, PlacedEntry
from suyton.persistence.book import insert_unless_there
from suyton.persistence.book_order import BookOrder
from suyton.persistence.lists import EVERYTHING
from suyton.persistence.register_queries import lines_for
from suyton.persistence.tables.book import CheckpointRow, EntryRow, PlaceRow, TileRow
from suyton.persistence.transactions import Queries, Transactions, take_turns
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
    of_leaf,
)
from suyton.transparency.witnesses import LogKeys, ask_witnesses

_LOCK = 0x5375594C6F67
"""Who keeps tiles does so alone; any fixed number will do."""

AT_ONCE = 100
"""Tiles that are computed in one transaction."""

LASTS = timedelta(minutes=1)
"""A stranger is given a checkpoint that is no older, and cannot have one made for each request."""

log = logging.getLogger("suyton.log")


class TransparencyLog(Queries):
    """Signs the order of all entries and proves it. Without keys nothing is signed: there are no
    checkpoints then, and no proofs."""

    def __init__(self, transactions: Transactions, order: BookOrder, keys: LogKeys | None) -> None:
        super().__init__(transactions)
        self._order = order
        self._keys = keys

    @property
    def key(self) -> Verifier | None:
        """The public key that others need; None where no log is signed."""
        return self._keys.own.verifier if self._keys else None

    # --- the tree --------------------------------------------------------------------------------

    def tree(self, size: int) -> Tree:
        """The tree over the first entries, whose tiles were kept when it was signed."""
        return Tree(size, self.tile)

    def tile(self, level: int, index: int, width: int) -> Hashes:
        """The first hashes of a tile; fewer where there are not so many."""
        with self._transactions.read() as session:
            return _hashes(session, level, index * TILE, width)

    def seals(self, index: int, width: int) -> Hashes:
        """The entries that a tile's leaves are made of."""
        with self._transactions.read() as session:
            return _seals(session, index * TILE, width)

    def _keep_tiles(self, size: int) -> None:
        """Keep what each full tile comes to, the lowest level first."""
        level = 0
        while full := size >> TILE_LEVELS * (level + 1):
            while self._kept_some(level, full):
                pass
            level += 1

    def _kept_some(self, level: int, full: int) -> bool:
        there = select(func.max(TileRow.number) + 1).where(TileRow.level == level)
        with self._transactions.write() as session:
            take_turns(session.connection(), _LOCK)
            first = session.scalar(there) or 0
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

    # --- what is signed --------------------------------------------------------------------------

    def last(self) -> Checkpoint | None:
        """The checkpoint signed last, however old it is."""
        return self._signed(_SIGNED.order_by(CheckpointRow.size.desc()))

    def newest(self) -> Checkpoint | None:
        """Return the last checkpoint for strangers, or a new one where that is a while ago."""
        at = self._find(select(func.max(CheckpointRow.at)))
        return self.last() if at and datetime.now(UTC) - at < LASTS else self.checkpoint()

    def checkpoint(self) -> Checkpoint | None:
        """One over every entry there is, signed now unless it was before.

        A log never signs what does not follow from what it has signed: a book that was rewritten
        gets no new one.
        """
        if self._keys is None:
            return None
        size, last = self._order.last(), self.last()
        if last is not None and last.size == size:
            return last
        now, tree, own = datetime.now(UTC), self.tree(size), self._keys.own
        try:
            self._keep_tiles(size)
            if last is not None and (last.size > size or self.tree(last.size).root() != last.root):
                raise ProofFault(f"it is no more what it was at {last.size} entries")
            made = Checkpoint.signed(own, tree, now)
        except ProofFault as fault:
            log.error("log.rewritten", extra={"entries": size, "fault": str(fault)})
            return last
        made = ask_witnesses(made, tree, self._keys.witnesses, last)
        signed = {"origin": own.name, "size": size, "at": now, "key": str(own.verifier)}
        with self._transactions.write() as session:
            insert_unless_there(session, CheckpointRow, **signed, note=str(made))
        return self.last()

    def _signed(self, wanted: Select[str]) -> Checkpoint | None:
        if self._keys is None:
            return None
        with self._transactions.read() as session:
            note = session.scalar(wanted.limit(1), {"origin": self._keys.own.name})
        return Checkpoint.read(note) if note else None

    # --- what is proved --------------------------------------------------------------------------

    def proof(self, chain: str, sha256: str) -> Proof | None:
        """Prove that the entry which names a file by this SHA-256 stands in the log. None where it
        cannot be proved.

        It rests on the first checkpoint over that entry, so it is the same whenever one asks.
        """
        self._order.last()
        for one in self.placed([chain]):
            names_it = one.sealed.entry.facts.get("sha256") == sha256
            if names_it and (over := self._over(one.place)):
                try:
                    proof = Proof.of(one, self.tree(over.size), over)
                    self.standing(proof)
                except ProofFault as fault:
                    log.error("log.rewritten", extra={"entry": one.place, "fault": str(fault)})
                    return None
                return proof
        return None

    def proofs(self, chains: Collection[str]) -> tuple[Proof, ...]:
        """Prove that every entry of these chains stands in the log, by one checkpoint over all."""
        if (over := self.checkpoint()) is None:
            return ()
        tree = self.tree(over.size)
        return tuple(Proof.of(one, tree, over) for one in self.placed(chains, over.size))

    def placed(self, chains: Collection[str], until: int = sys.maxsize) -> list[PlacedEntry]:
        """List the entries of these chains with their places, in the book's one order."""
        entries = (
            select(PlaceRow.place, EntryRow)
            .join(EntryRow, EntryRow.id == PlaceRow.entry_id)
            .where(EntryRow.chain.in_(chains), PlaceRow.place <= until)
            .order_by(PlaceRow.place)
        )
        with self._transactions.read() as session:
            found = [(place, row) for place, row in session.execute(entries) if place]
            lines = lines_for(session, EVERYTHING, [row for _, row in found])
            return [PlacedEntry(place, one) for (place, _), one in zip(found, lines, strict=True)]

    def standing(self, proof: Proof) -> LoggedEntry:
        """Find where an entry stood by this proof, which outlives its key. Raises ProofFault."""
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
        """Find where the book is not what it was when it was signed, by the service's own
        checkpoints and by those ``kept`` elsewhere. Every entry is read anew, and no tile is
        trusted."""
        size, growing, holds = self._order.last(), StreamedTree(), 0
        with self._transactions.read() as session:
            latest = select(CheckpointRow.origin).order_by(CheckpointRow.at.desc()).limit(1)
            own = session.scalars(_SIGNED, {"origin": session.scalar(latest)}).all()
            signed = sorted((*map(Checkpoint.read, own), *kept), key=lambda one: one.size)
            if session.scalar(select(exists(_UNKNOWN))):
                yield BrokenLink("log", size, "some entries have no place in the order")
            with closing(
                session.scalars(_SEALS, {"after": 0, "until": size}, **_PIECEWISE)
            ) as seals:
                for one in signed:
                    for seal in islice(seals, one.size - growing.size):
                        growing.add(of_leaf(_record(seal)))
                    if (growing.size, growing.root()) != (one.size, one.root):
                        at = f"at {one.size} entries; at {holds} it is"
                        yield BrokenLink("log", one.size, f"the book is no more what it was {at}")
                        return
                    holds = one.size


_SIGNED = select(CheckpointRow.note).where(CheckpointRow.origin == bindparam("origin"))
_SEALS = (
    select(EntryRow.hash)
    .join(PlaceRow, PlaceRow.entry_id == EntryRow.id)
    .where(PlaceRow.place > bindparam("after"), PlaceRow.place <= bindparam("until"))
    .order_by(PlaceRow.place)
)
_UNKNOWN = select(EntryRow.id).where(~exists().where(PlaceRow.entry_id == EntryRow.id))
"""What was written a moment ago awaits its place, and is known."""
_PIECEWISE: dict[str, Any] = {"execution_options": {"yield_per": AT_ONCE * TILE}}


def _hashes(session: Session, level: int, first: int, count: int) -> Hashes:
    """So many hashes of one level from the ``first`` on: of leaves, or what full tiles come to."""
    if level == 0:
        return [of_leaf(seal) for seal in _seals(session, first, count)]
    below = TileRow.number.between(first, first + count - 1)
    wanted = select(TileRow.hash).where(TileRow.level == level - 1, below)
    return session.scalars(wanted.order_by(TileRow.number)).all()


def _seals(session: Session, first: int, count: int) -> Hashes:
    found = session.scalars(_SEALS, {"after": first, "until": first + count})
    return [_record(seal) for seal in found]


def _record(seal: str) -> bytes:
    """Return the bytes of which a leaf is made. Where somebody wrote what is no seal, they make a
    leaf that fits nowhere."""
    try:
        return bytes.fromhex(seal)
    except ValueError:
        return seal.encode()
