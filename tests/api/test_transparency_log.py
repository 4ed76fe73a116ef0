"""Anyone can follow the log over HTTP, as its specification has it, and witnesses confirm it."""

import asyncio
from pathlib import Path

import pytest

from suyton.adapters.persistence.database import Database
from suyton.cli.witness import create_witness_app
from suyton.transparency import witnesses as asking
from suyton.transparency.notes import Checkpoint
from suyton.transparency.tiles import path_of, read_path
from suyton.transparency.tree import ProofFault, hash_leaf
from suyton.transparency.witnesses import LogKeys, Witness
from suyton.transparency.witnessing import WitnessState
from tests.adapters.persistence import samples
from tests.factories.registers import LOG_KEYS
from tests.fixtures.browser import served

LOG = LOG_KEYS.own.verifier


@pytest.fixture
def book(tmp_path: Path) -> WitnessState:
    return WitnessState.open(tmp_path / "witness", "noivu.example.vn", [str(LOG)])


async def test_a_stranger_sees_the_log_grow_and_keeps_what_it_saw(service, book, tmp_path):
    seen = await asyncio.to_thread(book.look, f"{service.base_url}/log")
    assert seen.size > 0
    assert seen.note.signed_at(LOG)
    assert seen.note.signed_at(book.key)
    again = WitnessState.open(tmp_path / "witness")
    assert again.last(LOG.name) == seen
    assert (tmp_path / "witness").stat().st_mode & 0o077 == 0


async def test_tiles_are_kept_for_good_and_the_checkpoint_for_seconds(caller):
    answer = await caller.get("/log/checkpoint")
    assert answer.headers["content-type"] == "text/plain; charset=utf-8"
    assert answer.headers["cache-control"] == "public, max-age=5"
    size = Checkpoint.read(answer.text).size
    width = min(size, 256)
    tile = await caller.get(f"/log/tile/{path_of(0, 0, width)}")
    assert tile.headers["cache-control"] == "public, max-age=31536000, immutable"
    assert tile.headers["content-type"] == "application/octet-stream"
    assert len(tile.content) == 32 * width
    bundle = await caller.get(f"/log/tile/entries/{path_of(0, 0, width)[2:]}")
    assert bundle.content[:2] == (32).to_bytes(2)
    assert hash_leaf(bundle.content[2:34]) == tile.content[:32]
    for path in ("0/999", "0/000.p/0", "0/000.p/256", "64/000", "0/0", "0/x001/000x", "entries"):
        assert (await caller.get(f"/log/tile/{path}")).status_code == 404


@pytest.mark.parametrize(
    ("tile", "path"), [((0, 0, 256), "0/000"), ((1, 5, 17), "1/005.p/17"), ((0, 1_234_067, 256), "0/x001/x234/067")]
)
def test_a_tile_has_one_path(tile, path):
    assert path_of(*tile) == path
    assert read_path(path) == tile
    with pytest.raises(ProofFault):
        read_path(f"{path}/000")


def test_a_tile_has_no_more_than_256_hashes():
    with pytest.raises(ProofFault):
        read_path("0/000.p/257")


async def test_witnesses_confirm_what_they_are_shown(sqlite_url, book, monkeypatch):
    monkeypatch.setattr(asking, "SECONDS", 60.0)  # a machine may be busy with other tests
    away = WitnessState.open(Path(f"{book._file}-away"), "xa.example.vn").key
    async with served(create_witness_app(book)) as address:
        witnesses = Witness(book.key, address), Witness(away, "http://127.0.0.1:1")
        with Database.connect(sqlite_url, log_keys=LogKeys(LOG_KEYS.own, witnesses)) as database:
            for unit in ("x", "y"):
                database.register.record_nomination(samples.proposed(unit))
                found = await asyncio.to_thread(database.log.checkpoint)
                assert found is not None
                assert found.note.signed_at(book.key)
                assert found.note.signed_at(away) is None
                assert book.last(LOG.name) == found
