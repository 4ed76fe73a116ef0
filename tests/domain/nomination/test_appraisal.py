"""What the record says of a case at its appraisal, and what the standing body may then do."""

import json
from dataclasses import replace
from datetime import date

import pytest

from suyton.domain.errors import EligibilityUnproven, NotEligible, PassUnexplained
from suyton.domain.nomination.appraisal import (
    Evidence,
    Judgement,
    build_eligibility_check_input,
    build_verdict_audit_facts,
    check_eligible_to_pass_appraisal,
    choose_refusal_outcome,
    judge_nomination_eligibility,
    list_decisive_findings,
)
from suyton.domain.nomination.outcomes.codes import Outcome, RefusalGround
from suyton.domain.nomination.state import Nomination
from suyton.domain.record.record import Answer, Honour, Initiative, Rating, RatingLevel, SubjectRecord
from suyton.domain.rules.award_rules import CommendationKind, Measure
from suyton.domain.rules.policies import Unproven
from suyton.domain.rules.rulebook import Rulebook
from tests.domain import cases
from tests.domain.cases import NOW
from tests.domain.eligibility_cases import build_badge_rule, build_condition, build_ground, rules

CASE = cases.build_nomination()
GOOD = RatingLevel.GOOD.value
GROUNDS = (
    build_ground("by_rating", build_condition(Measure.RATING, GOOD)),
    build_ground("by_initiative", build_condition(Measure.INITIATIVE, "provincial")),
)
RULES = rules(replace(build_badge_rule(grounds=GROUNDS), id=CASE.award_id))
EMPTY = SubjectRecord(CASE.honoured_id, CASE.subject_kind, CASE.honoured_name, CASE.unit_id)
RATED = replace(EMPTY, ratings=(Rating(CASE.year, RatingLevel.GOOD),))
CLOSED = replace(EMPTY, known_years=frozenset({CASE.year}))
STRICT = replace(RULES, unproven=Unproven.REFUSE)


def judge_case(record: SubjectRecord, case: Nomination = CASE, rulebook: Rulebook = RULES) -> Judgement:
    return judge_nomination_eligibility(case, Evidence(record), rulebook, NOW)


def test_a_claim_that_the_record_proves_passes_under_either_policy():
    proven = judge_case(RATED).verdict
    assert proven.answer is Answer.ELIGIBLE
    for rulebook in (RULES, STRICT):
        check_eligible_to_pass_appraisal(proven, rulebook, reason_for_passing="")
    assert build_verdict_audit_facts(proven, "Lan") == {
        "verdict": "eligible",
        "verdict_ground": "by_rating",
        "open_questions": "",
        "let_pass_by": "",
    }


def test_a_claim_that_fails_is_refused_with_what_fails_and_what_would_change_it():
    with pytest.raises(NotEligible) as refusal:
        check_eligible_to_pass_appraisal(judge_case(CLOSED).verdict, RULES, "Cho qua")
    (finding,) = json.loads(refusal.value.facts["findings"])
    assert finding["code"] == "rating.not_eligible"
    assert finding["would_change"] == [f"rating:{CASE.year}"]
    assert finding["source"]


def test_an_undetermined_claim_passes_with_a_reason_or_not_at_all():
    """An excellent collective with an empty record used to pass without any reason."""
    open_ = judge_case(EMPTY).verdict
    with pytest.raises(PassUnexplained, match=r"rating\.cannot_tell"):
        check_eligible_to_pass_appraisal(open_, RULES, reason_for_passing="")
    check_eligible_to_pass_appraisal(open_, RULES, "Đã xem bản giấy")
    facts = build_verdict_audit_facts(open_, "Lan")
    assert (facts["open_questions"], facts["let_pass_by"]) == (f"rating:{CASE.year}", "Lan")
    with pytest.raises(EligibilityUnproven) as refusal:
        check_eligible_to_pass_appraisal(open_, STRICT, "Đã xem bản giấy")
    assert "rating.cannot_tell" in refusal.value.facts["findings"]


def test_only_the_nearest_ground_and_the_general_rules_are_mentioned():
    case = replace(CASE, achievement_id="lu")
    rewarded = replace(CLOSED, honours=(Honour("title", CASE.year, achievement_id="lu", nomination_id="n-0"),))
    failing = list_decisive_findings(judge_case(rewarded, case).verdict, Answer.NOT_ELIGIBLE)
    assert [finding.ground_id for finding in failing] == ["", "by_rating"]


def test_a_refusal_on_standards_names_the_achievement_rewarded_before():
    case = replace(CASE, achievement_id="lu")
    rewarded = replace(RATED, honours=(Honour("title", 2020, achievement_id="lu"),))
    outcome = choose_refusal_outcome(RefusalGround.STANDARDS, judge_case(rewarded, case))
    assert outcome is Outcome.REFUSED_DUPLICATE_ACHIEVEMENT
    other = choose_refusal_outcome(RefusalGround.DOSSIER, judge_case(rewarded, case))
    assert other is Outcome.REFUSED_DOSSIER


def test_a_refusal_names_an_achievement_that_another_live_case_has():
    evidence = Evidence(RATED, achievement_used_by="n-9")
    held = judge_nomination_eligibility(CASE, evidence, RULES, NOW)
    assert choose_refusal_outcome(RefusalGround.STANDARDS, held) is Outcome.REFUSED_DUPLICATE_ACHIEVEMENT


def test_a_refusal_names_the_initiative_used_before_where_one_is_missing():
    case = replace(CASE, ground_id="by_initiative", initiatives=("sk-1",))
    used = Initiative("sk-1", name="", scope="provincial", recognised_on=date(CASE.year, 2, 1), used_for="n-0")
    spent = replace(CLOSED, initiatives=(used,))
    assert choose_refusal_outcome(RefusalGround.STANDARDS, judge_case(spent, case)) is Outcome.REFUSED_INITIATIVE_USED
    unspent = replace(CLOSED, initiatives=(replace(used, used_for=""),))
    assert choose_refusal_outcome(RefusalGround.STANDARDS, judge_case(unspent, case)) is Outcome.REFUSED_STANDARDS


def test_a_refusal_of_a_case_that_was_not_judged_names_its_ground():
    for refusal_ground in RefusalGround:
        assert choose_refusal_outcome(refusal_ground, judgement=None) is Outcome(f"refused_{refusal_ground.value}")


@pytest.mark.parametrize(
    ("first", "last", "years"),
    [
        (date(2019, 1, 1), date(2023, 12, 31), 5),
        (date(2019, 1, 2), date(2023, 12, 31), 4),
        (date(2023, 3, 1), date(2023, 3, 31), 0),
    ],
)
def test_a_movement_lasts_whole_years(first, last, years):
    case = replace(CASE, kind=CommendationKind.MOVEMENT, achieved_from=first, achieved_to=last)
    assert build_eligibility_check_input(case, leads_bloc=None, at=NOW).movement_years == years
    merit = replace(case, kind=CommendationKind.MERIT)
    assert build_eligibility_check_input(merit, leads_bloc=None, at=NOW).movement_years is None


def test_a_claim_is_judged_on_the_day_as_it_is_in_vietnam():
    late = NOW.replace(hour=20)
    assert build_eligibility_check_input(CASE, leads_bloc=True, at=late).on == date(late.year, late.month, late.day + 1)
