"""A bloc's minutes are entered, confirmed and corrected through the pages of a running service.

``bloc`` drives this year's round of three units: `LEADER`, `DEPUTY` and `UNIT`. It has one flag and two certificates.
"""

from datetime import datetime, timedelta

import pytest
from sqlalchemy import update

from suyton.adapters.persistence.queries.nomination_filters import NominationFilter
from suyton.adapters.persistence.tables.audit_log import TaskRow
from suyton.domain.working_days import HANOI
from tests.api.callers import FLAG, MERIT
from tests.api.nominations.stages import DEPUTY, LEADER, STANDING_BODY, UNIT
from tests.api.rounds.bloc import list_notice_codes
from tests.pages.page_reading import open_page, read_page, submit_form
from tests.pages.signing_in import open_as
from tests.provinces.province import get_id
from tests.support.papers.plain_papers import build_plain_pdf
from tests.support.waiting import wait_until

pytestmark = pytest.mark.slow
SCORES = {LEADER: 95, DEPUTY: 90, UNIT: 89}
SCAN = {"paper:ballot_minutes": ("bien-ban.pdf", build_plain_pdf(), "application/pdf")}


@pytest.fixture(autouse=True)
async def adopted_scores(bloc):
    await bloc.score(SCORES)
    await bloc.adopt(SCORES)


def type_row(bloc, unit_id, yes, award_id=MERIT):
    row_id = f"{get_id(bloc.path)}.{unit_id}.{award_id}"
    return {f"yes:{row_id}": str(yes), f"no:{row_id}": str(3 - yes)}


async def enter_minutes(bloc, typed, scan=SCAN):
    """Follow the leader's link from the round's page, and send its form."""
    client = bloc.province.client
    url = next(link for link in (await open_as(client, LEADER, bloc.path)).links if "/paper-count" in link)
    form = (await open_page(client, url)).form("enter_paper_count")
    head = {"held_at": f"{datetime.now(HANOI):%Y-%m-%dT%H:%M}", "ballot_papers": "3", "not_voted_on": []}
    answer = await submit_form(client, form, head | typed, scan)
    assert answer.status_code == 303, read_page(answer.text).words


async def confirm_minutes(bloc, stage="counted"):
    """Confirm as the standing body, and return the words that it saw beforehand."""
    page = await open_as(bloc.province.client, STANDING_BODY, f"{bloc.path}/paper-count")
    assert (await submit_form(bloc.province.client, page.form("confirm_paper_count"), {})).status_code == 303
    await wait_until(bloc.read, lambda round_: round_["stage"] == stage)
    return page.words


async def wait_for_stage(bloc, path, stage):
    await wait_until(lambda: bloc.office.read(path), lambda case: case["stage"] == stage)


async def test_winners_send_their_dossiers_after_the_report(bloc, own_province):
    await enter_minutes(bloc, type_row(bloc, LEADER, 3, FLAG) | type_row(bloc, UNIT, 3) | type_row(bloc, DEPUTY, 1))
    assert "Chưa gửi hồ sơ" in await confirm_minutes(bloc)  # "No dossier has been sent"
    await bloc.post_act_ok("report", {})
    for tab in ("", "/ballots", "/papers", "/history"):
        page = await open_page(own_province.client, bloc.path + tab)
        assert not [link for link in page.links if link.startswith(f"/nominations/{get_id(bloc.path)}")], tab
    minutes = " ".join((await own_province.read_paper(bloc.path, "bloc_minutes", "papers")).split())
    assert "đề nghị khen thưởng 02 trường hợp" in minutes  # "proposes 2 awards"
    assert await (await own_province.sign_in(DEPUTY)).read_list("/tasks") == []

    for unit_id, award_id in ((LEADER, FLAG), (UNIT, MERIT)):
        unit = await own_province.sign_in(unit_id)
        assert "endorsed_without_dossier" in await list_notice_codes(unit, bloc.path)
        (task,) = await unit.read_list("/tasks")
        assert task["act"] == "propose"
        due_at = datetime.fromisoformat(task["until"]).astimezone(HANOI)
        assert f"{due_at:%d/%m/%Y}" in (await open_as(own_province.client, unit_id, "/notices")).words
        assert "đã được khối suy tôn" in (await open_as(own_province.client, unit_id, "/tasks")).words  # "endorsed"
        assert award_id in (await own_province.client.get(f"{bloc.path}/proposal")).headers["location"]

        case = await own_province.propose(unit_id, award_id=award_id)
        assert (await unit.read(case))["stage"] == "in_appraisal"
        assert await list_notice_codes(unit, case) == ["nomination_acclaimed"]
        assert await unit.read_list("/tasks") == []


