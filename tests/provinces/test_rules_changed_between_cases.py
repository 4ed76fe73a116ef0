"""Cases from before and after a change of the province's rules, in one sitting and one decision."""

import pytest

from tests.api.callers import KINDS, MERIT, do_with_retries, format_days_ahead, read_problem
from tests.pages.signing_in import open_as
from tests.provinces.province import YEAR, get_id
from tests.support.papers.plain_papers import SECRET

FIGHTER = "provincial_emulation_fighter"
pytestmark = [pytest.mark.exhaustive, pytest.mark.timeout(600), pytest.mark.parametrize("rule_file", ["hung-yen"])]


async def bring_to_council(province, name, award_id=FIGHTER):
    nominee = {"subject_kind": "individual", "subject_name": name, "year": YEAR}
    papers = (*KINDS, "ballot_result", "initiative_recognition")
    case = await province.propose("so-y-te", award_id=award_id, papers=papers, **nominee)
    await province.appraise(case)
    return case


async def set_rule(province, rule, value, award_id=""):
    body = {"rule": rule, "award_id": award_id, "value": [value], "source": "Điều 5", "is_checked": False}
    await (await province.sign_in("quan-tri")).post_act_ok("/provinces/bac-kan/rules", body)


async def test_each_item_is_voted_on_by_its_own_rules_and_only_a_differing_rule_is_refused(province):
    first = await bring_to_council(province, "Lê Thị Hạnh")
    sitting = await province.convene(first)
    await set_rule(province, "council_ballot.threshold", "1/1", MERIT)
    second = await bring_to_council(province, "Hà Văn Nam")
    merit = await bring_to_council(province, "Ngô Thị Thu", MERIT)
    await set_rule(province, "council_ballot.threshold", "1/1", FIGHTER)
    stricter = await bring_to_council(province, "Mai Văn Sơn")

    page = await open_as(province.client, "so-noi-vu", sitting)
    assert ("Hà Văn Nam" in page.words, "Mai Văn Sơn" in page.words) == (True, False)
    refused = await province.office.post_act(f"{sitting}/items", {"nomination_ids": [get_id(stricter)]})
    assert read_problem(refused) == (422, "mixed_rules")
    convening = {
        "council_id": "hoi-dong-tdkt",
        "meets_at": format_days_ahead(days=1),
        "nomination_ids": [get_id(second), get_id(stricter)],
    }
    for answer in (refused, await province.office.post_act("/sittings", convening)):
        assert (answer.json()["facts"]["rule"], answer.json()["facts"]["award"]) == ("threshold", FIGHTER)
    await province.post_act_ok(f"{sitting}/items", {"nomination_ids": [get_id(second), get_id(merit)]})
    stages = await province.count_votes(sitting, dict.fromkeys((first, second, merit), 14))
    assert stages == ["awaiting_decision", "awaiting_decision", "not_recommended"]
    await province.award(first, second)


async def test_a_cancellation_reopens_each_nomination_with_its_own_rules(province):
    first = await bring_to_council(province, "Lê Thị Hạnh")
    await set_rule(province, "limit.recovery_limit_days", "200")
    cases = first, await bring_to_council(province, "Hà Văn Nam")
    await province.count_votes(await province.convene(*cases), dict.fromkeys(cases, 15))
    grant = await province.award(*cases)
    body = {"title": "Hủy bỏ", "signer_id": "chu-tich", "ground": "later_finding", "reason": "Kết luận thanh tra"}
    ids = {"nomination_ids": list(map(get_id, cases))}
    cancellation = "/decisions/" + await province.office.open_case(f"{grant}/cancellations", body | ids)
    signer = await province.sign_in("chu-tich")
    await do_with_retries(signer, f"{cancellation}/preparation", {})
    await do_with_retries(signer, f"{cancellation}/signature", {"secret": SECRET})
    await do_with_retries(await province.sign_in("van-thu"), f"{cancellation}/issue", {"secret": SECRET})
    earlier, later = [(await province.wait_until_past(case, "awarded"))["due_at"] for case in cases]
    assert earlier < format_days_ahead(days=30) < format_days_ahead(days=150) < later


async def test_a_draft_keeps_its_prize_when_a_struck_case_is_proposed_again_under_another(province):
    cases = leaves, _ = [await bring_to_council(province, name) for name in ("Hà Văn An", "Lê Thị Yến")]
    await province.count_votes(await province.convene(*cases), dict.fromkeys(cases, 15))
    body = {"title": "Khen thưởng", "award_id": FIGHTER, "signer_id": "chu-tich"}
    draft = "/decisions/" + await province.office.open_case(
        "/decisions", body | {"nomination_ids": [*map(get_id, cases)]}
    )
    await province.wait_until_past(leaves, "awaiting_decision")
    await do_with_retries(await province.sign_in("so-y-te"), f"{leaves}/withdrawal", {"reason": "Bổ sung hồ sơ"})
    await do_with_retries(await province.sign_in("chu-tich"), f"{draft}/preparation", {})
    total = (await province.office.read(draft))["total_vnd"]
    await set_rule(province, "prize.individual", "9", FIGHTER)
    assert await bring_to_council(province, "Hà Văn An") == leaves
    assert f"{total:,}".replace(",", ".") in (await open_as(province.client, "chu-tich", draft)).words
