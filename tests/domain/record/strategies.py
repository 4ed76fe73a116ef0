"""Hypothesis strategies for records and claims, and an award to check them against."""

from datetime import date

from hypothesis import strategies as st

from suyton.domain.record.record import (
    Attestation,
    Claim,
    Discipline,
    Honour,
    Initiative,
    MemberHonours,
    Rating,
    RatingLevel,
    RecordedHold,
    Share,
    SubjectRecord,
)
from suyton.domain.rules.award_rules import CommendationKind, Measure, Ratio
from tests.domain.eligibility_cases import (
    BADGE,
    COLLECTIVE,
    PERSON,
    TITLE,
    YEAR,
    build_badge_rule,
    build_condition,
    build_ground,
)

BADGE_RULE = build_badge_rule(
    build_condition(Measure.NO_DISCIPLINE, "warning"),
    grounds=(
        build_ground("titles", build_condition(Measure.HONOUR, TITLE, years=3)),
        build_ground(
            "either",
            build_condition(Measure.RATING_OR_HONOUR, "excellent", TITLE, years=2),
            build_condition(Measure.INITIATIVE, "grassroots", "provincial", count=2, years=2),
        ),
        build_ground(
            "rating",
            build_condition(Measure.RATING, "excellent", "good", years=2),
            build_condition(Measure.ATTESTED, "conduct", evidence=("confirmation",)),
        ),
        build_ground(
            "collective",
            build_condition(Measure.SHARE, "advanced_worker", at_least=Ratio(7, 10)),
            build_condition(Measure.MEMBER_HONOUR, TITLE),
            subjects=(COLLECTIVE,),
        ),
        build_ground(
            "movement",
            build_condition(Measure.MOVEMENT_YEARS, count=3),
            build_condition(Measure.LEADS_BLOC),
            kinds=(CommendationKind.MOVEMENT,),
        ),
    ),
)
years = st.integers(YEAR - 3, YEAR)
days = st.dates(date(YEAR - 4, 1, 1), date(YEAR + 1, 12, 31))
ends = st.none() | days
names = st.sampled_from(("a", "b", "c", "d"))
awards = st.sampled_from((TITLE, "other"))
kinds = st.sampled_from((CommendationKind.MERIT, CommendationKind.SUDDEN))
achievements = st.sampled_from(("", "", "flood"))


def few(strategy: st.SearchStrategy[object]) -> st.SearchStrategy[tuple[object, ...]]:
    return st.lists(strategy, max_size=4).map(tuple)


honours = st.builds(
    Honour, awards, years, kinds, achievements, st.lists(names, max_size=1).map(tuple), cancelled=st.booleans()
)
initiatives = st.builds(
    Initiative,
    names,
    names,
    st.sampled_from(("grassroots", "provincial")),
    days,
    used_for=st.sampled_from(("", "", "n1")),
)
records = st.builds(
    SubjectRecord,
    st.just("p1"),
    st.sampled_from((PERSON, COLLECTIVE)),
    st.just("name"),
    st.just("u1"),
    st.frozensets(years),
    few(st.builds(Rating, years, st.sampled_from(RatingLevel))),
    few(honours),
    st.lists(initiatives, max_size=4, unique_by=lambda initiative: initiative.id).map(tuple),
    few(st.builds(Discipline, st.sampled_from(("warning", "reprimand")), days, ends, of_member=st.booleans())).filter(
        lambda found: len(found) < 2
    ),
    few(st.builds(RecordedHold, names, days, ends)).filter(lambda found: len(found) < 2),
    few(st.builds(Attestation, years, st.just("conduct"), evidence=st.sampled_from(("", "ab")))),
    few(st.builds(Share, years, st.just("advanced_worker"), st.just(Ratio(21, 30)))),
    few(st.builds(MemberHonours, years, st.just(TITLE), st.integers(0, 2))),
)
claims = st.builds(
    Claim,
    st.just(BADGE),
    st.just(YEAR),
    st.sampled_from((CommendationKind.MERIT, CommendationKind.MOVEMENT)),
    st.sampled_from(("", "", "titles", "either", "rating", "collective", "movement")),
    achievements,
    st.lists(names, max_size=2).map(tuple),
    ends,
    st.none() | st.booleans(),
    st.none() | st.integers(1, 5),
)
