"""The relay signals only messages that have stopped moving, and ever more rarely."""

from datetime import UTC, datetime
from unittest.mock import AsyncMock, Mock

import pytest

from suyton.adapters.persistence.cases.messages import Backlog
from suyton.domain.case_messages import Message, NominationWithdrawn
from suyton.services.temporal.message_relay import FIRST_WAIT_PASSES, MessageRelay


class RelayOverFakeDatabase:
    """A relay over a fake database. ``counts`` is each sender's backlog; sender ``x`` writes to the case ``to-x``."""

    def __init__(self, **counts):
        self.counts = counts
        self.repairs = AsyncMock()
        self.relay = MessageRelay(Mock(list_backlogs=self.list_backlogs, list_outbox=self.list_outbox), self.repairs)

    def list_backlogs(self):
        return [Backlog(sender, count, datetime(2026, 1, 1, tzinfo=UTC)) for sender, count in self.counts.items()]

    def list_outbox(self, sender):
        return [Message(sender, f"to-{sender}", NominationWithdrawn(sender, "Rút", sender))]

    async def run_pass(self):
        """Run the relay once, and return the cases that it signalled."""
        self.repairs.deliver.reset_mock()
        await self.relay.run_once()
        return [call.args[0].receiver for call in self.repairs.deliver.await_args_list]


async def test_the_relays_wait_doubles_while_no_message_is_taken():
    post = RelayOverFakeDatabase(stuck=1)
    assert [number for number in range(20) if await post.run_pass()] == [2, 4, 8, 16]
    assert post.repairs.restart_if_lost.await_count == 3


async def test_a_list_that_is_still_signalling_is_left_alone():
    post = RelayOverFakeDatabase(moving=400, stuck=400)
    signalled = []
    for _ in range(1 + FIRST_WAIT_PASSES):  # the first pass only notes each backlog
        post.counts["moving"] -= 1
        signalled += await post.run_pass()
    assert signalled == ["to-stuck"]


async def test_an_outage_does_not_lengthen_the_wait():
    post = RelayOverFakeDatabase(stuck=1)
    for _ in range(16):
        await post.run_pass()
    post.repairs.deliver.side_effect = ConnectionError
    with pytest.raises(ConnectionError):
        await post.run_pass()
    post.repairs.deliver.side_effect = None
    assert [await post.run_pass() for _ in range(3)] == [[], [], ["to-stuck"]]