async def test_a_winners_task_outlasts_its_deadline_and_makes_no_other_case_overdue(bloc, own_province):
    other_winner = await bloc.propose(DEPUTY, MERIT)
    await enter_minutes(bloc, type_row(bloc, UNIT, 3) | type_row(bloc, DEPUTY, 3))
    await confirm_minutes(bloc)
    await wait_for_stage(bloc, other_winner, "acclaimed")
    with own_province.database.engine.begin() as connection:
        connection.execute(
            update(TaskRow).filter_by(act="propose").values(due_at=datetime.now(HANOI) - timedelta(days=1))
        )

    assert not own_province.database.case_queries.list_nominations(
        NominationFilter(due_before=datetime.now(HANOI))
    ).items
    unit = await own_province.sign_in(UNIT)
    assert [task["act"] for task in await unit.read_list("/tasks")] == ["propose"]
    case = await own_province.propose(UNIT, award_id=MERIT)
    await wait_for_stage(bloc, case, "acclaimed")
    assert await unit.read_list("/tasks") == []


@pytest.mark.parametrize("free_places", [0, 1])
async def test_an_online_ballot_after_an_annulment_shows_and_fills_only_the_free_places(bloc, free_places):
    _, true_winner, false_winner = [await bloc.propose(unit_id, MERIT) for unit_id in SCORES]
    await enter_minutes(bloc, type_row(bloc, LEADER, 3) | type_row(bloc, DEPUTY, 2) | type_row(bloc, UNIT, 3))
    await confirm_minutes(bloc)
    await wait_for_stage(bloc, true_winner, "not_acclaimed")
    await wait_for_stage(bloc, false_winner, "acclaimed")
    annulled_cases = [true_winner, false_winner] if free_places else [true_winner]
    for case in annulled_cases:
        await bloc.office.post_act_ok(f"{case}/paper-vote-annulment", {"reason": "Nhầm dòng"})

    client = bloc.province.client
    words = (await open_as(client, LEADER, bloc.path)).words
    assert f"trên phiếu, nhiều nhất {free_places} được chọn" in words  # "on the ballot, and up to … can win"
    assert f"chọn nhiều nhất {free_places} trong {len(annulled_cases)}" in words  # "up to … of …"

    await bloc.open_ballot()
    ballot = f"/ballots/{(await bloc.read())['ballot_id']}"
    assert [award["rule"]["quota"] for award in (await bloc.office.read(ballot))["rules"]] == [free_places]
    # "The one with the most votes wins", "No place is free"
    sentence = "Đề nghị nhiều phiếu nhất được chọn" if free_places else "Không còn suất trống"
    ballot_words = (await open_as(client, UNIT, ballot)).words
    assert sentence in ballot_words
    assert "phiếu của khối" not in ballot_words  # "bloc votes in favour", which would be the annulled figures

    await bloc.vote_yes(SCORES)
    await wait_for_stage(bloc, true_winner, "acclaimed" if free_places else "not_acclaimed")
    await wait_for_stage(bloc, false_winner, "not_acclaimed" if free_places else "acclaimed")


