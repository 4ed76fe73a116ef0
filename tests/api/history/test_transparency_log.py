"""Anyone can follow the log over HTTP, as its specification has it, and witnesses confirm it.

``anonymous_client`` and ``service`` belong to one shared service with Temporal.
"""

import asyncio
from pathlib import Path

import pytest

from suyton.adapters.persistence.database import Database
from suyton.cli.log_witness import create_witness_app
from suyton.transparency import witness_client as asking
from suyton.transparency.merkle_tree import ProofFault, hash_leaf
from suyton.transparency.signed_notes import Checkpoint
from suyton.transparency.tiles import format_tile_path, parse_tile_path
from suyton.transparency.witness_client import LogKeys, Witness
from suyton.transparency.witness_server import WitnessState
from tests.adapters.persistence import samples
from tests.environments.browser import serve_app
from tests.factories.databases import LOG_KEYS

LOG = LOG_KEYS.own.public_key


@pytest.fixture
def witness_state(tmp_path: Path) -> WitnessState:
    return WitnessState.load_or_create(tmp_path / "witness", "noivu.example.vn", [str(LOG)])


async def test_a_third_party_can_verify_that_the_log_only_grows(service, witness_state, tmp_path):
    seen = await asyncio.to_thread(witness_state.fetch_and_cosign_checkpoint, f"{service.base_url}/log")
    assert seen.size > 0
    assert seen.note.verify_and_get_signing_time(LOG)
    assert seen.note.verify_and_get_signing_time(witness_state.public_key)
    again = WitnessState.load_or_create(tmp_path / "witness")
    assert again.find_last_checkpoint(LOG.name) == seen
    assert (tmp_path / "witness").stat().st_mode & 0o077 == 0


async def test_tiles_are_cached_forever_and_the_checkpoint_for_seconds(anonymous_client):
    answer = await anonymous_client.get("/log/checkpoint")
    assert answer.headers["content-type"] == "text/plain; charset=utf-8"
    assert answer.headers["cache-control"] == "public, max-age=5"
    size = Checkpoint.parse_unverified(answer.text).size
    width = min(size, 256)
    tile = await anonymous_client.get(f"/log/tile/{format_tile_path(0, 0, width)}")
    assert tile.headers["cache-control"] == "public, max-age=31536000, immutable"
    assert tile.headers["content-type"] == "application/octet-stream"
    assert len(tile.content) == 32 * width
    bundle = await anonymous_client.get(f"/log/tile/entries/{format_tile_path(0, 0, width)[2:]}")
    assert bundle.content[:2] == (32).to_bytes(2)
    assert hash_leaf(bundle.content[2:34]) == tile.content[:32]
    for path in ("0/999", "0/000.p/0", "0/000.p/256", "64/000", "0/0", "0/x001/000x", "entries"):
        assert (await anonymous_client.get(f"/log/tile/{path}")).status_code == 404


@pytest.mark.parametrize(
    ("tile", "path"), [((0, 0, 256), "0/000"), ((1, 5, 17), "1/005.p/17"), ((0, 1_234_067, 256), "0/x001/x234/067")]
)
def test_a_tile_has_one_path(tile, path):
    assert format_tile_path(*tile) == path
    assert parse_tile_path(path) == tile
    with pytest.raises(ProofFault):
        parse_tile_path(f"{path}/000")


def test_a_tile_has_no_more_than_256_hashes():
    with pytest.raises(ProofFault):
        parse_tile_path("0/000.p/257")


async def test_witnesses_confirm_what_they_are_shown(sqlite_url, witness_state, monkeypatch):
    monkeypatch.setattr(asking, "WITNESS_TIMEOUT_SECONDS", 60.0)  # a machine may be busy with other tests
    unavailable_key = WitnessState.load_or_create(Path(f"{witness_state._file}-away"), "xa.example.vn").public_key
    async with serve_app(create_witness_app(witness_state)) as url:
        witnesses = Witness(witness_state.public_key, url), Witness(unavailable_key, "http://127.0.0.1:1")
        with Database.connect(sqlite_url, log_keys=LogKeys(LOG_KEYS.own, witnesses)) as database:
            for unit in ("x", "y"):
                database.cases.record_nomination(samples.build_proposal_step(unit))
                checkpoint = await asyncio.to_thread(database.transparency_log.sign_checkpoint_if_log_grew)
                assert checkpoint is not None
                assert checkpoint.note.verify_and_get_signing_time(witness_state.public_key)
                assert checkpoint.note.verify_and_get_signing_time(unavailable_key) is None
                assert witness_state.find_last_checkpoint(LOG.name) == checkpoint
