"""Builds the preview of a spreadsheet from its entries and from the findings about them."""

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Sequence
from itertools import islice

from suyton.adapters.spreadsheets.cells import WORD_TABLE_TITLE
from suyton.adapters.spreadsheets.headings import is_row_number_heading
from suyton.adapters.spreadsheets.spreadsheet_format import (
    TITLE_PREFIX,
    Column,
    ParsedSpreadsheet,
)
from suyton.adapters.spreadsheets.tables import Table
from suyton.adapters.spreadsheets.user_mapping import IGNORED
from suyton.adapters.spreadsheets.workbook_builder import format_column_letters
from suyton.domain.name_matching import canonicalize_name
from suyton.domain.rules.award_rules import SubjectKind
from suyton.domain.text.parse_results import get_value
from suyton.domain.text.phrase_matching import trim
from suyton.imports.importer import SpreadsheetFindings
from suyton.imports.plan import format_grouped_cell_errors
from suyton.imports.preview.model import (
    ColumnPreview,
    FieldOption,
    ListPreview,
    PlannedChange,
    RowFilter,
    RowState,
    TablePreview,
    TitleField,
    TitlePreview,
)
from suyton.imports.preview.questions import (
    PreviewQuestions,
    shorten_text,
)
from suyton.imports.preview.rows import ROWS_PER_PAGE, Origin, PreviewRows
from suyton.services.skipped_spreadsheet_rows import Translator

SAMPLES_SHOWN = 3
UNUSED_TEXTS_SHOWN = 10
MAX_TITLES_SHOWN = 300
"""Further titles are shown with their rows."""


def build_spreadsheet_preview(
    ctx: Translator, spreadsheet: ParsedSpreadsheet, findings: SpreadsheetFindings, row_filter: RowFilter | None = None
) -> ListPreview:
    preview_rows = PreviewRows(ctx, spreadsheet, findings)
    is_long = spreadsheet.spreadsheet_format.is_long
    if is_long:
        shown_origins, page_count = preview_rows.select_page(row_filter or RowFilter())
    else:
        shown_origins = set(preview_rows.states_by_origin)
        page_count = 1

    questions = PreviewQuestions(
        ctx, spreadsheet, findings, preview_rows.list_questions(sorted(shown_origins, key=preview_rows.rank))
    )
    tables = [_build_table_preview(table, preview_rows, shown_origins, questions) for table in spreadsheet.tables]
    title_columns = _list_title_columns(spreadsheet)

    warnings = [*_warn_of_unused_words(ctx, spreadsheet), *_warn_of_unread_text(ctx, tables), *findings.warnings]
    if questions.omitted_guess_count:
        warnings.append(ctx.say("list.guesses_without_room", count=questions.omitted_guess_count))
    errors = format_grouped_cell_errors(ctx, findings.errors)
    errors_outside_rows = [
        cell_error for cell_error in findings.errors if cell_error.place not in preview_rows.error_cell_refs
    ]

    return ListPreview(
        tables=tables,
        fields=_list_field_options(ctx, spreadsheet.spreadsheet_format.columns),
        questions=questions.previews,
        has_capitals=_has_name_in_capitals(spreadsheet) or not spreadsheet.mapping.fix_capitals,
        errors=errors[:ROWS_PER_PAGE] if is_long else errors,
        warnings=warnings,
        missing_papers=list(findings.missing_papers),
        changes=[PlannedChange(*change) for change in findings.summary],
        confirms=list(findings.change_hashes),
        is_ready=findings.is_ready and bool(spreadsheet.tables),
        recipients=findings.recipient_counts or _count_recipients(spreadsheet),
        row_counts={state: preview_rows.counts_by_state[state] for state in RowState},
        pages=page_count,
        list_errors=format_grouped_cell_errors(ctx, errors_outside_rows),
        titles=list(_describe_titles(spreadsheet, title_columns, preview_rows.list_titles(shown_origins))),
        title_fields=[
            TitleField(TITLE_PREFIX + column.id, column.heading, list(column.labels.values()))
            for column in title_columns
        ],
    )


def _list_field_options(ctx: Translator, columns: Iterable[Column]) -> list[FieldOption]:
    options = [FieldOption(column.id, column.heading, column.shown_under) for column in columns]
    return [FieldOption(IGNORED, ctx.say("list.not_read")), *options]


def _has_name_in_capitals(spreadsheet: ParsedSpreadsheet) -> bool:
    """Return whether the last word of any name is written in capitals."""
    for entry in spreadsheet.rows:
        words = entry.original_name.split()
        if words and words[-1].isupper():
            return True
    return False


def _list_title_columns(spreadsheet: ParsedSpreadsheet) -> list[Column]:
    """List the main fields that a title can give, and the minor ones that any title does give."""
    if not spreadsheet.titles:
        return []

    field_ids_in_titles: set[str] = set()
    for title in spreadsheet.titles:
        field_ids_in_titles.update(title.values, title.answers)
    columns = (*spreadsheet.spreadsheet_format.columns, *spreadsheet.spreadsheet_format.title_columns)
    return [
        column
        for column in columns
        if column.column_patterns.read_label and (column.id in field_ids_in_titles or not column.shown_under)
    ]


def _describe_titles(
    spreadsheet: ParsedSpreadsheet, columns: Sequence[Column], titles_of_shown_rows: Collection[str]
) -> Iterator[TitlePreview]:
    columns_by_id = {column.id: column for column in columns}
    for position, title in enumerate(spreadsheet.titles):
        if position < MAX_TITLES_SHOWN or title.answers or title.text in titles_of_shown_rows:
            values = {}
            for field_id, text in title.values.items():
                column = columns_by_id[field_id]
                values[TITLE_PREFIX + field_id] = column.labels.get(get_value(column.read(text)), trim(text))
            answers = {TITLE_PREFIX + field_id: text for field_id, text in title.answers.items()}
            yield TitlePreview(title.text, title.rows, values, answers)


