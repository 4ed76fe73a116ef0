"""Each measure on small records: what holds, what fails, and what is still undetermined.

The award is an invented badge, claimed for 2024. A test builds the badge's conditions and a subject's record, and
`judge_claim` answers eligible, not eligible, or cannot tell.
"""

from datetime import date

import pytest

from suyton.domain.record.condition_measures import MEASURE_JUDGES
from suyton.domain.record.eligibility import GENERAL_RULE_JUDGES
from suyton.domain.record.record import Attestation, Discipline, Honour, MemberHonours, Share
from suyton.domain.rules.award_rules import GeneralRuleId, Holding, Measure, Ratio
from tests.domain.eligibility_cases import (
    CANNOT_TELL,
    COLLECTIVE,
    ELIGIBLE,
    EXCELLENT,
    GOOD,
    NOT_ELIGIBLE,
    TITLE,
    YEAR,
    build_badge_rule,
    build_claim,
    build_condition,
    build_initiative,
    build_ratings,
    build_record,
    build_titles,
    get_finding,
    judge_claim,
)

TWO_EXCELLENT = build_condition(Measure.RATING, "excellent", years=2)
THREE_TITLES = build_condition(Measure.HONOUR, TITLE, years=3)
EITHER_TWICE = build_condition(Measure.RATING_OR_HONOUR, "excellent", TITLE, years=2)
TWO_INITIATIVES = build_condition(Measure.INITIATIVE, "grassroots", "provincial", count=2, years=2)
MOST = build_condition(Measure.SHARE, "advanced_worker", at_least=Ratio(7, 10))
ANY_SHARE = build_condition(Measure.SHARE, "advanced_worker")
A_MEMBER = build_condition(Measure.MEMBER_HONOUR, TITLE, "other")
TWO_MEMBERS = build_condition(Measure.MEMBER_HONOUR, TITLE, "other", count=2)
CLEAN = build_condition(Measure.NO_DISCIPLINE, "warning", "dismissal")
PROVEN = build_condition(Measure.ATTESTED, "movement_result", evidence=("movement_report",))
TWO_HELD = build_condition(Measure.ATTESTED, "two", held=(Holding(TITLE, times=2),))
IN_A_ROW = build_condition(Measure.ATTESTED, "two", held=(Holding(TITLE, times=2, apart=3),))
BESIDES = build_condition(Measure.ATTESTED, "both", held=(Holding(TITLE, within=2, besides=("good",)),))
KNOWN = (YEAR - 2, YEAR - 1, YEAR)


def warned(since: date, level: str = "warning") -> tuple[Discipline, ...]:
    return (Discipline(level, since, since, of_member=True),)


