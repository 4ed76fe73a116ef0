"""One case of each of five provincial texts of 2025, played to its end. ``files/`` names their sources."""

from datetime import timedelta

import pytest

from tests.api.callers import KINDS, MERIT, read_problem
from tests.pages.features.history_import.importing import build_pasted_table
from tests.pages.page_reading import open_page
from tests.pages.signing_in import sign_in
from tests.provinces.province import PASSING, YEAR, get_id

pytestmark = [pytest.mark.exhaustive, pytest.mark.timeout(600)]

UNIT = "so-y-te"


def build_nominee(name, kind="individual"):
    return {"subject_kind": kind, "subject_name": name}


@pytest.mark.parametrize("rule_file", ["bac-ninh"])
async def test_schools_have_their_own_last_day_and_the_committee_is_asked_after_the_council(province):
    papers = (*KINDS, "ballot_result", "initiative_recognition")
    proposal = {"award_id": "provincial_emulation_fighter", "year": YEAR - 1, "papers": papers}
    case = await province.propose("cao-dang", **proposal, **build_nominee("Lê Thị Hạnh"))
    other = await province.propose(UNIT, **proposal, **build_nominee("Hà Văn Nam"))
    assert await province.read_refusal(f"{case}/appraisal", PASSING) == "late_unwaived"
    assert await province.waive_if_late(case) == f"{YEAR - 1}-07-10"
    assert await province.waive_if_late(other) == f"{YEAR - 1}-12-10"
    await province.post_act_ok(f"{case}/appraisal", PASSING)

    sitting = await province.convene(case)
    assert read_problem(await province.enter_count(sitting, {case: 11}, present=11))[1] == "quorum_lost"
    assert await province.count_votes(sitting, {case: 15}) == ["awaiting_opinions"]
    assert await province.read_refusal(f"{case}/opinions-conclusion") == "opinion_required"
    assert await province.enter_awaited_opinions(case) == ["Ủy ban nhân dân tỉnh"]  # the provincial People's Committee
    await province.post_act_ok(f"{case}/opinions-conclusion")
    decision = await province.award(case)
    # In English: school year
    assert f"năm học {YEAR - 2}-{YEAR - 1}" in (await province.read_paper(decision, "certificate")).lower()


@pytest.mark.parametrize("rule_file", ["ha-noi-outstanding-citizen"])
async def test_the_tenth_outstanding_citizen_of_a_year_takes_the_last_place(province):
    office = province.office
    proposal = {"award_id": "outstanding_citizen", "year": YEAR}
    holders = [("Đỗ Văn Cũ", 2015), *((f"Phạm Văn {name}", YEAR) for name in "ABCDEGHIK")]
    rows = (f"{name}||Sở Y tế|{year}|Công dân Thủ đô ưu tú|1/QĐ-UBND||UBND tỉnh|" for name, year in holders)
    imported = await office.open_case("/history-imports", {"pasted": build_pasted_table(*rows)})
    await province.wait_until_past(f"/history-imports/{imported}", "history_importing")

    late = await province.send_proposal(UNIT, **proposal, **build_nominee("Vũ Văn Mất"), is_posthumous=True)
    assert read_problem(late)[1] == "award_not_posthumous"
    assert (
        read_problem(await province.send_proposal(UNIT, **proposal, **build_nominee("Đỗ Văn Cũ")))[1]
        == "award_repeated"
    )
    names = ("Mai Văn Lỗi", "Lê Thị Hạnh", "Hà Văn Nam", "Ngô Thị Thu")
    disciplined, *cases = [await province.propose(UNIT, **proposal, **build_nominee(name)) for name in names]
    facts = "/subjects/" + (await office.read(disciplined))["subject_id"] + "/facts"
    reprimand = {"kind": "discipline", "content": {"level": "reprimand", "since": "1999-01-01", "to": "2000-01-01"}}
    await (await province.sign_in(UNIT)).post_act_ok(facts, reprimand, 201)
    for fact in (await office.read(facts.removesuffix("/facts")))["facts"]:
        await office.post_act_ok(f"{facts}/{fact['id']}/confirm", {})
    await province.waive_if_late(disciplined)
    assert "never_disciplined.not_eligible" in (await office.post_act(f"{disciplined}/appraisal", PASSING)).text

    for case in cases:
        await province.appraise(case)
    first = cases[0]
    assert [(allowance["used"], allowance["size"]) for allowance in await office.read_list(f"{first}/allowances")] == [
        (9, 10)
    ]
    stages = await province.count_votes(await province.convene(*cases), dict(zip(cases, (15, 14, 13), strict=True)))
    assert stages == ["awaiting_opinions", "not_recommended", "not_recommended"]

    assert await province.read_refusal(f"{first}/publication") == "opinion_required"
    # In English: the Party committee of the city's government
    assert await province.enter_awaited_opinions(first) == ["Đảng ủy UBND Thành phố"]
    # In English: the city Party's standing members; the city Party's standing committee
    assert await province.enter_awaited_opinions(first) == ["Thường trực Thành ủy", "Ban Thường vụ Thành ủy"]
    assert await province.read_refusal(f"{first}/opinions-conclusion") == "publication_needed"
    await province.post_act_ok(f"{first}/publication")
    assert await province.read_refusal(f"{first}/opinions-conclusion") == "publication_runs"
    await province.temporal.sleep(timedelta(days=25))  # seven working days, also across the lunar new year
    await province.post_act_ok(f"{first}/opinions-conclusion")
    assert "25.000.000" in await province.read_paper(await province.award(first), "money_table")


