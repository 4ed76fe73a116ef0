"""``python -m bench signing``: sign and issue many decisions over HTTP, singly and in a batch."""

import asyncio
import time
from functools import partial

from bench.measuring import seconds_of
from bench.world import running
from suyton.client import Json
from suyton.demo.api_client import Site, SiteUser
from suyton.demo.stories.council_story import KEY_PASSWORD, RECORDS_CLERK, STANDING_OFFICER
from tests.factories.workload import PASSWORD, Workload, draft, units_of

COUNT = 12
"""The number of decisions for each method; each decision names one unit."""

LOOKS_EACH_SECONDS = 0.2
"""The polling interval for a batch; polling more often would itself add load."""

SHAPE = Workload(blocs=2, units=COUNT, members=1)
ACTS = {"sign": ("chairman", "signature"), "issue": (RECORDS_CLERK, "issue")}
"""For each act, who does it and the last segment of its URL for a single decision."""


def report() -> None:
    """Print the seconds of both methods for each act, and their ratio."""
    asyncio.run(_measure())


async def _measure() -> None:
    async with running(SHAPE) as world:
        await asyncio.to_thread(_compare, world.base_url)


def _compare(base_url: str) -> None:
    print(f"{COUNT} decisions    one by one s    in a batch s    ratio")
    with Site(base_url, PASSWORD) as site:
        single_ids, batch_ids = (_drafts(site, bloc) for bloc in range(SHAPE.blocs))
        for act, (login, path) in ACTS.items():
            person = site.get_or_sign_in_user(login)
            single_seconds = seconds_of(partial(_one_by_one, person, path, single_ids))
            batch_seconds = seconds_of(partial(_run_batch, person, act, batch_ids))
            print(f"{act:<12} {single_seconds:>15.2f} {batch_seconds:>15.2f} {batch_seconds / single_seconds:>8.2f}")


def _drafts(counter: Site, bloc: int) -> list[str]:
    """Draft a decision for each unit of the bloc, and return the decisions' ids."""
    office = counter.get_or_sign_in_user(STANDING_OFFICER)
    return [draft(counter.get_or_sign_in_user(unit), office, unit, "chairman") for unit in units_of(SHAPE, bloc)]


def _one_by_one(person: SiteUser, path: str, decision_ids: list[str]) -> None:
    for decision_id in decision_ids:
        person.fetch_json(f"/decisions/{decision_id}/briefing")
        person.post_act(f"/decisions/{decision_id}/{path}", f"{decision_id}:{path}", {"secret": KEY_PASSWORD})


def _run_batch(person: SiteUser, act: str, decision_ids: list[str]) -> None:
    for decision_id in decision_ids:
        person.fetch_json(f"/decisions/{decision_id}/briefing")
    body = {"act": act, "decision_ids": decision_ids, "secret": KEY_PASSWORD}
    batch: Json = person.post_act("/signing-batches", f"batch:{act}", body)
    while batch["ended_at"] is None:
        time.sleep(LOOKS_EACH_SECONDS)
        batch = person.fetch_json(f"/signing-batches/{batch['id']}")
    results = {batch_item["standing"] for batch_item in batch["items"]}
    if results != {"done"}:
        raise AssertionError(batch)
