"""The tree is that of RFC 6962: it agrees with published vectors and with another implementation."""

from itertools import pairwise

import pytest
from hypothesis import given
from hypothesis import strategies as some
from tamperlog import merkle

from suyton.transparency.merkle_tree import (
    EMPTY_ROOT,
    HASHES_PER_TILE,
    Hashes,
    MerkleTree,
    ProofFault,
    check_consistency_proof,
    check_inclusion_proof,
    compute_subtree_root,
    count_tile_hashes,
    hash_leaf,
)
from suyton.transparency.signed_notes import decode_base64_or_empty

LEAVES = ("", "00", "10", "2021", "3031", "40414243", "5051525354555657", "606162636465666768696a6b6c6d6e6f")
ROOTS = (
    "6e340b9cffb37a989ca544e6bb780a2c78901d3fb33738768511a30617afa01d",
    "fac54203e7cc696cf0dfcb42c92a1d9dbaf70ad9e621f4bd8d98662f00e3c125",
    "aeb6bcfe274b70a14fb067a5e5578264db0fa9b51af5e0ba159158f329e06e77",
    "d37ee418976dd95753c1c73862b9398fa2a2cf9b4ff0fdfe8b30cd95209614b7",
    "4e3bbb1f7b478dcfe71fb631631519a3bca12c9aefca1612bfce4c13a86264d4",
    "76e67dadbcdf1e10e1b74ddc608abd2f98dfb16fbce75277b5232a127f2087ef",
    "ddb89be403809e325750d3d263cd78929c2942b7942a34b77e122c9594a74c8c",
    "5dc9da79a70659a9ad559cb701ded9a2ab9d823aad2f4960cfe370eff4604328",
)
"""The eight leaves of Certificate Transparency's reference implementation, and their trees."""


def build_tree(leaves: Hashes, size: int | None = None) -> MerkleTree:
    """A tree over these hashes of leaves, or over the first of them."""
    size = len(leaves) if size is None else size

    def read_tile(level: int, index: int, width: int) -> Hashes:
        assert 0 < width == count_tile_hashes(size, level, index)
        step = HASHES_PER_TILE**level
        starts = range(index * HASHES_PER_TILE * step, (index * HASHES_PER_TILE + width) * step, step)
        return [compute_subtree_root(leaves[start : start + step]) for start in starts]

    return MerkleTree(size, read_tile)


HASHES = [hash_leaf(bytes.fromhex(leaf)) for leaf in LEAVES]
MANY = [hash_leaf(number.to_bytes(4)) for number in range(70_000)]


@pytest.mark.parametrize("size", range(1, 9))
def test_the_published_trees_come_to_the_published_roots(size):
    assert build_tree(HASHES, size).compute_root_hash().hex() == ROOTS[size - 1]


def test_an_empty_tree_is_the_hash_of_nothing():
    assert build_tree([]).compute_root_hash() == EMPTY_ROOT == merkle.merkle_root([])


def test_every_proof_of_small_trees_is_the_other_implementations():
    for size in range(1, 34):
        tree = build_tree(MANY, size)
        leaves = MANY[:size]
        assert tree.compute_root_hash() == merkle.merkle_root(leaves)
        for index in range(size):
            assert tree.build_inclusion_proof(index) == merkle.inclusion_proof(index, leaves)
            check_inclusion_proof(MANY[index], index, size, tree.build_inclusion_proof(index), tree.compute_root_hash())
        for old in range(1, size + 1):
            path = tree.build_consistency_proof(old)
            assert path == merkle.consistency_proof(old, leaves)
            check_consistency_proof(
                old, build_tree(MANY, old).compute_root_hash(), size, tree.compute_root_hash(), path
            )


