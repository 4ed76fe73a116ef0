"""The eligibility rules: judge a claim on the record as eligible, not eligible or undetermined.

Pure: equal records, claims and rulebooks give equal verdicts, whatever the order of the facts.
"""

from collections.abc import Callable, Iterable, Iterator
from datetime import date
from functools import partial
from itertools import groupby
from typing import NamedTuple, Protocol, TypeVar

from suyton.domain.names import canonicalize_name
from suyton.domain.record.award_names import recognise_imported_awards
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

KINDS_NOT_TOWARD_MERIT = (CommendationKind.SUDDEN, CommendationKind.MOVEMENT)
"""Kinds of honour that do not count toward a merit award, if the rule pack says so."""

AFTER_DISCIPLINE = "achieved_after_discipline"
"""The attestation needed for a year that a disciplinary period partly covers."""
ANOTHER_ACHIEVEMENT = "another_achievement"
"""The attestation needed for a year that already counted toward the same award."""
NEVER_DISCIPLINED = "never_disciplined"
"""The attestation needed for a whole life, since a record may begin late."""


class RuleResult(NamedTuple):
    """The result of one rule. ``code``, if given, replaces the default finding code."""

    answer: Answer
    used: tuple[str, ...] = ()
    would_change: tuple[str, ...] = ()
    facts: tuple[tuple[str, str], ...] = ()
    code: str = ""


class _HasYear(Protocol):
    @property
    def year(self) -> int: ...


F = TypeVar("F", bound=_HasYear)


class ClaimFacts:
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
        excluded_kinds = KINDS_NOT_TOWARD_MERIT if builds_on_merit else ()
        self.left_out = [one for one in self.standing if one.kind in excluded_kinds]
        self.ratings = _group_by_year(record.ratings)
        self.honours = _group_by_year(one for one in self.standing if one.kind not in excluded_kinds)
        self.attestations = _group_by_year(record.attestations)
        self.shares = _group_by_year(record.shares)
        self.member_honours = _group_by_year(record.member_honours)
        self.spent = self._find_used_initiative_ids(in_force)
        discipline = rulebook.general_rule(GeneralRuleId.DISCIPLINE_PERIOD)
        self._months_left = discipline.months_left if discipline else 0
        self._periods = (
            [one for one in record.disciplines if not one.of_member]
            if GeneralRuleId.DISCIPLINE_PERIOD in in_force
            else []
        )

    def list_years_up_to_award_year(self, count: int) -> range:
        return range(self.claim.year - count + 1, self.claim.year + 1)

    def list_disciplines_in_year(self, year: int) -> list[Discipline]:
        """List the subject's own disciplinary periods that overlap a year."""
        return [one for one in self._periods if is_discipline_in_year(one, year)]

    def judge_year_under_discipline(self, year: int) -> Answer:
        """Judge whether a year counts despite the subject's disciplinary periods.

        Achievements count again after a period ends. If enough of the year is left, an attestation decides whether an
        achievement dates from after the end.
        """
        disciplines = self.list_disciplines_in_year(year)
        if not disciplines:
            return Answer.ELIGIBLE
        ends = [one.to for one in disciplines if one.to is not None and one.to.year == year]
        is_rest_long = len(ends) == len(disciplines) and 12 - max(ends).month >= self._months_left
        if not self._months_left or not is_rest_long:
            return Answer.NOT_ELIGIBLE
        return self.judge_by_attestations(AFTER_DISCIPLINE, year)

    def _is_clear_of_discipline(self, day: date) -> bool:
        """Return whether an achievement of this day counts despite that year's discipline."""
        disciplines = self.list_disciplines_in_year(day.year)
        after_all = all(one.to is not None and one.to < day for one in disciplines)
        return not disciplines or (after_all and self._months_left > 0)

    def judge_by_attestations(self, attested_fact: str, year: int) -> Answer:
        """Judge by a year's attestations: CANNOT_TELL if there are none or they conflict."""
        answers = {one.holds for one in self.attestations.get(year, ()) if one.what == attested_fact}
        if len(answers) != 1:
            return Answer.CANNOT_TELL
        return Answer.ELIGIBLE if answers == {True} else Answer.NOT_ELIGIBLE

    def list_proof_of_past_awards(self, requirement: Holding) -> tuple[str, ...]:
        """List the recorded honours and ratings that prove a condition; empty if too few."""
        last = self.claim.year - requirement.before
        first = self.claim.year - requirement.within + 1 if requirement.within else 0
        years = sorted(year for year in {*self.honours, *self.ratings} if first <= year <= last)
        honours = {
            # An award that was entered by hand as well counts once.
            (one.award_id, year, one.kind, one.achievement_id): one
            for year in years
            for one in self.honours.get(year, ())
            if self.is_other_nomination(one.nomination_id)
        }.values()
        ratings = [one for year in years for one in self.ratings.get(year, ())]
        run = _find_longest_honour_streak(
            (one for one in honours if one.award_id == requirement.award_id), requirement.apart
        )
        used = list(map(describe_honour, run)) if len(run) >= requirement.times else []
        for code in requirement.besides:
            found = [describe_honour(one) for one in honours if one.award_id == code]
            found += [describe_rating(one) for one in ratings if one.level == code]
            used = [*used, *found] if used and found else []
        return tuple(used)

    def judge_missing_fact(self, year: int) -> Answer:
        """Return NOT_ELIGIBLE if the year's record is complete, else CANNOT_TELL."""
        return Answer.NOT_ELIGIBLE if year in self.known_years else Answer.CANNOT_TELL

    def list_usable_initiatives(self) -> list[Initiative]:
        """List claimed initiatives (all, if none is named) that are recognised, unused and clear of discipline."""
        named = self.claim.initiatives
        return [
            one
            for one in self.record.initiatives
            if (not named or one.id in named)
            and one.id not in self.spent
            and one.recognised_on <= self.on
            and self._is_clear_of_discipline(one.recognised_on)
        ]

    def is_other_nomination(self, nomination_id: str) -> bool:
        """Return whether a nomination id is empty or differs from the claim's."""
        return not nomination_id or nomination_id != self.claim.nomination_id

    def list_other_valid_honours(self) -> list[Honour]:
        """List the uncancelled honours, except those from the claiming nomination itself."""
        return [one for one in self.standing if self.is_other_nomination(one.nomination_id)]

    def _find_used_initiative_ids(self, in_force: list[GeneralRuleId]) -> frozenset[str]:
        if GeneralRuleId.INITIATIVE_ONCE not in in_force:
            return frozenset()
        shared = self.rulebook.shares_initiatives(self.claim.award_id)
        free = {one.nomination_id for one in self.standing if one.award_id in shared}
        reserved = {
            one.id
            for one in self.record.initiatives
            if one.used_for and self.is_other_nomination(one.used_for) and one.used_for not in free.union(shared)
        }
        honoured = {
            initiative
            for honour in self.standing
            if self.is_other_nomination(honour.nomination_id) and honour.award_id not in shared
            for initiative in honour.initiatives
        }
        # Two units of one person may each have recorded an initiative, under ids of their own.
        names = {one.id: canonicalize_name(one.name) for one in self.record.initiatives}
        spent_names = {names[id_] for id_ in (reserved | honoured) & names.keys()}
        return frozenset(honoured.union(id_ for id_, name in names.items() if name in spent_names))


