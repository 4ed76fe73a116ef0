"""The eligibility rules: judge a claim on the record as eligible, not eligible or undetermined.

Pure: equal records, claims and rulebooks give equal verdicts, whatever the order of the facts.
"""

from collections.abc import Callable, Iterable, Iterator
from datetime import date
from functools import partial
from typing import NamedTuple, Protocol, TypeVar

from suyton.domain.record.record import (
    Answer,
    Claim,
    Discipline,
    Finding,
    Honour,
    Initiative,
    Rating,
    RatingLevel,
    SubjectRecord,
    Verdict,
)
from suyton.domain.rules.rulebook import AwardRule, Rulebook
from suyton.domain.rules.terms import (
    Citation,
    CommendationKind,
    Condition,
    GeneralRuleId,
    Ground,
    Holding,
    Measure,
    Ratio,
)

NOT_TOWARD_MERIT = (CommendationKind.SUDDEN, CommendationKind.MOVEMENT)
"""Kinds of honour that do not count toward a merit award, if the rule pack says so."""

AFTER_DISCIPLINE = "achieved_after_discipline"
"""The attestation needed for a year that a disciplinary period partly covers."""
ANOTHER_ACHIEVEMENT = "another_achievement"
"""The attestation needed for a year that already counted toward the same award."""


class RuleResult(NamedTuple):
    """The result of one rule. ``code``, if given, replaces the default finding code."""

    answer: Answer
    used: tuple[str, ...] = ()
    would_change: tuple[str, ...] = ()
    facts: tuple[tuple[str, str], ...] = ()
    code: str = ""


class _OfAYear(Protocol):
    @property
    def year(self) -> int: ...


F = TypeVar("F", bound=_OfAYear)


