"""The front page's tour, taken from the proposal to the history."""

import asyncio
import re
from dataclasses import replace
from urllib.parse import unquote

import httpx
import pytest

from suyton.cli.serve import describe_demonstration
from tests.api.callers import format_days_ahead
from tests.demo.api_route import Users
from tests.fixtures.service import run_service
from tests.fixtures.temporal import running_dev_server
from tests.pages.page_reading import open_page, read_page, without_papers
from tests.support.papers.plain_papers import SECRET

pytestmark = [pytest.mark.timeout(240), pytest.mark.usefixtures("patient_receipts")]

FIRST_TOUR, SECOND_TOUR = "/demo/tours/vhxh", "/demo/tours/kinh-te"


@pytest.fixture
async def tourist(tmp_path):
    """A browser at a service of its own, since a tour uses up its bloc's year."""
    async with running_dev_server() as temporal, run_service(temporal.client, tmp_path) as service:
        container = service.app.state.container
        service.app.state.container = replace(
            container,
            settings=replace(container.settings, temporal_ui_url="http://temporal.test"),
            demonstration=describe_demonstration("bac-kan", service.base_url),
        )
        async with httpx.AsyncClient(base_url=service.base_url, follow_redirects=True, timeout=120) as client:
            yield client


def list_tour_buttons(page):
    return [form.action for form in page.forms if form.action.startswith("/demo/tours/")]


async def press_twice(tourist, step, workflow_type):
    """Double-click the tour's button, and check that the page which follows is this step's."""
    assert list_tour_buttons(await open_page(tourist, "/demo")) == [FIRST_TOUR]
    clicks = await asyncio.gather(*(tourist.post(FIRST_TOUR, follow_redirects=False) for _ in range(2)))
    (address,) = {click.headers["location"] for click in clicks}
    answer = await tourist.get(address)
    page = read_page(answer.text)
    assert f"Bước {step}/7." in page.words
    assert list_tour_buttons(page) == [], "the visitor is signed in and at the step's page"
    assert [
        link
        for link in page.links
        if link.startswith(f"http://temporal.test/namespaces/default/workflows/{workflow_type}%3A")
    ]
    return unquote(address), page


async def test_a_visitor_takes_the_whole_route_and_the_next_one_gets_another_bloc(tourist):
    users, no = Users(tourist), {"choices": {}, "rest": "no"}

    async def act(login, path, body):
        assert (await (await users.get(login)).act(path, body)).is_success

    _, page = await press_twice(tourist, 1, "round")
    form = page.form("propose")
    sent = await tourist.post(form.action, data=without_papers(form.untouched))
    case = sent.url.path
    assert case.startswith("/nominations/")
    assert list_tour_buttons(read_page(sent.text)) == [FIRST_TOUR]

    ballot, _ = await press_twice(tourist, 2, "round")
    await act("so-giao-duc", f"{ballot.partition('#')[0]}/papers", no)
    assert (await press_twice(tourist, 3, "nomination"))[0] == case
    await act("so-noi-vu", f"{case}/appraisal", {})  # without a remark, only a proven case passes
    ballot, _ = await press_twice(tourist, 4, "sitting")
    await act("uy-vien-01", f"{ballot.partition('#')[0]}/papers", no)
    for step, login, path in ((5, "pho-chu-tich", "signature"), (6, "van-thu", "issue")):
        desk, _ = await press_twice(tourist, step, "decision")
        await act(login, f"/decisions/{re.search('decision_id=(.*)', desk)[1]}/{path}", {"secret": SECRET})

    assert list_tour_buttons(await open_page(tourist, "/demo")) == [SECOND_TOUR, FIRST_TOUR]
    history = await tourist.post(FIRST_TOUR)
    assert history.url.path == f"{case}/history"
    for words in ("Bước 7/7.", "Mạc Văn Lâm", "9/10", "14/15"):
        assert words in read_page(history.text).words

    # Somebody else's round is not taken over.
    year, leaders = int(case.split("/")[2][:4]), {"leader_unit_id": "so-tai-chinh", "deputy_unit_id": "so-xay-dung"}
    await act("so-noi-vu", f"/blocs/kinh-te/years/{year}/leaders", leaders)
    await act("so-tai-chinh", "/rounds", {"bloc_id": "kinh-te", "year": year, "scores_due_at": format_days_ahead(1)})
    assert list_tour_buttons(await open_page(tourist, "/demo")) == ["/demo/tours/noi-chinh", FIRST_TOUR]
    assert (await tourist.post(SECOND_TOUR)).url.path == "/demo"
    assert (await tourist.post("/demo/tours/noi-chinh")).url.path == f"/rounds/{year}.noi-chinh/proposal"
