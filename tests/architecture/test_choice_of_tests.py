"""Which tests `make try`, `make test`, `make ci` and `make proof` run."""

import re
import shutil
import subprocess

import pytest

from tests.architecture.source import ROOT


def print_recipe(target, folder=ROOT):
    """Return the commands that make would run for a target."""
    command = ["make", "--dry-run", "--old-file=.venv/test", "--old-file=.venv/python", target]
    return subprocess.run(command, cwd=folder, capture_output=True, text=True, check=True).stdout


def count_runs(target, markers):
    """Count the pytest commands of a target whose `-m` expression selects a test with these markers."""
    names = {name: name in markers for name in ("slow", "exhaustive", "needs_chromium")}
    return sum(eval(expression, names) for expression in re.findall(r'-m "(.+?)"', print_recipe(target)))


@pytest.mark.parametrize(
    ("markers", "targets"),
    [
        ((), {"test", "ci", "proof"}),
        (("slow",), {"ci", "proof"}),
        (("slow", "needs_chromium"), {"ci", "proof"}),
        (("slow", "exhaustive"), {"proof"}),
        (("slow", "exhaustive", "needs_chromium"), {"proof"}),
    ],
)
def test_a_test_runs_once_in_each_target_that_takes_its_markers(markers, targets):
    for target in ("test", "ci", "proof"):
        assert count_runs(target, markers) == (1 if target in targets else 0), target


def test_try_runs_the_edited_and_new_test_files_and_the_architecture_tests(tmp_path):
    def git(*words):
        author = ("-c", "user.name=Test", "-c", "user.email=test@example.org", "-c", "commit.gpgsign=false")
        subprocess.run(["git", *author, *words], cwd=tmp_path, capture_output=True, check=True)

    folder = tmp_path / "tests" / "api"
    folder.mkdir(parents=True)
    shutil.copy(ROOT / "Makefile", tmp_path)
    for name in ("test_edited.py", "test_deleted.py", "test_untouched.py"):
        (folder / name).write_text(f"# {name}")
    git("init", "--initial-branch=main")
    git("add", ".")
    git("commit", "--message=Begin")
    (folder / "test_deleted.py").unlink()
    for name in ("test_edited.py", "test_new.py", "new_helper.py"):
        (folder / name).write_text("# changed")

    words = print_recipe("try", tmp_path).split()

    chosen = [word for word in words if word.startswith("tests/")]
    assert chosen == ["tests/api/test_edited.py", "tests/api/test_new.py", "tests/architecture"]
    assert "--exitfirst" in words
