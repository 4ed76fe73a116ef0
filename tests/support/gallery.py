"""Take the user guide's screenshots of the story that ``make run`` plays: ``make pictures``.

Each is taken in English and in Vietnamese. With a URL, ``python -m tests.support.gallery http://127.0.0.1:8080`` takes
them of a service that is already running.
"""

import asyncio
import signal
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from io import BytesIO
from pathlib import Path

from PIL import Image
from playwright.async_api import Browser, async_playwright

from suyton.process import find_free_port
from tests.environments.browser import QUIET
from tests.pages.signing_in import sign_in_browser
from tests.support import binaries
from tests.support.servers.processes import STOP_SECONDS, Processes, build_suyton_command

FOLDER = Path(__file__).parents[2] / "docs" / "pictures"
LANGUAGES = {"en": "en-GB", "vi": "vi-VN"}
SCREEN = (1280, 800)
PHONE = (390, 800)
STORY_SECONDS = 600

QUESTIONS = {
    "en": "Who approved Sở Văn hóa in 2023?",
    "vi": "Ai đã phê duyệt cho Sở Văn hóa năm 2023?",
}

TAKEN = (
    ("appraisal", "so-noi-vu", "a[href^='/nominations/2024.noi-chinh.so-tu-phap']", SCREEN),
    (
        "proposal",
        "so-giao-duc",
        "/proposals?subject_kind=individual&subject_name=Lý Thị Lan&occasion=merit&year={year}",
        SCREEN,
    ),
    ("ballot", "uy-vien-01", "a[href^='/ballots/']", PHONE),
    ("signing", "pho-chu-tich", "/signing", SCREEN),
    ("history", "kiem-toan", "/history?q={question}", SCREEN),
    ("exceptions", "kiem-toan", "/exceptions", SCREEN),
)
"""Name, whose page, its address or the link on their first page that leads there, window."""


async def take_all(site: str) -> None:
    async with async_playwright() as playwright:
        chromium = await playwright.chromium.launch(executable_path=binaries.chromium(), args=list(QUIET))
        for language, locale in LANGUAGES.items():
            (FOLDER / language).mkdir(parents=True, exist_ok=True)
            for name, login, where, window in TAKEN:
                url = where.format(question=QUESTIONS[language], year=time.localtime().tm_year)
                picture = await take(chromium, site, locale, login, url, window)
                keep(FOLDER / language / f"{name}.png", picture)
        await chromium.close()


async def take(chromium: Browser, site: str, locale: str, login: str, where: str, window: tuple[int, int]) -> bytes:
    width, height = window
    page = await chromium.new_page(base_url=site, locale=locale, viewport={"width": width, "height": height})
    await sign_in_browser(page, login)
    if where.startswith("/"):
        await page.goto(where)
    else:
        await page.locator("main").locator(where).first.click()
    await page.wait_for_load_state("load")
    picture = await page.screenshot()
    await page.close()
    return picture


def keep(file: Path, picture: bytes) -> None:
    seen = Image.open(BytesIO(picture)).convert("RGB")
    # A page has few colours; this way of choosing them keeps the rare ones, such as the gold.
    few = seen.quantize(method=Image.Quantize.MAXCOVERAGE, dither=Image.Dither.NONE)
    few.save(file, optimize=True)


@contextmanager
def demonstration() -> Iterator[str]:
    """Run a service that has played the story, and yield its URL."""
    with tempfile.TemporaryDirectory() as folder:
        home = Path(folder) / "var"
        port = find_free_port()
        processes = Processes(Path(folder))
        processes.start("serve", build_suyton_command("serve", "--port", str(port), "--var", str(home)))
        try:
            until = time.monotonic() + STORY_SECONDS
            while not (home / "story-played").exists():
                assert time.monotonic() < until, processes.log("serve")
                time.sleep(1)
            yield f"http://127.0.0.1:{port}"
        finally:
            processes.send("serve", signal.SIGTERM)  # it stops its Temporal server, too
            processes.await_death("serve", STOP_SECONDS)


if __name__ == "__main__":
    if sys.argv[1:]:
        asyncio.run(take_all(sys.argv[1]))
    else:
        with demonstration() as site:
            asyncio.run(take_all(site))
