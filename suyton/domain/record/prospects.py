"""Prospects: awards for which a subject's past years qualify it, before anyone nominates it.

Only conditions that span several years are considered, and only for past years. Facts of the
current year, such as its rating or the bloc's scores, are still to come.
"""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from datetime import date

from suyton.domain.record.award_names import recognise_imported_awards
from suyton.domain.record.eligibility import judge_eligibility
from suyton.domain.record.record import Answer, Claim, Finding, SubjectRecord, Verdict
from suyton.domain.rules.rulebook import AwardRule, Rulebook
from suyton.domain.rules.terms import CommendationKind, SubjectKind


@dataclass(frozen=True)
class Prospect:
    """An award for which a subject's past years qualify it, or nearly do."""

    award_id: str
    ground_id: str
    used: tuple[str, ...]
    """The facts of past years that support it."""
    lacking: tuple[str, ...] = ()
    """If one fact is missing: the alternatives, any of which would do."""


def list_attainable_awards(record: SubjectRecord, year: int, rulebook: Rulebook, on: date) -> tuple[Prospect, ...]:
    """List the year's awards that the subject does not have yet, and qualifies for so far or lacks one fact."""
    record = recognise_imported_awards(record, rulebook.awards)
    given = {one.award_id for one in record.honours if one.year == year and not one.cancelled}
    nearest: dict[str, Prospect] = {}
    for award in rulebook.awards:
        if record.kind not in award.subjects or award.id in given or award.is_retired:
            continue
        for ground_id in _list_multi_year_grounds(award, record.kind):
            claim = Claim(award.id, year, ground_id=ground_id, on=on)
            found = _find_award_within_reach(judge_eligibility(record, claim, rulebook), claim)
            if found and (award.id not in nearest or not found.lacking):
                nearest[award.id] = found
    return tuple(nearest.values())


def _list_multi_year_grounds(award: AwardRule, subject: SubjectKind) -> Iterator[str]:
    """List the grounds on which past years count; an empty one for an award without grounds."""
    always = any(one.years > 1 for one in award.requirements)
    if always and not award.grounds:
        yield ""
    for ground in award.grounds:
        fits = subject in ground.subjects and CommendationKind.MERIT in ground.kinds
        if fits and (always or any(one.years > 1 for one in ground.conditions)):
            yield ground.id


def _find_award_within_reach(verdict: Verdict, claim: Claim) -> Prospect | None:
    over_years = [one for one in verdict.findings if "," in dict(one.facts).get("years", "")]
    used = tuple(fact for one in over_years for fact in one.used)
    lacking = [gap for one in over_years for gap in _list_missing_facts(one, claim.year)]
    if verdict.answer is Answer.NOT_ELIGIBLE or not used or len(lacking) > 1:
        return None
    return Prospect(claim.award_id, claim.ground_id, used, next(iter(lacking), ()))


def _list_missing_facts(finding: Finding, current_year: int) -> Iterable[tuple[str, ...]]:
    """List each missing fact as the codes of the alternatives that would supply it."""
    if finding.answer is Answer.ELIGIBLE:
        return []
    remedies = [one for one in finding.would_change if not one.startswith("paper:")]
    facts = dict(finding.facts)
    if "found" in facts:
        return [tuple(remedies)] * (int(facts["count"]) - int(facts["found"]))
    years = [year for year in facts["unknown"].split(", ") if year != str(current_year)]
    return [tuple(one for one in remedies if one.endswith(f":{year}")) for year in years]
