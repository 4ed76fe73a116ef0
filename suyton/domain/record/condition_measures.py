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
from suyton.domain.rules.award_rules import Condition, GeneralRuleId, Measure, Ratio

YearRule = Callable[[ClaimFacts, Condition, int], RuleResult]
MeasureRule = Callable[[ClaimFacts, Condition], RuleResult]

RATING_LEVELS = frozenset(level.value for level in RatingLevel)


def _judge_rating_condition(claim_facts: ClaimFacts, condition: Condition, year: int) -> RuleResult:
    """Judge whether the year's rating is one of the levels in ``any_of``."""
    ratings = claim_facts.ratings_by_year.get(year, [])
    proof = tuple(map(describe_rating, ratings))
    accepted_ratings = [rating for rating in ratings if rating.level in condition.any_of]
    if accepted_ratings and len(accepted_ratings) == len(ratings):
        return RuleResult(Answer.ELIGIBLE, used_facts=proof)
    if accepted_ratings:  # two ratings contradict each other until one is struck
        return RuleResult(Answer.CANNOT_TELL, used_facts=proof, remedies=(f"rating:{year}",))

    # There is one official rating a year, so a rating once given is final.
    answer = Answer.NOT_ELIGIBLE if ratings else claim_facts.judge_missing_fact(year)
    return RuleResult(answer, used_facts=proof, remedies=(f"rating:{year}",))


def _judge_honour_condition(claim_facts: ClaimFacts, condition: Condition, year: int) -> RuleResult:
    honours = [honour for honour in claim_facts.honours_by_year.get(year, ()) if honour.award_id in condition.any_of]
    if honours:
        return RuleResult(Answer.ELIGIBLE, used_facts=tuple(describe_honour(honour) for honour in honours))
    remedies = tuple(f"honour:{code}:{year}" for code in condition.any_of if code not in RATING_LEVELS)
    return RuleResult(claim_facts.judge_missing_fact(year), remedies=remedies)


def _judge_rating_or_honour(claim_facts: ClaimFacts, condition: Condition, year: int) -> RuleResult:
    rating_result = _judge_rating_condition(claim_facts, condition, year)
    honour_result = _judge_honour_condition(claim_facts, condition, year)
    answer = combine_answers_with_or((rating_result.answer, honour_result.answer))
    proof = rating_result.used_facts + honour_result.used_facts
    params = (
        ("levels", ", ".join([code for code in condition.any_of if code in RATING_LEVELS])),
        ("awards", ", ".join([code for code in condition.any_of if code not in RATING_LEVELS])),
    )
    if answer is Answer.ELIGIBLE:
        return RuleResult(answer, used_facts=proof, params=params)
    return RuleResult(answer, used_facts=proof, remedies=rating_result.remedies + honour_result.remedies, params=params)


def _judge_minimum_ratio_condition(claim_facts: ClaimFacts, condition: Condition, year: int) -> RuleResult:
    share_name = condition.any_of[0]
    ratios = [share.value for share in claim_facts.shares_by_year.get(year, ()) if share.what == share_name]
    proof = tuple(f"share {year}: {share_name} {ratio}" for ratio in ratios)
    params = (("at_least", str(condition.at_least or "")),)
    if any(_is_ratio_at_least(ratio, condition.at_least) for ratio in ratios):
        return RuleResult(Answer.ELIGIBLE, used_facts=proof, params=params)
    answer = Answer.NOT_ELIGIBLE if ratios else claim_facts.judge_missing_declaration(year)
    return RuleResult(answer, used_facts=proof, remedies=(f"share:{share_name}:{year}",), params=params)


def _is_ratio_at_least(value: Ratio, minimum: Ratio | None) -> bool:
    return minimum is None or (value.numerator * minimum.denominator >= minimum.numerator * value.denominator)