def is_discipline_in_year(discipline: Discipline, year: int) -> bool:
    ended = discipline.to is not None and discipline.to.year < year
    return discipline.since.year <= year and not ended


def combine_answers_with_and(answers: Iterable[Answer]) -> Answer:
    """Combine answers with Kleene's three-valued AND; return ELIGIBLE if there are none."""
    answer = Answer.ELIGIBLE
    for one in answers:
        if one is Answer.NOT_ELIGIBLE:
            return one
        if one is Answer.CANNOT_TELL:
            answer = one
    return answer


def combine_answers_with_or(answers: Iterable[Answer]) -> Answer:
    """Combine answers with Kleene's three-valued OR; return NOT_ELIGIBLE if there are none."""
    answer = Answer.NOT_ELIGIBLE
    for one in answers:
        if one is Answer.ELIGIBLE:
            return one
        if one is Answer.CANNOT_TELL:
            answer = one
    return answer


def describe_honour(honour: Honour) -> str:
    """Format an honour as ``honour 2023: grassroots_fighter (merit)``."""
    return f"honour {honour.year}: {honour.award_id} ({honour.kind}){_describe_import(honour)}"


def describe_rating(rating: Rating) -> str:
    """Format a rating as ``rating 2023: excellent``."""
    return f"rating {rating.year}: {rating.level}{_describe_import(rating)}"


_IMPORT_MARK = " [imported #"


def mark_each_import_once(used: Iterable[str]) -> list[str]:
    """Keep the import's mark only on the last of consecutive facts from one list, where many are shown in a line."""
    shortened = []
    for _, group in groupby(used, lambda fact: fact.partition(_IMPORT_MARK)[2]):
        *others, last = group
        shortened += [*(fact.partition(_IMPORT_MARK)[0] for fact in others), last]
    return shortened


