"""Reads the evidence against which a nomination's conditions are checked."""

from dataclasses import replace

from sqlalchemy import select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.organisation.rulebooks import find_archived_rulebook
from suyton.adapters.persistence.records.namesakes import read_namesakes
from suyton.adapters.persistence.records.record_conflicts import (
    list_live_cases,
)
from suyton.adapters.persistence.records.record_links import (
    find_record_of_unit,
)
from suyton.adapters.persistence.records.reservations import read_achievement_periods, read_claim_holders
from suyton.adapters.persistence.records.subject_files import ReaderUnits, build_subject_records, read_subject_files
from suyton.adapters.persistence.tables.cases import NominationRow, RoundRow
from suyton.domain.final_check.duplicate_awards import Repeated
from suyton.domain.final_check.namesakes import list_namesake_repeats
from suyton.domain.nomination.appraisal import Evidence, EvidenceQuestion
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.reservations import build_achievement_key
from suyton.domain.record.fact_acts import Subject
from suyton.domain.record.linked_records import LinkedRecords
from suyton.domain.round.state import leads_bloc


def read_eligibility_evidence(session: Session, query: EvidenceQuestion, reader_units: ReaderUnits = None) -> Evidence:
    """Read the nominee's records, whether it tops its round's scores, and which other case uses its achievement."""
    # A record that belongs to another unit is neither used nor revealed.
    subject = find_record_of_unit(session, query.subject.id, query.subject.unit_id) or query.subject
    (file,) = read_subject_files(session, [subject], None, reader_units)
    (record,) = build_subject_records(session, [file])
    namesake_repeats = _list_namesake_repeats(session, subject, query)
    return Evidence(
        # The case decides the subject's kind: a unit may be a collective or an enterprise.
        record=replace(record, kind=query.subject.kind),
        leads_bloc=_is_top_scorer_in_round(session, query),
        achievement_used_by=_find_case_using_achievement(session, query, file.linked),
        parallel_stages=_list_parallel_case_stages(session, query, file.linked) if query.once_only_award_id else (),
        namesake_awards=(query.once_only_award_id,) if Repeated.AWARD in namesake_repeats else (),
        is_partial=file.is_partial,
        is_namesake_rewarded=Repeated.ACHIEVEMENT in namesake_repeats,
    )


def _list_namesake_repeats(session: Session, nominee: Subject, query: EvidenceQuestion) -> set[Repeated]:
    """List what a stored nomination would reward twice if a namesake of its nominee were the same person."""
    if not (query.once_only_award_id or query.achievement_id):
        return set()
    case = session.scalar(select(NominationRow.state).filter_by(id=query.nomination_id, award_id=query.award_id))
    if case is None or not (namesakes := read_namesakes(session, [case], [nominee])[0]):
        return set()
    rulebook = find_archived_rulebook(session, case.pack_id, case.pack_sha256)
    return {repeat.what for namesake in namesakes for repeat in list_namesake_repeats(case, namesake, rulebook)}


def _list_parallel_case_stages(
    session: Session, query: EvidenceQuestion, nominee: LinkedRecords
) -> tuple[NominationStage, ...]:
    """List the stages of the nominee's other open or awarded cases for the same award."""
    cases = list_live_cases(session, nominee, NominationRow.award_id == query.once_only_award_id)
    return tuple(sorted(case.stage for case in cases if case.id != query.nomination_id))


def _is_top_scorer_in_round(session: Session, evidence_query: EvidenceQuestion) -> bool | None:
    """Return whether the unit has its bloc's top score; None for other nominees, or before scores are adopted."""
    unit_id = evidence_query.subject.unit_id
    if evidence_query.subject.id != unit_id:
        return None
    round_ = session.scalar(select(RoundRow.state).where(RoundRow.id == evidence_query.round_id))
    if round_ is None:
        return None
    rulebook = find_archived_rulebook(session, round_.pack_id, round_.pack_sha256)
    return leads_bloc(round_, unit_id, evidence_query.award_id, rulebook)


def _find_case_using_achievement(session: Session, query: EvidenceQuestion, nominee: LinkedRecords) -> str:
    """Return the id of another case that claims the nominee's achievement, unless for a separate period, or ""."""
    if not query.achievement_id:
        return ""
    keys = [("achievement", build_achievement_key(record_id, query.achievement_id)) for record_id in nominee.ids]
    holder_ids = {case_id for case_ids in read_claim_holders(session, keys).values() for case_id in case_ids}
    other_ids = holder_ids - {query.nomination_id}
    periods = read_achievement_periods(session, {*other_ids, query.nomination_id}) if other_ids else {}
    own_period = periods.get(query.nomination_id)
    return min(
        (case_id for case_id in other_ids if not (own_period and own_period.is_separate_from(periods[case_id]))),
        default="",
    )