class RecordReading:
    """The facts that count for a claim, indexed by year."""

    def __init__(self, record: SubjectRecord, claim: Claim, rulebook: Rulebook) -> None:
        self.rulebook = rulebook
        in_force = [rule.id for rule in rulebook.general]
        self.record = record
        self.claim = claim
        self.on = claim.on or date(claim.year, 12, 31)
        self.known_years = record.known_years
        self.standing = [honour for honour in record.honours if not honour.cancelled]
        builds_on_merit = claim.kind is CommendationKind.MERIT and GeneralRuleId.NO_SUDDEN_TOWARD_MERIT in in_force
        shut_out = NOT_TOWARD_MERIT if builds_on_merit else ()
        self.left_out = [one for one in self.standing if one.kind in shut_out]
        self.ratings = _by_year(record.ratings)
        self.honours = _by_year(one for one in self.standing if one.kind not in shut_out)
        self.attestations = _by_year(record.attestations)
        self.shares = _by_year(record.shares)
        self.member_honours = _by_year(record.member_honours)
        self.spent = self._spent_initiatives(in_force)
        discipline = rulebook.general_rule(GeneralRuleId.DISCIPLINE_PERIOD)
        self._months_left = discipline.months_left if discipline else 0
        self._periods = (
            [one for one in record.disciplines if not one.of_member]
            if GeneralRuleId.DISCIPLINE_PERIOD in in_force
            else []
        )

    def years_up_to_the_claim(self, years: int) -> range:
        """Return the given number of consecutive years ending with the claimed year."""
        return range(self.claim.year - years + 1, self.claim.year + 1)

    def disciplines_over(self, year: int) -> list[Discipline]:
        """List the subject's own disciplinary periods that overlap a year."""
        return [one for one in self._periods if in_force_in(one, year)]

    def under_discipline(self, year: int) -> Answer:
        """Judge whether a year counts despite the subject's disciplinary periods.

        Achievements count again after a period ends. If enough of the year is left, an attestation
        decides whether any dates from then.
        """
        over = self.disciplines_over(year)
        if not over:
            return Answer.ELIGIBLE
        ends = [one.to for one in over if one.to is not None and one.to.year == year]
        is_rest_long = len(ends) == len(over) and 12 - max(ends).month >= self._months_left
        if not self._months_left or not is_rest_long:
            return Answer.NOT_ELIGIBLE
        return self.affirmed(AFTER_DISCIPLINE, year)

    def _counts_on(self, day: date) -> bool:
        """Return whether an achievement of this day counts despite that year's discipline."""
        over = self.disciplines_over(day.year)
        after_all = all(one.to is not None and one.to < day for one in over)
        return not over or (after_all and self._months_left > 0)

    def affirmed(self, what: str, year: int) -> Answer:
        """Judge by a year's attestations: CANNOT_TELL if there are none or they conflict."""
        answers = {one.holds for one in self.attestations.get(year, ()) if one.what == what}
        if len(answers) != 1:
            return Answer.CANNOT_TELL
        return Answer.ELIGIBLE if answers == {True} else Answer.NOT_ELIGIBLE

    def prove(self, held: Holding) -> tuple[str, ...]:
        """List the recorded honours and ratings that prove a condition; empty if too few."""
        last = self.claim.year - held.before
        first = self.claim.year - held.within + 1 if held.within else 0
        years = sorted(year for year in {*self.honours, *self.ratings} if first <= year <= last)
        honours = {
            # An award that was entered by hand as well counts once.
            (one.award_id, year, one.kind, one.achievement_id): one
            for year in years
            for one in self.honours.get(year, ())
            if self.of_another_nomination(one.nomination_id)
        }.values()
        ratings = [one for year in years for one in self.ratings.get(year, ())]
        row = _longest_run((one for one in honours if one.award_id == held.award_id), held.apart)
        used = list(map(describe_honour, row)) if len(row) >= held.times else []
        for code in held.besides:
            found = [describe_honour(one) for one in honours if one.award_id == code]
            found += [describe_rating(one) for one in ratings if one.level == code]
            used = [*used, *found] if used and found else []
        return tuple(used)

    def absent(self, year: int) -> Answer:
        """Judge a missing fact: NOT_ELIGIBLE if the year is complete, else CANNOT_TELL."""
        return Answer.NOT_ELIGIBLE if year in self.known_years else Answer.CANNOT_TELL

    def usable_initiatives(self) -> list[Initiative]:
        """List the claimed initiatives that are recognised, unused and not barred by discipline.

        A claim that names none claims all on record.
        """
        named = self.claim.initiatives
        return [
            one
            for one in self.record.initiatives
            if (not named or one.id in named)
            and one.id not in self.spent
            and one.recognised_on <= self.on
            and self._counts_on(one.recognised_on)
        ]

    def of_another_nomination(self, nomination_id: str) -> bool:
        """Return whether a nomination id is empty or differs from the claim's."""
        return not nomination_id or nomination_id != self.claim.nomination_id

    def rewards(self) -> list[Honour]:
        """List the uncancelled honours, except those from the claiming nomination itself."""
        return [one for one in self.standing if self.of_another_nomination(one.nomination_id)]

    def _spent_initiatives(self, in_force: list[GeneralRuleId]) -> frozenset[str]:
        if GeneralRuleId.INITIATIVE_ONCE not in in_force:
            return frozenset()
        shared = self.rulebook.shares_initiatives(self.claim.award_id)
        free = {one.nomination_id for one in self.standing if one.award_id in shared}
        kept = {
            one.id
            for one in self.record.initiatives
            if one.used_for and self.of_another_nomination(one.used_for) and one.used_for not in free.union(shared)
        }
        honoured = {
            initiative
            for honour in self.standing
            if self.of_another_nomination(honour.nomination_id) and honour.award_id not in shared
            for initiative in honour.initiatives
        }
        return frozenset(kept | honoured)


def in_force_in(discipline: Discipline, year: int) -> bool:
    """Return whether a disciplinary period, possibly open-ended, overlaps the year."""
    ended = discipline.to is not None and discipline.to.year < year
    return discipline.since.year <= year and not ended


