"""An unfinished form is saved for its author alone, until it is submitted or expires."""

from dataclasses import replace
from datetime import UTC, datetime, timedelta

from suyton.adapters.persistence.accounts.form_drafts import (
    DRAFT_RETENTION,
    MAX_DRAFTS_PER_ACCOUNT,
    DraftEdit,
    DraftRevision,
    FormDraft,
)
from suyton.domain.documents import DocumentReference

NOW = datetime(2026, 12, 17, 10, tzinfo=UTC)
PAPER = DocumentReference(
    "ab" * 32, size=12, media_type="application/pdf", name="báo cáo.pdf", kind="achievement_report"
)


def draft(page_url: str = "/nominations/a", text: str = "Thiếu", **more: str | datetime) -> FormDraft:
    fields = {"account_id": "so-y-te", "act": "resubmit", "title": "Sở Y tế", "saved_at": NOW} | more
    return FormDraft(place=page_url, typed=(("reason", text),), papers=(PAPER,), **fields)  # type: ignore[arg-type]


def test_a_later_form_draft_replaces_the_earlier_one(database):
    form_drafts = database.form_drafts
    form_drafts.save_draft(draft())
    form_drafts.save_draft(draft(text="Thiếu biên bản", saved_at=NOW + timedelta(minutes=1)))
    (form_draft,) = form_drafts.list_drafts("so-y-te", NOW, "/nominations/a")
    assert (form_draft.typed, form_draft.papers) == (
        (("reason", "Thiếu biên bản"),),
        (PAPER,),
    )  # the minutes are missing


def test_each_sees_their_own_the_latest_first(database):
    form_drafts = database.form_drafts
    form_drafts.save_draft(draft())
    form_drafts.save_draft(draft("/nominations/b", saved_at=NOW + timedelta(hours=1)))
    form_drafts.save_draft(draft(account_id="so-tu-phap"))
    assert [form_draft.place for form_draft in form_drafts.list_drafts("so-y-te", NOW)] == [
        "/nominations/b",
        "/nominations/a",
    ]
    form_drafts.delete_draft("so-y-te", "/nominations/b", "resubmit")
    assert [form_draft.place for form_draft in form_drafts.list_drafts("so-y-te", NOW)] == ["/nominations/a"]


def test_an_expired_draft_is_neither_listed_nor_stored(database):
    form_drafts = database.form_drafts
    form_drafts.save_draft(draft())
    later = NOW + DRAFT_RETENTION + timedelta(seconds=1)
    assert form_drafts.list_drafts("so-y-te", later) == ()
    form_drafts.save_draft(draft("/nominations/b", account_id="so-tu-phap", saved_at=later))
    assert form_drafts.list_drafts("so-y-te", NOW) == ()


def test_of_very_many_the_oldest_go(database):
    form_drafts = database.form_drafts
    form_drafts.save_draft(draft(account_id="so-tu-phap"))
    for number in range(MAX_DRAFTS_PER_ACCOUNT + 2):
        form_drafts.save_draft(draft(f"/nominations/{number}", saved_at=NOW + timedelta(minutes=number)))
    newest = [f"/nominations/{number}" for number in reversed(range(2, MAX_DRAFTS_PER_ACCOUNT + 2))]
    assert [form_draft.place for form_draft in form_drafts.list_drafts("so-y-te", NOW)] == newest
    assert len(form_drafts.list_drafts("so-tu-phap", NOW)) == 1


def test_a_tab_replaces_only_what_it_loaded_and_its_own_earlier_saves(database):
    form_drafts = database.form_drafts

    def save(loaded: DraftRevision, tab_id: str, number: int) -> bool:
        saved = replace(draft(), tab_id=tab_id, save_number=number)
        return bool(form_drafts.save_draft(saved, DraftEdit(loaded, saved.revision)))

    nothing = DraftRevision()
    assert [save(nothing, "a", number) for number in (1, 3, 2, 3)] == [True, True, False, True]
    assert [
        save(loaded, "b", 1)
        for loaded in (nothing, DraftRevision("a", save_number=1), DraftRevision("a", save_number=3))
    ] == [
        False,
        False,
        True,
    ]
    assert not save(nothing, "a", 4)
    form_drafts.delete_draft(
        "so-y-te", "/nominations/a", "resubmit", DraftEdit(nothing, DraftRevision("a", save_number=4))
    )
    assert [form_draft.revision for form_draft in form_drafts.list_drafts("so-y-te", NOW)] == [
        DraftRevision("b", save_number=1)
    ]
