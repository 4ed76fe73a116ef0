"""Reads the event feed."""

from tests.api.callers import ApiClient, Json


async def read_whole_feed(caller: ApiClient, after: int = 0, **params: object) -> tuple[list[Json], int]:
    """Read the feed to its end, and return the events and the final position."""
    events: list[Json] = []
    reached = after
    while True:
        batch = await caller.read("/events", after=reached, **params)
        events += batch["items"]
        if batch["reached"] == reached:
            return events, reached
        reached = batch["reached"]
