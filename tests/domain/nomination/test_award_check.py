"""What the award check tells the signer about conditions, and which entries are copies of one award."""

from dataclasses import replace
from datetime import UTC, date, datetime

import pytest

from suyton.adapters.rules import RulePacks
from suyton.domain.award_check.check import AwardCheck, FinalEvidence
from suyton.domain.nomination.appraisal import Evidence, build_verdict_audit_facts, judge_nomination_eligibility
from suyton.domain.record.duplicate_facts import drop_copies
from suyton.domain.record.fact_acts import FactStanding, RecordedFact
from suyton.domain.record.record import Answer, Honour, Initiative, Rating, RatingLevel, SubjectRecord
from suyton.domain.rules.award_rules import SubjectKind
from tests.factories.blanks import MERIT, blank_nomination

NOW = datetime(2024, 12, 1, tzinfo=UTC)
RULES = RulePacks.load().select_rulebook_for_year(2024)
CASE = blank_nomination("2024.", "so-y-te", MERIT, NOW, subject_id="a", subject_kind=SubjectKind.INDIVIDUAL)
RECORD = SubjectRecord(
    "a",
    SubjectKind.INDIVIDUAL,
    "Lê Thị Hạnh",
    "so-y-te",
    ratings=tuple(Rating(year, RatingLevel.EXCELLENT) for year in (2023, 2024)),
    initiatives=tuple(Initiative(name, name, "grassroots", date(2024, 3, 1)) for name in "xy"),
)


def list_unmet(record):
    verdict = judge_nomination_eligibility(CASE, Evidence(RECORD), RULES, NOW).verdict
    assert verdict.answer is Answer.CANNOT_TELL  # a condition was open at the appraisal already
    evidence = FinalEvidence(record, appraisal_facts=build_verdict_audit_facts(verdict, "Hà"))
    return sorted(finding.code for finding in AwardCheck(CASE, evidence, RULES).list_findings(NOW))


def test_a_condition_that_was_open_at_the_appraisal_hides_none_that_was_proven():
    assert list_unmet(RECORD) == []
    assert list_unmet(replace(RECORD, ratings=(), initiatives=())) == ["initiative.cannot_tell", "rating.cannot_tell"]


def test_contradicting_ratings_prove_nothing():
    ratings = (*RECORD.ratings, Rating(2024, RatingLevel.NOT_COMPLETED))
    assert list_unmet(replace(RECORD, ratings=ratings)) == ["rating.cannot_tell"]


def test_an_initiative_that_two_units_recorded_counts_once():
    twice = (RECORD.initiatives[0], replace(RECORD.initiatives[0], id="x-at-another-unit"))
    assert list_unmet(replace(RECORD, initiatives=twice)) == ["initiative.cannot_tell"]


GRANTED = Honour(MERIT, 2025, decision_number="77/QĐ-UBND", decided_on=date(2026, 1, 9), nomination_id="n")


@pytest.mark.parametrize(
    ("listed", "imported_on", "is_copy"),
    [
        (Honour(MERIT, 2025, decision_number="Số 077"), date(2026, 1, 2), True),  # No. 077
        (Honour(MERIT, 2026, decision_number="77/QĐ-UBND"), date(2026, 2, 1), True),
        (Honour(MERIT, 2025), date(2026, 2, 1), True),
        (Honour(MERIT, 2025), date(2026, 1, 2), False),
        (Honour(MERIT, 2025, decided_on=date(2025, 3, 1)), date(2026, 2, 1), False),
        (Honour(MERIT, 2025, decision_number="77/QĐ-BYT"), date(2026, 2, 1), False),
        (Honour(MERIT, 2024, decision_number="77/QĐ-UBND"), date(2026, 2, 1), False),
        (Honour("letter_of_praise", 2025, decision_number="77"), date(2026, 2, 1), False),
    ],
)
def test_an_imported_award_is_a_copy_only_if_it_can_be_of_the_same_decision(listed, imported_on, is_copy):
    at = datetime.combine(imported_on, NOW.timetz())
    imported = RecordedFact(
        id="i",
        subject_id="a",
        content=replace(listed, imported_from="9f"),
        standing=FactStanding.CONFIRMED,
        declared_by="ha",
        declared_at=at,
    )
    granted = RecordedFact(
        id="h", subject_id="b", content=GRANTED, standing=FactStanding.DECIDED, declared_by="process"
    )
    assert drop_copies([imported, granted]) == ([granted] if is_copy else [imported, granted])
