"""Reads the evidence against which a nomination's conditions are checked."""

from dataclasses import replace

from sqlalchemy import select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.organisation.rulebooks import find_archived_rulebook
from suyton.adapters.persistence.records.achievement_reservations import read_achievement_periods, read_claim_holders
from suyton.adapters.persistence.records.linked_record_loading import (
    ReaderUnits,
    build_subject_records,
    read_subject_files,
)
from suyton.adapters.persistence.records.namesakes import read_namesakes
from suyton.adapters.persistence.records.record_conflicts import (
    list_live_cases,
)
from suyton.adapters.persistence.records.record_links import (
    find_record_of_unit,
)
from suyton.adapters.persistence.tables.cases import NominationRow, RoundRow
from suyton.domain.final_check.duplicate_awards import Repeated
from suyton.domain.final_check.namesakes import list_namesake_repeats
from suyton.domain.nomination.achievement_reservations import build_achievement_key
from suyton.domain.nomination.appraisal import Evidence, EvidenceQuestion
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.record.fact_acts import Subject
from suyton.domain.record.linked_records import LinkedRecords
from suyton.domain.round.state import leads_bloc


def read_eligibility_evidence(
    session: Session, question: EvidenceQuestion, reader_units: ReaderUnits = None
) -> Evidence:
    """Read the nominee's records, whether it tops its round's scores, and which other case uses its achievement."""
    # A record that belongs to another unit is neither used nor revealed.
    nominee = find_record_of_unit(session, question.subject.id, question.subject.unit_id) or question.subject
    (subject_file,) = read_subject_files(session, [nominee], reader_units=reader_units)
    (record,) = build_subject_records(session, [subject_file])
    namesake_repeats = _list_namesake_repeats(session, nominee, question)
    return Evidence(
        # The case decides the subject's kind: a unit may be a collective or an enterprise.
        record=replace(record, kind=question.subject.kind),
        leads_bloc=_is_top_scorer_in_round(session, question),
        achievement_used_by=_find_case_using_achievement(session, question, subject_file.linked),
        parallel_stages=_list_parallel_case_stages(session, question, subject_file.linked)
        if question.once_only_award_id
        else (),
        namesake_awards=(question.once_only_award_id,) if Repeated.AWARD in namesake_repeats else (),
        is_partial=subject_file.is_partial,
        is_namesake_rewarded=Repeated.ACHIEVEMENT in namesake_repeats,
    )


def _list_namesake_repeats(session: Session, nominee: Subject, question: EvidenceQuestion) -> set[Repeated]:
    """List what a stored nomination would reward twice if a namesake of its nominee were the same person."""
    if not (question.once_only_award_id or question.achievement_id):
        return set()
    case = session.scalar(select(NominationRow.state).filter_by(id=question.nomination_id, award_id=question.award_id))
    if case is None or not (namesakes := read_namesakes(session, [case], [nominee])[0]):
        return set()
    rulebook = find_archived_rulebook(session, case.pack_id, case.pack_sha256)
    return {repeat.kind for namesake in namesakes for repeat in list_namesake_repeats(case, namesake, rulebook)}


def _list_parallel_case_stages(
    session: Session, question: EvidenceQuestion, nominee: LinkedRecords
) -> tuple[NominationStage, ...]:
    """List the stages of the nominee's other open or awarded cases for the same award."""
    cases = list_live_cases(session, nominee, NominationRow.award_id == question.once_only_award_id)
    return tuple(sorted(case.stage for case in cases if case.id != question.nomination_id))


def _is_top_scorer_in_round(session: Session, question: EvidenceQuestion) -> bool | None:
    """Return whether the unit has its bloc's top score; None for other nominees, or before scores are adopted."""
    unit_id = question.subject.unit_id
    if question.subject.id != unit_id:
        return None
    round_ = session.scalar(select(RoundRow.state).where(RoundRow.id == question.round_id))
    if round_ is None:
        return None
    rulebook = find_archived_rulebook(session, round_.pack_id, round_.pack_sha256)
    return leads_bloc(round_, unit_id, question.award_id, rulebook)


def _find_case_using_achievement(session: Session, question: EvidenceQuestion, linked_records: LinkedRecords) -> str:
    """Return the id of another case that claims the nominee's achievement, unless for a separate period, or ""."""
    if not question.achievement_id:
        return ""
    claim_keys = [
        ("achievement", build_achievement_key(record_id, question.achievement_id)) for record_id in linked_records.ids
    ]
    holder_ids = {case_id for case_ids in read_claim_holders(session, claim_keys).values() for case_id in case_ids}
    other_case_ids = holder_ids - {question.nomination_id}
    periods_by_case_id = (
        read_achievement_periods(session, {*other_case_ids, question.nomination_id}) if other_case_ids else {}
    )
    this_period = periods_by_case_id.get(question.nomination_id)
    return min(
        (
            case_id
            for case_id in other_case_ids
            if not (this_period and this_period.is_separate_from(periods_by_case_id[case_id]))
        ),
        default="",
    )
