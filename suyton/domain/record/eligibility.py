"""Whether a claim holds on the facts recorded: eligible, not eligible, or not to be told yet.

Pure: equal records, claims and rulebooks give equal verdicts, whatever order the facts stand in.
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
"""Kinds whose honours a merit award does not build on where the pack says so."""

AFTER_DISCIPLINE = "achieved_after_discipline"
"""What people confirm of a year that a disciplinary period reached."""
ANOTHER_ACHIEVEMENT = "another_achievement"
"""What people confirm of a year that was counted for the same award before."""


class RuleResult(NamedTuple):
    """What one rule came to. ``code`` replaces the usual code if given."""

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
    """The facts that count for a claim, by year, so that each rule finds its own at once."""

    def __init__(self, record: SubjectRecord, claim: Claim, rulebook: Rulebook) -> None:
        self.rulebook = rulebook
        in_force = [rule.id for rule in rulebook.general]
        self.record = record
        self.claim = claim
        self.on = claim.on or date(claim.year, 12, 31)
        self.known_years = record.known_years
        self.standing = [honour for honour in record.honours if not honour.cancelled]
        builds_on_merit = (
            claim.kind is CommendationKind.MERIT
            and GeneralRuleId.NO_SUDDEN_TOWARD_MERIT in in_force
        )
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
        """So many consecutive years that end with the claimed one."""
        return range(self.claim.year - years + 1, self.claim.year + 1)

    def disciplines_over(self, year: int) -> list[Discipline]:
        """The subject's own disciplinary periods that reach into a year: it does not count."""
        return [one for one in self._periods if in_force_in(one, year)]

    def under_discipline(self, year: int) -> Answer:
        """Judge whether a year counts beside the subject's disciplinary periods. Achievements count
        from the end of one, so where enough of the year is left people say whether any is of then."""
        over = self.disciplines_over(year)
        if not over:
            return Answer.ELIGIBLE
        ends = [one.to for one in over if one.to is not None and one.to.year == year]
        is_rest_long = len(ends) == len(over) and 12 - max(ends).month >= self._months_left
        if not self._months_left or not is_rest_long:
            return Answer.NOT_ELIGIBLE
        return self.affirmed(AFTER_DISCIPLINE, year)

    def _counts_on(self, day: date) -> bool:
        """Whether what is of this day counts beside the disciplinary periods of its year."""
        over = self.disciplines_over(day.year)
        after_all = all(one.to is not None and one.to < day for one in over)
        return not over or (after_all and self._months_left > 0)

    def affirmed(self, what: str, year: int) -> Answer:
        """Judge by what people have confirmed of a year; until they have, nobody can tell."""
        said = {one.holds for one in self.attestations.get(year, ()) if one.what == what}
        if len(said) != 1:
            return Answer.CANNOT_TELL
        return Answer.ELIGIBLE if said == {True} else Answer.NOT_ELIGIBLE

    def prove(self, held: Holding) -> tuple[str, ...]:
        """Name what on record proves a condition; nothing where it is not enough."""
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
        row = _longest_row((one for one in honours if one.award_id == held.award_id), held.apart)
        used = list(map(describe_honour, row)) if len(row) >= held.times else []
        for code in held.besides:
            found = [describe_honour(one) for one in honours if one.award_id == code]
            found += [describe_rating(one) for one in ratings if one.level == code]
            used = [*used, *found] if used and found else []
        return tuple(used)

    def absent(self, year: int) -> Answer:
        """Judge a fact that is missing in ``year``: it is not so, or it may still come."""
        return Answer.NOT_ELIGIBLE if year in self.known_years else Answer.CANNOT_TELL

    def usable_initiatives(self) -> list[Initiative]:
        """Recognised by the day of judging, put forward here, in a year that counts, unspent.

        A claim that names none puts forward all that are on record.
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
        """Whether something belongs to a nomination other than the one that claims."""
        return not nomination_id or nomination_id != self.claim.nomination_id

    def rewards(self) -> list[Honour]:
        """The honours that stand and did not come of the very nomination that claims."""
        return [one for one in self.standing if self.of_another_nomination(one.nomination_id)]

    def _spent_initiatives(self, in_force: list[GeneralRuleId]) -> frozenset[str]:
        if GeneralRuleId.INITIATIVE_ONCE not in in_force:
            return frozenset()
        shared = self.rulebook.shares_initiatives(self.claim.award_id)
        free = {one.nomination_id for one in self.standing if one.award_id in shared}
        kept = {
            one.id
            for one in self.record.initiatives
            if one.used_for
            and self.of_another_nomination(one.used_for)
            and one.used_for not in free.union(shared)
        }
        honoured = {
            initiative
            for honour in self.standing
            if self.of_another_nomination(honour.nomination_id) and honour.award_id not in shared
            for initiative in honour.initiatives
        }
        return frozenset(kept | honoured)


def in_force_in(discipline: Discipline, year: int) -> bool:
    """Whether any day of the year lies in the disciplinary period; one without end lasts on."""
    ended = discipline.to is not None and discipline.to.year < year
    return discipline.since.year <= year and not ended


def all_of(answers: Iterable[Answer]) -> Answer:
    """Kleene's AND: one failure decides; else one doubt; none at all holds."""
    answer = Answer.ELIGIBLE
    for one in answers:
        if one is Answer.NOT_ELIGIBLE:
            return one
        if one is Answer.CANNOT_TELL:
            answer = one
    return answer


