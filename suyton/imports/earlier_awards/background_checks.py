"""Keeps the checks of long spreadsheets running while their page shows the progress and reloads."""

import threading
import time
from collections.abc import Callable
from concurrent.futures import Future

from suyton.imports.earlier_awards.spreadsheet_check import CheckedHistory, CheckStep

WAIT_SECONDS = 3
"""How long a request waits for the result before it shows the progress instead."""
UNFETCHED_CHECK_SECONDS = 600
"""How long a check is kept whose result nobody fetches."""

Check = Callable[[Callable[[CheckStep], object]], CheckedHistory]


class _RunningCheck:
    def __init__(self, key: str, check: Check) -> None:
        self.key = key
        self.step = CheckStep.OPENING
        self.started_at = time.monotonic()
        self.result: Future[CheckedHistory] = Future()
        threading.Thread(target=self._run, args=[check], daemon=True).start()

    def _run(self, check: Check) -> None:
        try:
            self.result.set_result(check(self._begin_step))
        except Exception as error:
            self.result.set_exception(error)

    def _begin_step(self, step: CheckStep) -> None:
        self.step = step


class RunningChecks:
    """Each user's latest spreadsheet check in this process. A reload that reaches another process starts anew."""

    def __init__(self) -> None:
        self._checks: dict[str, _RunningCheck] = {}
        self._lock = threading.Lock()

    def wait_for_check(
        self, account_id: str, key: str, check: Check, *, keeps_result: bool = False
    ) -> CheckedHistory | CheckStep:
        """Start the check unless it is running under ``key``. Wait briefly; return its result or its current step.

        A result is returned once, unless ``keeps_result`` is set.
        """
        with self._lock:
            self._checks = {
                owner_id: owner_check
                for owner_id, owner_check in self._checks.items()
                if time.monotonic() < owner_check.started_at + UNFETCHED_CHECK_SECONDS
            }
            running_check = self._checks.get(account_id)
            if running_check is None or running_check.key != key:
                running_check = self._checks[account_id] = _RunningCheck(key, check)

        try:
            running_check.result.exception(WAIT_SECONDS)  # This waits for the future without raising its error.
        except TimeoutError:
            return running_check.step

        with self._lock:
            if self._checks.get(account_id) is running_check and not keeps_result:
                del self._checks[account_id]
        return running_check.result.result()
