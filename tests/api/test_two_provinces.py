"""Two provinces in one register: neither hides anything of the other's from its own people."""

from datetime import UTC, datetime
from pathlib import Path

import httpx
import pytest

from api.services.visibility import visibility_of
from suyton.adapters.persistence.database import Database
from suyton.demo import province
from tests.api.callers import Program, code, program

NEW = {"login": "sap-den", "name": "Người Sắp Đến", "office": "unit_officer/ban-dan-toc", "begins_on": "2026-01-01"}
NEIGHBOUR = "cb-moi-viec"


@pytest.fixture
async def keeper(without_engine: httpx.AsyncClient, sqlite_database: Database) -> Program:
    province.load(sqlite_database, path=Path("tests/pages/cao_bang.toml"))
    return await program(without_engine, "quan-tri")


async def test_a_centre_reads_who_was_given_which_office_and_nobody_elses(without_engine, keeper, sqlite_database):
    await keeper.do("/people", NEW, 201)
    seated = {"founding_decision": "12/QĐ-UBND", "chair": "uy-vien-03"}
    await keeper.do("/provinces/bac-kan/council", seated)

    async def told(login: str) -> set[str]:
        reader = await program(without_engine, login)
        lines = [
            line["entry"]["chain"]
            for noun in ("account", "province")
            for line in await reader.read_list("/history", noun=noun)
        ]
        events = await reader.read_list("/events")
        assert {one["case"] for one in events} >= set(lines)
        return set(lines)

    assert await told("kiem-toan") >= {"account:sap-den", "province:bac-kan"}
    assert not any("bac-kan" in one or "sap-den" in one for one in await told(NEIGHBOUR))

    async def found(login: str) -> bool:
        visibility = visibility_of(sqlite_database.records, sqlite_database.accounts.actor(login), datetime.now(UTC))
        return any(one.id == "sap-den" for one in sqlite_database.records.find("Sắp Đến", visibility))

    assert (await found("kiem-toan"), await found(NEIGHBOUR)) == (True, False)


async def test_each_province_has_its_own_names_of_units_and_blocs(without_engine, keeper, sqlite_database):
    neighbour = await program(without_engine, NEIGHBOUR)
    unit = {"name": "Sở Y tế", "short_name": "SYT", "decision_number": "1/QĐ"}
    ours = (one for one in sqlite_database.records.blocs() if one.province_id == "bac-kan")
    bloc = {"name": next(ours).name}
    for path, wanted in (("/units", unit), ("/blocs", bloc)):
        assert code(await keeper.act(path, wanted)) == (409, "name_taken")
        await neighbour.do(path, wanted, 201)
        assert code(await neighbour.act(path, wanted)) == (409, "name_taken")
