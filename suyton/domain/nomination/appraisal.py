"""Appraisal: evaluate a nomination's claim against the subject's record.

A claim that fails is refused with the findings. An inconclusive claim passes only with a reason,
and the audit log records who passed it; or it is refused, if the province's ``policy.unproven``
says so.
"""

import json
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from datetime import date, datetime, timedelta

from suyton.domain import errors
from suyton.domain.calendar import HANOI
from suyton.domain.nomination.incidents import Outcome, RefusalGround
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import CANCELLED_STAGES, CLOSED, NominationAct, NominationStage, tags_of
from suyton.domain.procedure import Act, Step
from suyton.domain.record import keeping
from suyton.domain.record.eligibility import judge
from suyton.domain.record.keeping import FactStanding, RecordedFact, Subject
from suyton.domain.record.record import Answer, Claim, Finding, Honour, SubjectRecord, Verdict
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.rules.terms import CommendationKind, GeneralRuleId, Measure, Unproven


@dataclass(frozen=True)
class EvidenceQuestion:
    """A query for the recorded evidence on one nomination's claim."""

    subject: Subject
    """As the nomination names it. A subject without a record is judged on an empty one."""
    nomination_id: str
    round_id: str = ""
    achievement_id: str = ""


@dataclass(frozen=True)
class Evidence:
    """A snapshot of the evidence on which a claim is judged."""

    record: SubjectRecord
    leads_bloc: bool | None = None
    """Whether the unit leads its bloc by adopted scores; None where that is not known."""
    achievement_used_by: str = ""
    """Another live case that has the same achievement, or empty."""


@dataclass(frozen=True)
class Judgement:
    """The verdict of the rules, with the evidence used."""

    verdict: Verdict
    evidence: Evidence


def build_evidence_query(nomination: Nomination) -> EvidenceQuestion:
    """Build the evidence query for a nomination."""
    return EvidenceQuestion(subject_of(nomination), nomination.id, nomination.round_id, nomination.achievement_id)


def claim_of(nomination: Nomination, leads_bloc: bool | None, at: datetime) -> Claim:
    """Build the claim that a case makes, judged on the day of ``at`` in Vietnam."""
    return Claim(
        award_id=nomination.award_id,
        year=nomination.year,
        kind=nomination.kind,
        ground_id=nomination.ground_id,
        achievement_id=nomination.achievement_id,
        achievement_name=nomination.achievement_name,
        initiatives=nomination.initiatives,
        on=at.astimezone(HANOI).date(),
        leads_bloc=leads_bloc,
        movement_years=_movement_years(nomination),
        nomination_id=nomination.id,
    )


def judge_nomination(nomination: Nomination, evidence: Evidence, rulebook: Rulebook, at: datetime) -> Judgement:
    """Evaluate a nomination's claim against the evidence, under its own rulebook."""
    claim = claim_of(nomination, evidence.leads_bloc, at)
    return Judgement(judge(evidence.record, claim, rulebook), evidence)


def check_passes(verdict: Verdict, rulebook: Rulebook, why: str) -> None:
    """Check that the verdict allows the nomination to pass appraisal.

    Raises:
        NotEligible: the claim fails on confirmed facts.
        EligibilityUnproven: the verdict is inconclusive, and the rule pack refuses such claims.
        PassUnexplained: the verdict is inconclusive, and no reason for passing is given.
    """
    if verdict.answer is Answer.NOT_ELIGIBLE:
        failing = decisive_findings(verdict, Answer.NOT_ELIGIBLE)
        raise errors.NotEligible(findings=findings_to_json(failing))
    if verdict.answer is Answer.CANNOT_TELL:
        left = decisive_findings(verdict, Answer.CANNOT_TELL)
        open_ = findings_to_json(left)
        if rulebook.unproven is Unproven.REFUSE:
            raise errors.EligibilityUnproven(findings=open_)
        if not why:
            raise errors.PassUnexplained(findings=open_, open=str(len(left)))


