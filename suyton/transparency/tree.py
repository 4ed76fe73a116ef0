"""The Merkle tree of RFC 6962, section 2.1, with inclusion and consistency proofs.

The tree is stored as tiles (C2SP, tlog-tiles): rows of 256 hashes, eight levels apart. A full tile
never changes, so appending costs only what is new.
"""

import hashlib
from collections.abc import Callable, Sequence
from functools import lru_cache, reduce

Hashes = Sequence[bytes]

TILE_LEVELS = 8
TILE = 1 << TILE_LEVELS
"""How many hashes a full tile holds."""

ReadTile = Callable[[int, int, int], Hashes]
"""``(level, index, width)``: the first ``width`` hashes of a tile."""

EMPTY_ROOT = hashlib.sha256().digest()
"""The root of a tree without leaves."""


class ProofFault(Exception):
    """A proof, note or key is malformed or fails verification; the message says why."""


def hash_leaf(record: bytes) -> bytes:
    """Hash a leaf."""
    return hashlib.sha256(b"\x00" + record).digest()


def hash_node(left: bytes, right: bytes) -> bytes:
    """Hash two sibling nodes into their parent."""
    return hashlib.sha256(b"\x01" + left + right).digest()


def fold_hashes(hashes: Hashes) -> bytes:
    """Return the root of a full subtree. The number of hashes must be a power of two."""
    while len(hashes) > 1:
        hashes = [hash_node(*hashes[one : one + 2]) for one in range(0, len(hashes), 2)]
    return hashes[0]


def width_of(size: int, level: int, index: int) -> int:
    """Return the number of hashes in a tile; 0 or less if the tree has no such tile."""
    return min(TILE, (size >> TILE_LEVELS * level) - index * TILE)


class Tree:
    """A tree of ``size`` leaves, read from its tiles. Raises ProofFault for an incomplete tile."""

    def __init__(self, size: int, read_tile: ReadTile) -> None:
        self.size = size
        self._tile = lru_cache(read_tile)

    def root(self) -> bytes:
        return self._range(0, self.size) if self.size else EMPTY_ROOT

    def inclusion(self, index: int) -> list[bytes]:
        """Prove that the leaf ``index`` (from 0) is in this tree: RFC 6962, 2.1.1."""
        start, end, path = 0, self.size, []
        while end - start > 1:
            middle = start + _split(end - start)
            if index < middle:
                path.append(self._range(middle, end))
                end = middle
            else:
                path.append(self._range(start, middle))
                start = middle
        return path[::-1]

    def consistency(self, size: int) -> list[bytes]:
        """Prove that this tree begins with the one of ``size`` leaves: RFC 6962, 2.1.2."""
        if size in (0, self.size):
            return []
        start, end, path = 0, self.size, []
        while end != size:
            middle = start + _split(end - start)
            if size <= middle:
                path.append(self._range(middle, end))
                end = middle
            else:
                path.append(self._range(start, middle))
                start = middle
        return path[::-1] if start == 0 else [self._range(start, end), *path[::-1]]

    def _range(self, start: int, end: int) -> bytes:
        """Return the root hash of the leaves from ``start``, a subtree boundary, to ``end``."""
        height = (end - start).bit_length() - 1
        if end - start == 1 << height:
            return self._full(height, start >> height)
        middle = start + _split(end - start)
        return hash_node(self._range(start, middle), self._range(middle, end))

    def _full(self, height: int, index: int) -> bytes:
        """Return the hash of the ``index``-th full subtree of 2**height leaves."""
        level, inner = divmod(height, TILE_LEVELS)
        tile, first = divmod(index << inner, TILE)
        width = width_of(self.size, level, tile)
        hashes = self._tile(level, tile, width)
        if len(hashes) != width:
            raise ProofFault(f"the log lacks hashes of its level {level}")
        return fold_hashes(hashes[first : first + (1 << inner)])


class StreamedTree:
    """Computes a root leaf by leaf in logarithmic memory, without trusting stored tiles."""

    def __init__(self) -> None:
        self.size = 0
        self._full: list[bytes] = []
        """The roots of the full subtrees, largest first."""

    def add(self, leaf: bytes) -> None:
        """Append a leaf hash."""
        beside = self.size
        while beside & 1:
            leaf, beside = hash_node(self._full.pop(), leaf), beside >> 1
        self._full.append(leaf)
        self.size += 1

    def root(self) -> bytes:
        if not self._full:
            return EMPTY_ROOT
        return reduce(lambda right, left: hash_node(left, right), reversed(self._full))


def check_inclusion(leaf: bytes, index: int, size: int, path: Hashes, root: bytes) -> None:
    """Raise ProofFault unless ``path`` proves the leaf at ``index`` of this tree."""
    if not 0 <= index < size:
        raise ProofFault(f"a tree of {size} leaves has no leaf {index}")
    if _climb_path(leaf, index, size, path) != root:
        raise ProofFault("the proof does not lead from the leaf to the root")


def _climb_path(leaf: bytes, index: int, size: int, path: Hashes) -> bytes:
    if size == 1 and not path:
        return leaf
    if size == 1 or not path:
        raise ProofFault("the proof has another length than the tree")
    split = _split(size)
    if index < split:
        return hash_node(_climb_path(leaf, index, split, path[:-1]), path[-1])
    return hash_node(path[-1], _climb_path(leaf, index - split, size - split, path[:-1]))


def check_consistency(old_size: int, old_root: bytes, size: int, root: bytes, path: Hashes) -> None:
    """Raise ProofFault unless ``path`` proves that the old tree is a prefix of the new."""
    if not 0 <= old_size <= size:
        raise ProofFault(f"a tree of {size} leaves does not follow one of {old_size}")
    if old_size in (0, size):
        is_false = old_size == 0 and old_root != EMPTY_ROOT
        if path or is_false or (old_size == size and old_root != root):
            raise ProofFault("the same number of leaves comes to another root")
        return
    if _rebuilt(old_size, size, path, old_root) != (old_root, root):
        raise ProofFault("the later tree does not begin with the earlier one")


def _rebuilt(old: int, size: int, path: Hashes, known: bytes | None) -> tuple[bytes, bytes]:
    """Recompute both roots. ``known`` is the old root while this subtree holds all its leaves."""
    if old == size and known is None and len(path) == 1:
        return path[0], path[0]
    if old == size and known is not None and not path:
        return known, known
    if old == size or not path:
        raise ProofFault("the proof has another length than the trees")
    split, sibling = _split(size), path[-1]
    if old <= split:
        before, after = _rebuilt(old, split, path[:-1], known)
        return before, hash_node(after, sibling)
    before, after = _rebuilt(old - split, size - split, path[:-1], None)
    return hash_node(sibling, before), hash_node(sibling, after)


def _split(size: int) -> int:
    """Return the size of the left subtree: the largest power of two below ``size``."""
    return 1 << (size - 1).bit_length() - 1
