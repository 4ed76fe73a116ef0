"""Who is due for what, by the demonstration's rules for 2024, before that year's round."""

from dataclasses import replace
from datetime import date

import pytest

from suyton.domain.record.award_prospects import ProspectFinder
from suyton.domain.record.record import Discipline, Honour, Rating, RatingLevel, SubjectRecord
from tests.domain.eligibility_cases import COLLECTIVE, EXCELLENT, build_initiative, build_ratings, build_record
from tests.domain.record.real_awards import CERTIFICATE, FIGHTER, GRASSROOTS, RULES, TWICE

FINDER = ProspectFinder(2024, RULES, date(2024, 2, 1))
IN_PROVINCE = (build_initiative("sk-1", "provincial", 2023),)


def list_awards_in_reach(given: SubjectRecord) -> dict[str, tuple[str, ...]]:
    """Each award within reach, with what lacks."""
    prospects = FINDER.list_prospects(given)
    return {prospect.award_id: prospect.missing_fact for prospect in prospects}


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
    assert list_awards_in_reach(build_record(honours=honours, initiatives=initiatives)).get(FIGHTER) == lacking


def test_nobody_is_due_for_what_stands_against_it_or_was_given_already():
    known = build_record(honours=TWICE, initiatives=IN_PROVINCE)
    reprimanded = (Discipline("reprimand", date(2023, 3, 1), date(2024, 3, 1)),)
    assert FIGHTER not in list_awards_in_reach(replace(known, disciplines=reprimanded))
    assert FIGHTER not in list_awards_in_reach(replace(known, honours=(*TWICE, Honour(FIGHTER, 2024))))


def test_a_unit_is_due_by_its_ratings_and_one_without_a_past_for_nothing():
    assert list_awards_in_reach(build_record(COLLECTIVE, ratings=build_ratings(y2023=EXCELLENT)))[CERTIFICATE] == ()
    assert list_awards_in_reach(build_record(COLLECTIVE)) == {}


PRIME_MINISTER = "prime_minister_certificate_of_merit"
ORDER = "state_order"
GOOD_YEARS = tuple(Rating(year, RatingLevel.GOOD) for year in range(2020, 2024))
THRICE = (Honour(GRASSROOTS, 2021), *TWICE)


@pytest.mark.parametrize(
    ("honours", "lacking"),
    [
        ((), None),
        ((*THRICE, Honour(CERTIFICATE, 2018)), ()),
        (THRICE, ("attestation:holds_provincial_certificate:2024",)),
        ((*TWICE, Honour(CERTIFICATE, 2018)), ("attestation:three_grassroots_titles_in_period:2024",)),
        ((*TWICE[1:], Honour(CERTIFICATE, 2018)), None),  # even this year's title would make only two
        (TWICE, None),
    ],
)
def test_a_required_earlier_award_is_named_or_the_suggestion_is_left_out(honours, lacking):
    gaps_by_award_id = list_awards_in_reach(
        replace(build_record(ratings=GOOD_YEARS, honours=honours), known_years=frozenset(range(2014, 2024)))
    )
    assert gaps_by_award_id.get(PRIME_MINISTER) == lacking
    assert ORDER not in gaps_by_award_id


def test_a_suggestion_names_what_its_own_year_must_still_bring():
    (prospect,) = FINDER.list_prospects(build_record(COLLECTIVE, ratings=build_ratings(y2023=EXCELLENT)))
    assert prospect.to_come == (
        ("rating:2024", "honour:excellent_labour_collective:2024"),
        *((f"attestation:{what}:2024",) for what in ("well_run", "conduct", "unity")),
    )


def test_a_year_that_counted_for_the_same_award_is_named():
    rewarded = build_record(COLLECTIVE, ratings=build_ratings(y2023=EXCELLENT), honours=(Honour(CERTIFICATE, 2023),))
    assert list_awards_in_reach(rewarded)[CERTIFICATE] == ("attestation:another_achievement:2024",)
