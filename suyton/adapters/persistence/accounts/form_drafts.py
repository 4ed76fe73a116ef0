"""Autosaved drafts of forms that were not yet submitted. Old ones expire."""

from dataclasses import dataclass
from datetime import datetime, timedelta

from sqlalchemy import delete, select, update

from suyton.adapters.persistence.audit.log import insert_if_absent
from suyton.adapters.persistence.mapping import dataclass_to_columns
from suyton.adapters.persistence.tables.documents import FormDraftRow, FormFieldValues
from suyton.adapters.persistence.transactions import Queries
from suyton.domain.documents import DocumentReference

DRAFT_RETENTION = timedelta(days=60)
MAX_DRAFTS_PER_ACCOUNT = 50
"""Beyond this limit the oldest drafts are deleted."""


@dataclass(frozen=True)
class FormDraft:
    account_id: str
    place: str
    """The page's URL."""
    act: str
    title: str
    typed: FormFieldValues
    papers: tuple[DocumentReference, ...]
    saved_at: datetime


class FormDrafts(Queries):
    """Stores form drafts. Only their author can read them."""

    def save_draft(self, draft: FormDraft) -> None:
        """Save a draft over the previous one, and delete expired drafts of all accounts."""
        with self._transactions.open_write_session() as session:
            session.execute(delete(FormDraftRow).where(FormDraftRow.saved_at < draft.saved_at - DRAFT_RETENTION))
            values = dataclass_to_columns(draft, FormDraftRow)
            if not insert_if_absent(session, FormDraftRow, **values):
                of_form = {name: values.pop(name) for name in ("account_id", "place", "act")}
                session.execute(update(FormDraftRow).filter_by(**of_form).values(**values))
            own = FormDraftRow.account_id == draft.account_id
            newest = select(FormDraftRow.saved_at).where(own).order_by(FormDraftRow.saved_at.desc())
            too_many = FormDraftRow.saved_at <= newest.offset(MAX_DRAFTS_PER_ACCOUNT).limit(1).scalar_subquery()
            session.execute(delete(FormDraftRow).where(own, too_many))

    def delete_draft(self, account_id: str, page_url: str, act: str) -> None:
        of_form = {"account_id": account_id, "place": page_url, "act": act}
        with self._transactions.open_write_session() as session:
            session.execute(delete(FormDraftRow).filter_by(**of_form))

    def list_drafts(self, account_id: str, now: datetime, page_url: str = "") -> tuple[FormDraft, ...]:
        """List a person's drafts on one page, or all of them, the latest first."""
        query = select(FormDraftRow).where(
            FormDraftRow.account_id == account_id, FormDraftRow.saved_at >= now - DRAFT_RETENTION
        )
        if page_url:
            query = query.where(FormDraftRow.place == page_url)
        return self._list_as_dataclasses(FormDraft, query.order_by(FormDraftRow.saved_at.desc()))
