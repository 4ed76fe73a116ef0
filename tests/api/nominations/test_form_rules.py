"""The API refuses the proposals, corrections and citations that the forms refuse, and says how to go on."""

from contextlib import contextmanager
from datetime import datetime

import pytest

from suyton.domain.working_days import HANOI
from tests.api.callers import make_unique_key, read_problem, sign_in_client
from tests.api.nominations.stages import CLERK, STANDING_BODY, UNIT, advance_nomination, create_nomination_at
from tests.pages.page_reading import submit_form
from tests.pages.signing_in import open_as
from tests.support.papers.plain_papers import SECRET
from tests.support.waiting import wait_until

pytestmark = pytest.mark.slow

ORDER = "“Huân chương Lao động” hạng Ba"
STATE_ORDER = {"award_id": "state_order"}
WHY = {"reason": "Bổ sung"}


@pytest.fixture
async def unit(anonymous_client):
    return await sign_in_client(anonymous_client, UNIT)


@pytest.fixture
async def office(anonymous_client):
    return await sign_in_client(anonymous_client, STANDING_BODY)


def describe_person(name, **fields):
    return {"subject_kind": "individual", "subject_name": name} | fields


async def build_proposal(unit, **fields):
    return await unit.build_sudden_proposal(UNIT, f"Cứu nạn {make_unique_key()}") | fields


def read_refusal(answer):
    return (*read_problem(answer), answer.json()["concerns"])


