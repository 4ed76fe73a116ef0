"""Programs that import the released Python interface keep working.

``python-2.txt`` lists it by module as of the second release. Never change or remove a line.
"""

import re
import subprocess
import sys
from importlib import import_module
from pathlib import Path

import pytest

from suyton.client import Suyton
from suyton.domain.authority import SYSTEM_ACTOR
from suyton.domain.nomination.requests import Withdraw
from suyton.moved_modules import MOVED_MODULES
from tests.architecture.source import EVERYTHING, sources

RELEASED = Path(__file__).with_name("python-2.txt").read_text("utf-8").splitlines()


@pytest.mark.parametrize("line", RELEASED, ids=lambda line: line.partition(":")[0])
def test_every_released_name_is_imported_from_its_released_module(line):
    path, _, names = line.partition(":")
    module = import_module(path)
    assert [name for name in names.split() if not hasattr(module, name)] == []


@pytest.mark.parametrize("former", MOVED_MODULES)
def test_a_former_path_gives_the_same_module_as_the_current_one(former):
    assert import_module(former) is import_module(MOVED_MODULES[former])


def test_a_former_path_works_as_the_first_import_of_a_program():
    former = next(path for path in MOVED_MODULES if path.startswith("workflows."))
    subprocess.run([sys.executable, "-c", f"import {former}"], check=True)


def test_our_own_code_imports_no_former_path():
    former = re.compile(rf"^\s*(?:from|import) (?:{'|'.join(map(re.escape, MOVED_MODULES))})\b", re.M)
    runs_on_the_release = "tests/compatibility/released_users.py"
    assert [source.path for source in sources(*EVERYTHING) if former.search(source.text)] == [runs_on_the_release]


def test_the_released_methods_of_a_request_still_work():
    request = Withdraw(SYSTEM_ACTOR, "Nhầm")
    assert request.with_content_sum().asked == request.with_input_hash().asked != ""
    assert request.tags == request.possible_audit_tags
    released = "attached check_new facts_told on permit reason_given scopes step tells to_act told"
    assert [name for name in released.split() if not hasattr(request, name)] == []


def test_the_client_keeps_its_released_methods():
    assert {"answer", "by_password", "close", "send"} <= set(dir(Suyton))
