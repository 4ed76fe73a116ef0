"""A demonstration has a front page and a guide. No other installation offers either.

The tests start from the cases of tests/seed-data.md, where the nomination of `so-van-hoa` is in appraisal, the decision
`d-0` is issued as 01/QĐ-UBND, and the draft `d-1` awaits its signature.
"""

import ast
import re
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from types import SimpleNamespace

import pytest

from api.pages.base.context import PageContext
from api.pages.base.demo_guide import list_demo_roles
from suyton.adapters.persistence.case_queries import CaseQueries
from suyton.cli.serve import describe_demonstration
from suyton.demo import signing_keys
from suyton.demo.province_loading import DEMO_PROVINCE_FILES
from suyton.domain.roles_and_permissions import Role
from suyton.domain.task import Task
from tests.architecture.source import PRODUCT, list_sources
from tests.environments.province import PASSWORD
from tests.factories.blanks import MERIT
from tests.factories.populated import AWARDED
from tests.pages.page_reading import open_page
from tests.pages.signing_in import open_as, sign_in

pytestmark = pytest.mark.slow

IN_A_ROUND = f"2023.vhxh.so-van-hoa.{MERIT}"
IN_APPRAISAL = f"/nominations/{IN_A_ROUND}"


@pytest.fixture
def demonstration(app):
    """Make the application a demonstration for one test."""
    usual = app.state.container
    app.state.container = replace(usual, demonstration=describe_demonstration("bac-kan", "", usual.database))
    yield
    app.state.container = usual


async def test_another_installation_offers_no_front_page_and_prints_no_password(visitor):
    assert (await visitor.get("/")).headers["location"] == "/sign-in"
    assert (await visitor.get("/demo")).status_code == 404
    assert (await visitor.post("/demo/tours/du-an-1")).status_code == 404
    await open_as(visitor, "pho-chu-tich", "/tasks")
    for url in ("/signing?decision_id=d-1", IN_APPRAISAL):
        assert PASSWORD not in (await visitor.get(url)).text


def test_only_suyton_serve_declares_a_demonstration_and_only_for_its_own_provinces(populated):
    declaring = {
        source.path
        for source in list_sources(*PRODUCT)
        for node in source.walk()
        if isinstance(node, ast.Call) and ast.unparse(node.func) == "Demonstration"
    }
    assert declaring == {"suyton/cli/serve.py"}
    assert describe_demonstration("", "", populated.database) is None
    assert {
        describe_demonstration(province_id, "", populated.database).password for province_id in DEMO_PROVINCE_FILES
    } == {signing_keys.PASSWORD}


@pytest.mark.usefixtures("demonstration")
async def test_each_button_of_the_front_page_signs_in_as_its_role(visitor):
    assert (await visitor.get("/")).headers["location"] == "/demo"
    page = await open_page(visitor, "/demo")
    assert "Ký" in page.words.partition("Phó Chủ tịch")[2]  # "Sign", "Vice-Chairman"
    # In English: "propose an award of … for a unit"
    assert re.search(r"đề nghị khen thưởng năm \d{4} cho một đơn vị", page.words), "the tour names its own year"
    buttons = [form for form in page.forms if form.action == "/sign-in"]
    assert len({button.value("login") for button in buttons}) == 8
    for button in buttons:
        answer = await visitor.post("/sign-in", data=button.given, follow_redirects=True)
        assert (answer.status_code, answer.url.path) == (200, "/tasks")


@pytest.mark.parametrize(("days", "acts"), [(730, ()), (-1, ("review_movement",))])
def test_the_front_page_asks_to_end_a_movement_only_when_its_time_is_up(app, monkeypatch, days, acts):
    now = datetime.now(UTC)
    task = Task("movement:m", "review_movement", Role.STANDING_OFFICER, "so-noi-vu", now, now + timedelta(days=days))
    monkeypatch.setattr(CaseQueries, "list_user_tasks", lambda *_: (task,))
    (role,) = list_demo_roles(app.state.container, ("so-noi-vu",), now)
    assert role.awaited_acts == acts


@pytest.mark.usefixtures("demonstration")
async def test_the_signer_is_told_the_pin(visitor):
    # In English: "the PIN is"
    assert (
        f"mã PIN là {signing_keys.PASSWORD}"
        in (await open_as(visitor, "pho-chu-tich", "/signing?decision_id=d-1")).words
    )


async def test_the_tour_offers_no_decision_but_its_own(visitor, populated, monkeypatch):
    populated.draft_correction("d-9", "d-0", (populated.database.case_queries.get_nomination(AWARDED),))
    url = "/signing?act=sign&decision_id=d-1"
    await sign_in(visitor, "pho-chu-tich")
    assert "decision_id=d-9" in (await visitor.get(url)).text
    monkeypatch.setattr(PageContext, "follows_demo_tour", True)
    monkeypatch.setattr(PageContext, "demo_tour", SimpleNamespace(includes="decision:d-1".__eq__))
    page = await visitor.get(url)
    assert 'formaction="/signing/all"' not in page.text
    assert set(re.findall(r"decision_id=([\w-]+)", page.text)) == {"d-1"}


async def test_the_sample_proposal_exists_only_in_a_demonstration(visitor):
    await open_as(visitor, "so-van-hoa", "/tasks")
    assert (await visitor.get("/demo/proposal")).status_code == 404


@pytest.mark.usefixtures("demonstration")
async def test_the_sample_proposal_leads_to_the_front_page_before_a_tour_has_begun(visitor):
    await open_as(visitor, "so-van-hoa", "/tasks")
    assert (await visitor.get("/demo/proposal")).headers["location"] == "/demo"


@pytest.mark.usefixtures("demonstration")
async def test_another_site_cannot_press_the_tours_button(visitor):
    answer = await visitor.post("/demo/tours/du-an-1", headers={"sec-fetch-site": "cross-site"})
    assert (answer.headers["location"], "set-cookie" in answer.headers) == ("/demo", False)