def all_of(answers: Iterable[Answer]) -> Answer:
    """Combine answers with Kleene's three-valued AND. No answers means ELIGIBLE."""
    answer = Answer.ELIGIBLE
    for one in answers:
        if one is Answer.NOT_ELIGIBLE:
            return one
        if one is Answer.CANNOT_TELL:
            answer = one
    return answer


def any_of(answers: Iterable[Answer]) -> Answer:
    """Combine answers with Kleene's three-valued OR. No answers means NOT_ELIGIBLE."""
    answer = Answer.NOT_ELIGIBLE
    for one in answers:
        if one is Answer.ELIGIBLE:
            return one
        if one is Answer.CANNOT_TELL:
            answer = one
    return answer


def describe_honour(honour: Honour) -> str:
    """Format an honour as ``honour 2023: grassroots_fighter (merit)``."""
    return f"honour {honour.year}: {honour.award_id} ({honour.kind})"


def describe_rating(rating: Rating) -> str:
    """Format a rating as ``rating 2023: excellent``."""
    return f"rating {rating.year}: {rating.level}"


def period(discipline: Discipline) -> str:
    """Format a disciplinary measure with its level and dates."""
    return f"discipline {discipline.level} {discipline.since}..{discipline.to or ''}"


def _longest_run(honours: Iterable[Honour], apart: int) -> list[Honour]:
    """Return the longest run of honours at most ``apart`` years apart (0: no limit)."""
    rows: list[list[Honour]] = [[]]
    for one in honours:
        if rows[-1] and apart and one.year - rows[-1][-1].year > apart:
            rows.append([])
        rows[-1].append(one)
    return max(rows, key=len)


def _by_year(facts: Iterable[F]) -> dict[int, list[F]]:
    found: dict[int, list[F]] = {}
    for fact in facts:
        found.setdefault(fact.year, []).append(fact)
    return found


UNCHANGEABLE = frozenset(
    {
        "subject.not_eligible",
        "ground_subject.not_eligible",
        "ground_kind.not_eligible",
        "ground_unknown.not_eligible",
        "ground_none.not_eligible",
    }
)
"""Codes of findings that no evidence can fix, because the claim itself is wrong."""

_RANK = {Answer.ELIGIBLE: 0, Answer.CANNOT_TELL: 1, Answer.NOT_ELIGIBLE: 2}


def judge(record: SubjectRecord, claim: Claim, rulebook: Rulebook) -> Verdict:
    """Judge a claim by every rule that bears on it.

    The subject, the general rules and the award's requirements must all hold, and so must the
    claimed ground, or any ground that fits where none is claimed. A fact that is missing leaves
    the answer open unless its year is known to be complete.

    Raises:
        AwardUnknown: the rulebook has no such award.
    """
    award = rulebook.award(claim.award_id)
    reading = RecordReading(record, claim, rulebook)
    findings = [_subject(record, award), *_general(reading)]
    findings += [_condition(reading, one) for one in award.requirements if not one.kinds or claim.kind in one.kinds]
    answer = all_of([finding.answer for finding in findings])
    if not award.grounds:
        return Verdict(answer, tuple(findings))
    by_ground = _grounds(reading, award)
    answers = {ground_id: all_of([finding.answer for finding in found]) for ground_id, found in by_ground.items()}
    for found in by_ground.values():
        findings += found
    return Verdict(all_of((answer, any_of(answers.values()))), tuple(findings), _best(by_ground, answers))


def _subject(record: SubjectRecord, award: AwardRule) -> Finding:
    fits = record.kind in award.subjects
    facts = (("subject", record.kind.value), ("subjects", ", ".join(kind.value for kind in award.subjects)))
    return _finding("subject", "subject", _yes(fits, facts), award.citation)


def _general(reading: RecordReading) -> Iterator[Finding]:
    citations = {rule.id: rule.citation for rule in reading.rulebook.general}
    for rule_id, applied in GENERAL.items():
        if rule_id in citations:
            name = str(rule_id)
            yield _finding(name, name, applied(reading), citations[rule_id])


