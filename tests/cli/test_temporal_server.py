"""Where the ``temporal`` program comes from on a machine that has none beside its Python."""

import sys
from pathlib import Path
from types import SimpleNamespace

import pytest

from suyton.cli import temporal_server
from suyton.cli.temporal_server import VERSION, find_or_download_temporal_cli
from suyton.process import CannotStart

MICROMAMBA = """#!/bin/sh
[ "$8" = "temporalio-cli=%s" ] && mkdir -p "$5/bin" && echo conda >"$5/bin/temporal"
"""


@pytest.fixture(autouse=True)
def _bare_machine(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    (tmp_path / "bin").mkdir()
    (tmp_path / "venv").mkdir()
    monkeypatch.setattr(sys, "executable", str(tmp_path / "venv" / "python"))
    monkeypatch.setenv("PATH", f"{tmp_path / 'bin'}:/usr/bin:/bin")
    monkeypatch.setattr(temporal_server, "WorkflowEnvironment", SimpleNamespace(start_local=refuse))


async def refuse(**_: object) -> None:
    raise RuntimeError("no way out")


class Downloaded:
    """What the SDK does: it downloads the program, starts it, and ends it."""

    @classmethod
    async def start_local(cls, *, dev_server_download_version: str, download_dest_dir: str) -> "Downloaded":
        (Path(download_dest_dir) / f"temporal-{dev_server_download_version}").write_text("sdk")
        return cls()

    async def __aenter__(self) -> None: ...
    async def __aexit__(self, *_: object) -> None: ...


def put_program(path: Path, content: str) -> Path:
    path.write_text(content)
    path.chmod(0o755)
    return path


def test_a_program_on_the_path_is_taken_as_it_is(tmp_path):
    there = put_program(tmp_path / "bin" / "temporal", "")
    assert find_or_download_temporal_cli() == there


def test_it_comes_from_conda_forge_where_micromamba_is_at_hand(tmp_path):
    put_program(tmp_path / "bin" / "micromamba", MICROMAMBA % VERSION)
    found = find_or_download_temporal_cli()
    assert found == tmp_path / "venv" / "temporal"
    assert found.read_text() == "conda\n"
    assert [one.name for one in found.parent.iterdir()] == ["temporal"]


def test_it_comes_from_its_makers_elsewhere(tmp_path, monkeypatch):
    monkeypatch.setattr(temporal_server, "WorkflowEnvironment", Downloaded)
    put_program(tmp_path / "bin" / "micromamba", "#!/bin/sh\nexit 1\n")
    assert find_or_download_temporal_cli().read_text() == "sdk"


def test_where_none_can_be_had_one_sentence_says_what_to_do():
    with pytest.raises(CannotStart, match=rf"no way out.*Install the `temporal` CLI.* {VERSION} or newer"):
        find_or_download_temporal_cli()
