"""A paper names the body that wrote it or met, and no other."""

from dataclasses import replace

import pytest

from suyton.domain.authority import Role
from suyton.domain.ballot.ballot import LineResult
from suyton.domain.documents import DocumentKind
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.requests import CorrectSpelling
from suyton.domain.rules.terms import Station, UnitKind
from suyton.domain.sitting.timeline import SittingTimeline
from suyton.domain.units.organisation import Unit
from suyton.papers.council_minutes import build_council_minutes
from suyton.papers.letterheads import build_unit_issuing_body
from suyton.papers.submission_to_chairman import build_submission_to_chairman
from suyton.papers.vote_count import build_sitting_vote_record
from tests.adapters.documents.pdf_text import extract_words
from tests.adapters.documents.samples import render_paper
from tests.domain.cases import apply_request, build_actor
from tests.papers.before_decision import AWARD_NAMES, LAID, term
from tests.papers.earlier_states import SITTING
from tests.papers.samples import OFFICE_FILE, SIGNED_AT


def read_paper(kind, content):
    return extract_words(render_paper(content, kind).pdf)


@pytest.mark.parametrize(
    ("name", "kind", "parent_name", "parent_lines", "head"),
    [
        ("Ban Dân tộc", UnitKind.DEPARTMENT, "", ("UBND TỈNH BẮC KẠN",), "Trưởng ban"),
        ("Sở Y tế", None, "", ("UBND TỈNH BẮC KẠN",), "Giám đốc"),
        ("Trường Mầm non Hoa Sen", UnitKind.SCHOOL, "Xã Phủ Thông", ("UBND XÃ PHỦ THÔNG",), "Hiệu trưởng"),
        ("Công an tỉnh", UnitKind.AGENCY, "", (), "Giám đốc"),
        ("Hội Nông dân tỉnh", UnitKind.ASSOCIATION, "", (), "Chủ tịch"),
        ("Công ty Điện lực", UnitKind.COMPANY, "", (), "Giám đốc"),
    ],
)
def test_a_letterhead_shows_the_units_own_parent_and_head(name, kind, parent_name, parent_lines, head):
    body = build_unit_issuing_body(Unit("u", name, kind=kind), OFFICE_FILE, parent_name)
    assert (body.parent, body.head) == (parent_lines, head)


@pytest.mark.slow
def test_the_papers_of_the_standing_committee_do_not_say_that_the_council_met():
    sitting = replace(SITTING, body=Station.STANDING_COMMITTEE)
    minutes = build_council_minutes(sitting, OFFICE_FILE, AWARD_NAMES, SittingTimeline(), {})
    record = build_sitting_vote_record(sitting, SIGNED_AT, OFFICE_FILE, AWARD_NAMES, SittingTimeline())
    letter = build_submission_to_chairman(sitting, LAID, OFFICE_FILE, AWARD_NAMES, term)
    texts = [
        read_paper(DocumentKind.COUNCIL_MINUTES, minutes),
        read_paper(DocumentKind.VOTE_COUNT_RECORD, record),
        read_paper(DocumentKind.SUBMISSION_TO_CHAIRMAN, letter),
    ]

    assert "Thường trực Hội đồng thống nhất" in texts[0]  # the committee agreed
    for text in texts:
        assert "họp thường trực hội đồng" in text.lower()  # the committee's meeting
        assert "họp hội đồng" not in text.lower()


@pytest.mark.slow
def test_the_letter_to_the_chairman_says_so_if_no_recommended_case_is_left():
    cases = {id_: replace(case, stage=NominationStage.WITHDRAWN) for id_, case in LAID.items()}
    letter = build_submission_to_chairman(SITTING, cases, OFFICE_FILE, AWARD_NAMES, term)
    assert "không còn trường hợp nào" in read_paper(DocumentKind.SUBMISSION_TO_CHAIRMAN, letter)


@pytest.mark.slow
def test_every_result_of_a_count_is_printed_in_vietnamese():
    record = build_sitting_vote_record(SITTING, SIGNED_AT, OFFICE_FILE, AWARD_NAMES, SittingTimeline())
    lines = [record["lines"][0] | {"result": result.value} for result in LineResult]
    text = read_paper(DocumentKind.VOTE_COUNT_RECORD, record | {"lines": lines})
    assert [result for result in LineResult if result.value in text] == []


def test_the_letter_to_the_chairman_prints_a_line_that_was_corrected_after_the_vote():
    case = next(case for case in LAID.values() if case.subject_name)
    case = replace(case, stage=NominationStage.AWAITING_DECISION, subject_name="Lê Thị Hnah")
    officer = build_actor(Role.STANDING_OFFICER, case.standing_body_id)
    case = apply_request(case, CorrectSpelling(officer, reason="Lỗi đánh máy", name="Lê Thị Hành")).state

    cases = {id_: case if other_case.id == case.id else other_case for id_, other_case in LAID.items()}
    letter = build_submission_to_chairman(SITTING, cases, OFFICE_FILE, AWARD_NAMES, term)
    assert "Lê Thị Hành" in str(letter["lines"])