def _condition(reading: RecordReading, condition: Condition, ground_id: str = "") -> Finding:
    judged = MEASURES[condition.measure](reading, condition)
    if judged.answer is not Answer.ELIGIBLE and condition.evidence:
        papers = tuple(f"paper:{kind}" for kind in condition.evidence)
        judged = judged._replace(would_change=judged.would_change + papers)
    return _finding(condition.id, condition.measure, judged, condition.citation, ground_id)


def _grounds(reading: RecordReading, award: AwardRule) -> dict[str, list[Finding]]:
    """Return findings by ground: the claimed one, or all that fit the kind and subject."""
    claim, record = reading.claim, reading.record
    if claim.ground_id:
        claimed = [ground for ground in award.grounds if ground.id == claim.ground_id]
        if not claimed:
            return {"": [_no_ground("ground_unknown", award, ("ground", claim.ground_id))]}
        return {claim.ground_id: _one_ground(reading, claimed[0])}
    fitting = {
        ground.id: _one_ground(reading, ground)
        for ground in award.grounds
        if claim.kind in ground.kinds and record.kind in ground.subjects
    }
    return fitting or {"": [_no_ground("ground_none", award, ("subject", record.kind.value))]}


def _one_ground(reading: RecordReading, ground: Ground) -> list[Finding]:
    kind, subject = reading.claim.kind, reading.record.kind
    found = []
    if kind not in ground.kinds:
        kinds = ("kinds", ", ".join(one.value for one in ground.kinds))
        judged = _yes(False, (("kind", kind.value), kinds))
        found.append(_finding(ground.id, "ground_kind", judged, ground.citation, ground.id))
    if subject not in ground.subjects:
        subjects = ("subjects", ", ".join(one.value for one in ground.subjects))
        judged = _yes(False, (("subject", subject.value), subjects))
        found.append(_finding(ground.id, "ground_subject", judged, ground.citation, ground.id))
    found += [_condition(reading, one, ground.id) for one in ground.conditions]
    found += _years_once(reading, ground)
    # A ground without conditions still gets a finding, to show that it was checked.
    return found or [_finding(ground.id, "ground", _yes(True, ()), ground.citation, ground.id)]


def _years_once(reading: RecordReading, ground: Ground) -> Iterator[Finding]:
    """Require an attestation if an earlier year of the period counted toward the same award."""
    claim, rule = reading.claim, reading.rulebook.general_rule(GeneralRuleId.YEARS_ONCE)
    if rule is None or claim.award_id not in rule.awards:
        return
    years = reading.years_up_to_the_claim(max([one.years for one in ground.conditions], default=1))
    before = [
        one
        for one in reading.rewards()
        if one.award_id == claim.award_id and one.kind is CommendationKind.MERIT and one.year in years[:-1]
    ]
    if before:
        judged = RuleResult(
            reading.affirmed(ANOTHER_ACHIEVEMENT, claim.year),
            tuple(sorted(map(describe_honour, before))),
            (f"attestation:{ANOTHER_ACHIEVEMENT}:{claim.year}",),
            (("years", _join_years(sorted({one.year for one in before}))),),
        )
        yield _finding(rule.id, rule.id, judged, rule.citation, ground.id)


def _no_ground(code: str, award: AwardRule, fact: tuple[str, str]) -> Finding:
    return _finding("ground", code, _yes(False, (fact,)), award.citation)


def _best(by_ground: dict[str, list[Finding]], answers: dict[str, Answer]) -> str:
    """Return the ground that holds or comes closest; among equals, the first in the pack."""

    def distance(ground_id: str) -> tuple[int, int]:
        missed = sum(one.answer is not Answer.ELIGIBLE for one in by_ground[ground_id])
        return _RANK[answers[ground_id]], missed

    return min(by_ground, key=distance)


def _yes(holds: bool, facts: tuple[tuple[str, str], ...]) -> RuleResult:
    return RuleResult(Answer.ELIGIBLE if holds else Answer.NOT_ELIGIBLE, facts=facts)


