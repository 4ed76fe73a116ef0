"""The rules across awards, subjects and grounds, on small records.

The award is an invented badge, claimed for 2024. A test builds the badge's conditions and a subject's record, and
`judge_claim` answers eligible, not eligible, or cannot tell.
"""

from dataclasses import replace
from datetime import date

import pytest

from suyton.adapters.rules import RulePacks
from suyton.domain.errors import AwardUnknown
from suyton.domain.record.eligibility import GENERAL_RULE_JUDGES, judge_eligibility
from suyton.domain.record.record import Attestation, Claim, Discipline, Finding, Honour, RecordedHold
from suyton.domain.rules.award_rules import GeneralRuleId, Measure
from tests.domain.eligibility_cases import (
    CANNOT_TELL,
    COLLECTIVE,
    DECADE,
    ELIGIBLE,
    EXCELLENT,
    GOOD,
    NOT_ELIGIBLE,
    PERSON,
    SUDDEN,
    TITLE,
    YEAR,
    build_badge_rule,
    build_claim,
    build_condition,
    build_ground,
    build_initiative,
    build_ratings,
    build_record,
    build_titles,
    get_finding,
    judge_claim,
)

OPEN_TO_ALL = build_badge_rule()
TWO_TITLES = build_badge_rule(build_condition(Measure.HONOUR, TITLE, years=2))
AN_INITIATIVE = build_badge_rule(build_condition(Measure.INITIATIVE, "grassroots"))


@pytest.mark.parametrize(
    ("since", "to", "on", "expected"),
    [
        (date(2024, 3, 1), None, date(2024, 3, 1), NOT_ELIGIBLE),
        (date(2024, 3, 1), None, date(2024, 2, 29), ELIGIBLE),
        (date(2024, 3, 1), date(2024, 4, 1), date(2024, 3, 31), NOT_ELIGIBLE),
        (date(2024, 3, 1), date(2024, 4, 1), date(2024, 4, 1), ELIGIBLE),
        (date(2024, 3, 1), None, None, NOT_ELIGIBLE),
    ],
)
def test_a_hold_blocks_from_its_first_day_until_it_is_closed(since, to, on, expected):
    record = build_record(holds=(RecordedHold("inspection", since, to),))
    verdict = judge_claim(OPEN_TO_ALL, record, build_claim(on=on))
    assert verdict.answer is expected
    if expected is NOT_ELIGIBLE:
        assert get_finding(verdict, "hold").would_change == ("hold_closed:inspection",)
        assert get_finding(verdict, "hold").used == ("hold inspection since 2024-03-01",)


@pytest.mark.parametrize(
    ("since", "to", "expected"),
    [
        (date(2023, 2, 1), date(2023, 12, 31), ELIGIBLE),
        (date(2023, 2, 1), date(2024, 1, 1), NOT_ELIGIBLE),
        (date(2023, 2, 1), None, NOT_ELIGIBLE),
        (date(2024, 12, 31), date(2025, 12, 31), NOT_ELIGIBLE),
        (date(2025, 1, 1), None, ELIGIBLE),
    ],
)
def test_a_year_that_a_disciplinary_period_reaches_does_not_count(since, to, expected):
    record = build_record(disciplines=(Discipline("warning", since, to),))
    assert judge_claim(OPEN_TO_ALL, record).answer is expected


def test_a_disciplinary_period_breaks_a_chain_of_years():
    over = (Discipline("warning", date(2023, 2, 1), date(2023, 8, 1)),)
    record = build_record(honours=build_titles(2023, 2024), disciplines=over)
    verdict = judge_claim(TWO_TITLES, record)
    assert verdict.answer is NOT_ELIGIBLE
    assert get_finding(verdict, "discipline_period").answer is ELIGIBLE
    assert get_finding(verdict, "honour").would_change == ("discipline:2023",)
    without = tuple(rule for rule in GeneralRuleId if rule is not GeneralRuleId.DISCIPLINE_PERIOD)
    assert judge_claim(TWO_TITLES, record, general=without).answer is ELIGIBLE


