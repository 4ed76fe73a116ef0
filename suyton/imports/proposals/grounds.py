"""Chooses the ground for the rows of a list of proposals that name none, as the form of a single proposal does."""

from collections.abc import Iterator, Mapping, Sequence

from suyton.adapters.spreadsheets.spreadsheet_format import Question
from suyton.domain.documents import DocumentReference
from suyton.domain.nomination.candidature import Candidature
from suyton.domain.record.award_suggestions import choose_ground_id
from suyton.domain.record.record import Claim, SubjectRecord
from suyton.domain.rules.rulebook import Rulebook
from suyton.imports.context import ImportContext
from suyton.imports.importer import RowResult

GROUND = "ground_id"


class SpreadsheetGrounds:
    """Guesses each row's ground and asks the user about it. One answer covers all rows with that award and guess."""

    def __init__(self, ctx: ImportContext, answers: Mapping[str, str], dossier: Sequence[DocumentReference]) -> None:
        self._ctx = ctx
        self._answers = answers
        self._sent_paper_kinds = {paper.kind for paper in dossier}
        self._questions: dict[str, Question] = {}
        self.ground_names_by_missing_paper: dict[str, str] = {}
        """The papers that a chosen ground needs and the spreadsheet lacks, each with the ground's name."""

    def choose_ground(
        self, result: RowResult, candidature: Candidature, record: SubjectRecord, rulebook: Rulebook
    ) -> str:
        """Return the id of the row's ground, and add a question about it to ``result``.

        Return "" if no ground fits, or if the chosen ground needs a paper that was not uploaded.
        """
        rule = rulebook.award(candidature.award_id)
        kind = candidature.kind
        subject_kind = candidature.subject_kind
        grounds_by_id = {
            ground.id: ground for ground in rule.grounds if kind in ground.kinds and subject_kind in ground.subjects
        }
        claim = Claim(rule.id, candidature.year, kind, on=self._ctx.today)
        guessed_ground = grounds_by_id.get(choose_ground_id(record, claim, rulebook))
        if guessed_ground is None:
            return ""

        labels_by_name = {}
        for ground in grounds_by_id.values():
            labels_by_name[ground.name_vi] = ground.name_vi if self._ctx.language == "vi" else ground.name_en
        question_key = f"{rule.id}, {subject_kind}, {guessed_ground.id}"
        answer = self._answers.get(question_key, "")
        if len(grounds_by_id) == 1:  # With only one ground, the user has nothing to confirm.
            answer = guessed_ground.name_vi
        elif answer not in labels_by_name:
            answer = ""

        label = self._ctx.say("list.ground_of", award=self._ctx.get_label("award", rule.id))
        new_question = Question(
            field=GROUND,
            text=question_key,
            guess=guessed_ground.name_vi,
            answer=answer,
            options=labels_by_name,
            label=label,
        )
        question = self._questions.setdefault(question_key, new_question)
        question.row_count += 1
        result.questions.append(question)

        chosen_ground = next(ground for ground in grounds_by_id.values() if ground.name_vi == question.value)
        missing_paper_kinds = [
            paper_kind for paper_kind in chosen_ground.evidence if paper_kind not in self._sent_paper_kinds
        ]
        self.ground_names_by_missing_paper |= dict.fromkeys(missing_paper_kinds, labels_by_name[chosen_ground.name_vi])
        return "" if missing_paper_kinds else chosen_ground.id

    def list_warnings(self) -> Iterator[str]:
        for paper_kind, ground_name in self.ground_names_by_missing_paper.items():
            yield self._ctx.say(
                "list.ground_lacks_paper", ground=ground_name, paper=self._ctx.get_label("paper", paper_kind)
            )
