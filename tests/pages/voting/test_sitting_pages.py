"""A sitting as its secretary and the room see it: who is there, what is open, what came of it.

The tests start from the cases of tests/seed-data.md, where the nomination of `so-lao-dong` awaits the council, the
sitting `s-0` is concluded, the sitting `s-1` is voting, the sitting `s-2` is tied, and the sittings `s-3` to `s-6` vote
item by item. The acts of ``recording_visitor`` are only recorded, not executed.
"""

import re
from datetime import timedelta

import pytest

from suyton.domain.errors import NobodyPresent
from suyton.domain.nomination.incidents.holds import HoldCause, HoldConclusion
from suyton.domain.nomination.requests import CloseHold, OpenHold
from suyton.domain.request import get_request_name
from suyton.domain.sitting.requests import Postpone, RecordPresence, TakeBackSittingAct
from suyton.domain.sitting.state import Guest
from tests.pages.form_requests import SOON, SOON_UTC
from tests.pages.page_reading import join_html_lines, open_review, read_page, read_refresh_seconds
from tests.pages.signing_in import open_as, sign_in
from tests.support.in_process import build_app, open_http_client

WAITING = "2023.vhxh.so-lao-dong.provincial_certificate_of_merit"
"""Awaits the council, on no list yet."""


TICKED = {"present": [f"uy-vien-{number:02}" for number in range(1, 14)]}


async def test_the_ticked_members_are_recorded_as_present(recording_visitor, recorded, populated):
    form = (await open_as(recording_visitor, "thu-ky", "/sittings/s-3")).form("record_presence")
    typed = TICKED | {"closes_at": SOON, "postpone_to": SOON}
    typed |= {"guests": "Bà Khách, Báo tỉnh", "place": "Phòng họp số 1", "tellers": "Lê Văn Xem"}
    answer = await recording_visitor.post(form.action, data=form.fields | typed)
    assert answer.status_code == 303, answer.text
    expected = RecordPresence(
        actor=populated.actor("thu-ky"),
        present=tuple(f"uy-vien-{number:02}" for number in range(1, 14)),
        closes_at=SOON_UTC,
        postpone_to=SOON_UTC,
        guests=(Guest("Bà Khách", "Báo tỉnh"),),
        place="Phòng họp số 1",
        tellers=("Lê Văn Xem",),
    )
    assert recorded.last == ("s-3", expected)


async def test_attendance_starts_unticked_and_needs_only_the_ticks(recording_visitor, recorded):
    form = (await open_as(recording_visitor, "thu-ky", "/sittings/s-3")).form("record_presence")
    assert not form.untouched.get("present")
    assert (await recording_visitor.post(form.action, data=form.untouched | TICKED)).status_code == 303
    _, request = recorded.last
    assert request.closes_at < request.postpone_to


async def test_a_sitting_is_not_postponed_because_nobody_was_ticked(recording_visitor, recorded, populated):
    form = (await open_as(recording_visitor, "thu-ky", "/sittings/s-3")).form("record_presence")
    await recording_visitor.post(form.action, data=form.untouched | {"present": []})
    sitting = populated.database.case_queries.get_sitting("s-3")
    with pytest.raises(NobodyPresent):
        recorded.last[1].check_before_accepting(sitting, sitting.meets_at)


async def test_lists_name_a_sitting_by_its_time_and_agenda(visitor, populated):
    (item,) = populated.database.case_queries.get_sitting("s-3").agenda
    await sign_in(visitor, "thu-ky")
    for url in ("/tasks", "/sittings"):
        assert re.search(
            f'href="/sittings/s-3">[^<]*\\d{{4}}.*?{item.unit_name}', (await visitor.get(url)).text, re.DOTALL
        )


@pytest.mark.parametrize("asked", ["", f"?nomination_id={WAITING}"])
async def test_a_sitting_is_convened_with_one_click(recording_visitor, recorded, asked):
    await sign_in(recording_visitor, "thu-ky")
    page = (await recording_visitor.get(f"/sittings/new{asked}")).text
    assert f'value="{WAITING}" checked' in join_html_lines(page)
    form = read_page(page).form("convene")
    chosen = {"body": "council"}  # as the list has it; the reader of pages knows fields alone
    assert (await recording_visitor.post(form.action, data=form.fields | chosen)).status_code == 303
    assert recorded.last[2].nomination_ids == (WAITING,)


