"""Lists the titles and group rows of a spreadsheet with the values taken from them, which the user may correct."""

from collections import Counter
from collections.abc import Collection, Iterable, Iterator
from dataclasses import replace
from itertools import chain

from suyton.adapters.spreadsheets.headings import ColumnPatterns
from suyton.adapters.spreadsheets.remarks import to_question_text
from suyton.adapters.spreadsheets.row_kinds import is_frame_text
from suyton.adapters.spreadsheets.spreadsheet_format import TITLE_PREFIX, Column, Title
from suyton.adapters.spreadsheets.tables import Table
from suyton.adapters.spreadsheets.user_mapping import IGNORED, Answers
from suyton.domain.text.phrase_matching import strip_bullet


class TitleReader:
    """Reads the values of titles. What the user has typed for a title replaces what its words say."""

    def __init__(self, columns: Iterable[Column], answers: Answers) -> None:
        self._readers = {
            column.id: column.column_patterns.read_label for column in columns if column.column_patterns.read_label
        }
        self._answers: dict[str, dict[str, str]] = {field_id: {} for field_id in self._readers}
        for field_id, answers_by_text in self._answers.items():
            for text, answer in answers.get(TITLE_PREFIX + field_id, {}).items():
                # A note that gets a value becomes a group row, and a group row's text has no number.
                answers_by_text[strip_bullet(text)] = answer
                answers_by_text[text] = answer

    def correct_column_patterns(self, column: Column) -> ColumnPatterns:
        """Return the column's patterns, with the user's corrections in their reading of titles."""
        answers = self._answers.get(column.id)
        if not answers:
            return column.column_patterns
        read_label = self._readers[column.id]
        return replace(
            column.column_patterns, read_label=lambda text: answers.get(to_question_text(text)) or read_label(text)
        )

    def list_titles(self, tables: Iterable[Table], questioned_texts: Collection[str]) -> Iterator[Title]:
        """Yield each distinct title or group label, with its number of rows and the field values that it gives them.

        A sheet's name, a letterhead's motto and our template's instructions are left out, unless they give a value or
        are ``questioned_texts`` about.
        """
        row_counts, frame_texts = _count_rows_under_titles(tables)
        titles: dict[str, Title] = {}
        for text, row_count in row_counts.items():
            question_text = to_question_text(text)
            guesses = {field_id: value for field_id, read_label in self._readers.items() if (value := read_label(text))}
            answers = {
                field_id: answers_by_text[question_text]
                for field_id, answers_by_text in self._answers.items()
                if answers_by_text.get(question_text)
            }
            values = {field_id: value for field_id, value in (guesses | answers).items() if value != IGNORED}

            if question_text and (guesses or answers or question_text in questioned_texts or text not in frame_texts):
                earlier_row_count = titles[question_text].rows if question_text in titles else 0
                titles[question_text] = Title(question_text, earlier_row_count + row_count, values, answers)
        yield from titles.values()


def _count_rows_under_titles(tables: Iterable[Table]) -> tuple[Counter[str], set[str]]:
    """Count the rows under each text. Also return the texts that only frame a list, such as the sheet's name."""
    row_counts: Counter[str] = Counter()
    frame_texts = set()
    for table in tables:
        rows = (row for row in table.rows if table.should_import_row(row) or row.skip_reason == "blank")
        for labels, row_count in Counter(row.labels for row in rows).items():
            for text in dict.fromkeys(chain.from_iterable(labels)):
                row_counts[text] += row_count
                if table.header.is_template or text == table.sheet or is_frame_text(text):
                    frame_texts.add(text)
    return row_counts, frame_texts
