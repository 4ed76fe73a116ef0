"""Checks a passed case against the record as it is now, which imports, joins and new facts may have changed."""

from collections.abc import Collection, Mapping
from dataclasses import dataclass
from datetime import datetime

from suyton.domain import errors
from suyton.domain.nomination.appraisal import Evidence, judge_nomination_eligibility, list_decisive_findings
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.record.award_names import recognise_imported_awards
from suyton.domain.record.record import Answer, Finding, SubjectRecord
from suyton.domain.round.bloc_round import BlocRound
from suyton.domain.round.score_table import list_top_scoring_units
from suyton.domain.rules.rulebook import Rulebook

_DECIDING_STAGES = {NominationStage.IN_SIGNING, NominationStage.FORWARDED, NominationStage.AWARDED}


@dataclass(frozen=True)
class CurrentRecord:
    """What is known now of a case's nominee, on all records that are linked to theirs."""

    record: SubjectRecord
    other_cases: Mapping[str, NominationStage]
    """For a once-only award: the nominee's other open or awarded cases for it, by id."""


def check_not_already_held(
    case: Nomination, current: CurrentRecord, decided_with: Collection[str], rulebook: Rulebook
) -> None:
    """Raise if the nominee holds this once-only award, or gets it by another case on this or another decision."""
    holds = any(
        one.award_id == case.award_id and one.nomination_id != case.id and not one.cancelled
        for one in recognise_imported_awards(current.record, rulebook.awards).honours
    )
    is_getting = any(id_ in decided_with or stage in _DECIDING_STAGES for id_, stage in current.other_cases.items())
    if case.is_once_only and (holds or is_getting):
        raise errors.AwardAlreadyHeld(name=case.honoured_name, award=case.award_id, nomination=case.id)


def list_unmet_conditions(
    case: Nomination,
    current: CurrentRecord,
    round_: BlocRound | None,
    rulebook: Rulebook,
    at: datetime,
    *,
    was_proven: bool,
) -> tuple[Finding, ...]:
    """List the conditions that fail now, or that are in doubt although the appraisal found them all proven."""
    leaders = list_top_scoring_units(round_.scores) if round_ and not case.subject_id else ()
    leads_bloc = case.unit_id in leaders if leaders else None
    evidence = Evidence(current.record, leads_bloc, parallel_stages=tuple(current.other_cases.values()))
    verdict = judge_nomination_eligibility(case, evidence, rulebook, at).verdict
    is_worse = verdict.answer is Answer.NOT_ELIGIBLE or (was_proven and verdict.answer is Answer.CANNOT_TELL)
    return list_decisive_findings(verdict, verdict.answer) if is_worse else ()
