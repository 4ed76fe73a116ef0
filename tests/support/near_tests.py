"""Run the tests nearest to what was changed: ``make try``.

Near is a test that is named like a changed file, or whose imports lead there in a step or two. Tests of
pages import none of them; one that opens every page stands for those that are not named alike.
"""

import sys
from collections.abc import Iterator, Sequence
from itertools import islice
from pathlib import Path, PurePosixPath
from subprocess import run

import grimp  # import-linter brings it along
import pytest

ROOT = Path(__file__).parents[2]
PACKAGES = ("workflows", "activities", "api", "suyton", "bench", "tests")
ALWAYS = "tests/architecture"
MOST = 30
"""Files of tests besides; a minute or two has room for no more."""
SEE_ALL = {
    "api/pages/": "tests/e2e/test_pages_render.py",
    "api/templates/": "tests/e2e/test_pages_render.py",
    "suyton/persistence/tables/": "tests/persistence/test_migrations.py",
    "suyton/wording/": "tests/unit/test_wording.py",
    "workflows/": "tests/replay/test_replay.py",
}
"""By folder: what looks at everything in it."""


def list_changed() -> tuple[str, list[str]]:
    """Since when, and which files: those that differ from main, else those of the last commit."""
    new = _git("ls-files", "--others", "--exclude-standard")
    for since, commit in (("main", _git("merge-base", "main", "HEAD")), ("HEAD~1", ["HEAD~1"])):
        if commit and (found := _git("diff", "--name-only", *commit) + new):
            return since, found
    return "HEAD~1", []


def _git(*words: str) -> list[str]:
    return run(["git", *words], cwd=ROOT, capture_output=True, text=True).stdout.splitlines()


def find_near(changed: Sequence[str]) -> Iterator[tuple[str, str]]:
    """Files of tests, the nearest first, each with the reason; one may come more than once."""
    yield from ((path, "was changed") for path in changed if _is_test(path))
    for folder, test in SEE_ALL.items():
        if any(path.startswith(folder) for path in changed):
            yield test, f"looks at all of {folder}"
    graph = grimp.build_graph(*PACKAGES, cache_dir=None)
    tests = {f"{module.replace('.', '/')}.py": module for module in sorted(graph.modules)}
    tests = {path: module for path, module in tests.items() if _is_test(path)}
    for path in changed:
        words = _words_of(path)
        yield from ((one, f"is named like {path}") for one in tests if words <= _words_of(one))
    near = {module for path in changed if (module := _module_of(path)) in graph.modules}
    for reason in ("imports what was changed", "imports what imports it"):
        near = {one for module in near for one in graph.find_modules_that_directly_import(module)}
        found = [one for one in tests if tests[one] in near]
        # Of two that are equally near, the one that needs less besides is the quicker.
        found.sort(key=lambda one: len(graph.find_upstream_modules(tests[one])))
        yield from ((one, reason) for one in found)


def _is_test(path: str) -> bool:
    return path.startswith("tests/") and PurePosixPath(path).name.startswith("test_")


def _words_of(path: str) -> set[str]:
    """What a file is named after; a template after its folder: ``score_tables``, ``unit/page.html``."""
    file = PurePosixPath(path)
    name = file.stem if file.suffix == ".py" else file.parent.name
    return {word.removesuffix("s") for word in name.removeprefix("test_").split("_")}


def _module_of(path: str) -> str:
    """The module of a file; what is no Python belongs to the package that it lies in."""
    file = PurePosixPath(path)
    while file.suffix != ".py" and file.parent.name and not (ROOT / file / "__init__.py").exists():
        file = file.parent
    return file.with_suffix("").as_posix().removesuffix("/__init__").replace("/", ".")


def main(arguments: list[str]) -> int:
    """Say what is run and why, run it, and say what was left out."""
    since, changed = list_changed()
    near: dict[str, str] = {}
    for test, reason in find_near(changed):
        if (ROOT / test).exists() and not test.startswith(ALWAYS):
            near.setdefault(test, reason)
    chosen = dict(islice(near.items(), MOST))
    print(f"Changed since {since}: {', '.join(changed)}\nRunning {ALWAYS}, as always, and:")
    for test, reason in chosen.items():
        print(f"  {test}, which {reason}")
    status = pytest.main([*arguments, "-m", "not proof", ALWAYS, *chosen])
    print("All other tests were left out: run `make test` before you hand it over.")
    return status


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
