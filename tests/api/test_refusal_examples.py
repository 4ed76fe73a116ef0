"""The example that a refusal gives is a value that the API accepts."""

import re

import pytest

from suyton.domain.rules.province_rules import BASE_WAGE_RULE
from tests.api.callers import API, MERIT, format_days_ahead, make_unique_key, sign_in_client
from tests.api.nominations.stages import UNIT

pytestmark = [pytest.mark.slow, pytest.mark.parametrize("language", ["vi", "en"])]

PROVINCE_PATH = "/provinces/bac-kan"
SOURCE = {"source": "Quyết định 12/2026/QĐ-UBND Điều 5", "is_checked": True}
AWARD = SOURCE | {
    "name_vi": "Công dân tiêu biểu",
    "category": "form_of_commendation",
    "subjects": ["individual"],
    "kinds": ["merit"],
    "advised_by": "nobody",
    "dossier": ["submission_letter"],
}
ALLOWANCE = SOURCE | {
    "name": "Mỗi năm",
    "award_id": MERIT,
    "per": "bloc",
    "share_of": "bloc_members",
    "if_exceeded": "refuse",
}
NUMERIC_EXAMPLE = r"(?:such as|ví dụ:?|như|or|hoặc) (>?\d(?:[\d/.,:T+-]*[\d%])?)"


def read_examples(answer, pattern=NUMERIC_EXAMPLE):
    assert answer.status_code == 422, answer.text
    examples = re.findall(pattern, answer.json()["detail"])
    assert examples, answer.text
    return examples


async def check_examples(caller, language, path, build_body, pattern=NUMERIC_EXAMPLE):
    """Send a wrong value, and then each example in its refusal."""
    for example in read_examples(await caller.post_act(path, build_body("sai"), language=language), pattern):
        answer = await caller.post_act(path, build_body(example))
        assert answer.is_success, f"{example}: {answer.text}"


@pytest.mark.parametrize(
    ("rule", "award_id", "later_values"),
    [
        ("council_ballot.quorum", "", []),
        ("council_ballot.threshold", "", []),
        ("cut_off", MERIT, []),
        ("prize.individual", MERIT, []),
        (BASE_WAGE_RULE, "", [format_days_ahead(30)[:10]]),
    ],
)
async def test_the_examples_of_a_provincial_rule_are_accepted(admin, language, rule, award_id, later_values):
    def build_body(value):
        return SOURCE | {"rule": rule, "award_id": award_id, "value": [value, *later_values]}

    await check_examples(admin, language, f"{PROVINCE_PATH}/rules", build_body)


@pytest.mark.parametrize(
    ("path", "body", "field"),
    [
        ("/awards", AWARD, "prize_multiple"),
        ("/awards", AWARD, "prize_vnd"),
        ("/allowances", ALLOWANCE, "share"),
    ],
)
async def test_the_examples_of_a_provincial_award_or_allowance_are_accepted(admin, language, path, body, field):
    await check_examples(admin, language, PROVINCE_PATH + path, lambda value: body | {field: value})


@pytest.mark.parametrize("path", ["/history?since=", "/history?before=", "/nominations?on="])
async def test_the_example_of_a_time_can_be_pasted_into_a_url(auditor, language, path):
    headers = auditor.headers | {"Accept-Language": language}
    (example,) = read_examples(await auditor.client.get(f"{API}{path}sai", headers=headers))
    answer = await auditor.client.get(API + path + example, headers=headers)
    assert answer.is_success, answer.text


async def test_the_examples_of_a_birth_are_accepted(anonymous_client, language):
    unit = await sign_in_client(anonymous_client, UNIT)
    proposal = await unit.build_sudden_proposal(UNIT, "Cứu nạn") | {"subject_kind": "individual"}

    def build_body(birth):
        name = "Lý Văn Sinh" if language == "vi" else "Lý Thị Nhật"
        return proposal | {"achievement": f"Cứu nạn {make_unique_key()}", "subject_name": name, "birth": birth}

    await check_examples(unit, language, "/nominations", build_body)


async def test_the_example_of_a_state_order_is_accepted(anonymous_client, language):
    unit = await sign_in_client(anonymous_client, UNIT)
    proposal = await unit.build_sudden_proposal(UNIT, f"Cứu nạn {make_unique_key()}") | {"award_id": "state_order"}
    pattern = r"(?:such as|ví dụ:) (“[^.]+)\."
    await check_examples(unit, language, "/nominations", lambda order: proposal | {"state_order": order}, pattern)