def _judge_member_honours(claim_facts: ClaimFacts, condition: Condition, year: int) -> RuleResult:
    counts_by_award_id: dict[str, int] = {}
    for member_honours in claim_facts.member_honours_by_year.get(year, ()):
        if member_honours.award_id in condition.any_of:
            counts_by_award_id[member_honours.award_id] = max(
                member_honours.count, counts_by_award_id.get(member_honours.award_id, 0)
            )

    proof = tuple(f"member_honours {year}: {award_id} {count}" for award_id, count in counts_by_award_id.items())
    params = (("count", str(condition.count)),)
    if max(counts_by_award_id.values(), default=0) >= condition.count:
        return RuleResult(Answer.ELIGIBLE, used_facts=proof, params=params)

    # One member may hold several awards, so the total is only an upper bound.
    is_possible = sum(counts_by_award_id.values()) >= condition.count
    remedies = tuple(f"member_honours:{award_id}:{year}" for award_id in condition.any_of)
    answer = Answer.CANNOT_TELL if is_possible else claim_facts.judge_missing_fact(year)
    return RuleResult(answer, used_facts=proof, remedies=remedies, params=params)


def _judge_no_discipline(claim_facts: ClaimFacts, condition: Condition, year: int) -> RuleResult:
    disciplines = [
        discipline
        for discipline in claim_facts.record.disciplines
        if discipline.since.year == year and discipline.level in condition.any_of
    ]
    if disciplines:
        proof = tuple(describe_discipline(discipline) for discipline in disciplines)
        return RuleResult(Answer.NOT_ELIGIBLE, used_facts=proof, remedies=(f"discipline:{year}",))
    if year in claim_facts.known_years:
        return RuleResult(Answer.ELIGIBLE)
    return RuleResult(Answer.CANNOT_TELL, remedies=(f"known_year:{year}",))


def _judge_attestation(claim_facts: ClaimFacts, condition: Condition, year: int) -> RuleResult:
    """Judge a condition that a document must confirm for the year, unless past awards already prove it.

    ``held`` lists the past awards that would prove it, and ``formerly`` the former names of the attested fact.
    """
    attested_fact = condition.any_of[0]
    if past_award_proof := next(filter(None, map(claim_facts.list_proof_of_past_awards, condition.held)), None):
        return RuleResult(Answer.ELIGIBLE, used_facts=past_award_proof, code="attested.held")

    # Under a former name the condition may have been stricter, so a denial under that name is ignored.
    year_attestations = claim_facts.attestations_by_year.get(year, ())
    attestations = [
        attestation
        for attestation in year_attestations
        if attestation.what == attested_fact or (attestation.what in condition.formerly and attestation.holds)
    ]
    proof = tuple(
        f"attestation {year}: {attestation.what} {'so' if attestation.holds else 'not so'}"
        for attestation in attestations
    )
    remedies = (f"attestation:{attested_fact}:{year}",)

    is_proven = any(attestation.holds and attestation.evidence for attestation in attestations)
    is_denied = any(not attestation.holds for attestation in attestations)
    if is_proven and is_denied:
        return RuleResult(Answer.CANNOT_TELL, used_facts=proof, remedies=remedies)
    if is_proven:
        return RuleResult(Answer.ELIGIBLE, used_facts=proof)
    if is_denied:
        return RuleResult(Answer.NOT_ELIGIBLE, used_facts=proof, remedies=remedies)

    # What is attested of another deed may be true of this one too, so the appraiser is asked even in a closed year.
    is_attested_of_other_deed = any(
        (attestation.year, attestation.what) == (year, attested_fact)
        and not attestation.counts_for(claim_facts.claim.achievement_id)
        for attestation in claim_facts.record.attestations
    )
    answer = Answer.CANNOT_TELL if is_attested_of_other_deed else claim_facts.judge_missing_declaration(year)
    return RuleResult(answer, used_facts=proof, remedies=remedies)


