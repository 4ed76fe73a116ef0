"""``make try``: a fixed quick set, the tests that import what changed, and the changed tests.

Imports alone cannot choose: most tests reach pages and workflows through fixtures, and none
imports a template or a wording file. So the fixed set has the tests that walk through every act,
route, form and sentence.
"""

import sys
from collections.abc import Sequence
from pathlib import Path, PurePosixPath
from subprocess import run

import grimp  # a dependency of import-linter
import pytest

ROOT = Path(__file__).parents[2]
PACKAGES = ("workflows", "activities", "api", "suyton", "bench", "tests")
QUICK_SET = (
    "tests/api/test_described.py",
    "tests/architecture",
    "tests/pages/test_hidden_data.py",
    "tests/pages/test_pages_act.py",
    "tests/pages/test_pages_render.py",
    "tests/adapters/persistence/maintenance/test_migrations.py",
    "tests/replay",
    "tests/domain",
    "tests/wording/test_notices.py",
    "tests/wording/test_wording.py",
    "tests/workflows/test_examples.py",
)


def list_changed() -> list[str]:
    """List the files that differ from main or, if none does, those of the last commit."""
    new = _git("ls-files", "--others", "--exclude-standard")
    for commit in (_git("merge-base", "main", "HEAD"), ["HEAD~1"]):
        if commit and (found := _git("diff", "--name-only", *commit) + new):
            return found
    return []


def _git(*words: str) -> list[str]:
    return run(["git", *words], cwd=ROOT, capture_output=True, text=True).stdout.splitlines()


def choose_tests(changed: Sequence[str]) -> list[str]:
    """Return the quick set, the changed test files, and those that import a changed module."""
    graph = grimp.build_graph(*PACKAGES, cache_dir=None)
    modules = {_to_module(path) for path in changed if path.endswith(".py")} & graph.modules
    importers = [
        f"{importer.replace('.', '/')}.py"
        for module in modules
        for importer in graph.find_modules_that_directly_import(module)
    ]
    more = {path for path in (*changed, *importers) if _is_test_file(path)}
    return [*QUICK_SET, *sorted(path for path in more if not path.startswith(QUICK_SET))]


def _to_module(path: str) -> str:
    return path.removesuffix(".py").removesuffix("/__init__").replace("/", ".")


def _is_test_file(path: str) -> bool:
    is_named_so = path.startswith("tests/") and PurePosixPath(path).match("test_*.py")
    return is_named_so and (ROOT / path).exists()


def _run_pytest(*arguments: str) -> int:
    status = run([sys.executable, "-m", "pytest", *arguments], cwd=ROOT).returncode
    return 0 if status == pytest.ExitCode.NO_TESTS_COLLECTED else status


def main(options: list[str]) -> int:
    """Run the chosen tests without the slow ones, then the slow ones of changed test files."""
    changed = list_changed()
    chosen = choose_tests(changed)
    print("Running, without their slow tests:", *chosen, sep="\n  ", flush=True)
    status = _run_pytest(*options, "-m", "not proof", *chosen)
    if not status and (edited := [path for path in changed if _is_test_file(path)]):
        print("Running the slow tests of changed files:", *edited, sep="\n  ", flush=True)
        status = _run_pytest(*options, "-m", "proof", *edited)
    print("This was a part of the tests. Run `make test` before you commit.")
    return status


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
