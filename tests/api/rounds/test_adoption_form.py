"""The leader adopts and corrects scores in their grid, on a running service.

Each test runs its own service with Temporal and no cases; ``office`` is the standing body. ``bloc`` drives this year's
open round of three units: `LEADER`, `DEPUTY` and `UNIT`.
"""

import re
from decimal import Decimal

import pytest

from tests.api.callers import MERIT
from tests.api.nominations.stages import BLOC, BLOC_UNITS, DEPUTY, LEADER, UNIT
from tests.api.rounds.bloc import LEADERS, Bloc
from tests.environments.province import get_this_year
from tests.pages.page_reading import open_page, read_page
from tests.pages.signing_in import open_as
from tests.support.waiting import wait_until

pytestmark = pytest.mark.slow

CRITERIA = [{"code": "A", "name": "Nhiệm vụ", "maximum": "60"}, {"code": "B", "name": "Cải cách", "maximum": "40"}]
MOVED = "Bảng đang hiện điểm mới"  # "The table shows the new scores"
SILENT_COLUMN = {f"points:{UNIT}:A": "59", f"points:{UNIT}:B": "39", f"reason:{UNIT}": "Hội nghị chấm"}


async def send_sheet(bloc, unit_id, first="55.5"):
    lines = [{"code": "A", "points": first}, {"code": "B", "points": "40"}]
    await bloc.post_act_ok("self-sheets", {"unit_id": unit_id, "table_version": 1, "lines": lines}, by=unit_id)


@pytest.fixture
async def scored(own_province, request):
    """A round with a table, in which two units have 95.5 points and the third is silent."""
    bloc = await Bloc.open_round(own_province, days=getattr(request, "param", 1))
    await bloc.post_act_ok("score-table", {"criteria": CRITERIA})
    for unit_id in (LEADER, DEPUTY):
        await send_sheet(bloc, unit_id)
    return bloc


async def open_form(bloc, query="?missing=1"):  # missing=1 offers the adoption although scores are missing
    return (await open_as(bloc.province.client, LEADER, f"{bloc.path}/scores{query}")).form("adopt_scores")


async def submit_adoption_form(bloc, form, typed):
    return await bloc.province.client.post(form.action, data=form.untouched | typed)


async def read_finals(bloc):
    lines = (await bloc.read())["scores"]
    return {line["unit_id"]: (Decimal(line["final_score"]), line["place"]) for line in lines if line["final_score"]}


@pytest.mark.parametrize(
    # In English: "adopt the scores before the deadline", "not ranked"
    ("scored", "note"),
    [(1, "chốt điểm trước hạn"), (5 / 86_400, "không được xếp hạng")],
    indirect=["scored"],
)
async def test_a_unit_without_a_self_score_gets_its_score_adopted_before_and_after_the_deadline(scored, note):
    form = await wait_until(lambda: open_form(scored), lambda found: note in found.text)
    if note == "không được xếp hạng":  # the time-skipping server fails if an act cancels a timer just as it fires
        leader = await scored.province.sign_in(LEADER)
        await wait_until(lambda: leader.read_list("/notices"), lambda notices: notices[0]["code"] == "scores_overdue")
    for _ in range(2):  # a double click
        assert (await submit_adoption_form(scored, form, SILENT_COLUMN)).status_code == 303
    assert await read_finals(scored) == {UNIT: (98, 1), LEADER: (95.5, 2), DEPUTY: (95.5, 2)}


async def test_a_correction_needs_one_reason_per_unit_and_is_announced_with_decimal_commas(scored):
    await submit_adoption_form(scored, await open_form(scored), SILENT_COLUMN)
    form = await open_form(scored, "?correct=1")
    typed = {f"points:{DEPUTY}:A": "57", f"points:{DEPUTY}:B": "39", f"reason:{DEPUTY}": "Cộng nhầm"}
    assert (await submit_adoption_form(scored, form, typed)).status_code == 303
    assert await read_finals(scored) == {UNIT: (98, 1), DEPUTY: (96, 2), LEADER: (95.5, 3)}
    await scored.propose(UNIT, MERIT)
    await scored.open_ballot()
    await scored.vote_yes(BLOC_UNITS)
    minutes = " ".join((await scored.province.read_paper(scored.path, "bloc_minutes", "papers")).split())
    assert "95,5 → 96; lý do: Cộng nhầm" in minutes  # "reason: …"
    # In English: "Reason: …"
    assert "95,5 → 96). Lý do: Cộng nhầm" in (await open_as(scored.province.client, DEPUTY, "/notices")).words


