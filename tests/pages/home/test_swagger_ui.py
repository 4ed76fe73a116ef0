"""A developer tries the API at /docs, which needs nothing from another host.

``anonymous_client`` reaches a shared service with Temporal and the people of tests/seed-data.md.
``client_without_temporal`` reaches a test's own province, which has no cases.
"""

import json
import re

import pytest
from jsonschema import Draft202012Validator
from openapi_spec_validator import validate

from api.web.swagger_examples import DEMONSTRATION, EXAMPLE_PAPERS, ROUTE_SECTIONS, TOKEN_PATH
from suyton.wording import Wording
from tests.api.callers import API, sign_in_client
from tests.architecture.source import ROOT
from tests.environments.browser import open_window
from tests.environments.province import PASSWORD
from tests.support.not_run import needs_chromium

pytestmark = pytest.mark.slow


def list_operations(document):
    return [spec for methods in document["paths"].values() for spec in methods.values()]


async def test_swagger_ui_lists_the_ordinary_route_first_and_then_every_operation(client_without_temporal):
    route, every = [(await client_without_temporal.get(f"/docs/{name}.json")).json() for name in ("route", "all")]
    validate(route)
    shown = [
        [operation["operationId"] for operation in list_operations(route) if tag["name"] in operation["tags"]]
        for tag in route["tags"]
    ]
    assert shown == [[step.operation_id for step in steps] for steps in ROUTE_SECTIONS.values()]
    assert {"nominations-list", "nominations-overview", "events-list"} <= {
        operation_id for section in shown for operation_id in section
    }
    published = (await client_without_temporal.get("/openapi.json", follow_redirects=True)).json()
    assert every["paths"].keys() == published["paths"].keys()
    assert TOKEN_PATH not in json.dumps(published), "the published document must stay as it is"


async def test_every_operation_has_one_of_the_listed_tags_and_no_tag_is_empty(client_without_temporal):
    document = (await client_without_temporal.get("/docs/all.json")).json()
    used = {tuple(operation["tags"]) for operation in list_operations(document)}
    assert used == {(tag["name"],) for tag in document["tags"]}


async def test_no_text_names_a_file_that_an_installed_package_lacks(client_without_temporal):
    shown = (await client_without_temporal.get("/docs/all.json")).text + DEMONSTRATION
    assert re.findall(r"(?<![/\w])(?:docs|tests|deploy|bench)/[\w./-]+|\w+\.md\b", shown) == []


async def test_each_example_of_the_route_fits_its_schema(client_without_temporal):
    document = (await client_without_temporal.get("/docs/route.json")).json()
    bodies = [
        operation.get("requestBody", {}).get("content", {}).get("application/json", {})
        for operation in list_operations(document)
    ]
    with_example = [body for body in bodies if "example" in body]
    assert len(with_example) > 10
    for body in with_example:
        Draft202012Validator(body["schema"] | {"components": document["components"]}).validate(body["example"])


async def test_the_page_has_the_strict_content_policy_of_all_others(client_without_temporal):
    docs, other = [
        (await client_without_temporal.get(url)).headers["content-security-policy"] for url in ("/docs", "/sign-in")
    ]
    assert docs == other


async def test_swagger_uis_sign_in_needs_the_password_and_gives_an_expiring_token(client_without_temporal):
    form = {"grant_type": "password", "username": "kiem-toan"}
    assert (await client_without_temporal.post(TOKEN_PATH, data=form | {"password": "wrong"})).status_code == 401
    token = (await client_without_temporal.post(TOKEN_PATH, data=form | {"password": PASSWORD})).json()["access_token"]
    tokens = (await client_without_temporal.get(f"{API}/tokens", headers={"Authorization": f"Bearer {token}"})).json()[
        "items"
    ]
    assert [token["expires_at"] is not None for token in tokens if token["name"] == "Swagger UI"] == [True]


async def open_operation(page, operation_id):
    operation = page.locator(f'.opblock[id$="{operation_id}"]')
    await operation.locator(".opblock-summary-control").click()
    return operation


async def execute(operation):
    await operation.locator(".execute").click()
    return json.loads(await operation.locator(".live-responses-table .highlight-code pre").inner_text())


@needs_chromium
async def test_a_developer_signs_in_proposes_and_reads_the_summary_without_a_network(
    browser, whole_site, anonymous_client
):
    async with open_window(browser, whole_site, script=True) as page:
        page.set_default_timeout(60_000)
        problems = []
        page.on("console", lambda message: message.type == "error" and problems.append(message.text))
        page.on("pageerror", lambda error: problems.append(error))
        await page.route(lambda url: not url.startswith(whole_site), lambda route: problems.append(route.request.url))
        await page.goto("/docs")
        await page.locator("button.authorize").click()
        await page.get_by_label("username").fill("so-xay-dung")
        await page.get_by_label("password:").fill("wrong")
        await page.locator(".modal-btn.authorize").first.click()
        await page.get_by_text(Wording.load().format_message("vi", "problem.sign_in_refused")).last.wait_for()
        problems.remove(next(problem for problem in problems if "401" in problem))
        await page.get_by_label("password:").fill(PASSWORD)
        await page.locator(".modal-btn.authorize").first.click()
        await page.get_by_text("Logout", exact=True).last.wait_for()
        await page.locator(".btn-done").first.click()

        proposal = await open_operation(page, "nominations-propose")
        # A sudden achievement needs no round in the shared service.
        await proposal.locator("[data-property-name=kind] select").select_option("sudden")
        await proposal.locator("[data-property-name=achievement] [type=text]").fill("Cứu dân trong trận lũ")
        for kind in EXAMPLE_PAPERS:
            field = proposal.locator(f"[data-property-name={kind}] [type=file]")
            await field.set_input_files(ROOT / "docs" / "dossier" / f"{kind}.pdf")
        case_id = (await execute(proposal))["id"]
        reading = await open_operation(page, "nominations-summary")
        await reading.get_by_placeholder("nomination_id").fill(case_id)
        summary = await execute(reading)
        await (await sign_in_client(anonymous_client, "so-xay-dung")).post_act_ok(
            f"/nominations/{case_id}/withdrawal", {"reason": "Thử"}
        )
        assert (summary["nominee"], summary["waiting_for"][0]["who"]) == ("Sở Xây dựng", ["Sở Nội vụ"])

        await page.get_by_label("Show").select_option(label="all operations")
        await page.get_by_text("Set up the province").wait_for()
        assert problems == []