def decisive_findings(verdict: Verdict, answer: Answer) -> tuple[Finding, ...]:
    """List the findings with this answer, from the general rules and the verdict's ground."""
    near = {"", verdict.ground_id}
    return tuple(one for one in verdict.findings if one.answer is answer and one.ground_id in near)


def verdict_facts(verdict: Verdict, passed_by: str) -> dict[str, str]:
    """Return a verdict's audit log facts, including who passed an inconclusive claim."""
    open_ = [needed_fact for one in decisive_findings(verdict, Answer.CANNOT_TELL) for needed_fact in one.would_change]
    return {
        "verdict": verdict.answer.value,
        "verdict_ground": verdict.ground_id,
        "open_questions": ", ".join(dict.fromkeys(open_)),
        "let_pass_by": passed_by if verdict.answer is Answer.CANNOT_TELL else "",
    }


def refusal_outcome(ground: RefusalGround | None, judgement: Judgement | None) -> Outcome:
    """Return the outcome code of a refusal. The judgement may identify the missed standard."""
    if judgement is not None and ground in {None, RefusalGround.STANDARDS}:
        if _is_rewarded(judgement):
            return Outcome.REFUSED_DUPLICATE_ACHIEVEMENT
        if _misses_a_used_initiative(judgement.verdict):
            return Outcome.REFUSED_INITIATIVE_USED
    return Outcome.REFUSED if ground is None else Outcome(f"refused_{ground.value}")


def _is_rewarded(judgement: Judgement) -> bool:
    if judgement.evidence.achievement_used_by:
        return True
    failing = decisive_findings(judgement.verdict, Answer.NOT_ELIGIBLE)
    once = {GeneralRuleId.ONE_REWARD, GeneralRuleId.ONE_REWARD_A_YEAR}
    return any(one.rule_id in once for one in failing)


def _misses_a_used_initiative(verdict: Verdict) -> bool:
    """Return whether an initiative was excluded as already used, and one is now missing."""
    left_out = f"{GeneralRuleId.INITIATIVE_ONCE}.left_out"
    if all(one.code != left_out for one in verdict.findings):
        return False
    missed = (*decisive_findings(verdict, Answer.NOT_ELIGIBLE), *decisive_findings(verdict, Answer.CANNOT_TELL))
    return any(one.code.startswith(f"{Measure.INITIATIVE}.") for one in missed)


def _movement_years(nomination: Nomination) -> int | None:
    """Count the whole years of the movement under review, first and last day included."""
    first, last = nomination.achieved_from, nomination.achieved_to
    if nomination.kind is not CommendationKind.MOVEMENT or first is None or last is None:
        return None
    end = last + timedelta(days=1)
    begun = (end.month, end.day) < (first.month, first.day)
    return max(0, end.year - first.year - begun)


def findings_to_json(findings: Iterable[Finding]) -> str:
    """Serialise findings for a refusal as JSON, so that each client can localise them."""
    return json.dumps(
        [
            {
                "rule": one.rule_id,
                "code": one.code,
                "source": one.source,
                "facts": dict(one.facts),
                "would_change": list(one.would_change),
            }
            for one in findings
        ],
        ensure_ascii=False,
    )


def subject_of(nomination: Nomination) -> Subject:
    """Return the subject on whose record the award goes.

    A name that is only given for printing does not rename a unit.
    """
    return Subject(
        nomination.honoured_id,
        nomination.subject_kind,
        nomination.subject_name if nomination.subject_id else nomination.unit_name,
        nomination.unit_id,
        nomination.standing_body_id,
    )


def honour_id(nomination: Nomination) -> str:
    """Return the id of the one honour that a nomination puts on the record."""
    return f"h-{nomination.id}"


def name_on_record(on_record: str, before: Nomination, step: Step[Nomination]) -> str:
    """Return the name that the subject's record has after a step.

    A correction renames it. A proposal made again and an annulled correction do so only while the
    record has the name that they replace: another award's correction may have renamed it since.
    """
    name = step.state.subject_name
    is_from_record = step.entry.tag in tags_of(NominationAct.AWARD, NominationAct.FORWARD)
    if not name or name == before.subject_name or is_from_record:
        return on_record
    is_corrected = step.entry.tag in tags_of(NominationAct.CORRECT)
    return name if is_corrected or on_record == before.subject_name else on_record