def test_an_initiative_of_a_year_under_discipline_does_not_count():
    award = build_badge_rule(build_condition(Measure.INITIATIVE, "grassroots", years=2))
    over = (Discipline("warning", date(2023, 2, 1), date(2023, 8, 1)),)
    record = build_record(known=DECADE, initiatives=(build_initiative("a", year=2023),))
    assert judge_claim(award, record).answer is ELIGIBLE
    assert judge_claim(award, replace(record, disciplines=over)).answer is NOT_ELIGIBLE


def test_the_discipline_of_a_member_does_not_bar_the_years_of_the_collective():
    member = Discipline("reprimand", date(YEAR, 2, 1), to=None, of_member=True)
    assert judge_claim(OPEN_TO_ALL, build_record(COLLECTIVE, disciplines=(member,))).answer is ELIGIBLE


def test_an_achievement_is_rewarded_once_unless_the_reward_was_cancelled():
    reward = Honour("letter", 2024, SUDDEN, achievement_id="flood", nomination_id="n1")
    claimed = build_claim(achievement_id="flood")
    verdict = judge_claim(OPEN_TO_ALL, build_record(honours=(reward,)), claimed)
    assert verdict.answer is NOT_ELIGIBLE
    assert get_finding(verdict, "one_reward").would_change == ("achievement", "cancellation:letter:2024")
    cancelled = build_record(honours=(replace(reward, cancelled=True),))
    assert judge_claim(OPEN_TO_ALL, cancelled, claimed).answer is ELIGIBLE
    another = build_claim(achievement_id="drought")
    assert judge_claim(OPEN_TO_ALL, build_record(honours=(reward,)), another).answer is ELIGIBLE
    itself = build_claim(achievement_id="flood", nomination_id="n1")
    assert judge_claim(OPEN_TO_ALL, build_record(honours=(reward,)), itself).answer is ELIGIBLE


def test_a_deed_under_another_name_is_shown_to_whoever_judges():
    reward = Honour("letter", YEAR, SUDDEN, achievement_id="lu", achievement_name="Chống lũ")
    finding = get_finding(
        judge_claim(OPEN_TO_ALL, build_record(honours=(reward,)), build_claim(achievement_id="flood")), "one_reward"
    )
    assert (finding.answer, finding.code) == (ELIGIBLE, "one_reward.others")
    assert dict(finding.facts)["others"] == "Chống lũ"  # fighting the flood


FLAG = "provincial_emulation_flag"
CERTIFICATE = "provincial_certificate_of_merit"
PACK = RulePacks.load().select_rulebook_for_year(YEAR)


def test_a_form_rewards_a_year_once_and_a_title_may_stand_beside_it():
    honour = Honour(CERTIFICATE, YEAR, nomination_id="n1")

    def judged(award: str, honour: Honour) -> Finding:
        asks = Claim(award, YEAR, nomination_id="n2")
        verdict = judge_eligibility(build_record(COLLECTIVE, honours=(honour,)), asks, PACK)
        return get_finding(verdict, "one_reward_a_year")

    finding = judged(CERTIFICATE, honour)
    assert finding.answer is NOT_ELIGIBLE
    assert finding.would_change == (f"cancellation:{CERTIFICATE}:{YEAR}",)
    for had, claimed in ((FLAG, CERTIFICATE), (CERTIFICATE, FLAG)):
        beside = judged(claimed, replace(honour, award_id=had))
        assert (beside.answer, beside.code) == (ELIGIBLE, "one_reward_a_year.others")
        assert dict(beside.facts)["awards"] == had
    others = (
        replace(honour, year=YEAR - 1),
        replace(honour, kind=SUDDEN),
        replace(honour, cancelled=True),
        replace(honour, nomination_id="n2"),
    )
    assert {judged(CERTIFICATE, other).code for other in others} == {"one_reward_a_year.eligible"}


