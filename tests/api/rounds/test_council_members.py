"""A council has the members of the day of its vote; stand-ins and chairs may change between any two steps.

Each test runs its own service with Temporal and no cases; ``office`` is the standing body. The council has fifteen
`MEMBERS`, of whom the first is its `CHAIR`.
"""

import re
from dataclasses import replace
from datetime import UTC, datetime, timedelta

import pytest
from sqlalchemy import update

from suyton.adapters.persistence.cases.repository import SqlCaseRepository
from suyton.adapters.persistence.tables.organisation import AppointmentRow
from suyton.domain.rules.award_rules import Station
from suyton.domain.working_days import HANOI, start_of_day
from tests.api.callers import do_with_retries, format_days_ahead, read_problem
from tests.api.nominations.stages import SECRETARY
from tests.api.rounds.bloc import format_today, list_notice_codes
from tests.api.rounds.council import CHAIR, MEMBERS, VICE_CHAIRS, Council
from tests.pages.page_reading import open_page, submit_form
from tests.pages.signing_in import open_as
from tests.provinces.province import get_id
from tests.support.papers.plain_papers import build_plain_pdf

pytestmark = pytest.mark.slow
*STAYING, LEAVER = MEMBERS
OUTSIDER = "ban-dan-toc"
OTHER = "so-tai-chinh"


@pytest.fixture
async def council(own_province):
    """The council of a province that allows stand-ins. Whatever a test does, `suyton verify` finds nothing."""
    council = Council(own_province)
    await council.set_rule("policy.stand_ins", "allowed")
    yield council
    violations = own_province.database.consistency.find_violations(timedelta(0))
    assert [violation for violation in violations if violation.subject.startswith("sitting:")] == []


def get_name(council, account_id):
    return council.province.database.accounts.get_account(account_id).name


def format_now():
    return datetime.now(UTC).isoformat()


# --- a vote on paper ---


@pytest.mark.parametrize("is_convened_first", [True, False])
async def test_a_count_from_paper_has_the_members_of_the_day_of_the_vote(council, is_convened_first):
    ids = await council.nominate("so-tu-phap")
    sitting = await council.convene(ids) if is_convened_first else ""
    held_at = format_now()
    await council.relieve(CHAIR)
    await council.appoint(OUTSIDER, (datetime.now(HANOI) + timedelta(days=1)).date().isoformat())
    with council.province.database.engine.begin() as connection:  # that day has come
        begins = update(AppointmentRow).filter_by(account_id=OUTSIDER, role="council_member")
        connection.execute(begins.values(valid_from=datetime.now(UTC)))
    await council.name_chair(OUTSIDER, *VICE_CHAIRS)
    sitting = sitting or await council.convene(ids)

    form = (await open_as(council.province.client, SECRETARY, f"{sitting}/paper-count")).form("enter_paper_count")
    assert CHAIR in str(form)
    refusal = await council.enter_paper_count(sitting, ids, held_at, [OUTSIDER, *MEMBERS[1:]])
    assert read_problem(refusal) == (422, "not_a_seat")
    assert get_name(council, OUTSIDER) in refusal.json()["detail"]
    assert (await council.enter_paper_count(sitting, ids, held_at, MEMBERS)).is_success
    await council.province.post_act_ok(
        f"{sitting}/postponement", {"meets_at": format_days_ahead(3), "reason": "Chờ xác nhận"}
    )
    assert "confirm_paper_count" in (await open_as(council.province.client, SECRETARY, f"{sitting}/paper-count")).acts
    await council.confirm_paper_count(sitting)

    minutes = await council.office.read(f"{sitting}/minutes")
    assert (sorted(member["account_id"] for member in minutes["present"]), minutes["absent"]) == (MEMBERS, [])
    assert not is_convened_first or [chair["account_id"] for chair in minutes["chaired_by"]] == [CHAIR]


async def test_a_count_from_paper_has_the_chair_of_that_day_and_a_member_whose_appointment_was_entered_late(council):
    ids = await council.nominate("so-tu-phap")
    await council.name_chair(MEMBERS[5])
    held_at = format_now()
    await council.name_chair(MEMBERS[6])
    sitting = await council.convene(ids)
    assert (await council.enter_paper_count(sitting, ids, held_at, MEMBERS)).is_success
    await council.confirm_paper_count(sitting)
    assert [chair["account_id"] for chair in (await council.office.read(f"{sitting}/minutes"))["chaired_by"]] == [
        MEMBERS[5]
    ]

    ids = await council.nominate("so-y-te")
    held_at = format_now()
    await council.relieve(LEAVER)
    await council.appoint(OUTSIDER, "2025-01-01")
    sitting = await council.convene(ids)
    assert (await council.enter_paper_count(sitting, ids, held_at, [*STAYING, OUTSIDER])).is_success
    await council.confirm_paper_count(sitting)
    assert sorted(await council.list_seats(sitting)) == [OUTSIDER, *STAYING]