TABLE = [
    (TWO_HELD, build_record(honours=build_titles(2010, 2024)), ELIGIBLE),
    (TWO_HELD, build_record(honours=(*build_titles(2024), Honour(TITLE, 2024, decision_number="1"))), CANNOT_TELL),
    (IN_A_ROW, build_record(honours=build_titles(2021, 2015, 2018)), ELIGIBLE),
    (IN_A_ROW, build_record(honours=build_titles(2010, 2014, 2018)), CANNOT_TELL),
    (BESIDES, build_record(honours=build_titles(2024), ratings=build_ratings(y2023=GOOD)), ELIGIBLE),
    (BESIDES, build_record(honours=build_titles(2024), ratings=build_ratings(y2022=GOOD)), CANNOT_TELL),
    (BESIDES, build_record(honours=build_titles(2022), ratings=build_ratings(y2024=GOOD)), CANNOT_TELL),
    (TWO_EXCELLENT, build_record(ratings=build_ratings(y2023=EXCELLENT, y2024=EXCELLENT)), ELIGIBLE),
    (TWO_EXCELLENT, build_record(ratings=build_ratings(y2022=EXCELLENT, y2024=EXCELLENT)), CANNOT_TELL),
    (TWO_EXCELLENT, build_record(known=KNOWN, ratings=build_ratings(y2024=EXCELLENT)), NOT_ELIGIBLE),
    (TWO_EXCELLENT, build_record(ratings=build_ratings(y2023=GOOD, y2024=EXCELLENT)), NOT_ELIGIBLE),
    (TWO_EXCELLENT, build_record(ratings=build_ratings(y2023=GOOD)), NOT_ELIGIBLE),
    (THREE_TITLES, build_record(honours=build_titles(2022, 2023, 2024)), ELIGIBLE),
    (THREE_TITLES, build_record(honours=build_titles(2021, 2022, 2023)), CANNOT_TELL),
    (THREE_TITLES, build_record(known=KNOWN, honours=build_titles(2021, 2022, 2023)), NOT_ELIGIBLE),
    (EITHER_TWICE, build_record(ratings=build_ratings(y2023=EXCELLENT), honours=build_titles(2024)), ELIGIBLE),
    (EITHER_TWICE, build_record(ratings=build_ratings(y2023=GOOD), honours=build_titles(2023, 2024)), ELIGIBLE),
    (EITHER_TWICE, build_record(ratings=build_ratings(y2023=GOOD), honours=build_titles(2024)), CANNOT_TELL),
    (
        EITHER_TWICE,
        build_record(known=KNOWN, ratings=build_ratings(y2023=GOOD), honours=build_titles(2024)),
        NOT_ELIGIBLE,
    ),
    (
        TWO_INITIATIVES,
        build_record(initiatives=(build_initiative("a"), build_initiative("b", "provincial", 2023))),
        ELIGIBLE,
    ),
    (
        TWO_INITIATIVES,
        build_record(known=KNOWN, initiatives=(build_initiative("a"), build_initiative("b", year=2022))),
        NOT_ELIGIBLE,
    ),
    (
        TWO_INITIATIVES,
        build_record(known=KNOWN, initiatives=(build_initiative("a"), build_initiative("b", "national"))),
        NOT_ELIGIBLE,
    ),
    (TWO_INITIATIVES, build_record(known=(YEAR,), initiatives=(build_initiative("a"),)), CANNOT_TELL),
    (MOST, build_record(shares=(Share(YEAR, "advanced_worker", Ratio(21, 30)),)), ELIGIBLE),
    (MOST, build_record(shares=(Share(YEAR, "advanced_worker", Ratio(20, 29)),)), NOT_ELIGIBLE),
    (MOST, build_record(shares=(Share(YEAR - 1, "advanced_worker", Ratio(1, 1)),)), CANNOT_TELL),
    (MOST, build_record(known=KNOWN, shares=(Share(YEAR, "other", Ratio(1, 1)),)), NOT_ELIGIBLE),
    (ANY_SHARE, build_record(shares=(Share(YEAR, "advanced_worker", Ratio(0, 9)),)), ELIGIBLE),
    (ANY_SHARE, build_record(known=KNOWN), NOT_ELIGIBLE),
    (A_MEMBER, build_record(member_honours=(MemberHonours(YEAR, TITLE, count=1),)), ELIGIBLE),
    (A_MEMBER, build_record(member_honours=(MemberHonours(YEAR, TITLE, count=0),)), CANNOT_TELL),
    (A_MEMBER, build_record(known=KNOWN), NOT_ELIGIBLE),
    (
        TWO_MEMBERS,
        build_record(
            known=KNOWN, member_honours=(MemberHonours(YEAR, TITLE, count=1), MemberHonours(YEAR, "other", count=1))
        ),
        CANNOT_TELL,
    ),
    (CLEAN, build_record(COLLECTIVE, known=KNOWN), ELIGIBLE),
    (CLEAN, build_record(COLLECTIVE), CANNOT_TELL),
    (CLEAN, build_record(COLLECTIVE, disciplines=warned(date(YEAR, 12, 31))), NOT_ELIGIBLE),
    (CLEAN, build_record(COLLECTIVE, KNOWN, disciplines=warned(date(2023, 12, 31))), ELIGIBLE),
    (CLEAN, build_record(COLLECTIVE, KNOWN, disciplines=warned(date(YEAR, 1, 1), "reprimand")), ELIGIBLE),
    (PROVEN, build_record(attestations=(Attestation(YEAR, "movement_result", holds=True, evidence="ab"),)), ELIGIBLE),
    (PROVEN, build_record(attestations=(Attestation(YEAR, "movement_result", holds=True),)), CANNOT_TELL),
    (PROVEN, build_record(attestations=(Attestation(YEAR, "movement_result", holds=False),)), NOT_ELIGIBLE),
    (PROVEN, build_record(known=KNOWN), NOT_ELIGIBLE),
    (
        PROVEN,
        build_record(
            attestations=(
                Attestation(YEAR, "movement_result", holds=True, evidence="ab"),
                Attestation(YEAR, "movement_result", holds=False),
            )
        ),
        CANNOT_TELL,
    ),
]


