"""``suyton payload-keys check``: tell whether anything still needs an older payload key."""

import asyncio
import sys
from collections import Counter
from collections.abc import AsyncIterator, Collection, Mapping
from contextlib import suppress

from sqlalchemy.exc import SQLAlchemyError
from temporalio.api.common.v1 import Payload
from temporalio.client import Client, WorkflowExecutionStatus

from api.services.temporal.errors import NotRunning, missing_workflow
from suyton.adapters.payloads.codec import KEY_ID
from suyton.adapters.payloads.keys import KeysFault, read_payload_keys
from suyton.adapters.persistence.database import Database
from suyton.settings import Settings, SettingsFault
from workflows.connection import TEMPORAL_UNAVAILABLE_ERRORS, connect_from_settings


def check_keys(environ: Mapping[str, str]) -> int:
    """Print what needs each older key. Return 0 if nothing does, 1 if so, 2 if that is unknown."""
    try:
        usage = asyncio.run(_check(Settings.read(environ)))
    except SettingsFault as error:
        sys.stderr.write(f"{error}\n")
        return 2
    except (*TEMPORAL_UNAVAILABLE_ERRORS, SQLAlchemyError) as error:
        sys.stderr.write(f"Temporal or the database did not answer. Keep every key ({error}).\n")
        return 2
    for key_id, uses in usage.items():
        needs = ", ".join(f"{what}: {count}" for what, count in sorted(uses.items()))
        verdict = (
            f"is still needed ({needs})" if uses else "can be removed; keep a copy for backups"
        )
        sys.stdout.write(f"Key {key_id} {verdict}.\n")
    if not usage:
        sys.stdout.write("The key file holds only the key in use.\n")
    return int(any(usage.values()))


async def _check(settings: Settings) -> dict[str, Counter[str]]:
    keys = read_payload_keys(settings)
    if keys is None:
        raise KeysFault("SUYTON_PAYLOAD_KEYS_FILE is not set. Set it to the service's key file.")
    _current, *older = keys.keys
    if not older:
        return {}
    with Database.connect(settings.database_url) as database:
        return await count_uses(await connect_from_settings(settings, keys), database, older)


async def count_uses(
    client: Client, database: Database, key_ids: Collection[str]
) -> dict[str, Counter[str]]:
    """Count, for each key, the workflows, schedules and subscriptions with data that it encrypted."""
    usage = {key_id: Counter[str]() for key_id in key_ids}
    # A payload names its key in its metadata, which is the same bytes wherever it is nested.
    marks = {one: Payload(metadata={KEY_ID: one.encode()}).SerializeToString() for one in key_ids}
    async for what, stored in _read_temporal(client):
        for key_id, mark in marks.items():
            if mark in stored:
                usage[key_id][what] += 1
    for chain in database.subscriptions.list_active_chains():
        encrypted = database.subscriptions.receiver(chain.partition(":")[2]).signing_keys.values()
        for key_id in usage.keys() & {one.partition(" ")[0] for one in encrypted}:
            usage[key_id]["subscriptions"] += 1
    return usage


async def _read_temporal(client: Client) -> AsyncIterator[tuple[str, bytes]]:
    """Yield every history and schedule as Temporal stores it, with what it is counted as."""
    async for run in client.list_workflows():
        is_open = run.status is WorkflowExecutionStatus.RUNNING
        events = client.get_workflow_handle(run.id, run_id=run.run_id).fetch_history_events()
        with suppress(NotRunning), missing_workflow():  # its retention has just ended
            history = b"".join([event.SerializeToString() async for event in events])
            yield "open workflows" if is_open else "ended workflows", history
    async for schedule in await client.list_schedules():
        described = await client.get_schedule_handle(schedule.id).describe()
        yield "schedules", described.raw_description.schedule.SerializeToString()
