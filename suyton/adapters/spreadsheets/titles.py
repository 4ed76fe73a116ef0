"""Lists the titles and group rows of a spreadsheet with the values taken from them, which the user may correct."""

from collections import Counter
from collections.abc import Collection, Iterable, Iterator
from dataclasses import replace

from suyton.adapters.spreadsheets.headings import Clues
from suyton.adapters.spreadsheets.mapping import IGNORED, Answers
from suyton.adapters.spreadsheets.remarks import to_question_text
from suyton.adapters.spreadsheets.row_kinds import is_frame_text
from suyton.adapters.spreadsheets.spreadsheet_format import TITLE_PREFIX, Column, Title
from suyton.adapters.spreadsheets.table_finding import Table
from suyton.domain.text.phrases import strip_bullet


class TitleReader:
    """Reads the values of titles. What the user has typed for a title replaces what its words say."""

    def __init__(self, columns: Iterable[Column], answers: Answers) -> None:
        self._readers = {column.id: column.clues.read_label for column in columns if column.clues.read_label}
        # A note that gets a value becomes a group row, and a group row's text has no number.
        self._answers = {
            name: {
                key: answer
                for text, answer in answers.get(TITLE_PREFIX + name, {}).items()
                for key in (strip_bullet(text), text)
            }
            for name in self._readers
        }

    def correct_clues(self, column: Column) -> Clues:
        """Return the column's clues, with the user's corrections in their reading of titles."""
        answers = self._answers.get(column.id)
        if not answers:
            return column.clues
        read = self._readers[column.id]
        return replace(column.clues, read_label=lambda text: answers.get(to_question_text(text)) or read(text))

    def list_titles(self, tables: Iterable[Table], asked: Collection[str]) -> Iterator[Title]:
        """Yield each distinct text that stands over a row.

        A sheet's name, a letterhead's motto and our template's instructions are left out, unless they give a value or
        are ``asked`` about.
        """
        counts: Counter[str] = Counter()
        frame: set[str] = set()
        for table in tables:
            rows = (row for row in table.rows if table.should_import_row(row) or row.reason == "blank")
            for labels, count in Counter(row.labels for row in rows).items():
                texts = dict.fromkeys((text for texts in labels for text in texts), count)
                counts.update(texts)
                frame.update(
                    one for one in texts if table.header.is_template or one == table.sheet or is_frame_text(one)
                )
        titles: dict[str, Title] = {}
        for text, count in counts.items():
            key = to_question_text(text)
            guesses = {name: value for name, read in self._readers.items() if (value := read(text))}
            answers = {name: own[key] for name, own in self._answers.items() if own.get(key)}
            values = {name: value for name, value in (guesses | answers).items() if value != IGNORED}
            if key and (guesses or answers or key in asked or text not in frame):
                titles[key] = Title(key, count + (titles[key].rows if key in titles else 0), values, answers)
        yield from titles.values()
