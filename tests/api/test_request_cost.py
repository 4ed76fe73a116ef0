"""What the commonest requests cost the API: SQL statements, and trips to the thread pool.

BEGIN and COMMIT count as statements. Lower a limit when a change saves one.
"""

from collections import Counter, defaultdict
from datetime import timedelta

import pytest
from anyio import to_thread
from sqlalchemy import event

from suyton.adapters.monitoring.logs import request_id
from tests.api.callers import sign_in_client
from tests.environments.service import run_service
from tests.environments.temporal import running_dev_server

MOST = {
    "first use of a token": (4, 2),
    "who am I": (1, 2),
    "upload": (5, 2),
    # Four statements are the award check's. One of each looks up the key, and one reads the case for its warnings.
    "proposal": (30, 6),
    "a case, by its unit": (4, 2),
    "a case, by the office": (7, 2),  # four statements record that the officer has read this revision
    "tasks": (6, 2),  # one statement finds the deeds
    "act": (4, 3),  # one of each finds the receipt in the audit log
}


@pytest.fixture
async def service(tmp_path):
    """A service of its own: what other tests enter, such as a merger, changes the counts."""
    async with running_dev_server() as server, run_service(server.client, tmp_path) as service:
        yield service


@pytest.fixture
def cost(service, monkeypatch):
    """Give the statements and the trips of the request that got this answer."""
    monkeypatch.setattr("suyton.adapters.rules.archived_rulebooks.CACHE_MAX_AGE_SECONDS", 3600)
    monkeypatch.setattr("api.web.auth.authentication.LAST_USE_UPDATE_INTERVAL", timedelta(days=1))
    counts = defaultdict(Counter)
    run_sync = to_thread.run_sync
    engine = service.database.engine

    def count_statement(*_):
        counts[request_id.get()]["statements"] += 1

    async def count_trip(*given, **named):
        counts[request_id.get()]["trips"] += 1
        return await run_sync(*given, **named)

    def cost_of(answer):
        assert answer.is_success, answer.text
        counted = counts[answer.headers["x-request-id"]]
        return counted["statements"], counted["trips"]

    monkeypatch.setattr(to_thread, "run_sync", count_trip)
    for name in ("before_cursor_execute", "commit"):
        event.listen(engine, name, count_statement)
    yield cost_of
    for name in ("before_cursor_execute", "commit"):
        event.remove(engine, name, count_statement)


@pytest.mark.slow
async def test_the_commonest_requests_stay_within_their_limits_of_statements_and_threads(anonymous_client, cost):
    unit = await sign_in_client(anonymous_client, "so-y-te")
    standing_body = await sign_in_client(anonymous_client, "so-noi-vu")
    await unit.read("/tasks")
    first_use = await standing_body.get("/me")
    # The first proposal stores the rules that it names.
    await unit.open_case("/nominations", await unit.build_sudden_proposal("so-y-te", "Giữ trạm xá"))
    proposal = await unit.post_act("/nominations", await unit.build_sudden_proposal("so-y-te", "Giữ kho thuốc"))
    case = f"/nominations/{proposal.json()['chain'].partition(':')[2]}"
    answers = {
        "first use of a token": first_use,
        "who am I": await standing_body.get("/me"),
        "upload": await unit.upload("a.txt", "other", b"a paper"),
        "proposal": proposal,
        "a case, by its unit": await unit.get(case),
        "a case, by the office": await standing_body.get(case),
        "tasks": await standing_body.get("/tasks"),
        "act": await standing_body.post_act(f"{case}/return", {"reason": "Thiếu xác nhận"}),
    }
    for name, answer in answers.items():
        statements, trips = cost(answer)
        most_statements, most_trips = MOST[name]
        assert 0 < statements <= most_statements, name
        assert 0 < trips <= most_trips, name
