"""Who may import whom: the contracts in ``pyproject.toml`` hold."""

import ast
import re
import sys
import tomllib
from importlib.metadata import packages_distributions
from pathlib import Path

import pytest
from importlinter.cli import lint_imports

from tests.architecture.source import PRODUCT, ROOT, list_sources

pytestmark = pytest.mark.slow  # parsing the whole source takes seconds

PROJECT = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))["project"]


def test_the_import_contracts_hold(capsys, monkeypatch):
    monkeypatch.chdir(ROOT)
    # It would switch off our loggers for all tests that follow.
    monkeypatch.setattr("logging.config.dictConfig", lambda _: None)
    status = lint_imports(str(ROOT / "pyproject.toml"), no_cache=True, no_logo=True)
    assert status == 0, capsys.readouterr().out


def list_package_names(requirements):
    return {re.split(r"[^\w.-]", requirement)[0].lower().replace("_", "-") for requirement in requirements}


def test_what_product_and_benchmarks_import_is_declared_as_a_dependency():
    """The benchmarks also use the tests' factories, which are held to the same rule."""
    declared = list_package_names(PROJECT["dependencies"])
    allowed = {top.removesuffix(".py") for top in (*PRODUCT, "bench")} | sys.stdlib_module_names
    allowed |= {module for module, names in packages_distributions().items() if declared & list_package_names(names)}
    allowed.add("rattler")  # of the extra `serve`, and imported only to download Temporal
    assert not {
        name.partition(".")[0]: source.place(node)
        for source in list_sources(*PRODUCT, "bench", "tests/factories")
        for node in source.walk()
        if isinstance(node, ast.Import | ast.ImportFrom)
        for name in (getattr(node, "module", "") or alias.name for alias in node.names)
        if name.partition(".")[0] not in allowed
        if source.path.startswith(PRODUCT) or not name.startswith("tests.factories")
    }


def test_production_gets_every_dependency_and_no_installation_tool():
    locked = set(re.findall(r"^[\w-]+", (ROOT / "requirements.lock").read_text("utf-8"), re.M))
    assert list_package_names(PROJECT["dependencies"]) <= locked
    assert not locked & {"hatchling", "editables", "py-rattler", "uv"}


def test_the_opentelemetry_packages_are_pinned_to_the_matching_set_in_the_lock():
    """Their newest versions do not match on every day, and the pip of Python 3.11 then gives up."""
    locked = set(re.findall(r"^\S+", (ROOT / "requirements.lock").read_text("utf-8"), re.M))
    assert {requirement for requirement in PROJECT["dependencies"] if requirement.startswith("opentelemetry")} <= locked


def test_every_folder_of_python_is_a_package():
    """A folder without ``__init__.py`` is neither checked by the contracts nor shipped whole."""
    folders = {Path(source.path).parent for source in list_sources(*PRODUCT, "tests")} - {Path()}
    missing = [
        folder.as_posix()
        for folder in sorted(folders)
        if folder.name != "versions" and not (ROOT / folder / "__init__.py").exists()
    ]
    assert not missing


def test_only_the_tests_of_the_benchmarks_import_them():
    importing = [
        source.path for source in list_sources("tests") if re.search(r"^\s*(from|import) bench\b", source.text, re.M)
    ]
    assert [path for path in importing if not path.startswith("tests/bench/")] == []


def test_no_module_imports_a_test_file():
    """Shared fixtures belong in a ``conftest.py``, shared functions and constants in a module of their own."""
    assert not [
        source.place(node)
        for source in list_sources("tests")
        if re.search(r"(?<!def )\btest_", source.text)  # parsing all tests would take seconds
        for node in source.walk()
        if isinstance(node, ast.Import | ast.ImportFrom) and re.search(r"\btest_", ast.unparse(node))
    ]