def _finding(rule_id: str, code: str, judged: RuleResult, citation: Citation, ground_id: str = "") -> Finding:
    return Finding(
        rule_id=rule_id,
        answer=judged.answer,
        source=citation.source,
        confirmed=citation.confirmed,
        code=judged.code or f"{code}.{judged.answer}",
        facts=judged.facts,
        used=judged.used,
        would_change=judged.would_change,
        ground_id=ground_id,
    )


def parse_would_change(code: str) -> tuple[str, dict[str, str]]:
    """Parse a ``would_change`` code into its wording key and the facts for that message.

    ``honour:title:2023`` becomes ``("honour", {"what": "title", "year": "2023"})``.
    """
    head, *parts = code.split(":")
    facts = {"year" if part.isdigit() else "what": part for part in parts}
    return head, facts


def _hold(reading: RecordReading) -> RuleResult:
    """Judge open holds: nothing is proposed or awarded during an investigation."""
    day = reading.on
    # On the day a hold is closed it no longer stands in the way.
    open_holds = sorted(
        (one.since, one.cause) for one in reading.record.holds if one.since <= day and (one.to is None or day < one.to)
    )
    causes = tuple(dict.fromkeys(cause for _, cause in open_holds))
    facts = (("day", day.isoformat()), ("causes", ", ".join(causes)))
    if not open_holds:
        return RuleResult(Answer.ELIGIBLE, facts=facts)
    used = tuple(f"hold {cause} since {since}" for since, cause in open_holds)
    remedies = tuple(f"hold_closed:{cause}" for cause in causes)
    return RuleResult(Answer.NOT_ELIGIBLE, used, remedies, facts)


def _discipline_period(reading: RecordReading) -> RuleResult:
    """Judge whether a disciplinary period bars the claimed year."""
    year = reading.claim.year
    answer = reading.under_discipline(year)
    facts = (("year", str(year)),)
    used = tuple(sorted(period(one) for one in reading.disciplines_over(year)))
    return RuleResult(answer, used, _changing_discipline(answer, year), facts)


def _changing_discipline(answer: Answer, year: int) -> tuple[str, ...]:
    """Return the ``would_change`` codes for a year affected by discipline."""
    if answer is Answer.CANNOT_TELL:
        return (f"attestation:{AFTER_DISCIPLINE}:{year}",)
    return (f"discipline:{year}",) if answer is Answer.NOT_ELIGIBLE else ()


def _one_reward(reading: RecordReading) -> RuleResult:
    """Judge the rule that one achievement is rewarded only once, in one form."""
    claim = reading.claim
    if not claim.achievement_id:
        return RuleResult(Answer.ELIGIBLE, code="one_reward.unnamed")
    named = [one for one in reading.rewards() if one.achievement_id]
    facts = ("achievement", claim.achievement_name or claim.achievement_id)
    if found := [one for one in named if one.achievement_id == claim.achievement_id]:
        return _judge_reward(found, facts, "achievement")
    # The same achievement may have two names; list the others for the appraiser to check.
    of_year = {one.achievement_name or one.achievement_id for one in named if one.year == claim.year}
    others = ("others", "; ".join(sorted(of_year)))
    code = "one_reward.others" if of_year else ""
    return RuleResult(Answer.ELIGIBLE, facts=(facts, others), code=code)


def _one_reward_a_year(reading: RecordReading) -> RuleResult:
    """Judge the rule that a year's merit earns only one of the awards that the pack lists."""
    claim, rewards_year = reading.claim, reading.rulebook.rewards_year
    found = [one for one in reading.rewards() if one.year == claim.year and rewards_year(one.award_id, one.kind)]
    facts = ("year", str(claim.year))
    if found and rewards_year(claim.award_id, claim.kind):
        return _judge_reward(found, facts)
    beside = {
        one.award_id
        for one in reading.rewards()
        if one.year == claim.year and one.kind is claim.kind is CommendationKind.MERIT
    }
    others = ("awards", ", ".join(sorted(beside)))
    code = "one_reward_a_year.others" if beside else ""
    return RuleResult(Answer.ELIGIBLE, facts=(facts, others), code=code)


