"""What macOS and Windows lack is taken away here, since the tests run on neither."""

import resource
import subprocess
import sys

import pytest

from suyton.__main__ import run
from suyton.adapters import sandbox
from suyton.cli import client_commands
from tests.architecture.source import ROOT

WITHOUT_UNIX_MODULES = """
import sys
sys.modules.update(dict.fromkeys(["fcntl", "resource", "pwd", "grp", "termios", "uvloop"]))
from suyton.__main__ import run
commands = "sign-in", "tasks", "submit", "sign", "history", "verify paper", "verify case", "verify count"
sys.exit(any([run([*command.split(), "--help"]) for command in commands]))
"""


@pytest.mark.slow
def test_the_commands_for_a_desk_start_without_the_modules_of_unix():
    done = subprocess.run([sys.executable, "-c", WITHOUT_UNIX_MODULES], capture_output=True, text=True, cwd=ROOT)
    assert done.returncode == 0, done.stderr


def test_the_client_reads_its_token_on_windows_where_every_file_looks_readable_to_all(tmp_path, monkeypatch, capsys):
    def stop_before_connecting(url, token, **_):
        raise client_commands.UsageFault(f"read {token}")

    token = tmp_path / "token"
    token.write_text("abc")
    token.chmod(0o666)
    monkeypatch.setattr(client_commands, "Suyton", stop_before_connecting)
    monkeypatch.setattr(sys, "platform", "win32")
    run(["tasks"], {client_commands.TOKEN_FILE_VARIABLE: str(token)})
    assert "read abc" in capsys.readouterr().err


@pytest.fixture
def applied_limits(monkeypatch):
    """Record the limits that are set, and refuse the memory limit as macOS does."""
    applied = []

    def set_limit(kind, _):
        if kind == resource.RLIMIT_AS:
            raise ValueError("current limit exceeds maximum limit")
        applied.append(kind)

    monkeypatch.setattr(resource, "setrlimit", set_limit)
    monkeypatch.setattr(sys, "argv", ["module", "20", "1024", "file"])
    return applied


def test_on_macos_a_sandboxed_process_keeps_its_other_limits(applied_limits, monkeypatch):
    monkeypatch.setattr(sys, "platform", "darwin")
    assert sandbox.apply_resource_limits() == ["file"]
    assert applied_limits == [resource.RLIMIT_CPU, resource.RLIMIT_FSIZE]


def test_on_linux_no_sandboxed_process_runs_without_its_memory_limit(applied_limits, monkeypatch):
    monkeypatch.setattr(sys, "platform", "linux")
    with pytest.raises(ValueError, match="limit"):
        sandbox.apply_resource_limits()
