"""The appraiser settles an unclear condition where it is shown, in one click."""

import re

from tests.factories.blanks import MERIT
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
