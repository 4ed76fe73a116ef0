"""The minutes say how the sitting really went."""

from dataclasses import replace
from datetime import timedelta
from io import BytesIO

import pytest
from pypdf import PdfReader

from suyton.domain.audit import Entry
from suyton.domain.documents import DocumentKind
from suyton.domain.round.state import Withdrawal
from suyton.domain.sitting.past_events import SittingTimeline, read_sitting_timeline
from suyton.domain.sitting.state import Aside, SetAside
from suyton.papers.bloc_minutes import build_bloc_minutes
from suyton.papers.council_minutes import build_council_minutes
from suyton.papers.vote_count import build_round_vote_record, build_sitting_vote_record
from tests.adapters.documents.pdf_text import extract_text_with_pypdf, strip_whitespace
from tests.adapters.documents.samples import render_paper
from tests.domain.ballot.paper_counts import ENTERED
from tests.papers.before_decision import AWARD_NAMES
from tests.papers.earlier_states import AT, ROUND, SITTING
from tests.papers.samples import OFFICE_FILE

UNSEATED = replace(SITTING, seats=SITTING.seats[:-1])
SECRETARIES = {"hang": "Đỗ Thị Hằng", "mai": "Vũ Thị Mai"}


def entry(tag, minutes, **facts):
    """Make an audit entry so many minutes after the time for which the sitting was convened."""
    at = SITTING.meets_at + timedelta(minutes=minutes)
    return Entry(
        chain=SITTING.chain,
        key="",
        tag=f"council:{tag}",
        at=at,
        account_id="hang",
        account_name="",
        role="",
        scope_id="",
        stage_from="",
        stage_to="",
        facts=facts,
    )


def read_minutes(sitting, *entries):
    content = build_council_minutes(sitting, OFFICE_FILE, AWARD_NAMES, read_sitting_timeline(entries), SECRETARIES)
    return extract_text_with_pypdf(render_paper(content, DocumentKind.COUNCIL_MINUTES).pdf)


@pytest.mark.slow
def test_a_short_table_of_votes_stays_on_one_page():
    content = build_council_minutes(SITTING, OFFICE_FILE, AWARD_NAMES, SittingTimeline(), SECRETARIES)
    line = content["lines"][0]
    content["lines"] = [line | {"name": f"Dòng {name}"} for name in "ABC"]
    for lines in range(22, 34, 2):  # moves the table across the end of a page
        pdf = render_paper(content | {"place": "Phòng họp\n" * lines}, DocumentKind.COUNCIL_MINUTES).pdf
        pages = [strip_whitespace(page.extract_text()) for page in PdfReader(BytesIO(pdf)).pages]
        assert sum(strip_whitespace("Phát ra") in page for page in pages) == 1, lines  # handed out


def test_an_early_opening_a_late_arrival_and_an_added_item_are_on_record():
    entries = (
        entry("item:added", -90, added="2: n-2"),
        entry("sitting:opened", -50),
        entry("presence:corrected", -40, came="Trần Ngọc Ẩn"),
    )
    text = read_minutes(SITTING, *entries)
    for words in (
        "Thời gian: 07 giờ 10 phút, ngày 26 tháng 12 năm 2023 (dự kiến họp lúc 08 giờ 00 phút",
        "Có mặt sau khi khai mạc (ghi nhận lúc 07 giờ 20 phút, ngày 26 tháng 12 năm 2023): Trần Ngọc Ẩn.",
        "bổ sung vào chương trình sau khi triệu tập: - Sở Y tế: lúc 06 giờ 30 phút",
    ):
        assert strip_whitespace(words) in text
    record = build_sitting_vote_record(SITTING, AT, OFFICE_FILE, AWARD_NAMES, read_sitting_timeline(entries))
    assert "07 giờ 10 phút" in str(record["conference"])  # 07:10


def test_an_undone_act_is_not_in_the_minutes():
    acts = entry("item:added", -9, added="2: n-2"), entry("sitting:opened", -5)
    undo = entry("act:taken_back", -4)
    assert read_sitting_timeline([acts[0], undo, acts[1], undo]) == SittingTimeline()


def test_presence_that_is_entered_late_does_not_move_the_sitting():
    assert read_sitting_timeline([entry("sitting:opened", minutes=600)]).get_start_time(SITTING) == SITTING.meets_at


def test_the_secretary_who_opened_the_sitting_is_named_and_signs():
    text = read_minutes(UNSEATED, entry("sitting:opened", minutes=0))
    assert text.count(strip_whitespace("Đỗ Thị Hằng")) == 2
    assert strip_whitespace("Vũ Thị Mai") not in text


# In English: No. 12; Decision No. 12
@pytest.mark.parametrize("typed", ["12/QĐ-UBND", "Số 12/QĐ-UBND", "Quyết định số 12/QĐ-UBND"])
def test_the_founding_decision_is_called_a_decision(typed):
    text = read_minutes(replace(SITTING, founding_decision=typed))
    assert strip_whitespace("thành lập theo Quyết định số 12/QĐ-UBND;") in text  # founded by Decision 12


