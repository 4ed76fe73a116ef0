"""Every review goes through ``require_review_confirmed``, which compares its hash on confirmation."""

import ast

import pytest

from api.pages.base.review_step import require_review_confirmed
from tests.architecture.source import list_sources

pytestmark = pytest.mark.slow  # parsing the whole source takes seconds

COMPARING = {
    "api/pages/base/review_step.py",
    "api/pages/decisions/hand_signed_entry.py",  # by the hash of the print
}


def list_calls(source, name):
    calls = (node for node in source.walk() if isinstance(node, ast.Call))
    return [call for call in calls if ast.unparse(call.func) == name]


def test_a_review_is_shown_only_where_its_hash_is_compared():
    showing = {
        source.path
        for source in list_sources("api")
        if any(call.args or call.keywords for call in list_calls(source, "ConfirmationNeeded"))
    }
    assert showing == COMPARING


def test_no_page_skips_the_comparison_on_confirmation():
    skipping = [
        source.place(node)
        for source in list_sources("api")
        for node in source.walk()
        if isinstance(node, ast.If)
        and "review" in ast.unparse(node.test)
        and f"{require_review_confirmed.__name__}(" in ast.unparse(node)
    ]
    assert skipping == []
