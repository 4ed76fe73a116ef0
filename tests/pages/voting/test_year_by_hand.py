"""A bloc's year from its plan to its scores, by hand in a real browser.

``service`` is a shared service with Temporal and the people of tests/seed-data.md.
"""

import pytest

from suyton.domain.units.organisation import BlocYear
from tests.pages.browser_user import format_days_ahead, open_browser_as
from tests.support.not_run import needs_chromium

pytestmark = pytest.mark.exhaustive

ROUND = "/rounds/2025.noi-chinh"
UNITS = ("thanh-tra", "so-tu-phap", "van-phong")


@needs_chromium
@pytest.mark.timeout(300)
async def test_a_unit_registers_in_february_and_sees_its_results_in_december(browser, service):
    site = service.base_url
    service.database.organisation.save_bloc_year(
        BlocYear(
            bloc_id="noi-chinh",
            year=2025,
            leader_unit_id="van-phong",
            deputy_unit_id="thanh-tra",
            member_unit_ids=UNITS,
        )
    )
    async with open_browser_as(browser, site, "van-phong") as leader:
        await leader.open("/blocs/noi-chinh")
        plan = {"year": "2025", "plan": "Dẫn đầu về chuyển đổi số.", "paper:year_plan": "ke-hoach.pdf"}
        await leader.do("launch_year", plan)
        await leader.assert_sees("Dẫn đầu về chuyển đổi số.", "ke-hoach.pdf", "chưa đăng ký")  # "not registered"
    async with open_browser_as(browser, site, "thanh-tra") as unit:
        assert "Đăng ký thi đua" in await unit.tasks()  # "Register for the year"
        await unit.follow("Đăng ký thi đua")
        aims = {"award_ids": "provincial_emulation_flag", "targets": "100% kết luận đúng hạn."}
        await unit.do("register", aims)
        # In English: "Emulation flag", "has not proposed"
        await unit.assert_sees("100% kết luận đúng hạn.", "Cờ thi đua", "chưa đề nghị")
    async with open_browser_as(browser, site, "van-phong") as leader:
        await leader.open(ROUND)
        await leader.do("review_year", {"findings": "Một đơn vị chậm tiến độ."})
        await leader.assert_sees("Một đơn vị chậm tiến độ.")
        await leader.do("open_scoring", {"scores_due_at": format_days_ahead(5)})
        await leader.assert_sees("Đang chấm điểm")  # "Being scored"
    async with open_browser_as(browser, site, "thanh-tra") as unit:
        await unit.open(f"{ROUND}/proposal?unit_id=thanh-tra&award_id=provincial_emulation_flag")
        papers = {
            f"paper:{kind}": f"{kind}.pdf" for kind in ("submission_letter", "achievement_report", "selection_minutes")
        }
        await unit.send(unit.page.locator("main form"), {"summary": "Đạt mọi chỉ tiêu."} | papers)
        await unit.open(f"{ROUND}/plan")
        await unit.assert_sees("100% kết luận đúng hạn.", "Tại khối, chờ bình xét")  # "In the bloc, awaiting review"