def _count_recipients(spreadsheet: ParsedSpreadsheet) -> dict[str, int]:
    name_field = spreadsheet.spreadsheet_format.name_column.id
    detail_fields = spreadsheet.spreadsheet_format.recipient_details
    if name_field == "subject_name":  # nominees with different posts are different people
        detail_fields += ("post",)

    recipients = {
        (
            entry.values.get("subject_kind", spreadsheet.spreadsheet_format.recipient_kind),
            canonicalize_name(entry.values[name_field]),
            *map(entry.values.get, detail_fields),
        )
        for entry in spreadsheet.rows
    }

    nouns_by_kind = {SubjectKind.INDIVIDUAL: "people", "": "undecided", "unit": "units"}
    counts = Counter(nouns_by_kind.get(kind or "", "collectives") for kind, *_ in recipients)
    return {noun: counts[noun] for noun in ("people", "collectives", "units", "undecided") if counts[noun]}


def _build_table_preview(
    table: Table, rows: PreviewRows, shown_origins: Collection[Origin], questions: PreviewQuestions
) -> TablePreview:
    last_row = table.mapping.last_row
    sheet_rows = table.rows if table.should_be_imported else []
    origins = ((table.mapping.table, row.number) for row in sheet_rows)
    row_previews = [rows.describe(origin, questions) for origin in origins if origin in shown_origins]
    unshown_taken_count = sum(map(table.should_import_row, sheet_rows)) - sum(row.is_taken for row in row_previews)
    return TablePreview(
        table=table.mapping.table,
        sheet="" if WORD_TABLE_TITLE.fullmatch(table.sheet) else table.sheet,
        first_text=shorten_text(table.rows[0].text),
        is_read=table.should_be_imported,
        reason=table.skip_reason,
        header_row=table.header.first_row,
        guessed_header_row=table.guessed_header_row,
        last_row=table.guessed_last_row if last_row is None else last_row,
        guessed_last_row=table.guessed_last_row,
        columns=list(_describe_columns(table)) if table.should_be_imported else [],
        rows=row_previews,
        lacks_formatting=table.lacks_formatting,
        more_taken=unshown_taken_count,
        more_skipped=len(sheet_rows) - len(row_previews) - unshown_taken_count,
    )


def _describe_columns(table: Table) -> Iterator[ColumnPreview]:
    """Describe the columns that are read, or filled in any row that may be data."""
    samples_by_column: dict[int, list[str]] = {column: [] for column in table.fields_by_column}
    for row in table.rows:
        if table.should_import_row(row) or row.skip_reason == "blank" or not table.fields_by_column:
            for column, cell in row.cells.items():
                texts = samples_by_column.setdefault(column, [])
                if len(texts) < SAMPLES_SHOWN and (text := shorten_text(cell.text, 40)) not in texts:
                    texts.append(text)

    for column in sorted(samples_by_column):
        yield ColumnPreview(
            letter=format_column_letters(column),
            heading=shorten_text(" / ".join(table.header.headings_by_column.get(column, ()))),
            samples=samples_by_column[column],
            field=table.fields_by_column.get(column, IGNORED),
            guess=table.guessed_fields_by_column.get(column, IGNORED),
            is_remembered=column in table.remembered_columns,
            is_doubtful=column in table.header.doubtful_columns,
            is_hidden=column in table.hidden_columns,
        )


def _warn_of_unused_words(ctx: Translator, spreadsheet: ParsedSpreadsheet) -> Iterator[str]:
    first_row_by_text: dict[str, int] = {}
    for entry in spreadsheet.rows:
        _, row_number = entry.origin
        for text in entry.unused_texts:
            first_row_by_text.setdefault(text, row_number)

    descriptions = [
        ctx.say("list.text_in_row", text=shorten_text(text, 60), row=str(row_number))
        for text, row_number in islice(first_row_by_text.items(), UNUSED_TEXTS_SHOWN)
    ]
    if len(first_row_by_text) > len(descriptions):
        descriptions.append("…")
    if descriptions:
        yield ctx.say("list.unused_words", texts="; ".join(descriptions))


def _warn_of_unread_text(ctx: Translator, tables: Sequence[TablePreview]) -> Iterator[str]:
    """Yield warnings about skipped tables, skipped non-empty columns, and columns mapped as in an earlier import."""
    for table in tables:
        table_name = table.sheet or str(table.table)
        if not table.is_read:
            yield ctx.say("list.unread_table", table=table_name, given=shorten_text(table.first_text, 60))

        unread_columns = [
            column
            for column in table.columns
            if column.field == IGNORED and column.samples and not _is_row_number_column(column)
        ]
        columns_by_warning_key = {
            "unread_columns": [column for column in unread_columns if not column.is_hidden],
            "hidden_columns": [column for column in unread_columns if column.is_hidden],
            "remembered_columns": [
                column for column in table.columns if column.is_remembered and column.field == column.guess
            ],
        }
        for key, columns in columns_by_warning_key.items():
            if columns:
                texts = (
                    f"{column.letter} “{column.heading}” ({' · '.join(column.samples)})".replace(" “”", "")
                    for column in columns
                )
                warning = ctx.say(f"list.{key}", columns="; ".join(texts))
                yield f"{table_name}: {warning}" if len(tables) > 1 else warning


def _is_row_number_column(column: ColumnPreview) -> bool:
    is_counting = column.samples == [str(number) for number in range(1, len(column.samples) + 1)]
    return is_row_number_heading(column.heading.partition(" / ")[0]) or (is_counting and not column.heading)
