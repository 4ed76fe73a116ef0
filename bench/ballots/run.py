"""Run all ballot benchmarks in sequence."""

import asyncio
from datetime import UTC, datetime

from temporalio.runtime import LoggingConfig, Runtime, TelemetryConfig, TelemetryFilter

from bench.ballots import casting, counter, held, sizes
from bench.measuring import MACHINE

QUIET = TelemetryConfig(logging=LoggingConfig(TelemetryFilter("ERROR", "ERROR")))
"""Continuous votes keep a workflow task open, and the Temporal SDK would warn each time."""


def report() -> None:
    """Print each benchmark as it finishes; the whole run takes some minutes."""
    Runtime.set_default(Runtime(telemetry=QUIET))
    print(f"{datetime.now(UTC):%-d %B %Y}, {MACHINE}")
    casting.report()
    asyncio.run(counter.report())
    held.report()
    asyncio.run(sizes.report())