async def test_swapped_rows_are_corrected_after_the_report(bloc, own_province):
    winner, true_winner, false_winner = [await bloc.propose(unit_id, MERIT) for unit_id in SCORES]
    await enter_minutes(bloc, type_row(bloc, LEADER, 3) | type_row(bloc, DEPUTY, 2) | type_row(bloc, UNIT, 3))
    await confirm_minutes(bloc)
    await bloc.post_act_ok("report", {})
    await wait_for_stage(bloc, false_winner, "in_appraisal")
    round_ = await bloc.read()
    assert round_["next_acts"][-1]["body"] == {"replaces": round_["ballot_id"]}

    await enter_minutes(bloc, type_row(bloc, DEPUTY, 3) | type_row(bloc, UNIT, 2) | {"reason": "Nhầm dòng"}, scan=None)
    warnings = (await bloc.office.read(f"{false_winner}/eligibility"))["warnings"]
    assert "count_correction_waiting" in [warning["code"] for warning in warnings]
    assert (await confirm_minutes(bloc)).count("Thay đổi. Trước đây") == 2  # "Changes. Until now"
    await wait_for_stage(bloc, false_winner, "not_acclaimed")
    await bloc.post_act_ok("report", {})
    await wait_for_stage(bloc, true_winner, "in_appraisal")
    assert (
        "kết quả của hồ sơ không đổi" in (await open_page(own_province.client, f"{winner}/history")).words
    )  # "stands"
    words = (await open_page(own_province.client, bloc.path)).words
    assert "không còn giá trị" not in words  # "no longer applies"
    assert words.count("người nhập:") == words.count("thay cho kết quả nhập sai") == 1  # "entered by", "replaces"
    assert "paper_count_replaced" in await list_notice_codes(await own_province.sign_in(UNIT), bloc.path)


async def test_a_dossier_that_the_minutes_omit_is_ticked_and_ends_with_the_reason(bloc):
    omitted = await bloc.propose(UNIT, MERIT)
    await enter_minutes(
        bloc, type_row(bloc, DEPUTY, 3) | {"not_voted_on": get_id(omitted), "reason": "Gửi sau hội nghị"}
    )
    words = await confirm_minutes(bloc)
    assert "Không được đưa ra bỏ phiếu" in words  # "Not voted on"
    assert "Gửi sau hội nghị" in words
    await wait_for_stage(bloc, omitted, "not_acclaimed")


async def test_corrected_scores_displace_a_winner_that_has_no_dossier(bloc, own_province):
    await enter_minutes(bloc, type_row(bloc, LEADER, 3, FLAG))
    await confirm_minutes(bloc)
    correction = {"finals": [{"unit_id": UNIT, "score": 98}], "reason": "Cộng sai"}
    await bloc.post_act_ok("adoption", correction, by=STANDING_BODY)
    assert "no_longer_endorsed" in await list_notice_codes(await own_province.sign_in(LEADER), bloc.path)

    new_leader = await bloc.propose(UNIT, FLAG)
    await bloc.open_ballot()
    await bloc.vote_yes(SCORES)
    await wait_for_stage(bloc, new_leader, "acclaimed")


async def test_a_spoilt_paper_is_not_shown_as_a_unit_that_did_not_vote(bloc):
    case = await bloc.propose(UNIT, MERIT)
    await enter_minutes(bloc, {"ballot_papers": "2", "spoilt_papers": "1", f"yes:{get_id(case)}": "2"})
    await confirm_minutes(bloc)
    await wait_for_stage(bloc, case, "acclaimed")
    words = (await open_page(bloc.province.client, case)).words
    assert "1 phiếu không hợp lệ" in words  # "1 spoilt"
    assert "1 không bỏ phiếu" not in words  # "1 did not vote"


async def test_a_row_without_a_dossier_does_not_hide_why_a_count_is_refused(bloc):
    rows = [{"nomination_id": f"{get_id(bloc.path)}.{UNIT}.{MERIT}", "yes": 3}]
    entry = {"held_at": datetime.now(HANOI).isoformat(), "ballot_papers": 3, "votes": rows}
    assert (await bloc.post_act_ok("paper-counts", entry, status=422))["code"] == "paper_not_attached"


