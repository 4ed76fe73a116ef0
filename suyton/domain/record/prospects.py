"""Prospects: awards for which a subject's past years qualify it, before anyone nominates it.

Only grounds with a condition that spans several years are considered. The past years decide; facts of the
award year, such as its rating or the bloc's scores, are named as still to come.
"""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from datetime import date

from suyton.domain.record.award_names import index_awards_by_name, resolve_award_ids_by_index
from suyton.domain.record.eligibility import judge_eligibility
from suyton.domain.record.record import Answer, Claim, Finding, SubjectRecord
from suyton.domain.record.revealing import codes_reveal_discipline
from suyton.domain.rules.rulebook import AwardRule, Rulebook
from suyton.domain.rules.terms import CommendationKind, Condition, GeneralRuleId, Holding, Measure, SubjectKind

Gap = tuple[str, ...]
"""One missing fact, as the codes of the alternatives that would supply it."""

RECENT_YEARS = 10
"""An award of any year is taken as not held if no record has it, and so many years are complete."""
_BY_RATINGS_OR_HONOURS = frozenset({Measure.RATING, Measure.HONOUR, Measure.RATING_OR_HONOUR})


@dataclass(frozen=True)
class Prospect:
    """An award for which a subject's past years qualify it, or would qualify it with one more fact."""

    award_id: str
    ground_id: str
    used: tuple[str, ...]
    """The facts of past years that support it."""
    lacking: Gap = ()
    """The one fact about past years that is missing, if any."""
    to_come: tuple[Gap, ...] = ()
    """All facts that the award year must still bring."""

    @property
    def reveals_discipline(self) -> bool:
        return any(map(codes_reveal_discipline, (self.used, self.lacking, *self.to_come)))


@dataclass(frozen=True)
class _Candidate:
    """An award on one ground, with all its conditions by id."""

    award_id: str
    ground_id: str
    conditions: Mapping[str, Condition]


class ProspectFinder:
    """Finds the prospects of many records for one year."""

    def __init__(self, year: int, rulebook: Rulebook, on: date, award_id: str = "") -> None:
        self._year = year
        self._rulebook = rulebook
        self._on = on
        self._award_ids_by_name = index_awards_by_name(rulebook.awards)
        awards = [one for one in rulebook.awards if award_id in {"", one.id} and not one.is_retired]
        self._candidates = {
            kind: [one for award in awards if kind in award.subjects for one in _list_candidates(award, kind)]
            for kind in SubjectKind
        }

    @property
    def award_ids(self) -> tuple[str, ...]:
        """The awards that can be suggested to anyone."""
        return tuple(dict.fromkeys(one.award_id for some in self._candidates.values() for one in some))

    @property
    def needs_member_counts(self) -> bool:
        conditions = (one for some in self._candidates.values() for it in some for one in it.conditions.values())
        return any(one.measure is Measure.MEMBER_HONOUR for one in conditions)

    def list_prospects(self, record: SubjectRecord) -> tuple[Prospect, ...]:
        """List the awards the subject lacks for the year but qualifies for so far, with at most one fact missing."""
        record = resolve_award_ids_by_index(record, self._award_ids_by_name)
        held = {(one.year, one.award_id) for one in record.honours if not one.cancelled}
        held |= {(one.year, one.level.value) for one in record.ratings}
        nearest: dict[str, Prospect] = {}
        for candidate in self._candidates[record.kind]:
            if (self._year, candidate.award_id) in held or not self._is_worth_judging(candidate, record, held):
                continue
            found = self._judge(candidate, record)
            if found and (found.award_id not in nearest or not found.lacking):
                nearest[found.award_id] = found
        return tuple(nearest.values())

    def _is_worth_judging(self, candidate: _Candidate, record: SubjectRecord, held: set[tuple[int, str]]) -> bool:
        """Return False if a quick check rules the award out. ``held`` has the record's awards and ratings by year."""
        has_support = False
        for condition in candidate.conditions.values():
            if condition.held and not record.attestations:
                if not any(self._may_have_required_awards(one, record, held) for one in condition.held):
                    return False
            elif condition.years > 1 and condition.measure in _BY_RATINGS_OR_HONOURS:
                years = range(self._year - condition.years + 1, self._year + 1)
                missing = [year for year in years if not any((year, code) in held for code in condition.any_of)]
                if sum(year < self._year for year in missing) > 1 or record.known_years.intersection(missing):
                    return False
                has_support |= len(missing) < len(years)
            elif condition.years > 1:
                has_support |= condition.measure is not Measure.INITIATIVE or bool(record.initiatives)
        return has_support

    def _may_have_required_awards(self, holding: Holding, record: SubjectRecord, held: set[tuple[int, str]]) -> bool:
        """Return whether the required awards are on record, or could be missing from years that are not closed."""
        first = self._year - (holding.within or RECENT_YEARS) + 1
        possible = {year for year in range(first, self._year + 1) if year not in record.known_years}
        possible |= {year for year, code in held if code == holding.award_id and (year >= first or not holding.within)}
        return sum(year <= self._year - holding.before for year in possible) >= holding.times

    def _judge(self, candidate: _Candidate, record: SubjectRecord) -> Prospect | None:
        claim = Claim(candidate.award_id, self._year, ground_id=candidate.ground_id, on=self._on)
        verdict = judge_eligibility(record, claim, self._rulebook)
        if verdict.answer is Answer.NOT_ELIGIBLE:
            return None
        used = list[str]()
        lacking = list[Gap]()
        to_come = list[Gap]()
        for finding in verdict.findings:
            condition = candidate.conditions.get(finding.rule_id)
            is_about_past = (
                condition.years > 1 or bool(condition.held)
                if condition
                else finding.rule_id == GeneralRuleId.YEARS_ONCE
            )
            used += finding.used if is_about_past and condition else ()
            for year, gap in _list_gaps(finding, condition):
                (lacking if is_about_past and year != self._year else to_come).append(gap)
        if not used or len(lacking) > 1:
            return None
        once = dict.fromkeys
        return Prospect(
            award_id=claim.award_id,
            ground_id=claim.ground_id,
            used=(*once(used),),
            lacking=next(iter(lacking), ()),
            to_come=(*once(to_come),),
        )


def _list_candidates(award: AwardRule, subject: SubjectKind) -> Iterator[_Candidate]:
    """Yield the award's standards that span several years. An award without standards gets one with an empty id."""
    merit = CommendationKind.MERIT
    required = tuple(one for one in award.requirements if not one.kinds or merit in one.kinds)
    fitting = {one.id: one.conditions for one in award.grounds if subject in one.subjects and merit in one.kinds}
    for ground_id, own in fitting.items() if award.grounds else [("", ())]:
        if any(one.years > 1 for one in (*required, *own)):
            yield _Candidate(award.id, ground_id, {one.id: one for one in (*required, *own)})


def _list_gaps(finding: Finding, condition: Condition | None) -> list[tuple[int | None, Gap]]:
    """List the facts missing for a finding, each with its year if the condition needs one per year, else with None."""
    remedies = tuple(one for one in finding.would_change if not one.startswith("paper:"))
    if finding.answer is Answer.ELIGIBLE or not remedies:
        return []
    facts = dict(finding.facts)
    if "found" in facts:
        return [(None, remedies)] * (int(facts["count"]) - int(facts["found"]))
    if condition and condition.years > 1 and "unknown" in facts:
        years = facts["unknown"].split(", ")
        return [(int(year), tuple(one for one in remedies if one.endswith(f":{year}"))) for year in years]
    return [(None, remedies)]
