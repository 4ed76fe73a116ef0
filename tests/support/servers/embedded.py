"""`suyton serve` on a new folder, at a fixed date."""

import signal
import sys
from contextlib import contextmanager

from suyton.process import find_free_port
from tests.support.servers.processes import HOME, START_SECONDS, build_suyton_command, manage_processes, wait_for_answer

START = "2026-12-22T09:00"
"""The time in Hanoi at which the service starts, whatever the real date is."""


@contextmanager
def serve_at_fixed_date(folder, environ, *, is_empty=False, start=START):
    """Yield the URL of the demonstration's province without any case, or of a service without a province.

    Its data is in ``folder / "var"``. The same folder can be served again from a later ``start``.
    """
    port = find_free_port()
    url = f"http://127.0.0.1:{port}"
    set_clock = [sys.executable, str(HOME / "tests/clock/__main__.py"), "--moves", str(folder / "clock-moves"), start]
    content_flag = "--empty" if is_empty else "--no-story"
    serve = build_suyton_command("serve", "--var", str(folder / "var"), "--port", str(port), content_flag)

    with manage_processes(folder, environ) as processes:
        processes.start("serve", set_clock + serve)
        try:
            wait_for_answer(f"{url}/health/ready", expected={"engine": "ok"})
            yield url
        finally:
            # If the service were killed, its Temporal server would outlive it.
            processes.send("serve", signal.SIGTERM)
            processes.await_death("serve", START_SECONDS)