def _describe_import(fact: Honour | Rating | Initiative) -> str:
    return f"{_IMPORT_MARK}{fact.imported_from[:8]}]" if fact.imported_from else ""


def describe_discipline(discipline: Discipline) -> str:
    return f"discipline {discipline.level} {discipline.since}..{discipline.to or ''}"


def _find_longest_honour_streak(honours: Iterable[Honour], max_gap_years: int) -> list[Honour]:
    """Find the longest series of honours at most ``max_gap_years`` apart; 0 allows any gap."""
    streaks: list[list[Honour]] = [[]]
    for one in honours:
        if streaks[-1] and max_gap_years and one.year - streaks[-1][-1].year > max_gap_years:
            streaks.append([])
        streaks[-1].append(one)
    return max(streaks, key=len)


def _group_by_year(facts: Iterable[F]) -> dict[int, list[F]]:
    found: dict[int, list[F]] = {}
    for fact in facts:
        found.setdefault(fact.year, []).append(fact)
    return found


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

_ANSWER_RANKS = {Answer.ELIGIBLE: 0, Answer.CANNOT_TELL: 1, Answer.NOT_ELIGIBLE: 2}


def judge_eligibility(record: SubjectRecord, claim: Claim, rulebook: Rulebook) -> Verdict:
    """Judge a claim by every rule that bears on it.

    The subject, the general rules and the award's requirements must all hold, and so must the
    claimed ground, or any ground that fits where none is claimed. A fact that is missing leaves
    the answer open unless its year is known to be complete.

    Raises:
        AwardUnknown: the rulebook has no such award.
    """
    award = rulebook.award(claim.award_id)
    record = recognise_imported_awards(record, rulebook.awards)
    claim_facts = ClaimFacts(record, claim, rulebook)
    findings = [_judge_subject_kind(record, award), *_judge_general_rules(claim_facts)]
    findings += [
        _judge_condition(claim_facts, one) for one in award.requirements if not one.kinds or claim.kind in one.kinds
    ]
    answer = combine_answers_with_and([finding.answer for finding in findings])
    if not award.grounds:
        return Verdict(answer, tuple(findings))
    by_ground = _judge_award_grounds(claim_facts, award)
    answers = {
        ground_id: combine_answers_with_and([finding.answer for finding in found])
        for ground_id, found in by_ground.items()
    }
    for found in by_ground.values():
        findings += found
    return Verdict(
        combine_answers_with_and((answer, combine_answers_with_or(answers.values()))),
        tuple(findings),
        _choose_closest_ground(by_ground, answers),
    )


def _judge_subject_kind(record: SubjectRecord, award: AwardRule) -> Finding:
    fits = record.kind in award.subjects
    facts = (("subject", record.kind.value), ("subjects", ", ".join(kind.value for kind in award.subjects)))
    return _build_finding("subject", "subject", _build_boolean_result(fits, facts), award.citation)


def _judge_general_rules(claim_facts: ClaimFacts) -> Iterator[Finding]:
    citations = {rule.id: rule.citation for rule in claim_facts.rulebook.general}
    for rule_id, judge_rule in GENERAL_RULE_JUDGES.items():
        if rule_id in citations:
            name = str(rule_id)
            yield _build_finding(name, name, judge_rule(claim_facts), citations[rule_id])


def _judge_condition(claim_facts: ClaimFacts, condition: Condition, ground_id: str = "") -> Finding:
    judged = MEASURE_JUDGES[condition.measure](claim_facts, condition)
    if judged.answer is not Answer.ELIGIBLE and condition.evidence:
        papers = tuple(f"paper:{kind}" for kind in condition.evidence)
        judged = judged._replace(would_change=judged.would_change + papers)
    return _build_finding(condition.id, condition.measure, judged, condition.citation, ground_id)


def _judge_award_grounds(claim_facts: ClaimFacts, award: AwardRule) -> dict[str, list[Finding]]:
    """Return findings by ground: the claimed one, or all that fit the kind and subject."""
    claim, record = claim_facts.claim, claim_facts.record
    if claim.ground_id:
        claimed = [ground for ground in award.grounds if ground.id == claim.ground_id]
        if not claimed:
            return {"": [_build_no_ground_finding("ground_unknown", award, ("ground", claim.ground_id))]}
        return {claim.ground_id: _judge_ground(claim_facts, claimed[0])}
    fitting = {
        ground.id: _judge_ground(claim_facts, ground)
        for ground in award.grounds
        if claim.kind in ground.kinds and record.kind in ground.subjects
    }
    return fitting or {"": [_build_no_ground_finding("ground_none", award, ("subject", record.kind.value))]}