def _judge_reward(rewards: list[Honour], of: tuple[str, str], *changing: str) -> RuleResult:
    """Refuse to reward again what was rewarded before, unless that reward is cancelled."""
    awards = sorted({one.award_id for one in rewards})
    cancelling = sorted({f"cancellation:{one.award_id}:{one.year}" for one in rewards})
    used = tuple(sorted(describe_honour(one) for one in rewards))
    facts = (of, ("awards", ", ".join(awards)))
    return RuleResult(Answer.NOT_ELIGIBLE, used, (*changing, *cancelling), facts)


def _no_sudden_toward_merit(reading: RecordReading) -> RuleResult:
    """Report the honours that were not counted. Conditions that need them fail separately."""
    left_out = tuple(sorted(describe_honour(one) for one in reading.left_out))
    if not left_out:
        return RuleResult(Answer.ELIGIBLE)
    facts = (("awards", ", ".join(sorted({one.award_id for one in reading.left_out}))),)
    return RuleResult(Answer.ELIGIBLE, left_out, (), facts, "no_sudden_toward_merit.left_out")


def _initiative_once(reading: RecordReading) -> RuleResult:
    """Report the initiatives that were already used. Conditions that need them fail separately."""
    named = reading.claim.initiatives
    put_forward = {one.id for one in reading.record.initiatives if not named or one.id in named}
    spent = sorted(put_forward & reading.spent)
    if not spent:
        return RuleResult(Answer.ELIGIBLE)
    used = tuple(f"initiative {one}: used before" for one in spent)
    facts = (("initiatives", ", ".join(spent)),)
    return RuleResult(Answer.ELIGIBLE, used, (), facts, "initiative_once.left_out")


GENERAL: dict[GeneralRuleId, Callable[[RecordReading], RuleResult]] = {
    GeneralRuleId.HOLD: _hold,
    GeneralRuleId.DISCIPLINE_PERIOD: _discipline_period,
    GeneralRuleId.ONE_REWARD: _one_reward,
    GeneralRuleId.ONE_REWARD_A_YEAR: _one_reward_a_year,
    GeneralRuleId.NO_SUDDEN_TOWARD_MERIT: _no_sudden_toward_merit,
    GeneralRuleId.INITIATIVE_ONCE: _initiative_once,
}
"""The general rules that hold whatever the ground, in the order in which findings are given."""

YearRule = Callable[[RecordReading, Condition, int], RuleResult]
MeasureRule = Callable[[RecordReading, Condition], RuleResult]

LEVELS = frozenset(level.value for level in RatingLevel)


def _rating(reading: RecordReading, condition: Condition, year: int) -> RuleResult:
    rated = reading.ratings.get(year, [])
    used = tuple(map(describe_rating, rated))
    if any(rating.level in condition.any_of for rating in rated):
        return RuleResult(Answer.ELIGIBLE, used)
    # There is one official rating a year, so a rating once given is final.
    answer = Answer.NOT_ELIGIBLE if rated else reading.absent(year)
    return RuleResult(answer, used, (f"rating:{year}",))


def _honour(reading: RecordReading, condition: Condition, year: int) -> RuleResult:
    held = [one for one in reading.honours.get(year, ()) if one.award_id in condition.any_of]
    if held:
        return RuleResult(Answer.ELIGIBLE, tuple(describe_honour(one) for one in held))
    remedies = tuple(f"honour:{code}:{year}" for code in condition.any_of if code not in LEVELS)
    return RuleResult(reading.absent(year), (), remedies)


def _rating_or_honour(reading: RecordReading, condition: Condition, year: int) -> RuleResult:
    rating, honour = _rating(reading, condition, year), _honour(reading, condition, year)
    answer = any_of((rating.answer, honour.answer))
    used = rating.used + honour.used
    facts = (
        ("levels", ", ".join([code for code in condition.any_of if code in LEVELS])),
        ("awards", ", ".join([code for code in condition.any_of if code not in LEVELS])),
    )
    if answer is Answer.ELIGIBLE:
        return RuleResult(answer, used, (), facts)
    return RuleResult(answer, used, rating.would_change + honour.would_change, facts)