async def test_a_member_who_later_stands_in_was_still_a_member_at_an_earlier_vote(council):
    ids, other = [await council.nominate(unit_id) for unit_id in ("so-tu-phap", "so-y-te")]
    held_at = format_now()
    await council.relieve(LEAVER)
    assert (await council.record_stand_in(await council.convene(other), CHAIR, LEAVER)).is_success
    assert (await council.enter_paper_count(await council.convene(ids), ids, held_at, MEMBERS)).is_success


async def test_a_vote_on_paper_may_be_older_than_the_accounts_of_the_members(council):
    ids = await council.nominate("so-tu-phap")
    held_at = format_now()
    with council.province.database.engine.begin() as connection:
        connection.execute(update(AppointmentRow).filter_by(role="council_member").values(valid_from=datetime.now(UTC)))
    sitting = await council.convene(ids)
    assert (await council.enter_paper_count(sitting, ids, held_at, STAYING)).is_success
    await council.confirm_paper_count(sitting)
    assert sorted(await council.list_seats(sitting)) == MEMBERS


# --- a tie ---


async def test_a_tie_is_a_task_for_the_member_who_may_break_ties(council):
    sitting, ids = await council.open_vote_on_one_place(MEMBERS)
    await council.name_chair(MEMBERS[7], *VICE_CHAIRS)
    await council.vote(sitting, MEMBERS)
    await council.wait_for_stage(sitting, "tied")
    assert "tie_open" not in await list_notice_codes(await council.province.sign_in(CHAIR), sitting)
    assert await council.list_awaited(sitting) == [("break_tie", MEMBERS[7])]

    await council.relieve(MEMBERS[7])
    assert await council.list_awaited(sitting) == [("break_tie", login) for login in VICE_CHAIRS]
    await council.relieve(*VICE_CHAIRS)
    assert await council.list_awaited(sitting) == [("cancel", "council_secretary")]
    assert (await list_notice_codes(await council.province.sign_in(SECRETARY), sitting))[0] == "tie_without_chair"

    await council.appoint(OUTSIDER)
    await council.name_chair(OUTSIDER)
    assert await council.list_awaited(sitting) == await council.list_awaited(sitting) == [("break_tie", OUTSIDER)]
    chair = await council.province.sign_in(OUTSIDER)
    assert await list_notice_codes(chair, sitting) == ["tie_open"]
    assert get_name(council, OUTSIDER) in str(await council.office.read(f"/nominations/{ids[0]}/summary"))
    assert "break_tie" in (await open_as(council.province.client, OUTSIDER, sitting)).acts
    await do_with_retries(chair, f"{sitting}/tie", {"nomination_ids": ids[:1], "reason": "Nổi trội hơn"})
    assert "khi đang bỏ phiếu" not in await council.read_minutes(sitting)  # "during the vote"


async def test_the_minutes_state_the_turnout_of_each_ballot(council):
    sitting, ids = await council.open_vote_on_one_place(STAYING, second_ballots=1)
    await council.give_written_opinions(sitting, [LEAVER])
    await council.vote(sitting, STAYING)
    await council.wait_for_stage(sitting, "tied")
    await council.relieve(CHAIR)
    assert await council.list_awaited(sitting) == [("hold_second_ballot", login) for login in VICE_CHAIRS]
    vice_chair = await council.province.sign_in(VICE_CHAIRS[0])
    await do_with_retries(vice_chair, f"{sitting}/second-ballot", {"closes_at": format_days_ahead(1)})
    await council.province.post_act_ok(f"{sitting}/presence-correction", {"present": MEMBERS[1:13]})
    await council.give_written_opinions(sitting, MEMBERS[13:], {ids[1]: "no"})
    await council.vote(sitting, MEMBERS[1:13], {ids[1]: "no"})
    await council.wait_for_stage(sitting, "concluded")
    minutes = await council.read_minutes(sitting)
    # In English: "vote 1: present 14/15; papers returned: 14; written opinions: 1"
    assert "lần 1: có mặt 14/15; số phiếu thu về: 14; ý kiến bằng văn bản: 01" in minutes
    # In English: "vote 2: present 12/14; papers returned: 12; written opinions: 2"
    assert "lần 2: có mặt 12/14; số phiếu thu về: 12; ý kiến bằng văn bản: 02" in minutes
    assert all(f"{get_name(council, LEAVER)} (lần {number})" in minutes for number in (1, 2))  # "(vote no."


# --- stand-ins ---


