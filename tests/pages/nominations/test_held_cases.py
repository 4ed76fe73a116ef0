"""A case on hold shows the hold and who can end it, but the unit does not learn who denounced it.

The tests start from the cases of tests/seed-data.md, where the nomination of `so-van-hoa` is in appraisal.
"""

import pytest

from suyton.domain.nomination.incidents.holds import HoldCause
from suyton.domain.nomination.requests import OpenHold
from tests.pages.page_reading import read_page
from tests.pages.signing_in import sign_in

pytestmark = pytest.mark.slow

CASE = "2023.vhxh.so-van-hoa.provincial_certificate_of_merit"
PAGE = f"/nominations/{CASE}"
JSON = f"/api/v1/nominations/{CASE}"
WHY = "Đang xác minh một số nội dung"  # "Some matters are being verified"
NOTE = "Đơn của bà Hoa"


async def test_the_unit_reads_the_reason_of_a_hold_but_not_the_denunciation(populated, visitor):
    case = populated.database.case_queries.get_nomination(CASE)
    standing_body = populated.actor("so-noi-vu")
    populated.record_request(case, OpenHold(standing_body, HoldCause.COMPLAINT, WHY, NOTE))
    for login, is_central in (("so-noi-vu", True), ("so-van-hoa", False)):
        await sign_in(visitor, login)
        pages = [(await visitor.get(f"{PAGE}{part}")).text for part in ("", "/history")]
        answers = [(await visitor.get(f"{JSON}{part}")).text for part in ("", "/history")]
        assert WHY in read_page(pages[0]).text
        assert "Kết luận việc tạm dừng" in read_page(pages[0]).text  # "The hold ended"
        assert "đang thẩm định" not in read_page(pages[0]).text  # "in appraisal"
        assert all(("tố cáo" in page) is is_central for page in pages)  # "denunciation"
        for answer in answers:
            assert ('"complaint"' in answer.replace('"complaint":', "")) is is_central, answer