def _share(reading: RecordReading, condition: Condition, year: int) -> RuleResult:
    name = condition.any_of[0]
    counted = [one.value for one in reading.shares.get(year, ()) if one.what == name]
    used = tuple(f"share {year}: {name} {value}" for value in counted)
    facts = (("at_least", str(condition.at_least or "")),)
    if any(_reaches(value, condition.at_least) for value in counted):
        return RuleResult(Answer.ELIGIBLE, used, (), facts)
    answer = Answer.NOT_ELIGIBLE if counted else reading.absent(year)
    return RuleResult(answer, used, (f"share:{name}:{year}",), facts)


def _reaches(value: Ratio, least: Ratio | None) -> bool:
    """Return whether a share is at least ``least``, if given, using integer arithmetic."""
    return least is None or (value.numerator * least.denominator >= least.numerator * value.denominator)


def _member_honour(reading: RecordReading, condition: Condition, year: int) -> RuleResult:
    counts: dict[str, int] = {}
    for one in reading.member_honours.get(year, ()):
        if one.award_id in condition.any_of:
            counts[one.award_id] = max(one.count, counts.get(one.award_id, 0))
    used = tuple(f"member_honours {year}: {award} {count}" for award, count in counts.items())
    facts = (("count", str(condition.count)),)
    if max(counts.values(), default=0) >= condition.count:
        return RuleResult(Answer.ELIGIBLE, used, (), facts)
    # One member may hold several awards, so the total is only an upper bound.
    possible = sum(counts.values()) >= condition.count
    remedies = tuple(f"member_honours:{award}:{year}" for award in condition.any_of)
    answer = Answer.CANNOT_TELL if possible else reading.absent(year)
    return RuleResult(answer, used, remedies, facts)


def _no_discipline(reading: RecordReading, condition: Condition, year: int) -> RuleResult:
    given = [one for one in reading.record.disciplines if one.since.year == year and one.level in condition.any_of]
    if given:
        used = tuple(period(one) for one in given)
        return RuleResult(Answer.NOT_ELIGIBLE, used, (f"discipline:{year}",))
    if year in reading.known_years:
        return RuleResult(Answer.ELIGIBLE)
    return RuleResult(Answer.CANNOT_TELL, (), (f"known_year:{year}",))


def _judge_attestation(reading: RecordReading, condition: Condition, year: int) -> RuleResult:
    what = condition.any_of[0]
    if proof := next(filter(None, map(reading.prove, condition.held)), None):
        return RuleResult(Answer.ELIGIBLE, proof, code="attested.held")
    attestations = [one for one in reading.attestations.get(year, ()) if one.what == what]
    used = tuple(f"attestation {year}: {what} {'so' if one.holds else 'not so'}" for one in attestations)
    remedies = (f"attestation:{what}:{year}",)
    proven = any(one.holds and one.evidence for one in attestations)
    denied = any(not one.holds for one in attestations)
    if proven and denied:
        return RuleResult(Answer.CANNOT_TELL, used, remedies)
    if proven:
        return RuleResult(Answer.ELIGIBLE, used)
    return RuleResult(Answer.NOT_ELIGIBLE if denied else reading.absent(year), used, remedies)


def _in_each_year(rule: YearRule, reading: RecordReading, condition: Condition) -> RuleResult:
    """Apply a rule to every year of the condition's period. A year under discipline fails."""
    years = reading.years_up_to_the_claim(condition.years)
    judged = [_judge_count(rule, reading, condition, year) for year in years]
    answer = all_of([one.answer for one in judged])
    facts = (("years", _join_years(years)), ("accepted", ", ".join(condition.any_of)), *judged[-1].facts)
    used = tuple(sorted([used for one in judged for used in one.used]))
    if answer is Answer.ELIGIBLE:
        return RuleResult(answer, used, (), facts, judged[-1].code)
    facts += (
        ("failing", _where(Answer.NOT_ELIGIBLE, years, judged)),
        ("unknown", _where(Answer.CANNOT_TELL, years, judged)),
    )
    remedies = tuple(code for one in judged for code in one.would_change)
    return RuleResult(answer, used, remedies, facts)