@pytest.mark.parametrize(
    ("required", "given", "expected"),
    TABLE,
    ids=[f"{number}-{row[0].measure.value}-{row[2].value}" for number, row in enumerate(TABLE)],
)
def test_a_requirement_is_answered_from_the_recorded_facts(required, given, expected):
    verdict = judge_claim(build_badge_rule(required), given)  # type: ignore[arg-type]
    assert verdict.answer is expected
    assert get_finding(verdict, verdict.findings[-1].rule_id).answer is expected


@pytest.mark.parametrize(
    ("measure", "terms", "asked", "expected"),
    [
        (Measure.LEADS_BLOC, {}, build_claim(leads_bloc=True), ELIGIBLE),
        (Measure.LEADS_BLOC, {}, build_claim(leads_bloc=False), NOT_ELIGIBLE),
        (Measure.LEADS_BLOC, {}, build_claim(), CANNOT_TELL),
        (Measure.MOVEMENT_YEARS, {"count": 3}, build_claim(movement_years=3), ELIGIBLE),
        (Measure.MOVEMENT_YEARS, {"count": 3}, build_claim(movement_years=2), NOT_ELIGIBLE),
        (Measure.MOVEMENT_YEARS, {"count": 3}, build_claim(), CANNOT_TELL),
    ],
)
def test_what_the_claim_itself_says_is_judged_whatever_years_are_known(measure, terms, asked, expected):
    assert (
        judge_claim(build_badge_rule(build_condition(measure, **terms)), build_record(known=KNOWN), asked).answer
        is expected
    )


def test_each_measure_and_each_general_rule_has_its_function():
    assert set(MEASURE_JUDGES) == set(Measure)
    assert set(GENERAL_RULE_JUDGES) == set(GeneralRuleId) - {GeneralRuleId.YEARS_ONCE}, "it is of a ground"


def test_a_finding_gives_source_facts_and_what_would_change_it():
    finding = get_finding(
        judge_claim(build_badge_rule(TWO_EXCELLENT), build_record(ratings=build_ratings(y2024=EXCELLENT))), "rating"
    )
    assert (finding.source, finding.confirmed) == ("Art. rating", True)
    assert finding.code == "rating.cannot_tell"
    assert finding.used == ("rating 2024: excellent",)
    assert finding.would_change == ("rating:2023",)
    assert ("unknown", "2023") in finding.facts
    assert ("years", "2023, 2024") in finding.facts


def test_missing_proof_names_the_paper_that_the_condition_asks_for():
    finding = get_finding(judge_claim(build_badge_rule(PROVEN), build_record()), "attested")
    assert finding.would_change == (f"attestation:movement_result:{YEAR}", "paper:movement_report")


def test_a_claim_that_names_initiatives_rests_on_those_alone():
    both = build_record(known=KNOWN, initiatives=(build_initiative("a"), build_initiative("b")))
    award = build_badge_rule(TWO_INITIATIVES)
    assert judge_claim(award, both, build_claim(initiatives=("a", "b"))).answer is ELIGIBLE
    assert judge_claim(award, both, build_claim(initiatives=("a",))).answer is NOT_ELIGIBLE


def test_an_initiative_counts_from_the_day_of_its_recognition():
    award = build_badge_rule(build_condition(Measure.INITIATIVE, "grassroots"))
    record = build_record(initiatives=(build_initiative("a"),))
    assert judge_claim(award, record, build_claim(on=date(YEAR, 5, 31))).answer is CANNOT_TELL
    assert judge_claim(award, record, build_claim(on=date(YEAR, 6, 1))).answer is ELIGIBLE