def _judge_ground(claim_facts: ClaimFacts, ground: Ground) -> list[Finding]:
    kind, subject = claim_facts.claim.kind, claim_facts.record.kind
    found = []
    if kind not in ground.kinds:
        kinds = ("kinds", ", ".join(one.value for one in ground.kinds))
        judged = _build_boolean_result(False, (("kind", kind.value), kinds))
        found.append(_build_finding(ground.id, "ground_kind", judged, ground.citation, ground.id))
    if subject not in ground.subjects:
        subjects = ("subjects", ", ".join(one.value for one in ground.subjects))
        judged = _build_boolean_result(False, (("subject", subject.value), subjects))
        found.append(_build_finding(ground.id, "ground_subject", judged, ground.citation, ground.id))
    found += [_judge_condition(claim_facts, one, ground.id) for one in ground.conditions]
    found += _judge_reused_years(claim_facts, ground)
    # A ground without conditions still gets a finding, to show that it was checked.
    return found or [_build_finding(ground.id, "ground", _build_boolean_result(True, ()), ground.citation, ground.id)]


def _judge_reused_years(claim_facts: ClaimFacts, ground: Ground) -> Iterator[Finding]:
    """Require an attestation if an earlier year of the period counted toward the same award."""
    claim, rule = claim_facts.claim, claim_facts.rulebook.general_rule(GeneralRuleId.YEARS_ONCE)
    if rule is None or claim.award_id not in rule.awards:
        return
    years = claim_facts.list_years_up_to_award_year(max([one.years for one in ground.conditions], default=1))
    before = [
        one
        for one in claim_facts.list_other_valid_honours()
        if one.award_id == claim.award_id and one.kind is CommendationKind.MERIT and one.year in years[:-1]
    ]
    if before:
        judged = RuleResult(
            claim_facts.judge_by_attestations(ANOTHER_ACHIEVEMENT, claim.year),
            tuple(sorted(map(describe_honour, before))),
            (f"attestation:{ANOTHER_ACHIEVEMENT}:{claim.year}",),
            (("years", _join_years(sorted({one.year for one in before}))),),
        )
        yield _build_finding(rule.id, rule.id, judged, rule.citation, ground.id)


def _build_no_ground_finding(code: str, award: AwardRule, fact: tuple[str, str]) -> Finding:
    return _build_finding("ground", code, _build_boolean_result(False, (fact,)), award.citation)


def _choose_closest_ground(by_ground: dict[str, list[Finding]], answers: dict[str, Answer]) -> str:
    """Return the ground that holds or comes closest; among equals, the first in the rule pack."""

    def rank_ground_by_failures(ground_id: str) -> tuple[int, int]:
        missed = sum(one.answer is not Answer.ELIGIBLE for one in by_ground[ground_id])
        return _ANSWER_RANKS[answers[ground_id]], missed

    return min(by_ground, key=rank_ground_by_failures)


def _build_boolean_result(is_met: bool, facts: tuple[tuple[str, str], ...]) -> RuleResult:
    return RuleResult(Answer.ELIGIBLE if is_met else Answer.NOT_ELIGIBLE, facts=facts)


def _build_finding(rule_id: str, code: str, result: RuleResult, citation: Citation, ground_id: str = "") -> Finding:
    return Finding(
        rule_id=rule_id,
        answer=result.answer,
        source=citation.source,
        confirmed=citation.confirmed,
        code=result.code or f"{code}.{result.answer}",
        facts=result.facts,
        used=result.used,
        would_change=result.would_change,
        ground_id=ground_id,
    )


def parse_needed_fact_code(code: str) -> tuple[str, dict[str, str]]:
    """Split ``honour:title:2023`` into its message key ``honour`` and the facts ``what`` and ``year``."""
    head, *parts = code.split(":")
    facts = {"year" if part.isdigit() else "what": part for part in parts}
    return head, facts


def _judge_open_holds(claim_facts: ClaimFacts) -> RuleResult:
    """Judge open holds: nothing is proposed or awarded during an investigation."""
    day = claim_facts.on
    # On the day a hold is closed it no longer stands in the way.
    open_holds = sorted(
        (one.since, one.cause)
        for one in claim_facts.record.holds
        if one.since <= day and (one.to is None or day < one.to)
    )
    causes = tuple(dict.fromkeys(cause for _, cause in open_holds))
    facts = (("day", day.isoformat()), ("causes", ", ".join(causes)))
    if not open_holds:
        return RuleResult(Answer.ELIGIBLE, facts=facts)
    used = tuple(f"hold {cause} since {since}" for since, cause in open_holds)
    remedies = tuple(f"hold_closed:{cause}" for cause in causes)
    return RuleResult(Answer.NOT_ELIGIBLE, used, remedies, facts)


