"""Reads the texts of a spreadsheet of earlier awards as the province's awards."""

from functools import cache

from suyton.adapters.spreadsheets.user_mapping import UNCLEAR_MARK, SpreadsheetMapping
from suyton.domain.features.history_import import phrase_parsing as history_phrases
from suyton.domain.record.award_text_parsing import (
    BODY_MARK,
    AwardingBody,
    AwardReader,
    depends_on_body,
    strip_lead_in,
)
from suyton.domain.record.imported_award_names import index_awards_by_name
from suyton.domain.text.abbreviations import canonicalize_award_name
from suyton.domain.text.parse_results import Guessed, NotUnderstood, Read, Reading
from suyton.domain.text.refusal_phrases import says_not_granted
from suyton.imports.earlier_awards import heading_parsing
from suyton.imports.earlier_awards.import_context import HistoryImportContext


class AwardTextReader:
    """Reads a text as one of the province's awards, taking the awarding body into account."""

    def __init__(self, ctx: HistoryImportContext, mapping: SpreadsheetMapping) -> None:
        self._mapping = mapping
        self.choices: dict[str, str] = {}
        for rule in ctx.awards:
            names = (rule.name_vi, rule.name_en) if ctx.language == "vi" else (rule.name_en, rule.name_vi)
            for name in names:
                self.choices[name] = rule.id
        self._award_ids_by_name = index_awards_by_name(ctx.awards)
        self._award_reader = AwardReader(ctx.province_names, set(self.choices.values()))
        self.classify_body = self._award_reader.classify_body
        self.join_award_and_bodies = cache(self._join_award_and_bodies)
        self.drop_words_without_effect = cache(self._drop_words_without_effect)

    def read(self, text: str) -> Reading:
        if text in self.choices or text in self.choices.values():
            return Read(self.choices.get(text, text))
        if UNCLEAR_MARK in text or says_not_granted(text):
            return NotUnderstood()
        if award_id := self._award_ids_by_name.get(canonicalize_award_name(text)):
            return Read(award_id)
        reading = self._award_reader.read(text)
        return Guessed(reading.value) if isinstance(reading, Read) and self._is_answered(text) else reading

    def _is_answered(self, award: str) -> bool:
        """Return whether the user has said what this text means, so that it is looked up as it is written."""
        return award in self._mapping.answers.get(heading_parsing.AWARD, {})

    def _join_award_and_bodies(
        self, award_text: str, deciding_body: str, decision_number: str, awarding_body: str
    ) -> str:
        """Return the award's name, with the row's awarding bodies appended if the name alone is ambiguous.

        “Bằng khen”, for example, is a different award depending on who gives it. The bodies come from ``deciding_body`` (or
        else ``awarding_body``) and from the suffix of the decision's ``decision_number``.
        """
        is_known = UNCLEAR_MARK not in award_text and canonicalize_award_name(award_text) in self._award_ids_by_name
        keeps_whole_text = (
            is_known or UNCLEAR_MARK in award_text or says_not_granted(award_text) or self._is_answered(award_text)
        )
        name = award_text if keeps_whole_text else strip_lead_in(award_text)
        if UNCLEAR_MARK in award_text or not depends_on_body(name):
            return name

        awarding_bodies = [deciding_body or awarding_body, history_phrases.read_decision_symbol(decision_number)]
        stated_body_kind, body_kind_from_number = map(self._award_reader.classify_body, awarding_bodies)
        if body_kind_from_number is AwardingBody.UNNAMED or stated_body_kind is body_kind_from_number:
            awarding_bodies.pop()  # The decision's number adds nothing to the stated body.

        name_with_bodies = BODY_MARK.join((name, *filter(None, awarding_bodies)))
        reading_of_name = self.read(name)
        return (
            name
            if isinstance(reading_of_name, Read) and reading_of_name == self._award_reader.read(name_with_bodies)
            else name_with_bodies
        )

    def _drop_words_without_effect(self, award_text: str, shorter_text: str) -> str:
        """Return ``shorter_text`` if it parses as the same award as ``award_text``, else ``award_text``.

        The preview shows the dropped words as skipped.
        """
        reading = self.read(award_text)
        return shorter_text if isinstance(reading, Read) and reading == self.read(shorter_text) else award_text
