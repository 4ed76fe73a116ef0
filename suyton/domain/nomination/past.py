"""Reconstruct a case as of a past time, from its current state and its audit log."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import date, datetime

from suyton.domain.audit import Entry
from suyton.domain.documents import DocumentReference
from suyton.domain.nomination.disclosure import Past, leave_out
from suyton.domain.nomination.incidents import AgencyAnswer, Complaint, Consultation, Hold, Objection, Publication
from suyton.domain.nomination.nomination import ADDS_PAPERS, Nomination, returned_from, sets_result, with_papers
from suyton.domain.nomination.particulars import Particulars
from suyton.domain.nomination.procedure import CANCELLED_STAGES, PROCEDURE, NominationAct, NominationStage, tags_of

_A = NominationAct
PROPOSED = tags_of(_A.PROPOSE)
_WRITTEN = tags_of(_A.PROPOSE, _A.RESUBMIT)
_BRINGS_PAPERS = tags_of(*ADDS_PAPERS)
_UNDO = tags_of(_A.TAKE_BACK)
_KEPT = tags_of(_A.KEEP)
_ACTS = {row.tag: row.act for row in PROCEDURE.transitions}


def rewind_nomination(case: Nomination, entries: Sequence[Entry], at: datetime) -> Nomination:
    """Return the case without what happened after ``at``, given all its audit entries.

    The caller sets the stage and the other fields that lists show. The audit log does not store the
    unit's summary or the particulars, so they are left out if they may have been rewritten since.
    """
    so_far = [entry for entry in entries if entry.at <= at]
    since = {entry.tag for entry in entries[len(so_far) :]}
    if not since:
        return case
    revision, so_far = len(so_far), _without_undone(so_far)
    done = {entry.tag for entry in so_far}
    is_received = case.received_at is not None and case.received_at <= at
    late, published = case.lateness, case.publication
    if late and not done & tags_of(_A.WAIVE_LATENESS):
        late = replace(late, waived_by="", reason="")
    retention = next((one for one in reversed(so_far) if one.tag in _KEPT), None)
    then = leave_out(
        case,
        lambda field: field.past in {Past.IN_BOOK, Past.FORGOTTEN},
        revision=revision,
        reason=next((one.reason for one in reversed(so_far) if _has_set_result(one)), ""),
        summary="" if since & _WRITTEN else case.summary,
        particulars=Particulars() if since & _WRITTEN else case.particulars,
        dossier=_papers(so_far),
        returned_from=_returned_from(case, so_far),
        received_at=case.received_at if is_received else None,
        lateness=late if is_received else None,
        holds=tuple(_hold(one, at) for one in case.holds if one.opened_at <= at),
        consultations=tuple(_consultation(one, at) for one in case.consultations if one.asked_at <= at),
        publication=_publication(published, done, at) if published and is_received else None,
        recovery=case.recovery if case.stage in CANCELLED_STAGES else None,
        kept_until=date.fromisoformat(retention.facts["until"]) if retention else None,
    )
    return then.with_complaints(_complaint(one, at) for one in case.complaints if one.at <= at)


def _without_undone(entries: Sequence[Entry]) -> list[Entry]:
    """Drop each undo entry together with the entry that it undid."""
    remaining: list[Entry] = []
    for entry in entries:
        if entry.tag in _UNDO:
            remaining.pop()
        else:
            remaining.append(entry)
    return remaining


def _has_set_result(entry: Entry) -> bool:
    what = _ACTS.get(entry.tag)
    return what is not None and sets_result(what, entry.stage_from, entry.stage_to)


def _papers(entries: Sequence[Entry]) -> tuple[DocumentReference, ...]:
    """List the papers handed in since the nomination was last proposed."""
    papers: tuple[DocumentReference, ...] = ()
    for entry in entries:
        if entry.tag in _BRINGS_PAPERS:
            papers = with_papers(() if entry.tag in PROPOSED else papers, entry.attachments)
    return papers


def _returned_from(case: Nomination, entries: Sequence[Entry]) -> NominationStage | None:
    if case.stage is not NominationStage.RETURNED:
        return None
    before = next(one.stage_from for one in reversed(entries) if one.stage_from != case.stage)
    return returned_from(replace(case, stage=NominationStage(before)), case.stage)


def _hold(one: Hold, at: datetime) -> Hold:
    if one.closed_at is None or one.closed_at <= at:
        return one
    return replace(one, closed_at=None, conclusion=None, closing_reason="")


def _consultation(one: Consultation, at: datetime) -> Consultation:
    if (one.answered_at or one.due_at) <= at:
        return one
    return replace(one, answer=AgencyAnswer.PENDING, answered_at=None, remark="")


def _publication(publication: Publication, done: set[str], at: datetime) -> Publication:
    objections = tuple(_objection(one, at) for one in publication.objections if one.at <= at)
    until = publication.until if done & tags_of(_A.INVITE_OBJECTIONS) else None
    return replace(publication, until=until, objections=objections)


def _objection(one: Objection, at: datetime) -> Objection:
    is_answered = one.answered_at is not None and one.answered_at <= at
    return one if is_answered else replace(one, answer="", answered_at=None)


def _complaint(one: Complaint, at: datetime) -> Complaint:
    is_answered = one.answered_at is not None and one.answered_at <= at
    return one if is_answered else replace(one, upheld=None, answer="", answered_at=None)
