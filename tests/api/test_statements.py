"""A list runs as many SQL statements for thirty rows as for one."""

from dataclasses import replace
from datetime import UTC, datetime, timedelta

import pytest

from api.web.auth.authentication import SESSION_COOKIE
from suyton.adapters.persistence.database import Database
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.procedure import CaseT, Step
from tests.adapters.persistence import samples
from tests.environments.province import load_rule_packs
from tests.factories.databases import set_up_province
from tests.support.in_process import build_app, open_http_client
from tests.support.statements import capture_statements

LISTS = {
    "so-noi-vu": (
        *("/tasks", "/nominations", "/nominations?text=so", "/sittings", "/sittings/new"),
        *("/decisions", "/decisions/new", "/history", "/notices", "/blocs", "/units", "/api/v1/nominations/overview"),
        "/api/v1/tasks",
    ),
    "so-y-te": ("/tasks", "/nominations", "/blocs/vhxh", "/decisions", "/history"),
    "pho-chu-tich": ("/tasks", "/signing", "/decisions", "/api/v1/tasks"),
    "kiem-toan": ("/history", "/history?noun=nomination", "/nominations"),
}
FEW = 1
MANY = 30
MOST = 25
"""No page needs more statements than this, apart from the signer's card."""
FOR_SIGNERS_CARD = {"/signing": 41}
"""The card reads the votes, allowances, units, records and time limits of a decision's recipients, and its signer's
name and authority. It runs the checks of `verify`, and records what the signer is shown.
"""


def judged(step: Step[CaseT]) -> Step[CaseT]:
    """By a pack that is there; the samples name one that is gone."""
    pack = load_rule_packs().select_rulebook_for_year(2023)
    pack_of = {"pack_id": pack.pack_id, "pack_sha256": pack.pack_sha256}
    known = {name: value for name, value in pack_of.items() if hasattr(step.state, name)}
    return replace(step, state=replace(step.state, **known))


def add_cases(database: Database, numbers: range) -> None:
    """For each number, add a case at each listed stage, a sitting and a decision."""
    repository = database.cases
    for number in numbers:
        appraised, council, signing = (
            judged(samples.build_step_to_stage(stage, f"so-{number}-{stage.value}"))
            for stage in (
                NominationStage.IN_APPRAISAL,
                NominationStage.AWAITING_COUNCIL,
                NominationStage.AWAITING_DECISION,
            )
        )
        for step in (appraised, council, signing):
            repository.record_nomination(step)
        repository.record_sitting(judged(samples.build_convene_step((council.state,), f"s-{number}")))
        repository.record_decision(samples.build_draft_step((signing.state,), f"d-{number}"))


@pytest.mark.slow
@pytest.mark.parametrize("login", LISTS)
async def test_a_list_of_thirty_rows_runs_no_more_statements_than_a_list_of_one(
    sqlite_database, tmp_path, login, monkeypatch
):
    # A province's own rules are read anew after some seconds, which a busy machine takes here.
    monkeypatch.setattr("suyton.adapters.rules.archived_rulebooks.CACHE_MAX_AGE_SECONDS", 3600)
    set_up_province(sqlite_database)
    now = datetime.now(UTC)
    secret, _ = sqlite_database.credentials.create_session(login, now, now + timedelta(hours=1))
    app = await build_app(sqlite_database, tmp_path)
    counts: dict[str, list[int]] = {}
    async with open_http_client(app, cookies={SESSION_COOKIE: secret}) as caller:
        for numbers in (range(FEW), range(FEW, MANY)):
            add_cases(sqlite_database, numbers)
            for path in LISTS[login]:
                with capture_statements(sqlite_database.engine) as sent:
                    assert (await caller.get(path)).status_code == 200, path
                if login != "so-y-te" and not path.startswith("/api/"):  # a unit's bloc is looked up by itself
                    requests = [sql for sql in sent if "FROM provinces" in sql or "JOIN provinces" in sql]
                    # What one province says of its papers is read whenever a paper is drawn.
                    assert sum("own_papers" not in sql for sql in requests) == 1, path
                counts.setdefault(path, []).append(len(sent))
    assert {path: many for path, (few, many) in counts.items() if many > few} == {}
    assert max(many - FOR_SIGNERS_CARD.get(path, 0) for path, (_, many) in counts.items()) <= MOST, counts