def _judge_discipline_period(claim_facts: ClaimFacts) -> RuleResult:
    year = claim_facts.claim.year
    answer = claim_facts.judge_year_under_discipline(year)
    facts = (("year", str(year)),)
    used = tuple(sorted(describe_discipline(one) for one in claim_facts.list_disciplines_in_year(year)))
    return RuleResult(answer, used, _list_discipline_remedies(answer, year), facts)


def _list_discipline_remedies(answer: Answer, year: int) -> tuple[str, ...]:
    """Return the ``would_change`` codes for a year affected by discipline."""
    if answer is Answer.CANNOT_TELL:
        return (f"attestation:{AFTER_DISCIPLINE}:{year}",)
    return (f"discipline:{year}",) if answer is Answer.NOT_ELIGIBLE else ()


def _judge_achievement_rewarded_once(claim_facts: ClaimFacts) -> RuleResult:
    claim = claim_facts.claim
    if not claim.achievement_id:
        return RuleResult(Answer.ELIGIBLE, code="one_reward.unnamed")
    named = [one for one in claim_facts.list_other_valid_honours() if one.achievement_id]
    facts = ("achievement", claim.achievement_name or claim.achievement_id)
    if found := [one for one in named if one.achievement_id == claim.achievement_id]:
        return _reject_as_already_rewarded(found, facts, "achievement")
    if claim.is_namesake_rewarded:
        return RuleResult(Answer.CANNOT_TELL, facts=(facts,), code="one_reward.namesake")
    # The same achievement may have two names; list the others for the appraiser to check.
    of_year = {one.achievement_name or one.achievement_id for one in named if one.year == claim.year}
    others = ("others", "; ".join(sorted(of_year)))
    code = "one_reward.others" if of_year else ""
    return RuleResult(Answer.ELIGIBLE, facts=(facts, others), code=code)


def _judge_one_award_per_year(claim_facts: ClaimFacts) -> RuleResult:
    """Judge the rule that a year's merit earns only one of the awards that the rule pack lists."""
    claim, rewards_year = claim_facts.claim, claim_facts.rulebook.rewards_year
    found = [
        one
        for one in claim_facts.list_other_valid_honours()
        if one.year == claim.year and rewards_year(one.award_id, one.kind)
    ]
    facts = ("year", str(claim.year))
    if found and rewards_year(claim.award_id, claim.kind):
        return _reject_as_already_rewarded(found, facts)
    other_award_ids = {
        one.award_id
        for one in claim_facts.list_other_valid_honours()
        if one.year == claim.year and one.kind is claim.kind is CommendationKind.MERIT
    }
    others = ("awards", ", ".join(sorted(other_award_ids)))
    code = "one_reward_a_year.others" if other_award_ids else ""
    return RuleResult(Answer.ELIGIBLE, facts=(facts, others), code=code)


def _reject_as_already_rewarded(rewards: list[Honour], rewarded_fact: tuple[str, str], *remedies: str) -> RuleResult:
    awards = sorted({one.award_id for one in rewards})
    cancelling = sorted({f"cancellation:{one.award_id}:{one.year}" for one in rewards})
    used = tuple(sorted(describe_honour(one) for one in rewards))
    facts = (rewarded_fact, ("awards", ", ".join(awards)))
    return RuleResult(Answer.NOT_ELIGIBLE, used, (*remedies, *cancelling), facts)


def _report_excluded_honours(claim_facts: ClaimFacts) -> RuleResult:
    """Report the honours left out of a merit claim, without failing it: only conditions that need them fail."""
    left_out = tuple(sorted(describe_honour(one) for one in claim_facts.left_out))
    if not left_out:
        return RuleResult(Answer.ELIGIBLE)
    facts = (("awards", ", ".join(sorted({one.award_id for one in claim_facts.left_out}))),)
    return RuleResult(Answer.ELIGIBLE, left_out, (), facts, "no_sudden_toward_merit.left_out")


def _report_used_initiatives(claim_facts: ClaimFacts) -> RuleResult:
    """Report the initiatives already used, without failing the claim: only conditions that need them fail."""
    named = claim_facts.claim.initiatives
    put_forward = {one.id for one in claim_facts.record.initiatives if not named or one.id in named}
    spent = sorted(put_forward & claim_facts.spent)
    if not spent:
        return RuleResult(Answer.ELIGIBLE)
    used = tuple(f"initiative {one}: used before" for one in spent)
    facts = (("initiatives", ", ".join(spent)),)
    return RuleResult(Answer.ELIGIBLE, used, (), facts, "initiative_once.left_out")


