"""Who chooses the steps of a run: first an opening, then a search for new rows, then chance."""

import math
import time
from collections.abc import Awaitable, Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from random import Random

from tests.simulation.director import Director
from tests.simulation.moves import Row
from tests.simulation.openings import OPENINGS, changing_attendance
from tests.simulation.player import Player
from tests.simulation.run import Report, Stopped, running

Opening = Callable[[Director], Awaitable[None]]


@dataclass(frozen=True)
class Game:
    seed: int = 0
    opening: Opening | None = None
    opening_steps: float = math.inf
    """The opening is broken off after so many steps."""
    wanted: Sequence[Row] = ()
    """Rows to try after the opening."""
    steps: int = 0
    """Chance plays until the run has so many."""

    @classmethod
    def of_seed(cls, seed: int, steps: int) -> "Game":
        """Take the openings in turn, and break one off by chance.

        Every third seed starts where attendance changes during a vote, before anybody has answered.
        """
        rng = Random(seed)
        if seed % 3 == 1:
            return cls(seed, changing_attendance, min(rng.randint(7, 11), steps), steps=steps)
        opening = OPENINGS[seed % len(OPENINGS)]
        return cls(seed, opening, min(rng.randint(10, 55), steps), steps=steps)


async def explore(game: Game, postgres_server: str = "", *, ends_at: float = math.inf, go_on: bool = False) -> Report:
    """Play a game in a new province; stop at the first finding unless told to go on."""
    async with running(postgres_server) as run:
        report = run.report
        report.title = game.opening.__name__ if game.opening else ""

        def is_over() -> bool:
            return bool(report.findings and not go_on) or time.monotonic() > ends_at

        run.must_stop = lambda: is_over() or len(report.steps) >= game.opening_steps
        with suppress(Stopped):
            if game.opening:
                await game.opening(Director(run))
        run.must_stop = is_over
        player = Player(game.seed, run.view, report.taken, run.next_number)
        with suppress(Stopped):
            while step := player.seek(game.wanted, run.next_number, run.now):
                await run.play(step)
            while len(report.steps) < game.steps:
                await run.play(step := player.choose(run.next_number, run.now))
                player.learn_from_result(step, report.answers.get(step.number) == "done")
    return report
