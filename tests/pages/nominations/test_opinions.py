"""The standing body enters a required opinion on the case's page, or for many cases at once.

The tests start from the cases of tests/seed-data.md, where the nomination of `so-van-hoa` is in appraisal. The login
`so-noi-vu` is the standing body.
"""

from dataclasses import replace

import pytest

from suyton.domain.nomination.requests import PassAppraisal
from suyton.domain.rules.award_rules import Station
from tests.pages.page_reading import open_page
from tests.pages.signing_in import open_as

pytestmark = pytest.mark.slow

CASE = "2023.vhxh.so-van-hoa.provincial_certificate_of_merit"
BODY = "Ban Thường vụ Tỉnh ủy"


async def test_the_pages_name_the_body_whose_opinion_is_awaited_and_offer_the_form(populated, visitor):
    case = populated.database.case_queries.get_nomination(CASE)
    standing_body = populated.actor("so-noi-vu")
    rules = replace(populated.rulebook, awards=(replace(populated.rulebook.award(case.award_id), opinions=((BODY,),)),))
    case = replace(case, route=(Station.BLOC, Station.APPRAISAL, Station.OPINIONS, Station.DECISION))
    populated.record_and_reload(
        PassAppraisal(standing_body).validate_and_apply(case, populated.build_act(standing_body), rules)
    )
    page = await open_as(visitor, "so-noi-vu", f"/nominations/{CASE}")
    assert BODY in page.text
    assert "answer_consultation" in page.acts
    assert "close_consultation" not in page.acts
    assert "answer_consultation" in (await visitor.get("/nominations")).text
    bulk = await open_page(visitor, "/many", {"act": "answer_consultation", "nomination_id": CASE})
    assert BODY in bulk.text
    assert CASE in (await visitor.get("/tasks")).text
