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
def load_yearly_report_layouts() -> Mapping[str, YearlyTable]:
    root = Section.from_toml_file(Path(__file__).with_suffix(".toml"))
    citation = read_citation(root)
    root.get_text("note")
    rows = root.get_tables("row")
    tables = root.get_table("table")
    numbers = [one.get_table("number") if one.has_key("number") else None for one in rows]
    root.check_all_keys_read()
    found = {}
    for code in tables.list_keys():
        table = tables.get_table(code)
        columns = [_parse_report_row_or_column(one, str(at)) for at, one in enumerate(table.get_tables("column"), 2)]
        awards = chain.from_iterable(one.award_id for one in columns)
        found[code] = YearlyTable(
            code=code,
            name_vi=table.get_text("name_vi"),
            name_en=table.get_text("name_en"),
            citation=citation,
            columns=(TableLine("1", "Tổng số", "All", tuple(dict.fromkeys(awards))), *columns),
            rows=tuple(_parse_report_row_or_column(row, row.get_text("number", "")) for row in table.get_tables("row"))
            if table.has_key("row")
            else tuple(
                _parse_report_row_or_column(row, number.get_text(code) if number else "")
                for row, number in zip(rows, numbers, strict=True)
                if number is None or number.has_key(code)
            ),
        )
        table.check_all_keys_read()
    return found


def _parse_report_row_or_column(section: Section, number: str) -> TableLine:
    def parse_enum_list(name: str, enum_type: type[TermT]) -> tuple[TermT, ...]:
        allowed = ", ".join(enum_type)
        given = section.get_optional_texts(name)
        unknown = [one for one in given if one not in set(enum_type)]
        if unknown:
            section.raise_invalid_key(name, f"names {unknown[0]!r}", allowed)
        return tuple(map(enum_type, given))

    is_without_occupation = section.has_key("without_occupation") and section.get_bool("without_occupation")
    line = TableLine(
        number=number,
        name_vi=section.get_text("name_vi"),
        name_en=section.get_text("name_en"),
        award_id=section.get_optional_texts("award_id"),
        kind=parse_enum_list("kind", CommendationKind),
        subject_kind=parse_enum_list("subject_kind", SubjectKind),
        occupation=(None,) if is_without_occupation else parse_enum_list("occupation", Occupation),
        reach=parse_enum_list("reach", Reach),
        length=parse_enum_list("length", Length),
    )
    section.check_all_keys_read()
    return line
