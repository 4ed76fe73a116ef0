"""Cuts the steps of a failure down to those that it needs (delta debugging)."""

import time
from collections.abc import Awaitable, Callable, Sequence
from typing import TypeVar

from suyton.domain.errors import Unknown
from tests.simulation.checks import Finding
from tests.simulation.damage import BACK_UP, REPAIR
from tests.simulation.run import Report, replay
from tests.simulation.world import Step

T = TypeVar("T")


async def minimise(items: Sequence[T], fails: Callable[[list[T]], Awaitable[bool]], seconds: float) -> list[T]:
    """Leave out ever smaller runs of items while the rest fails, until the time is over."""
    items = list(items)
    give_up_at = time.monotonic() + seconds
    size = max(len(items) // 2, 1)
    while size:
        for end in range(len(items), 0, -size):
            if time.monotonic() > give_up_at:
                return items
            rest = items[: max(end - size, 0)] + items[end:]
            if await fails(rest):
                items = rest
        size //= 2
    return items


def _find_related(report: Report, finding: Finding, steps: list[Step]) -> list[Step]:
    """Keep the last step, all damage, and the steps that changed the finding's cases or what these rest on."""
    known = {chain for chains in report.touched.values() for chain in chains}
    related_chains = {chain for chain in known if chain.partition(":")[2] in finding.detail} | {steps[-1].chain}
    related_steps = []
    for step in reversed(steps):
        touched = report.touched.get(step.number, set())
        if step is steps[-1] or touched & related_chains or step.damage or step.move in {BACK_UP, REPAIR}:
            related_steps.insert(0, step)
            related_chains |= touched | {chain for chain in known if chain.partition(":")[2] in str(step)}
    return related_steps


async def shrink(report: Report, kind: str, seconds: float, postgres_server: str = "") -> list[Step]:
    """Return a short sequence that still leads to the report's finding of this kind."""

    async def fails(steps: list[Step]) -> bool:
        try:
            return kind in (await replay(steps, postgres_server)).findings
        except (Unknown, KeyError):  # a step that was left out had created or named what a later one needs
            return False

    finding, played = report.findings[kind]
    steps = report.steps[:played]
    if await fails(related := _find_related(report, finding, steps)):
        steps = related
    return await minimise(steps, fails, seconds)
