"""A demonstration has a front page and a guide. No other installation offers either."""

import ast
from dataclasses import replace

import pytest

from suyton.cli.serve import describe_demonstration
from suyton.demo import keys
from suyton.demo.province import DEMO_PROVINCE_FILES
from suyton.domain.nomination.procedure import NominationAct, NominationStage
from suyton.domain.rules.terms import CommendationKind, Station
from tests.architecture.source import PRODUCT, sources
from tests.factories.blanks import MERIT
from tests.factories.registrar import PAPER
from tests.fixtures.province import PASSWORD
from tests.pages.page_reading import open_page, read_page, without_papers
from tests.pages.signing_in import open_as

IN_A_ROUND = f"2023.vhxh.so-van-hoa.{MERIT}"
IN_APPRAISAL = f"/nominations/{IN_A_ROUND}"
SHORT_ROUTE = (Station.APPRAISAL, Station.DECISION)


@pytest.fixture
def demonstration(app):
    usual = app.state.container
    app.state.container = replace(usual, demonstration=describe_demonstration("bac-kan"))
    yield
    app.state.container = usual


async def test_another_installation_offers_no_front_page_and_prints_no_password(visitor):
    assert (await visitor.get("/")).headers["location"] == "/sign-in"
    assert (await visitor.get("/demo")).status_code == 404
    await open_as(visitor, "pho-chu-tich", "/tasks")
    for url in ("/signing?decision_id=d-1", IN_APPRAISAL):
        assert PASSWORD not in (await visitor.get(url)).text


def test_only_suyton_serve_declares_a_demonstration_and_only_for_its_own_provinces():
    declaring = {
        source.path
        for source in sources(*PRODUCT)
        for node in source.walk()
        if isinstance(node, ast.Call) and ast.unparse(node.func) == "Demonstration"
    }
    assert declaring == {"suyton/cli/serve.py"}
    assert describe_demonstration("") is None
    assert {describe_demonstration(one).password for one in DEMO_PROVINCE_FILES} == {keys.PASSWORD}


@pytest.mark.usefixtures("demonstration")
async def test_each_button_of_the_front_page_signs_in_as_its_role(visitor):
    assert (await visitor.get("/")).headers["location"] == "/demo"
    page = await open_page(visitor, "/demo")
    assert "Ký" in page.words.partition("Phó Chủ tịch")[2]
    buttons = [one for one in page.forms if one.action == "/sign-in"]
    assert len({one.value("login") for one in buttons}) == 8
    for button in buttons:
        answer = await visitor.post("/sign-in", data=button.given, follow_redirects=True)
        assert (answer.status_code, answer.url.path in {"/tasks", "/proposals"}) == (200, True)


@pytest.mark.usefixtures("demonstration")
async def test_every_page_leads_to_the_next_step_of_the_visitors_nomination(visitor, populated):
    assert "Bước tiếp theo" not in (await open_as(visitor, "so-van-hoa", "/rules")).words
    sudden = {"id": "sudden-1", "round_id": "", "kind": CommendationKind.SUDDEN, "route": SHORT_ROUTE}
    draft = replace(
        populated.database.records.get_nomination(IN_A_ROUND), stage=NominationStage.NEW, revision=0, **sudden
    )
    populated.moved(draft, NominationAct.PROPOSE, populated.act(populated.actor("so-van-hoa"), "", PAPER))
    (button,) = (one for one in (await open_as(visitor, "so-van-hoa", "/rules")).forms if one.action == "/sign-in")
    step = "/nominations/sudden-1"
    assert (button.value("login"), button.value("next")) == ("so-noi-vu", step)
    own = await open_as(visitor, "so-noi-vu", "/rules")
    assert step in own.links
    assert "/sign-in" not in {one.action for one in own.forms}


@pytest.mark.usefixtures("demonstration")
async def test_the_signer_is_told_the_pin(visitor):
    assert f"mã PIN là {keys.PASSWORD}" in (await open_as(visitor, "pho-chu-tich", "/signing?decision_id=d-1")).words


async def test_the_sample_proposal_exists_only_in_a_demonstration(visitor):
    await open_as(visitor, "so-van-hoa", "/tasks")
    assert (await visitor.get("/demo/proposal")).status_code == 404


@pytest.mark.usefixtures("demonstration")
async def test_the_sample_proposal_lacks_only_a_name(visitor):
    await open_as(visitor, "so-van-hoa", "/tasks")
    form = read_page((await visitor.get("/demo/proposal", follow_redirects=True)).text).form("propose")
    typed = without_papers(form.untouched) | {"subject_name": "John Smith", "review": "first"}
    answer = await visitor.post(form.action, data=typed)
    assert (answer.status_code, "last-look" in answer.text) == (200, True)
