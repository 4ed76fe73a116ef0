"""The console output of ``make run``: the story's progress, its result, and what to try."""

import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import partial

from suyton.client import Json, NoAnswer, Refused
from suyton.demo import second_round
from suyton.demo.council_story import RECORDS_CLERK
from suyton.demo.player import Echo, Overdue, Player, explain_story_failure
from suyton.demo.province import BAC_KAN
from suyton.demo.province_file import read_province
from suyton.demo.site import Site
from suyton.demo.story import STORIES, play_and_compare_story
from suyton.demo.story_file import Story, read_story
from suyton.wording import Language, Wording

SUBMITS, SIGNS, AUDITS = "so-van-hoa", "pho-chu-tich", "kiem-toan"
PEOPLE = (SUBMITS, "pho-khoi", "so-noi-vu", "thu-ky", "uy-vien-01", SIGNS, AUDITS)
"""Logins worth a look, in the order in which a case comes to them."""

TO_TRY = {"submit": {"unit": SUBMITS}, "sign": {"signer": SIGNS, "clerk": RECORDS_CLERK}, "audit": {"auditor": AUDITS}}


class Stopped(Exception):
    """The user pressed Ctrl-C during the story, which resumes on the next start."""


class Tour:
    """Leads a newcomer through the demonstration, in the console's language."""

    def __init__(
        self,
        site: Site,
        pages: Mapping[str, str],
        language: Language,
        *,
        is_stopped: Callable[[], bool] = lambda: False,
        echo: Echo = partial(print, flush=True),
    ) -> None:
        """Set up the tour; ``pages`` is as in :func:`list_pages`."""
        self._site = site
        self._pages = pages
        self._language = language
        self._is_stopped = is_stopped
        self._echo = echo
        self._wording = Wording.load()
        self._province = read_province(BAC_KAN)

    def play(self) -> bool:
        """Play the 2023 conference and the open next year; return whether all went as expected.

        Raises:
            Stopped: the service is shutting down.
        """
        self._print_line(self._say("early", login=SUBMITS, password=self._province.initial_password))
        self._print_line(f"\n{self._say('playing')}")
        self._print_line(self._say("watch", address=self._pages["temporal"]))
        story = read_story(STORIES["bac-kan-2023"])
        began = time.monotonic()

        def print_step(step: str) -> None:
            minutes, seconds = divmod(round(time.monotonic() - began), 60)
            self._print_line(f"  {minutes}:{seconds:02}  {self._say(f'step.{step}')}")

        def player(story_id: str) -> Player:
            return Guided(self._site, story_id, self._raise_if_stopped, print_step)

        try:
            found = play_and_compare_story(player(story.id), story)
            second_round.leave_open(player(second_round.STORY_ID), self._province)
        except (Refused, Overdue, NoAnswer) as error:
            self._print_line(explain_story_failure(error, self._wording, self._language))
            return False
        for line in self._outcome(story, found):
            self._print_line(line)
        return not found

    def print_demo_guide(self, *, has_cases: bool = True) -> None:
        """Print the URLs, the demo logins, and what to try or, without cases, how to add some.

        Raises:
            Stopped: the service is shutting down.
        """
        people = list(self._people())
        tries = (self._say(f"try.{name}", **who) for name, who in TO_TRY.items())
        for line in (
            *list_pages(self._pages, self._say),
            f"\n{self._say('people', password=self._province.initial_password)}",
            *_table(people),
            *(
                (
                    f"\n{self._say('to_try')}",
                    *(f"  {number}. {one}" for number, one in enumerate(tries, start=1)),
                    f"  {self._say('try.watch')}",
                )
                if has_cases
                else (f"\n{self._say('to_fill')}",)
            ),
            f"\n{self._say('to_end')}",
        ):
            self._print_line(line)

    def _outcome(self, story: Story, differing: list[str]) -> Iterator[str]:
        """Yield the differences from the article or, if there are none, the awards it reports."""
        if differing:
            yield from (self._say("differs", difference=one) for one in differing)
            return
        awards = self._site.person(story.round.leader_login).ask("/awards", year=story.round.year)
        names = {one["id"]: one[f"name_{self._language}"] for one in awards["awards"]}
        units = {one.id: one.name for one in self._province.units}
        yield f"\n✓ {self._say('as_told', source=story.article.source.partition(', ')[2])}"
        yield from _table((names[one.award_id], units[one.unit_id]) for one in story.article.outcomes)

    def _people(self) -> Iterator[tuple[str, str, str]]:
        """Yield each login with its description and tasks, skipping users with a changed password."""
        for login in PEOPLE:
            try:
                tasks = self._site.person(login).ask("/tasks")["items"]
            except Refused:
                continue
            waits = ", ".join(dict.fromkeys(map(self._task, tasks)))
            idle = AUDITS if login == AUDITS else "nothing"
            yield login, self._say(f"who.{login}"), waits or self._say(f"waits.{idle}")

    def _task(self, task: Json) -> str:
        act = task["act"]
        short = self._wording.term(self._language, "todo", act)
        return short if short != act else self._wording.term(self._language, "act", act)

    def _say(self, key: str, **facts: object) -> str:
        return self._wording.say(self._language, f"console.{key}", **facts)

    def _print_line(self, line: str) -> None:
        self._raise_if_stopped()
        self._echo(line)

    def _raise_if_stopped(self, _act: str = "") -> None:
        if self._is_stopped():
            raise Stopped


class Guided(Player):
    """A player that prints each step of a story, but not the individual acts."""

    def __init__(self, site: Site, story_id: str, heed: Echo, told: Echo) -> None:
        super().__init__(site, story_id, heed)
        self._told = told

    def step(self, name: str) -> None:
        self._told(name)


def list_pages(pages: Mapping[str, str], say: Callable[..., str]) -> Iterator[str]:
    """Yield the lines that list the URLs, labelled by their keys in ``console.page``."""
    yield f"\n{say('to_open')}"
    yield from _table((say(f"page.{name}"), url) for name, url in pages.items())


def _table(rows: Iterable[tuple[str, ...]]) -> Iterator[str]:
    """Format rows as aligned columns, blanking repeated values in the first."""
    lines = list(rows)
    widths = [max(map(len, column)) for column in zip(*lines, strict=True)]
    before = ""
    for first, *others in lines:
        cells = ("" if first == before else first, *others)
        yield "  " + "  ".join(map(str.ljust, cells, widths)).rstrip()
        before = first
