"""A paper stays marked as read by its signer until its content changes."""

from dataclasses import replace

import pytest

from suyton.domain.decision.changes_since_reading import hash_decision_content
from suyton.domain.documents import DocumentReference
from suyton.domain.errors import ChangedSinceReading
from suyton.domain.nomination.procedure import NominationStage
from tests.adapters.persistence import samples

SIGNER = "pho-chu-tich"
LISTED = [samples.build_step_to_stage(NominationStage.AWAITING_DECISION, unit).state for unit in ("u1", "u2")]
DRAFT = samples.build_draft_step(tuple(LISTED)).state
# The SHA-256 of three different renderings of the draft.
FIRST_HASH = "a" * 64
SECOND_HASH = "b" * 64
THIRD_HASH = "c" * 64


def test_a_paper_stays_marked_as_read_by_one_signer_until_its_content_changes(database):
    read_drafts = database.read_drafts
    assert read_drafts.find_read_status(SIGNER, [DRAFT.id]) == {}
    read_drafts.record_paper_read(SIGNER, DRAFT, FIRST_HASH)
    read_drafts.record_paper_read(SIGNER, DRAFT, FIRST_HASH)
    assert read_drafts.find_read_status(SIGNER, [DRAFT.id, "d-gone"])[DRAFT.id].words == hash_decision_content(
        replace(DRAFT, revision=7)
    )
    assert read_drafts.find_read_status("chu-tich", [DRAFT.id]) == {}
    shorter = replace(DRAFT, recipients=DRAFT.recipients[1:])
    assert read_drafts.find_read_status(SIGNER, [DRAFT.id])[DRAFT.id].words != hash_decision_content(shorter)
    read_drafts.record_paper_read(SIGNER, shorter, SECOND_HASH)
    assert read_drafts.find_read_status(SIGNER, [DRAFT.id])[DRAFT.id].words == hash_decision_content(shorter)


def test_after_an_api_client_downloads_a_new_file_the_paper_is_unread_and_no_other_file_may_be_signed(database):
    read_drafts = database.read_drafts
    rendered = DocumentReference(SECOND_HASH, size=9, media_type="application/pdf")
    read_drafts.record_paper_read(SIGNER, DRAFT, FIRST_HASH)
    read_drafts.record_api_download(SIGNER, DRAFT.id, FIRST_HASH)
    assert read_drafts.find_read_status(SIGNER, [DRAFT.id])[DRAFT.id].words == hash_decision_content(DRAFT)
    read_drafts.record_api_download(SIGNER, DRAFT.id, THIRD_HASH)
    fetched = read_drafts.find_read_status(SIGNER, [DRAFT.id])[DRAFT.id]
    assert fetched.words != hash_decision_content(DRAFT)
    with pytest.raises(ChangedSinceReading):
        fetched.check_same_file_as_read(replace(DRAFT, paper=rendered))
