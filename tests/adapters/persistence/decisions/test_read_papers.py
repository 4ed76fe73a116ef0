"""A paper stays marked as read by its signer until its content changes."""

from dataclasses import replace

import pytest

from suyton.domain.documents import DocumentReference
from suyton.domain.errors import ReadOtherwise
from suyton.domain.nomination.procedure import NominationStage
from tests.adapters.persistence import samples

WHO = "pho-chu-tich"
LISTED = [samples.at_stage(NominationStage.AWAITING_DECISION, unit).state for unit in ("u1", "u2")]
DRAFT = samples.drafted(tuple(LISTED)).state


def test_a_paper_is_read_until_it_says_something_else(database):
    read = database.read_papers
    assert read.find_read_status(WHO, [DRAFT.id]) == {}
    read.record_paper_read(WHO, DRAFT, "a" * 64)
    read.record_paper_read(WHO, DRAFT, "a" * 64)
    assert read.find_read_status(WHO, [DRAFT.id, "d-gone"])[DRAFT.id].is_content_unchanged(replace(DRAFT, revision=7))
    assert read.find_read_status("chu-tich", [DRAFT.id]) == {}
    shorter = replace(DRAFT, recipients=DRAFT.recipients[1:])
    assert not read.find_read_status(WHO, [DRAFT.id])[DRAFT.id].is_content_unchanged(shorter)
    read.record_paper_read(WHO, shorter, "b" * 64)
    assert read.find_read_status(WHO, [DRAFT.id])[DRAFT.id].is_content_unchanged(shorter)


def test_what_is_left_for_later_stays_left_while_it_is_read_again(database):
    read = database.read_papers
    read.set_left_for_later(WHO, DRAFT.id, True)
    read.record_paper_read(WHO, DRAFT, "a" * 64)
    assert read.find_read_status(WHO, [DRAFT.id])[DRAFT.id].is_left
    read.set_left_for_later(WHO, DRAFT.id, False)
    assert not read.find_read_status(WHO, [DRAFT.id])[DRAFT.id].is_left


def test_a_file_that_an_api_client_fetched_is_unread_but_no_other_is_signed(database):
    read, rendered = database.read_papers, DocumentReference("b" * 64, 9, "application/pdf")
    read.record_paper_read(WHO, DRAFT, "a" * 64)
    read.record_api_download(WHO, DRAFT.id, "a" * 64)
    assert read.find_read_status(WHO, [DRAFT.id])[DRAFT.id].is_content_unchanged(DRAFT)
    read.record_api_download(WHO, DRAFT.id, "c" * 64)
    fetched = read.find_read_status(WHO, [DRAFT.id])[DRAFT.id]
    assert not fetched.is_content_unchanged(DRAFT)
    with pytest.raises(ReadOtherwise):
        fetched.check_same_file_as_read(replace(DRAFT, paper=rendered))
