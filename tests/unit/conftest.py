"""What several files of unit tests need."""

from pathlib import Path
from shutil import copytree

import pytest

import suyton.adapters.rules
from tests.unit.rule_files import RuleFiles


@pytest.fixture
def rule_files(tmp_path: Path) -> RuleFiles:
    return RuleFiles(copytree(Path(suyton.adapters.rules.__file__).parent, tmp_path / "rules"))
