"""Load what the demonstration province has on record. Loading it again changes nothing."""

import io
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path

from suyton.adapters.persistence.database import Database
from suyton.adapters.toml_reader import Section
from suyton.demo.province_file import ProvinceFile
from suyton.domain.authority import Role
from suyton.domain.record.record import Attestation, Fact, Rating, RatingLevel
from suyton.ports import DocumentStore

BAC_KAN_RECORDS = Path(__file__).with_name("bac_kan_records.toml")
"""The demonstration's facts, all of them invented."""


@dataclass(frozen=True)
class UnitFacts:
    """The facts about one unit."""

    unit_id: str
    facts: tuple[Fact, ...]
    confirmed: bool


@dataclass(frozen=True)
class RecordsFile:
    """The facts of all units, and the text of the one paper that serves as their evidence."""

    paper: str
    units: tuple[UnitFacts, ...]


def read_records(file: Path = BAC_KAN_RECORDS) -> RecordsFile:
    """Parse a records file. Raises DataFileFault at the first error."""
    whole = Section.read(file)
    if not whole.flag("invented"):
        whole.fault("invented", "is false", "true: no real fact belongs into a demonstration")
    units = tuple(_unit(section) for section in whole.sections("record"))
    found = RecordsFile(whole.text("paper"), units)
    whole.finish()
    return found


def load(database: Database, store: DocumentStore, province: ProvinceFile, at: datetime | None = None) -> None:
    """Declare each unit's facts as its officer, and confirm them as the standing body."""
    now = at or datetime.now(UTC)
    records, accounts = database.subject_records, database.accounts
    file = read_records()
    paper = io.BytesIO(file.paper.encode())
    proof = store.put(paper, "text/plain", "giay-xac-nhan.txt", "evidence")
    standing = accounts.actor(province.holder(Role.STANDING_OFFICER))
    for unit in file.units:
        officer = accounts.actor(province.holder(Role.UNIT_OFFICER, unit.unit_id))
        existing = {one.id for one in records.file(unit.unit_id).facts}
        for number, fact in enumerate(unit.facts, start=1):
            fact_id = f"{unit.unit_id}-{number}"
            key = f"records-file:{fact_id}"
            if fact_id not in existing:
                records.declare(unit.unit_id, fact_id, fact, proof, officer, key, now)
            if unit.confirmed:
                records.confirm(unit.unit_id, fact_id, standing, f"{key}:confirm", now)


def _unit(section: Section) -> UnitFacts:
    facts: tuple[Fact, ...] = (*_ratings(section), *_attestations(section))
    unit = UnitFacts(section.text("unit"), facts, not (section.has("unconfirmed") and section.flag("unconfirmed")))
    section.finish()
    return unit


def _ratings(section: Section) -> Iterator[Rating]:
    ratings = section.section("ratings")
    levels = tuple(level.value for level in RatingLevel)
    for year in ratings.names():
        level = ratings.text(year)
        if level not in levels:
            ratings.fault(year, f"is {level!r}", ", ".join(levels))
        yield Rating(int(year), RatingLevel(level))


def _attestations(section: Section) -> Iterator[Attestation]:
    if not section.has("attested"):
        return
    attested = section.section("attested")
    for year in attested.names():
        for what in attested.texts(year):
            yield Attestation(int(year), what)