def _judge_each_year(judge_year: YearRule, claim_facts: ClaimFacts, condition: Condition) -> RuleResult:
    """Apply a rule to every year of the condition's period. A year under discipline fails."""
    years = claim_facts.list_years_up_to_award_year(condition.years)
    results = [_judge_year_rule_and_discipline(judge_year, claim_facts, condition, year) for year in years]
    answer = combine_answers_with_and([result.answer for result in results])
    params = (("years", join_years(years)), ("accepted", ", ".join(condition.any_of)), *results[-1].params)
    proof = tuple(sorted([description for result in results for description in result.used_facts]))
    if answer is Answer.ELIGIBLE:
        return RuleResult(answer=answer, used_facts=proof, params=params, code=results[-1].code)

    params += (
        ("failing", _join_years_with_answer(Answer.NOT_ELIGIBLE, years, results)),
        ("unknown", _join_years_with_answer(Answer.CANNOT_TELL, years, results)),
    )
    remedies = tuple(code for result in results for code in result.remedies)
    return RuleResult(answer, used_facts=proof, remedies=remedies, params=params)


def _judge_year_rule_and_discipline(
    judge_year: YearRule, claim_facts: ClaimFacts, condition: Condition, year: int
) -> RuleResult:
    result = judge_year(claim_facts, condition, year)
    discipline_answer = claim_facts.judge_year_under_discipline(year)
    if discipline_answer is Answer.ELIGIBLE or judge_year is _judge_no_discipline:
        return result
    proof = result.used_facts + tuple(
        describe_discipline(discipline) for discipline in claim_facts.list_disciplines_in_year(year)
    )
    remedies = (*list_discipline_remedies(discipline_answer, year), *result.remedies)
    return RuleResult(
        combine_answers_with_and((result.answer, discipline_answer)),
        used_facts=proof,
        remedies=remedies,
        params=result.params,
    )


def _list_fitting_initiatives(claim_facts: ClaimFacts, condition: Condition) -> list[Initiative]:
    years = claim_facts.list_years_up_to_award_year(condition.years)
    initiatives = sorted(
        claim_facts.list_usable_initiatives(),
        key=lambda initiative: (initiative.id, initiative.scope, initiative.recognised_on),
    )
    # What is recognised after the year, but before the day of judging, still belongs to it.
    initiatives_by_key = {
        build_initiative_key(initiative): initiative
        for initiative in initiatives
        if initiative.scope in condition.any_of and initiative.recognised_on.year >= years.start
    }
    return [*initiatives_by_key.values()]


def choose_initiatives(claim_facts: ClaimFacts, ground_id: str) -> tuple[str, ...]:
    """Choose as few initiatives as a standard needs, leaving the most useful ones free for other awards.

    Prefer an initiative that can be shared with a title that already uses it, then the narrowest scope, then the
    oldest. Choose none if the rules let an initiative count more than once.
    """
    claim = claim_facts.claim
    rulebook = claim_facts.rulebook
    if not rulebook.general_rule(GeneralRuleId.INITIATIVE_ONCE):
        return ()

    initiative_uses = claim_facts.record.initiative_uses or ()
    shared_ids = {use.initiative_id for use in initiative_uses if claim_facts.is_other_nomination(use.nomination_id)}
    chosen_ids: list[str] = []

    def rank(initiative: Initiative) -> tuple[object, ...]:
        return (
            initiative.id not in chosen_ids,
            initiative.id not in shared_ids,
            INITIATIVE_SCOPES.index(initiative.scope),
            initiative.recognised_on,
            initiative.id,
        )

    for condition in rulebook.award(claim.award_id).list_conditions(claim.kind, ground_id):
        if condition.measure is Measure.INITIATIVE:
            best_initiatives = sorted(_list_fitting_initiatives(claim_facts, condition), key=rank)[: condition.count]
            chosen_ids += [initiative.id for initiative in best_initiatives]
    return tuple(sorted(set(chosen_ids)))


