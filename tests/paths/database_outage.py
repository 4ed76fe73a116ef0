"""The database becomes unavailable during an act; the case waits for it and continues."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from tests.support.office import Office

ATTEMPTS_BEFORE_PATIENCE = 5


class DatabaseRestarting(Exception):
    """What a driver raises while its database is being restarted."""


@contextmanager
def fail_calls(port: Any, method: str, times: int) -> Iterator[list[int]]:
    """Make a port's method fail this many times, and give the count of its calls."""
    original = getattr(port, method)
    calls = [0]

    def failing(*given: Any) -> Any:
        calls[0] += 1
        if calls[0] <= times:
            raise DatabaseRestarting
        return original(*given)

    setattr(port, method, failing)
    try:
        yield calls
    finally:
        delattr(port, method)


async def register_away_at_the_appraisal(office: Office) -> None:
    """The database outage outlasts the quick retries; the act is answered once it is back."""
    nomination = await office.create_nomination_at("in_appraisal")
    times = ATTEMPTS_BEFORE_PATIENCE + 1
    with fail_calls(office.database.cases, "record_pass", times) as calls:
        await office.pass_appraisal(nomination)
    assert calls[0] == times + 1
    assert office.get_stage(nomination) == "awaiting_council"
