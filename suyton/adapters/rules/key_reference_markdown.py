"""Renders the reference of rule keys as Markdown, for ``suyton rules keys``."""

from collections.abc import Iterator
from itertools import groupby

from suyton.adapters.rules.rule_keys import RULE_FILE, SOURCE, KeySpec, TableSpec

_INTRODUCTION = """# Keys of a rule file

There are examples in docs/moving-in.md.

A key that ends in `.value` stands in a table with the keys of its [source](#source), for example
`quota = { value = 2, citation = "Điều 5", confirmed = false }`. You choose each `<name>`.
"""


def render_reference_page() -> Iterator[str]:
    yield _INTRODUCTION.rstrip()
    tables = [RULE_FILE]
    for table in tables:  # the list grows as nested tables are found
        rows = list(_list_rows(table))
        for _, key in rows:
            if isinstance(key.content, TableSpec) and key.content not in tables:
                tables.append(key.content)

        yield from ("", f"## {table.title}", "")
        if table.has_source:
            yield from (f"It also has the keys of its {_format_link(SOURCE)}.", "")
        yield from ("| key | meaning | value |", "|---|---|---|")
        for key, rows_of_key in groupby(rows, lambda row: row[1]):
            paths = ", ".join(f"`{path}`" for path, _ in rows_of_key)
            value_description = _format_link(key.content) if isinstance(key.content, TableSpec) else key.content
            yield f"| {paths} | {key.meaning} | {value_description} |"


def _list_rows(table: TableSpec, prefix: str = "") -> Iterator[tuple[str, KeySpec]]:
    """List a table's keys by path, with those of the inner tables that have no section of their own."""
    for name, key in table.keys.items():
        if isinstance(key.content, TableSpec) and not key.content.title:
            yield from _list_rows(key.content, f"{prefix}{name}.")
        else:
            yield prefix + name, key


def _format_link(table: TableSpec) -> str:
    return f"[{table.title.lower()}](#{table.title.lower().replace(' ', '-')})"