@contextmanager
def as_in_earlier_release():
    """Turn off the checks of a proposal that 1.7.0 lacked."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("suyton.domain.nomination.nominee_details.Particulars.lacks_state_order", lambda *_: False)
        patch.setattr("suyton.domain.nomination.candidature.requires_state_order", lambda *_: False)
        patch.setattr("suyton.services.acts.nomination_builder.check_nominee_name", lambda *_: None)
        yield


async def test_a_state_order_needs_its_name(unit):
    proposal = await build_proposal(unit, **STATE_ORDER, **describe_person("Lý Văn Huân"))
    refused = await unit.post_act("/nominations", proposal)
    assert read_refusal(refused) == (422, "state_order_missing", ["state_order"])
    unquoted = await unit.post_act("/nominations", proposal | {"state_order": "Huân chương Lao động hạng Ba"})
    assert read_refusal(unquoted) == (422, "state_order_unknown", ["state_order"])
    assert unquoted.json()["lists"]["orders"] == refused.json()["lists"]["orders"]
    await unit.post_act_ok("/nominations", proposal | {"state_order": refused.json()["lists"]["orders"][0]}, 201)


async def test_a_name_in_capitals_is_refused_with_its_usual_spelling(unit):
    refused = await unit.post_act("/nominations", await build_proposal(unit, **describe_person("NÔNG THỊ HẠNH")))
    assert read_refusal(refused) == (422, "name_in_capitals", ["subject_name"])
    assert refused.json()["facts"]["better"] == "Nông Thị Hạnh"
    refused = await unit.post_act("/nominations", await build_proposal(unit, **describe_person("Bà NÔNG THỊ HẠNH")))
    assert refused.json()["facts"]["better"] == "Bà Nông Thị Hạnh"


@pytest.mark.parametrize("name", ["VNPT CMC", "Câu lạc bộ SAO MAI"])
async def test_an_abbreviation_or_a_brand_keeps_its_capitals(unit, name):
    await unit.post_act_ok("/nominations", await build_proposal(unit, subject_name=name), 201)


async def test_a_record_supplies_the_spelling_of_a_name_in_capitals(unit):
    await unit.open_case("/nominations", await build_proposal(unit, **describe_person("Nông Văn Quen")))
    case_id = await unit.open_case("/nominations", await build_proposal(unit, **describe_person("NÔNG VĂN QUEN")))
    assert (await unit.read(f"/nominations/{case_id}"))["subject_name"] == "Nông Văn Quen"


@pytest.mark.parametrize(
    "fields", [describe_person("NÔNG VĂN CŨ"), describe_person("Nông Thị Cũ", **STATE_ORDER)], ids=["capitals", "order"]
)
async def test_a_proposal_that_an_earlier_release_accepted_gets_its_receipt(unit, fields):
    proposal = await build_proposal(unit, **fields)
    key = make_unique_key()
    with as_in_earlier_release():
        receipt = await unit.post_act_ok("/nominations", proposal, 201, key=key)
    assert await unit.post_act_ok("/nominations", proposal, 201, key=key) == receipt


@pytest.mark.parametrize("option", [{}, {"ask_about_namesakes": False}], ids=["default", "declined"])
async def test_a_possible_namesake_is_never_guessed(unit, option):
    name = "Nông Thị Trùng" if option else "Nông Văn Trùng"
    teacher = await build_proposal(unit, **describe_person(name, post="Giáo viên", address="Trường THPT Ba Bể"))
    await unit.open_case("/nominations", teacher)

    accountant = await build_proposal(unit, **describe_person(name, post="Kế toán"), **option)
    refused = await unit.post_act("/nominations", accountant)
    assert read_refusal(refused) == (409, "possible_namesake", ["subject_id"])
    await unit.open_case("/nominations", accountant | {"subject_id": refused.json()["facts"]["new_id"]})


@pytest.mark.parametrize(
    ("name", "change"),
    [("Hà Minh Khác", {"post": "Kế toán"}), ("Lý Minh Khác", {"honorific": "mr"})],
    ids=["post", "mr"],
)
async def test_a_known_name_with_another_post_or_honorific_is_asked_about(unit, name, change):
    teacher = describe_person(name, post="Giáo viên", honorific="ms")
    await unit.open_case("/nominations", await build_proposal(unit, **teacher))
    await unit.open_case("/nominations", await build_proposal(unit, **teacher))

    other = await build_proposal(unit, **teacher | change)
    refused = await unit.post_act("/nominations", other)
    assert read_refusal(refused) == (409, "possible_namesake", ["subject_id"])
    await unit.open_case("/nominations", other | {"subject_id": refused.json()["facts"]["new_id"]})


async def test_a_retry_gets_its_receipt_although_its_nominee_is_now_in_doubt(unit):
    proposal = await build_proposal(unit, **describe_person("Nông Văn Lại"))
    receipt = await unit.post_act_ok("/nominations", proposal, 201, key="before-namesake")
    namesake = describe_person("Nông Văn Lại", subject_id=f"{UNIT}-lai-2")
    await unit.open_case("/nominations", await build_proposal(unit, **namesake))
    assert await unit.post_act_ok("/nominations", proposal, 201, key="before-namesake") == receipt


async def test_a_returning_nominee_keeps_their_occupation_unless_another_is_given(unit):
    async def propose(**fields):
        proposal = await build_proposal(unit, **describe_person("Nông Thị Nghề", summary="Cứu người.", **fields))
        receipt = await unit.post_act_ok("/nominations", proposal, 201)
        return (await unit.read(f"/nominations/{receipt['id']}"))["occupation"], len(receipt["warnings"])

    assert await propose() == (None, 1)
    assert await propose(occupation="worker") == ("worker", 0)
    assert await propose() == ("worker", 0)


@pytest.mark.parametrize("nominee", [describe_person("Lý Thị Chương"), {}], ids=["person", "unit"])
async def test_an_open_state_order_without_its_name_is_signed_only_once_it_is_named(anonymous_client, office, nominee):
    client = anonymous_client
    signer = {"signer_id": "chu-tich"}
    with as_in_earlier_release():
        case = await create_nomination_at(client, "in_signing", draft=signer, **STATE_ORDER, **nominee)
    path = f"/nominations/{case['id']}"
    draft = f"/decisions/{case['decision_id']}"

    chairman = await sign_in_client(client, "chu-tich")
    clerk = await sign_in_client(client, CLERK)
    await chairman.read(f"{draft}/briefing")
    on_paper = {"number": 7001, "signed_on": datetime.now(HANOI).date().isoformat()}
    for refused in (
        await chairman.post_act(f"{draft}/signature", {"secret": SECRET}),
        await clerk.get(f"{draft}/drawn/printed_draft"),
        await clerk.post_act(f"{draft}/paper-original", on_paper),
    ):
        assert read_problem(refused) == (409, "state_order_unnamed")

    await office.post_act_ok(f"{draft}/taking-back", {})
    await wait_until(lambda: office.read(path), lambda found: found["stage"] == "awaiting_decision")
    letter = STATE_ORDER | signer | {"title": "Đề nghị khen thưởng", "nomination_ids": [case["id"]]}
    assert read_problem(await office.post_act("/decisions", letter)) == (409, "state_order_unnamed")

    unknown = await office.post_act(f"{path}/spelling", WHY | {"state_order": "Huân chương Sao"})
    assert read_problem(unknown) == (422, "state_order_unknown")
    await office.post_act_ok(f"{path}/spelling", WHY | {"state_order": ORDER.replace("Ba", "Nhì")})
    form = (await open_as(client, STANDING_BODY, path)).form("correct_spelling")
    assert (await submit_form(client, form, WHY | {"state_order": ORDER})).status_code == 303

    case = await advance_nomination(client, case["id"], "in_signing", draft=signer)
    assert ORDER in (await chairman.get(f"/decisions/{case['decision_id']}/briefing")).text
    case = await advance_nomination(client, case["id"], "forwarded")
    (recipient,) = (await office.read(f"/decisions/{case['decision_id']}"))["recipients"]
    assert recipient["particulars"]["state_order"] == ORDER


async def test_a_correction_changes_no_order_that_the_unit_named_and_writes_no_name_in_capitals(
    anonymous_client, office
):
    nominee = describe_person("Lý Văn Chương", state_order=ORDER)
    case = await create_nomination_at(anonymous_client, "in_appraisal", **STATE_ORDER, **nominee)
    spelling = f"/nominations/{case['id']}/spelling"
    other_order = await office.post_act(spelling, WHY | {"state_order": "“Huân chương Sao vàng”"})
    assert read_refusal(other_order) == (409, "state_order_settled", ["state_order"])
    capitals = await office.post_act(spelling, WHY | {"name": "LÝ VĂN CHƯƠNG"})
    assert read_refusal(capitals) == (422, "name_in_capitals", ["name"])


async def test_a_citation_is_not_emptied_and_an_amendment_has_no_name_in_capitals(anonymous_client, office):
    case = await create_nomination_at(anonymous_client, "in_signing", **describe_person("Lý Văn Trống"))
    decision = f"/decisions/{case['decision_id']}"
    assert read_refusal(await office.post_act(f"{decision}/merits", {"merit": " "})) == (
        422,
        "merit_missing",
        ["merit"],
    )

    await advance_nomination(anonymous_client, case["id"], "awarded")
    amendment = WHY | {"title": "Sửa tên", "signer_id": "pho-chu-tich", "names": {case["id"]: "LÝ VĂN TRỌNG"}}
    refused = await office.post_act(f"{decision}/corrections", amendment)
    assert read_refusal(refused) == (422, "name_in_capitals", ["names"])


async def test_nobody_chooses_a_cause_of_hold_that_only_the_service_gives(anonymous_client, office):
    case = await create_nomination_at(anonymous_client, "in_appraisal")
    for cause in ("consultation", "lead_lost", "unsaid"):
        refused = await office.post_act(f"/nominations/{case['id']}/holds", WHY | {"cause": cause})
        assert read_refusal(refused) == (422, "hold_cause_reserved", ["cause"])


async def test_no_unit_bloc_or_account_is_named_in_capitals(standing_body, admin):
    founded = {"decision_number": "1/QĐ-UBND"}
    today = datetime.now(HANOI).date().isoformat()
    account = {"login": "van.an", "office": f"unit_officer/{UNIT}", "begins_on": today}
    for actor, path, body in (
        (standing_body, "/units", founded),
        (standing_body, f"/units/{UNIT}/names", founded | {"valid_from": today}),
        (standing_body, f"/units/{UNIT}/spelling", {}),
        (standing_body, "/blocs", {}),
        (admin, "/people", account),
        (admin, f"/people/{UNIT}/name", {}),
    ):
        refused = await actor.post_act(path, body | {"name": "NGUYỄN VĂN AN"})
        assert read_refusal(refused) == (422, "name_in_capitals", ["name"]), path
