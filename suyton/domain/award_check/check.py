"""The award check: whether a nomination may be awarded, given the current facts about its nominee.

Imports, joins, new facts and other cases change the answer until the decision is issued, so the same check runs at every
step towards it. It forbids a repeated award, a second prize, an excess over a binding allowance, and a leader's award
for a unit that does not lead its bloc. Any other condition that is no longer met is the signer's to judge.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date, datetime

from suyton.domain import errors
from suyton.domain.award_check.duplicate_awards import (
    RESERVED,
    Progress,
    Repeat,
    Repeated,
    advise_on_repeated_achievement,
    list_repeated_honours,
    map_reservations,
)
from suyton.domain.award_check.namesakes import NamesakeEvidence, judge_namesake
from suyton.domain.award_check.warnings import (
    build_warning_finding,
    list_holds_and_measures,
    list_related_awards,
    list_similar_deeds,
)
from suyton.domain.decision.issuing.same_day_prizes import SameDayPrizes
from suyton.domain.movement.name_evasion_checks import check_movement_not_escaped
from suyton.domain.movement.state import Movement
from suyton.domain.nomination import appraisal
from suyton.domain.nomination.achievement_reservations import build_already_used_error
from suyton.domain.nomination.allowance_use import AllowanceUse, check_within_allowances
from suyton.domain.nomination.appraisal import Evidence
from suyton.domain.nomination.candidature import has_merit_year_just_begun
from suyton.domain.nomination.incidents.consultations import AgencyAnswer
from suyton.domain.nomination.state import Nomination
from suyton.domain.record.claim_facts import is_discipline_in_year
from suyton.domain.record.fact_acts import FactStanding, RecordedFact, Subject
from suyton.domain.record.linked_records import LinkedRecords
from suyton.domain.record.record import Answer, Finding, Honour, SubjectRecord
from suyton.domain.rules.award_rules import GeneralRuleId, Measure
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.working_days import to_local_date


@dataclass(frozen=True)
class FinalEvidence:
    """The current facts about a case's nominee, from all of their linked records."""

    record: SubjectRecord
    competing_repeats: tuple[Repeat, ...] = ()
    """Their other cases that have reserved the same achievement, year or once-only award, or share the decision."""
    allowance_uses: Sequence[AllowanceUse] = ()
    prizes: SameDayPrizes = field(default=SameDayPrizes())
    movements: Sequence[Movement] = ()
    """The movements of its province. They may be left out unless the case is for a movement."""
    leads_bloc: bool | None = None
    lacks_required_lead: bool = False
    appraisal_facts: Mapping[str, str] = field(default_factory=dict)
    """The audit facts of the appraisal that passed the case; empty if its route has none."""
    records: LinkedRecords = field(default=LinkedRecords(()))
    facts: tuple[RecordedFact, ...] = ()
    """All facts on their records, also those that are not confirmed."""
    other_cases: tuple[Nomination, ...] = ()
    """Their cases that are held, cancelled or refused for a violation, or for a deed of the same year."""
    namesakes: tuple[NamesakeEvidence, ...] = ()
    printed_title_ids: tuple[str, ...] = ()
    """The awards of their other titles of the year that are printed for signing, and not entered yet."""


