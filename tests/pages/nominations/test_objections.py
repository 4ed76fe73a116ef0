"""A name that goes up is published first; what others have against it, the unit does not read.

The tests start from the cases of tests/seed-data.md, where the nomination of `so-van-hoa` is in appraisal.
"""

from dataclasses import replace

import pytest

from suyton.domain.nomination.incidents.complaints import Publication
from suyton.domain.nomination.requests import InviteObjections, RecordObjection
from tests.pages.page_reading import open_page
from tests.pages.signing_in import open_as

pytestmark = pytest.mark.slow

CASE = "2023.vhxh.so-van-hoa.provincial_certificate_of_merit"
OBJECTION = "Bà Hoa: số liệu chưa đúng"


async def test_a_name_is_on_the_public_page_during_the_objection_period(populated, visitor):
    case = populated.database.case_queries.get_nomination(CASE)
    standing_body = populated.actor("so-noi-vu")
    assert case.unit_name not in (await open_page(visitor, "/published")).text
    with_publication = replace(case, publication=Publication(30))
    published = populated.record_request(with_publication, InviteObjections(standing_body))
    text = (await open_page(visitor, "/published")).text
    proposed, decided = text.split("Đã có quyết định")
    assert case.unit_name in proposed
    assert case.unit_name not in decided

    populated.record_request(published, RecordObjection(standing_body, OBJECTION))
    for login, reads in (("so-noi-vu", True), ("so-van-hoa", False)):
        page = await open_as(visitor, login, f"/nominations/{CASE}")
        assert (OBJECTION in page.text) is reads