async def test_a_sheet_that_arrives_while_the_form_is_open_is_shown_before_the_adoption(scored):
    form = await open_form(scored)
    await send_sheet(scored, DEPUTY, first="60")
    refused = await submit_adoption_form(scored, form, SILENT_COLUMN)
    assert (refused.status_code, await read_finals(scored)) == (422, {})
    page = read_page(refused.text)
    assert MOVED in page.words
    assert (await submit_adoption_form(scored, page.form("adopt_scores"), {})).status_code == 303
    assert await read_finals(scored) == {DEPUTY: (100, 1), UNIT: (98, 2), LEADER: (95.5, 3)}


async def test_a_saved_grid_is_restored_over_newer_sheets_and_deleted_by_the_adoption(scored):
    assert (
        await submit_adoption_form(scored, await open_form(scored), SILENT_COLUMN | {"review": "keep"})
    ).status_code == 303
    await send_sheet(scored, DEPUTY, first="60")
    draft_link = f"{scored.path}/scores#adopt_scores"
    assert draft_link in (await open_page(scored.province.client, "/tasks")).links
    page = await open_page(scored.province.client, f"{scored.path}/scores")
    assert MOVED in page.words
    assert (await submit_adoption_form(scored, page.form("adopt_scores"), {})).status_code == 303
    assert await read_finals(scored) == {DEPUTY: (100, 1), UNIT: (98, 2), LEADER: (95.5, 3)}
    assert draft_link not in (await open_page(scored.province.client, "/tasks")).links


async def test_after_an_undo_the_grid_shows_the_adopted_values(scored):
    typed = SILENT_COLUMN | {f"points:{DEPUTY}:A": "57", f"reason:{DEPUTY}": "Cộng nhầm", "remark": "Nhất trí"}
    await submit_adoption_form(scored, await open_form(scored), typed)
    await scored.post_act_ok("taking-back", {})
    page = await open_page(scored.province.client, f"{scored.path}/scores")
    assert MOVED not in page.words
    assert {name: page.form("adopt_scores").untouched[name][0] for name in typed} == typed
    assert (
        await submit_adoption_form(scored, page.form("adopt_scores"), {f"points:{UNIT}:A": "50"})
    ).status_code == 303
    assert await read_finals(scored) == {DEPUTY: (97, 1), LEADER: (95.5, 2), UNIT: (89, 3)}


async def test_the_draft_of_a_correction_is_offered_by_its_name_until_the_vote_has_a_result(scored):
    await submit_adoption_form(scored, await open_form(scored), SILENT_COLUMN)
    await submit_adoption_form(
        scored, await open_form(scored, "?correct=1"), {f"points:{DEPUTY}:A": "57", "review": "keep"}
    )
    home = await open_page(scored.province.client, "/tasks")
    link = f"{scored.path}/scores?correct=1#adopt_scores"
    # In English: "Correct the scores", "Adopt the scores"
    assert (link in home.links, "Sửa điểm" in home.words, "Chốt điểm" in home.words) == (True, True, False)
    await scored.propose(UNIT, MERIT)
    await scored.open_ballot()
    await scored.vote_yes(BLOC_UNITS)
    assert link not in (await open_as(scored.province.client, LEADER, "/tasks")).links


@pytest.mark.parametrize(
    # In English: "unit 98 points. Reason: …"
    ("url", "words"),
    [("{round}/scores", "Hội nghị chấm"), ("/notices", "đơn vị 98 điểm. Lý do: Hội nghị chấm")],
)
async def test_a_unit_without_a_self_score_reads_the_reason_for_its_score(scored, url, words):
    await submit_adoption_form(scored, await open_form(scored), SILENT_COLUMN)
    assert words in (await open_as(scored.province.client, UNIT, url.format(round=scored.path))).words


async def read_main_buttons(bloc):
    """Return the label of the main button on the leader's home page, and on the round's page."""
    await open_as(bloc.province.client, LEADER, "/tasks")
    pages = [(await bloc.province.client.get(url)).text for url in ("/tasks", bloc.path)]
    pages = [page.partition('<div class="acts">')[0] for page in pages]  # each folded form has a button of its own
    return [next(iter(re.findall(r'class="[^"]*\bmain\b[^"]*"[^>]*>([^<]+)<', page)), "").strip() for page in pages]