@pytest.mark.parametrize(
    ("had", "asked", "expected"),
    [
        ("grassroots_emulation_fighter", "provincial_emulation_fighter", ELIGIBLE),
        ("grassroots_emulation_fighter", CERTIFICATE, NOT_ELIGIBLE),
        (CERTIFICATE, "provincial_emulation_fighter", NOT_ELIGIBLE),
        (CERTIFICATE, CERTIFICATE, NOT_ELIGIBLE),
    ],
)
def test_an_initiative_serves_again_from_title_to_title_alone(had, asked, expected):
    """Also where the case that used it reserved it, as those of before did."""
    served = Honour(had, YEAR - 1, initiatives=("a",), nomination_id="n1")
    spent = build_initiative("a", "provincial", YEAR - 1)
    for initiative in (spent, replace(spent, used_for="n1"), replace(spent, used_for=had)):
        record = build_record(known=DECADE, initiatives=(initiative,), honours=(served,))
        verdict = judge_eligibility(record, Claim(asked, YEAR), PACK)
        is_left_out = get_finding(verdict, "initiative_once").code == "initiative_once.left_out"
        assert is_left_out is (expected is NOT_ELIGIBLE)


@pytest.mark.parametrize(
    ("since", "to", "expected"),
    [
        (date(YEAR - 1, 1, 5), date(YEAR, 1, 5), CANNOT_TELL),
        (date(YEAR, 2, 1), date(YEAR, 11, 30), CANNOT_TELL),
        (date(YEAR, 1, 5), date(YEAR, 12, 30), NOT_ELIGIBLE),
        (date(YEAR, 11, 1), None, NOT_ELIGIBLE),
        (date(YEAR - 1, 1, 5), date(YEAR - 1, 12, 31), ELIGIBLE),
    ],
)
def test_achievements_count_from_the_end_of_a_disciplinary_period(since, to, expected):
    record = build_record(disciplines=(Discipline("reprimand", since, to),))
    finding = get_finding(judge_eligibility(record, Claim(CERTIFICATE, YEAR), PACK), "discipline_period")
    assert finding.answer is expected
    if expected is CANNOT_TELL:
        (needed_change,) = finding.would_change
        attestation = Attestation(YEAR, needed_change.split(":")[1], evidence="ab")
        after = judge_eligibility(replace(record, attestations=(attestation,)), Claim(CERTIFICATE, YEAR), PACK)
        assert get_finding(after, "discipline_period").answer is ELIGIBLE


def test_a_year_that_was_counted_for_the_same_certificate_is_for_people_to_judge():
    excellent = build_ratings(y2022=EXCELLENT, y2023=EXCELLENT, y2024=EXCELLENT)
    asks = Claim(CERTIFICATE, YEAR, ground_id="person_two_years")
    for year, expected in ((YEAR - 1, CANNOT_TELL), (YEAR - 2, ELIGIBLE)):
        record = build_record(known=DECADE, ratings=excellent, honours=(Honour(CERTIFICATE, year),))
        answers = [
            finding.answer
            for finding in judge_eligibility(record, asks, PACK).findings
            if finding.rule_id == "years_once"
        ]
        assert answers == ([CANNOT_TELL] if expected is CANNOT_TELL else [])


def test_a_claim_that_names_no_achievement_says_so():
    unnamed = build_record(honours=(Honour("letter", 2024, SUDDEN),))
    finding = get_finding(judge_claim(OPEN_TO_ALL, unnamed), "one_reward")
    assert (finding.answer, finding.code) == (ELIGIBLE, "one_reward.unnamed")


def test_sudden_honours_do_not_carry_a_merit_award():
    record = build_record(known=DECADE, honours=build_titles(2023) + build_titles(2024, kind=SUDDEN))
    verdict = judge_claim(TWO_TITLES, record)
    assert verdict.answer is NOT_ELIGIBLE
    finding = get_finding(verdict, "no_sudden_toward_merit")
    assert finding.code == "no_sudden_toward_merit.left_out"
    assert finding.used == ("honour 2024: title (sudden)",)
    assert judge_claim(TWO_TITLES, record, build_claim(kind=SUDDEN)).answer is ELIGIBLE
    assert judge_claim(TWO_TITLES, record, general=()).answer is ELIGIBLE


def test_a_cancelled_honour_counts_for_nothing():
    held, struck = build_titles(2023, 2024)
    record = build_record(known=DECADE, honours=(held, replace(struck, cancelled=True)))
    assert judge_claim(TWO_TITLES, record).answer is NOT_ELIGIBLE


