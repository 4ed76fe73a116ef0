"""Checks a long spreadsheet of earlier awards in a subprocess, so that the API process is not slowed down.

The process reads its pickled input, and writes a pickle for each step and then for the result.
"""

import gc
import os
import pickle
import subprocess
import sys
import threading
from collections.abc import Callable
from pathlib import Path
from typing import BinaryIO, cast

from suyton.adapters.features.history_import.store import SqlHistoryImports
from suyton.adapters.persistence.transactions import Transactions, make_engine
from suyton.domain.errors import CheckerBusy
from suyton.imports.earlier_awards.spreadsheet_check import (
    CheckedHistory,
    CheckStep,
    HistoryCheck,
    check_history_spreadsheet,
)

MAX_WAITING = 2
"""How many lists may wait for the one that is being checked. Each can take a gigabyte."""
_LOW_PRIORITY = 10
_process_lock = threading.Lock()
_queue_slots = threading.BoundedSemaphore(1 + MAX_WAITING)


def check_in_own_process(
    check: HistoryCheck, encoded_worksheets: bytes, database_url: str, begin_step: Callable[[CheckStep], object]
) -> CheckedHistory:
    """Run `check_history_spreadsheet` in a subprocess.

    Raises CheckerBusy if too many checks are queued, or the subprocess ends without a result.
    """
    if not _queue_slots.acquire(blocking=False):
        raise CheckerBusy()

    command = [sys.executable, "-m", __name__]
    root = Path(__file__).parents[3]
    try:
        with (
            _process_lock,
            subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, cwd=root) as process,  # noqa: S603 (our own module)
        ):
            with cast(BinaryIO, process.stdin) as stdin:
                pickle.dump((check, encoded_worksheets, database_url), stdin)
            stdout = cast(BinaryIO, process.stdout)
            while isinstance(message := pickle.load(stdout), CheckStep):  # noqa: S301 (from our own process)
                begin_step(message)
    except (EOFError, BrokenPipeError, pickle.UnpicklingError) as error:
        raise CheckerBusy() from error
    finally:
        _queue_slots.release()
    return cast(CheckedHistory, message)


def main() -> None:
    os.nice(_LOW_PRIORITY)
    gc.disable()  # the process is short-lived
    check, encoded_worksheets, database_url = pickle.load(sys.stdin.buffer)  # noqa: S301 (from the API's process)
    imports = SqlHistoryImports(Transactions(make_engine(database_url, connections=1)))
    _send(check_history_spreadsheet(check, encoded_worksheets, imports, _send))


def _send(message: CheckStep | CheckedHistory) -> None:
    pickle.dump(message, sys.stdout.buffer)
    sys.stdout.buffer.flush()


if __name__ == "__main__":
    main()
