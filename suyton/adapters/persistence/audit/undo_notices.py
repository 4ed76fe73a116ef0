"""The notice to somebody whose act a colleague has undone, written in the undo's transaction."""

from sqlalchemy import select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.audit.log import insert_notice
from suyton.adapters.persistence.mapping import from_row
from suyton.adapters.persistence.tables.audit_log import EntryRow
from suyton.domain.audit import Entry
from suyton.domain.event import UNDO_ACT_BY_TAG, UNDO_TAGS
from suyton.domain.procedure import CaseT, Step
from suyton.domain.roles_and_permissions import Role
from suyton.ports import Notice


def notify_author_of_undone_act(session: Session, step: Step[CaseT], title: str) -> None:
    undo_entry = step.entry
    if undo_entry.tag not in UNDO_TAGS:
        return
    undoable_entries_query = select(EntryRow).where(
        EntryRow.chain == undo_entry.chain, EntryRow.tag.in_(UNDO_ACT_BY_TAG)
    )
    undone_row = session.scalar(undoable_entries_query.order_by(EntryRow.sequence.desc()).limit(1))
    if undone_row is not None and undone_row.account_id != undo_entry.account_id:
        insert_notice(session, make_undo_notice(from_row(undone_row, Entry), undo_entry, title))


def make_undo_notice(undone_entry: Entry, undo_entry: Entry, title: str) -> Notice:
    return Notice(
        key=f"{undo_entry.chain}:undone:{undo_entry.key}",
        role=Role(undone_entry.role),
        scope_id=undone_entry.scope_id,
        subject=undo_entry.chain,
        code="your_act_undone",
        at=undo_entry.at,
        account_id=undone_entry.account_id,
        facts={"title": title, "tag": undone_entry.tag, "by": undo_entry.account_name},
    )