GENERAL_RULE_JUDGES: dict[GeneralRuleId, Callable[[ClaimFacts], RuleResult]] = {
    GeneralRuleId.HOLD: _judge_open_holds,
    GeneralRuleId.DISCIPLINE_PERIOD: _judge_discipline_period,
    GeneralRuleId.ONE_REWARD: _judge_achievement_rewarded_once,
    GeneralRuleId.ONE_REWARD_A_YEAR: _judge_one_award_per_year,
    GeneralRuleId.NO_SUDDEN_TOWARD_MERIT: _report_excluded_honours,
    GeneralRuleId.INITIATIVE_ONCE: _report_used_initiatives,
}
"""The general rules that hold whatever the ground, in the order in which findings are given."""

YearRule = Callable[[ClaimFacts, Condition, int], RuleResult]
MeasureRule = Callable[[ClaimFacts, Condition], RuleResult]

RATING_LEVELS = frozenset(level.value for level in RatingLevel)


def _judge_rating_condition(claim_facts: ClaimFacts, condition: Condition, year: int) -> RuleResult:
    rated = claim_facts.ratings.get(year, [])
    used = tuple(map(describe_rating, rated))
    accepted = {rating.level in condition.any_of for rating in rated}
    if accepted == {True}:
        return RuleResult(Answer.ELIGIBLE, used)
    if True in accepted:  # two ratings contradict each other until one is struck
        return RuleResult(Answer.CANNOT_TELL, used, (f"rating:{year}",))
    # There is one official rating a year, so a rating once given is final.
    answer = Answer.NOT_ELIGIBLE if rated else claim_facts.judge_missing_fact(year)
    return RuleResult(answer, used, (f"rating:{year}",))


def _judge_honour_condition(claim_facts: ClaimFacts, condition: Condition, year: int) -> RuleResult:
    held = [one for one in claim_facts.honours.get(year, ()) if one.award_id in condition.any_of]
    if held:
        return RuleResult(Answer.ELIGIBLE, tuple(describe_honour(one) for one in held))
    remedies = tuple(f"honour:{code}:{year}" for code in condition.any_of if code not in RATING_LEVELS)
    return RuleResult(claim_facts.judge_missing_fact(year), (), remedies)


def _judge_rating_or_honour(claim_facts: ClaimFacts, condition: Condition, year: int) -> RuleResult:
    rating, honour = (
        _judge_rating_condition(claim_facts, condition, year),
        _judge_honour_condition(claim_facts, condition, year),
    )
    answer = combine_answers_with_or((rating.answer, honour.answer))
    used = rating.used + honour.used
    facts = (
        ("levels", ", ".join([code for code in condition.any_of if code in RATING_LEVELS])),
        ("awards", ", ".join([code for code in condition.any_of if code not in RATING_LEVELS])),
    )
    if answer is Answer.ELIGIBLE:
        return RuleResult(answer, used, (), facts)
    return RuleResult(answer, used, rating.would_change + honour.would_change, facts)


def _judge_minimum_ratio_condition(claim_facts: ClaimFacts, condition: Condition, year: int) -> RuleResult:
    name = condition.any_of[0]
    counted = [one.value for one in claim_facts.shares.get(year, ()) if one.what == name]
    used = tuple(f"share {year}: {name} {value}" for value in counted)
    facts = (("at_least", str(condition.at_least or "")),)
    if any(_is_ratio_at_least(value, condition.at_least) for value in counted):
        return RuleResult(Answer.ELIGIBLE, used, (), facts)
    answer = Answer.NOT_ELIGIBLE if counted else claim_facts.judge_missing_fact(year)
    return RuleResult(answer, used, (f"share:{name}:{year}",), facts)


def _is_ratio_at_least(value: Ratio, minimum: Ratio | None) -> bool:
    return minimum is None or (value.numerator * minimum.denominator >= minimum.numerator * value.denominator)


def _judge_member_honours(claim_facts: ClaimFacts, condition: Condition, year: int) -> RuleResult:
    counts: dict[str, int] = {}
    for one in claim_facts.member_honours.get(year, ()):
        if one.award_id in condition.any_of:
            counts[one.award_id] = max(one.count, counts.get(one.award_id, 0))
    used = tuple(f"member_honours {year}: {award} {count}" for award, count in counts.items())
    facts = (("count", str(condition.count)),)
    if max(counts.values(), default=0) >= condition.count:
        return RuleResult(Answer.ELIGIBLE, used, (), facts)
    # One member may hold several awards, so the total is only an upper bound.
    possible = sum(counts.values()) >= condition.count
    remedies = tuple(f"member_honours:{award}:{year}" for award in condition.any_of)
    answer = Answer.CANNOT_TELL if possible else claim_facts.judge_missing_fact(year)
    return RuleResult(answer, used, remedies, facts)