def _judge_count(rule: YearRule, reading: RecordReading, condition: Condition, year: int) -> RuleResult:
    judged = rule(reading, condition, year)
    counts = reading.under_discipline(year)
    if counts is Answer.ELIGIBLE or rule is _no_discipline:
        return judged
    used = judged.used + tuple(period(one) for one in reading.disciplines_over(year))
    remedies = (*_changing_discipline(counts, year), *judged.would_change)
    return RuleResult(all_of((judged.answer, counts)), used, remedies, judged.facts)


def _initiative(reading: RecordReading, condition: Condition) -> RuleResult:
    years = reading.years_up_to_the_claim(condition.years)
    # What is recognised after the year, but before the day of judging, still belongs to it.
    found = [
        one
        for one in reading.usable_initiatives()
        if one.scope in condition.any_of and one.recognised_on.year >= years.start
    ]
    used = tuple(sorted(f"initiative {one.id}: {one.scope} {one.recognised_on}" for one in found))
    facts = (
        ("years", _join_years(years)),
        ("accepted", ", ".join(condition.any_of)),
        ("found", str(len(found))),
        ("count", str(condition.count)),
    )
    if len(found) >= condition.count:
        return RuleResult(Answer.ELIGIBLE, used, (), facts)
    complete = all(year in reading.known_years for year in years)
    answer = Answer.NOT_ELIGIBLE if complete else Answer.CANNOT_TELL
    return RuleResult(answer, used, tuple(f"initiative:{one}" for one in condition.any_of), facts)


def _leads_bloc(reading: RecordReading, condition: Condition) -> RuleResult:
    year, leads = reading.claim.year, reading.claim.leads_bloc
    facts = (("year", str(year)),)
    if leads is None:
        return RuleResult(Answer.CANNOT_TELL, (), (f"scores:{year}",), facts)
    used = (f"scores {year}: {'leads' if leads else 'does not lead'} the bloc",)
    if leads:
        return RuleResult(Answer.ELIGIBLE, used, (), facts)
    return RuleResult(Answer.NOT_ELIGIBLE, used, (f"scores:{year}",), facts)


def _movement_years(reading: RecordReading, condition: Condition) -> RuleResult:
    lasted = reading.claim.movement_years
    facts = (("count", str(condition.count)), ("lasted", "" if lasted is None else str(lasted)))
    if lasted is None:
        return RuleResult(Answer.CANNOT_TELL, (), ("movement_years",), facts)
    used = (f"movement: {lasted} years",)
    if lasted >= condition.count:
        return RuleResult(Answer.ELIGIBLE, used, (), facts)
    return RuleResult(Answer.NOT_ELIGIBLE, used, ("movement_years",), facts)


def _join_years(years: Iterable[int]) -> str:
    return ", ".join([str(year) for year in years])


def _where(answer: Answer, years: range, judged: list[RuleResult]) -> str:
    return _join_years(year for year, one in zip(years, judged, strict=True) if one.answer is answer)


MEASURES: dict[Measure, MeasureRule] = {
    Measure.RATING: partial(_in_each_year, _rating),
    Measure.HONOUR: partial(_in_each_year, _honour),
    Measure.RATING_OR_HONOUR: partial(_in_each_year, _rating_or_honour),
    Measure.INITIATIVE: _initiative,
    Measure.SHARE: partial(_in_each_year, _share),
    Measure.MEMBER_HONOUR: partial(_in_each_year, _member_honour),
    Measure.NO_DISCIPLINE: partial(_in_each_year, _no_discipline),
    Measure.ATTESTED: partial(_in_each_year, _judge_attestation),
    Measure.LEADS_BLOC: _leads_bloc,
    Measure.MOVEMENT_YEARS: _movement_years,
}
"""The rule for each measure. A test checks that every `Measure` has one."""
