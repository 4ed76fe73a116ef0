"""Start many threads at once, and collect each one's result or exception."""

import threading
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import TypeVar

T = TypeVar("T")


def run_concurrently(acts: Sequence[Callable[[], T]]) -> tuple[list[T], list[Exception]]:
    """Start all acts at once, and return the results and the exceptions."""
    gate = threading.Barrier(len(acts))

    def run(act: Callable[[], T]) -> T:
        gate.wait()
        return act()

    with ThreadPoolExecutor(len(acts)) as pool:
        futures = [pool.submit(run, act) for act in acts]
    errors = [future.exception() for future in futures]
    done = [future.result() for future in futures if future.exception() is None]
    return done, [error for error in errors if isinstance(error, Exception)]
