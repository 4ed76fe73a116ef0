"""The domain and the workflows use no clock, randomness or disk; votes are counted in integers."""

import ast

import pytest

from tests.architecture.source import PRODUCT, Source, list_sources

pytestmark = pytest.mark.slow  # parsing the whole source takes seconds

IMPURE_MODULES = {
    "asyncio.subprocess",
    "os",
    "pathlib",
    "random",
    "requests",
    "secrets",
    "shutil",
    "socket",
    "sqlite3",
    "subprocess",
    "tempfile",
    "threading",
    "time",
    "urllib",
    "uuid",
}
IMPURE_CALLS = {
    "datetime.now",
    "datetime.utcnow",
    "datetime.today",
    "date.today",
    "uuid.uuid1",
    "uuid.uuid4",
    "asyncio.wait",
    "asyncio.as_completed",
    "open",
    "print",
    "input",
}


def list_imported_modules(source: Source) -> set[str]:
    modules: set[str] = set()
    for node in source.walk():
        if isinstance(node, ast.Import):
            modules |= {alias.name for alias in node.names}
        elif isinstance(node, ast.ImportFrom) and node.module:
            modules.add(node.module)
    return modules


def get_called_name(node: ast.AST) -> str:
    """The dotted name of what a call calls, as written; empty for anything else."""
    return ast.unparse(node.func) if isinstance(node, ast.Call) else ""


@pytest.mark.parametrize("place", ["workflows", "suyton/domain", "suyton/papers"])
def test_decisions_use_no_clock_no_dice_and_no_disk(place):
    """A workflow is replayed and must decide the same again; the domain is given its time."""
    impure_names_by_path = {
        source.path: impure
        for source in list_sources(place)
        if (
            impure := {name for name in list_imported_modules(source) if name in IMPURE_MODULES}
            | {get_called_name(node) for node in source.walk() if get_called_name(node) in IMPURE_CALLS}
        )
    }
    assert not impure_names_by_path


def iterates_over_a_set(node: ast.AST) -> bool:
    """A loop over a set display or call: its order differs between two runs of the program."""
    if not isinstance(node, ast.For | ast.comprehension):
        return False
    return isinstance(node.iter, ast.Set | ast.SetComp) or get_called_name(node.iter) in {"set", "frozenset"}


def test_no_workflow_loops_over_a_set():
    paths = [source.path for source in list_sources("workflows") for node in source.walk() if iterates_over_a_set(node)]
    assert not paths


CHANGING = {"add", "append", "clear", "discard", "extend", "insert", "pop", "popitem", "remove"}
CHANGING |= {"setdefault", "sort", "update"}


def list_mutated_names(node: ast.AST) -> set[str]:
    """List the names that the code mutates in place or rebinds in its module."""
    if isinstance(node, ast.Global):
        return set(node.names)
    if isinstance(node, ast.Subscript | ast.Attribute) and not isinstance(node.ctx, ast.Load):
        return {ast.unparse(node.value)}
    if isinstance(node, ast.Call) and isinstance(node.func, ast.Attribute):
        return {ast.unparse(node.func.value)} if node.func.attr in CHANGING else set()
    return set()


def list_module_variables(source: Source) -> set[str]:
    """List the module's own variables, other than functions, classes and imports."""
    targets = (
        target
        for node in source.tree.body
        if isinstance(node, ast.Assign | ast.AnnAssign)
        for target in (node.targets if isinstance(node, ast.Assign) else [node.target])
    )
    return {ast.unparse(target) for target in targets}


@pytest.mark.parametrize("place", ["workflows", "suyton/domain"])
def test_no_case_leaves_anything_behind_for_the_next(place):
    """All workflows of a worker share its modules: what one changed there, another would read."""
    mutations = [
        f"{source.place(inner)}: {name}"
        for source in list_sources(place)
        for function in source.walk()
        if isinstance(function, ast.FunctionDef | ast.AsyncFunctionDef)
        # It runs while a module is imported, when there are no cases yet.
        and function.name != "__init_subclass__"
        for inner in ast.walk(function)
        if isinstance(inner, ast.stmt | ast.expr)
        for name in list_mutated_names(inner) & list_module_variables(source)
    ]
    assert not mutations


def test_the_domain_holds_no_floating_number():
    places = [
        source.place(node)
        for source in list_sources("suyton/domain")
        for node in source.walk()
        if isinstance(node, ast.Constant) and isinstance(node.value, float)
    ]
    assert not places


RULES_OF_THE_PACKS = {"Ratio", "BallotRule", "AwardRule", "Limit", "Rulebook", "Citation"}


def test_no_rule_is_written_in_code():
    """Thresholds, quotas and limits come from rule packs; only their loader builds them."""
    places = [
        source.place(node)
        for source in list_sources(*PRODUCT)
        if not source.path.startswith("suyton/adapters/rules/")
        for node in source.walk()
        if isinstance(node, ast.Call)
        and get_called_name(node) in RULES_OF_THE_PACKS
        and any(
            isinstance(argument, ast.Constant) and isinstance(argument.value, int)
            for argument in (*node.args, *(keyword.value for keyword in node.keywords))
        )
    ]
    assert not places


def test_only_the_rules_know_the_package_of_holidays():
    """A case counts by the days that its rulebook carries, never by a package that may change."""
    users = {source.path for source in list_sources(*PRODUCT) if "holidays" in list_imported_modules(source)}
    assert users == {"suyton/adapters/rules/working_calendar.py"}
