"""A form that somebody began is there again, for them alone, until it is sent or grown old."""

from datetime import UTC, datetime, timedelta

from suyton.adapters.persistence.form_drafts import KEPT, MOST, FormDraft
from suyton.domain.documents import DocumentReference

NOW = datetime(2026, 12, 17, 10, tzinfo=UTC)
PAPER = DocumentReference("ab" * 32, 12, "application/pdf", "báo cáo.pdf", "achievement_report")


def draft(place: str = "/nominations/a", text: str = "Thiếu", **more: str | datetime) -> FormDraft:
    told = {"account_id": "so-y-te", "act": "resubmit", "title": "Sở Y tế", "saved_at": NOW} | more
    return FormDraft(place=place, typed=(("reason", text),), papers=(PAPER,), **told)  # type: ignore[arg-type]


def test_what_is_typed_last_takes_the_place_of_what_was_typed_before(database):
    kept = database.form_drafts
    kept.keep(draft())
    kept.keep(draft(text="Thiếu biên bản", saved_at=NOW + timedelta(minutes=1)))
    (found,) = kept.of("so-y-te", NOW, "/nominations/a")
    assert (found.typed, found.papers) == ((("reason", "Thiếu biên bản"),), (PAPER,))


def test_each_sees_their_own_the_latest_first(database):
    kept = database.form_drafts
    kept.keep(draft())
    kept.keep(draft("/nominations/b", saved_at=NOW + timedelta(hours=1)))
    kept.keep(draft(account_id="so-tu-phap"))
    assert [one.place for one in kept.of("so-y-te", NOW)] == ["/nominations/b", "/nominations/a"]
    kept.forget("so-y-te", "/nominations/b", "resubmit")
    assert [one.place for one in kept.of("so-y-te", NOW)] == ["/nominations/a"]


def test_what_has_grown_old_is_neither_shown_nor_kept(database):
    kept = database.form_drafts
    kept.keep(draft())
    later = NOW + KEPT + timedelta(seconds=1)
    assert kept.of("so-y-te", later) == ()
    kept.keep(draft("/nominations/b", account_id="so-tu-phap", saved_at=later))
    assert kept.of("so-y-te", NOW) == ()


def test_of_very_many_the_oldest_go(database):
    kept = database.form_drafts
    kept.keep(draft(account_id="so-tu-phap"))
    for number in range(MOST + 2):
        kept.keep(draft(f"/nominations/{number}", saved_at=NOW + timedelta(minutes=number)))
    newest = [f"/nominations/{number}" for number in reversed(range(2, MOST + 2))]
    assert [one.place for one in kept.of("so-y-te", NOW)] == newest
    assert len(kept.of("so-tu-phap", NOW)) == 1
