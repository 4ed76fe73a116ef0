"""Decides, for a whole column of dates, whether the day or the month comes first.

A stored date can be in doubt too. Excel with American settings stores a typed 05/01/2022 as 1 May, and keeps
20/01/2022 as text.
"""

from collections.abc import Iterable, Mapping, Sequence
from itertools import chain

from suyton.adapters.spreadsheets.cells import Cell, DateStyle
from suyton.adapters.spreadsheets.spreadsheet_format import DAY_FIRST, DAY_ORDER, EACH_DATE, MONTH_FIRST, Question
from suyton.adapters.spreadsheets.user_mapping import Answers
from suyton.domain.text.date_parsing import (
    DayOrder,
    append_day_order,
    decide_day_order,
    is_day_order_ambiguous,
    split_day_and_month,
    swap_day_and_month,
)


def infer_displayed_day_order(cells: Iterable[Cell]) -> DayOrder | None:
    """Infer whether day or month comes first, from the dates typed as text or displayed with the month first."""
    return decide_day_order(
        swap_day_and_month(cell.text) if cell.date_style else cell.text.strip()
        for cell in cells
        if cell.date_style in {DateStyle.NO_DATE, DateStyle.MONTH_FIRST}
    )


class DateColumn:
    """Reads the dates of one column. `question` is set if the column could be read in two ways."""

    def __init__(self, heading: str, cells: Sequence[Cell], order_of_file: DayOrder | None, answers: Answers) -> None:
        """Infer whether day or month comes first, and prepare a question to the user if dates stay ambiguous."""
        order_of_column = infer_displayed_day_order(cells)
        self._order = (order_of_file or DayOrder.DAY_FIRST) if order_of_column is None else order_of_column
        self._is_swapped_by_style = self._list_doubtful_styles(cells)

        doubtful_cells = [cell for cell in cells if self.depends_on_order(cell)]
        # Excel may have swapped day and month in a cell that it stored as a date, but not in a text.
        stored_dates = [cell for cell in doubtful_cells if cell.date_style]
        needs_question = stored_dates or (doubtful_cells and self._order is DayOrder.MIXED)
        example_cells = stored_dates or doubtful_cells

        may_guess = order_of_column is None and self._order is not DayOrder.MIXED
        guess = self._guess_answer(doubtful_cells) if may_guess else ""
        self.question = self._build_question(heading, example_cells[0], answers, guess) if needs_question else None

    def _guess_answer(self, doubtful_cells: Sequence[Cell]) -> str:
        """Return the answer that keeps the stored dates, or "" if the column mixes styles so that no answer does."""
        answers = {MONTH_FIRST if self._is_swapped_by_style[cell.date_style] else DAY_FIRST for cell in doubtful_cells}
        return answers.pop() if len(answers) == 1 else ""

    def _list_doubtful_styles(self, cells: Sequence[Cell]) -> Mapping[DateStyle, bool]:
        """Map each date style with an ambiguous order to whether the author saw the stored day and month swapped."""
        styles = {DateStyle.NO_DATE: False}
        if self._order is not DayOrder.MONTH_FIRST:
            styles[DateStyle.MONTH_FIRST] = True
        typed_order = infer_displayed_day_order(cell for cell in cells if not cell.date_style)
        has_late_day = decide_day_order(cell.text for cell in cells if cell.date_style is DateStyle.LOCAL) is not None
        if not has_late_day:
            styles[DateStyle.LOCAL] = typed_order not in {None, DayOrder.MONTH_FIRST}
        return styles

    def _build_question(self, heading: str, example_cell: Cell, answers: Answers, guess: str) -> Question:
        shown_date = self._format_as_seen(example_cell, " ".join(example_cell.text.split()))
        text = f"{heading}: {shown_date}".removeprefix(": ")
        answered_texts = chain.from_iterable(answers.values())
        answers_single_dates = any(answered_text.endswith(DayOrder.MIXED) for answered_text in answered_texts)
        answer = answers.get(DAY_ORDER, {}).get(text) or (EACH_DATE if answers_single_dates else "")
        first_number, second_number = split_day_and_month(shown_date) or (0, 0)
        return Question.about_layout(DAY_ORDER, text, answer, guess, first=str(first_number), second=str(second_number))

    def depends_on_order(self, cell: Cell) -> bool:
        return cell.date_style in self._is_swapped_by_style and is_day_order_ambiguous(cell.text.strip())

    def _format_as_seen(self, cell: Cell, text: str) -> str:
        """Return a date's text as the author saw it, swapping day and month if the cell's style displays them so."""
        return swap_day_and_month(text) if self._is_swapped_by_style[cell.date_style] else text

    def read(self, cell: Cell, text: str) -> str:
        """Return a cell's text with the day first, or with a suffix that gives `read_day` the day order."""
        if not self.depends_on_order(cell):
            return text
        if not self.question:
            return append_day_order(text, self._order)
        shown_date = self._format_as_seen(cell, text)
        readings = {
            DAY_FIRST: shown_date,
            MONTH_FIRST: swap_day_and_month(shown_date),
            EACH_DATE: shown_date + DayOrder.MIXED,
        }
        return readings[self.question.value or DAY_FIRST]
