"""What a list entered from a spreadsheet comes to, before any of it is done."""

from collections.abc import Container, Coroutine, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial
from typing import Any

from api.pages.desk import Desk
from api.pages.forms import Form
from api.pages.grouping import group_by
from suyton.domain.audit import Receipt, sum_of
from suyton.domain.errors import NameHasLineBreak, SignUnprintable
from suyton.domain.names import KnownNames, write_small
from suyton.spreadsheets.choice_lists import ListEntry
from suyton.spreadsheets.sheet_reading import CellFault
from suyton.spreadsheets.table_finding import PassedRow


@dataclass(frozen=True)
class ListStep:
    """One act that a list comes to."""

    what: str
    """Under ``list_step``: ``unit``, ``bloc``, ``person``."""
    whom: tuple[str, ...]
    act: partial[Coroutine[Any, Any, Receipt]]
    """It still wants its key."""

    @property
    def content_hash(self) -> str:
        """The hash by which a confirmation names the step that its preview showed."""
        return sum_of(self.what, self.whom, self.act.keywords)[:16]

    async def take(self, key: str) -> Receipt:
        """Do it; once, however often the list is sent."""
        content = sum_of(self.act.func.__name__, self.act.keywords)
        return await self.act(key=f"{key}.{content[:16]}")


@dataclass(frozen=True)
class Doubt:
    """A name that looks like a known one, until somebody says whether it is meant."""

    name: str
    code: str
    """Of the known one."""
    known: str

    @property
    def field(self) -> str:
        """The field of the form in which it is answered."""
        return f"alike:{self.name}"


@dataclass
class ListOutcome:
    """All that a list comes to."""

    steps: list[ListStep] = field(default_factory=list)
    known: int = 0
    """Rows that change nothing."""
    doubts: list[Doubt] = field(default_factory=list)
    faults: list[CellFault] = field(default_factory=list)


NEW = "new"
"""The answer that somebody else is meant."""


class Recognition:
    """Who is meant by the names of a list; asks where a new name looks like a known one."""

    def __init__(
        self,
        known: Mapping[str, Iterable[str]],
        taken: Container[str],
        province_id: str,
        form: Form,
        doubts: list[Doubt],
    ) -> None:
        self._known = KnownNames(known)
        self._names = {code: next(iter(names)) for code, names in known.items()}
        self._taken, self._province_id = taken, province_id
        self._form, self._doubts = form, doubts

    def find_code(self, name: str) -> str:
        """The code of whoever is called so, who from now on is known."""
        alike = "" if self._known.find(name) else self._known.find_alike(name)
        if alike in self._names:  # and not only a row above
            doubt = Doubt(name, alike, self._names[alike])
            answer = self._form.text(doubt.field)
            if answer == alike:
                self._known.add(alike, name)
            elif answer != NEW and doubt not in self._doubts:
                self._doubts.append(doubt)
        code = self._known.find_code(name, self._taken, self._province_id)
        self._known.add(code, name)
        return code


def find_capitals(row: ListEntry, column: str, *, is_person: bool = False) -> Iterator[CellFault]:
    """A name typed in capitals throughout."""
    name = row.values[column]
    better = write_small(name, is_person=is_person)
    if better != name:
        yield row.fault(column, "fault.in_capitals", better=better)


def find_unprintable(desk: Desk, row: ListEntry, *columns: str) -> Iterator[CellFault]:
    """Find the names in a row that no paper can show."""
    for column in columns:
        try:
            desk.parts.papers.renderer.check_name(row.values[column])
        except (SignUnprintable, NameHasLineBreak) as refusal:
            yield row.fault(column, f"error.{refusal.code}", **refusal.facts)


NAMES_TOLD = 12


def tell_steps(desk: Desk, outcome: ListOutcome) -> Iterator[tuple[str, str]]:
    """What is about to be done, each kind with how many and whom."""
    by_kind: dict[str, list[str]] = {}
    asked = {one.name for one in outcome.doubts}
    for step in outcome.steps:
        if sure := [name for name in step.whom if name not in asked]:
            by_kind.setdefault(step.what, []).extend(sure)
    for what, names in by_kind.items():
        yield desk.say(f"list_step.{what}", count=len(names)), _shorten(desk, names, NAMES_TOLD)
    if outcome.known or not by_kind:
        yield desk.say("list_step.known"), str(outcome.known)


def tell_passed(desk: Desk, passed: Sequence[PassedRow]) -> Iterator[tuple[str, str]]:
    """The rows that were taken for no part of the list, and for what instead."""
    for why, alike in group_by(passed, lambda one: one.why).items():
        rows = [f"{one.place} “{one.text[:ROW_TOLD]}”" for one in alike]
        yield desk.say(f"passed_as.{why}", count=len(rows)), _shorten(desk, rows, NAMES_TOLD)


ROW_TOLD = 60


def _shorten(desk: Desk, named: Sequence[str], most: int) -> str:
    shown = "; ".join(named[:most])
    more = len(named) - most
    return desk.say("page.entry_list.more", names=shown, count=more) if more > 0 else shown


def group_faults(desk: Desk, faults: Iterable[CellFault]) -> list[str]:
    """Each thing that is wrong, once, with the cells where it is."""
    places: dict[str, list[str]] = {}
    for one in faults:
        places.setdefault(desk.say(one.sentence, **one.facts), []).append(one.place)
    shown = {said: _shorten(desk, cells, CELLS_TOLD) for said, cells in places.items()}
    return [": ".join(filter(None, (cells, said))) for said, cells in shown.items()]


CELLS_TOLD = 5