@pytest.mark.parametrize("rule_file", ["ha-noi-honorary-citizen"])
async def test_an_honorary_citizen_is_a_foreigner_on_whom_two_ministries_agree(province):
    proposal = {
        "award_id": "honorary_citizen",
        "year": YEAR,
        "achievement": "Hợp tác y tế",
        **build_nominee("Sato Hana"),
    }
    assert read_problem(await province.send_proposal(UNIT, **proposal))[1] == "award_for_foreigners"
    case = await province.propose(UNIT, **proposal, nationality="Nhật Bản")
    await province.appraise(case)
    assert await province.read_refusal(f"{case}/opinions-conclusion") == "opinion_required"
    # In English: Ministry of Foreign Affairs; Ministry of Public Security
    assert await province.enter_awaited_opinions(case) == ["Bộ Ngoại giao", "Bộ Công an"]
    assert await province.enter_awaited_opinions(case) == ["Cấp có thẩm quyền"]  # the competent authority
    await province.post_act_ok(f"{case}/opinions-conclusion")
    certificate = (await province.read_paper(await province.award(case), "certificate")).lower()
    # In English: honorary citizen of the capital; Japan
    assert all(text in certificate for text in ("công dân danh dự thủ đô", "sato hana", "nhật bản"))

    again = await province.send_proposal(UNIT, **proposal | {"achievement": "Học bổng"}, nationality="Nhật Bản")
    assert read_problem(again)[1] == "award_repeated"


@pytest.mark.parametrize("rule_file", ["dak-lak"])
async def test_each_proposer_in_the_election_movement_has_its_own_quota(province):
    await (await province.sign_in("quan-tri")).post_act_ok("/units/ban-dan-toc/kind", {"kind": "commune"})
    movement, plan = await province.launch_movement("dak-lak")
    await province.post_act_ok(f"{movement}/last-day", plan["last_day"])
    for terms in plan["allowances"]:
        await province.post_act_ok(
            f"{movement}/allowances", terms | {"award_id": MERIT, "per": "unit", "if_exceeded": "refuse"}
        )
    proposal = {"award_id": MERIT, "year": 2026, "kind": "movement", "achievement_id": get_id(movement)}

    async def fill_quota(login, *kinds):
        """Propose all but the last nominee, who must find no place."""
        *fitting, last = (build_nominee(f"{kind} {login} {'ABCDE'[nth]}", kind) for nth, kind in enumerate(kinds))
        cases = [await province.propose(login, **proposal, **nominee) for nominee in fitting]
        assert read_problem(await province.send_proposal(login, **proposal, **last)) == (409, "allowance_used_up")
        return cases

    await fill_quota("so-van-hoa", "collective", "collective")
    await fill_quota("so-van-hoa", *["individual"] * 4)
    await fill_quota(UNIT, "individual", "collective")
    case, _ = await fill_quota("ban-dan-toc", "individual", "collective", "individual")
    assert await province.waive_if_late(case) == "2026-03-31"
    await province.post_act_ok(f"{case}/appraisal", PASSING)
    await province.award(case)


@pytest.mark.parametrize("rule_file", ["can-tho"])
async def test_a_tenth_of_a_movements_collectives_and_a_twentieth_of_its_people_are_honoured(province):
    movement, _ = await province.launch_movement("can-tho")
    units = [UNIT, "ban-dan-toc", "so-giao-duc", "so-khoa-hoc", "so-lao-dong", "so-van-hoa", "so-thong-tin"]
    for unit in (*units, "dai-phat-thanh", "bao-hiem", "cao-dang"):
        joining = {"unit_id": unit, "award_ids": [MERIT], "targets": "70% nhận qua tài khoản", "headcount": 5}
        await (await province.sign_in(unit)).post_act_ok(f"{movement}/registrations", joining)
    proposal = {"award_id": MERIT, "year": 2025, "kind": "movement", "achievement_id": get_id(movement)}
    collectives = [await province.propose(unit, **proposal) for unit in units[:2]]
    people = [
        await province.propose(UNIT, **proposal, **build_nominee(f"Lê Văn {name}")) for name in ("An", "Ba", "Cư")
    ]

    # 10% of 10 units, appraised one by one.
    await province.appraise(collectives[0])
    assert await province.read_refusal(f"{collectives[1]}/appraisal", PASSING) == "allowance_used_up"

    # 5% of 50 people, rounded down, appraised with one form.
    await sign_in(province.client, "so-noi-vu")
    ticked = {"act": "pass_appraisal", "nomination_id": list(map(get_id, people))}
    form = (await open_page(province.client, "/many", ticked)).form("pass_appraisal")
    result = await province.client.post("/many", data=form.untouched | PASSING, follow_redirects=True)
    assert all(text in result.text for text in ("2 xong, 1 chưa được", "2/2"))  # 2 done, 1 failed
    passed = [case for case in people if (await province.office.read(case))["stage"] == "awaiting_decision"]
    assert len(passed) == 2
    await province.award(collectives[0], *passed)