def _judge_no_discipline(claim_facts: ClaimFacts, condition: Condition, year: int) -> RuleResult:
    disciplines = [
        one for one in claim_facts.record.disciplines if one.since.year == year and one.level in condition.any_of
    ]
    if disciplines:
        used = tuple(describe_discipline(one) for one in disciplines)
        return RuleResult(Answer.NOT_ELIGIBLE, used, (f"discipline:{year}",))
    if year in claim_facts.known_years:
        return RuleResult(Answer.ELIGIBLE)
    return RuleResult(Answer.CANNOT_TELL, (), (f"known_year:{year}",))


def _judge_attestation(claim_facts: ClaimFacts, condition: Condition, year: int) -> RuleResult:
    attested_fact = condition.any_of[0]
    if proof := next(filter(None, map(claim_facts.list_proof_of_past_awards, condition.held)), None):
        return RuleResult(Answer.ELIGIBLE, proof, code="attested.held")
    # A former name may ask for more than today's, so its denial says nothing.
    of_year = claim_facts.attestations.get(year, ())
    attestations = [
        one for one in of_year if one.what == attested_fact or (one.what in condition.formerly and one.holds)
    ]
    used = tuple(f"attestation {year}: {one.what} {'so' if one.holds else 'not so'}" for one in attestations)
    remedies = (f"attestation:{attested_fact}:{year}",)
    proven = any(one.holds and one.evidence for one in attestations)
    denied = any(not one.holds for one in attestations)
    if proven and denied:
        return RuleResult(Answer.CANNOT_TELL, used, remedies)
    if proven:
        return RuleResult(Answer.ELIGIBLE, used)
    return RuleResult(Answer.NOT_ELIGIBLE if denied else claim_facts.judge_missing_fact(year), used, remedies)


def _judge_each_year(rule: YearRule, claim_facts: ClaimFacts, condition: Condition) -> RuleResult:
    """Apply a rule to every year of the condition's period. A year under discipline fails."""
    years = claim_facts.list_years_up_to_award_year(condition.years)
    judged = [_judge_year_rule_and_discipline(rule, claim_facts, condition, year) for year in years]
    answer = combine_answers_with_and([one.answer for one in judged])
    facts = (("years", _join_years(years)), ("accepted", ", ".join(condition.any_of)), *judged[-1].facts)
    used = tuple(sorted([used for one in judged for used in one.used]))
    if answer is Answer.ELIGIBLE:
        return RuleResult(answer, used, (), facts, judged[-1].code)
    facts += (
        ("failing", _join_years_with_answer(Answer.NOT_ELIGIBLE, years, judged)),
        ("unknown", _join_years_with_answer(Answer.CANNOT_TELL, years, judged)),
    )
    remedies = tuple(code for one in judged for code in one.would_change)
    return RuleResult(answer, used, remedies, facts)


def _judge_year_rule_and_discipline(
    rule: YearRule, claim_facts: ClaimFacts, condition: Condition, year: int
) -> RuleResult:
    judged = rule(claim_facts, condition, year)
    discipline_answer = claim_facts.judge_year_under_discipline(year)
    if discipline_answer is Answer.ELIGIBLE or rule is _judge_no_discipline:
        return judged
    used = judged.used + tuple(describe_discipline(one) for one in claim_facts.list_disciplines_in_year(year))
    remedies = (*_list_discipline_remedies(discipline_answer, year), *judged.would_change)
    return RuleResult(combine_answers_with_and((judged.answer, discipline_answer)), used, remedies, judged.facts)


def _judge_initiative_condition(claim_facts: ClaimFacts, condition: Condition) -> RuleResult:
    years = claim_facts.list_years_up_to_award_year(condition.years)
    # What is recognised after the year, but before the day of judging, still belongs to it.
    found = {
        canonicalize_name(one.name): one
        for one in sorted(claim_facts.list_usable_initiatives(), key=lambda one: (one.id, one.scope, one.recognised_on))
        if one.scope in condition.any_of and one.recognised_on.year >= years.start
    }.values()
    used = tuple(
        sorted(f"initiative {one.id}: {one.scope} {one.recognised_on}{_describe_import(one)}" for one in found)
    )
    facts = (
        ("years", _join_years(years)),
        ("accepted", ", ".join(condition.any_of)),
        ("found", str(len(found))),
        ("count", str(condition.count)),
    )
    if len(found) >= condition.count:
        return RuleResult(Answer.ELIGIBLE, used, (), facts)
    complete = all(year in claim_facts.known_years for year in years)
    answer = Answer.NOT_ELIGIBLE if complete else Answer.CANNOT_TELL
    return RuleResult(answer, used, tuple(f"initiative:{one}" for one in condition.any_of), facts)


