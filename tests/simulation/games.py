"""Who chooses the steps of a run: first an opening, then a search for new rows, then chance."""

import math
import time
from collections.abc import Awaitable, Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from random import Random

from tests.simulation.director import Adviser, Director
from tests.simulation.moves import Row
from tests.simulation.openings import OPENINGS, changing_attendance, people_and_ties
from tests.simulation.parades import PARADES
from tests.simulation.player import Player
from tests.simulation.run import Report, Stopped, running
from tests.simulation.saboteur import Saboteur

Opening = Callable[[Director], Awaitable[None]]


@dataclass(frozen=True)
class Game:
    """The plan of one simulation run: a scripted opening, and then random steps from a seed."""

    seed: int = 0
    opening: Opening | None = None
    opening_steps: float = math.inf
    """The opening is broken off after so many steps."""
    wanted: Sequence[Row] = ()
    """Rows to try after the opening."""
    steps: int = 0
    """Chance plays until the run has so many."""
    is_about_people: bool = False
    """Chance then spends most steps on persons, their records and their units."""
    has_damage: bool = False
    """Whether chance also damages Temporal."""

    @classmethod
    def of_seed(cls, seed: int, steps: int) -> "Game":
        """Take four kinds of game in turn, so that any eight seeds in a row play every parade.

        One starts where attendance changes during a vote, before anybody has answered. The last
        takes the other openings in turn, and breaks one off by chance.
        """
        rng = Random(seed)
        turn, kind = divmod(seed, 4)
        if kind == 0:
            return cls(seed, changing_attendance, min(rng.randint(7, 11), steps), steps=steps)
        if kind in {1, 2}:
            opening = people_and_ties if kind == 1 else PARADES[turn % len(PARADES)]
            return cls(seed, opening, steps, steps=steps, is_about_people=True)
        return cls(seed, OPENINGS[turn % len(OPENINGS)], min(rng.randint(10, 55), steps), steps=steps)


async def explore_game(
    game: Game, postgres_server: str = "", *, ends_at: float = math.inf, go_on: bool = False
) -> Report:
    """Play a game in a new province; stop at the first finding unless told to go on."""
    async with running(postgres_server) as run:
        report = run.report
        report.title = game.opening.__name__ if game.opening else ""

        def is_over() -> bool:
            return bool(report.findings and not go_on) or time.monotonic() > ends_at

        saboteur = Saboteur(run, game.seed)
        play = saboteur.play if game.has_damage else run.play
        run.must_stop = lambda: is_over() or len(report.steps) >= game.opening_steps
        with suppress(Stopped):
            if game.opening:
                await game.opening(Director(run, game.seed, play))
        run.must_stop = is_over
        saboteur.is_scripted = False
        player = Player(game.seed, run.view, report, run.next_number, is_about_people=game.is_about_people)
        with suppress(Stopped):
            while step := player.seek(game.wanted, run.next_number, run.now):
                await run.play(step)
            while len(report.steps) < game.steps:
                await play(step := player.choose(run.next_number, run.now))
                player.learn_from_result(step, report.answers.get(step.number) == "done")
                if step.number % 3:  # otherwise the case stays as it is, and may still be decided on paper
                    await Adviser(run).follow()
    return report
