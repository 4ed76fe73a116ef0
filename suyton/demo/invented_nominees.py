"""The people, teams and places that demo units nominate, and their invented achievements."""

import re
from collections.abc import Mapping
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from random import Random

from suyton.adapters.toml_reader import Section

SUBJECTS_FILE = Path(__file__).with_name("subjects.toml")
NUMBER_RANGE_PATTERN = re.compile(r"\{(\d+)-(\d+)\}")


@dataclass(frozen=True)
class UnitSubjects:
    """The divisions, villages and enterprises that a demo unit can nominate, and its sample achievements."""

    unit_id: str
    parts: tuple[str, ...] = ()
    villages: tuple[str, ...] = ()
    enterprises: tuple[str, ...] = ()
    deeds: tuple[str, ...] = ()


@dataclass(frozen=True)
class DemoNominees:
    """The subjects by unit, and sentence templates for achievements by kind of subject."""

    units: Mapping[str, UnitSubjects]
    deeds: Mapping[str, tuple[str, ...]]

    def get_unit_subjects(self, unit_id: str) -> UnitSubjects:
        return self.units.get(unit_id, UnitSubjects(unit_id))

    def invent_achievement(self, kind: str, seed: str, unit_id: str = "") -> str:
        """Invent a sentence that describes an achievement; the same seed gives the same sentence."""
        rng = Random(seed)  # noqa: S311 (a game, no secret)
        template = rng.choice((kind == "collective" and self.get_unit_subjects(unit_id).deeds) or self.deeds[kind])
        return NUMBER_RANGE_PATTERN.sub(lambda span: str(rng.randint(int(span[1]), int(span[2]))), template)


@cache
def read_subjects() -> DemoNominees:
    root = Section.from_toml_file(SUBJECTS_FILE)
    units = tuple(map(_parse_unit_subjects, root.get_tables("unit")))
    deeds = root.get_table("deeds")
    nominees = DemoNominees(
        {unit.unit_id: unit for unit in units}, {kind: deeds.get_texts(kind) for kind in deeds.list_keys()}
    )
    root.check_all_keys_read()
    return nominees


def _parse_unit_subjects(section: Section) -> UnitSubjects:

    unit = UnitSubjects(
        unit_id=section.get_text("id"),
        parts=section.get_optional_texts("parts"),
        villages=section.get_optional_texts("villages"),
        enterprises=section.get_optional_texts("enterprises"),
        deeds=section.get_optional_texts("deeds"),
    )
    section.check_all_keys_read()
    return unit
