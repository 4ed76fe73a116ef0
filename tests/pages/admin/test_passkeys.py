"""Passkeys in a real browser with an authenticator of its own: made, asked for, and not to be copied."""

from collections.abc import AsyncIterator
from dataclasses import dataclass, replace
from pathlib import Path

import pytest
from playwright.async_api import Browser, CDPSession, Page, expect
from sqlalchemy import text

from suyton.adapters.persistence.database import Database
from suyton.domain.roles_and_permissions import Role
from tests.environments.browser import open_window, serve_app
from tests.environments.province import PASSWORD
from tests.factories.databases import set_up_province
from tests.pages.signing_in import send_password
from tests.support.in_process import build_app
from tests.support.not_run import needs_chromium

pytestmark = [pytest.mark.exhaustive, needs_chromium]

DEVICE = {
    "protocol": "ctap2",
    "transport": "internal",
    "hasResidentKey": True,
    "hasUserVerification": True,
    "isUserVerified": True,
    "automaticPresenceSimulation": True,
}


@pytest.fixture
async def site(sqlite_database: Database, tmp_path: Path) -> AsyncIterator[str]:
    """Serve under a host name, because a passkey is bound to one."""
    set_up_province(sqlite_database)
    app = await build_app(sqlite_database, tmp_path)
    settings = app.state.container.settings
    async with serve_app(app) as url:
        named = url.replace("127.0.0.1", "localhost")
        app.state.container = replace(app.state.container, settings=replace(settings, public_url=named))
        yield named


@dataclass
class Person:
    """Somebody at a browser on a device that makes and shows keys."""

    page: Page
    device: CDPSession
    id: str

    async def sign_in(self, login: str = "quan-tri") -> None:
        await send_password(self.page, login)

    async def makes_a_key(self) -> None:
        await self.page.locator("main [name=name]").fill("Điện thoại")
        await self.page.locator("main [name=secret]").fill(PASSWORD)
        await self.page.get_by_role("button", name="Tạo khóa").click()  # "Create a passkey"

    async def confirms(self) -> None:
        await self.page.get_by_role("button", name="Xác nhận").click()  # "Confirm"


@pytest.fixture
async def person(browser: Browser, site: str) -> AsyncIterator[Person]:
    """Yield a signed-in user whose browser has a virtual authenticator with a new passkey."""
    async with open_window(browser, site, script=True) as page:
        device = await page.context.new_cdp_session(page)
        await device.send("WebAuthn.enable")
        authenticator = await device.send("WebAuthn.addVirtualAuthenticator", {"options": DEVICE})
        person = Person(page, device, authenticator["authenticatorId"])
        await person.sign_in()
        await page.wait_for_url("/tasks")
        await page.goto("/account/keys/new")
        await person.makes_a_key()
        await page.wait_for_url("/account")
        yield person


@pytest.mark.completes("/prove", "/sign-in/key")
async def test_the_passkey_is_asked_for_after_the_password_and_before_a_binding_act(person, sqlite_database):
    page = person.page
    assert "Điện thoại" in await page.get_by_role("main").inner_text()
    await page.context.clear_cookies()
    await person.sign_in()
    await page.get_by_role("heading", name="Xác nhận bằng khóa").wait_for()  # "Confirm with a passkey"
    await page.goto("/tasks")
    assert "/sign-in" in page.url, "the password alone opens nothing"
    await person.sign_in()
    await person.confirms()
    await page.wait_for_url("/tasks")

    with sqlite_database.engine.begin() as connection:
        connection.execute(text("UPDATE sessions SET proved_at = NULL"))
    await page.goto("/people/van-thu")
    await page.locator("details.act", has=page.locator("form#rename_person")).locator("summary").click()
    await page.locator("form#rename_person [name=name]").fill("Triệu Văn Khánh")
    await page.locator("form#rename_person button.main").click()
    await page.get_by_role("heading", name="Xác nhận bằng khóa").wait_for()
    assert sqlite_database.accounts.get_account("van-thu").name != "Triệu Văn Khánh"
    await person.confirms()
    await page.wait_for_url("/people/van-thu")


async def test_a_copied_key_and_a_strange_device_are_refused(person, sqlite_database):
    page = person.page
    with sqlite_database.engine.begin() as connection:
        # The copy has been used more often than this device knows.
        connection.execute(text("UPDATE passkeys SET sign_count = 1000"))
    await page.context.clear_cookies()
    await person.sign_in()
    await person.confirms()
    # In English: "The user could not be confirmed"
    await expect(page.get_by_text("Chưa xác nhận được người đăng nhập").first).to_be_visible(timeout=30_000)

    await person.device.send("WebAuthn.clearCredentials", {"authenticatorId": person.id})
    await person.sign_in()
    await person.confirms()
    # In English: "The device did not confirm"
    await expect(page.get_by_text("Thiết bị chưa xác nhận")).to_be_visible(timeout=30_000)


@pytest.mark.completes("/account/keys")
async def test_a_user_whose_role_needs_a_passkey_must_create_one_before_any_binding_act(person, sqlite_database):
    page = person.page
    await page.goto("/provinces/bac-kan#demand_keys")
    asking = page.locator("form#demand_keys")
    for office in ("Văn thư", "Người quản trị"):  # "Records clerk", "Administrator"
        await asking.get_by_label(office).check()
    await asking.locator("button.main").click()
    await page.wait_for_url("/provinces/bac-kan")
    (province,) = sqlite_database.case_queries.list_provinces()
    assert province.keyed_roles == (Role.RECORDS_CLERK, Role.ADMINISTRATOR)

    await page.context.clear_cookies()
    await person.sign_in("van-thu")
    await page.get_by_text("Vai trò này cần khóa").wait_for()  # "This role needs a passkey"
    await page.get_by_role("link", name="Để sau").click()  # "Later"
    await page.wait_for_url("/tasks")
    await page.goto("/signing")
    await page.wait_for_url("/account/keys/new?next=/signing")
    await person.makes_a_key()
    await page.wait_for_url("/signing")


async def test_at_an_ip_address_the_page_says_where_passkeys_work(person, sqlite_database):
    page = person.page
    named = person.page.url.partition("/account")[0]
    numeric = named.replace("localhost", "127.0.0.1")
    await page.goto(f"{numeric}/sign-in")
    await page.locator("[name=login]").fill("van-thu")
    await page.locator("[name=password]").fill(PASSWORD)
    await page.locator("[name=password]").press("Enter")
    await page.wait_for_url(f"{numeric}/tasks")
    await page.goto(f"{numeric}/account/keys/new")
    await expect(page.get_by_role("link", name=named)).to_be_visible(timeout=30_000)


async def test_an_old_browser_is_told_that_passkeys_need_a_newer_one(person):
    page = person.page
    advice = page.get_by_text("Trình duyệt này quá cũ")  # "This browser is too old"
    await page.goto("/account/keys/new")
    await expect(advice).to_be_hidden()

    await page.add_init_script(
        "delete PublicKeyCredential.parseCreationOptionsFromJSON; delete PublicKeyCredential.parseRequestOptionsFromJSON"
    )
    await page.reload()
    await expect(advice).to_be_visible(timeout=30_000)
    await expect(page.get_by_role("button", name="Tạo khóa")).to_be_hidden()  # "Create a passkey"

    await page.context.clear_cookies()
    await person.sign_in()
    await expect(advice).to_be_visible(timeout=30_000)
    await expect(page.get_by_role("button", name="Xác nhận")).to_be_hidden()  # "Confirm"
