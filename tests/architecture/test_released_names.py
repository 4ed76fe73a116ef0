"""The product uses the current names. A released name is an alias for other programs, under a comment that says so."""

import ast
import re
from collections.abc import Iterator

import pytest

from tests.architecture.source import PRODUCT, Source, list_sources

pytestmark = pytest.mark.slow  # parsing the whole source takes seconds

HEADING = re.compile(r"^\s*# The released names?\.$", re.M)
WITH_ALIASES = [source for source in list_sources(*PRODUCT) if HEADING.search(source.text)]
OWNER_VARIABLES = {"SqlCaseRepository": "cases"}
"""The usual variable for an instance, where that is not the class's name in lower case."""
HOMONYMS = {
    "Register": "suyton.ports.repositories",
    "Signature": "suyton.transparency.signed_notes",
    "Signer": "suyton.ports.documents",
    "workers": "suyton.adapters.temporal.connection",
}
"""Released names that another class or a field has today, with the module from which they must not be imported."""
LIBRARY_METHODS = {"having", "new"}


def get_defined_name(node: ast.AST) -> str | None:
    match node:
        case ast.Assign(targets=[ast.Name(id=name)]) | ast.AnnAssign(target=ast.Name(id=name)):
            return name
        case ast.FunctionDef(name=name) | ast.AsyncFunctionDef(name=name) | ast.ClassDef(name=name):
            return name
    return None


def list_aliases(source: Source) -> Iterator[tuple[ast.ClassDef | None, ast.stmt]]:
    """Yield the class, if any, and the statement of each definition between the heading and the end of its scope."""
    lines = source.text.splitlines()
    for scope in (source.tree, *(node for node in source.tree.body if isinstance(node, ast.ClassDef))):
        end = getattr(scope, "lineno", 0)
        is_below_heading = False
        for statement in scope.body:
            is_below_heading |= any(map(HEADING.match, lines[end : statement.lineno]))
            end = statement.end_lineno
            if is_below_heading:
                yield (None if scope is source.tree else scope), statement


def test_the_product_uses_no_released_name_of_a_class_or_function():
    released = {
        get_defined_name(alias) for source in WITH_ALIASES for owner, alias in list_aliases(source) if not owner
    }
    assert {"BodyAct", "RegisterActivities", "acts_of"} <= released
    used = []
    for source in list_sources(*PRODUCT):
        for node in source.walk():
            match node:
                case ast.ImportFrom(module=module, names=names):
                    used += [
                        f"{source.place(node)} {alias.name}" for alias in names if HOMONYMS.get(alias.name) == module
                    ]
                case ast.alias(name=name) | ast.Attribute(attr=name) if name in released and name not in HOMONYMS:
                    used.append(f"{source.place(node)} {name}")
                case ast.Name(id=name, ctx=ast.Load()) if name in released and source in WITH_ALIASES:
                    own_aliases = {get_defined_name(alias) for _, alias in list_aliases(source)}
                    if name not in HOMONYMS or name in own_aliases:
                        used.append(f"{source.place(node)} {name}")
    assert used == []


def test_the_product_uses_no_released_name_of_a_member():
    """A name that another class has too, such as `step`, counts only on a variable that is named after its owner."""
    aliases = {alias: owner.name for source in WITH_ALIASES for owner, alias in list_aliases(source) if owner}
    released = {get_defined_name(alias) for alias in aliases}
    assert {"call_off_box", "register", "with_content_sum"} <= released
    classes = (node for source in list_sources(*PRODUCT) for node in source.walk() if isinstance(node, ast.ClassDef))
    current = {
        get_defined_name(statement) for cls in classes for statement in cls.body if statement not in aliases
    } | LIBRARY_METHODS
    attributes = (
        node for source in list_sources(*PRODUCT) for node in source.walk() if isinstance(node, ast.Attribute)
    )
    current |= {
        attribute.attr
        for attribute in attributes
        if isinstance(attribute.ctx, ast.Store) and ast.unparse(attribute.value) == "self"
    }
    on_owner = {
        (OWNER_VARIABLES.get(owner, owner.lower()), get_defined_name(alias)) for alias, owner in aliases.items()
    }
    used = [
        f"{source.place(node)} {ast.unparse(node)}"
        for source in list_sources(*PRODUCT)
        for node in source.walk()
        if isinstance(node, ast.Attribute) and node.attr in released
        if node.attr not in current
        or (ast.unparse(node.value).rpartition(".")[2].strip("_").lower(), node.attr) in on_owner
    ]
    assert used == []
