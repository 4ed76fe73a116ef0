"""Who signs, what a title is called and what a decision is about, in the words of an office."""

from dataclasses import replace
from datetime import UTC, date, datetime

import pytest

from suyton.domain.ballot.ties import SecondBallot
from suyton.domain.decision.drafting import sort_by_subject_kind
from suyton.domain.decision.state import CorrectedDetails, DecisionKind
from suyton.domain.nomination.outcomes.reasons import UNCOUNTED
from suyton.domain.record.record import Honour
from suyton.domain.rules.award_rules import CommendationKind, Station, SubjectKind
from suyton.domain.units.organisation import Province, Unit
from suyton.papers.achievement_report import build_achievement_report
from suyton.papers.award_names import format_award_in_sentence
from suyton.papers.bloc_minutes import build_bloc_minutes
from suyton.papers.certificate import build_certificate_pages
from suyton.papers.citations import format_merit_citation
from suyton.papers.decision import format_cancellation_title, format_correction_title, format_grant_title
from suyton.papers.formatting import build_recipient_fields
from suyton.papers.issuing_office import build_default_issuing_office
from suyton.papers.letterheads import build_unit_issuing_body
from suyton.papers.outcome_notices import build_award_notice
from suyton.papers.submission_letter import build_submission_letter
from suyton.papers.vote_count import build_round_vote_record
from tests.papers.before_decision import AWARD_NAMES, RULED, term
from tests.papers.earlier_states import HEALTH_UNIT, LETTER_OF_A_UNIT, OF_A_PERSON, RECORD, ROUND
from tests.papers.samples import CERTIFICATE_RULE, FORWARD, GRANT, ISSUED, OFFICE_FILE, ON, RULES, build_paper_content


@pytest.mark.parametrize(
    ("name", "post", "in_a_sentence"),
    [
        ("Sở Y tế", "Giám đốc", "Giám đốc Sở Y tế"),  # director; Director of Health
        ("Ban Dân tộc", "Trưởng ban", "Trưởng ban Ban Dân tộc"),  # head of the board
        ("Thanh tra tỉnh", "Chánh Thanh tra", "Chánh Thanh tra tỉnh"),  # the inspectorate; chief inspector
        # In English: a college; principal; the college's principal
        ("Trường Cao đẳng Bắc Kạn", "Hiệu trưởng", "Hiệu trưởng Trường Cao đẳng Bắc Kạn"),
        # In English: the farmers' union; head; head of the farmers' union
        ("Hội Nông dân tỉnh", "Chủ tịch", "Chủ tịch Hội Nông dân tỉnh"),
        ("Xã Phủ Thông", "Chủ tịch", "Chủ tịch Ủy ban nhân dân xã Phủ Thông"),  # chairman; chairman of the commune
        # In English: a ward's committee; chairman; chairman of the ward
        ("UBND phường 1", "Chủ tịch", "Chủ tịch Ủy ban nhân dân Phường 1"),
    ],
)
def test_whoever_leads_a_unit_has_their_own_post(name, post, in_a_sentence):
    body = build_unit_issuing_body(Unit("u", name), OFFICE_FILE)
    assert (body.head, body.full_head_title) == (post, in_a_sentence)


def test_a_commune_speaks_by_its_committee_and_from_its_seat():
    commune = Unit("xa", "Xã Phủ Thông")
    nominated = replace(LETTER_OF_A_UNIT, unit_id=commune.id, unit_name=commune.name)
    award = RULES.award("exemplary_commune")
    letter = build_submission_letter(nominated, commune, award, OFFICE_FILE, term)
    assert letter["letterhead"] == {
        "parent": [],
        "body": ["ỦY BAN NHÂN DÂN", "XÃ PHỦ THÔNG"],  # People's Committee; commune
        "symbol": "TTr-UBND",
        "place": "Phủ Thông",
        "dated": "Phủ Thông, ngày 27 tháng 12 năm 2023",  # 27 December 2023
    }
    assert letter["unit"] == "Ủy ban nhân dân xã Phủ Thông"  # the commune's People's Committee
    # In English: on proposing the title "Exemplary Commune"
    assert letter["heading"]["subject"] == "Về việc đề nghị tặng danh hiệu “Xã tiêu biểu” năm 2023"


def test_a_deed_of_one_day_is_dated_by_that_day():
    day = date(2023, 12, 20)
    rescue = replace(LETTER_OF_A_UNIT, achieved_from=day, achieved_to=day)
    letter = build_submission_letter(rescue, Unit("so-y-te", "Sở Y tế"), CERTIFICATE_RULE, OFFICE_FILE, term)
    assert letter["period"] == "ngày 20 tháng 12 năm 2023"  # 20 December 2023


