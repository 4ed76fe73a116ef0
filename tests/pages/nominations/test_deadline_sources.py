"""Wherever a due date is shown, the clause it rests on stands beside it.

The tests start from the cases of tests/seed-data.md, where the nomination of `so-y-te` is returned. The login
`so-noi-vu` is the standing body.
"""

import pytest

from tests.environments.province import load_rule_packs
from tests.pages.nominations.case_pages import read_html_as
from tests.pages.signing_in import sign_in

pytestmark = pytest.mark.slow

RULEBOOK = load_rule_packs().select_rulebook_for_year(2023)
APPRAISAL = RULEBOOK.appraisal_limit_working_days.citation.source
RETURNED = "2023.vhxh.so-y-te.provincial_certificate_of_merit"


async def test_the_case_beside_the_queue_shows_the_clause_of_its_deadline(visitor):
    assert f"theo {APPRAISAL}" in await read_html_as(visitor, "so-noi-vu", "/tasks?act=pass_appraisal")


async def test_a_returned_case_shows_its_deadline_and_that_the_review_clock_is_paused(visitor):
    page = await read_html_as(visitor, "so-noi-vu", f"/nominations/{RETURNED}/history")
    # In English: "by Suy Tôn's default, because the province has set none"
    assert "theo mức chung của Suy Tôn, vì tỉnh chưa đặt riêng" in page
    # In English: "The reviewer's deadline is paused because the case was returned"
    assert "Thời hạn của cơ quan xét đang dừng vì hồ sơ đã trả lại" in page


async def test_the_api_returns_the_clause_too(visitor):
    await sign_in(visitor, "so-noi-vu")
    tasks = (await visitor.get("/api/v1/tasks")).json()["items"]
    appraising = next(task for task in tasks if task["act"] == "pass_appraisal")
    assert (appraising["because"], appraising["late"]) == (APPRAISAL, False)
    where = appraising["subject"].partition(":")[2]
    awaited = (await visitor.get(f"/api/v1/nominations/{where}/awaited")).json()["items"]
    assert [task["because"] for task in awaited] == [APPRAISAL]