@pytest.mark.parametrize("vote_by", ["one_paper", "item_by_item"])
async def test_a_stand_in_letter_gives_a_vote_at_one_sitting_and_nothing_else(council, vote_by):
    here, elsewhere = await council.nominate("so-tu-phap", "so-y-te")
    sitting = await council.convene([here], vote_by=vote_by)
    other = await council.convene([elsewhere])
    form = (await open_as(council.province.client, SECRETARY, sitting)).form("record_stand_in")
    letter = {"member_id": LEAVER, "account_id": OUTSIDER, "number": "12/GUQ", "dated_on": format_today()}
    scan = {"paper:stand_in_appointment": ("giay-uy-quyen.pdf", build_plain_pdf(), "application/pdf")}
    assert get_name(council, OUTSIDER) in form.text
    assert (await submit_form(council.province.client, form, letter, scan)).status_code == 303
    stand_in = await council.province.sign_in(OUTSIDER)
    assert await list_notice_codes(stand_in, sitting) == ["sitting_convened"]
    assert [row["id"] for row in await stand_in.read_list("/sittings")] == [get_id(sitting)]
    paper = (await stand_in.read(f"/nominations/{here}"))["dossier"][0]["sha256"]
    assert (await stand_in.get(f"/documents/{paper}")).is_success
    assert await stand_in.read_list("/history", nomination_id=here)
    assert await stand_in.read_list("/history", nomination_id=elsewhere) == []
    for hidden in (other, f"{other}/minutes", f"/nominations/{elsewhere}", "/people", "/exceptions"):
        assert (await stand_in.get(hidden)).is_client_error

    await council.open_vote(other, MEMBERS)
    await council.vote(other, [OUTSIDER], status=404)
    await council.open_vote(sitting, [*STAYING, OUTSIDER])
    if vote_by == "item_by_item":
        await council.province.post_act_ok(f"{sitting}/items/{here}/vote")
    await council.vote(sitting, STAYING)
    assert council.province.database.case_queries.list_ex_members_with_vote_tasks(datetime.now(UTC)) == {}
    assert [task["act"] for task in await stand_in.read_list("/tasks")] == ["cast"]
    assert read_problem(await stand_in.post_act(f"{sitting}/opinions", {"choices": {}, "rest": "yes"}))[0] == 403
    await stand_in.post_act_ok(f"{sitting}/differing-opinions", {"text": "Cần xem lại"})

    client = council.province.client
    ballot_id = (await stand_in.read(sitting))["ballot_id"]
    assert "record_differing" in (await open_as(client, OUTSIDER, sitting)).acts
    parts = ("people", "minutes", "history", "wall")
    for url in ("/tasks", "/sittings", "/notices", f"/nominations/{here}", *(f"{sitting}/{part}" for part in parts)):
        await open_page(client, url)
    (form,) = (form for form in (await open_page(client, f"/ballots/{ballot_id}")).forms if "/ballots/" in form.action)
    receipt = await submit_form(client, form, {name: "yes" for name in form.fields if here in name})
    await open_page(client, receipt.headers["location"])
    await council.wait_for_stage(sitting, "concluded")
    assert [(line["yes"], line["of"]) for line in (await stand_in.read(f"{sitting}/minutes"))["lines"]] == [(15, 15)]


@pytest.mark.parametrize("ending", ["undone", "replaced", "member_left"])
async def test_a_stand_in_whose_letter_has_lapsed_reads_nothing(council, ending):
    ids = await council.nominate("so-tu-phap")
    sitting = await council.convene(ids)
    await council.record_stand_in(sitting, LEAVER, OUTSIDER)
    stand_in = await council.province.sign_in(OUTSIDER)
    assert (await stand_in.get(sitting)).is_success
    if ending == "member_left":
        await council.relieve(LEAVER)
    else:
        await (
            council.province.post_act_ok(f"{sitting}/taking-back")
            if ending == "undone"
            else council.record_stand_in(sitting, LEAVER, OTHER)
        )
        assert await list_notice_codes(stand_in, sitting) == ["stand_in_released"]
        await open_as(council.province.client, OUTSIDER, "/notices")
    assert [(await stand_in.get(path)).status_code for path in (sitting, f"/nominations/{ids[0]}")] == [404, 404]


async def test_a_former_member_who_stands_in_does_not_get_back_their_vote_at_another_sitting(council):
    here, elsewhere = await council.nominate("so-tu-phap", "so-y-te")
    sitting = await council.convene([here])
    other = await council.convene([elsewhere])
    await council.open_vote(other, MEMBERS)
    await council.relieve(LEAVER)
    assert (await council.record_stand_in(sitting, MEMBERS[5], LEAVER)).is_success
    await council.vote(other, [LEAVER], status=404)
    assert await (await council.province.sign_in(LEAVER)).read_list("/tasks") == []
    assert "Hội đồng" in (await open_as(council.province.client, LEAVER, "/tasks")).words  # "Council"


