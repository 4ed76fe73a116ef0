"""Measures everything that is said of ballots, one thing after the other."""

import asyncio
from datetime import UTC, datetime

from temporalio.runtime import LoggingConfig, Runtime, TelemetryConfig, TelemetryFilter

from bench.ballots import casting, counter, held, sizes
from bench.measuring import MACHINE

QUIET = TelemetryConfig(logging=LoggingConfig(TelemetryFilter("ERROR", "ERROR")))
"""Votes that come without a pause keep a workflow's task open, of which the SDK would warn each time."""


def report() -> None:
    """Print each part as it is measured, ratios before their figures; takes some minutes."""
    Runtime.set_default(Runtime(telemetry=QUIET))
    print(f"{datetime.now(UTC):%-d %B %Y}, {MACHINE}")
    casting.report()
    asyncio.run(counter.report())
    held.report()
    asyncio.run(sizes.report())
