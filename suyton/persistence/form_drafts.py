"""Forms that people have begun and not sent: kept as they are typed, forgotten when they are old."""

from dataclasses import dataclass
from datetime import datetime, timedelta

from sqlalchemy import delete, select, update

from suyton.domain.documents import DocumentReference
from suyton.persistence.book import insert_unless_there
from suyton.persistence.mapping import to_columns
from suyton.persistence.tables.documents import FormDraftRow, Typed
from suyton.persistence.transactions import Queries

KEPT = timedelta(days=60)
MOST = 50
"""Of one account; of more the oldest go."""


@dataclass(frozen=True)
class FormDraft:
    """One form of one page as it was last typed by one account."""

    account_id: str
    place: str
    """The page's address."""
    act: str
    title: str
    """What it is about, in a few words."""
    typed: Typed
    papers: tuple[DocumentReference, ...]
    saved_at: datetime


class FormDrafts(Queries):
    """Keeps forms that are half typed. Each person's are their own; nobody else reads them."""

    def keep(self, draft: FormDraft) -> None:
        """Keep a draft in the place of what was typed there before. What has grown old goes,
        whosever it is."""
        with self._transactions.write() as session:
            session.execute(
                delete(FormDraftRow).where(FormDraftRow.saved_at < draft.saved_at - KEPT)
            )
            values = to_columns(draft, FormDraftRow)
            if not insert_unless_there(session, FormDraftRow, **values):
                of_form = {name: values.pop(name) for name in ("account_id", "place", "act")}
                session.execute(update(FormDraftRow).filter_by(**of_form).values(**values))
            own = FormDraftRow.account_id == draft.account_id
            newest = select(FormDraftRow.saved_at).where(own).order_by(FormDraftRow.saved_at.desc())
            too_many = FormDraftRow.saved_at <= newest.offset(MOST).limit(1).scalar_subquery()
            session.execute(delete(FormDraftRow).where(own, too_many))

    def forget(self, account_id: str, place: str, act: str) -> None:
        """Delete the draft of a form that was sent, or is not wanted any more."""
        of_form = {"account_id": account_id, "place": place, "act": act}
        with self._transactions.write() as session:
            session.execute(delete(FormDraftRow).filter_by(**of_form))

    def of(self, account_id: str, now: datetime, place: str = "") -> tuple[FormDraft, ...]:
        """List a person's drafts on one page, or all of them, the latest first."""
        wanted = select(FormDraftRow).where(
            FormDraftRow.account_id == account_id, FormDraftRow.saved_at >= now - KEPT
        )
        if place:
            wanted = wanted.where(FormDraftRow.place == place)
        return self._list_as(FormDraft, wanted.order_by(FormDraftRow.saved_at.desc()))
