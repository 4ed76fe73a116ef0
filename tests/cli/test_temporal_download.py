"""Where the ``temporal`` program comes from on a machine that has none beside its Python."""

import sys
from importlib.machinery import ModuleSpec
from pathlib import Path
from types import SimpleNamespace

import pytest

from suyton.cli import temporal_download
from suyton.cli.temporal_download import VERSION, find_or_download_temporal_cli
from suyton.process import CannotStart

MICROMAMBA = """#!/bin/sh
[ "$8" = "temporalio-cli==%s" ] && mkdir -p "$5/bin" && echo conda >"$5/bin/temporal"
"""


@pytest.fixture(autouse=True)
def _bare_machine(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    (tmp_path / "bin").mkdir()
    (tmp_path / "venv").mkdir()
    monkeypatch.setattr(sys, "executable", str(tmp_path / "venv" / "python"))
    monkeypatch.setenv("PATH", f"{tmp_path / 'bin'}:/usr/bin:/bin")
    monkeypatch.setattr(temporal_download, "WorkflowEnvironment", SimpleNamespace(start_local=refuse))
    monkeypatch.setitem(sys.modules, "rattler", None)


async def refuse(**_: object) -> None:
    raise RuntimeError("no way out")


class Downloaded:
    """What the SDK does: it downloads the program, starts it, and ends it."""

    @classmethod
    async def start_local(cls, *, dev_server_download_version: str, download_dest_dir: str, **_) -> "Downloaded":
        (Path(download_dest_dir) / f"temporal-{dev_server_download_version}").write_text("sdk")
        return cls()

    async def __aenter__(self) -> None: ...
    async def __aexit__(self, *_: object) -> None: ...


def put_program(path: Path, content: str) -> Path:
    path.write_text(content)
    path.chmod(0o755)
    return path


def test_a_program_on_the_path_is_taken_as_it_is(tmp_path):
    there = put_program(tmp_path / "bin" / "temporal", content="")
    assert find_or_download_temporal_cli() == there


def provide_rattler(monkeypatch, solve):
    """Stand in for py-rattler; tests/demo/test_make_run.py uses the real one."""

    async def install(records, prefix, **_):
        (prefix / "bin").mkdir(parents=True)
        (prefix / "bin" / "temporal").write_text(records)

    rattler = SimpleNamespace(solve=solve, install=install, Gateway=dict, VirtualPackage=SimpleNamespace(detect=list))
    rattler.__spec__ = ModuleSpec("rattler", None)
    monkeypatch.setitem(sys.modules, "rattler", rattler)


def test_temporal_is_downloaded_from_conda_forge_with_python_alone_and_the_wait_is_announced(monkeypatch, capsys):
    async def solve(channels, packages, *_, **__):
        return f"{channels} {packages}"

    provide_rattler(monkeypatch, solve)
    program = find_or_download_temporal_cli()
    assert program.read_text() == f"['conda-forge'] ['temporalio-cli=={VERSION}']"
    assert [file.name for file in program.parent.iterdir()] == ["temporal"]
    (line,) = capsys.readouterr().err.splitlines()
    assert "conda-forge" in line


def test_the_error_names_why_each_source_failed(monkeypatch):
    async def solve(*_, **__):
        raise Exception("no such package\nand a long trace")

    provide_rattler(monkeypatch, solve)
    with pytest.raises(CannotStart, match=r"\(conda-forge: no such package; Temporal Technologies: no way out\)"):
        find_or_download_temporal_cli()


def test_temporal_is_downloaded_with_micromamba_where_that_is_installed(tmp_path):
    put_program(tmp_path / "bin" / "micromamba", MICROMAMBA % VERSION)
    program = find_or_download_temporal_cli()
    assert program == tmp_path / "venv" / "temporal"
    assert program.read_text() == "conda\n"
    assert [file.name for file in program.parent.iterdir()] == ["temporal"]


def test_temporal_is_downloaded_by_its_sdk_if_micromamba_fails(tmp_path, monkeypatch):
    monkeypatch.setattr(temporal_download, "WorkflowEnvironment", Downloaded)
    put_program(tmp_path / "bin" / "micromamba", "#!/bin/sh\nexit 1\n")
    assert find_or_download_temporal_cli().read_text() == "sdk"


def test_where_none_can_be_had_one_sentence_says_what_to_do():
    with pytest.raises(
        CannotStart, match=rf"no way out.*conda-forge, or install the `temporal` CLI.* {VERSION} or newer"
    ):
        find_or_download_temporal_cli()