def test_an_initiative_is_used_once():
    spare = build_initiative("a")
    subject_record = build_record(known=DECADE, initiatives=(replace(spare, used_for="n1"),))
    rewarded = build_record(known=DECADE, initiatives=(spare,), honours=(Honour("letter", 2024, initiatives=("a",)),))
    for record in (subject_record, rewarded):
        verdict = judge_claim(AN_INITIATIVE, record)
        assert verdict.answer is NOT_ELIGIBLE
        assert get_finding(verdict, "initiative_once").facts == (("initiatives", "a"),)
        assert judge_claim(AN_INITIATIVE, record, general=()).answer is ELIGIBLE
    assert judge_claim(AN_INITIATIVE, subject_record, build_claim(nomination_id="n1")).answer is ELIGIBLE


@pytest.mark.parametrize(
    ("names", "expected"),
    # In English: digitisation; digitisation, spelt another way; look up
    [(("Số hóa", "số hoá"), NOT_ELIGIBLE), (("Số hóa", "Tra cứu"), ELIGIBLE), (("", ""), ELIGIBLE)],
)
def test_two_initiatives_are_one_only_if_they_share_a_name(names, expected):
    first, second = (replace(build_initiative(id_), name=name) for id_, name in zip("ab", names, strict=True))
    needs_two = build_badge_rule(build_condition(Measure.INITIATIVE, "grassroots", count=2))
    assert judge_claim(needs_two, build_record(known=DECADE, initiatives=(first, second))).answer is expected
    one_used = build_record(known=DECADE, initiatives=(replace(first, used_for="n1"), second))
    assert judge_claim(AN_INITIATIVE, one_used).answer is expected


def test_a_claim_that_names_an_initiative_gets_the_scope_that_another_unit_recorded():
    award = build_badge_rule(build_condition(Measure.INITIATIVE, "provincial"))
    entries = build_initiative("a"), replace(build_initiative("a", "provincial"), id="b"), build_initiative("c")
    record = build_record(known=DECADE, initiatives=entries)
    assert judge_claim(award, record, build_claim(initiatives=("a",))).answer is ELIGIBLE
    assert judge_claim(award, record, build_claim(initiatives=("c",))).answer is NOT_ELIGIBLE


def test_the_honour_that_came_of_a_nomination_does_not_take_its_own_initiative():
    record = build_record(
        known=DECADE,
        initiatives=(build_initiative("a"),),
        honours=(Honour("letter", 2024, initiatives=("a",), nomination_id="n1"),),
    )
    assert judge_claim(AN_INITIATIVE, record, build_claim(nomination_id="n1")).answer is ELIGIBLE
    assert judge_claim(AN_INITIATIVE, record, build_claim(nomination_id="n2")).answer is NOT_ELIGIBLE


def test_the_subjects_own_period_is_not_reported_as_somebody_disciplined_in_the_year():
    award = build_badge_rule(build_condition(Measure.NO_DISCIPLINE, "warning"))
    over = (Discipline("warning", date(2023, 2, 1), date(2024, 2, 1)),)
    verdict = judge_claim(award, build_record(known=DECADE, disciplines=over))
    assert get_finding(verdict, "discipline_period").answer is NOT_ELIGIBLE
    assert get_finding(verdict, "no_discipline").answer is ELIGIBLE


def test_a_cancelled_honour_gives_its_initiative_back():
    struck = Honour("letter", 2024, initiatives=("a",), cancelled=True)
    record = build_record(initiatives=(build_initiative("a"),), honours=(struck,))
    assert judge_claim(AN_INITIATIVE, record).answer is ELIGIBLE


def test_an_award_for_others_is_refused_and_nothing_filed_changes_that():
    verdict = judge_claim(build_badge_rule(subjects=(COLLECTIVE,)), build_record(PERSON, known=DECADE))
    assert verdict.answer is NOT_ELIGIBLE
    assert verdict.findings[0].code == "subject.not_eligible"
    assert verdict.findings[0].would_change == ()