def honour_of(case: Nomination) -> Honour:
    """Build the honour that an award writes on the record."""
    return Honour(
        award_id=case.award_id,
        year=case.year,
        kind=case.kind,
        achievement_id=case.achievement_id,
        achievement_name=case.achievement_name,
        initiatives=case.initiatives,
        decision_number=case.decision_number,
        decided_on=_decided_on(case),
        nomination_id=case.id,
    )


def update_honour_from_case(
    subject: Subject, fact: RecordedFact, step: Step[Nomination], act: Act
) -> Step[RecordedFact]:
    """Update a recorded honour after its award was cancelled, undone or renumbered."""
    stage, honour = step.state.stage, honour_of(step.state)
    is_cancelled = stage in CANCELLED_STAGES
    if not is_cancelled and stage is not NominationStage.AWARDED:
        return keeping.retract_honour(subject, fact, act)
    if is_cancelled and fact.standing is FactStanding.DECIDED:
        return keeping.annul_honour(subject, fact, honour, act)
    return keeping.amend_honour(subject, fact, replace(honour, cancelled=is_cancelled), act)


def _decided_on(case: Nomination) -> date:
    """Return the date of the decision, in Vietnam time."""
    return (case.decided_at or case.stage_since).astimezone(HANOI).date()


_S = NominationStage

RESERVING_STAGES = frozenset(
    {_S.AWAITING_COUNCIL, _S.IN_COUNCIL, _S.AWAITING_DECISION, _S.IN_SIGNING, _S.AWARDED, _S.FORWARDED}
)
"""Stages in which a case has reserved its achievement, year and initiatives.

A forwarded case is still undecided, so it keeps them.
"""

RELEASING_STAGES = (CLOSED - RESERVING_STAGES) | {_S.IN_RECOVERY}
"""Stages in which a case releases those reservations."""


@dataclass(frozen=True)
class Use:
    """An achievement, year or initiative that a live case reserves. ``key`` is unique per kind."""

    what: str
    """``achievement``, ``year`` or ``initiative``."""
    key: str
    name: str
    """As the unit calls it."""
    beside: tuple[str, ...] = ()
    """Cases for these awards may use it too."""


def uses_of(nomination: Nomination) -> tuple[Use, ...]:
    """List what the case reserves, sorted so that concurrent cases lock in the same order."""
    return tuple(sorted(_uses(nomination), key=lambda use: (use.what, use.key)))


def _uses(nomination: Nomination) -> Iterator[Use]:
    if nomination.achievement_id:
        key = achievement_key(nomination.honoured_id, nomination.achievement_id)
        yield Use("achievement", key, nomination.achievement_name or nomination.achievement_id)
    if nomination.rewards_year:
        yield Use("year", f"{nomination.honoured_id}/{nomination.year}", str(nomination.year))
    for initiative in dict.fromkeys(nomination.initiatives):
        yield Use("initiative", initiative, initiative, nomination.shares_initiatives_with)


def achievement_key(subject_id: str, achievement_id: str) -> str:
    """Build a per-subject key: several subjects may each be rewarded once for a shared deed."""
    return f"{subject_id}/{achievement_id}"


def starts_using(before: NominationStage | None, after: NominationStage) -> bool:
    """Return whether this change of stage makes the case reserve what it uses."""
    return after in RESERVING_STAGES and before not in RESERVING_STAGES


def already_used_error(use: Use, nomination: str, decision: str) -> errors.DomainError:
    """Build the refusal for something that another case has already reserved."""
    by = decision or "–"
    if use.what == "initiative":
        return errors.InitiativeUsed(initiative=use.name, nomination=nomination, decision=by)
    return errors.AchievementRewarded(achievement=use.name, nomination=nomination, decision=by)
