"""A setting of the last release's manual is still accepted, or the changelog and the start name it."""

import re
import subprocess

import pytest

from suyton.settings import DatabaseSettings, SettingsFault
from tests.architecture.environment import SETTINGS
from tests.architecture.source import ROOT
from tests.compatibility.released_code import LAST_RELEASE, RELEASES


def list_documented_settings():
    command = ["git", "show", f"{RELEASES[LAST_RELEASE]}:docs/operations.md"]
    manual = subprocess.run(command, cwd=ROOT, capture_output=True, check=True).stdout.decode()
    return set(re.findall(r"`(SUYTON_\w+)`", manual))


def test_a_setting_that_is_gone_is_in_the_changelog_and_stops_the_start():
    documented_settings = list_documented_settings()
    assert "SUYTON_DATABASE_URL" in documented_settings

    changes = (ROOT / "CHANGELOG.md").read_text("utf-8").partition(f"\n## {LAST_RELEASE} ")[0]
    for name in documented_settings - SETTINGS:
        assert f"`{name}`" in changes
        with pytest.raises(SettingsFault, match=f"{name} is not a setting"):
            DatabaseSettings.read({"SUYTON_DATABASE_URL": "sqlite://", name: "x"})
