"""Whom the units of a demonstration put forward besides themselves, and for which deeds."""

import re
from collections.abc import Mapping
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from random import Random

from suyton.adapters.toml_reader import Section

FILE = Path(__file__).with_name("subjects.toml")
SPAN = re.compile(r"\{(\d+)-(\d+)\}")


@dataclass(frozen=True)
class UnitSubjects:
    """Who can be honoured within one unit. Only a commune or ward has villages."""

    unit_id: str
    parts: tuple[str, ...] = ()
    villages: tuple[str, ...] = ()
    enterprises: tuple[str, ...] = ()
    deeds: tuple[str, ...] = ()


@dataclass(frozen=True)
class Subjects:
    """The subjects by unit, and sentence templates for achievements by kind of subject."""

    units: Mapping[str, UnitSubjects]
    deeds: Mapping[str, tuple[str, ...]]

    def of(self, unit_id: str) -> UnitSubjects:
        """Return a unit's subjects; a unit missing from the file has only itself and its people."""
        return self.units.get(unit_id, UnitSubjects(unit_id))

    def invent_achievement(self, kind: str, seed: str, unit_id: str = "") -> str:
        """Invent a sentence on an achievement, with figures. The same seed gives the same text."""
        rng = Random(seed)  # noqa: S311 (a game, no secret)
        template = rng.choice((kind == "collective" and self.of(unit_id).deeds) or self.deeds[kind])
        return SPAN.sub(lambda span: str(rng.randint(int(span[1]), int(span[2]))), template)


@cache
def read_subjects() -> Subjects:
    """Parse the subjects file. Raises DataFileFault at the first error."""
    whole = Section.read(FILE)
    units = tuple(map(_unit, whole.sections("unit")))
    deeds = whole.section("deeds")
    found = Subjects({one.unit_id: one for one in units}, {kind: deeds.texts(kind) for kind in deeds.names()})
    whole.finish()
    return found


def _unit(section: Section) -> UnitSubjects:
    def texts(name: str) -> tuple[str, ...]:
        return section.texts(name) if section.has(name) else ()

    unit = UnitSubjects(section.text("id"), texts("parts"), texts("villages"), texts("enterprises"), texts("deeds"))
    section.finish()
    return unit
