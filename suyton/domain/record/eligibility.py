"""The eligibility rules: judge a claim on the record as eligible, not eligible or undetermined.

Pure: equal records, claims and rulebooks give equal verdicts, whatever the order of the facts.
"""

from collections.abc import Callable, Iterator

from suyton.domain.record.award_names import resolve_imported_award_ids
from suyton.domain.record.claim_facts import (
    ANOTHER_ACHIEVEMENT,
    ClaimFacts,
    RuleResult,
    build_boolean_result,
    combine_answers_with_and,
    combine_answers_with_or,
    describe_discipline,
    describe_honour,
    join_years,
    list_discipline_remedies,
    reject_as_already_rewarded,
)
from suyton.domain.record.measures import MEASURE_JUDGES
from suyton.domain.record.record import NAMESAKE, Answer, Claim, Finding, SubjectRecord, Verdict
from suyton.domain.rules.rulebook import AwardRule, Rulebook
from suyton.domain.rules.terms import Citation, CommendationKind, Condition, GeneralRuleId, Ground

_ANSWER_RANKS = {Answer.ELIGIBLE: 0, Answer.CANNOT_TELL: 1, Answer.NOT_ELIGIBLE: 2}


def judge_eligibility(record: SubjectRecord, claim: Claim, rulebook: Rulebook) -> Verdict:
    """Judge a claim by every rule that applies to it.

    The kind of subject must fit, and the general rules and the award's requirements must be met. So must the
    claimed standard or, if none is claimed, any standard that fits. A missing fact makes the answer CANNOT_TELL,
    unless its year is declared complete.

    Raises:
        AwardUnknown: the rulebook has no such award.
    """
    award = rulebook.award(claim.award_id)
    record = resolve_imported_award_ids(record, rulebook.awards)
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
    return _build_finding("subject", "subject", build_boolean_result(fits, facts), award.citation)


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
    claim = claim_facts.claim
    record = claim_facts.record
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
    kind = claim_facts.claim.kind
    subject = claim_facts.record.kind
    found = []
    if kind not in ground.kinds:
        kinds = ("kinds", ", ".join(one.value for one in ground.kinds))
        judged = build_boolean_result(False, (("kind", kind.value), kinds))
        found.append(_build_finding(ground.id, "ground_kind", judged, ground.citation, ground.id))
    if subject not in ground.subjects:
        subjects = ("subjects", ", ".join(one.value for one in ground.subjects))
        judged = build_boolean_result(False, (("subject", subject.value), subjects))
        found.append(_build_finding(ground.id, "ground_subject", judged, ground.citation, ground.id))
    found += [_judge_condition(claim_facts, one, ground.id) for one in ground.conditions]
    found += _judge_years_used_for_same_award(claim_facts, ground)
    # A ground without conditions still gets a finding, to show that it was checked.
    return found or [_build_finding(ground.id, "ground", build_boolean_result(True, ()), ground.citation, ground.id)]


def _judge_years_used_for_same_award(claim_facts: ClaimFacts, ground: Ground) -> Iterator[Finding]:
    """Require an attestation of another achievement if the same award was given in an earlier year of the period."""
    claim = claim_facts.claim
    rule = claim_facts.rulebook.general_rule(GeneralRuleId.YEARS_ONCE)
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
            (("years", join_years(sorted({one.year for one in before}))),),
        )
        yield _build_finding(rule.id, rule.id, judged, rule.citation, ground.id)


def _build_no_ground_finding(code: str, award: AwardRule, fact: tuple[str, str]) -> Finding:
    return _build_finding("ground", code, build_boolean_result(False, (fact,)), award.citation)


def _choose_closest_ground(by_ground: dict[str, list[Finding]], answers: dict[str, Answer]) -> str:
    """Return the standard that is met or is closest to being met; among equals, the first in the rule pack."""

    def rank_ground_by_failures(ground_id: str) -> tuple[int, int]:
        missed = sum(one.answer is not Answer.ELIGIBLE for one in by_ground[ground_id])
        return _ANSWER_RANKS[answers[ground_id]], missed

    return min(by_ground, key=rank_ground_by_failures)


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
    return RuleResult(answer, used, list_discipline_remedies(answer, year), facts)


