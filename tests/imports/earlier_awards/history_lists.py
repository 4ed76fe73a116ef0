"""Builds lists of earlier awards, and checks them for a small province without the service around it."""

import csv
from datetime import date
from io import StringIO

from suyton.adapters.features.history_import.store import decode_batch
from suyton.adapters.spreadsheets.read_process import read_worksheets_to_compressed_json
from suyton.adapters.spreadsheets.user_mapping import SpreadsheetMapping
from suyton.domain.units.organisation import Province
from suyton.imports.earlier_awards.import_context import HistoryImportContext
from suyton.imports.earlier_awards.spreadsheet_check import HistoryCheck, check_history_spreadsheet
from suyton.imports.preview.model import RowFilter
from suyton.wording import Wording
from tests.adapters.spreadsheets.file_builders import build_workbook, save_workbook
from tests.wording.awards import ALL_AWARD_RULES

UNITS = {
    "y-te": "Sở Y tế",
    "tai-chinh": "Sở Tài chính",
    "bv": "Bệnh viện Đa khoa tỉnh",
    "noi-vu": "Sở Nội vụ",
    "tt": "Thanh tra tỉnh",
}
SETTING = HistoryImportContext(
    province=Province(
        id="bac-kan",
        name="Tỉnh Bắc Kạn",
        standing_body_id="noi-vu",
        standing_body_name="Sở Nội vụ",
        council_id="hoi-dong",
    ),
    province_names=["Tỉnh Bắc Kạn"],
    unit_names={id_: [name] for id_, name in UNITS.items()},
    parent_ids=dict.fromkeys(UNITS, "") | {"bv": "y-te"},
    awards=ALL_AWARD_RULES,
    today=date(2026, 12, 1),
    language="en",
    wording=Wording.load(),
)
"""The province into which the lists are imported: five units, of which the hospital `bv` is under `y-te`."""
SHORT_NAMES = {
    "advanced_worker": "LĐTT",
    "advanced_labour_collective": "TTLĐTT",
    "excellent_labour_collective": "TTLĐXS",
    "grassroots_emulation_fighter": "CSTĐCS",
    "provincial_emulation_fighter": "CSTĐT",
    "provincial_certificate_of_merit": "BK",
    "prime_minister_certificate_of_merit": "BKTTg",
    "letter_of_praise": "GK",
}
"""The usual Vietnamese abbreviations, by which `list_awards` names the awards."""


def split_table(text):
    """Split lines into cells at `|`. In a cell, `¶` is a line break."""
    lines = text.strip("\n").split("\n")
    return [[cell.strip().replace("¶", "\n") or None for cell in line.split("|")] for line in lines]


def build_book(text, *merged):
    """Build a workbook from a text for `split_table`, and merge these ranges of cells."""
    book = build_workbook(*split_table(text))
    for area in merged:
        book.active.merge_cells(area)
    return book


def build_csv(text):
    out = StringIO()
    csv.writer(out).writerows(split_table(text))
    return out.getvalue().encode()


def preview_import(database, content, answers=None, tables=(), wanted=None, setting=SETTING):
    """Preview the import of a list, given as a text for `build_book`, a workbook or a file."""
    content = build_book(content) if isinstance(content, str) else content
    worksheets = read_worksheets_to_compressed_json(
        content if isinstance(content, bytes) else save_workbook(content), True
    )
    check = HistoryCheck(
        ctx=setting,
        mapping=SpreadsheetMapping(tables, answers or {}),
        saved_mappings={},
        complete_years=range(0),
        row_filter=wanted or RowFilter(),
    )
    return check_history_spreadsheet(check, worksheets, database.history_imports, lambda _: None)


def list_changes(checked):
    """List what the import would store for each recipient. The preview must have no errors."""
    assert checked.preview.errors == []
    return [change for batch in checked.batches for change in decode_batch(batch)]


def list_awards(checked):
    """Describe each award that would be stored: the given name, the award, its year, and its decision if it has one."""
    return [
        " ".join(
            map(
                str,
                filter(
                    None,
                    (
                        change.subject.name.split()[-1],
                        SHORT_NAMES.get(honour.award_id, honour.award_id),
                        honour.year,
                        honour.decision_number,
                        honour.decided_on,
                    ),
                ),
            )
        )
        for change in list_changes(checked)
        for honour in change.honours
    ]


def list_records(checked):
    """Describe each record that would be stored as ``name|birth|workplace|unit``."""
    subjects = (change.subject for change in list_changes(checked))
    return ["|".join((subject.name, subject.birth, subject.workplace, subject.unit_id)) for subject in subjects]


def list_open_questions(checked):
    """List the field and text of each question that has neither a guess nor an answer."""
    return [
        (question.field, question.text)
        for question in checked.preview.questions
        if question.text and not (question.guess or question.answer)
    ]


def list_guesses(checked):
    """List the field and text of each question that has a guess, except those about names."""
    return [
        (question.field, question.text)
        for question in checked.preview.questions
        if question.guess and question.field != "name"
    ]
