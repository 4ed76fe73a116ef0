"""Names say what a thing is in the business, and a few meaningless names are banned."""

import ast
from collections import Counter
from collections.abc import Iterator
from pathlib import PurePosixPath

import pytest

from tests.architecture.source import EVERYTHING, MIGRATIONS, PRODUCT, Source, list_sources

pytestmark = pytest.mark.slow  # parsing the whole source takes seconds

EMPTY_NAMES = {"common", "core", "helper", "helpers", "manager", "managers", "misc", "shared", "util", "utils"}
EMPTY_ENDINGS = ("Helper", "Helpers", "Manager", "Util", "Utils")


def test_no_file_or_folder_is_named_after_nothing():
    named = {
        source.path
        for source in list_sources(*EVERYTHING)
        if EMPTY_NAMES & {part.removesuffix(".py") for part in PurePosixPath(source.path).parts}
    }
    assert not named


def test_no_class_is_a_manager_or_a_helper():
    named = [
        f"{source.place(node)} {node.name}"
        for source in list_sources(*PRODUCT)
        for node in source.walk()
        if isinstance(node, ast.ClassDef) and node.name.endswith(EMPTY_ENDINGS)
    ]
    assert not named


def list_parameters(source: Source) -> Iterator[ast.arg]:
    for node in source.walk():
        if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef):
            yield from (*node.args.posonlyargs, *node.args.args, *node.args.kwonlyargs)


@pytest.mark.parametrize("name", ["input", "data", "obj", "payload"])
def test_a_handlers_parameter_is_named_for_what_it_is(name):
    named = [
        source.place(argument)
        for source in list_sources(
            "workflows", "activities", "api", "suyton/imports", "suyton/services", "suyton/domain"
        )
        for argument in list_parameters(source)
        if argument.arg == name
    ]
    assert not named


def test_tests_are_sentences():
    """Three words at least: what is tested, and what is expected of it."""
    short = [
        f"{source.place(node)} {node.name}"
        for source in list_sources("tests")
        for node in source.walk()
        if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef)
        and node.name.startswith("test_")
        and len(node.name.split("_")) < 4
    ]
    assert not short


def test_no_test_is_skipped_or_expected_to_fail():
    """What cannot run here is deselected by name in the make target, never skipped in silence."""
    marks = {"skip", "skipif", "xfail", "importorskip"}
    places = [
        source.place(node)
        for source in list_sources("tests")
        for node in source.walk()
        if isinstance(node, ast.Attribute) and node.attr in marks
    ]
    assert not places


def test_no_folder_has_more_than_thirty_modules():
    counts = Counter(
        PurePosixPath(source.path).parent for source in list_sources(*EVERYTHING) if MIGRATIONS not in source.path
    )
    assert {folder: count for folder, count in counts.items() if count > 30} == {}
