"""Reconstruct a case as of a past time, from its current state and its audit log."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import date, datetime

from suyton.domain.audit import OLD_NAME_FACT, Entry
from suyton.domain.documents import DocumentReference
from suyton.domain.nomination.disclosure import Past, reset_undisclosed_fields
from suyton.domain.nomination.dossier_versions import list_removed_papers
from suyton.domain.nomination.incidents import LISTED_BY_MISTAKE, Complaint, Objection, Publication
from suyton.domain.nomination.nomination import (
    ACTS_ADDING_PAPERS,
    DEFAULT_OUTCOMES,
    Nomination,
    act_sets_outcome,
    find_stage_after_resubmission,
    merge_dossier_papers,
)
from suyton.domain.nomination.particulars import Particulars
from suyton.domain.nomination.procedure import (
    CANCELLED_STAGES,
    PROCEDURE,
    NominationAct,
    NominationStage,
    list_audit_tags,
)

PROPOSAL_TAGS = list_audit_tags(NominationAct.PROPOSE)
_SUMMARY_WRITING_TAGS = list_audit_tags(NominationAct.PROPOSE, NominationAct.RESUBMIT)
_PAPER_ADDING_TAGS = list_audit_tags(*ACTS_ADDING_PAPERS)
_UNDO_TAGS = list_audit_tags(NominationAct.TAKE_BACK)
_RETENTION_TAGS = list_audit_tags(NominationAct.KEEP)
_ACTS_BY_TAG = {row.tag: row.act for row in PROCEDURE.transitions}


def rewind_nomination(case: Nomination, entries: Sequence[Entry], at: datetime) -> Nomination:
    """Return the case without what happened after ``at``, given all its audit entries.

    The caller sets the stage and the other fields that lists show. The audit log does not store the
    unit's summary or the particulars, so they are left out if they may have been rewritten since.
    """
    so_far = [entry for entry in entries if entry.at <= at]
    later_tags = {entry.tag for entry in entries[len(so_far) :]}
    if not later_tags:
        return case
    revision = len(so_far)
    so_far = _drop_undone_entries(so_far)
    earlier_tags = {entry.tag for entry in so_far}
    is_received = case.received_at is not None and case.received_at <= at
    late = case.lateness
    published = case.publication
    if late and not earlier_tags & list_audit_tags(NominationAct.WAIVE_LATENESS):
        late = replace(late, waived_by="", reason="")
    retention = next((one for one in reversed(so_far) if one.tag in _RETENTION_TAGS), None)
    then = reset_undisclosed_fields(
        case,
        lambda field: field.past in {Past.IN_AUDIT_LOG, Past.FORGOTTEN},
        revision=revision,
        reason=_find_past_reason(so_far),
        summary="" if later_tags & _SUMMARY_WRITING_TAGS else case.summary,
        merit="" if later_tags & _SUMMARY_WRITING_TAGS else case.merit,
        particulars=Particulars() if later_tags & _SUMMARY_WRITING_TAGS else _find_past_particulars(case, at),
        subject_name=_find_past_name(case, entries, at),
        dossier=_list_submitted_papers(so_far),
        returned_from=_find_past_resume_stage(case, so_far),
        received_at=case.received_at if is_received else None,
        lateness=late if is_received else None,
        publication=_rewind_public_objection_period(published, earlier_tags, at) if published and is_received else None,
        recovery=case.recovery if case.stage in CANCELLED_STAGES else None,
        allowance_reason=case.allowance_reason if case.allowance_reason and case.allowance_reason.at <= at else None,
        kept_until=date.fromisoformat(retention.facts["until"]) if retention else None,
        **{name: tuple(filter(None, (one.rewind(at) for one in parts))) for name, parts in case.parts_by_field.items()},
    )
    return then.with_complaints(_rewind_complaint(one, at) for one in case.complaints if one.at <= at)


def _drop_undone_entries(entries: Sequence[Entry]) -> list[Entry]:
    remaining: list[Entry] = []
    for entry in entries:
        if entry.tag in _UNDO_TAGS:
            remaining.pop()
        else:
            remaining.append(entry)
    return remaining


def _find_past_name(case: Nomination, entries: Sequence[Entry], at: datetime) -> str:
    respellings = [entry for entry in entries if entry.at > at and entry.facts.get(OLD_NAME_FACT)]
    return respellings[0].facts[OLD_NAME_FACT] if respellings and not case.destroyed_at else case.subject_name


def _find_past_particulars(case: Nomination, at: datetime) -> Particulars:
    later_corrections = [correction for correction in case.spelling_corrections if correction.at > at]
    return later_corrections[0].old_particulars if later_corrections else case.particulars


def _find_past_reason(entries: Sequence[Entry]) -> str:
    for entry in reversed(entries):
        act = _ACTS_BY_TAG.get(entry.tag)
        if act is not None and act_sets_outcome(act, entry.stage_from, entry.stage_to):
            return entry.reason if act in DEFAULT_OUTCOMES and entry.reason != LISTED_BY_MISTAKE else ""
    return ""


def _list_submitted_papers(entries: Sequence[Entry]) -> tuple[DocumentReference, ...]:
    """List the papers handed in since the nomination was last proposed."""
    papers: tuple[DocumentReference, ...] = ()
    for entry in entries:
        if entry.tag in _PAPER_ADDING_TAGS:
            papers = merge_dossier_papers(() if entry.tag in PROPOSAL_TAGS else papers, entry.attachments)
            papers = tuple(one for one in papers if (one.kind, one.sha256) not in list_removed_papers(entry))
    return papers


def _find_past_resume_stage(case: Nomination, entries: Sequence[Entry]) -> NominationStage | None:
    if case.stage not in {NominationStage.RETURNED, NominationStage.REFUSED}:
        return None
    before = next(one.stage_from for one in reversed(entries) if one.stage_from != case.stage)
    return find_stage_after_resubmission(replace(case, stage=NominationStage(before)), case.stage)


def _rewind_public_objection_period(publication: Publication, earlier_tags: set[str], at: datetime) -> Publication:
    objections = tuple(_rewind_objection(one, at) for one in publication.objections if one.at <= at)
    until = publication.until if earlier_tags & list_audit_tags(NominationAct.INVITE_OBJECTIONS) else None
    return replace(publication, until=until, objections=objections)


def _rewind_objection(objection: Objection, at: datetime) -> Objection:
    is_answered = objection.answered_at is not None and objection.answered_at <= at
    return objection if is_answered else replace(objection, answer="", answered_at=None)


def _rewind_complaint(complaint: Complaint, at: datetime) -> Complaint:
    is_answered = complaint.answered_at is not None and complaint.answered_at <= at
    return complaint if is_answered else replace(complaint, upheld=None, answer="", answered_at=None)
