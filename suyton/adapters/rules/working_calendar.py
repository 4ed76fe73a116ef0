"""The working calendar of Vietnamese offices: public holidays and yearly announced days.

Public holidays, including lunar ones and days in lieu, come from the ``holidays`` package. Its
swapped days are ignored in favour of our files, which cite each announcement. The days are copied
into a case's rulebook, so upgrading the package never moves a running deadline.
"""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from datetime import date
from pathlib import Path

import holidays

from suyton.adapters.rules.provision import read_citation, refuse_unknown
from suyton.adapters.toml_reader import Section
from suyton.domain.rules.own import OwnDay
from suyton.domain.rules.terms import Citation

SWAPPED_BY_THE_PACKAGE = "Ngày nghỉ (thay cho"
"""The prefix of the package's name for a day off that was swapped with a weekend day."""

FRIDAY = 4
TABLES = ("swap", "day_off", "day_worked")


@dataclass(frozen=True)
class AnnouncedDay:
    """A day that is exceptionally worked or off."""

    day: date
    is_worked: bool
    name: str
    citation: Citation


@dataclass(frozen=True)
class WorkingCalendar:
    """Days off besides Saturdays and Sundays, and weekend days worked in exchange."""

    days_off: tuple[date, ...]
    days_worked: tuple[date, ...]
    years: range
    """Outside these years only weekends are known."""
    swaps_known_to: int
    """The last year whose swapped days are in the file; later ones have public holidays alone."""
    announced: tuple[AnnouncedDay, ...]
    citation: Citation

    def with_own(self, days: Iterable[OwnDay | AnnouncedDay]) -> "WorkingCalendar":
        """Return the calendar with these days overriding it. The last entry for a day wins."""
        own = {one.day: one.is_worked for one in days}
        off = {*self.days_off, *own} - {day for day, is_worked in own.items() if is_worked}
        worked = {*self.days_worked, *own} - {day for day, is_worked in own.items() if not is_worked}
        return replace(self, days_off=tuple(sorted(off)), days_worked=tuple(sorted(worked)))


def read_calendar(file: Path, of_the_province: Path | None = None) -> WorkingCalendar:
    """Load the national calendar, with a province's own days applied.

    Raises DataFileFault at the first error.
    """
    root = Section.read(file)
    head = root.section("calendar")
    first, last = head.count("first_year"), head.count("last_year")
    swaps_known_to = head.count("swaps_known_to")
    citation = read_citation(head)
    head.text("note", "")
    head.finish()
    years = range(first, last + 1)
    if not years:
        head.fault("last_year", f"is {last}", f"a year from {first} on")
    if swaps_known_to not in years:
        head.fault("swaps_known_to", f"is {swaps_known_to}", f"a year from {first} to {last}")
    announced = _read_announced(root, years)
    if of_the_province:
        province = Section.read(of_the_province)
        refuse_unknown(province, TABLES)
        announced += _read_announced(province, years)
    days_off = tuple(_public_holidays(years))
    plain = WorkingCalendar(days_off, (), years, swaps_known_to, announced, citation)
    return plain.with_own(announced)


def _public_holidays(years: range) -> Iterator[date]:
    """List the public holidays on which offices would otherwise work."""
    for day, name in holidays.country_holidays("VN", years=years, language="vi").items():
        if day.weekday() <= FRIDAY and not name.startswith(SWAPPED_BY_THE_PACKAGE):
            yield day


def _read_announced(root: Section, years: range) -> tuple[AnnouncedDay, ...]:
    found: list[AnnouncedDay] = []
    for swap in root.sections("swap") if root.has("swap") else ():
        off, worked = _day(swap, "off", years), _day(swap, "worked", years)
        if off.weekday() > FRIDAY:
            swap.fault("off", f"is {off}", "a day from Monday to Friday")
        if worked.weekday() <= FRIDAY:
            swap.fault("worked", f"is {worked}", "a Saturday or Sunday")
        citation = _source(swap)
        found.append(AnnouncedDay(off, False, f"thay cho {worked:%d/%m/%Y}", citation))
        found.append(AnnouncedDay(worked, True, f"thay cho {off:%d/%m/%Y}", citation))
    for kind in ("day_off", "day_worked"):
        for table in root.sections(kind) if root.has(kind) else ():
            day, name = _day(table, "day", years), table.text("name")
            found.append(AnnouncedDay(day, kind == "day_worked", name, _source(table)))
    root.finish()
    return tuple(found)


def _day(table: Section, name: str, years: range) -> date:
    day = table.day(name)
    if day.year not in years:
        table.fault(name, f"is {day}", f"a day in {years.start} to {years.stop - 1}")
    return day


def _source(table: Section) -> Citation:
    citation = read_citation(table)
    table.text("note", "")
    table.text("phrase", "")
    table.finish()
    return citation
