"""``suyton payload-keys check`` finds all that an older key has encrypted."""

import asyncio
from datetime import UTC, datetime
from unittest.mock import AsyncMock, MagicMock

import pytest
from temporalio.client import Schedule, ScheduleActionStartWorkflow, ScheduleSpec

from suyton.__main__ import run
from suyton.adapters.features.webhooks.sender import add_new_webhook_key_pair
from suyton.adapters.payloads.cipher import Secrets
from suyton.adapters.payloads.keys import PayloadKeys, append_new_key_to_file, create_key_file, promote_newest_key
from suyton.adapters.temporal.connection import connect
from suyton.domain.features.webhooks.model import Subscribe
from suyton.domain.roles_and_permissions import Role
from tests.adapters.persistence import samples
from tests.environments.province import load_rule_packs
from tests.environments.service import NO_SERVER
from tests.environments.temporal import running_dev_server
from tests.factories.databases import set_up_province
from tests.support.waiting import wait_until


def build_environment(folder, database_url, address):
    return {
        "SUYTON_DATABASE_URL": database_url,
        "SUYTON_TEMPORAL_ADDRESS": address,
        "SUYTON_STORE_DIR": str(folder),
        "SUYTON_PAYLOAD_KEYS_FILE": str(folder / "keys"),
    }


def subscribe(database, keys):
    set_up_province(database)
    administrator = samples.build_actor_with_roles("a", (Role.ADMINISTRATOR, "bac-kan"))
    now = datetime.now(UTC)
    request = add_new_webhook_key_pair(Subscribe(administrator, "Văn thư", "https://a.test"), Secrets(keys))
    case = request.build_subscription("s-1", "bac-kan", now)
    database.subscriptions.apply_request(case, request, "key", now, load_rule_packs().packs()[-1])


@pytest.mark.slow
async def test_an_older_key_is_needed_while_anything_names_it(sqlite_database, sqlite_url, tmp_path, capsys):
    file = tmp_path / "keys"
    unused = create_key_file(file)
    async with running_dev_server() as server:
        address = server.client.service_client.config.target_host

        async def check():
            status = await asyncio.to_thread(
                run, ["payload-keys", "check"], build_environment(tmp_path, sqlite_url, address)
            )
            return status, capsys.readouterr().out

        old = append_new_key_to_file(file)
        promote_newest_key(file)
        free = f"Key {unused} can be removed; keep a copy for backups.\n"
        assert await check() == (0, free)

        client = await connect(address, keys=PayloadKeys.read(file))
        subscribe(sqlite_database, PayloadKeys.read(file))
        # This one is started in the clear, and gets the key by a later event.
        await server.client.start_workflow("Case", id="open", task_queue="none")
        await client.get_workflow_handle("open").signal("hear", "a name")
        ended = await client.start_workflow("Case", "a name", id="ended", task_queue="none")
        await ended.terminate()
        action = ScheduleActionStartWorkflow("Case", True, id="daily", task_queue="none")
        await client.create_schedule("daily", Schedule(action, ScheduleSpec()))
        append_new_key_to_file(file)
        promote_newest_key(file)
        uses = "ended workflows: 1, open workflows: 1, schedules: 1, subscriptions: 1"
        expected = (1, f"Key {old} is still needed ({uses}).\n{free}")
        await wait_until(check, lambda found: found == expected)


def test_no_key_is_called_unused_while_temporal_is_unavailable(sqlite_url, tmp_path, capsys):
    create_key_file(tmp_path / "keys")
    append_new_key_to_file(tmp_path / "keys")
    assert run(["payload-keys", "check"], build_environment(tmp_path, sqlite_url, NO_SERVER)) == 2
    output = capsys.readouterr()
    assert (output.out, "Keep every key" in output.err) == ("", True)


def test_an_added_key_is_not_offered_for_removal(sqlite_database, sqlite_url, tmp_path, monkeypatch, capsys):
    empty_temporal = MagicMock(list_schedules=AsyncMock(return_value=MagicMock()))
    monkeypatch.setattr("suyton.cli.payload_keys.connect_from_settings", AsyncMock(return_value=empty_temporal))
    old = create_key_file(tmp_path / "keys")
    append_new_key_to_file(tmp_path / "keys")
    promote_newest_key(tmp_path / "keys")
    added = append_new_key_to_file(tmp_path / "keys")
    assert run(["payload-keys", "check"], build_environment(tmp_path, sqlite_url, NO_SERVER)) == 0
    output = capsys.readouterr().out
    assert f"Key {old} can be removed" in output
    assert f"Key {added} awaits `suyton payload-keys promote`" in output
