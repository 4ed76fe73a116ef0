"""One function for each measure that the condition of an award can use."""

from collections.abc import Callable
from functools import partial

from suyton.domain.record.claim_facts import (
    NEVER_DISCIPLINED,
    ClaimFacts,
    RuleResult,
    build_boolean_result,
    combine_answers_with_and,
    combine_answers_with_or,
    describe_discipline,
    describe_honour,
    describe_import,
    describe_rating,
    join_years,
    list_discipline_remedies,
    reject_as_already_rewarded,
)
from suyton.domain.record.record import (
    INITIATIVE_SCOPES,
    NAMESAKE,
    Answer,
    Initiative,
    RatingLevel,
    build_initiative_key,
)
from suyton.domain.rules.terms import Condition, GeneralRuleId, Measure, Ratio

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
    rating = _judge_rating_condition(claim_facts, condition, year)
    honour = _judge_honour_condition(claim_facts, condition, year)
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
    answer = Answer.NOT_ELIGIBLE if counted else claim_facts.judge_missing_declaration(year)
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
    return RuleResult(Answer.NOT_ELIGIBLE if denied else claim_facts.judge_missing_declaration(year), used, remedies)


def _judge_each_year(rule: YearRule, claim_facts: ClaimFacts, condition: Condition) -> RuleResult:
    """Apply a rule to every year of the condition's period. A year under discipline fails."""
    years = claim_facts.list_years_up_to_award_year(condition.years)
    judged = [_judge_year_rule_and_discipline(rule, claim_facts, condition, year) for year in years]
    answer = combine_answers_with_and([one.answer for one in judged])
    facts = (("years", join_years(years)), ("accepted", ", ".join(condition.any_of)), *judged[-1].facts)
    used = tuple(sorted([used for one in judged for used in one.used]))
    if answer is Answer.ELIGIBLE:
        return RuleResult(answer=answer, used=used, would_change=(), facts=facts, code=judged[-1].code)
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
    remedies = (*list_discipline_remedies(discipline_answer, year), *judged.would_change)
    return RuleResult(combine_answers_with_and((judged.answer, discipline_answer)), used, remedies, judged.facts)


def _list_fitting_initiatives(claim_facts: ClaimFacts, condition: Condition) -> list[Initiative]:
    years = claim_facts.list_years_up_to_award_year(condition.years)
    # What is recognised after the year, but before the day of judging, still belongs to it.
    found = {
        build_initiative_key(one): one
        for one in sorted(claim_facts.list_usable_initiatives(), key=lambda one: (one.id, one.scope, one.recognised_on))
        if one.scope in condition.any_of and one.recognised_on.year >= years.start
    }
    return [*found.values()]


def choose_initiatives(claim_facts: ClaimFacts, ground_id: str) -> tuple[str, ...]:
    """Choose as few initiatives as a standard needs, leaving the most useful ones free for other awards.

    Prefer an initiative that can be shared with a title that already uses it, then the narrowest scope, then the
    oldest. Choose none if the rules let an initiative count more than once.
    """
    claim = claim_facts.claim
    rulebook = claim_facts.rulebook
    if not rulebook.general_rule(GeneralRuleId.INITIATIVE_ONCE):
        return ()
    uses = claim_facts.record.initiative_uses or ()
    shared = {one.initiative_id for one in uses if claim_facts.is_other_nomination(one.nomination_id)}
    chosen: list[str] = []

    def rank(one: Initiative) -> tuple[object, ...]:
        return one.id not in chosen, one.id not in shared, INITIATIVE_SCOPES.index(one.scope), one.recognised_on, one.id

    for condition in rulebook.award(claim.award_id).list_conditions(claim.kind, ground_id):
        if condition.measure is Measure.INITIATIVE:
            needed = sorted(_list_fitting_initiatives(claim_facts, condition), key=rank)[: condition.count]
            chosen += [one.id for one in needed]
    return tuple(sorted(set(chosen)))


def _judge_initiative_condition(claim_facts: ClaimFacts, condition: Condition) -> RuleResult:
    years = claim_facts.list_years_up_to_award_year(condition.years)
    found = _list_fitting_initiatives(claim_facts, condition)
    used = tuple(sorted(f"initiative {one.id}: {one.scope} {one.recognised_on}{describe_import(one)}" for one in found))
    facts = (
        ("years", join_years(years)),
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
    year = claim_facts.claim.year
    leads = claim_facts.claim.leads_bloc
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
        return reject_as_already_rewarded(held, ("held_in", join_years(sorted({one.year for one in held}))))
    if claim.passed_cases:
        return RuleResult(Answer.NOT_ELIGIBLE, code="never_held.passed")
    if claim.is_held_by_namesake:
        return RuleResult(Answer.CANNOT_TELL, (), (NAMESAKE,), code="never_held.namesake")
    return RuleResult(Answer.CANNOT_TELL if claim.open_cases else Answer.ELIGIBLE)


def _judge_not_posthumous(claim_facts: ClaimFacts, _: Condition) -> RuleResult:
    return build_boolean_result(not claim_facts.claim.is_posthumous, ())


def _judge_foreigner(claim_facts: ClaimFacts, _: Condition) -> RuleResult:
    is_foreigner = claim_facts.claim.is_foreigner
    return RuleResult(Answer.CANNOT_TELL) if is_foreigner is None else build_boolean_result(is_foreigner, ())


def _judge_never_disciplined(claim_facts: ClaimFacts, _: Condition) -> RuleResult:
    if own := [one for one in claim_facts.record.disciplines if not one.of_member]:
        return RuleResult(Answer.NOT_ELIGIBLE, tuple(sorted(map(describe_discipline, own))))
    year = claim_facts.claim.year
    answer = claim_facts.judge_by_attestations(NEVER_DISCIPLINED, year)
    return RuleResult(answer, (), () if answer is Answer.ELIGIBLE else (f"attestation:{NEVER_DISCIPLINED}:{year}",))


def _join_years_with_answer(answer: Answer, years: range, results: list[RuleResult]) -> str:
    return join_years(year for year, one in zip(years, results, strict=True) if one.answer is answer)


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
