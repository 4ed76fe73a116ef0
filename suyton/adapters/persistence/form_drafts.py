"""Autosaved drafts of forms that were not yet submitted. Old ones expire."""

from dataclasses import dataclass
from datetime import datetime, timedelta

from sqlalchemy import delete, select, update

from suyton.adapters.persistence.audit_log import insert_if_absent
from suyton.adapters.persistence.mapping import to_columns
from suyton.adapters.persistence.tables.documents import FormDraftRow, Typed
from suyton.adapters.persistence.transactions import Queries
from suyton.domain.documents import DocumentReference

KEPT = timedelta(days=60)
MOST = 50
"""The most drafts per account; beyond it the oldest are deleted."""


@dataclass(frozen=True)
class FormDraft:
    """One form of one page as it was last typed by one account."""

    account_id: str
    place: str
    """The page's URL."""
    act: str
    title: str
    """What it is about, in a few words."""
    typed: Typed
    papers: tuple[DocumentReference, ...]
    saved_at: datetime


class FormDrafts(Queries):
    """Stores form drafts. Only their author can read them."""

    def keep(self, draft: FormDraft) -> None:
        """Save a draft over the previous one, and delete expired drafts of all accounts."""
        with self._transactions.write() as session:
            session.execute(delete(FormDraftRow).where(FormDraftRow.saved_at < draft.saved_at - KEPT))
            values = to_columns(draft, FormDraftRow)
            if not insert_if_absent(session, FormDraftRow, **values):
                of_form = {name: values.pop(name) for name in ("account_id", "place", "act")}
                session.execute(update(FormDraftRow).filter_by(**of_form).values(**values))
            own = FormDraftRow.account_id == draft.account_id
            newest = select(FormDraftRow.saved_at).where(own).order_by(FormDraftRow.saved_at.desc())
            too_many = FormDraftRow.saved_at <= newest.offset(MOST).limit(1).scalar_subquery()
            session.execute(delete(FormDraftRow).where(own, too_many))

    def forget(self, account_id: str, place: str, act: str) -> None:
        """Delete the draft of a form that was submitted or discarded."""
        of_form = {"account_id": account_id, "place": place, "act": act}
        with self._transactions.write() as session:
            session.execute(delete(FormDraftRow).filter_by(**of_form))

    def of(self, account_id: str, now: datetime, place: str = "") -> tuple[FormDraft, ...]:
        """List a person's drafts on one page, or all of them, the latest first."""
        query = select(FormDraftRow).where(FormDraftRow.account_id == account_id, FormDraftRow.saved_at >= now - KEPT)
        if place:
            query = query.where(FormDraftRow.place == place)
        return self._list_as(FormDraft, query.order_by(FormDraftRow.saved_at.desc()))
