"""Small awards and records for eligibility tests; none is from a real pack."""

from collections.abc import Iterable
from dataclasses import replace
from datetime import date

from suyton.domain.record.eligibility import judge_eligibility
from suyton.domain.record.record import (
    Answer,
    Claim,
    Finding,
    Honour,
    Initiative,
    Rating,
    RatingLevel,
    SubjectRecord,
    Verdict,
)
from suyton.domain.rules.award_rules import (
    Citation,
    CommendationKind,
    Condition,
    GeneralRule,
    GeneralRuleId,
    Ground,
    Measure,
    SubjectKind,
)
from suyton.domain.rules.rulebook import AwardRule, Rulebook
from tests.domain import cases

YEAR = 2024
BADGE = "badge"
"""The award that is claimed."""
TITLE = "title"
"""An award that the claimed one may build on."""

ELIGIBLE = Answer.ELIGIBLE
NOT_ELIGIBLE = Answer.NOT_ELIGIBLE
CANNOT_TELL = Answer.CANNOT_TELL
EXCELLENT = RatingLevel.EXCELLENT
GOOD = RatingLevel.GOOD
PERSON = SubjectKind.INDIVIDUAL
COLLECTIVE = SubjectKind.COLLECTIVE
SUDDEN = CommendationKind.SUDDEN
MERIT = CommendationKind.MERIT
ALL_GENERAL = tuple(GeneralRuleId)
DECADE = frozenset(range(2016, 2026))
"""Ten years around `YEAR`."""


def source(text: str) -> Citation:
    """Build a confirmed citation."""
    return Citation(text, confirmed=True)


def build_condition(measure: Measure, *any_of: str, **terms: object) -> Condition:
    """Build a condition on this measure, with any further terms."""
    condition = Condition(measure.value, measure, source(f"Art. {measure.value}"), any_of)
    return replace(condition, **terms)  # type: ignore[arg-type]


def build_ground(
    ground_id: str,
    *conditions: Condition,
    kinds: tuple[CommendationKind, ...] = (MERIT,),
    subjects: tuple[SubjectKind, ...] = (PERSON, COLLECTIVE),
) -> Ground:
    """Build a ground for an award: a set of conditions that together suffice."""
    return Ground(
        id=ground_id,
        name_vi=ground_id,
        name_en=ground_id,
        citation=source(f"Art. {ground_id}"),
        kinds=kinds,
        subjects=subjects,
        conditions=conditions,
    )


def build_badge_rule(
    *requirements: Condition, grounds: tuple[Ground, ...] = (), subjects: tuple[SubjectKind, ...] = (PERSON, COLLECTIVE)
) -> AwardRule:
    """Build the rule of the invented award `BADGE`."""
    return replace(cases.build_award_rule(BADGE), subjects=subjects, requirements=requirements, grounds=grounds)


def rules(award: AwardRule, general: Iterable[GeneralRuleId] = ALL_GENERAL) -> Rulebook:
    """Build a rulebook with this one award and these general rules."""
    general_rules = tuple(GeneralRule(rule_id, source(f"Art. {rule_id.value}")) for rule_id in general)
    return replace(cases.build_rulebook(award), general=general_rules)


def build_record(kind: SubjectKind = PERSON, known: Iterable[int] = (), **facts: object) -> SubjectRecord:
    """Build a nominee's record with these facts, which is complete for the ``known`` years."""
    record = SubjectRecord(subject_id="p1", kind=kind, name="Hoàng Thị A", unit_id="u1", known_years=frozenset(known))
    return replace(record, **facts)  # type: ignore[arg-type]


def build_ratings(**levels: RatingLevel) -> tuple[Rating, ...]:
    """Such as ``rated(y2023=EXCELLENT)``."""
    return tuple(Rating(int(year[1:]), level) for year, level in levels.items())


def build_titles(*years: int, kind: CommendationKind = MERIT) -> tuple[Honour, ...]:
    """Build one honour `TITLE` for each of the years."""
    return tuple(Honour(TITLE, year, kind) for year in years)


def build_initiative(name: str, scope: str = "grassroots", year: int = YEAR) -> Initiative:
    return Initiative(name, name, scope, date(year, 6, 1))


def build_claim(**terms: object) -> Claim:
    """Build a claim to `BADGE` for `YEAR`."""
    return replace(Claim(BADGE, YEAR), **terms)  # type: ignore[arg-type]


def judge_claim(
    award: AwardRule, given: SubjectRecord, claimed: Claim | None = None, general: Iterable[GeneralRuleId] = ALL_GENERAL
) -> Verdict:
    """Judge whether the record ``given`` makes its subject eligible for the award."""
    return judge_eligibility(given, claimed or build_claim(), rules(award, general))


def get_finding(found: Verdict, rule_id: str) -> Finding:
    """The single finding of a rule."""
    (finding,) = [finding for finding in found.findings if finding.rule_id == rule_id]
    return finding


UNFIXABLE_FINDING_CODES = frozenset(
    {
        "subject.not_eligible",
        "ground_subject.not_eligible",
        "ground_kind.not_eligible",
        "ground_unknown.not_eligible",
        "ground_none.not_eligible",
    }
)
"""Codes of findings that no evidence can fix, because the claim itself is wrong."""
