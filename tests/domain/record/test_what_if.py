"""The outcome of a nomination that is not yet submitted is predicted without writing anything."""

from dataclasses import replace
from datetime import UTC, datetime

import pytest

from suyton.domain.errors import RouteUnknown
from suyton.domain.nomination.status_explanation import (
    list_facts_needed_for_award,
    preview_route_and_eligibility,
    with_hypothetical_facts,
)
from suyton.domain.record.record import Answer, Claim, Rating, RatingLevel
from suyton.domain.rules.award_rules import CommendationKind, CutOff, Measure, Route, Station
from tests.domain.eligibility_cases import (
    BADGE,
    COLLECTIVE,
    YEAR,
    build_badge_rule,
    build_condition,
    build_ground,
    build_record,
    rules,
    source,
)

RATED = build_condition(Measure.RATING, RatingLevel.EXCELLENT, years=2)
ON_SERVICE = build_ground("service", build_condition(Measure.ATTESTED, "service"))
AWARD = replace(
    build_badge_rule(RATED, grounds=(replace(ON_SERVICE, evidence=("service_record",)),)),
    cut_off=CutOff(
        month=3, day=31, years_later=1, citation=source("Art. of the last day"), kinds=(CommendationKind.MERIT,)
    ),
)
RULEBOOK = rules(AWARD)
UNIT = build_record(COLLECTIVE, unit_id="p1")
CLAIM = Claim(BADGE, YEAR, ground_id="service")
NOON = datetime(YEAR + 1, 3, 31, 5, 0, tzinfo=UTC)
EVENING = NOON.replace(hour=12)


def test_the_papers_are_those_of_the_dossier_and_of_the_claimed_ground():
    preview = preview_route_and_eligibility(UNIT, CLAIM, RULEBOOK, NOON)
    assert preview.papers == ("submission_letter", "achievement_report", "service_record")
    assert preview.route[-1].station is Station.DECISION
    assert preview.pack_id == RULEBOOK.pack_id


def test_a_dossier_is_late_from_the_close_of_business_of_its_last_day():
    ahead, over = (preview_route_and_eligibility(UNIT, CLAIM, RULEBOOK, now).cut_off for now in (NOON, EVENING))
    assert (ahead.code, over.code) == ("cut_off_ahead", "cut_off_over")
    assert over.source == "Art. of the last day"
    without = rules(replace(AWARD, cut_off=None))
    assert preview_route_and_eligibility(UNIT, CLAIM, without, EVENING).cut_off.code == "cut_off_none"
    sudden = replace(CLAIM, kind=CommendationKind.SUDDEN)
    way = Route(sudden.kind, (Station.APPRAISAL, Station.DECISION), source("Art. of the route"))
    any_day = rules(replace(AWARD, routes=(way,)))
    assert preview_route_and_eligibility(UNIT, sudden, any_day, EVENING).cut_off.code == "cut_off_none"


def test_an_unknown_subject_is_undetermined():
    assert preview_route_and_eligibility(UNIT, CLAIM, RULEBOOK, NOON).verdict.answer is Answer.CANNOT_TELL


def test_the_facts_asked_for_are_those_that_the_rules_look_at():
    expected = (f"rating:{YEAR - 1}", f"rating:{YEAR}", f"attestation:service:{YEAR}")
    assert list_facts_needed_for_award(CLAIM, COLLECTIVE, RULEBOOK) == expected


def test_a_kind_of_commendation_without_a_route_is_refused():
    with pytest.raises(RouteUnknown):
        preview_route_and_eligibility(UNIT, replace(CLAIM, kind=CommendationKind.SUDDEN), RULEBOOK, NOON)


def test_facts_by_hand_are_supposed_on_top_of_the_stored_record():
    stored_rating = Rating(YEAR - 1, RatingLevel.EXCELLENT)
    supposed = Rating(YEAR, RatingLevel.EXCELLENT)
    stored = build_record(COLLECTIVE, ratings=(stored_rating,), known=frozenset({YEAR - 1}))
    both = with_hypothetical_facts(stored, build_record(COLLECTIVE, ratings=(supposed,), known=frozenset({YEAR})))
    assert both.ratings == (stored_rating, supposed)
    assert both.known_years == {YEAR - 1, YEAR}
    assert (both.subject_id, both.unit_id) == (stored.subject_id, stored.unit_id)