@pytest.mark.parametrize("has_table", [False, True])
async def test_the_leaders_home_and_the_round_name_the_same_next_step(bloc, has_table):
    async def score(unit_id):
        await (send_sheet(bloc, unit_id) if has_table else bloc.score({unit_id: 95.5}))

    async def check(unit_id, by):
        lines = [{"code": "A", "points": "55.5"}, {"code": "B", "points": "40"}]
        act, body = (
            ("sheet-checks", {"table_version": 1, "lines": lines}) if has_table else ("cross-checks", {"score": 95.5})
        )
        await bloc.post_act_ok(act, body | {"unit_id": unit_id, "by_unit_id": by}, by=by)

    async def assert_next(words):
        home, round_ = await read_main_buttons(bloc)
        assert (home, home.startswith(words), bool(home)) == (round_, True, bool(words))

    await assert_next("Lập bảng điểm")  # "Set up the score table"
    if has_table:
        await bloc.post_act_ok("score-table", {"criteria": CRITERIA})
        await assert_next("Phân công chấm chéo")  # "Assign cross-checks"
        await bloc.post_act_ok("checks", {"checks": [{"unit_id": UNIT, "by_unit_id": DEPUTY}]})
    await score(DEPUTY)
    await assert_next("Tự chấm")  # "Self-score"
    await score(LEADER)
    await assert_next("")
    await score(UNIT)
    await assert_next("Chốt điểm")  # "Adopt the scores"
    pairs = {DEPUTY: LEADER, UNIT: DEPUTY, LEADER: UNIT}
    await bloc.post_act_ok(
        "checks", {"checks": [{"unit_id": unit_id, "by_unit_id": checker_id} for unit_id, checker_id in pairs.items()]}
    )
    await assert_next("Chốt điểm")
    await check(DEPUTY, LEADER)
    await assert_next("Chốt điểm")
    # In English: "Adopt the scores"
    assert 'class="main">Chốt điểm' in (await bloc.province.client.get(f"{bloc.path}/scores")).text
    await check(UNIT, DEPUTY)
    await check(LEADER, UNIT)
    await assert_next("Chốt điểm")


async def test_the_leader_opens_overdue_scoring_before_registering(own_province):
    year = get_this_year() - 1
    await own_province.office.post_act_ok(f"/blocs/{BLOC}/years/{year}/leaders", LEADERS)
    launch = {"bloc_id": BLOC, "year": year, "plan": "Chuyển đổi số."}
    round_id = await (await own_province.sign_in(LEADER)).open_case("/rounds/launches", launch)
    bloc = Bloc(own_province, f"/rounds/{round_id}")
    assert await read_main_buttons(bloc) == ["Mở chấm điểm"] * 2  # "Open scoring"
    in_sight = (await own_province.client.get(bloc.path)).text.partition('<details class="rare"')[0]
    assert f"{bloc.path}/acts/register" in in_sight


async def test_a_correction_keeps_the_reason_of_the_conference(scored):
    cut = {f"points:{DEPUTY}:A": "37", f"reason:{DEPUTY}": "Giải ngân chậm"}
    await submit_adoption_form(scored, await open_form(scored), SILENT_COLUMN | cut)
    slip = {f"points:{DEPUTY}:A": "47", f"reason:{DEPUTY}": "Gõ nhầm"}
    await submit_adoption_form(scored, await open_form(scored, "?correct=1"), slip)
    assert "Giải ngân chậm; Gõ nhầm" in (await open_page(scored.province.client, f"{scored.path}/scores")).words
    await scored.propose(UNIT, MERIT)
    await scored.open_ballot()
    await scored.vote_yes(BLOC_UNITS)
    minutes = " ".join((await scored.province.read_paper(scored.path, "bloc_minutes", "papers")).split())
    assert "Giải ngân chậm; Gõ nhầm" in minutes
    assert "còn trống 01" in minutes  # "1 left vacant"


async def test_a_refused_form_is_kept_as_the_draft_and_shown_on_the_big_screen(scored):
    refused = await submit_adoption_form(scored, await open_form(scored), {f"points:{DEPUTY}:A": "57.25"})
    assert refused.status_code == 422
    assert (await open_form(scored)).untouched[f"points:{DEPUTY}:A"] == ["57.25"]
    await submit_adoption_form(scored, await open_form(scored), {f"points:{DEPUTY}:A": "57"})
    wall = await open_page(scored.province.client, f"{scored.path}/scores?wall=1")
    assert "chưa được thông qua" in wall.words  # "not adopted yet"
    assert ("55,5 57" in wall.words, "Tổng thông qua 97" in wall.words) == (True, True)  # "Adopted total 97"
