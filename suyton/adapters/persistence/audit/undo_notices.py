"""The notice to somebody whose act a colleague has undone, written in the undo's transaction."""

from sqlalchemy import select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.audit.log import insert_notice
from suyton.adapters.persistence.mapping import from_row
from suyton.adapters.persistence.tables.audit_log import EntryRow
from suyton.domain.audit import Entry
from suyton.domain.authority import Role
from suyton.domain.event import UNDO_ACT_BY_TAG, UNDO_TAGS
from suyton.domain.procedure import CaseT, Step
from suyton.ports import Notice


def notify_author_of_undone_act(session: Session, step: Step[CaseT], title: str) -> None:
    undo = step.entry
    if undo.tag not in UNDO_TAGS:
        return
    undoable = select(EntryRow).where(EntryRow.chain == undo.chain, EntryRow.tag.in_(UNDO_ACT_BY_TAG))
    row = session.scalar(undoable.order_by(EntryRow.sequence.desc()).limit(1))
    if row is not None and row.account_id != undo.account_id:
        insert_notice(session, make_undo_notice(from_row(row, Entry), undo, title))


def make_undo_notice(undone: Entry, undo: Entry, title: str) -> Notice:
    return Notice(
        key=f"{undo.chain}:undone:{undo.key}",
        role=Role(undone.role),
        scope_id=undone.scope_id,
        subject=undo.chain,
        code="your_act_undone",
        at=undo.at,
        account_id=undone.account_id,
        facts={"title": title, "tag": undone.tag, "by": undo.account_name},
    )