async def test_a_role_that_was_given_for_standing_in_gives_no_seat_but_a_later_appointment_does(council):
    await council.appoint(OUTSIDER)
    here, elsewhere = await council.nominate("so-tu-phap", "so-y-te")
    sitting = await council.convene([here])
    other = await council.convene([elsewhere])
    assert read_problem(await council.record_stand_in(sitting, LEAVER, MEMBERS[5])) == (422, "stand_in_has_seat")
    assert (await council.record_stand_in(sitting, LEAVER, OUTSIDER)).is_success
    assert await council.list_seats(sitting) == await council.list_seats(other) == MEMBERS
    await council.relieve(OUTSIDER)
    assert len((await council.office.read(sitting))["stand_ins"]) == 1
    await council.appoint(OUTSIDER)
    assert await council.list_seats(sitting) == await council.list_seats(other) == [*MEMBERS, OUTSIDER]
    assert (await council.office.read(sitting))["stand_ins"] == []


async def test_a_role_that_was_entered_in_advance_for_the_day_of_the_sitting_gives_no_seat(council):
    tomorrow = datetime.now(HANOI).date() + timedelta(days=1)
    await council.appoint(OUTSIDER, tomorrow.isoformat())
    assert (
        await council.record_stand_in(await council.convene(await council.nominate("so-y-te")), LEAVER, OUTSIDER)
    ).is_success
    tomorrows_council = council.province.database.accounts.get_council_for_sitting(
        "hoi-dong-tdkt", start_of_day(tomorrow)
    )
    assert [seat.account_id for seat in tomorrows_council.list_seats(Station.COUNCIL)] == MEMBERS


async def test_a_stand_in_that_was_logged_only_by_name_has_no_seat_at_another_sitting(council, monkeypatch):
    record = SqlCaseRepository.record_sitting

    def record_as_1_3_0(self, step, notices=()):
        facts = {name: value for name, value in step.entry.facts.items() if name != "stand_in_account"}
        return record(self, replace(step, entry=replace(step.entry, facts=facts)), notices)

    monkeypatch.setattr(SqlCaseRepository, "record_sitting", record_as_1_3_0)
    sitting, other = [await council.convene([case_id]) for case_id in await council.nominate("so-tu-phap", "so-y-te")]
    await council.appoint(OUTSIDER)
    await council.record_stand_in(sitting, LEAVER, OUTSIDER)
    assert await council.list_seats(other) == MEMBERS
    await council.relieve(OUTSIDER)
    assert (await (await council.province.sign_in(OUTSIDER)).get(sitting)).is_success
    await council.appoint(OUTSIDER)
    assert await council.list_seats(other) == [*MEMBERS, OUTSIDER]


async def test_ticking_everybody_ticks_the_stand_in_and_not_the_member(council):
    sitting = await council.convene(await council.nominate("so-tu-phap"), meets_at=format_days_ahead(0.001))
    await council.record_stand_in(sitting, LEAVER, OUTSIDER)
    await open_as(council.province.client, SECRETARY, sitting)
    for path in (sitting, f"{sitting}/paper-count"):
        html = (await council.province.client.get(path)).text
        assert re.findall(r'name="present"\s+value="([^"]+)"[^>]*data-not-expected', html) == [LEAVER], path


async def test_a_represented_member_who_sends_an_opinion_is_told_who_votes_instead(council):
    sitting = await council.convene(await council.nominate("so-tu-phap"))
    await council.record_stand_in(sitting, LEAVER, OUTSIDER)
    await council.open_vote(sitting, [*STAYING, OUTSIDER])
    member = await council.province.sign_in(LEAVER)
    refusal = (await member.post_act(f"{sitting}/opinions", {"choices": {}, "rest": "yes"})).json()
    assert refusal["code"] == "not_absent"
    assert get_name(council, OUTSIDER) in refusal["detail"]


async def test_an_item_that_is_withdrawn_during_the_vote_is_not_counted_in_the_headings(council):
    ids = await council.nominate("so-tu-phap", "so-y-te")
    sitting = await council.convene(ids)
    await council.open_vote(sitting, MEMBERS)
    unit = await council.province.sign_in("so-y-te")
    await unit.post_act_ok(f"/nominations/{ids[1]}/withdrawal", {"reason": "Xin rút"})
    ballot = f"/ballots/{(await council.office.read(sitting))['ballot_id']}"
    for path in (sitting, f"{sitting}/wall", ballot):
        page = await open_as(council.province.client, SECRETARY, path)
        assert "Bỏ phiếu cho 1 đề nghị" in page.words, path  # "Ballot on 1 nomination"