def any_of(answers: Iterable[Answer]) -> Answer:
    """Kleene's OR: one that holds decides; else one doubt; none at all fails."""
    answer = Answer.NOT_ELIGIBLE
    for one in answers:
        if one is Answer.ELIGIBLE:
            return one
        if one is Answer.CANNOT_TELL:
            answer = one
    return answer


def describe_honour(honour: Honour) -> str:
    """An honour in words, such as ``honour 2023: grassroots_fighter (merit)``."""
    return f"honour {honour.year}: {honour.award_id} ({honour.kind})"


def describe_rating(rating: Rating) -> str:
    """A rating in words, such as ``rating 2023: excellent``."""
    return f"rating {rating.year}: {rating.level}"


def period(discipline: Discipline) -> str:
    """A disciplinary measure in words, with its days."""
    return f"discipline {discipline.level} {discipline.since}..{discipline.to or ''}"


def _longest_row(honours: Iterable[Honour], apart: int) -> list[Honour]:
    """The most of them that follow one another, each at most so many years after the last one."""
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
"""Codes of findings that no paper can change: the claim itself asks for something else."""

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
    findings += [
        _condition(reading, one)
        for one in award.requirements
        if not one.kinds or claim.kind in one.kinds
    ]
    answer = all_of([finding.answer for finding in findings])
    if not award.grounds:
        return Verdict(answer, tuple(findings))
    by_ground = _grounds(reading, award)
    answers = {
        ground_id: all_of([finding.answer for finding in found])
        for ground_id, found in by_ground.items()
    }
    for found in by_ground.values():
        findings += found
    return Verdict(
        all_of((answer, any_of(answers.values()))), tuple(findings), _best(by_ground, answers)
    )


def _subject(record: SubjectRecord, award: AwardRule) -> Finding:
    fits = record.kind in award.subjects
    facts = (
        ("subject", record.kind.value),
        ("subjects", ", ".join(kind.value for kind in award.subjects)),
    )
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
    """Findings by ground: of the claimed one, or of all that fit the kind and the subject."""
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
    # A ground that asks for nothing on record must still be seen to have been looked at.
    return found or [_finding(ground.id, "ground", _yes(True, ()), ground.citation, ground.id)]


