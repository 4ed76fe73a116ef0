"""Chooses the ground for the rows of a list of proposals that name none, as the form of a single proposal does."""

from collections.abc import Iterator, Mapping, Sequence

from api.features.list_import.context import ImportContext
from api.features.list_import.list_review import RowResult
from suyton.adapters.spreadsheets.spreadsheet_format import Question
from suyton.domain.documents import DocumentReference
from suyton.domain.nomination.candidature import Candidature
from suyton.domain.record.record import Claim, SubjectRecord
from suyton.domain.record.suggestions import choose_ground_id
from suyton.domain.rules.rulebook import Rulebook

GROUND = "ground_id"


class SpreadsheetGrounds:
    """Guesses each row's ground and asks the user about it. One answer covers all rows with that award and guess."""

    def __init__(self, ctx: ImportContext, answers: Mapping[str, str], dossier: Sequence[DocumentReference]) -> None:
        self._ctx = ctx
        self._answers = answers
        self._sent = {paper.kind for paper in dossier}
        self._questions: dict[str, Question] = {}
        self.lacking_papers: dict[str, str] = {}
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
        fitting = {one.id: one for one in rule.grounds if kind in one.kinds and subject_kind in one.subjects}
        claim = Claim(rule.id, candidature.year, kind, on=self._ctx.today)
        if (guess := fitting.get(choose_ground_id(record, claim, rulebook))) is None:
            return ""
        labels = {one.name_vi: one.name_vi if self._ctx.language == "vi" else one.name_en for one in fitting.values()}
        text = f"{rule.id}, {subject_kind}, {guess.id}"
        answer = given if (given := self._answers.get(text, "")) in labels else ""
        answer = answer if len(fitting) > 1 else guess.name_vi  # the only ground is no guess
        label = self._ctx.say("list.ground_of", award=self._ctx.get_label("award", rule.id))
        question = self._questions.setdefault(
            text, Question(GROUND, text, guess.name_vi, answer, options=labels, label=label)
        )
        question.rows += 1
        result.questions.append(question)
        ground = next(one for one in fitting.values() if one.name_vi == question.value)
        lacking = dict.fromkeys((paper for paper in ground.evidence if paper not in self._sent), labels[ground.name_vi])
        self.lacking_papers |= lacking
        return "" if lacking else ground.id

    def list_warnings(self) -> Iterator[str]:
        for paper, ground in self.lacking_papers.items():
            yield self._ctx.say("list.ground_lacks_paper", ground=ground, paper=self._ctx.get_label("paper", paper))