def _judge_initiative_condition(claim_facts: ClaimFacts, condition: Condition) -> RuleResult:
    years = claim_facts.list_years_up_to_award_year(condition.years)
    initiatives = _list_fitting_initiatives(claim_facts, condition)
    proof = tuple(
        sorted(
            f"initiative {initiative.id}: {initiative.scope} {initiative.recognised_on}{describe_import(initiative)}"
            for initiative in initiatives
        )
    )
    params = (
        ("years", join_years(years)),
        ("accepted", ", ".join(condition.any_of)),
        ("found", str(len(initiatives))),
        ("count", str(condition.count)),
    )
    if len(initiatives) >= condition.count:
        return RuleResult(Answer.ELIGIBLE, used_facts=proof, params=params)

    are_years_complete = all(year in claim_facts.known_years for year in years)
    answer = Answer.NOT_ELIGIBLE if are_years_complete else Answer.CANNOT_TELL
    return RuleResult(
        answer, used_facts=proof, remedies=tuple(f"initiative:{scope}" for scope in condition.any_of), params=params
    )


def _judge_leads_bloc(claim_facts: ClaimFacts, condition: Condition) -> RuleResult:
    year = claim_facts.claim.year
    leads_bloc = claim_facts.claim.leads_bloc
    params = (("year", str(year)),)
    if leads_bloc is None:
        return RuleResult(Answer.CANNOT_TELL, remedies=(f"scores:{year}",), params=params)
    proof = (f"scores {year}: {'leads' if leads_bloc else 'does not lead'} the bloc",)
    if leads_bloc:
        return RuleResult(Answer.ELIGIBLE, used_facts=proof, params=params)
    return RuleResult(Answer.NOT_ELIGIBLE, used_facts=proof, remedies=(f"scores:{year}",), params=params)


def _judge_movement_duration(claim_facts: ClaimFacts, condition: Condition) -> RuleResult:
    duration_years = claim_facts.claim.movement_years
    params = (("count", str(condition.count)), ("lasted", "" if duration_years is None else str(duration_years)))
    if duration_years is None:
        return RuleResult(Answer.CANNOT_TELL, remedies=("movement_years",), params=params)
    proof = (f"movement: {duration_years} years",)
    if duration_years >= condition.count:
        return RuleResult(Answer.ELIGIBLE, used_facts=proof, params=params)
    return RuleResult(Answer.NOT_ELIGIBLE, used_facts=proof, remedies=("movement_years",), params=params)


def _judge_never_held(claim_facts: ClaimFacts, _: Condition) -> RuleResult:
    claim = claim_facts.claim
    if honours := [honour for honour in claim_facts.list_other_valid_honours() if honour.award_id == claim.award_id]:
        return reject_as_already_rewarded(honours, ("held_in", join_years(sorted({honour.year for honour in honours}))))
    if claim.passed_cases:
        return RuleResult(Answer.NOT_ELIGIBLE, code="never_held.passed")
    if claim.is_held_by_namesake:
        return RuleResult(Answer.CANNOT_TELL, remedies=(NAMESAKE,), code="never_held.namesake")
    return RuleResult(Answer.CANNOT_TELL if claim.open_cases else Answer.ELIGIBLE)


def _judge_not_posthumous(claim_facts: ClaimFacts, _: Condition) -> RuleResult:
    return build_boolean_result(not claim_facts.claim.is_posthumous, params=())


def _judge_foreigner(claim_facts: ClaimFacts, _: Condition) -> RuleResult:
    is_foreigner = claim_facts.claim.is_foreigner
    return RuleResult(Answer.CANNOT_TELL) if is_foreigner is None else build_boolean_result(is_foreigner, params=())


def _judge_never_disciplined(claim_facts: ClaimFacts, _: Condition) -> RuleResult:
    if own_disciplines := [discipline for discipline in claim_facts.record.disciplines if not discipline.of_member]:
        return RuleResult(Answer.NOT_ELIGIBLE, used_facts=tuple(sorted(map(describe_discipline, own_disciplines))))
    year = claim_facts.claim.year
    answer = claim_facts.judge_by_attestations(NEVER_DISCIPLINED, year)
    return RuleResult(
        answer, remedies=() if answer is Answer.ELIGIBLE else (f"attestation:{NEVER_DISCIPLINED}:{year}",)
    )


def _join_years_with_answer(answer: Answer, years: range, results: list[RuleResult]) -> str:
    return join_years(year for year, result in zip(years, results, strict=True) if result.answer is answer)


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
