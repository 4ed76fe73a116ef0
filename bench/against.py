"""Compare counts and CPU time of two versions under the same load at the same time.

The same code varies by a third between runs, so consecutive runs cannot show a gain of a tenth.
Both versions use this interpreter, its libraries and these players (simulated users). The players'
own CPU time is the control, and should be the same for both.
"""

import asyncio
import multiprocessing
import subprocess
import sys
from collections.abc import Iterator
from concurrent.futures import ProcessPoolExecutor, as_completed
from contextlib import contextmanager
from pathlib import Path
from threading import Barrier

import uvloop

from bench.measuring import row, temporary_home
from bench.whole import SERVICE, Run, count_rows, describe, signed_in, statement_rows
from suyton.process import PROJECT_ROOT
from tests.factories.workload import Workload


@contextmanager
def checked_out(version: str) -> Iterator[Path]:
    """Yield the folder that ``version`` names, or else a temporary copy of that commit."""
    if (Path(version) / "worker.py").is_file():
        yield Path(version).resolve()
        return

    command = ["git", "archive", "--end-of-options", version]
    archive = subprocess.run(command, cwd=PROJECT_ROOT, capture_output=True, check=False)
    if archive.returncode:
        sys.exit(f"{version} is neither the folder of a checkout nor a commit of this repository.")

    with temporary_home() as folder:
        subprocess.run(["tar", "-x"], input=archive.stdout, cwd=folder, check=True)
        yield folder


async def _play(checkout: Path, shape: Workload, both: Barrier) -> Run:
    async with signed_in(shape, checkout) as service:
        await service.play_alone(0)  # to warm up
        await asyncio.to_thread(both.wait)
        return await service.play_all()


def _measure(checkout: Path, shape: Workload, both: Barrier) -> Run:
    return uvloop.run(_play(checkout, shape, both))


def _measure_both(other_checkout: Path, shape: Workload) -> list[Run]:
    """Run each version's players in a separate process, to measure their CPU time separately."""
    context = multiprocessing.get_context("spawn")
    with context.Manager() as manager, ProcessPoolExecutor(2, context) as pool:
        barrier = manager.Barrier(2)
        futures = [pool.submit(_measure, checkout, shape, barrier) for checkout in (PROJECT_ROOT, other_checkout)]
        try:
            next(as_completed(futures)).result()
        finally:
            barrier.abort()  # if one has failed to start, the other must not wait for it
        return [future.result() for future in futures]


def report(version: str, shape: Workload, statements: int = 0) -> None:
    """Measure this checkout against ``version``, and print the table."""
    with checked_out(version) as other_checkout:
        this_run, other_run = _measure_both(other_checkout, shape)

    def compare(name: str, *processes: str) -> str:
        this_ms = this_run.processor_ms(*processes)
        other_ms = other_run.processor_ms(*processes)
        return row(name, this_ms, other_ms, f"{this_ms / other_ms:.2f}")

    lines = (
        f"{describe(shape)}; the other version is {version}\n",
        row("", "this", "other", "ratio"),
        *count_rows(this_run, other_run),
        compare("ms of processor time for each", *SERVICE),
        *(compare(f"  {name}", name) for name in SERVICE),
        compare("control: the players' own", "players"),
        *statement_rows(this_run, statements),
    )
    print("\n".join(lines))
