"""An act's receipt waits for its effects, but is never lost to that wait."""

from unittest.mock import Mock

from sqlalchemy.exc import OperationalError

from suyton.services.temporal import waiting_for_effects


async def test_the_wait_for_effects_lasts_during_progress_and_ends_on_a_stall(monkeypatch):
    count = Mock(side_effect=[3, 3, 2, 2, 1, 1, 1, 0])
    monkeypatch.setattr(waiting_for_effects, "monotonic", lambda: count.call_count * 2)
    monkeypatch.setattr(waiting_for_effects, "POLL_SECONDS", 0)
    await waiting_for_effects.wait_for_effects(count)
    assert count.call_count == 7


async def test_an_outage_of_the_database_ends_the_wait_without_an_error():
    count = Mock(side_effect=[1, OperationalError("SELECT", {}, OSError()), 0])
    await waiting_for_effects.wait_for_effects(count)
    assert count.call_count == 2
