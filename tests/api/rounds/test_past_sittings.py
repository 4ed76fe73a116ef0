"""A council's minutes are entered as they are, from the forms to the printed papers.

Each test runs its own service with Temporal and no cases. The logins are those of tests/seed-data.md.
"""

from datetime import UTC, datetime, timedelta

import pytest
from sqlalchemy import select

from suyton.adapters.persistence.tables.audit_log import NoticeRow
from suyton.domain.working_days import HANOI
from tests.api.callers import MERIT, do_with_retries, format_days_ahead, read_problem
from tests.api.nominations.stages import SECRETARY, STANDING_BODY
from tests.api.rounds.council import CHAIR, MEMBERS, VICE_CHAIRS, Council
from tests.pages.page_reading import open_page, read_page, submit_form
from tests.pages.signing_in import open_as
from tests.support.papers.plain_papers import build_plain_pdf
from tests.support.waiting import wait_until

pytestmark = pytest.mark.slow
SCAN = {"paper:ballot_minutes": ("bien-ban.pdf", build_plain_pdf(), "application/pdf")}


@pytest.fixture
def province(own_province):
    return own_province


@pytest.fixture
def council(province):
    return Council(province)


async def convene_past(council, nomination_ids):
    return await council.convene(nomination_ids, was_held=True, meets_at=format_days_ahead(0))


async def enter_by_form(council, sitting, typed):
    client = council.province.client
    page = await open_as(client, SECRETARY, f"{sitting}/paper-count")
    answer = await submit_form(client, page.form("enter_paper_count"), {"present": []} | typed, SCAN)
    assert answer.status_code == 303, read_page(answer.text).words


async def confirm_by_form(council, sitting, stage="concluded"):
    """Confirm the count, and return the words that the confirmer saw."""
    client = council.province.client
    page = await open_as(client, STANDING_BODY, f"{sitting}/paper-count")
    answer = await submit_form(client, page.form("confirm_paper_count"), {})
    assert answer.status_code == 303, read_page(answer.text).words
    await council.wait_for_stage(sitting, stage)
    return page.words


def list_notices_to_members(province):
    with province.database.engine.connect() as connection:
        return connection.scalars(select(NoticeRow.code).filter_by(role="council_member")).all()


async def test_a_past_sitting_with_spoilt_papers_goes_from_the_forms_to_the_minutes(province, council):
    (case_id,) = await council.nominate("so-y-te")
    form = (await open_as(province.client, SECRETARY, "/sittings/new")).form("convene")
    typed = form.untouched | {"meets_at": f"{datetime.now(UTC).astimezone(HANOI):%Y-%m-%dT%H:%M}"}
    refusal = await submit_form(province.client, form, typed)
    assert "hoặc đánh dấu" in refusal.text  # "or tick"

    answer = await submit_form(province.client, form, typed | {"was_held": "yes"})
    sitting = answer.headers["location"].partition("?")[0]
    assert await council.list_awaited(sitting) == [("enter_paper_count", "council_secretary")]
    assert f"{sitting}/paper-count" in (await province.client.get("/tasks")).text
    assert not {"record_presence", "postpone"} & set((await open_page(province.client, sitting)).acts)

    figures = {"present": MEMBERS[:14], "ballot_papers": "12", "spoilt_papers": "2", f"yes:{case_id}": "12"}
    await enter_by_form(council, sitting, figures)
    assert "không hợp lệ: 2" in await confirm_by_form(council, sitting)  # "spoilt"

    (line,) = (await council.office.read(f"{sitting}/minutes"))["lines"]
    assert [line[name] for name in ("issued", "returned", "valid", "invalid")] == [14, 14, 12, 2]
    minutes = await council.read_minutes(sitting)
    assert "02 phiếu không hợp lệ" in minutes
    assert "nhập sau theo biên bản giấy" in minutes  # "entered afterwards from the paper minutes"
    assert list_notices_to_members(province) == []


