"""What a whole nomination costs, each figure beside the bare engine's on the same machine."""

import asyncio
from collections import Counter
from dataclasses import dataclass
from statistics import fmean, median

import httpx
import uvloop
from temporalio.client import Client

from bench.bare import BareRun, Workload, run_bare
from bench.by_hand import run_by_hand
from bench.load import PASSWORD, Measured, run_through_api
from bench.measuring import MACHINE, seconds_of
from bench.world import World, running
from suyton.demo.council_story import STANDING_OFFICER
from workflows.connection import connect

BLOCS = 8
SHAPE = Workload(blocs=BLOCS + 2, units=3, members=15)
"""Two more blocs than are measured at once: one to warm up, one for a lone person's waiting."""

PAGES = ("/sign-in", "/tasks", "/nominations", "/blocs", "/decisions", "/history", "/statistics")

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
    bare: tuple[BareRun, BareRun]
    """Before and after the service's run: how far they differ is the machine's noise."""
    by_hand_seconds: float
    """Of processor time for each nomination by a state machine without an engine."""
    history_bytes: tuple[float, float]
    """What a nomination's own workflow leaves with the engine, and a bare one."""
    resident: tuple[dict[str, int], dict[str, int]]
    """Bytes of memory of each process, at rest and once all is done."""
    visits: tuple[list[float], list[float]]
    """Seconds that each page took its first visitor, and its second."""


async def _measure() -> Whole:
    async with running(SHAPE) as world:

        async def play(first_bloc: int, blocs: int) -> Measured:
            return await asyncio.to_thread(
                run_through_api, world.base_url, SHAPE, first_bloc, blocs, world.worked
            )

        await world.come_to_rest()
        at_rest = world.resident()
        visits = await asyncio.to_thread(_visit_twice, world)
        await play(BLOCS, 1)
        lone = await play(BLOCS + 1, 1)
        client = await connect(world.temporal_address)
        shape = Workload(BLOCS, SHAPE.units, SHAPE.members)
        before = await run_bare(client, shape, world.worked)
        loaded = await play(0, BLOCS)
        bare = before, await run_bare(client, shape, world.worked)
        histories = await _weigh(client, "NominationWorkflow"), await _weigh(client, "BareCase")
        resident = at_rest, world.resident()
    by_hand = await asyncio.to_thread(run_by_hand)
    return Whole(loaded, lone, bare, by_hand, histories, resident, visits)


def _visit_twice(world: World) -> tuple[list[float], list[float]]:
    def visit(page: str) -> float:
        return seconds_of(lambda: browser.get(page).raise_for_status())

    with httpx.Client(base_url=world.base_url) as browser:
        door = visit(PAGES[0]), visit(PAGES[0])
        browser.post("/api/v1/session", json={"login": STANDING_OFFICER, "password": PASSWORD})
        first, second = zip(door, *((visit(page), visit(page)) for page in PAGES[1:]), strict=True)
    return list(first), list(second)


async def _weigh(client: Client, workflow: str) -> float:
    runs = client.list_workflows(f'WorkflowType = "{workflow}"')
    ids = [one.id async for one in runs if "nomination:" in one.id]
    told = [await client.get_workflow_handle(one).describe() for one in ids]
    return fmean(one.raw_info.history_size_bytes for one in told)


def _row(name: str, *cells: float | str, digits: int = 0) -> str:
    said = (cell if isinstance(cell, str) else f"{cell:.{digits}f}" for cell in cells)
    return f"{name:<40}" + "".join(f"{cell:>12}" for cell in said)


def _table(whole: Whole) -> str:
    loaded, count = whole.loaded, whole.loaded.nominations
    bare_seconds = fmean(run.seconds for run in whole.bare)
    bare_worked: Counter[str] = sum((run.worked for run in whole.bare), Counter())
    each = {
        name: (seconds * 1000 / count, bare_worked[name] * 1000 / count / len(whole.bare))
        for name, seconds in loaded.worked.items()
    }
    bare_act = median(took for run in whole.bare for took in run.lone_acts) * 1000
    return "\n".join(
        (
            f"{MACHINE}; {count} nominations of {BLOCS} blocs at once, {loaded.acts_done} acts",
            "",
            _row("", "service", "bare engine"),
            _row("nominations a second", count / loaded.seconds, count / bare_seconds, digits=2),
            _row("  ratio", bare_seconds / loaded.seconds, digits=2),
            _row("  before and after", "", *(count / run.seconds for run in whole.bare), digits=2),
            _row("kB of history for each", *(one / 1e3 for one in whole.history_bytes), digits=1),
            _row(
                "ms of wall time for each",
                *(s * 1000 / count for s in (loaded.seconds, bare_seconds)),
            ),
            "ms of processor time for each",
            *(_row(f"  {name}", *both) for name, both in each.items()),
            _row("  by hand, no engine", whole.by_hand_seconds * 1000),
            "(the bare engine's worker runs in the bench; “others” is all else on this machine)",
            "",
            _row("MB of memory", "at rest", "afterwards"),
            *(
                _row(f"  {name}", *(held[name] / 1e6 for held in whole.resident))
                for name in whole.resident[0]
            ),
            "",
            _row("ms a page", "first", "second"),
            *(
                _row(f"  {page}", first * 1000, second * 1000)
                for page, first, second in zip(PAGES, *whole.visits, strict=True)
            ),
            "",
            _row("ms an act (median)", "alone", "loaded"),
            _row("  on the bare engine", bare_act, digits=1),
            *(
                _row(f"  {name}", whole.lone.median_ms(act), loaded.median_ms(act), digits=1)
                for act, name in ACTS.items()
            ),
        )
    )


def report() -> None:
    """Measure, and print the table."""
    print(_table(uvloop.run(_measure())))
