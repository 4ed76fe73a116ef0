"""Which tests `make try`, `make test` and `make proof` run."""

import re

from tests.support.quick_run import QUICK_SET, ROOT, choose_tests
from tests.support.slow_tests import KEPT, SLOW, has_only_slow_tests, is_slow


def test_try_adds_changed_tests_and_importers_and_ignores_similar_names():
    changed = [
        "suyton/adapters/ballot_encryption/key_folder.py",
        "tests/api/test_paging.py",
        "tests/api/test_deleted.py",
        "suyton/papers/money_table.py",
        "api/templates/unit/page.html",
    ]
    chosen = set(choose_tests(changed))
    assert {*QUICK_SET, "tests/adapters/ballot_encryption/test_key_folder.py", "tests/api/test_paging.py"} <= chosen
    assert not {"tests/api/test_deleted.py", "tests/domain/round/test_score_table.py"} & chosen
    assert "tests/pages/features/reports/test_yearly_tables.py" not in chosen


def exists(entry):
    path, _, test = entry.partition("::")
    if not test or not (ROOT / path).exists():
        return (ROOT / path).exists()
    name = re.split(r"\[|::", test)[0]
    return re.search(rf"^(async def |def |class )?{name}", (ROOT / path).read_text("utf-8"), re.M)


def test_every_listed_test_exists():
    gone = [entry for entry in (*QUICK_SET, *SLOW, *KEPT) if not exists(entry)]
    assert not gone, "rename or remove these in tests/slow.toml or in QUICK_SET"


def test_a_kept_test_is_an_exception_from_a_slow_entry():
    assert [entry for entry in KEPT if not entry.startswith(SLOW) or is_slow(entry)] == []
    assert is_slow("tests/workflows/test_paths.py::test_any")
    assert not is_slow("tests/api/test_paging.py::test_any")


def test_a_file_with_a_quick_test_is_collected():
    assert [entry for entry in KEPT if has_only_slow_tests(entry.partition("::")[0])] == []
    assert not has_only_slow_tests("tests/cli/test_operator_errors.py")
    assert has_only_slow_tests("tests/workflows/test_paths.py")