@pytest.mark.parametrize(
    ("absent", "presiding"),
    [([], CHAIR), ([CHAIR, VICE_CHAIRS[1]], VICE_CHAIRS[0]), ([CHAIR], None), ([CHAIR, *VICE_CHAIRS[:2]], None)],
)
async def test_one_person_presides_or_nobody_is_named(province, council, absent, presiding):
    await council.name_chair(CHAIR, *VICE_CHAIRS[:2])
    (case_id,) = await council.nominate("so-y-te")
    sitting = await convene_past(council, [case_id])
    present = [login for login in MEMBERS if login not in absent]
    votes = {"ballot_papers": str(len(present)), "written_opinions": str(len(absent)), f"yes:{case_id}": "15"}
    await enter_by_form(council, sitting, {"present": present} | votes)
    await confirm_by_form(council, sitting)
    await province.wait_until_past(f"/nominations/{case_id}", "in_council")

    names = [seat["name"] for seat in (await council.office.read(sitting))["seats"] if seat["account_id"] == presiding]
    assert [seat["name"] for seat in (await council.office.read(f"{sitting}/minutes"))["chaired_by"]] == names
    printed_line = (await council.read_minutes(sitting)).partition("Chủ trì:")[2].partition("Thư ký:")[0]  # "Chair"
    assert printed_line.partition(",")[0].strip() == "".join(names)
    sitting_page = await open_page(province.client, sitting)
    assert (f"Chủ trì: {''.join(names)}" in sitting_page.words) == bool(names)
    history = await open_page(province.client, f"/nominations/{case_id}/history")
    assert (f"{''.join(names)} chủ trì" in history.words) == bool(names)


async def test_a_past_sitting_is_neither_opened_nor_moved_and_notifies_no_member(province, council):
    first_id, second_id = await council.nominate("so-y-te", "so-tu-phap")
    sitting = await convene_past(council, [first_id])
    words = (await open_as(province.client, SECRETARY, sitting)).words
    assert "Mục bổ sung đứng sau mục 1" in words  # "Added items come after item 1"
    assert "nhận thông báo" not in words  # "are notified"
    await council.office.post_act_ok(f"{sitting}/items", {"nomination_ids": [second_id]})

    later = format_days_ahead(1)
    opening = await council.office.post_act(f"{sitting}/presence", {"present": MEMBERS, "closes_at": later})
    moving = await council.office.post_act(f"{sitting}/postponement", {"meets_at": later, "reason": "Bận"})
    assert read_problem(opening) == read_problem(moving) == (409, "wrong_stage")
    assert "already voted on paper" in opening.text

    count = {"held_at": later, "ballot_papers": 15, "present": MEMBERS, "votes": [], "spoilt_papers": -1}
    refusal = await council.office.post_act(f"{sitting}/paper-counts", count)
    assert refusal.is_client_error
    assert "spoilt_papers" in refusal.text

    await council.office.post_act_ok(f"{sitting}/cancellation", {"reason": "Nhập nhầm"})
    assert list_notices_to_members(province) == []


async def test_a_council_that_was_asked_in_writing_is_not_said_to_have_met(province, council):
    (case_id,) = await council.nominate("so-y-te")
    sitting = await convene_past(council, [case_id])
    figures = {"ballot_papers": "0", "spoilt_papers": "", "written_opinions": "14", f"yes:{case_id}": "14"}
    await enter_by_form(council, sitting, figures)
    await confirm_by_form(council, sitting)

    for kind in ("council_minutes", "submission_to_chairman"):
        text = " ".join((await province.read_paper(sitting, kind, "papers")).lower().split())
        assert "lấy ý kiến bằng văn bản" in text  # "asked in writing"
        assert "họp" not in text.replace("không tổ chức họp", "")  # "meeting", except in "no meeting"
        assert "vắng mặt" not in text  # "absent"
    for part in ("", "/people", "/minutes"):
        words = (await open_page(province.client, sitting + part)).words
        assert "Không tổ chức họp" in words
        assert "Vắng" not in words


async def test_the_members_of_a_past_sitting_are_told_of_a_second_ballot_online(province, council):
    for rule, value in (("quota", "1"), ("tie", "casting"), ("second_ballots", "1")):
        await council.set_rule(f"council_ballot.{rule}", value, MERIT)
    first_id, second_id = await council.nominate("so-y-te", "so-tu-phap")
    sitting = await convene_past(council, [first_id, second_id])
    figures = {"ballot_papers": "0", "written_opinions": "15", f"yes:{first_id}": "15", f"yes:{second_id}": "15"}
    await enter_by_form(council, sitting, figures)
    await confirm_by_form(council, sitting, stage="tied")

    chair = await province.sign_in(CHAIR)
    await do_with_retries(chair, f"{sitting}/second-ballot", {"closes_at": format_days_ahead(1)})
    await council.give_written_opinions(sitting, MEMBERS, {second_id: "no"})
    await council.wait_for_stage(sitting, "concluded")
    assert "opinion_asked" in list_notices_to_members(province)
    assert "Lần 2: nhận được 15/15" in await council.read_minutes(sitting)  # "second time: received"


