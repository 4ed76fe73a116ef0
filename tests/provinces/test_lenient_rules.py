"""What the service says and counts in a province whose file is more lenient than the law."""

import pytest

from tests.api.callers import KINDS, MERIT
from tests.pages.signing_in import sign_in
from tests.provinces.province import YEAR, get_id

pytestmark = [pytest.mark.slow, pytest.mark.timeout(300), pytest.mark.parametrize("rule_file", ["lenient"])]

PAPERS = (*KINDS, "ballot_result", "initiative_recognition")
UNIT = "so-y-te"
SCHOOL = "cao-dang"
GOVERNMENT_FLAG = "government_emulation_flag"


async def propose_person(province, award_id, name):
    body = {"award_id": award_id, "year": YEAR - 1, "subject_kind": "individual", "subject_name": name}
    return await province.propose(UNIT, papers=PAPERS, **body)


async def read_page(province, login, url):
    await sign_in(province.client, login)
    return (await province.client.get(url)).raise_for_status().text


async def test_the_rules_page_and_the_exceptions_name_a_lenient_route_and_decider(province):
    fighter = await propose_person(province, "provincial_emulation_fighter", "Lê Thị Hạnh")
    collective = await province.propose(UNIT, papers=PAPERS, award_id="excellent_labour_collective", year=YEAR - 1)
    await propose_person(province, MERIT, "Hà Văn Nam")

    rows = (await (await province.sign_in("kiem-toan")).read(f"/exceptions?year={YEAR}&kind=skipped"))["items"]
    assert {(row["chain"], row["source"]) for row in rows} == {
        (f"nomination:{get_id(fighter)}", "no_council"),
        (f"nomination:{get_id(collective)}", "lower_decider"),
    }
    for url in ("/rules", "/exceptions?kind=skipped"):
        page = await read_page(province, "kiem-toan", url)
        assert "Điều 30 khoản 7" in page  # Article 30, clause 7
        assert "Điều 79 khoản 4" in page  # Article 79, clause 4


async def test_silent_members_are_left_out_only_if_no_item_needs_all_members(province):
    alone, mixed = [await propose_person(province, MERIT, name) for name in ("Hà Văn Nam", "Ngô Thị Thu")]
    flag = await province.propose(UNIT, papers=PAPERS, award_id=GOVERNMENT_FLAG, year=YEAR - 1)
    for case in (alone, mixed, flag):
        await province.appraise(case)
    assert await province.count_votes(await province.convene(alone), {alone: 7}, present=12) == ["awaiting_decision"]

    sitting = await province.convene(mixed, flag)
    stages = await province.count_votes(sitting, {mixed: 8, flag: 11}, present=12)
    assert stages == ["awaiting_decision", "not_recommended"]
    assert (await province.office.read(sitting))["tally"]["electorate"] == 15


async def test_a_school_and_its_appraiser_are_warned_of_a_last_day_that_makes_nothing_late(province):
    warning = f"hạn nộp có thể sớm hơn: ngày 31/12/{YEAR - 1}"
    for unit, is_warned in ((SCHOOL, True), (UNIT, False)):
        form = (
            f"/proposals?unit_id={unit}&award_id={GOVERNMENT_FLAG}&year={YEAR - 1}&kind=merit&subject_kind=collective"
        )
        assert (warning in await read_page(province, unit, form)) is is_warned
        case = await province.propose(unit, papers=PAPERS, award_id=GOVERNMENT_FLAG, year=YEAR - 1)
        assert (warning in await read_page(province, "so-noi-vu", case)) is is_warned
        assert not (await province.waive_if_late(case) or "").startswith(str(YEAR - 1))
    pack_id = (await province.office.read(case))["pack_id"]
    # In English: only as a reminder
    assert "chỉ để nhắc" in await read_page(province, UNIT, f"/rules/{pack_id}/awards/{GOVERNMENT_FLAG}")
