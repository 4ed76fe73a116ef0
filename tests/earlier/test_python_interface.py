"""Programs that import the released Python interface keep working.

``python-2.txt`` lists it by module as of the second release. Never change or remove a line.
"""

from importlib import import_module
from pathlib import Path

import pytest

RELEASED = Path(__file__).with_name("python-2.txt").read_text("utf-8").splitlines()


@pytest.mark.parametrize("line", RELEASED, ids=lambda line: line.partition(":")[0])
def test_every_released_name_is_imported_from_its_released_module(line):
    path, _, names = line.partition(":")
    module = import_module(path)
    assert [name for name in names.split() if not hasattr(module, name)] == []
