"""Load the demo province's subject records. Loading them again changes nothing."""

import io
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path

from suyton.adapters.persistence.database import Database
from suyton.adapters.toml_reader import Section
from suyton.demo.province_file import ProvinceFile
from suyton.domain.record.record import Attestation, Fact, Rating, RatingLevel
from suyton.domain.roles_and_permissions import Role
from suyton.ports import DocumentStore

BAC_KAN_RECORDS = Path(__file__).with_name("bac_kan_records.toml")
"""The demonstration's facts, all of them invented."""


@dataclass(frozen=True)
class UnitFacts:
    unit_id: str
    facts: tuple[Fact, ...]
    confirmed: bool


@dataclass(frozen=True)
class RecordsFile:
    """The demo units' recorded facts, such as ratings, and the text of the one paper that proves them."""

    paper: str
    units: tuple[UnitFacts, ...]


def read_records_file(file: Path = BAC_KAN_RECORDS) -> RecordsFile:
    root = Section.from_toml_file(file)
    if not root.get_bool("invented"):
        root.raise_invalid_key("invented", "is false", "true: no real fact belongs into a demonstration")
    units = tuple(_parse_unit_facts(section) for section in root.get_tables("record"))
    records_file = RecordsFile(root.get_text("paper"), units)
    root.check_all_keys_read()
    return records_file


def load_demo_records(
    database: Database, store: DocumentStore, province: ProvinceFile, at: datetime | None = None
) -> None:
    """Declare each unit's facts as its officer, and confirm them as the standing body."""
    now = at or datetime.now(UTC)
    records = database.subject_records
    accounts = database.accounts
    records_file = read_records_file()
    paper_stream = io.BytesIO(records_file.paper.encode())
    evidence = store.put(paper_stream, "text/plain", "giay-xac-nhan.txt", "evidence")
    standing_officer = accounts.get_actor(province.get_role_holder_login(Role.STANDING_OFFICER))

    for unit_facts in records_file.units:
        officer = accounts.get_actor(province.get_role_holder_login(Role.UNIT_OFFICER, unit_facts.unit_id))
        stored_fact_ids = {fact.id for fact in records.file(unit_facts.unit_id).facts}
        for number, fact in enumerate(unit_facts.facts, start=1):
            fact_id = f"{unit_facts.unit_id}-{number}"
            key = f"records-file:{fact_id}"
            if fact_id not in stored_fact_ids:
                records.declare(unit_facts.unit_id, fact_id, fact, evidence, officer, key, now)
            if unit_facts.confirmed:
                records.confirm(unit_facts.unit_id, fact_id, standing_officer, f"{key}:confirm", now)


def _parse_unit_facts(section: Section) -> UnitFacts:
    facts: tuple[Fact, ...] = (*_parse_ratings(section), *_parse_attestations(section))
    unit = UnitFacts(
        section.get_text("unit"), facts, not (section.has_key("unconfirmed") and section.get_bool("unconfirmed"))
    )
    section.check_all_keys_read()
    return unit


def _parse_ratings(section: Section) -> Iterator[Rating]:
    ratings = section.get_table("ratings")
    levels = tuple(level.value for level in RatingLevel)
    for year in ratings.list_keys():
        level = ratings.get_text(year)
        if level not in levels:
            ratings.raise_invalid_key(year, f"is {level!r}", ", ".join(levels))
        yield Rating(int(year), RatingLevel(level))


def _parse_attestations(section: Section) -> Iterator[Attestation]:
    if not section.has_key("attested"):
        return
    names_by_year = section.get_table("attested")
    for year in names_by_year.list_keys():
        for name in names_by_year.get_texts(year):
            yield Attestation(int(year), name)
