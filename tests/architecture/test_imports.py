"""Who may import whom: the contracts in ``pyproject.toml`` hold."""

import ast
import re
import sys
from importlib.metadata import packages_distributions
from pathlib import Path

from importlinter.cli import lint_imports

from tests.architecture.source import PRODUCT, ROOT, sources


def test_the_import_contracts_hold(capsys, monkeypatch):
    monkeypatch.chdir(ROOT)
    # It would switch off our loggers for all tests that follow.
    monkeypatch.setattr("logging.config.dictConfig", lambda _: None)
    status = lint_imports(str(ROOT / "pyproject.toml"), no_cache=True, no_logo=True)
    assert status == 0, capsys.readouterr().out


def test_product_and_benchmarks_import_only_what_is_installed_to_run():
    """The benchmarks also use the tests' factories, which are held to the same rule."""
    locked = set(re.findall(r"^[\w-]+", (ROOT / "requirements.lock").read_text("utf-8"), re.M))
    there = {top.removesuffix(".py") for top in (*PRODUCT, "bench")} | sys.stdlib_module_names
    for module, packages in packages_distributions().items():
        if locked & {package.lower().replace("_", "-") for package in packages}:
            there.add(module)
    assert not [
        f"{source.place(node)} {name}"
        for source in sources(*PRODUCT, "bench", "tests/factories")
        for node in source.walk()
        if isinstance(node, ast.Import | ast.ImportFrom)
        for name in (getattr(node, "module", "") or one.name for one in node.names)
        if name.partition(".")[0] not in there
        if source.path.startswith(PRODUCT) or not name.startswith("tests.factories")
    ]


def test_every_folder_of_python_is_a_package():
    """A folder without ``__init__.py`` is neither checked by the contracts nor shipped whole."""
    folders = {Path(source.path).parent for source in sources(*PRODUCT, "tests")} - {Path()}
    missing = [
        folder.as_posix()
        for folder in sorted(folders)
        if folder.name != "versions" and not (ROOT / folder / "__init__.py").exists()
    ]
    assert not missing
