"""Pages and routes read decisions with the reader's sight, which hides what is internal."""

import ast

from tests.architecture.source import sources

UNFILTERED_FOR = {
    "api/pages/decisions/papers.py": "the public list, through standing_of",
    "api/routes/papers.py": "the public list, through standing_of",
}


def test_no_page_or_route_reads_a_decision_without_a_sight():
    calls = [
        (source, node)
        for source in sources("api/pages", "api/routes")
        for node in source.walk()
        if isinstance(node, ast.Call) and ast.unparse(node.func).endswith(("records.decision", "records.changes_of"))
    ]
    assert {source.path for source, node in calls if len(node.args) < 2} == set(UNFILTERED_FOR)
