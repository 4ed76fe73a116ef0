"""The 2023 conference through the public API: the fixture plays it, and here it is played again.

The tests share a running service, in which the demonstration has played the awards of 2023 to their end.
"""

import asyncio

import pytest

from suyton.demo.story_playback import play_story_and_print_result

pytestmark = pytest.mark.slow


@pytest.mark.timeout(300)
async def test_the_demonstration_story_has_the_expected_outcome_and_a_replay_does_nothing(service_after_story):
    entries = len(list(service_after_story.database.case_queries.list_chain_entries("round:2023.vhxh")))
    again: list[str] = []
    await asyncio.sleep(2)  # the player tells old acts by the Date header, which can lag that much
    assert await asyncio.to_thread(play_story_and_print_result, service_after_story.base_url, echo=again.append) == 0, (
        "\n".join(again)
    )
    assert "0 việc vừa làm" in again[-1]  # "0 recent acts"
    assert len(list(service_after_story.database.case_queries.list_chain_entries("round:2023.vhxh"))) == entries
    assert list(service_after_story.database.case_queries.find_broken_audit_links()) == []
