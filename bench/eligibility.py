"""Eligibility checks per second on one core, with mixed records and an award of four grounds."""

import random
import time
from datetime import date
from statistics import median

from bench.measuring import PYTHON
from suyton.domain.record.eligibility import judge_eligibility
from suyton.domain.record.record import (
    Answer,
    Attestation,
    Claim,
    Discipline,
    Honour,
    Initiative,
    Rating,
    RatingLevel,
    RecordedHold,
    Share,
    SubjectRecord,
)
from suyton.domain.rules.award_rules import (
    Citation,
    CommendationKind,
    Condition,
    GeneralRule,
    GeneralRuleId,
    Ground,
    Limit,
    Measure,
    Ratio,
    SubjectKind,
)
from suyton.domain.rules.rulebook import AwardRule, BallotRule, CandidateRule, Rulebook

YEAR = 2024
CHECKS = 10_000
ROUNDS = 5
AIM_PER_SECOND = 10_000 / 2
SOURCE = Citation("made for the measurement", confirmed=False)
LEVELS = (RatingLevel.EXCELLENT, RatingLevel.EXCELLENT, RatingLevel.GOOD, RatingLevel.COMPLETED)
PERSON = (SubjectKind.INDIVIDUAL,)


def report() -> None:
    """Check many different records repeatedly; print the rate and the distribution of answers."""
    rng = random.Random(3)
    rulebook = _rulebook()
    claim = Claim("certificate", YEAR, achievement_id="work-2024")
    records = [_record(rng, number) for number in range(CHECKS)]

    rates = []
    for _ in range(ROUNDS):
        counts_by_answer = dict.fromkeys(Answer, 0)
        started_at = time.perf_counter()
        for record in records:
            counts_by_answer[judge_eligibility(record, claim, rulebook).answer] += 1
        rates.append(CHECKS / (time.perf_counter() - started_at))

    distribution = ", ".join(f"{count} {answer.value}" for answer, count in counts_by_answer.items())
    print(f"{PYTHON}, one core; {CHECKS} records of about 30 facts, four grounds, {ROUNDS} rounds")
    print(f"answers: {distribution}\n")
    print(f"checks a second (median)          {median(rates):10.0f}")
    print(f"checks a second (slowest round)   {min(rates):10.0f}")
    print(f"the aim, 10,000 in 2 s            {AIM_PER_SECOND:10.0f}")
    print(f"ratio of the median to the aim    {median(rates) / AIM_PER_SECOND:10.2f}")


def _record(rng: random.Random, number: int) -> SubjectRecord:
    """Invent a person's record of eight years."""
    years = range(YEAR - 7, YEAR + 1)
    initiatives = tuple(
        Initiative(f"i{index}", f"Initiative {index}", "grassroots", date(YEAR - index % 3, 5, 1)) for index in range(4)
    )
    known_years = frozenset(year for year in years if rng.random() < 0.5)
    ratings = tuple(Rating(year, rng.choice(LEVELS)) for year in years)
    honours = _invent_honours(rng, years)
    complaint_ended_on = None if rng.random() < 0.1 else date(YEAR, 9, 1)

    attestations = []
    for year in years[-4:]:
        if rng.random() < 0.6:
            is_met = rng.random() < 0.6
            attestations.append(Attestation(year, "movement_result", is_met, "ab" * 32))

    return SubjectRecord(
        subject_id=f"p{number}",
        kind=SubjectKind.INDIVIDUAL,
        name=f"Person {number}",
        unit_id="u1",
        known_years=known_years,
        ratings=ratings,
        honours=honours,
        initiatives=initiatives,
        disciplines=(Discipline("reprimand", date(YEAR - 5, 3, 1), date(YEAR - 4, 3, 1)),),
        holds=(
            RecordedHold("inspection", date(YEAR - 2, 3, 1), date(YEAR - 2, 6, 1)),
            RecordedHold("complaint", date(YEAR, 6, 1), complaint_ended_on),
        ),
        attestations=tuple(attestations),
        shares=tuple(Share(year, "advanced_worker", Ratio(21, 30)) for year in years[-3:]),
    )


def _invent_honours(rng: random.Random, years: range) -> tuple[Honour, ...]:
    titles = []
    for year in years:
        if rng.random() < 0.5:
            initiative_ids = ("i3",) if year == YEAR - 3 else ()
            titles.append(Honour("fighter", year, initiatives=initiative_ids))
    letter = Honour("letter", YEAR - 1, CommendationKind.SUDDEN, "flood-2023")
    return (*titles, letter, letter)


def _rulebook() -> Rulebook:
    limit = Limit(20, SOURCE)
    return Rulebook(
        pack_id="measured",
        pack_sha256="0" * 64,
        chosen_because="measured",
        awards=(_award(),),
        score_maximum=limit,
        appraisal_limit_working_days=limit,
        supplement_limit_working_days=limit,
        signing_limit_working_days=limit,
        reminder_before_working_days=limit,
        days_off=(),
        general=tuple(GeneralRule(rule_id, SOURCE) for rule_id in GeneralRuleId),
    )


def _award() -> AwardRule:
    ballot_rule = BallotRule(Ratio(4, 5), Ratio(2, 3), secret=True, quota=None, citation=SOURCE)
    return AwardRule(
        id="certificate",
        name_vi="Bằng khen",
        name_en="Certificate",
        candidates=CandidateRule.ANY_MEMBER,
        dossier=("submission_letter", "achievement_report"),
        bloc_ballot=ballot_rule,
        council_ballot=ballot_rule,
        decided_by="chairman",
        citation=SOURCE,
        subjects=PERSON,
        requirements=(_condition("exemplary", Measure.RATING, "excellent", "good"),),
        grounds=(
            _ground("titles", _condition("two_titles", Measure.HONOUR, "fighter", years=2)),
            _ground(
                "ratings",
                _condition("two_ratings", Measure.RATING, "excellent", years=2),
                _condition("two_initiatives", Measure.INITIATIVE, "grassroots", years=2, count=2),
            ),
            _ground("movement", _condition("result", Measure.ATTESTED, "movement_result")),
            _ground(
                "unit",
                _condition("either", Measure.RATING_OR_HONOUR, "excellent", "fighter", years=3),
                _condition("most", Measure.SHARE, "advanced_worker", at_least=Ratio(7, 10)),
            ),
        ),
    )


def _ground(ground_id: str, *conditions: Condition) -> Ground:
    return Ground(ground_id, ground_id, ground_id, SOURCE, subjects=PERSON, conditions=conditions)


def _condition(
    condition_id: str, measure: Measure, *any_of: str, years: int = 1, count: int = 1, at_least: Ratio | None = None
) -> Condition:
    return Condition(
        id=condition_id, measure=measure, citation=SOURCE, any_of=any_of, years=years, count=count, at_least=at_least
    )