async def test_a_held_nomination_is_not_offered_for_the_agenda(recording_visitor, populated):
    await sign_in(recording_visitor, "thu-ky")
    standing_body = populated.actor("so-noi-vu")
    case = populated.database.case_queries.get_nomination(WAITING)
    held = populated.record_request(case, OpenHold(standing_body, HoldCause.PRESS, "Báo nêu"))
    assert WAITING not in (await recording_visitor.get("/sittings/new")).text
    populated.record_request(held, CloseHold(standing_body, "h1", HoldConclusion.NO_FAULT, "Không có vi phạm"))
    assert WAITING in (await recording_visitor.get("/sittings/new")).text


async def test_the_wall_display_reloads_until_all_is_counted(visitor):
    await sign_in(visitor, "thu-ky")
    live = await visitor.get("/sittings/s-1/wall")
    assert read_refresh_seconds(live) == 15
    assert "0/13 thành viên đã bỏ phiếu" in read_page(live.text).text  # "0 of 13 members have voted"
    assert not read_refresh_seconds(await visitor.get("/sittings/s-6/wall"))


async def test_a_sitting_says_what_its_count_waits_for(visitor, populated):
    # In English: "The votes are counted after 1 more opinion"
    meeting = populated.database.case_queries.get_sitting("s-1")
    waits = "Phiếu được kiểm khi nhận thêm 1 ý kiến"
    assert waits not in (await open_as(visitor, "thu-ky", "/sittings/s-1")).words
    populated.cast_yes_votes(meeting.ballot_id, meeting.agenda, meeting.present)
    assert waits in (await open_as(visitor, "thu-ky", "/sittings/s-1")).words


async def test_a_task_names_its_sitting(populated):
    """Two sittings of one council are told apart by when they meet."""
    meeting = populated.database.case_queries.get_sitting("s-3")
    (task,) = populated.database.case_queries.list_case_tasks(meeting.chain)
    assert task.title == meeting.name
    assert meeting.council_name in meeting.name != meeting.council_name


async def test_attendance_is_not_asked_for_before_the_day_of_the_sitting(visitor, populated):
    meeting = populated.database.case_queries.get_sitting("s-3")
    secretary = populated.actor("thu-ky")
    in_three_days = populated.now + timedelta(days=3)
    populated.record_request(meeting, Postpone(secretary, in_three_days, "Chờ đủ hồ sơ"))
    page = await open_as(visitor, "thu-ky", "/sittings/s-3")
    assert "Muốn họp sớm hơn, hãy đổi lịch" in page.text  # "To meet earlier, reschedule"
    offered = {form.action.rpartition("/")[2] for form in page.forms}
    assert "postpone" in offered
    assert "record_presence" not in offered


async def test_the_confirmation_of_a_cancellation_says_which_sitting(recording_visitor):
    form = (await open_as(recording_visitor, "thu-ky", "/sittings/s-3")).form("cancel")
    review = await open_review(recording_visitor, form, {"reason": "Hoãn"})
    assert re.search(r"Hồ sơ\W*Phiên họp.{0,20} \d\d?/\d\d?/\d{4}", review.words)  # "Case … Sitting …"


async def test_the_wall_display_shows_the_votes_of_each_nomination(visitor, populated):
    (line, *_) = populated.database.case_queries.get_sitting("s-2").tally.lines
    words = (await open_as(visitor, "thu-ky", "/sittings/s-2/wall")).words
    assert re.search(f"{line.unit_name} Bằng khen (2023 )?{line.yes}/15", words)  # "Certificate of merit"


@pytest.mark.slow
async def test_the_opening_of_a_vote_can_be_undone_only_until_somebody_votes(registrar, tmp_path):
    meeting = registrar.record_attendance(registrar.database.case_queries.get_sitting("s-3"))
    registrar.open_sitting_ballot(meeting)
    async with open_http_client(await build_app(registrar.database, tmp_path)) as visitor:
        before = (await open_as(visitor, "thu-ky", "/sittings/s-3")).acts
        registrar.cast_yes_votes(meeting.ballot_id, meeting.agenda, meeting.present[:1])
        after = (await open_as(visitor, "thu-ky", "/sittings/s-3")).acts
    assert before - after == {get_request_name(TakeBackSittingAct)}


@pytest.mark.parametrize("sitting_id", ["s-0", "s-1"])
async def test_a_sitting_is_titled_by_its_time_and_its_groups_have_no_numbers(visitor, sitting_id):
    await sign_in(visitor, "thu-ky")
    html = (await visitor.get(f"/sittings/{sitting_id}")).text
    assert re.search(r"<h1>Phiên họp ngày [^<]*\d:\d\d[^<]*</h1>", html)  # "Sitting of …"
    groups = [re.sub("<.*?>", "", heading) for heading in re.findall('scope="rowgroup".*?>(.*?)</th>', html, re.DOTALL)]
    assert groups
    assert not re.search(r"\d", "".join(groups))
