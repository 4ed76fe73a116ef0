"""Reads a list of earlier awards and plans its import. For a long spreadsheet, this runs in a process of its own."""

import gzip
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from hashlib import sha256
from itertools import filterfalse, islice

from api.features.history_import.columns import HistoryFormat
from api.features.history_import.differences import list_differences
from api.features.history_import.discipline import find_discipline_errors
from api.features.history_import.labels import FACTS
from api.features.history_import.people import SAME_PERSON, ask_about_namesakes
from api.features.history_import.rival_titles import warn_of_rival_titles
from api.features.history_import.rows import HistoryRowReader
from api.features.history_import.setting import HistoryImportContext, UnitFinder
from api.features.list_import.import_steps import format_grouped_cell_errors
from api.features.list_import.list_preview import ListPreview, PlannedChange, RowFilter
from api.features.list_import.list_review import RowResult, SpreadsheetFindings, check_column_mapping
from api.features.list_import.preview_building import build_spreadsheet_preview
from suyton.adapters.features.history_import.store import SqlHistoryImports, decode_batch, encode_batches
from suyton.adapters.spreadsheets.cells import FileUnusable, WorksheetPage
from suyton.adapters.spreadsheets.entry_reading import parse_worksheets
from suyton.adapters.spreadsheets.mapping import SavedMapping, SpreadsheetMapping
from suyton.adapters.spreadsheets.read_process import parse_worksheets_from_output
from suyton.adapters.spreadsheets.sheet_reading import CellError
from suyton.adapters.spreadsheets.spreadsheet_format import ParsedSpreadsheet, SpreadsheetEntry
from suyton.domain.features.history_import.plan import HistoryPlan, HistoryRow, find_complete_years
from suyton.domain.text.written_dates import is_date_or_year

NAMES_SHOWN = 10
LETTERHEAD_ROWS = 4


class CheckStep(StrEnum):
    """The steps of checking a spreadsheet, in order."""

    OPENING = "opening"
    READING = "reading"
    COMPARING = "comparing"


@dataclass(frozen=True)
class HistoryCheck:
    """The input for checking a spreadsheet of earlier awards, apart from the records in the database."""

    setting: HistoryImportContext
    mapping: SpreadsheetMapping
    saved: Mapping[str, SavedMapping]
    """The corrections to earlier spreadsheets, by the unit whose spreadsheets they were."""
    complete_years: range
    row_filter: RowFilter
    stored_batches: Sequence[bytes] | None = None
    """The batches of an import with which to compare the spreadsheet."""
    is_imported: bool = False
    """Whether that import still counts."""


@dataclass(frozen=True)
class CheckedHistory:
    """A spreadsheet's preview, and what is needed to import it."""

    preview: ListPreview
    error_count: int
    batches: Sequence[bytes]
    owner_id: str
    """The unit that the letterhead names, or else the province."""
    corrections: SavedMapping


def check_history_spreadsheet(
    check: HistoryCheck, worksheets: bytes, imports: SqlHistoryImports, begin_step: Callable[[CheckStep], object]
) -> CheckedHistory:
    """Check the ``worksheets`` that the sandboxed process has read. An unusable file is an error of the preview."""
    setting = check.setting
    history = HistoryFormat(check.setting, check.mapping)
    filled = ParsedSpreadsheet(history.build(), check.mapping)
    begin_step(CheckStep.READING)
    try:
        pages = parse_worksheets_from_output(worksheets)
        owner_id = _find_letterhead_unit(pages, history.units) or setting.province.id
        saved = check.saved.get(owner_id, SavedMapping())
        filled = parse_worksheets(pages, filled.spreadsheet_format, check.mapping, saved)
        check_column_mapping(filled)
    except FileUnusable as error:
        return describe_unusable_spreadsheet(check, error, filled)
    filled = _drop_entries_without_facts(filled)
    ask_about_namesakes(setting, filled.rows, check.mapping.answers.get(SAME_PERSON, {}))
    reader = HistoryRowReader(setting, history.units)
    rows = {position: row for position, entry in enumerate(filled.rows) if (row := reader.read_row(entry))}
    begin_step(CheckStep.COMPARING)
    faults = [*islice(find_discipline_errors(filled.tables, check.complete_years), NAMES_SHOWN), *reader.faults]
    findings, batches = _plan_import(check, filled, rows, faults, imports)
    preview = build_spreadsheet_preview(setting, filled, findings, check.row_filter)
    if check.stored_batches is not None:
        differences = _compare_with_import(check, check.stored_batches, filled, rows)
        warnings = [setting.say("list.imported_differently")] if differences and check.is_imported else []
        preview = replace(preview, differences=differences, warnings=[*warnings, *preview.warnings])
    error_count = len(format_grouped_cell_errors(setting, findings.faults))
    return CheckedHistory(
        preview=preview,
        error_count=error_count,
        batches=batches,
        owner_id=owner_id,
        corrections=filled.collect_reusable_corrections(),
    )


