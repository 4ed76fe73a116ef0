"""What waits for somebody leads to the very place where they do it."""

from urllib.parse import urldefrag, urljoin

import httpx
import pytest

from api.web.templating import task_address
from tests.factories.populated import AWAITED, BY_TABLE
from tests.pages.page_reading import read_page
from tests.pages.signing_in import sign_in
from tests.pages.test_pages_render import LOGINS


async def followed(visitor: httpx.AsyncClient, address: str) -> tuple[str, httpx.Response]:
    """Where an address leads in the end, as a browser goes: a redirect keeps its fragment."""
    answer = await visitor.get(address)
    while answer.is_redirect:
        address = urljoin(address, answer.headers["location"])
        answer = await visitor.get(address)
    return address, answer


@pytest.mark.parametrize("login", [*LOGINS, AWAITED])
async def test_every_task_leads_to_its_form(visitor, populated, login):
    await sign_in(visitor, login)
    for task in populated.database.records.tasks(populated.actor(login), populated.now):
        address, answer = await followed(visitor, task_address(task))
        assert answer.status_code == 200, address
        place = urldefrag(address).fragment
        assert not place or place in read_page(answer.text).ids, f"{address} for {task.act}"


async def test_once_the_bloc_has_a_table_a_unit_is_led_to_its_sheet(visitor):
    await sign_in(visitor, AWAITED)
    address, answer = await followed(visitor, f"/rounds/{BY_TABLE}/mine/submit_self_score")
    assert address == f"/rounds/{BY_TABLE}/sheets/{AWAITED}"
    assert "submit_self_sheet" in read_page(answer.text).acts
