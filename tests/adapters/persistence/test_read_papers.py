"""What a signer has read stays read until the paper says something else."""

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
    assert read.of(WHO, [DRAFT.id]) == {}
    read.note(WHO, DRAFT, "a" * 64)
    read.note(WHO, DRAFT, "a" * 64)
    assert read.of(WHO, [DRAFT.id, "d-gone"])[DRAFT.id].matches_content(replace(DRAFT, revision=7))
    assert read.of("chu-tich", [DRAFT.id]) == {}
    shorter = replace(DRAFT, recipients=DRAFT.recipients[1:])
    assert not read.of(WHO, [DRAFT.id])[DRAFT.id].matches_content(shorter)
    read.note(WHO, shorter, "b" * 64)
    assert read.of(WHO, [DRAFT.id])[DRAFT.id].matches_content(shorter)


def test_what_is_left_for_later_stays_left_while_it_is_read_again(database):
    read = database.read_papers
    read.leave(WHO, DRAFT.id, True)
    read.note(WHO, DRAFT, "a" * 64)
    assert read.of(WHO, [DRAFT.id])[DRAFT.id].is_left
    read.leave(WHO, DRAFT.id, False)
    assert not read.of(WHO, [DRAFT.id])[DRAFT.id].is_left


def test_a_file_that_a_program_fetched_is_unread_but_no_other_is_signed(database):
    read, drawn = database.read_papers, DocumentReference("b" * 64, 9, "application/pdf")
    read.note(WHO, DRAFT, "a" * 64)
    read.note_fetched(WHO, DRAFT.id, "a" * 64)
    assert read.of(WHO, [DRAFT.id])[DRAFT.id].matches_content(DRAFT)
    read.note_fetched(WHO, DRAFT.id, "c" * 64)
    fetched = read.of(WHO, [DRAFT.id])[DRAFT.id]
    assert not fetched.matches_content(DRAFT)
    with pytest.raises(ReadOtherwise):
        fetched.check_signs(replace(DRAFT, paper=drawn))