GROUNDS = build_badge_rule(
    grounds=(
        build_ground("by_titles", build_condition(Measure.HONOUR, TITLE, years=2)),
        build_ground("by_rating", build_condition(Measure.RATING, "excellent")),
        build_ground("sudden_act", build_condition(Measure.ATTESTED, "brave_act"), kinds=(SUDDEN,)),
        build_ground("collective_only", subjects=(COLLECTIVE,)),
    )
)


@pytest.mark.parametrize(
    ("given", "asked", "expected", "ground_id"),
    [
        (build_record(ratings=build_ratings(y2024=EXCELLENT)), build_claim(), ELIGIBLE, "by_rating"),
        (build_record(ratings=build_ratings(y2024=GOOD)), build_claim(), CANNOT_TELL, "by_titles"),
        (build_record(known=DECADE), build_claim(), NOT_ELIGIBLE, "by_titles"),
        (build_record(COLLECTIVE, known=DECADE), build_claim(), ELIGIBLE, "collective_only"),
        (
            build_record(ratings=build_ratings(y2024=EXCELLENT)),
            build_claim(ground_id="by_titles"),
            CANNOT_TELL,
            "by_titles",
        ),
        (build_record(), build_claim(kind=SUDDEN), CANNOT_TELL, "sudden_act"),
        (build_record(), build_claim(ground_id="sudden_act"), NOT_ELIGIBLE, "sudden_act"),
        (build_record(), build_claim(ground_id="collective_only"), NOT_ELIGIBLE, "collective_only"),
        (build_record(), build_claim(ground_id="unheard_of"), NOT_ELIGIBLE, ""),
    ],
)
def test_the_claimed_ground_or_the_best_of_all_decides(given, asked, expected, ground_id):
    verdict = judge_claim(GROUNDS, given, asked)  # type: ignore[arg-type]
    assert (verdict.answer, verdict.ground_id) == (expected, ground_id)


def test_a_ground_that_may_still_hold_comes_before_one_that_fails():
    award = build_badge_rule(
        grounds=(
            build_ground("failing", build_condition(Measure.RATING, "excellent")),
            build_ground(
                "open", build_condition(Measure.HONOUR, TITLE), build_condition(Measure.INITIATIVE, "grassroots")
            ),
        )
    )
    verdict = judge_claim(award, build_record(ratings=build_ratings(y2024=GOOD)))
    assert (verdict.answer, verdict.ground_id) == (CANNOT_TELL, "open")


def test_among_grounds_that_fail_the_one_that_misses_least_is_named():
    rating = build_condition(Measure.RATING, "excellent")
    award = build_badge_rule(
        grounds=(build_ground("far", build_condition(Measure.HONOUR, TITLE), rating), build_ground("near", rating))
    )
    verdict = judge_claim(award, build_record(known=DECADE))
    assert (verdict.answer, verdict.ground_id) == (NOT_ELIGIBLE, "near")


def test_an_award_without_a_ground_of_the_kind_is_refused():
    award = build_badge_rule(grounds=(build_ground("by_rating", build_condition(Measure.RATING, "excellent")),))
    verdict = judge_claim(award, build_record(ratings=build_ratings(y2024=EXCELLENT)), build_claim(kind=SUDDEN))
    assert (verdict.answer, verdict.findings[-1].code) == (NOT_ELIGIBLE, "ground_none.not_eligible")


def test_findings_follow_the_order_of_the_rules():
    award = replace(GROUNDS, requirements=(build_condition(Measure.LEADS_BLOC),))
    rules_and_grounds = [
        (finding.rule_id, finding.ground_id) for finding in judge_claim(award, build_record()).findings
    ]
    assert rules_and_grounds == [
        ("subject", ""),
        *((rule.value, "") for rule in GENERAL_RULE_JUDGES),
        ("leads_bloc", ""),
        ("honour", "by_titles"),
        ("rating", "by_rating"),
    ]


def test_an_award_that_the_rulebook_lacks_is_unknown():
    with pytest.raises(AwardUnknown):
        judge_claim(OPEN_TO_ALL, build_record(), build_claim(award_id="unheard_of"))