@pytest.mark.parametrize(
    ("award_id", "honoured", "words"),
    [
        ("exemplary_commune", "Phường 1", "danh hiệu “Phường tiêu biểu”"),  # Ward 1; the title "Exemplary Ward"
        # In English: the title "Exemplary Commune, Ward or Town"
        ("exemplary_commune", "", "danh hiệu “Xã, phường, thị trấn tiêu biểu”"),
        # In English: a neighbourhood; the title "Cultural Neighbourhood"
        ("cultural_village", "Tổ dân phố 3, xã Phủ Thông", "danh hiệu “Tổ dân phố văn hóa”"),
        ("advanced_worker", "Bà Lê Thị Xã", "danh hiệu “Lao động tiên tiến”"),  # the title "Advanced Worker"
        ("letter_of_praise", "Sở Y tế", "Giấy khen"),  # letter of praise
    ],
)
def test_a_title_is_quoted_and_named_after_the_place(award_id, honoured, words):
    those = [replace(OF_A_PERSON, subject_name=honoured)] if honoured else []
    assert format_award_in_sentence(RULES.award(award_id), those) == words


def test_a_decision_calls_a_title_after_the_places_it_names():
    def named(*names: str) -> object:
        those = tuple(replace(GRANT.recipients[0], unit_name=name) for name in names)
        decision = replace(GRANT, award_id="exemplary_commune", recipients=those)
        return build_paper_content(decision)["award"]["name"]

    assert named("Xã Phủ Thông") == "Xã tiêu biểu"  # Exemplary Commune
    assert named("Phường 1", "Xã Phủ Thông") == "Xã, phường tiêu biểu"  # Ward 1; exemplary commune


def test_a_report_does_not_mention_the_award_that_it_asks_for():
    honours = (*RECORD.honours, Honour(OF_A_PERSON.award_id, 2023, nomination_id=OF_A_PERSON.id))
    record = replace(RECORD, honours=honours)
    report = build_achievement_report(
        OF_A_PERSON, HEALTH_UNIT, record, unit_score=None, awards=RULED, office=OFFICE_FILE, get_label=term
    )
    assert [honour["year"] for honour in report["honours"]] == ["2021"]


def test_letters_are_filed_by_the_division_that_drafts_them_where_it_is_known():
    other = build_default_issuing_office(
        Province(
            id="lang-son",
            name="Tỉnh Lạng Sơn",
            standing_body_id="so-noi-vu",
            standing_body_name="Sở Nội vụ",
            council_id="hd",
        ),
        OFFICE_FILE,
    )
    assert (OFFICE_FILE.standing_body.filing_note, other.standing_body.filing_note) == (
        "Lưu: VT, TĐKT",
        "Lưu: VT",
    )  # filed with


def test_units_are_listed_before_people():
    assert sort_by_subject_kind([OF_A_PERSON, LETTER_OF_A_UNIT]) == (LETTER_OF_A_UNIT, OF_A_PERSON)


def test_a_unit_awards_what_its_own_head_signs():
    within = replace(LETTER_OF_A_UNIT, route=(Station.UNIT_DECISION,))
    office = Unit("vp", "Văn phòng Ủy ban nhân dân tỉnh")
    letter = build_submission_letter(within, office, RULES.award("letter_of_praise"), OFFICE_FILE, term)
    assert letter["addressees"] == ["Chánh Văn phòng Ủy ban nhân dân tỉnh"]  # chief of the committee's office


def test_a_decision_is_about_what_it_grants_or_changes():
    title = RULES.award("provincial_emulation_fighter")
    # In English: granting the title "Provincial Emulation Fighter"
    assert format_grant_title(title, "năm 2023") == ("Tặng danh hiệu “Chiến sĩ thi đua cấp tỉnh” năm 2023")
    cited = "Quyết định số 0051/QĐ-UBND ngày 05 tháng 01 năm 2024"
    name = {"n-1": "Sở Du lịch"}
    merit = {"n-2": CorrectedDetails(merit="Đã cứu người")}
    assert format_correction_title(ISSUED, name, {}) == f"Sửa đổi tên trong {cited}"  # correcting the name in
    # In English: correcting the achievement in
    assert format_correction_title(ISSUED, {}, merit) == f"Sửa đổi thành tích trong {cited}"
    # In English: correcting the details in
    assert format_correction_title(ISSUED, name, merit) == f"Sửa đổi thông tin trong {cited}"
    assert format_cancellation_title(ISSUED, CERTIFICATE_RULE) == (
        # In English: cancelling the certificate of merit in
        f"Hủy bỏ việc tặng Bằng khen của Chủ tịch Ủy ban nhân dân tỉnh tại {cited}"
    )


