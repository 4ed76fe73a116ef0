"""The API reference lists every operation once, in groups, on light pages without JavaScript."""

import pytest

from api.web.api_reference import GROUPS, WHOLE_ROUTE
from tests.api.callers import API
from tests.pages.page_reading import read_page

pytestmark = pytest.mark.slow

HEAVIEST = 250_000


async def test_every_operation_stands_in_the_group_that_its_tag_names(without_temporal):
    document = (await without_temporal.get(f"{API}/openapi.json")).json()
    described = {spec["operationId"] for one in document["paths"].values() for spec in one.values()}
    listed: list[str] = []
    for group, tag in zip(GROUPS, document["tags"], strict=True):
        answer = await without_temporal.get(f"{API}/docs/{group}", headers={"Accept-Language": "en"})
        page = read_page(answer.text)
        assert page.headings == [tag["name"]]
        assert len(answer.content) < HEAVIEST, group
        listed += [one for one in page.ids if one in described]
    assert sorted(listed) == sorted(described)


@pytest.mark.parametrize(("language", "title"), [("vi", "Rút đề nghị"), ("en", "Withdraw")])
async def test_what_is_looked_for_is_found_without_script(without_temporal, language, title):
    headers = {"Accept-Language": language}
    found = await without_temporal.get(f"{API}/docs", params={"q": title}, headers=headers)
    page = read_page(found.text)
    assert f"{API}/docs/propose#nominations-withdraw" in page.links
    assert title in page.text
    none = await without_temporal.get(f"{API}/docs", params={"q": "xyz"}, headers=headers)
    assert not [one for one in read_page(none.text).links if "#nominations" in one]


async def test_an_operation_shows_what_it_needs_and_how_a_shell_calls_it(without_temporal):
    headers = {"Accept-Language": "en"}
    page = read_page((await without_temporal.get(f"{API}/docs/propose", headers=headers)).text)
    assert "award_id string Required" in page.words
    assert """curl -H "$me" -H 'Idempotency-Key: 1' $api/nominations""" in page.text
    assert (await without_temporal.get(f"{API}/docs/none")).status_code == 404


async def test_the_reference_opens_with_the_whole_route_in_order(without_temporal):
    page = read_page((await without_temporal.get(f"{API}/docs")).text)
    links = [one.partition("#")[2] for one in page.links if one.startswith(f"{API}/docs/")]
    assert links[: len(WHOLE_ROUTE)] == [name for name, _ in WHOLE_ROUTE]
