"""Who is due for what, by the demonstration's rules for 2024, before that year's round."""

from dataclasses import replace
from datetime import date

import pytest

from suyton.adapters.rules import RulePacks
from suyton.domain.record.prospects import list_attainable_awards
from suyton.domain.record.record import Discipline, Honour, SubjectRecord
from tests.domain.eligibility_cases import COLLECTIVE, EXCELLENT, initiative, rated, record

RULES = RulePacks.load().select_rulebook_for_year(2024)
FIGHTER, CERTIFICATE = "provincial_emulation_fighter", "provincial_certificate_of_merit"
GRASSROOTS = "grassroots_emulation_fighter"
TWICE = (Honour(GRASSROOTS, 2022), Honour(GRASSROOTS, 2023))
IN_PROVINCE = (initiative("sk-1", "provincial", 2023),)


def due(given: SubjectRecord) -> dict[str, tuple[str, ...]]:
    """Each award within reach, with what lacks."""
    found = list_attainable_awards(given, 2024, RULES, date(2024, 2, 1))
    return {one.award_id: one.lacking for one in found}


@pytest.mark.parametrize(
    ("honours", "initiatives", "lacking"),
    [
        (TWICE, IN_PROVINCE, ()),
        (TWICE, (), ("initiative:provincial", "initiative:national")),
        (TWICE[1:], IN_PROVINCE, (f"honour:{GRASSROOTS}:2022",)),
        (TWICE[1:], (), None),
        ((), IN_PROVINCE, None),
    ],
)
def test_a_person_is_due_where_the_years_behind_hold_or_lack_one_paper(honours, initiatives, lacking):
    assert due(record(honours=honours, initiatives=initiatives)).get(FIGHTER) == lacking


def test_nobody_is_due_for_what_stands_against_it_or_was_given_already():
    known = record(honours=TWICE, initiatives=IN_PROVINCE)
    reprimanded = (Discipline("reprimand", date(2023, 3, 1), date(2024, 3, 1)),)
    assert FIGHTER not in due(replace(known, disciplines=reprimanded))
    assert FIGHTER not in due(replace(known, honours=(*TWICE, Honour(FIGHTER, 2024))))


def test_a_unit_is_due_by_its_ratings_and_one_without_a_past_for_nothing():
    assert due(record(COLLECTIVE, ratings=rated(y2023=EXCELLENT)))[CERTIFICATE] == ()
    assert due(record(COLLECTIVE)) == {}
