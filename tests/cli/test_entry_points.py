"""`python worker.py` and `uvicorn api.main:app` tell a developer what they need."""

import asyncio
import os
import re
import subprocess
import sys

import click
import pytest

import worker
from suyton.__main__ import cli, run
from suyton.process import CannotStart
from suyton.settings import SettingsFault
from suyton.worker_process import run_worker_process
from tests.architecture.source import ROOT
from tests.factories.environment import REQUIRED_SETTINGS, STARTUP_SETTINGS

IMPORT_AND_PRINT_CONNECTIONS = """
import gc, sys
from temporalio.service import ServiceClient
gc.disable()
ServiceClient.connect = None  # its sockets are native code, which raises no audit event
sys.addaudithook(lambda event, _: event in {"socket.connect", "sqlite3.connect"} and print(event))
import api.main
"""


@pytest.fixture(autouse=True)
def no_settings(monkeypatch):
    for name in [name for name in os.environ if name.startswith("SUYTON_")]:
        monkeypatch.delenv(name)


@pytest.fixture
def unreachable_database(monkeypatch, tmp_path):
    monkeypatch.setenv("SUYTON_DATABASE_URL", f"sqlite:///{tmp_path}/missing/suyton.db")
    monkeypatch.setenv("SUYTON_TEMPORAL_ADDRESS", "127.0.0.1:1")
    monkeypatch.setenv("SUYTON_STORE_DIR", str(tmp_path / "documents"))
    for name, value in STARTUP_SETTINGS.items():
        monkeypatch.setenv(name, value)


def find_missing_settings(message):
    return set(re.findall(r"(\w+) is missing", message))


async def start_development_app():
    from api.main import app

    async with asyncio.timeout(30), app.router.lifespan_context(app):
        pass


def test_a_worker_without_settings_names_them_all_and_make_run(capsys):
    assert run_worker_process(worker.run, {}) == 2
    message = capsys.readouterr().err
    assert find_missing_settings(message) == {*REQUIRED_SETTINGS, *STARTUP_SETTINGS, "SUYTON_BALLOT_KEYS_DIR"}
    assert "`make run`" in message


def test_the_api_command_without_settings_names_them_all_and_make_run(capsys):
    assert run(["api"], environ={}) == 2
    message = capsys.readouterr().err
    assert find_missing_settings(message) == {*REQUIRED_SETTINGS, *STARTUP_SETTINGS}
    assert "`make run`" in message


async def test_the_development_app_without_settings_names_them_all_and_make_run():
    with pytest.raises(SettingsFault, match="`make run`") as refusal:
        await start_development_app()
    assert find_missing_settings(str(refusal.value)) == {*REQUIRED_SETTINGS, *STARTUP_SETTINGS}


def test_an_operator_who_has_a_database_is_not_sent_to_the_demonstration(capsys):
    assert run_worker_process(worker.run, REQUIRED_SETTINGS) == 2
    assert "make run" not in capsys.readouterr().err


@pytest.mark.slow
@pytest.mark.usefixtures("unreachable_database")
async def test_the_development_app_does_not_wait_for_its_database(monkeypatch):
    monkeypatch.setattr("api.main._configure_logs", lambda _: None)
    with pytest.raises(CannotStart):
        await start_development_app()


@pytest.mark.slow
@pytest.mark.usefixtures("unreachable_database")
def test_importing_the_development_app_connects_to_nothing():
    assert subprocess.check_output([sys.executable, "-c", IMPORT_AND_PRINT_CONNECTIONS], cwd=ROOT) == b""


@pytest.mark.slow
def test_the_workers_help_names_its_settings_and_make_run():
    help_text = subprocess.check_output([sys.executable, "worker.py", "--help"], cwd=ROOT, text=True)
    assert help_text.startswith("usage: worker.py")
    assert set(re.findall(r"SUYTON_\w+", help_text)) == {
        *REQUIRED_SETTINGS,
        *STARTUP_SETTINGS,
        "SUYTON_BALLOT_KEYS_DIR",
    }
    assert "`make run`" in help_text


def list_commands(group, path=()):
    """Yield the path of each command, and the summary with which its group lists it."""
    ctx = click.Context(group, obj={})
    for name in group.list_commands(ctx):
        yield (*path, name), group.get_command(ctx, name).get_short_help_str(limit=200)
        if isinstance(command := group.resolve_command(ctx, [name])[1], click.Group):
            yield from list_commands(command, (*path, name))


def test_the_help_of_every_command_begins_with_its_own_summary(capsys):
    summaries_by_path = dict(list_commands(cli))
    assert len(set(summaries_by_path.values()) - {""}) == len(summaries_by_path)
    for path, summary in summaries_by_path.items():
        assert run([*path, "--help"]) == 0
        _usage, description, *_ = capsys.readouterr().out.split("\n\n")
        assert " ".join(description.split()).startswith(summary), path
