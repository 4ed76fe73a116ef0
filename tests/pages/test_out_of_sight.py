"""Nobody learns of what they may not read: not by its name, a count, a suggestion or a refusal."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import replace
from enum import StrEnum
from pathlib import Path
from typing import Any

import httpx
import pytest
from fastapi import FastAPI
from fastapi.routing import APIRoute

from api import routes
from api.pages import routers as page_routers
from api.web.routing import PREFIX
from suyton.demo import province
from suyton.domain.nomination import nomination
from suyton.domain.nomination.incidents import HoldCause, HoldConclusion
from suyton.domain.nomination.procedure import NominationAct
from suyton.domain.nomination.requests import CloseHold, OpenHold
from suyton.domain.procedure import Change
from suyton.domain.request import name_of
from tests.factories.act_samples import PATH_VALUES, list_acts
from tests.factories.blanks import MERIT
from tests.factories.populated import MODEL
from tests.factories.registrar import MINUTES, Registrar
from tests.fixtures.province import PASSWORD
from tests.pages.page_reading import csrf_of, read_page
from tests.pages.signing_in import sign_in

STRANGER = "so-xay-dung"
"""Officer of a unit that shares its bloc with none of those below."""
NEIGHBOUR = "cb-moi-viec"
"""Holds every role there is, in another province."""
CASE = "2024.noi-chinh.so-tu-phap.provincial_certificate_of_merit"
NO_CASE = "2024.noi-chinh.so-tu-phap.provincial_emulation_flag"
PAIRS = {
    "nomination": (CASE, NO_CASE),
    "round": ("2024.noi-chinh", "2024.noi-nao"),
    "ballot": ("2024.noi-chinh.b1", "2024.noi-chinh.b7"),
    "sitting": ("s-1", "s-77"),
    "decision": ("d-1", "d-77"),
    "subject": ("ban-dan-toc", "ban-nao"),
    "account": ("van-thu", "khong-ai"),
}
"""Of each kind one that is there and out of sight, and one that never was."""
THERE, MISSING = (
    {f"{noun}_id": ids[place] for noun, ids in PAIRS.items()}
    | {"sha256": (MINUTES.sha256, "0" * 64)[place], "owner": f"round:{PAIRS['round'][place]}"}
    for place in (0, 1)
)
"""What an address may name that not everyone may read."""
KNOWN = {
    **{name: value for name, value in PATH_VALUES.items() if name not in THERE},
    "list_kind": "proposals",
    "bloc_id": "noi-chinh",
    "movement_id": "chuyen-doi-so-2026-2030",
    "exemplar_id": MODEL,
    "council_id": "hoi-dong-tdkt",
    "award_id": "provincial_certificate_of_merit",
    "edition": "2024-01",
    "rule": "council_ballot.quorum",
    "a": "2024-01",
    "b": "2025-07",
    "year": "2024",
    "code": "7K3M-9QXT-24N1",
    "kind": "csv",
    "act": "check",
    "version": "1",
    "province_id": "bac-kan",
    "provider_id": "vneid",
    "what": "units",
    "group": "propose",
    "fingerprint": "0" * 64,  # stands in every paper that the certificate has signed
    "fact_id": "1",
}
"""What everyone who has signed in may know of, or what tells nothing."""
OWN = {
    "batch_id",
    "many_id",
    "import_id",
    "link_id",
    "token_id",
    "key_id",
    "assignment_id",
    "subscription_id",
}
"""What belongs to one person, who alone has an address of it, to the Chairman or an administrator."""
SECRETS = (CASE, "2024.vhxh.ban-dan-toc", "Thiếu xác nhận thuế")
"""Cases that are not decided, and why one was sent back."""
ACTS = {
    {"account": "people"}.get(noun, f"{noun}s"): name_of(list_acts(noun)[0])
    for noun in ("nomination", "round", "movement", "account", "sitting", "decision")
}


DRAFT = {"award_id": MERIT, "title": "Quyết định", "signer_id": "chu-tich"}
PROPOSAL = {"award_id": MERIT, "dossier": []}
RATED = {"kind": "rating", "content": {"year": 2022, "level": "excellent"}}


def every_route(method: str) -> list[APIRoute]:
    """All that the application answers to. Who listens for events is not answered soon."""
    every = (*page_routers.ROUTES, *routes.ROUTES)
    return [one for one in every if method in one.methods and one.path != "/events"]


def address(route: APIRoute, named: Mapping[str, str]) -> str | None:
    """The route's address where it asks for these; None for what belongs to one person alone. A new
    kind of thing in an address must be said above."""
    path, query = route.dependant.path_params, route.dependant.query_params
    asked = [one for one in query if one.field_info.is_required()]
    given = {}
    for one in (*path, *asked):
        kind: Any = one.field_info.annotation
        if one.alias in OWN:
            return None
        if isinstance(kind, type) and issubclass(kind, StrEnum):
            given[one.alias] = next(iter(kind)).value
        elif one.alias == "name":
            given["name"] = ACTS.get(route.path.removeprefix(PREFIX).split("/")[1], "site.css")
        else:
            given[one.alias] = {**KNOWN, **named}[one.alias]
    asks = "&".join(f"{one.alias}={given[one.alias]}" for one in asked)
    return route.path.format(**given) + (f"?{asks}" if asks else "")


def pairs(method: str) -> Iterator[tuple[APIRoute, str, str]]:
    """Every route with the address of something out of sight, and the same of what is not there."""
    for route in every_route(method):
        there, missing = (address(route, named) for named in (THERE, MISSING))
        if there and missing:
            yield route, there, missing


def answered(answer: httpx.Response, asked: str) -> tuple[int, str]:
    """All that an answer says, but for the keys of its forms, what it was asked for, and what else
    is found by those words."""
    said = re.sub("[0-9a-f]{32}", "", answer.text) + answer.headers.get("location", "")
    if answer.status_code == 404:
        said = re.sub(r"\s*<section>.*</section>", "", said, flags=re.DOTALL)
    named = {one for ids in (THERE, MISSING) for one in ids.values() if one in asked}
    for one in sorted(named, key=len, reverse=True):
        said = said.replace(one, "…")
    return answer.status_code, said


@pytest.fixture(scope="module")
def neighbours(populated: Registrar) -> None:
    """Another province in the same register."""
    province.load(populated.database, path=Path(__file__).with_name("cao_bang.toml"))


@pytest.mark.usefixtures("neighbours")
@pytest.mark.parametrize("login", [STRANGER, NEIGHBOUR])
async def test_no_address_shows_what_is_out_of_sight(visitor, login):
    await sign_in(visitor, login)
    told = []
    for _, one, none in pairs("GET"):
        there = answered(await visitor.get(one), one)
        if one != none and there != answered(await visitor.get(none), none):
            told.append(f"{one} answers otherwise than {none}")
        told += [f"{one} says “{secret}”" for secret in SECRETS if secret in there[1]]
    assert not told, "\n".join(told)


@pytest.mark.usefixtures("neighbours")
@pytest.mark.parametrize("login", [STRANGER, NEIGHBOUR])
async def test_no_act_tells_whether_there_is_what_is_out_of_sight(visitor, app, login):
    session = {"login": login, "password": PASSWORD}
    csrf = (await visitor.post(f"{PREFIX}/session", json=session)).json()["csrf"]
    headers = {"X-CSRF-Token": csrf, "Idempotency-Key": "k"}
    typed = {"csrf": csrf, "key": "k", "act": "x"}
    told = []
    for route, one, none in pairs("POST"):
        if one == none:
            continue
        sent = {"json": example(app, route.path)} if one.startswith(PREFIX) else {"data": typed}
        there, missing = [
            answered(await visitor.post(where, headers=headers, **sent), where)
            for where in (one, none)
        ]
        # Who may not read a case is told so before its workflow is waited for.
        if there != missing or there[0] == 503:
            told.append(f"{one} answers {there[0]}, and {missing[0]} where nothing is")
    assert not told, "\n".join(told)


def told_by(type_: str, **data: object) -> dict[str, object]:
    return {"specversion": "1.0", "source": "/may", "id": "1", "type": type_, "data": data}


@pytest.mark.parametrize(
    ("path", "noun", "body"),
    [
        ("/decisions", "nomination", lambda id_: DRAFT | {"nomination_ids": [id_]}),
        ("/nominations", "round", lambda id_: PROPOSAL | {"round_id": id_}),
        (
            "/inbox",
            "nomination",
            lambda id_: told_by(
                "standing:hold:opened", nomination_id=id_, cause="inspection", reason="x"
            ),
        ),
        (
            "/inbox",
            "subject",
            lambda id_: told_by("unit:fact:declared", subject_id=id_, **RATED),
        ),
    ],
)
async def test_no_body_tells_whether_there_is_what_is_out_of_sight(visitor, path, noun, body):
    session = {"login": STRANGER, "password": PASSWORD}
    csrf = (await visitor.post(f"{PREFIX}/session", json=session)).json()["csrf"]
    headers = {"X-CSRF-Token": csrf, "Idempotency-Key": "k"}
    there, missing = [
        answered(await visitor.post(PREFIX + path, json=body(one), headers=headers), one)
        for one in PAIRS[noun]
    ]
    assert there == missing
    assert there[0] == 404, there


def example(app: FastAPI, path: str) -> Any:
    """The body by which the description of the API explains an act."""
    described = app.openapi()
    body = described["paths"][path]["post"].get("requestBody", {"content": {}})["content"]
    if "application/json" not in body:
        return None
    name = body["application/json"]["schema"]["$ref"].rpartition("/")[2]
    return described["components"]["schemas"][name]["examples"][0]


@pytest.mark.parametrize("noun", PAIRS)
async def test_what_is_out_of_sight_is_followed_by_nobody(visitor, noun):
    await sign_in(visitor, STRANGER)
    for asked in (f"/events?case={noun}:{{}}", "/many?act=draft&nomination_id={}"):
        there, missing = [
            answered(await visitor.get(asked.format(one)), asked.format(one)) for one in PAIRS[noun]
        ]
        assert there == missing, asked


async def test_a_unit_reads_its_bloc_in_the_years_in_which_it_belongs_to_it(visitor, populated):
    year = populated.database.records.bloc_year("vhxh", 2024)
    rest = tuple(one for one in year.member_unit_ids if one != "so-y-te")
    populated.database.organisation.save_bloc_year(replace(year, member_unit_ids=rest))
    await sign_in(visitor, "so-y-te")
    for asked in ("/rounds/{}", "/rounds/{}/scores", f"{PREFIX}/rounds/{{}}"):
        found = [
            (await visitor.get(asked.format(f"{one}.vhxh"))).status_code for one in (2023, 2024)
        ]
        assert found == [200, 404], asked
    for asked in (f"{PREFIX}/nominations?limit=200", f"{PREFIX}/history?limit=200", "/nominations"):
        listed = (await visitor.get(asked)).text
        assert ("2023.vhxh.ban-dan-toc" in listed, "2024.vhxh" in listed) == (True, False), asked


HELD = "2023.vhxh.so-van-hoa.provincial_certificate_of_merit"
OF_THE_RECORD = ("Xem xét kỷ luật", "Không kỷ luật", "Kết quả xét theo hồ sơ", '"verdict"')
"""Why the case was held and went on, and what the rules said of the record."""
NOTED = "Đơn tố cáo của ông Y"
"""What the office notes of the hold for itself."""


async def test_what_is_on_a_units_record_is_not_told_to_its_bloc(visitor, populated):
    body = populated.actor("so-noi-vu")
    case = populated.database.records.nomination(HELD)
    opening = OpenHold(body, HoldCause.DISCIPLINE, "Xem xét kỷ luật", NOTED)
    case = populated.done(case, opening)
    named = {"nomination_id": HELD, "round_id": "2023.vhxh", "unit_id": "so-van-hoa"}
    asked = [address(one, THERE | named) for one in every_route("GET")]
    asked += [
        f"{one}?{which}"
        for one in ("/history", "/history.csv", f"{PREFIX}/history", f"{PREFIX}/nominations")
        for which in (f"chain=nomination:{HELD}", "unit_id=so-van-hoa")
    ]

    async def told(login: str) -> set[str]:
        await sign_in(visitor, login)
        answers = [(await visitor.get(one)).text for one in asked if one]
        return {one for one in (*OF_THE_RECORD, NOTED) for said in answers if one in said}

    assert await told("so-y-te") == set()
    closing = CloseHold(body, case.holds[0].id, HoldConclusion.NO_FAULT, "Không kỷ luật")
    act, noted = populated.act(body), {"verdict": "cannot_tell", "open_questions": "discipline"}
    populated.kept(
        nomination.step(
            populated.done(case, closing),
            NominationAct.PASS_APPRAISAL,
            act,
            brings=lambda passed: Change(passed, noted),
        )
    )
    assert await told("so-y-te") == set()
    assert await told("so-van-hoa") == {*OF_THE_RECORD}
    assert await told("so-noi-vu") == {*OF_THE_RECORD, NOTED}


async def test_the_history_names_no_case_out_of_sight(visitor):
    await sign_in(visitor, STRANGER)
    for noun, ids in PAIRS.items():
        texts = {one: (await visitor.get(f"/history?chain={noun}:{one}")).text for one in ids}
        there, missing = [read_page(text).text.replace(one, "") for one, text in texts.items()]
        # These are called by the bloc or the unit whose they are.
        assert noun in {"round", "ballot", "subject"} or there == missing, noun


async def test_a_list_is_not_narrowed_by_the_award_of_a_draft(visitor):
    """Of the certificates of merit there is a draft alone, of the flags an issued decision."""
    merit = "award_id=provincial_certificate_of_merit"
    await sign_in(visitor, STRANGER)
    listed = (await visitor.get("/decisions")).text
    assert "award_id=provincial_emulation_flag" in listed
    assert merit not in listed
    await sign_in(visitor, "so-noi-vu")
    assert merit in (await visitor.get("/decisions")).text


@pytest.mark.parametrize("address", ["/proposals", "/rounds/2024.kinh-te/proposal"])
async def test_the_form_of_a_proposal_tells_nothing_of_another_units_record(visitor, address):
    """It answers by what is on record: discipline, inspections, people by their names."""
    await sign_in(visitor, STRANGER)
    csrf = await csrf_of(visitor)
    typed = {"csrf": csrf, "act": "propose", "key": "k", "review": "look", "year": "2024"}
    typed["award_id"] = "provincial_certificate_of_merit"
    own = await visitor.post(address, data={**typed, "unit_id": STRANGER})
    assert (own.status_code, "kỷ luật" in own.text) == (200, True)
    others = await visitor.post(address, data={**typed, "unit_id": "ban-dan-toc"})
    assert (others.status_code, "kỷ luật" in others.text) == (404, False)


async def test_many_cases_at_once_are_those_within_sight(clerk):
    await sign_in(clerk, STRANGER)
    csrf = await csrf_of(clerk)
    typed = {"csrf": csrf, "act": "pass_appraisal", "key": "k", "nomination_id": CASE}
    assert (await clerk.post("/many", data=typed)).status_code == 422