async def test_the_form_takes_the_row_of_a_withdrawn_winner_whose_place_stays_empty(province, council):
    await council.set_rule("council_ballot.quota", "1", MERIT)
    winner_id, rival_id = await council.nominate("so-y-te", "so-tu-phap")
    sitting = await convene_past(council, [winner_id, rival_id])
    await do_with_retries(await province.sign_in("so-y-te"), f"/nominations/{winner_id}/withdrawal", {"reason": "Rút"})
    await wait_until(lambda: council.office.read(sitting), lambda found: len(found["agenda"]) == 1)

    without_row = {"present": MEMBERS, "ballot_papers": "15", f"yes:{rival_id}": "14", f"no:{rival_id}": "1"}
    await enter_by_form(council, sitting, without_row)
    await enter_by_form(council, sitting, without_row | {f"yes:{winner_id}": "15"})
    assert "Đã rút đề nghị sau khi bỏ phiếu" in await confirm_by_form(council, sitting)  # "withdrawn after the vote"

    await council.wait_for_stage(f"/nominations/{rival_id}", "not_recommended")
    assert (await council.office.read(f"/nominations/{winner_id}"))["stage"] == "withdrawn"
    assert "đã rút đề nghị sau khi bỏ phiếu" in await council.read_minutes(sitting)
    assert not list(province.database.consistency.find_violations(timedelta(0)))


async def test_the_confirmer_is_warned_of_places_that_another_sitting_of_that_day_has_filled(province, council):
    await council.set_rule("council_ballot.quota", "2", MERIT)
    winner_id, annulled_id = await council.nominate("so-y-te", "so-tu-phap")
    first_sitting = await convene_past(council, [winner_id, annulled_id])
    figures = {"present": MEMBERS, "ballot_papers": "15", f"yes:{winner_id}": "15", f"yes:{annulled_id}": "15"}
    await enter_by_form(council, first_sitting, figures)
    assert "cùng ngày" not in await confirm_by_form(council, first_sitting)  # "of the same day"
    await council.wait_for_stage(f"/nominations/{annulled_id}", "awaiting_decision")
    await council.office.post_act_ok(f"/nominations/{annulled_id}/paper-vote-annulment", {"reason": "Nhầm dòng"})

    sitting = await convene_past(council, [annulled_id])
    entry = (await council.enter_paper_count(sitting, [annulled_id], format_days_ahead(0), MEMBERS)).json()
    assert [warning["code"] for warning in entry["warnings"]] == ["quota_used_that_day"]
    page = await open_as(province.client, SECRETARY, f"{sitting}/paper-count")
    assert "có 2 suất; các phiên họp khác cùng ngày đã dùng 1 suất" in page.words
    briefing = await council.office.read(f"{sitting}/briefing")
    assert [warning["code"] for warning in briefing["warnings"]] == ["quota_used_that_day"]

    ballot_id = (await council.office.read(sitting))["paper_counts"][-1]["ballot_id"]
    secretary = await province.sign_in(SECRETARY)
    confirmation = await do_with_retries(secretary, f"{sitting}/paper-counts/{ballot_id}/confirmation", {})
    assert confirmation.json()["warnings"] == entry["warnings"]
    await council.wait_for_stage(f"/nominations/{annulled_id}", "awaiting_decision")


async def test_the_confirmer_sees_the_row_of_an_item_that_was_put_off_after_the_entry(council):
    first_id, second_id = await council.nominate("so-y-te", "so-tu-phap")
    sitting = await convene_past(council, [first_id, second_id])
    figures = {"present": MEMBERS, "ballot_papers": "15", f"yes:{first_id}": "15", f"yes:{second_id}": "15"}
    await enter_by_form(council, sitting, figures)
    await council.office.post_act_ok(f"{sitting}/items/{first_id}/set-aside", {"way": "put_off", "reason": "Chờ"})
    assert "Không tính vì" in await confirm_by_form(council, sitting)  # "not counted, because"


async def test_between_two_items_the_secretary_has_a_task_and_each_act_is_listed_once(council):
    case_ids = await council.nominate("so-y-te", "so-tu-phap")
    sitting = await council.convene(case_ids, vote_by="item_by_item")
    await council.open_vote(sitting, MEMBERS)
    for case_id in case_ids:
        assert await council.list_awaited(sitting) == [("open_item", "council_secretary")]
        hrefs = [act["href"] for act in (await council.office.read(sitting))["next_acts"]]
        assert len(hrefs) == len(set(hrefs))

        await council.office.post_act_ok(f"{sitting}/items/{case_id}/vote", {})
        assert await council.list_awaited(sitting) == []
        ballot_id = (await council.office.read(sitting))["ballot_id"]
        await council.office.post_act_ok(f"{sitting}/item-votes/{ballot_id}/end", {})
