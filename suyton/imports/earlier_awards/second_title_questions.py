"""Asks before an import gives somebody a title for a year in which their record has another, as a correction would."""

from collections.abc import Mapping

from suyton.adapters.spreadsheets.spreadsheet_format import TAKE, Question
from suyton.adapters.spreadsheets.user_mapping import IGNORED
from suyton.domain.features.history_import.plan import SecondTitle
from suyton.imports.earlier_awards.import_context import HistoryImportContext

SECOND_TITLE = "second_title"
"""The field under which a mapping holds the answers."""


def ask_about_second_titles(
    ctx: HistoryImportContext, second_titles: Mapping[int, SecondTitle], answers: Mapping[str, str]
) -> dict[int, Question]:
    """Return the question for each of these rows. One answer covers all rows with the same two titles and year."""
    names_by_award_id = {award.id: award.name_vi for award in ctx.awards}
    questions_by_text: dict[str, Question] = {}
    questions_by_position = {}
    for position, (stored, listed) in second_titles.items():
        text = f"{listed.year}: {names_by_award_id[stored.award_id]} / {names_by_award_id[listed.award_id]}"
        options = {
            TAKE: ctx.say("list.has_both_titles"),
            IGNORED: ctx.say("list.keep_stored_title", title=names_by_award_id[stored.award_id]),
        }
        answer = answers.get(text, "")
        new_question = Question(
            field=SECOND_TITLE,
            text=text,
            guess="",
            answer=answer if answer in options else "",
            options=options,
            label=ctx.say("list.second_title"),
        )
        question = questions_by_text.setdefault(text, new_question)
        question.row_count += 1
        questions_by_position[position] = question
    return questions_by_position
