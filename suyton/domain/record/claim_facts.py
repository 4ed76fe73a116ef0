"""The facts of a record that are relevant to one claim, and the result of checking a rule against them."""

from collections.abc import Iterable
from datetime import date
from itertools import groupby
from typing import NamedTuple, Protocol, TypeVar

from suyton.domain.record.periods import AchievementPeriod
from suyton.domain.record.record import (
    Answer,
    Claim,
    Discipline,
    Honour,
    Initiative,
    Rating,
    SubjectRecord,
    build_initiative_key,
)
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.rules.terms import CommendationKind, GeneralRuleId, Holding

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

        Achievements count again after a period ends. If enough months of the year remain after that, an attestation
        decides whether the achievement dates from those months.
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
        """Return whether an achievement on this day counts despite the subject's disciplinary periods in that year."""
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
        """Describe the recorded honours and ratings that meet a requirement on past awards; empty if it is not met."""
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

    def judge_missing_declaration(self, year: int) -> Answer:
        """Judge a missing attestation or share, about which a list of earlier awards says nothing."""
        return Answer.CANNOT_TELL if year in self.record.imported_years else self.judge_missing_fact(year)

    def list_usable_initiatives(self) -> list[Initiative]:
        """List claimed initiatives (all, if none is named) that are recognised, unused and clear of discipline."""
        named = {build_initiative_key(one) for one in self.record.initiatives if one.id in self.claim.initiatives}
        return [
            one
            for one in self.record.initiatives
            if (not self.claim.initiatives or build_initiative_key(one) in named)
            and one.id not in self.spent
            and one.recognised_on <= self.on
            and self._is_clear_of_discipline(one.recognised_on)
        ]

    def is_other_nomination(self, nomination_id: str) -> bool:
        """Return whether a nomination id is empty or is not that of the nomination being judged."""
        return not nomination_id or nomination_id != self.claim.nomination_id

    def list_other_valid_honours(self) -> list[Honour]:
        """List the uncancelled honours, except those from the claiming nomination itself."""
        return [one for one in self.standing if self.is_other_nomination(one.nomination_id)]

    def list_honours_for_achievement(self) -> list[Honour]:
        claim = self.claim
        period = claim.period or AchievementPeriod(claim.kind, claim.year)
        others = self.list_other_valid_honours()
        return [one for one in others if self.record.has_rewarded(one, claim.achievement_id, period)]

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
        reserved |= {
            one.initiative_id
            for one in self.record.initiative_uses or ()
            if self.is_other_nomination(one.nomination_id) and one.award_id not in shared
        }
        honoured = {
            initiative
            for honour in self.standing
            if self.is_other_nomination(honour.nomination_id) and honour.award_id not in shared
            for initiative in honour.initiatives
        }
        keys = {one.id: build_initiative_key(one) for one in self.record.initiatives}
        spent_keys = {keys[id_] for id_ in (reserved | honoured) & keys.keys()}
        return frozenset(honoured.union(id_ for id_, key in keys.items() if key in spent_keys))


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
    return f"honour {honour.year}: {honour.award_id} ({honour.kind}){describe_import(honour)}"


def describe_rating(rating: Rating) -> str:
    """Format a rating as ``rating 2023: excellent``."""
    return f"rating {rating.year}: {rating.level}{describe_import(rating)}"


_IMPORT_MARK = " [imported #"


def mark_each_import_once(used: Iterable[str]) -> list[str]:
    """Shorten fact descriptions: of consecutive facts from one import, only the last names the import."""
    shortened = []
    for _, group in groupby(used, lambda fact: fact.partition(_IMPORT_MARK)[2]):
        *others, last = group
        shortened += [*(fact.partition(_IMPORT_MARK)[0] for fact in others), last]
    return shortened


def describe_import(fact: Honour | Rating | Initiative) -> str:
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


def build_boolean_result(is_met: bool, facts: tuple[tuple[str, str], ...]) -> RuleResult:
    return RuleResult(Answer.ELIGIBLE if is_met else Answer.NOT_ELIGIBLE, facts=facts)


def list_discipline_remedies(answer: Answer, year: int) -> tuple[str, ...]:
    """Return the ``would_change`` codes for a year affected by discipline."""
    if answer is Answer.CANNOT_TELL:
        return (f"attestation:{AFTER_DISCIPLINE}:{year}",)
    return (f"discipline:{year}",) if answer is Answer.NOT_ELIGIBLE else ()


def reject_as_already_rewarded(rewards: list[Honour], rewarded_fact: tuple[str, str], *remedies: str) -> RuleResult:
    awards = sorted({one.award_id for one in rewards})
    cancelling = sorted({f"cancellation:{one.award_id}:{one.year}" for one in rewards})
    used = tuple(sorted(describe_honour(one) for one in rewards))
    facts = (rewarded_fact, ("awards", ", ".join(awards)))
    return RuleResult(Answer.NOT_ELIGIBLE, used, (*remedies, *cancelling), facts)


def join_years(years: Iterable[int]) -> str:
    return ", ".join([str(year) for year in years])
