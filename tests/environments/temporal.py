"""Which Temporal server a test runs on is chosen here and nowhere else.

The time-skipping one is to be retired one day; then this file changes and the tests do not.
"""

import sys
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path
from tempfile import TemporaryDirectory

from temporalio.testing import WorkflowEnvironment

from suyton.adapters.payloads.converter import DATA_CONVERTER
from suyton.cli.temporal_download import find_or_download_temporal_cli

TIME_SKIPPING_SERVER = str(Path(sys.executable).with_name("temporal-test-server"))
"""A wheel has put it beside this interpreter."""


async def start_time_skipping_server() -> WorkflowEnvironment:
    return await WorkflowEnvironment.start_time_skipping(
        test_server_existing_path=TIME_SKIPPING_SERVER, data_converter=DATA_CONVERTER
    )


async def _start_dev_server(folder: str, retries: int = 3) -> WorkflowEnvironment:
    """Start the server, and retry if it misses the SDK's fixed five seconds on a busy machine."""
    try:
        return await WorkflowEnvironment.start_local(
            dev_server_existing_path=str(find_or_download_temporal_cli()),
            data_converter=DATA_CONVERTER,
            dev_server_log_level="error",
            dev_server_database_filename=f"{folder}/temporal-{retries}.db",
            dev_server_extra_args=[
                *("--sqlite-pragma", "journal_mode=WAL", "--sqlite-pragma", "synchronous=OFF"),
                *("--dynamic-config-value", "history.transferProcessorMaxPollRPS=2000"),
                *("--dynamic-config-value", "limit.maxIDLength=255"),
            ],
        )
    except RuntimeError as error:
        if not retries or "did not start within" not in str(error):
            raise
    return await _start_dev_server(folder, retries - 1)


@asynccontextmanager
async def running_dev_server() -> AsyncIterator[WorkflowEnvironment]:
    """The real server, with real time; for a test that needs one of its own.

    Its database is a file, because one in memory can vanish when a call is cancelled (temporalio/temporal#8017).
    """
    with TemporaryDirectory() as folder:
        async with await _start_dev_server(folder) as environment:
            yield environment