@dataclass(frozen=True)
class AwardCheck:
    case: Nomination
    evidence: FinalEvidence
    rulebook: Rulebook | None
    """None if the case's rules are lost. Its conditions are then not judged again."""

    @property
    def nominee(self) -> Subject:
        """Return the current version of the nominee's record."""
        stored_records = (record for record in self.evidence.records.records if record.id == self.case.honoured_id)
        return next(stored_records, appraisal.build_nomination_subject(self.case))

    def list_repeats(self) -> list[Repeat]:
        honour_repeats = list_repeated_honours(self.case, self.evidence.record, self.rulebook)
        prize_repeats = [Repeat(Repeated.PRIZE, Progress.GRANTED)] if self.evidence.prizes.is_overpaid else []
        return [*honour_repeats, *self.evidence.competing_repeats, *prize_repeats]

    def check_may_reach(self, step: Progress) -> None:
        """Raise if a repeated award, a wrong prize deduction or an allowance bars the case from reaching ``step``.

        A repeat bars the case if it has reached ``step`` itself, or is on the same decision. A proposal is barred
        only by repeats that were granted.

        Raises:
            AchievementRewarded, AwardHeldOnce: at the appraisal, another case has the achievement or the award.
            AwardAlreadyHeld, AwardRepeated, PrizeAlreadyPaid: the nominee would be rewarded twice.
            NotLeading: the award is for the leader of its bloc, and its unit does not lead.
            StateOrderUnnamed: its letter is not signed yet, and would not say which order it asks for.
            OtherTitleNotIssued: its prize was reduced by one that has not been paid.
            AllowanceUsedUp, AllowanceReasonNeeded, MovementNotEntered: the case lacks a place.
        """
        if self.evidence.lacks_required_lead and step >= Progress.DRAFTED:
            raise errors.NotLeading(name=self.case.honoured_name, award=self.case.award_id, nomination=self.case.id)

        if step in {Progress.DRAFTED, Progress.SIGNED} and self.case.particulars.lacks_state_order(self.case.award_id):
            raise errors.StateOrderUnnamed(name=self.case.honoured_name, nomination=self.case.id)

        blocking_progress = Progress.GRANTED if step is Progress.PROPOSED else step
        for repeat in self.list_repeats():
            if repeat.progress >= blocking_progress or repeat.is_on_same_decision:
                raise self._build_refusal(repeat, step)

        if step is Progress.GRANTED and self.evidence.prizes.is_underpaid:
            raise errors.OtherTitleNotIssued(name=self.case.honoured_name)
        check_movement_not_escaped(self.case, self.evidence.movements)
        check_within_allowances(self.case, self.evidence.allowance_uses)

    def list_findings(self, at: datetime, min_progress: Progress = Progress.PASSED) -> tuple[Finding, ...]:
        """List findings against the award: repeats that have come at least so far, unmet conditions and warnings."""
        repeats = (self.describe(repeat) for repeat in self.list_repeats() if repeat.progress >= min_progress)
        return tuple(dict.fromkeys((*repeats, *self._list_unmet_conditions(at), *self.list_warnings(at))))

    def has_similar_award_entered_since(self, at: datetime) -> bool:
        """Return whether an award that may be for the case's deed was imported or declared after ``at``."""
        honours = tuple(
            fact.content
            for fact in self.evidence.facts
            if isinstance(fact.content, Honour)
            and fact.standing is FactStanding.CONFIRMED
            and (fact.declared_at or at) > at
        )
        return any(list_similar_deeds(self.case, replace(self.evidence.record, honours=honours), cases=()))

    def describe(self, repeat: Repeat) -> Finding:
        case = self.case
        code_suffix = "granted" if repeat.progress is Progress.GRANTED else "pending"
        params = {
            "achievement": case.achievement_name or case.achievement_id,
            "year": str(case.year),
            "award": case.award_id,
            "decision": repeat.decision_number or "–",
        }
        code = f"repeat.{repeat.kind}_{code_suffix}" if repeat.kind in RESERVED else f"repeat.{repeat.kind}"
        return Finding(
            rule_id=f"repeat_{repeat.kind}",
            answer=Answer.NOT_ELIGIBLE,
            source="",
            confirmed=True,
            code=code,
            facts=tuple(params.items()),
        )

    def _build_refusal(self, repeat: Repeat, step: Progress) -> errors.DomainError:
        """Choose the error, and the advice in it, for a case that would repeat an award at this step."""
        case = self.case
        if step is Progress.PASSED and repeat.nomination_id and repeat.kind in RESERVED:
            reservation = map_reservations(case)[repeat.kind]
            return build_already_used_error(reservation, repeat.nomination_id, repeat.decision_number)
        if repeat.kind is Repeated.PRIZE:
            return errors.PrizeAlreadyPaid(name=case.honoured_name, nomination=case.id, variant=step.name.lower())
        if repeat.kind is Repeated.AWARD and step >= Progress.DRAFTED:
            return errors.AwardAlreadyHeld(
                name=case.honoured_name, award=case.award_id, nomination=case.id, variant=step.name.lower()
            )

        findings = appraisal.findings_to_json([self.describe(repeat)])
        advice_params = {"variant": "same_decision" if repeat.kind is Repeated.DECISION else step.name.lower()}
        if (repeat.kind, step) == (Repeated.ACHIEVEMENT, Progress.PROPOSED):
            advice_params = advise_on_repeated_achievement(case, self.list_repeats(), self.evidence.movements)
        return errors.AwardRepeated(name=case.honoured_name, findings=findings, nomination=case.id, **advice_params)

    def list_warnings(self, at: datetime) -> Iterator[Finding]:
        """Yield warnings that refuse nothing, such as a hold on another case, a namesake or a similar deed."""
        case = self.case
        evidence = self.evidence
        record = self.evidence.record

        yield from list_holds_and_measures(case, evidence.facts, evidence.other_cases, at)
        yield from list_related_awards(case, record, evidence.other_cases, self.rulebook)
        for namesake in evidence.namesakes:
            yield from judge_namesake(case, namesake, self.rulebook, at)
        yield from (
            build_warning_finding("repeat.prize_printed", award=award_id) for award_id in evidence.printed_title_ids
        )

        if has_merit_year_just_begun(case.kind, case.achieved_to or date(case.year, 12, 31), to_local_date(at)):
            yield build_warning_finding("year.just_begun", year=str(case.year))
        if self.evidence.prizes.is_underpaid:
            yield build_warning_finding("repeat.prize_unpaid")

        is_disciplined = any(
            not discipline.of_member and is_discipline_in_year(discipline, case.year)
            for discipline in record.disciplines
        )
        if is_disciplined and self.rulebook and not self.rulebook.general_rule(GeneralRuleId.DISCIPLINE_PERIOD):
            yield build_warning_finding("discipline_period.not_judged", year=str(case.year))

    def _list_unmet_conditions(self, at: datetime) -> Iterator[Finding]:
        """Yield each condition that fails now, or that was proven at the appraisal and no longer is."""
        evidence = self.evidence
        appraisal_facts = self.evidence.appraisal_facts
        if self.rulebook is None:
            return

        current_evidence = Evidence(evidence.record, evidence.leads_bloc)
        verdict = appraisal.judge_nomination_eligibility(self.case, current_evidence, self.rulebook, at).verdict
        # A finding with an empty ground id applies to every ground.
        ground_ids = {"", appraisal_facts.get("verdict_ground") or verdict.ground_id}
        open_questions = set(appraisal_facts.get("open_questions", "").split(", "))

        for finding in verdict.findings:
            if finding.ground_id not in ground_ids or _is_about_repeat(finding):
                continue
            was_proven = appraisal_facts.get("verdict") == Answer.ELIGIBLE or (
                "verdict" in appraisal_facts and not open_questions.issuperset(finding.would_change)
            )
            if finding.answer is Answer.NOT_ELIGIBLE or (finding.answer is Answer.CANNOT_TELL and was_proven):
                yield finding


def list_objections(case: Nomination) -> list[Finding]:
    """List the agencies that objected to the award, for its audit entry. The signer sees what they wrote."""
    agency_names = (
        consultation.agency_name for consultation in case.consultations if consultation.answer is AgencyAnswer.NEGATIVE
    )
    return [build_warning_finding("opinion.negative", agency=name) for name in agency_names]


def _is_about_repeat(finding: Finding) -> bool:
    repeat_rule_ids = GeneralRuleId.ONE_REWARD, GeneralRuleId.ONE_REWARD_A_YEAR, Measure.NEVER_HELD
    return finding.code.partition(".")[0] in repeat_rule_ids
