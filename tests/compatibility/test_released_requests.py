"""Each release's own code takes a bloc's year to the issued decisions on today's service, and checks its counts."""

import asyncio

import httpx
import pytest

from tests.api.callers import API, sign_in_client
from tests.compatibility.released_code import RELEASES, check_out_release, mark_all_but_latest, run_released
from tests.environments.service import run_service
from tests.environments.temporal import running_dev_server

pytestmark = [pytest.mark.slow, pytest.mark.longest, pytest.mark.timeout(600)]

PLAY_STORY = """
import sys
from suyton.demo import story
play = getattr(story, "play", None) or story.play_story_and_print_result
sys.exit(play(sys.argv[1]))
"""
WRITTEN_BY_HAND = ("/tasks?limit=10", "/nominations?lang=en", "/published?utm_source=zalo", "/honours?limit=500")
"""Requests that version 1.0 answered, although it did not know the parameter."""


async def assert_succeeds(release, *arguments):
    ended = await asyncio.to_thread(run_released, release, *arguments)
    assert ended.returncode == 0, ended.stdout + ended.stderr


@pytest.mark.parametrize("version", mark_all_but_latest(RELEASES))
async def test_a_release_plays_its_story_and_verifies_the_counts(version, tmp_path):
    release = check_out_release(version, tmp_path)
    async with (
        running_dev_server() as server,
        run_service(server.client, tmp_path) as service,
        httpx.AsyncClient(base_url=service.base_url, timeout=30) as client,
    ):
        await assert_succeeds(release, "-c", PLAY_STORY, service.base_url)
        standing_body = await sign_in_client(client, "so-noi-vu")
        for path in WRITTEN_BY_HAND:
            assert (await client.get(API + path, headers=standing_body.headers)).status_code == 200, path
        (round_,) = await standing_body.read_list("/rounds")
        (sitting,) = await standing_body.read_list("/sittings")
        for owner in (f"round:{round_['id']}", f"sitting:{sitting['id']}"):
            ballot, *_ = await standing_body.read_list("/ballots", owner=owner)
            count = await client.get(f"{API}/ballots/{ballot['id']}/count", headers=standing_body.headers)
            file = tmp_path / "count.json"
            file.write_bytes(count.raise_for_status().content)
            await assert_succeeds(release, "-m", "suyton", "verify", "count", file)
            await assert_succeeds(release, release / "docs/recount.py", file)
