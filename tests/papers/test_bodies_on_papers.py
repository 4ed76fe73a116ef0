"""A paper names the body that wrote it or met, and no other."""

import io
from dataclasses import replace

import docx
import pytest

from suyton.adapters.documents.drafts.docx_drafts import WordDraftRenderer
from suyton.domain.ballot.ballot import LineResult
from suyton.domain.documents import DocumentKind
from suyton.domain.nomination.nominee_details import Particulars
from suyton.domain.nomination.printed_recipient_line import RecipientLine
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.requests import CorrectSpelling
from suyton.domain.roles_and_permissions import Role
from suyton.domain.rules.award_rules import Station, SubjectKind, UnitKind
from suyton.domain.sitting.past_events import SittingTimeline
from suyton.domain.units.organisation import Unit
from suyton.papers.achievement_report import build_achievement_report
from suyton.papers.council_minutes import build_council_minutes
from suyton.papers.letterheads import build_unit_issuing_body
from suyton.papers.submission_letter import build_submission_letter
from suyton.papers.submission_to_chairman import build_submission_to_chairman
from suyton.papers.vote_count import build_sitting_vote_record
from tests.adapters.documents.pdf_text import extract_words
from tests.adapters.documents.samples import render_paper
from tests.domain.cases import apply_request, build_actor
from tests.papers.before_decision import AWARD_NAMES, COMMUNE, LAID, OF_A_COMMUNE, RULED, term
from tests.papers.earlier_states import HEALTH_UNIT, LETTER_OF_A_UNIT, RECORD, SITTING
from tests.papers.samples import FORWARD, OFFICE_FILE, SIGNED_AT, build_paper_content

FOR_THE_COMMITTEE = ["TM. ỦY BAN NHÂN DÂN", "CHỦ TỊCH"]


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


def build_letter(case, unit):
    return build_submission_letter(case, unit, RULED[case.award_id], OFFICE_FILE, term)


def build_report(case, unit):
    return build_achievement_report(case, unit, RECORD, None, RULED, OFFICE_FILE, term)


@pytest.mark.parametrize(
    ("name", "title_lines"),
    [
        ("Xã Tân Lập", FOR_THE_COMMITTEE),
        ("UBND xã Tân Lập", FOR_THE_COMMITTEE),
        ("Ủy ban nhân dân phường Đức Xuân", FOR_THE_COMMITTEE),
        ("Phường 1", FOR_THE_COMMITTEE),
        ("Đặc khu Hòn Mây", FOR_THE_COMMITTEE),
        ("Sở Y tế", ["GIÁM ĐỐC"]),
        ("Hội Nông dân xã Tân Lập", ["CHỦ TỊCH"]),
    ],
)
def test_only_a_communes_chairman_signs_on_behalf_of_the_committee(name, title_lines):
    unit = Unit("u", name)
    case = replace(LETTER_OF_A_UNIT, unit_id=unit.id, unit_name=name)
    for content in (build_letter(case, unit), build_report(case, unit)):
        assert content["signatures"][-1]["post"] == title_lines


@pytest.mark.slow
@pytest.mark.parametrize(
    ("kind", "build"), [(DocumentKind.SUBMISSION_LETTER, build_letter), (DocumentKind.ACHIEVEMENT_REPORT, build_report)]
)
def test_a_communes_word_draft_has_the_committee_above_its_chairman(kind, build):
    draft = WordDraftRenderer().render_draft(kind, build(OF_A_COMMUNE, COMMUNE))
    signature_cell = docx.Document(io.BytesIO(draft)).tables[-1].rows[0].cells[-1]
    assert signature_cell.text.splitlines()[:2] == FOR_THE_COMMITTEE


@pytest.mark.parametrize(
    ("unit", "name", "heading", "signer"),
    [
        (HEALTH_UNIT, "Chi cục Dân số", ["CHI CỤC DÂN SỐ"], "CHI CỤC TRƯỞNG"),
        (COMMUNE, "Trung tâm Phục vụ hành chính công", ["TRUNG TÂM PHỤC VỤ HÀNH CHÍNH CÔNG"], "GIÁM ĐỐC"),
        (COMMUNE, "Trường Tiểu học Hoa Sen, xã Phủ Thông", ["TRƯỜNG TIỂU HỌC HOA SEN"], "HIỆU TRƯỞNG"),
        (HEALTH_UNIT, "Trung tâm Dược, Mỹ phẩm", ["TRUNG TÂM DƯỢC, MỸ PHẨM"], "GIÁM ĐỐC"),
        (HEALTH_UNIT, "Phòng Nghiệp vụ Dược", [], "ĐẠI DIỆN TẬP THỂ"),
        (HEALTH_UNIT, "Văn phòng Sở", [], "ĐẠI DIỆN TẬP THỂ"),
        (COMMUNE, "Nhân dân và cán bộ thôn Nà Pài", [], "ĐẠI DIỆN TẬP THỂ"),
    ],
)
def test_a_collective_within_a_unit_does_not_report_in_the_units_name(unit, name, heading, signer):
    case = replace(
        LETTER_OF_A_UNIT,
        unit_id=unit.id,
        unit_name=unit.name,
        subject_id="c-1",
        subject_name=name,
        particulars=Particulars(address=unit.name),
    )
    report = build_report(case, unit)
    assert (report["letterhead"]["body"], report["letterhead"]["symbol"]) == (heading, "")
    assert report["signatures"][-1]["post"] == [signer]


def test_a_unit_that_another_proposes_reports_on_its_own_letterhead():
    case = replace(LETTER_OF_A_UNIT, home_unit_id=COMMUNE.id, subject_id=COMMUNE.id, subject_name=COMMUNE.name)
    report = build_report(case, COMMUNE)
    assert (report["letterhead"]["symbol"], report["signatures"][-1]["post"]) == ("BC-UBND", FOR_THE_COMMITTEE)


def build_person(details, **particulars):
    return replace(
        FORWARD.recipients[0],
        name="Lý Văn An",
        subject_kind=SubjectKind.INDIVIDUAL,
        particulars=Particulars(**particulars),
        printed_line=RecipientLine("Ông Lý Văn An", details),
        name_at_achievement="",
        merit="Đã cứu người",
    )


@pytest.mark.slow
@pytest.mark.parametrize(
    ("recipients", "words"),
    [
        ([build_person("Giám đốc, Bệnh viện Đa khoa tỉnh")], "Bệnh viện Đa khoa tỉnh Bắc Kạn, đã cứu"),
        ([build_person("Chuyên viên, Sở Y tế")], "Sở Y tế, tỉnh Bắc Kạn, đã cứu"),
        ([build_person("Giảng viên, Trường Cao đẳng tỉnh Bắc Kạn")], "Cao đẳng tỉnh Bắc Kạn, đã cứu"),
        ([build_person("Kỹ sư, phường Láng, thành phố Hà Nội")], "thành phố Hà Nội, đã cứu"),
        ([build_person("Bác sĩ, quốc tịch Pháp", nationality="Pháp")], "quốc tịch Pháp, đã cứu"),
        ([build_person("Sở Y tế"), build_person("Sở Nội vụ")], "02 cá nhân thuộc tỉnh Bắc Kạn đã cứu"),
    ],
)
def test_a_letter_to_the_government_says_which_province_its_nominees_belong_to(recipients, words):
    content = build_paper_content(replace(FORWARD, recipients=tuple(recipients)))
    assert words in read_paper(DocumentKind.SUBMISSION_TO_GOVERNMENT, content)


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
