"""Erases a destroyed dossier's personal data; ``docs/why/audit-log-and-archive.md`` says what stays."""

from dataclasses import replace
from typing import cast

from sqlalchemy import Select, Table, bindparam, delete, exists, or_, select, union, update
from sqlalchemy.orm import Session, aliased

from suyton.adapters.persistence.audit_log import (
    AuditFilterKeys,
    append_audit_entry,
    insert_if_absent,
    lock_audit_chain,
    replace_tasks,
)
from suyton.adapters.persistence.subject_names import build_record_unit_filter
from suyton.adapters.persistence.tables.audit_log import EntryRow, NoticeRow
from suyton.adapters.persistence.tables.bodies import ExemplarRow
from suyton.adapters.persistence.tables.cases import NominationRow, StateBeforeRow
from suyton.adapters.persistence.tables.documents import DocumentUseRow, UploadRow
from suyton.adapters.persistence.tables.personal import RecordReaderRow
from suyton.adapters.persistence.tables.records import ClosedYearRow, FactRow, SubjectRow
from suyton.domain.exemplar.exemplar import ExemplarStage
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.procedure import Step
from suyton.domain.record.record import FactKind

_REDACT_ENTRIES = (
    update(cast(Table, EntryRow.__table__))
    .where(EntryRow.chain == bindparam("of_chain"), EntryRow.told_sum != "")
    .values(salt="", account_name="", reason="", facts={}, attachments=())
)


def erase_dossier_personal_data(session: Session, step: Step[Nomination]) -> None:
    """Erase a dossier's personal data from the audit log, notices and upload records.

    Its subject's record is deleted too, unless something else depends on it. All hashes in the
    audit log stay valid.
    """
    case = step.state
    if case.subject_id and not case.is_other_unit_itself and not _is_subject_record_needed(session, case):
        _delete_subject_record(session, step)
    erase_chain_data(session, case.chain)


def erase_chain_data(session: Session, chain: str) -> None:
    """Redact a chain's audit entries, and delete the upload records of files that only it used."""
    _redact_chain(session, chain)
    session.execute(delete(UploadRow).where(UploadRow.sha256.in_(select_files_only_used_by(chain))))


def select_files_only_used_by(chain: str) -> Select[str]:
    """Select a chain's files that nothing else refers to, except destroyed dossiers."""
    return select(DocumentUseRow.sha256).where(DocumentUseRow.chain == chain, ~_IS_USED_ELSEWHERE)


_DESTROYED_CHAINS = union(
    select("nomination:" + NominationRow.id).where(NominationRow.state["destroyed_at"].as_string().is_not(None)),
    select("exemplar:" + ExemplarRow.id).where(ExemplarRow.stage == ExemplarStage.FORGOTTEN),
)
_OTHERS = aliased(DocumentUseRow)
_IS_USED_ELSEWHERE = exists().where(
    _OTHERS.sha256 == DocumentUseRow.sha256,
    _OTHERS.chain != DocumentUseRow.chain,
    _OTHERS.chain.not_in(_DESTROYED_CHAINS),
)
FILES_TO_DESTROY = select(DocumentUseRow.chain, DocumentUseRow.sha256).where(
    DocumentUseRow.chain.in_(_DESTROYED_CHAINS),
    ~_IS_USED_ELSEWHERE,
    ~exists().where(UploadRow.sha256 == DocumentUseRow.sha256),
)
"""Selects the files that only destroyed dossiers refer to and that nobody has uploaded since."""


def _redact_chain(session: Session, chain: str) -> None:
    """Redact a chain's audit entries, and delete its notices and its undo state.

    Entries from before version 1.1 were hashed as a whole, and stay as they are.
    """
    session.connection().execute(_REDACT_ENTRIES, {"of_chain": chain})
    session.execute(delete(NoticeRow).where(NoticeRow.subject == chain))
    session.execute(delete(StateBeforeRow).where(StateBeforeRow.chain == chain))


def _is_subject_record_needed(session: Session, case: Nomination) -> bool:
    """Return whether another dossier, honour, later year or record needs the subject's record."""
    state = NominationRow.state
    dossier = select(NominationRow.id).where(
        build_record_unit_filter([case.record_unit_id]),
        NominationRow.id != case.id,
        state["subject_id"].as_string() == case.subject_id,
        state["destroyed_at"].as_string().is_(None),
    )
    fact = select(FactRow.id).where(
        FactRow.subject_id == case.subject_id, or_(FactRow.kind == FactKind.HONOUR, FactRow.year > case.year)
    )
    carried = select(SubjectRow.id).where(SubjectRow.earlier_id == case.subject_id)
    return any(session.scalar(one.limit(1)) is not None for one in (dossier, fact, carried))


def _delete_subject_record(session: Session, step: Step[Nomination]) -> None:
    """Delete the record of a dossier's subject. Its files are destroyed with the dossier's."""
    id_, chain = step.state.subject_id, f"subject:{step.state.subject_id}"
    for row in (FactRow, ClosedYearRow, RecordReaderRow):
        session.execute(delete(row).where(row.subject_id == id_))
    session.execute(delete(SubjectRow).where(SubjectRow.id == id_))
    uses = DocumentUseRow.chain == chain
    for sha256 in session.scalars(select(DocumentUseRow.sha256).where(uses)).all():
        insert_if_absent(session, DocumentUseRow, sha256=sha256, chain=step.state.chain)
    session.execute(delete(DocumentUseRow).where(uses))
    replace_tasks(session, chain, ())
    _redact_chain(session, chain)
    entry = replace(step.entry, chain=chain, stage_from="", stage_to="")
    append_audit_entry(session, lock_audit_chain(session, chain), entry, AuditFilterKeys(step.state.unit_id))