def test_what_is_only_proposed_is_not_sent_to_the_public():
    assert FORWARD.kind is DecisionKind.FORWARD
    assert build_paper_content(FORWARD)["copies_to"] == ["Sở Nội vụ", "Lưu: VT, NC"]  # filed with
    assert build_paper_content(GRANT)["copies_to"] == list(OFFICE_FILE.copies_to)


def test_a_count_keeps_its_day_when_the_bloc_reports_later():
    counted_at = datetime(2023, 12, 20, 3, tzinfo=UTC)
    minutes = build_bloc_minutes(ROUND, counted_at, {}, OFFICE_FILE, AWARD_NAMES, RULES)
    record = build_round_vote_record(ROUND, counted_at, OFFICE_FILE, AWARD_NAMES, RULES)
    assert minutes["held"] == "ngày 20 tháng 12 năm 2023"  # 20 December 2023
    for paper in (minutes, record):
        assert paper["counted"] == "10 giờ 00 phút, ngày 20 tháng 12 năm 2023"  # 10:00 on 20 December 2023
        assert paper["letterhead"]["dated"] == "Bắc Kạn, ngày 20 tháng 12 năm 2023"  # 20 December 2023


def test_a_certificate_bears_the_name_alone_and_the_decision_tells_namesakes_apart():
    person = SubjectKind.INDIVIDUAL
    lan = replace(ISSUED.recipients[1], name="Nguyễn Thị Lan (1985)", subject_kind=person)
    (printed,) = build_certificate_pages(replace(ISSUED, recipients=(lan,)), OFFICE_FILE, RULES, ON)["recipients"]
    assert printed["name"] == "Nguyễn Thị Lan"
    assert build_recipient_fields(lan)["name"] == "Nguyễn Thị Lan (1985)"


def test_a_count_says_who_was_voted_on_again_and_whether_it_came_to_anything():
    counted_at = datetime(2023, 12, 20, 3, tzinfo=UTC)
    assert ROUND.tally is not None
    second = SecondBallot(number=1, slate=(), rules=(), first=ROUND.tally)
    expected_texts = {
        second: "có số phiếu bằng nhau; số liệu lấy theo lần bỏ phiếu sau.",
        replace(second, is_fresh=True): "có khiếu nại đúng; số liệu lấy theo lần bỏ phiếu sau.",
        replace(second, void=UNCOUNTED): f"không có kết quả. {UNCOUNTED}",
        None: "",
    }
    for again, words in expected_texts.items():
        content = build_round_vote_record(replace(ROUND, second=again), counted_at, OFFICE_FILE, AWARD_NAMES, RULES)
        assert str(content["again"]).endswith(words)


def test_papers_state_no_period_and_no_issuer_that_nobody_gave():
    whole_year = {"achieved_from": date(2023, 1, 1), "achieved_to": date(2023, 12, 31), "year": 2023}
    career = replace(OF_A_PERSON, kind=CommendationKind.LONG_SERVICE, **whole_year)
    record = replace(RECORD, honours=(Honour(OF_A_PERSON.award_id, 2020, decided_by="Liên đoàn Lao động tỉnh"),))
    report = build_achievement_report(
        career, HEALTH_UNIT, record, unit_score=None, awards=RULED, office=OFFICE_FILE, get_label=term
    )
    # In English: the provincial labour federation
    assert (report["period"], report["honours"][0]["issuer"]) == ("", "Liên đoàn Lao động tỉnh")


def test_a_notice_for_a_commune_goes_to_its_committee():
    recipient = replace(ISSUED.recipients[0], unit_name="Xã Phủ Thông")
    notice = build_award_notice(ISSUED, recipient, OFFICE_FILE, RULES.award(ISSUED.award_id), ON)
    assert notice["to"] == "Ủy ban nhân dân xã Phủ Thông"


def test_a_citation_keeps_its_five_years_if_their_ratings_are_unproven():
    case = replace(LETTER_OF_A_UNIT, year=2026, ground_id="collective_five_years")
    citation = format_merit_citation(case, unproven_fact_codes=["rating:2023"])
    assert citation == "Đã có thành tích xuất sắc trong công tác từ năm 2022 đến năm 2026"
