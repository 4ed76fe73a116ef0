"""A unit's or a higher level's decision is not older than what it follows, singly or in bulk.

``anonymous_client`` and ``service`` belong to one shared service with Temporal. The logins are those of
tests/seed-data.md.
"""

from datetime import datetime, timedelta

import pytest

from suyton.domain.working_days import HANOI
from tests.api.callers import read_problem, sign_in_client
from tests.api.nominations.stages import create_nomination_at
from tests.pages.page_reading import open_page
from tests.pages.signing_in import sign_in

pytestmark = pytest.mark.slow

UNIT = "so-khoa-hoc"
TODAY = datetime.now(HANOI).date()
LAST_YEAR = TODAY.year - 1


async def propose_worker(unit, name, **more):
    proposal = {
        "award_id": "advanced_worker",
        "year": LAST_YEAR,
        "subject_kind": "individual",
        "occupation": "worker",
        "subject_name": name,
        "dossier": await unit.upload_dossier(),
    }
    return await unit.open_case("/nominations", proposal | more)


async def send_in_bulk(caller, login, act, case, typed):
    """Send the form for many cases, and return the text of the page with its results."""
    await sign_in(caller, login)
    form = (await open_page(caller, "/many", {"act": act, "nomination_id": [case]})).form(act)
    sent = await caller.post("/many", data={**form.fields, **typed})
    return (await open_page(caller, sent.headers["location"])).text


async def test_a_units_decision_may_precede_its_nomination_but_not_the_achievement(anonymous_client):
    unit = await sign_in_client(anonymous_client, UNIT)
    case = await propose_worker(unit, "Lường Văn Ánh", achieved_from=f"{LAST_YEAR}-03-01")
    path = f"/nominations/{case}/unit-decision"
    number = {"number": "12/QĐ-SKHCN"}
    for day, refusal in (
        (f"{LAST_YEAR - 20}-12-20", "day_before_award_year"),
        (f"{LAST_YEAR - 1}-12-31", "day_before_award_year"),
        (f"{LAST_YEAR}-02-28", "day_before_achievement"),
    ):
        assert read_problem(await unit.post_act(path, number | {"decided_on": day})) == (422, refusal)
    await unit.post_act_ok_twice(path, number | {"decided_on": f"{LAST_YEAR}-03-01"})


async def test_a_units_decision_for_many_nominees_must_not_precede_the_achievement(anonymous_client, service):
    case = await propose_worker(await sign_in_client(anonymous_client, UNIT), "Mã Thị Bích")
    typed = {"number": "12/QĐ-SKHCN", "decided_on": f"{LAST_YEAR - 1}-12-20"}
    page = await send_in_bulk(anonymous_client, UNIT, "record_unit_decision", case, typed)
    # In English: "is before the year under review"
    assert f"Ngày 20/12/{LAST_YEAR - 1} ở trước năm xét khen thưởng {LAST_YEAR}" in page
    assert service.database.case_queries.get_nomination(case).stage == "awaiting_unit_decision"


async def test_a_higher_levels_answer_and_its_correction_do_not_precede_the_letter(anonymous_client, service):
    draft = {"title": "Trình Thủ tướng", "signer_id": "chu-tich"}
    award_id = "prime_minister_certificate_of_merit"
    forwarded = await create_nomination_at(anonymous_client, "forwarded", UNIT, award_id=award_id, draft=draft)
    case = forwarded["id"]
    letter = forwarded["decision_id"]
    standing_body = await sign_in_client(anonymous_client, "so-noi-vu")

    dated = service.database.case_queries.get_decision(letter).dated_on
    path = f"/nominations/{case}/higher-decision"
    answer = {"granted": True, "number": "1234/QĐ-TTg", "decided_on": str(dated)}
    early = answer | {"decided_on": str(dated - timedelta(days=1))}
    assert read_problem(await standing_body.post_act(path, early)) == (422, "day_before_forwarding")
    await standing_body.post_act_ok_twice(path, answer)
    assert read_problem(await standing_body.post_act(path, early)) == (422, "day_before_forwarding")
    typed = early | {"granted": "yes"}
    page = await send_in_bulk(anonymous_client, "so-noi-vu", "record_higher_decision", case, typed)
    # In English: "is before the date of the submission to the higher authority"
    assert f"ở trước ngày của tờ trình gửi cấp trên ({dated:%d/%m/%Y})" in page