def test_the_record_of_a_count_without_its_quorum_has_no_figures():
    unread = tuple(replace(line, yes=0, no=0, abstain=0) for line in SITTING.tally.lines)
    missed = replace(SITTING, tally=replace(SITTING.tally, quorum_met=False, lines=unread))
    record = build_sitting_vote_record(missed, AT, OFFICE_FILE, AWARD_NAMES, read_sitting_timeline(entries=()))
    text = extract_text_with_pypdf(render_paper(record, DocumentKind.VOTE_COUNT_RECORD).pdf)
    # In English: papers are destroyed unopened and uncounted
    assert strip_whitespace("phiếu được hủy, không mở và không kiểm") in text
    assert strip_whitespace(unread[0].unit_name) not in text


def test_the_minutes_list_a_case_in_the_count_and_in_the_conclusion_only():
    text = read_minutes(replace(SITTING, opinions=()))
    assert text.count(strip_whitespace("Sở Văn hóa, Thể thao và Du lịch")) == 2  # Culture, Sports and Tourism
    assert strip_whitespace("Bảng số phiếu của từng trường hợp") in text  # the table of votes for each nomination
    assert strip_whitespace("(02/05 phiếu, đạt 40%): không đủ số phiếu") in text  # 2 of 5 votes, 40%: too few


def test_the_minutes_of_a_cluster_name_its_leader_as_offices_do():
    content = build_bloc_minutes(
        replace(ROUND, bloc_name="Cụm thi đua số 1"), AT, {}, OFFICE_FILE, AWARD_NAMES, rulebook=None
    )
    text = extract_text_with_pypdf(render_paper(content, DocumentKind.BLOC_MINUTES).pdf)
    assert strip_whitespace("Cụm trưởng") in text  # cluster leader
    assert strip_whitespace("khối trưởng") not in text.lower()  # bloc leader


def test_a_blocs_minutes_give_the_spoilt_papers_of_a_vote_on_paper():
    valid = ROUND.tally.cast
    count = replace(
        ENTERED.paper_counts[0],
        ballot_id=ROUND.tally.ballot_id,
        ballot_papers=valid,
        spoilt_papers=1,
        written_opinions=0,
        confirmed_by="mai",
    )
    round_ = replace(ROUND, paper_counts=(count,), tally=replace(ROUND.tally, cast=valid + 1))
    content = build_bloc_minutes(round_, AT, {}, OFFICE_FILE, AWARD_NAMES, rulebook=None)
    assert [int(content["lines"][0][name]) for name in ("returned", "valid", "invalid")] == [valid + 1, valid, 1]
    text = extract_text_with_pypdf(render_paper(content, DocumentKind.BLOC_MINUTES).pdf)
    assert strip_whitespace("01 phiếu không hợp lệ") in text  # "spoilt"


TYPED_AT = SITTING.meets_at + timedelta(days=6)
TYPING_DAY = strip_whitespace("ngày 01 tháng 01 năm 2024")


def build_count_typed_later(case):
    ballot_id = case.tally.ballot_id
    times = {"held_at": SITTING.meets_at, "entered_at": TYPED_AT}
    return replace(ENTERED.paper_counts[0], ballot_id=ballot_id, confirmed_by="mai", **times)


@pytest.mark.parametrize("was_held", [True, False])
def test_a_councils_minutes_omit_the_time_of_what_was_typed_after_a_vote_on_paper(was_held):
    put_off = SetAside(SITTING.agenda[0], Aside.PUT_OFF, "Chờ xác minh", TYPED_AT)
    online = replace(SITTING, set_aside=(put_off,), was_held=was_held)
    addition = entry("item:added", minutes=6 * 24 * 60, added="2: n-2")
    assert TYPING_DAY in read_minutes(online, addition)

    text = read_minutes(replace(online, paper_counts=(build_count_typed_later(SITTING),)), addition)
    assert TYPING_DAY not in text
    assert strip_whitespace("để lại phiên họp sau; lý do: Chờ xác minh") in text  # put off, and why


def test_a_blocs_papers_omit_the_time_of_what_was_typed_after_a_vote_on_paper():
    displaced = replace(ROUND.slate[0], nomination_id="n-displaced")
    round_ = replace(
        ROUND,
        slate=(*ROUND.slate, displaced),
        withdrawn=(Withdrawal(displaced, TYPED_AT, is_displaced=True),),
        paper_counts=(build_count_typed_later(ROUND),),
    )
    awards = AWARD_NAMES | {"n-displaced": "Cờ thi đua"}
    entries = [entry("tie:broken", 6 * 24 * 60, chosen="Sở Y tế"), entry("members:changed", -60, joined="Sở Mới")]

    minutes = build_bloc_minutes(round_, AT, {}, OFFICE_FILE, awards, rulebook=None, entries=entries)
    text = extract_text_with_pypdf(render_paper(minutes, DocumentKind.BLOC_MINUTES).pdf)
    assert TYPING_DAY not in text
    assert strip_whitespace("người chủ trì chọn: Sở Y tế") in text  # the casting vote
    assert strip_whitespace("Lúc 07 giờ 00 phút") in text  # what was recorded before the vote keeps its time

    record = build_round_vote_record(round_, AT, OFFICE_FILE, awards, rulebook=None)
    assert TYPING_DAY not in extract_text_with_pypdf(render_paper(record, DocumentKind.VOTE_COUNT_RECORD).pdf)
