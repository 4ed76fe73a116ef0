"""Reads the ministry's yearly tables from ``yearly_tables.toml``."""

from collections.abc import Mapping
from enum import StrEnum
from functools import cache
from itertools import chain
from pathlib import Path
from typing import TypeVar

from suyton.adapters.rules.provision import read_citation
from suyton.adapters.toml_reader import Section
from suyton.domain.rules.terms import CommendationKind, Occupation, SubjectKind
from suyton.domain.yearly_table import Length, Reach, TableLine, YearlyTable

TermT = TypeVar("TermT", bound=StrEnum)


@cache
def yearly_tables() -> Mapping[str, YearlyTable]:
    """Load the tables, keyed by number. Raises DataFileFault."""
    root = Section.read(Path(__file__).with_suffix(".toml"))
    citation = read_citation(root)
    root.text("note")
    rows, tables = root.sections("row"), root.section("table")
    numbers = [one.section("number") if one.has("number") else None for one in rows]
    root.finish()
    found = {}
    for code in tables.names():
        table = tables.section(code)
        columns = [_line(one, str(at)) for at, one in enumerate(table.sections("column"), 2)]
        awards = chain.from_iterable(one.award_id for one in columns)
        found[code] = YearlyTable(
            code,
            table.text("name_vi"),
            table.text("name_en"),
            citation,
            (TableLine("1", "Tổng số", "All", tuple(dict.fromkeys(awards))), *columns),
            tuple(_line(row, row.text("number", "")) for row in table.sections("row"))
            if table.has("row")
            else tuple(
                _line(row, number.text(code) if number else "")
                for row, number in zip(rows, numbers, strict=True)
                if number is None or number.has(code)
            ),
        )
        table.finish()
    return found


def _line(section: Section, number: str) -> TableLine:
    def terms(name: str, of: type[TermT]) -> tuple[TermT, ...]:
        allowed = ", ".join(of)
        given = section.texts(name) if section.has(name) else ()
        unknown = [one for one in given if one not in set(of)]
        if unknown:
            section.fault(name, f"names {unknown[0]!r}", allowed)
        return tuple(map(of, given))

    line = TableLine(
        number,
        section.text("name_vi"),
        section.text("name_en"),
        section.texts("award_id") if section.has("award_id") else (),
        terms("kind", CommendationKind),
        terms("subject_kind", SubjectKind),
        terms("occupation", Occupation),
        terms("reach", Reach),
        terms("length", Length),
    )
    section.finish()
    return line