def _years_once(reading: RecordReading, ground: Ground) -> Iterator[Finding]:
    """Ask where a year of the chain was counted for the same award before: people say whether it is
    rewarded for something else now."""
    claim, rule = reading.claim, reading.rulebook.general_rule(GeneralRuleId.YEARS_ONCE)
    if rule is None or claim.award_id not in rule.awards:
        return
    years = reading.years_up_to_the_claim(max([one.years for one in ground.conditions], default=1))
    before = [
        one
        for one in reading.rewards()
        if one.award_id == claim.award_id
        and one.kind is CommendationKind.MERIT
        and one.year in years[:-1]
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
    """The ground that holds, or the one that fails least; among equals the first in the pack."""

    def distance(ground_id: str) -> tuple[int, int]:
        missed = sum(one.answer is not Answer.ELIGIBLE for one in by_ground[ground_id])
        return _RANK[answers[ground_id]], missed

    return min(by_ground, key=distance)


def _yes(holds: bool, facts: tuple[tuple[str, str], ...]) -> RuleResult:
    return RuleResult(Answer.ELIGIBLE if holds else Answer.NOT_ELIGIBLE, facts=facts)


def _finding(
    rule_id: str, code: str, judged: RuleResult, citation: Citation, ground_id: str = ""
) -> Finding:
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


def change_named(wanted: str) -> tuple[str, dict[str, str]]:
    """Split the code of what would change an answer into the parts that its wording needs.

    ``honour:title:2023`` becomes ``("honour", {"what": "title", "year": "2023"})``.
    """
    head, *parts = wanted.split(":")
    facts = {"year" if part.isdigit() else "what": part for part in parts}
    return head, facts


def _hold(reading: RecordReading) -> RuleResult:
    """Judge open holds: nothing is awarded or proposed while something is being looked into."""
    day = reading.on
    # On the day a hold is closed it no longer stands in the way.
    open_holds = sorted(
        (one.since, one.cause)
        for one in reading.record.holds
        if one.since <= day and (one.to is None or day < one.to)
    )
    causes = tuple(dict.fromkeys(cause for _, cause in open_holds))
    facts = (("day", day.isoformat()), ("causes", ", ".join(causes)))
    if not open_holds:
        return RuleResult(Answer.ELIGIBLE, facts=facts)
    used = tuple(f"hold {cause} since {since}" for since, cause in open_holds)
    wanted = tuple(f"hold_closed:{cause}" for cause in causes)
    return RuleResult(Answer.NOT_ELIGIBLE, used, wanted, facts)


def _discipline_period(reading: RecordReading) -> RuleResult:
    """Achievements of a year count only outside disciplinary periods."""
    year = reading.claim.year
    answer = reading.under_discipline(year)
    facts = (("year", str(year)),)
    used = tuple(sorted(period(one) for one in reading.disciplines_over(year)))
    return RuleResult(answer, used, _changing_discipline(answer, year), facts)


def _changing_discipline(answer: Answer, year: int) -> tuple[str, ...]:
    """What would let a year count beside a disciplinary period."""
    if answer is Answer.CANNOT_TELL:
        return (f"attestation:{AFTER_DISCIPLINE}:{year}",)
    return (f"discipline:{year}",) if answer is Answer.NOT_ELIGIBLE else ()


def _one_reward(reading: RecordReading) -> RuleResult:
    """One achievement is rewarded once, in one form."""
    claim = reading.claim
    if not claim.achievement_id:
        return RuleResult(Answer.ELIGIBLE, code="one_reward.unnamed")
    named = [one for one in reading.rewards() if one.achievement_id]
    facts = ("achievement", claim.achievement_name or claim.achievement_id)
    if found := [one for one in named if one.achievement_id == claim.achievement_id]:
        return _judge_reward(found, facts, "achievement")
    # One deed may have been given two names; whoever appraises can tell.
    of_year = {
        one.achievement_name or one.achievement_id for one in named if one.year == claim.year
    }
    others = ("others", "; ".join(sorted(of_year)))
    code = "one_reward.others" if of_year else ""
    return RuleResult(Answer.ELIGIBLE, facts=(facts, others), code=code)


def _one_reward_a_year(reading: RecordReading) -> RuleResult:
    """The merit of a year is one achievement, rewarded by one of the awards that the pack names."""
    claim, rewards_year = reading.claim, reading.rulebook.rewards_year
    found = [
        one
        for one in reading.rewards()
        if one.year == claim.year and rewards_year(one.award_id, one.kind)
    ]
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
    """Says which honours were not counted; the chains that miss them say the rest."""
    left_out = tuple(sorted(describe_honour(one) for one in reading.left_out))
    if not left_out:
        return RuleResult(Answer.ELIGIBLE)
    facts = (("awards", ", ".join(sorted({one.award_id for one in reading.left_out}))),)
    return RuleResult(Answer.ELIGIBLE, left_out, (), facts, "no_sudden_toward_merit.left_out")


def _initiative_once(reading: RecordReading) -> RuleResult:
    """Says which initiatives were not counted; the conditions that miss them say the rest."""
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
    # The official rating is one a year: once given, another one is not to be waited for.
    answer = Answer.NOT_ELIGIBLE if rated else reading.absent(year)
    return RuleResult(answer, used, (f"rating:{year}",))


def _honour(reading: RecordReading, condition: Condition, year: int) -> RuleResult:
    held = [one for one in reading.honours.get(year, ()) if one.award_id in condition.any_of]
    if held:
        return RuleResult(Answer.ELIGIBLE, tuple(describe_honour(one) for one in held))
    wanted = tuple(f"honour:{code}:{year}" for code in condition.any_of if code not in LEVELS)
    return RuleResult(reading.absent(year), (), wanted)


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
    """Whether a share is large enough, in whole numbers; without a least any share is."""
    return least is None or (
        value.numerator * least.denominator >= least.numerator * value.denominator
    )


def _member_honour(reading: RecordReading, condition: Condition, year: int) -> RuleResult:
    counts: dict[str, int] = {}
    for one in reading.member_honours.get(year, ()):
        if one.award_id in condition.any_of:
            counts[one.award_id] = max(one.count, counts.get(one.award_id, 0))
    used = tuple(f"member_honours {year}: {award} {count}" for award, count in counts.items())
    facts = (("count", str(condition.count)),)
    if max(counts.values(), default=0) >= condition.count:
        return RuleResult(Answer.ELIGIBLE, used, (), facts)
    # One member may hold several awards, so the sum says only what is possible.
    possible = sum(counts.values()) >= condition.count
    wanted = tuple(f"member_honours:{award}:{year}" for award in condition.any_of)
    answer = Answer.CANNOT_TELL if possible else reading.absent(year)
    return RuleResult(answer, used, wanted, facts)


def _no_discipline(reading: RecordReading, condition: Condition, year: int) -> RuleResult:
    given = [
        one
        for one in reading.record.disciplines
        if one.since.year == year and one.level in condition.any_of
    ]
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
    said = [one for one in reading.attestations.get(year, ()) if one.what == what]
    used = tuple(f"attestation {year}: {what} {'so' if one.holds else 'not so'}" for one in said)
    wanted = (f"attestation:{what}:{year}",)
    proven = any(one.holds and one.evidence for one in said)
    denied = any(not one.holds for one in said)
    if proven and denied:
        return RuleResult(Answer.CANNOT_TELL, used, wanted)
    if proven:
        return RuleResult(Answer.ELIGIBLE, used)
    return RuleResult(Answer.NOT_ELIGIBLE if denied else reading.absent(year), used, wanted)


def _in_each_year(rule: YearRule, reading: RecordReading, condition: Condition) -> RuleResult:
    """The rule in every year of the chain; a year under discipline counts for nothing."""
    years = reading.years_up_to_the_claim(condition.years)
    judged = [_judge_count(rule, reading, condition, year) for year in years]
    answer = all_of([one.answer for one in judged])
    facts = (
        ("years", _join_years(years)),
        ("accepted", ", ".join(condition.any_of)),
        *judged[-1].facts,
    )
    used = tuple(sorted([used for one in judged for used in one.used]))
    if answer is Answer.ELIGIBLE:
        return RuleResult(answer, used, (), facts, judged[-1].code)
    facts += (
        ("failing", _where(Answer.NOT_ELIGIBLE, years, judged)),
        ("unknown", _where(Answer.CANNOT_TELL, years, judged)),
    )
    wanted = tuple(said for one in judged for said in one.would_change)
    return RuleResult(answer, used, wanted, facts)


def _judge_count(
    rule: YearRule, reading: RecordReading, condition: Condition, year: int
) -> RuleResult:
    judged = rule(reading, condition, year)
    counts = reading.under_discipline(year)
    if counts is Answer.ELIGIBLE or rule is _no_discipline:
        return judged
    used = judged.used + tuple(period(one) for one in reading.disciplines_over(year))
    wanted = (*_changing_discipline(counts, year), *judged.would_change)
    return RuleResult(all_of((judged.answer, counts)), used, wanted, judged.facts)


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
    return _join_years(
        year for year, one in zip(years, judged, strict=True) if one.answer is answer
    )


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
"""Every measure has its rule; a test holds the table against the enumeration."""