async def test_a_count_that_omits_a_waiting_case_lists_its_id(bloc):
    listed = await bloc.propose(DEPUTY, MERIT)
    omitted = await bloc.propose(UNIT, MERIT)
    rows = [{"nomination_id": get_id(listed), "yes": 3}]
    minutes = await (await bloc.province.sign_in(LEADER)).upload_paper("ballot_minutes")
    entry = {"held_at": datetime.now(HANOI).isoformat(), "ballot_papers": 3, "votes": rows, "minutes": minutes}

    refusal = await bloc.post_act_ok("paper-counts", entry, status=422)
    assert refusal["code"] == "votes_missing"
    assert refusal["lists"] == {"missing": [refusal["facts"]["missing"]], "nomination_ids": [get_id(omitted)]}


async def hold_second_ballot_for_flag(bloc, leaders_votes, units_votes):
    """Let two units with equal scores tie for the flag and be voted on again. Return the path of `UNIT`'s case."""
    await bloc.adopt({UNIT: SCORES[LEADER]}, reason="Cộng sai")
    await bloc.propose(LEADER, FLAG)
    case = await bloc.propose(UNIT, FLAG)
    await enter_minutes(bloc, type_row(bloc, LEADER, 3, FLAG) | type_row(bloc, UNIT, 3, FLAG))
    await confirm_minutes(bloc, stage="tied")
    await enter_minutes(bloc, type_row(bloc, LEADER, leaders_votes, FLAG) | type_row(bloc, UNIT, units_votes, FLAG))
    await confirm_minutes(bloc)
    await wait_for_stage(bloc, case, "not_acclaimed")
    return case


async def test_a_second_ballot_that_ties_again_is_explained_as_a_tie(bloc, own_province):
    await hold_second_ballot_for_flag(bloc, leaders_votes=2, units_votes=2)
    words = (await open_page(own_province.client, bloc.path)).words
    assert "ít phiếu hơn" not in words  # "fewer votes"
    assert "Bỏ phiếu lại vẫn có số phiếu bằng nhau" in words  # "tied again in the second ballot"


async def test_the_minutes_note_a_repeated_tie_once(bloc, own_province):
    await hold_second_ballot_for_flag(bloc, leaders_votes=2, units_votes=2)
    minutes = " ".join((await own_province.read_paper(bloc.path, "bloc_minutes", "papers")).split())
    assert minutes.count("Khi đó điểm cũng bằng nhau") == 1  # "The scores were equal too"


async def test_the_loser_of_a_second_ballot_has_lost_a_tie_on_every_page(bloc, own_province):
    loser = await hold_second_ballot_for_flag(bloc, leaders_votes=3, units_votes=2)
    assert "ít phiếu hơn" in (await open_page(own_province.client, bloc.path)).words  # "fewer votes"
    for path in (f"{bloc.path}/ballots", loser, f"{loser}/votes"):
        words = (await open_page(own_province.client, path)).words
        assert "Vượt số lượng" not in words, path  # "Over the quota"
        assert "Số phiếu bằng nhau, không được chọn" in words, path  # "Tied, and not chosen"
    assert "số phiếu của lần bỏ phiếu lại" in words  # "the votes of the second ballot"


async def test_wrong_sums_are_refused_with_the_award_and_every_wrong_row(bloc, own_province):
    client = own_province.client
    await bloc.propose(LEADER, FLAG)
    wrong_cases = [await bloc.propose(unit_id, MERIT) for unit_id in (UNIT, LEADER)]
    form = (await open_as(client, LEADER, f"{bloc.path}/paper-count")).form("enter_paper_count")
    typed = {"held_at": f"{datetime.now(HANOI):%Y-%m-%dT%H:%M}", "ballot_papers": "3", "not_voted_on": []}
    typed |= type_row(bloc, LEADER, 3, FLAG) | {f"yes:{get_id(case)}": "1" for case in wrong_cases}

    words = read_page((await submit_form(client, form, typed, SCAN)).text).words
    first_name, other_name = [(await bloc.office.read(case))["unit_name"] for case in wrong_cases]
    assert f"Số phiếu của {first_name} (Bằng khen" in words  # "The votes on … (certificate of merit"
    assert f"cũng không khớp: {other_name}" in words  # "do not match either"