def _judge_achievement_rewarded_once(claim_facts: ClaimFacts) -> RuleResult:
    claim = claim_facts.claim
    if not claim.achievement_id:
        return RuleResult(Answer.ELIGIBLE, code="one_reward.unnamed")
    named = [one for one in claim_facts.list_other_valid_honours() if one.achievement_id]
    facts = ("achievement", claim.achievement_name or claim.achievement_id)
    if found := claim_facts.list_honours_for_achievement():
        return reject_as_already_rewarded(found, facts, "achievement")
    if claim.is_namesake_rewarded:
        return RuleResult(
            answer=Answer.CANNOT_TELL, used=(), would_change=(NAMESAKE,), facts=(facts,), code="one_reward.namesake"
        )
    # The same achievement may have two names; list the others for the appraiser to check.
    of_year = {one.achievement_name or one.achievement_id for one in named if one.year == claim.year}
    others = ("others", "; ".join(sorted(of_year)))
    code = "one_reward.others" if of_year else ""
    return RuleResult(Answer.ELIGIBLE, facts=(facts, others), code=code)


def _judge_one_award_per_year(claim_facts: ClaimFacts) -> RuleResult:
    """Judge the rule that a year's merit earns only one of the awards that the rule pack lists."""
    claim = claim_facts.claim
    rewards_year = claim_facts.rulebook.rewards_year
    found = [
        one
        for one in claim_facts.list_other_valid_honours()
        if one.year == claim.year and rewards_year(one.award_id, one.kind)
    ]
    facts = ("year", str(claim.year))
    if found and rewards_year(claim.award_id, claim.kind):
        return reject_as_already_rewarded(found, facts)
    other_award_ids = {
        one.award_id
        for one in claim_facts.list_other_valid_honours()
        if one.year == claim.year and one.kind is claim.kind is CommendationKind.MERIT
    }
    others = ("awards", ", ".join(sorted(other_award_ids)))
    code = "one_reward_a_year.others" if other_award_ids else ""
    return RuleResult(Answer.ELIGIBLE, facts=(facts, others), code=code)


def _report_excluded_honours(claim_facts: ClaimFacts) -> RuleResult:
    """Report the honours that do not count toward a merit claim. This rule itself never fails the claim."""
    left_out = tuple(sorted(describe_honour(one) for one in claim_facts.left_out))
    if not left_out:
        return RuleResult(Answer.ELIGIBLE)
    facts = (("awards", ", ".join(sorted({one.award_id for one in claim_facts.left_out}))),)
    return RuleResult(
        answer=Answer.ELIGIBLE, used=left_out, would_change=(), facts=facts, code="no_sudden_toward_merit.left_out"
    )


def _report_used_initiatives(claim_facts: ClaimFacts) -> RuleResult:
    """Report the initiatives that were already used. This rule itself never fails the claim."""
    named = claim_facts.claim.initiatives
    put_forward = {one.id for one in claim_facts.record.initiatives if not named or one.id in named}
    spent = sorted(put_forward & claim_facts.spent)
    if not spent:
        return RuleResult(Answer.ELIGIBLE)
    used = tuple(f"initiative {one}: used before" for one in spent)
    facts = (("initiatives", ", ".join(spent)),)
    return RuleResult(answer=Answer.ELIGIBLE, used=used, would_change=(), facts=facts, code="initiative_once.left_out")


GENERAL_RULE_JUDGES: dict[GeneralRuleId, Callable[[ClaimFacts], RuleResult]] = {
    GeneralRuleId.HOLD: _judge_open_holds,
    GeneralRuleId.DISCIPLINE_PERIOD: _judge_discipline_period,
    GeneralRuleId.ONE_REWARD: _judge_achievement_rewarded_once,
    GeneralRuleId.ONE_REWARD_A_YEAR: _judge_one_award_per_year,
    GeneralRuleId.NO_SUDDEN_TOWARD_MERIT: _report_excluded_honours,
    GeneralRuleId.INITIATIVE_ONCE: _report_used_initiatives,
}
"""The general rules that hold whatever the ground, in the order in which findings are given."""
