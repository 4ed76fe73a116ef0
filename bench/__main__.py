"""``make bench``: one table of what a whole nomination costs, and what the engine alone costs.

``python -m bench eligibility`` measures the eligibility engine alone; it needs no Temporal.
``python -m bench ballots`` measures casting and counting, against bare commits and updates.
``python -m bench papers`` measures drawing a decision by its number of recipients, and a paper
all the way from drawing to the store.
``python -m bench signing`` measures many decisions signed and issued one by one, and in a batch.
``python -m bench pages`` measures every main page in a province of ten years; a number after it says
how many nominations that has, 300,000 where none is given.
``python -m bench past`` measures the feed, proofs and days that are past; a number after it says how many
entries the book has, three million where none is given.
``python -m bench exports`` measures a page beside ten people who take long lists along; a number after
it says how many nominations these have, 6,000 where none is given.
"""

import asyncio
import os
import platform
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path
from statistics import fmean

import uvloop
from temporalio.client import Client

from bench import exports, pages, papers, past, signing
from bench.ballots import run
from bench.bare import Workload, run_bare
from bench.by_hand import run_by_hand
from bench.eligibility import measured, table
from bench.load import Measured, run_through_api
from bench.world import running
from suyton.process import end
from workflows.connection import connect

BLOCS = 8
SHAPE = Workload(blocs=BLOCS + 2, units=3, members=15)
"""Two more blocs than are measured at once: one to warm up, one for a lone person's waiting."""

ACTS = {
    "nominations": "propose",
    "self-scores": "score itself",
    "cross-checks": "cross-check a score",
    "adoption": "adopt the scores",
    "ballot": "open the ballot",
    "papers": "cast a paper",
    "report": "report upward",
    "appraisal": "pass appraisal",
    "sittings": "convene a sitting",
    "presence": "record presence",
    "decisions": "draft a decision",
    "signature": "sign a decision",
    "issue": "number, seal, issue",
}


@dataclass(frozen=True)
class Whole:
    """What whole nominations took."""

    loaded: Measured
    lone: Measured
    """The same acts by people who have the service to themselves."""
    bare_seconds: float
    """Of the bare engine given the same acts."""
    by_hand_seconds: float
    """Of processor time for each nomination by a state machine without an engine."""
    history_bytes: float
    """What a nomination's own workflow leaves with the engine."""
    resident: dict[str, int]
    """Bytes of memory of each process, once all is done."""


async def _weigh_histories(client: Client) -> float:
    runs = client.list_workflows('WorkflowType = "NominationWorkflow"')
    told = [await client.get_workflow_handle(one.id).describe() async for one in runs]
    return fmean(one.raw_info.history_size_bytes for one in told)


async def _measure(home: Path) -> Whole:
    async with running(home, SHAPE) as world:

        async def play(first_bloc: int, blocs: int) -> Measured:
            return await asyncio.to_thread(
                run_through_api, world.base_url, SHAPE, first_bloc, blocs, world.worked
            )

        await play(BLOCS, 1)
        lone = await play(BLOCS + 1, 1)
        client = await connect(world.temporal_address)
        shape = Workload(BLOCS, SHAPE.units, SHAPE.members)
        before = await run_bare(client, shape)
        loaded = await play(0, BLOCS)
        after = await run_bare(client, shape)
        history, resident = await _weigh_histories(client), world.resident()
    cases, by_hand = await asyncio.to_thread(run_by_hand, home)
    # On a machine that is shared the mean of both sides is fairer than either.
    return Whole(loaded, lone, (before + after) / 2, by_hand / cases, history, resident)


def _table(whole: Whole) -> str:
    loaded, lone = whole.loaded, whole.lone
    through_api = loaded.nominations / loaded.seconds
    bare = loaded.nominations / whole.bare_seconds
    each = {name: seconds / loaded.nominations for name, seconds in loaded.worked.items()}
    each |= {"all of them": sum(each.values()), "by hand, no engine": whole.by_hand_seconds}
    lines = [
        f"Python {platform.python_version()}, {os.cpu_count()} cores; {loaded.nominations} "
        f"nominations of {BLOCS} blocs at once, {loaded.acts_done} acts",
        "",
        f"whole nominations a second through the API  {through_api:8.2f}",
        f"the bare engine given the same acts         {bare:8.2f}",
        f"ratio                                       {through_api / bare:8.2f}",
        f"acts a second through the API               {loaded.acts_done / loaded.seconds:8.1f}",
        f"kB of history for each nomination           {whole.history_bytes / 1e3:8.1f}",
        "",
        "MB of memory afterwards",
        *(f"{name:<24} {held / 1e6:8.0f}" for name, held in whole.resident.items()),
        "",
        "ms of processor time for each nomination",
        *(f"{name:<24} {seconds * 1000:8.0f}" for name, seconds in each.items()),
        "",
        f"{'ms an act (median)':<24} {'alone':>8} {'loaded':>8}",
    ]
    lines += [
        f"{name:<24} {lone.median_ms(act):8.1f} {loaded.median_ms(act):8.1f}"
        for act, name in ACTS.items()
    ]
    return "\n".join(lines)


def main() -> None:
    """Measure what the arguments name, or else the whole nomination, and print."""
    if sys.argv[1:] == ["eligibility"]:
        print(table(measured()))
        return
    if sys.argv[1:] == ["ballots"]:
        for part in run.report():
            print(f"{part}\n", flush=True)
        end(0)
    if sys.argv[1:] == ["papers"]:
        print(papers.table(), "\n", flush=True)
        # In a process of its own, whose memory is that of these papers alone.
        subprocess.run([sys.executable, "-m", "bench.issued_paper"], check=True)
        return
    if sys.argv[1:] == ["signing"]:
        print(signing.report(), flush=True)
        end(0)
    if sys.argv[1:2] == ["pages"]:
        print(pages.report(*map(int, sys.argv[2:3])), flush=True)
        end(0)
    if sys.argv[1:2] == ["past"]:
        print(past.report(*map(int, sys.argv[2:3])), flush=True)
        end(0)
    if sys.argv[1:2] == ["exports"]:
        print(exports.report(*map(int, sys.argv[2:3])), flush=True)
        end(0)
    if sys.argv[1:]:
        sys.exit(
            "python -m bench [eligibility | ballots | papers | signing | past [COUNT] | pages [COUNT]"
            " | exports [COUNT]]"
        )
    with tempfile.TemporaryDirectory(prefix="suyton-bench-") as home:
        print(_table(uvloop.run(_measure(Path(home)))), flush=True)
    sys.stdout.flush()
    end(0)


if __name__ == "__main__":
    main()
