"""What only a real browser can tell: that pages fit a phone, and that nothing is fetched elsewhere.

The tests start from the cases of tests/seed-data.md.
"""

import pytest
from playwright.async_api import Request, expect

from tests.environments.browser import open_window
from tests.pages.signing_in import sign_in_browser
from tests.support.not_run import needs_chromium

pytestmark = [pytest.mark.exhaustive, needs_chromium]

PHONE = 360

PAGES = {
    "ban-dan-toc": (
        "/tasks",
        "/nominations/2024.vhxh.ban-dan-toc.provincial_emulation_flag",
        "/rounds/2024.vhxh/proposal?unit_id=ban-dan-toc&award_id=provincial_certificate_of_merit",
        "/nominations/2024.vhxh.ban-dan-toc.provincial_emulation_flag/history",
        "/rules",
        "/rules/2024-01/awards/provincial_emulation_flag",
        "/rules/diff?a=2024-01&b=2025-07",
        "/what-if?award_id=provincial_emulation_flag&year=2024&judge=yes",
    ),
    "pho-khoi": ("/rounds/2024.vhxh/scores",),
    "truong-khoi": ("/rounds/2023.vhxh", "/rounds/2023.vhxh/ballots"),
    "van-phong": (
        "/rounds/2023.noi-chinh/sheets/van-phong",
        "/rounds/2023.noi-chinh/score-table",
        "/rounds/2023.noi-chinh/scores",
        "/rounds/2023.noi-chinh/scores?wall=1",
        "/rounds/2023.noi-chinh/checks",
        "/blocs/noi-chinh",
    ),
    "so-cong-thuong": ("/ballots/2024.kinh-te.b1", "/ballots/2024.kinh-te.b1/turnout"),
    "so-noi-vu": (
        "/tasks",
        "/nominations",
        "/search?q=dan+toc",
        "/many?act=return_for_supplement&nomination_id=2023.vhxh.so-van-hoa.provincial_certificate_of_merit",
        "/decisions/new?award_id=provincial_certificate_of_merit",
        "/units/ban-dan-toc",
        "/blocs/vhxh",
        "/subjects/ban-dan-toc",
    ),
    "pho-chu-tich": ("/tasks", "/decisions/d-1", "/signing", "/signing/running", "/signing/ended"),
    "uy-vien-02": ("/tasks",),
    "kiem-toan": ("/tasks", "/notices", "/history"),
    "thu-ky": ("/sittings/s-1", "/sittings/s-2", "/sittings/s-3", "/sittings/s-5"),
    "van-thu": ("/signing",),
    "chu-tich": ("/assignments",),
}


@pytest.mark.parametrize("login", PAGES)
async def test_pages_can_be_read_on_a_phone(browser, site, login):
    """No horizontal scrolling, and every text contrasts with its background."""
    async with open_window(browser, site, width=PHONE, height=740) as page:
        await sign_in_browser(page, login)
        for url in PAGES[login]:
            await page.goto(url)
            assert await page.evaluate("document.documentElement.scrollWidth") <= PHONE, url
            assert await page.evaluate(FAINT_TEXTS) == [], url


async def test_pages_fetch_nothing_from_elsewhere(browser, site):
    requested: list[str] = []

    def remember(request: Request) -> None:
        requested.append(request.url)

    async with open_window(browser, site) as page:
        page.on("request", remember)
        await sign_in_browser(page, "truong-khoi")
        await page.goto("/rounds/2023.vhxh")
    assert any(url.endswith(".css") or "/static/" in url for url in requested)
    assert [url for url in requested if not url.startswith((site, "data:"))] == []


async def test_the_keyboard_finds_the_skip_link_first(browser, site):
    async with open_window(browser, site) as page:
        await sign_in_browser(page, "ban-dan-toc")
        await page.goto("/tasks")
        await page.keyboard.press("Tab")
        focused = page.locator(":focus")

        assert await focused.get_attribute("href") == "#main"
        assert await focused.bounding_box() is not None


