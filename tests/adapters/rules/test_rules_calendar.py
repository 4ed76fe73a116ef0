"""The working calendar matches the announced days, and a province can override it.

The fixture `rule_files` is the test's own copy of the rule packs, which it edits and then loads.
"""

from datetime import date, timedelta

import pytest

from suyton.adapters.rules import RulePacks
from suyton.domain.working_days import is_working_day

OFF = {
    2023: "01-02 01-20 01-23 01-24 01-25 01-26 05-01 05-02 05-03 09-01 09-04",
    2024: "01-01 02-08 02-09 02-12 02-13 02-14 04-18 04-29 04-30 05-01 09-02 09-03",
    2025: "01-01 01-27 01-28 01-29 01-30 01-31 04-07 04-30 05-01 05-02 09-01 09-02",
    2026: "01-01 01-02 02-16 02-17 02-18 02-19 02-20 04-27 04-30 05-01 08-31 09-01 09-02 11-24",
    2027: "01-01 02-04 02-05 02-08 02-09 02-10 04-16 04-30 05-03 07-27 09-02 09-03 11-24",
    2028: "01-03 01-24 01-25 01-26 01-27 01-28 04-04 05-01 05-02 07-27 09-01 09-04 11-24",
}
"""Every weekday off: New Year, Tết, the Hùng Kings, 30 April, 1 May, 2 September and the day beside
it, those in lieu, 24 November from 2026, 27 July from 2027, and the weekdays that were swapped."""

WORKED = (date(2024, 5, 4), date(2025, 4, 26), date(2026, 1, 10), date(2026, 8, 22))
"""The Saturdays worked for 29 April 2024, 2 May 2025, 2 January and 31 August 2026."""

FOUNDING = date(2026, 6, 12)
"""A Friday that the invented province of Sơn Hà has for itself."""


def _list_days_off(year: int) -> list[date]:
    return [date.fromisoformat(f"{year}-{day}") for day in OFF[year].split()]


@pytest.mark.parametrize("year", OFF)
def test_the_days_off_of_a_year_are_those_that_were_announced(rulebook, year):
    assert [day for day in rulebook.days_off if day.year == year] == _list_days_off(year)


@pytest.mark.parametrize("year", OFF)
def test_every_other_day_of_a_year_is_worked_from_monday_to_friday(rulebook, year):
    day = date(year, 1, 1)
    while day.year == year:
        expected = day in WORKED or (day.weekday() < 5 and day not in _list_days_off(year))
        assert is_working_day(day, rulebook) is expected, day
        day += timedelta(days=1)


def test_the_calendar_reaches_beyond_the_years_whose_swaps_are_known(packs):
    calendar = packs.calendar
    assert calendar.last_year_with_swaps == 2026
    assert calendar.years[-1] == 2030
    assert calendar.days_worked == WORKED
    assert date(2029, 2, 13) in calendar.days_off, "Tết of 2029"
    assert all(announcement.citation.source for announcement in calendar.announced_days)


def test_a_province_has_days_of_its_own_and_its_neighbour_has_not():
    theirs, ours = (RulePacks.load(overlay=overlay).packs()[-1] for overlay in ("son-ha", "bac-kan"))
    assert not is_working_day(FOUNDING, theirs)
    assert is_working_day(FOUNDING + timedelta(days=1), theirs)
    assert is_working_day(FOUNDING, ours)
    assert set(theirs.days_off) - set(ours.days_off) == {FOUNDING}


def test_a_province_may_work_on_a_day_that_others_have_off(rule_files):
    rule_files.change("calendar/son-ha.toml", "day = 2026-06-13", "day = 2026-08-31")
    rulebook = rule_files.load(overlay="son-ha").packs()[-1]
    assert is_working_day(date(2026, 8, 31), rulebook)


def test_a_swapped_day_off_counts_only_if_the_calendar_file_lists_it(rule_files):
    """A swapped day counts only if the file lists it with its announcement."""
    rule_files.change("calendar/vn.toml", "off = 2024-04-29", "off = 2024-04-26")
    rulebook = rule_files.load().packs()[-1]
    assert is_working_day(date(2024, 4, 29), rulebook)
    assert not is_working_day(date(2024, 4, 26), rulebook)


@pytest.mark.parametrize(
    ("name", "old", "new", "key"),
    [
        ("vn", "off = 2024-04-29", "off = 2034-04-28", "swap[1].off"),
        ("vn", "off = 2024-04-29", "off = 2024-04-28", "swap[1].off"),
        ("vn", "worked = 2024-05-04", "worked = 2024-05-03", "swap[1].worked"),
        ("vn", "worked = 2024-05-04", 'worked = "a Saturday"', "swap[1].worked"),
        ("vn", "[[swap]]", "[[swapped]]", "swapped"),
        ("vn", "last_year = 2030", "last_year = 2022", "calendar.last_year"),
        ("vn", "swaps_known_to = 2026", "swaps_known_to = 2031", "calendar.swaps_known_to"),
        ("vn", 'citation = "Công văn 2450', 'source = "Công văn 2450', "swap[1].citation"),
        ("son-ha", "day = 2026-06-12", "day = 2036-06-12", "day_off[1].day"),
        ("son-ha", 'name = "Làm bù"', 'name = ""', "day_worked[1].name"),  # a make-up working day
        ("son-ha", "[[day_off]]", "[[off]]", "off"),
    ],
)
def test_a_wrong_day_in_a_calendar_is_named(rule_files, name, old, new, key):
    rule_files.change(f"calendar/{name}.toml", old, new)
    refusal = rule_files.catch_refusal(overlay="son-ha")
    assert refusal.file == f"calendar/{name}.toml"
    assert refusal.key == key


def test_a_calendar_that_an_overlay_names_must_be_there(rule_files):
    (rule_files.home / "calendar" / "son-ha.toml").unlink()
    refusal = rule_files.catch_refusal(overlay="son-ha")
    assert refusal.file == "calendar/son-ha.toml"