@pytest.mark.parametrize("size", [255, 256, 257, 511, 512, 65_535, 65_536, 65_537, 70_000])
def test_tiles_of_several_levels_hold_the_same_tree(size):
    tree = build_tree(MANY, size)
    leaves = MANY[:size]
    assert tree.compute_root_hash() == merkle.merkle_root(leaves)
    for index in {0, 255, size // 2, size - 1} - {size}:
        merkle.verify_inclusion(index, size, MANY[index], tree.build_inclusion_proof(index), tree.compute_root_hash())
    for old, new in pairwise(sorted({1, 128, 255, size // 3, size - 1, size})):
        later = build_tree(MANY, new)
        earlier = build_tree(MANY, old).compute_root_hash()
        merkle.verify_consistency(old, earlier, new, later.compute_root_hash(), later.build_consistency_proof(old))


@given(some.data())
def test_a_proof_with_anything_changed_is_refused(data):
    size = data.draw(some.integers(2, 600))
    old = data.draw(some.integers(1, size - 1))
    tree = build_tree(MANY, size)
    earlier = build_tree(MANY, old).compute_root_hash()
    path = tree.build_inclusion_proof(old)
    way = tree.build_consistency_proof(old)
    for changed in _changed(path, data.draw(some.integers(0, 30))):
        with pytest.raises(ProofFault):
            check_inclusion_proof(MANY[old], old, size, changed, tree.compute_root_hash())
    for changed in _changed(way, data.draw(some.integers(0, 30))):
        with pytest.raises(ProofFault):
            check_consistency_proof(old, earlier, size, tree.compute_root_hash(), changed)
    for leaf, index in ((MANY[old - 1], old), (MANY[old], old - 1), (MANY[old], size)):
        with pytest.raises(ProofFault):
            check_inclusion_proof(leaf, index, size, path, tree.compute_root_hash())
    for before, after in (
        (tree.compute_root_hash(), tree.compute_root_hash()),
        (earlier, earlier),
        (EMPTY_ROOT, tree.compute_root_hash()),
    ):
        with pytest.raises(ProofFault):
            check_consistency_proof(old, before, size, after, way)


def _changed(path: list[bytes], where: int) -> list[list[bytes]]:
    at = where % len(path)
    other = [*path]
    other[at] = bytes([path[at][0] ^ 16]) + path[at][1:]
    return [other, path[1:], path[:-1], [*path, path[0]], [path[0], *path], []]


def test_a_tree_does_not_shrink_and_grows_from_nothing():
    root = build_tree(HASHES).compute_root_hash()
    check_consistency_proof(old_size=0, old_root=EMPTY_ROOT, size=8, root=root, path=[])
    for old, before in ((9, root), (0, root), (8, EMPTY_ROOT)):
        with pytest.raises(ProofFault):
            check_consistency_proof(old, before, size=8, root=root, path=[])
    with pytest.raises(ProofFault):
        check_consistency_proof(old_size=0, old_root=EMPTY_ROOT, size=0, root=root, path=[])


ARGON = 961_984_013, "dwlueapdd7LaOEnX2W2Wp9v2XE+KzejHRQGHwEx0oaM="
"""The log “Argon 2020” of Certificate Transparency as Go's own tests keep it: size and root."""
EARLIER = 3_654_490, "AuIZ5V6sDUj1vn3Y1K85oOaQ7y+FJJKtyRTl1edIKBQ="
BETWEEN = [
    "80Sfbj6UQEdVSZCSIgh9NMPj3vCBzcc1A48B2crJSWg=",
    "FZcrgAHUk6nNPviJZq8kEK6jCG1d18pJOFE45ZDc1TQ=",
    "Q67reWXmPBo1UfmwBap4Xi9PMPfFdUSSw3WGlRZdG7k=",
    "eJ7CyhR4PxzBxDIsWgrVYW1eFUb9ndgf46tFmiqVrxA=",
    "QrDwp062Grm5WY8KdrhFsBuuNjGzRox2Jb8PmVL5OYw=",
    "XM4YMjMEdLH/XJam/ZWyaP14k3cmsOtnPsOWQ54lW1s=",
    "SGiBh+jOTGccXU48ZzgQ88lRcBmtB4wz4oSDndv2QTg=",
    "WAS6txqNLYKGL1GdBdpqmV42TTfn6cJsuDsqLXuTCNI=",
    "QFmRS0rirUA7ZN3lxFjDncV+E1OCrn3NUB4RCp+5fzc=",
    "Hdbp7It2XBNZmNDBpCN/KPd7vfVqxgzwOosqVIaEA9E=",
    "mxvHL0ZiblBdD7j7pIa1jlfB0gSqfJ6oX0UGo7L0VsU=",
    "q5hjyvoW6TL/PThgcitpDcSTrnKX2p1+aqscqH2euRA=",
    "jTOWDqt3IHj2NVFeezyBz2ofpru+ztEywqKUAfFclKI=",
    "GIRn0w3HqJdvU9j1WVD//eR6lk2AaTVjyzjsJNP8U88=",
    "x52GJvxG81fnQBrgOTbll1A5tz95/LXK0Ag1NhB0r1I=",
    "6/0OqrcTgc3o5dD5PymmoC96lB9yLPFuTHVvLy8fSGk=",
    "Gf+iKLfcXO5l4JEFmsZvSdG5q1uEeWPfYLrds6pmjz0=",
    "DGuaco+McyM3AfRSF6qX7RwSetwe2ieYJmxw5e9rVx0=",
    "2tQJ9V32hnYp+fdpP6TcjmgJmLeNVOMKM0Ml1kk4cNU=",
    "3PapK+IkyJr8I9yAErAmzuZezzLMzsg+PfeRCgNW8NQ=",
    "s6xiYeejb+wtqHA+URJZ2I/SCPyIW8coP6aB00FJbMY=",
    "z9lSpmdTcr5M5ZzKlc4EPh3SrSypKFdk6JUF/UccaZU=",
    "GXIElfmnRuWfbA4z7ubV/UwlpSRUbUeec7oL5HDDnh0=",
    "pR0SH/NYP6s9+8azWwaeUXA4Ze/3WCIgMfh5YW6wvcE=",
    "f3GuAKYVrF8RBg3s15jvA/YvV9oAliWtzP/imwPhQVA=",
    "WHn8zDxlVgkV+lSlmzaOdfSBrTHoRr5nT3d76q0KKWE=",
    "f2uV2ZxVgULzLPKuZcowRY3ZY7fRlX59iDBjV1R8kNQ=",
    "NzQVjJsvQwbi7WStMr9oFkh9VbHfK7LB6o7WwAqwNTs=",
    "C0LttBeYHZHgL+032JIcJC3CTBIyza/hsbmJUgJfmDI=",
    "nixU5CWTFVDlF4BGdcU6kA7WSYurEpe9jRWc+F/7sOc=",
]


def test_a_log_of_a_billion_leaves_is_checked_as_it_is_served():
    old, before = EARLIER
    size, root = ARGON
    path = [decode_base64_or_empty(encoded_hash) for encoded_hash in BETWEEN]
    check_consistency_proof(old, decode_base64_or_empty(before), size, decode_base64_or_empty(root), path)
    with pytest.raises(ProofFault):
        check_consistency_proof(old, decode_base64_or_empty(before), size, decode_base64_or_empty(root), path[::-1])