def _judge_leads_bloc(claim_facts: ClaimFacts, condition: Condition) -> RuleResult:
    year, leads = claim_facts.claim.year, claim_facts.claim.leads_bloc
    facts = (("year", str(year)),)
    if leads is None:
        return RuleResult(Answer.CANNOT_TELL, (), (f"scores:{year}",), facts)
    used = (f"scores {year}: {'leads' if leads else 'does not lead'} the bloc",)
    if leads:
        return RuleResult(Answer.ELIGIBLE, used, (), facts)
    return RuleResult(Answer.NOT_ELIGIBLE, used, (f"scores:{year}",), facts)


def _judge_movement_duration(claim_facts: ClaimFacts, condition: Condition) -> RuleResult:
    lasted = claim_facts.claim.movement_years
    facts = (("count", str(condition.count)), ("lasted", "" if lasted is None else str(lasted)))
    if lasted is None:
        return RuleResult(Answer.CANNOT_TELL, (), ("movement_years",), facts)
    used = (f"movement: {lasted} years",)
    if lasted >= condition.count:
        return RuleResult(Answer.ELIGIBLE, used, (), facts)
    return RuleResult(Answer.NOT_ELIGIBLE, used, ("movement_years",), facts)


def _judge_never_held(claim_facts: ClaimFacts, _: Condition) -> RuleResult:
    claim = claim_facts.claim
    if held := [one for one in claim_facts.list_other_valid_honours() if one.award_id == claim.award_id]:
        return _reject_as_already_rewarded(held, ("held_in", _join_years(sorted({one.year for one in held}))))
    if claim.passed_cases:
        return RuleResult(Answer.NOT_ELIGIBLE, code="never_held.passed")
    if claim.is_held_by_namesake:
        return RuleResult(Answer.CANNOT_TELL, code="never_held.namesake")
    return RuleResult(Answer.CANNOT_TELL if claim.open_cases else Answer.ELIGIBLE)


def _judge_not_posthumous(claim_facts: ClaimFacts, _: Condition) -> RuleResult:
    return _build_boolean_result(not claim_facts.claim.is_posthumous, ())


def _judge_foreigner(claim_facts: ClaimFacts, _: Condition) -> RuleResult:
    is_foreigner = claim_facts.claim.is_foreigner
    return RuleResult(Answer.CANNOT_TELL) if is_foreigner is None else _build_boolean_result(is_foreigner, ())


def _judge_never_disciplined(claim_facts: ClaimFacts, _: Condition) -> RuleResult:
    if own := [one for one in claim_facts.record.disciplines if not one.of_member]:
        return RuleResult(Answer.NOT_ELIGIBLE, tuple(sorted(map(describe_discipline, own))))
    year = claim_facts.claim.year
    answer = claim_facts.judge_by_attestations(NEVER_DISCIPLINED, year)
    return RuleResult(answer, (), () if answer is Answer.ELIGIBLE else (f"attestation:{NEVER_DISCIPLINED}:{year}",))


def _join_years(years: Iterable[int]) -> str:
    return ", ".join([str(year) for year in years])


def _join_years_with_answer(answer: Answer, years: range, results: list[RuleResult]) -> str:
    return _join_years(year for year, one in zip(years, results, strict=True) if one.answer is answer)


MEASURE_JUDGES: dict[Measure, MeasureRule] = {
    Measure.RATING: partial(_judge_each_year, _judge_rating_condition),
    Measure.HONOUR: partial(_judge_each_year, _judge_honour_condition),
    Measure.RATING_OR_HONOUR: partial(_judge_each_year, _judge_rating_or_honour),
    Measure.INITIATIVE: _judge_initiative_condition,
    Measure.SHARE: partial(_judge_each_year, _judge_minimum_ratio_condition),
    Measure.MEMBER_HONOUR: partial(_judge_each_year, _judge_member_honours),
    Measure.NO_DISCIPLINE: partial(_judge_each_year, _judge_no_discipline),
    Measure.ATTESTED: partial(_judge_each_year, _judge_attestation),
    Measure.LEADS_BLOC: _judge_leads_bloc,
    Measure.MOVEMENT_YEARS: _judge_movement_duration,
    Measure.NEVER_HELD: _judge_never_held,
    Measure.NOT_POSTHUMOUS: _judge_not_posthumous,
    Measure.NEVER_DISCIPLINED: _judge_never_disciplined,
    Measure.FOREIGNER: _judge_foreigner,
}
