"""The version that pyproject.toml sets is the one that every other place shows."""

import re
import runpy
import tomllib

from suyton.__main__ import run
from suyton.version import VERSION
from tests.architecture.source import ROOT


def read_project_version(folder):
    return tomllib.loads((folder / "pyproject.toml").read_text("utf-8"))["project"]["version"]


def test_the_command_prints_its_version(capsys):
    assert run(["--version"]) == 0
    assert capsys.readouterr().out == f"suyton {VERSION}\n"


def test_the_client_the_image_and_the_upgrade_page_follow_the_version():
    version = read_project_version(ROOT)
    assert read_project_version(ROOT / "suyton/client") == version
    assert re.findall(r"IMAGE_VERSION:-(.*)}", (ROOT / "docker-compose.yml").read_text("utf-8")) == [version]
    assert (ROOT / "docs/upgrading.md").read_text("utf-8").startswith(f"# Upgrading to {version}\n")


def test_a_checkout_knows_its_version_before_it_is_installed_again(monkeypatch):
    monkeypatch.setattr("importlib.metadata.version", lambda _: "0.0.1")
    assert runpy.run_path(str(ROOT / "suyton/version.py"))["VERSION"] == read_project_version(ROOT)