def describe_unusable_spreadsheet(
    check: HistoryCheck, error: FileUnusable, filled: ParsedSpreadsheet | None = None
) -> CheckedHistory:
    filled = filled or ParsedSpreadsheet(HistoryFormat(check.setting, check.mapping).build(), check.mapping)
    findings = SpreadsheetFindings(faults=[CellError("", f"cell_fault.{error.code}", error.facts)])
    return CheckedHistory(
        preview=build_spreadsheet_preview(check.setting, filled, findings, check.row_filter),
        error_count=1,
        batches=(),
        owner_id="",
        corrections=SavedMapping(),
    )


def _compare_with_import(
    check: HistoryCheck, batches: Sequence[bytes], filled: ParsedSpreadsheet, rows: Mapping[int, HistoryRow]
) -> list[PlannedChange]:
    stored = (change for batch in batches for change in decode_batch(batch))
    waiting = {entry.values["name"] for position, entry in enumerate(filled.rows) if position not in rows}
    has_dates = any(map(is_date_or_year, {text for entry in filled.rows for text in entry.unread}))
    found = list_differences(check.setting, stored, rows.values(), waiting, has_unread_dates=has_dates)
    years = find_complete_years(decode_batch(batches[0]))
    if years and years != check.complete_years:
        found.insert(0, PlannedChange(check.setting.say("list.other_complete_years"), f"{years[0]}–{years[-1]}"))
    return found


def _drop_entries_without_facts(filled: ParsedSpreadsheet) -> ParsedSpreadsheet:
    """Move the entries that have neither a fact nor an error from ``rows`` to ``dropped``."""

    def has_fact(entry: SpreadsheetEntry) -> bool:
        return bool(entry.faults) or any(entry.values[name] for name in FACTS)

    dropped = (*filled.dropped, *filterfalse(has_fact, filled.rows))
    return replace(filled, rows=tuple(filter(has_fact, filled.rows)), dropped=dropped)


def _find_letterhead_unit(pages: Sequence[WorksheetPage], units: UnitFinder) -> str:
    rows = islice(pages[0].rows.values() if pages else (), LETTERHEAD_ROWS)
    lines = [line for row in rows if len(row) < 3 for cell in row.values() for line in cell.text.splitlines()]
    return next(filter(None, map(units.find_unit, reversed(lines))), "")


def _plan_import(
    check: HistoryCheck,
    filled: ParsedSpreadsheet,
    rows: Mapping[int, HistoryRow],
    faults: list[CellError],
    imports: SqlHistoryImports,
) -> tuple[SpreadsheetFindings, list[bytes]]:
    """Plan the import and return its findings and encoded batches; ``rows`` is keyed by index in ``filled.rows``."""
    setting = check.setting
    positions = list(rows)
    warnings = [setting.say("list.years_stay_open")] if filled.rows and not check.complete_years else []
    warnings += islice(warn_of_rival_titles(setting, filled), NAMES_SHOWN)
    if faults or not rows:
        return SpreadsheetFindings(
            faults=faults or [CellError("", "cell_fault.no_history_rows", {})], warnings=warnings
        ), []
    plan = imports.plan_import(
        list(rows.values()), setting.province.standing_body_id, check.complete_years, setting.awards
    )
    if plan.conflicts:
        conflicts = (filled.rows[positions[at]] for at in plan.conflicts)
        faults = [entry.build_cell_error("rating", "cell_fault.rating_conflict") for entry in conflicts]
        return SpreadsheetFindings(faults=faults, warnings=warnings), []
    results = {positions[at]: RowResult(setting.say("list.kept_apart")) for at in plan.kept_apart}
    results |= {positions[at]: RowResult(is_known=True) for at in plan.known}
    batches = encode_batches(plan.changes)
    digest = sha256()
    for batch in batches:
        digest.update(gzip.decompress(batch))
    summary = list(_summarize_plan(check, plan))
    return SpreadsheetFindings(
        summary=summary, hashes=[digest.hexdigest()[:16]], results=results, warnings=warnings
    ), batches


def _summarize_plan(check: HistoryCheck, plan: HistoryPlan) -> Iterator[tuple[str, str]]:
    ctx = check.setting
    changes = plan.changes
    years = check.complete_years
    awards = Counter(honour.award_id for change in changes for honour in change.honours)
    namesakes = [change.subject for change in changes if change.namesake_id]
    unplaced = Counter(one.subject.workplace for one in changes if one.subject.unit_id == ctx.province.id)
    lines = {
        "awards": (awards.total(), [f"{ctx.get_label('award', id_)} ({n})" for id_, n in awards.most_common()]),
        "ratings": (sum(len(change.ratings) for change in changes), []),
        "initiatives": (sum(len(change.initiatives) for change in changes), []),
        "records": (plan.new_record_count, []),
        "namesakes": (len(namesakes), [", ".join(filter(None, (one.name, one.workplace))) for one in namesakes]),
        "unplaced": (unplaced.total(), [name for name, _ in unplaced.most_common() if name]),
        "closed": (sum(bool(one.closed_years) for one in changes), [f"{years[0]}–{years[-1]}"] if years else []),
        "known": (plan.known_fact_count, []),
    }
    for kind, (count, names) in lines.items():
        if count:
            more = ["…"] if len(names) > NAMES_SHOWN else []
            yield ctx.say(f"history_change.{kind}", count=str(count)), "; ".join(names[:NAMES_SHOWN] + more)