FAINT_TEXTS = """() => {
  const parts = c => c.match(/[\\d.]+/g).map(Number);
  const light = ([r, g, b]) => [r, g, b].map(v => v / 255)
    .map(v => v <= 0.03928 ? v / 12.92 : ((v + 0.055) / 1.055) ** 2.4)
    .reduce((sum, v, i) => sum + v * [0.2126, 0.7152, 0.0722][i], 0);
  const ground = e => {
    for (; e; e = e.parentElement) {
      const colour = parts(getComputedStyle(e).backgroundColor);
      if (colour.length === 3 || colour[3] > 0) return colour;
    }
    return [255, 255, 255];
  };
  return [...document.querySelectorAll('body *')]
    .filter(e => [...e.childNodes].some(n => n.nodeType === 3 && n.textContent.trim()))
    .filter(e => {
      const [a, b] = [light(parts(getComputedStyle(e).color)), light(ground(e))];
      return (Math.max(a, b) + 0.05) / (Math.min(a, b) + 0.05) < 4.5;
    })
    .map(e => e.textContent.trim().slice(0, 40));
}"""
"""Texts whose contrast is below the 4.5 to 1 that WCAG 2.1 AA asks for."""


async def test_a_task_leads_to_its_form_already_unfolded(browser, site):
    async with open_window(browser, site) as page:
        await sign_in_browser(page, "ban-dan-toc")
        await page.get_by_role("link", name="Tự chấm điểm").click()  # "Enter the unit's self-score"
        await expect(page.locator("#submit_self_score [name=score]")).to_be_visible(timeout=30_000)


async def test_the_tick_for_a_scale_follows_the_typed_sum(browser, site):
    async with open_window(browser, site, script=True) as page:
        await sign_in_browser(page, "van-phong")
        await page.goto("/rounds/2023.noi-chinh/score-table")
        maximum = page.locator('[name="maximum:0"]')
        tick = page.locator('[name="scale"]')
        await expect(tick).to_be_hidden()

        await maximum.fill("910")
        await tick.check()
        await maximum.fill("900")
        await expect(tick).to_have_attribute("value", "940")
        await expect(tick).not_to_be_checked()


async def test_a_person_walks_from_the_rules_to_a_verdict(browser, site):
    async with open_window(browser, site) as page:
        await sign_in_browser(page, "ban-dan-toc")
        await page.locator("summary", has_text="Tra cứu").click()  # "Look up"
        await page.get_by_role("link", name="Quy định", exact=True).click()  # "Rules"
        await page.get_by_role("link", name="Luật 06/2022/QH15 và Nghị định 98/2023/NĐ-CP").click()
        await page.get_by_role("link", name="Bằng khen của Chủ tịch").first.click()
        await page.get_by_role("main").get_by_role("link", name="Kiểm tra điều kiện").click()  # "Check eligibility"
        await page.get_by_label("Năm", exact=True).fill("2024")
        await page.get_by_role("button", name="Xem quy định hỏi gì").click()  # "See what the rules ask"
        await page.get_by_label("Tiêu chuẩn đề nghị").select_option("collective_two_years")  # "Criteria"
        await page.get_by_role("button", name="Xem kết quả").click()  # "See the result"
        await page.get_by_text("Chưa đủ căn cứ để kết luận").first.wait_for()  # "Not proven yet"
        for year in (2023, 2024):
            await page.get_by_label(f"kết quả xếp loại năm {year}").select_option("excellent")  # "the rating for …"
        for what in ("well_run", "conduct", "unity"):
            await page.locator(f"[name='attestation:{what}:2024']").select_option("yes")
        await page.get_by_role("button", name="Xem kết quả").click()
        answer = page.locator("#answer")
        assert (await answer.inner_text()).strip() == "Đủ điều kiện"  # "Eligible"


async def test_the_dossier_begins_in_the_upper_half_of_a_laptops_screen_beside_the_verdicts(browser, site):
    async with open_window(browser, site, width=1366, height=768) as page:
        await sign_in_browser(page, "so-noi-vu")
        await page.goto("/nominations/2023.vhxh.so-van-hoa.provincial_certificate_of_merit")
        assert (await page.locator(".desk > :last-child").bounding_box())["y"] < 768 / 2
        assert await page.locator(".acts details[open]").count() == 0, "no verdict is preselected"
        verdicts = ("pass_appraisal", "return_for_supplement", "refuse")
        boxes = [await page.locator(f".act:has(#{act}) > summary").bounding_box() for act in verdicts]
    edges = sorted(box["y"] + box["height"] for box in boxes)
    assert edges[-1] <= 768
