"""Working days: what an office in Hanoi means by “within twenty working days”."""

from dataclasses import replace
from datetime import UTC, date, datetime, time, timedelta, timezone

import pytest
from hypothesis import given
from hypothesis import strategies as st

from suyton.domain.working_days import HANOI, deadline_in_working_days, is_working_day, subtract_working_days
from tests.domain.cases import build_rulebook

TET = tuple(date(2024, 2, 8) + timedelta(days=n) for n in range(7))
"""Thursday 8 to Wednesday 14 February 2024."""
RULES = build_rulebook(days_off=(date(2024, 1, 1), *TET, date(2024, 4, 30), date(2024, 5, 1)))


def build_hanoi_time(year: int, month: int, day: int, hour: int = 9) -> datetime:
    return datetime(year, month, day, hour, tzinfo=HANOI)


@pytest.mark.parametrize(
    ("start", "days", "end"),
    [
        (build_hanoi_time(2024, 1, 2), 1, (2024, 1, 3)),
        (build_hanoi_time(2024, 1, 5), 1, (2024, 1, 8)),
        (build_hanoi_time(2023, 12, 29), 1, (2024, 1, 2)),
        (build_hanoi_time(2024, 2, 7), 1, (2024, 2, 15)),
        (build_hanoi_time(2024, 2, 7), 5, (2024, 2, 21)),
        (build_hanoi_time(2024, 1, 6), 1, (2024, 1, 8)),
    ],
    ids=["next day", "weekend", "New Year", "Tết", "Tết and a weekend", "from a Saturday"],
)
def test_a_limit_ends_at_close_of_business_of_its_last_working_day(start, days, end):
    assert deadline_in_working_days(start, days, RULES) == build_hanoi_time(*end, hour=17)


def test_the_day_is_the_one_in_hanoi_not_in_greenwich():
    late_on_thursday_in_greenwich = datetime(2024, 1, 4, 20, tzinfo=UTC)
    assert deadline_in_working_days(late_on_thursday_in_greenwich, day_count=1, rulebook=RULES) == build_hanoi_time(
        2024, 1, 8, 17
    )


def test_a_saturday_worked_in_exchange_counts():
    saturday = date(2024, 5, 4)
    assert not is_working_day(saturday, RULES)
    swapped = replace(build_rulebook(days_off=(date(2024, 4, 29),)), days_worked=(saturday,))
    assert is_working_day(saturday, swapped)
    assert deadline_in_working_days(build_hanoi_time(2024, 5, 3), day_count=1, rulebook=swapped) == build_hanoi_time(
        2024, 5, 4, 17
    )


moments = st.datetimes(
    datetime(2023, 1, 1),  # noqa: DTZ001 (Hypothesis adds the zone itself)
    datetime(2025, 12, 31),  # noqa: DTZ001
    timezones=st.sampled_from([UTC, HANOI, timezone(timedelta(hours=-8))]),
)


@given(moments, st.integers(1, 40))
def test_the_end_is_always_five_in_the_afternoon_of_a_working_day(start, days):
    end = deadline_in_working_days(start, days, RULES)
    assert end.tzinfo is UTC
    local = end.astimezone(HANOI)
    assert local.time() == time(17)
    assert is_working_day(local.date(), RULES)
    assert end > start


@given(moments, st.integers(1, 40))
def test_there_are_exactly_so_many_working_days_in_between(start, days):
    first = start.astimezone(HANOI).date()
    last = deadline_in_working_days(start, days, RULES).astimezone(HANOI).date()
    between = (first + timedelta(days=n) for n in range(1, (last - first).days + 1))
    assert sum(is_working_day(day, RULES) for day in between) == days


@given(moments, st.integers(0, 60 * 60 * 24 * 30), st.integers(1, 40), st.integers(0, 5))
def test_a_later_start_or_more_days_never_end_sooner(start, seconds, days, more):
    later = start + timedelta(seconds=seconds)
    end = deadline_in_working_days(start, days, RULES)
    assert deadline_in_working_days(later, days, RULES) >= end
    assert deadline_in_working_days(start, days + more, RULES) >= end


@given(moments, st.integers(1, 40))
def test_going_back_the_same_days_lands_on_a_working_day_before(start, days):
    end = deadline_in_working_days(start, days, RULES)
    reminder = subtract_working_days(end, days, RULES)
    assert reminder < end
    local = reminder.astimezone(HANOI)
    assert local.time() == time(17)
    assert is_working_day(local.date(), RULES)
    assert deadline_in_working_days(reminder, days, RULES) == end
