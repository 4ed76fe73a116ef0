"""The appraiser settles an unclear condition where it is shown, in one click."""

import re
from dataclasses import replace

from suyton.domain.nomination.procedure import NominationAct, NominationStage
from suyton.domain.nomination.requests import Resubmit, ReturnForSupplement
from suyton.domain.record.record import Attestation
from suyton.domain.rules.terms import Station
from tests.factories.blanks import MERIT
from tests.factories.registrar import PAPER
from tests.pages.page_reading import open_page
from tests.pages.signing_in import open_as

CASE = f"/nominations/2023.vhxh.so-van-hoa.{MERIT}"


def count_unclear(words):
    return int(re.search(r"(\d+) điều kiện chưa rõ", words)[1])


async def read_first_button(visitor):
    page = await open_as(visitor, "so-noi-vu", CASE)
    name = re.search(r'name="(fact:attestation:[^"]+)" value="yes"', (await visitor.get(CASE)).text)[1]
    return page, next(one for one in page.forms if one.action == f"{CASE}/conditions").given | {name: "yes"}


async def test_one_click_settles_a_condition_and_a_second_adds_nothing(visitor, populated):
    page, fields = await read_first_button(visitor)
    before = len(populated.database.subject_records.file("so-van-hoa").facts)
    for _ in range(2):
        assert (await visitor.post(f"{CASE}/conditions", data=fields)).status_code == 303
    assert count_unclear((await open_page(visitor, CASE)).words) == count_unclear(page.words) - 1
    assert len(populated.database.subject_records.file("so-van-hoa").facts) == before + 1


async def test_the_unit_can_settle_none_of_its_own_conditions(visitor, populated):
    _, fields = await read_first_button(visitor)
    page = await open_as(visitor, "so-van-hoa", f"{CASE}/eligibility")
    assert "settle_condition" not in page.acts
    before = populated.database.subject_records.file("so-van-hoa").facts
    await visitor.post(f"{CASE}/conditions", data=fields | {"csrf": page.form("withdraw").value("csrf")})
    assert populated.database.subject_records.file("so-van-hoa").facts == before


async def test_a_share_is_entered_beside_its_condition(visitor, populated):
    collective = {
        "id": "team-1",
        "award_id": "excellent_labour_collective",
        "stage": NominationStage.NEW,
        "revision": 0,
    }
    stored = populated.database.records.get_nomination(CASE.rpartition("/")[2])
    draft = replace(stored, round_id="", route=(Station.APPRAISAL, Station.DECISION), **collective)
    populated.moved(draft, NominationAct.PROPOSE, populated.act(populated.actor("so-van-hoa"), "", PAPER))
    page, name = await open_as(visitor, "so-noi-vu", "/nominations/team-1"), "fact:share:task_completed:2023:value"
    form = next(one for one in page.forms if name in one.fields)
    assert (await visitor.post(form.action, data=form.given | {name: "most"})).status_code == 422
    assert (await visitor.post(form.action, data=form.given | {name: "30/30"})).status_code == 303
    assert count_unclear((await open_page(visitor, "/nominations/team-1")).words) == count_unclear(page.words) - 1


async def test_a_contrary_declaration_is_shown_and_not_overridden(visitor, populated):
    _, fields = await read_first_button(visitor)
    _, _, what, year, _ = next(one for one in fields if one.startswith("fact:")).split(":")
    records, unit = populated.database.subject_records, populated.actor("so-van-hoa")
    records.declare("so-van-hoa", "f-no", Attestation(int(year), what, holds=False), PAPER, unit, "no", populated.now)
    before = records.file("so-van-hoa").facts
    answer = await visitor.post(f"{CASE}/conditions", data=fields)
    assert (answer.status_code, "Đã khai, chưa xác nhận" in answer.text) == (422, True)
    assert records.file("so-van-hoa").facts == before


async def test_a_click_on_a_page_from_before_a_mending_confirms_nothing(visitor, populated):
    _, fields = await read_first_button(visitor)
    case = populated.database.records.get_nomination(CASE.rpartition("/")[2])
    case = populated.done(case, ReturnForSupplement(populated.actor("so-noi-vu"), "Thiếu số liệu"))
    populated.done(case, Resubmit(populated.actor("so-van-hoa"), remark="Đã sửa"))
    before = populated.database.subject_records.file("so-van-hoa").facts
    assert (await visitor.post(f"{CASE}/conditions", data=fields)).status_code == 422
    assert populated.database.subject_records.file("so-van-hoa").facts == before
