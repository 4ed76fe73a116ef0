"""Translated messages by language and key, with placeholders for facts.

The domain passes plain values, and only this package formats them. A placeholder may name a format:
    `{roles:role}`: each code in a comma-separated list becomes its `role.…` label.
    `{until:time}`, `{since:day}`: an ISO time (in Vietnam time) or date.
    `{until:clock}`, `{now:full_day}`: the same with the day of the week.
    `{vnd:amount}`, `{multiple:number}`, `{threshold:share}`: money, a decimal, a share.
    `{changes:scores}`: an audit fact with scores in it.
    `{count:item|items}`: a count with the singular or plural.
    `{source:cited}`: a legal citation.
    `{name:inside}`: a name in the middle of a sentence.
    `{reason:retold}`: a text from a case, translated if the service itself wrote it.
"""

import re
import string
import tomllib
import warnings
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime
from decimal import Decimal
from functools import cache, cached_property
from pathlib import Path
from typing import Any

from suyton.domain.text.points_parsing import format_stored_scores
from suyton.wording.locale_formats import (
    Language,
    format_date_with_weekday,
    format_local_date,
    format_local_number,
    format_local_time,
    format_time_with_weekday,
)
from suyton.wording.system_reason_parsing import parse_system_written_reason

LANGUAGES: tuple[Language, ...] = ("vi", "en")
"""Vietnamese comes first because it is the default."""

Terms = Mapping[str, str]


@dataclass(frozen=True)
class Wording:
    """All sentences of all languages, by dotted key such as ``error.reason_missing``."""

    sentences: dict[Language, Terms]
    _formatters: dict[Language, "_MessageFormatter"] = field(default_factory=dict, compare=False, repr=False)

    @staticmethod
    @cache
    def load() -> "Wording":
        return Wording({language: dict(read_message_files(language)) for language in LANGUAGES})

    def copy_with_extra_terms(self, terms: Mapping[Language, Terms]) -> "Wording":
        return Wording(
            {language: {**sentences, **terms.get(language, {})} for language, sentences in self.sentences.items()}
        )

    def update_terms(self, terms: Mapping[Language, Terms]) -> None:
        """Add or replace terms in a copy from `copy_with_extra_terms`, while other threads may read it."""
        for language, new_terms in terms.items():
            if not new_terms.items() <= self.sentences[language].items():
                self.sentences[language] = {**self.sentences[language], **new_terms}
                self._formatters[language] = _MessageFormatter(self.sentences[language], language, self.sentences["vi"])

    def has_message(self, language: Language, key: str) -> bool:
        return key in self.sentences[language]

    def format_message(self, language: Language, key: str, /, **facts: object) -> str:
        """Return the message under `key`, filled in with `facts`.

        A missing fact is shown as its placeholder, so that formatting a refusal never fails. The
        fact `variant` selects the more specific message `variant.<key>.<variant>`, if there is one.

        A missing message is shown as its key, with a warning that the service logs and the tests raise.
        """
        sentence = self.sentences[language].get(key)
        if sentence is None:
            warnings.warn(f"Missing text: {key} ({language})", stacklevel=2)
            return key
        if "variant" in facts:
            sentence = self.sentences[language].get(f"variant.{key}.{facts['variant']}", sentence)
        if "{" not in sentence:
            return sentence
        return self._get_formatter(language).vformat(sentence, (), facts)

    def format_notice(self, language: Language, code: str, facts: Mapping[str, str]) -> str:
        """Return a notice's text. If its reason is empty, leave out the label or colon that announces it."""
        text = self.format_message(language, f"notice.{code}", **facts)
        if facts.get("reason") != "" or not text.endswith(": "):
            return text
        reason_label = self.format_message(language, "page.reason")
        return text.removesuffix(": ").removesuffix(f". {reason_label}") + "."

    def get_task_label(self, language: Language, act: str) -> str:
        vocabulary = "todo" if self.has_message(language, f"todo.{act}") else "act"
        return self.get_label(language, vocabulary, act)

    def translate_stored_reason(self, language: Language, text: str) -> str:
        """Translate a reason that the service itself wrote; return any other text unchanged."""
        return self._get_formatter(language).format_field(text, "retold")

    def translate_citation(self, language: Language, source: str) -> str:
        return self._get_formatter(language).format_field(source, "cited")

    def _get_formatter(self, language: Language) -> "_MessageFormatter":
        if language not in self._formatters:
            self._formatters[language] = _MessageFormatter(self.sentences[language], language, self.sentences["vi"])
        return self._formatters[language]

    def get_label(self, language: Language, vocabulary: str, code: str) -> str:
        """Return a code's label, or the code itself if it has none."""
        return self.sentences[language].get(f"{vocabulary}.{code}", code)


class _MessageFormatter(string.Formatter):
    """Fills placeholders from facts only; the format after the colon names a vocabulary."""

    def __init__(self, terms: Terms, language: Language, stored_terms: Terms) -> None:
        self._terms = terms
        self._stored_terms = stored_terms
        self._language = language

    def get_field(self, name: str, args: Sequence[Any], facts: Mapping[str, Any]) -> Any:
        return facts.get(name, _MissingFact("{" + name + "}")), name

    def format_field(self, value: Any, vocabulary: str) -> str:
        """Format a fact as its placeholder asks: in a special format, or as terms of the named vocabulary."""
        if vocabulary == "" or isinstance(value, _MissingFact):
            return str(value)
        if "|" in vocabulary:
            return self._format_count_with_noun(value, vocabulary)
        if vocabulary == "inside":
            return self._lowercase_inside_sentence(str(value))
        if vocabulary == "retold":
            return self._translate_stored_reason(str(value))
        if vocabulary == "scores":
            return format_stored_scores(str(value), lambda score: format_local_number(score, self._language))
        if vocabulary == "cited":
            return self._translate_citation(str(value))
        if vocabulary in _NUMBER_AND_DATE_FORMATS:
            return self._format_number_or_date(value, vocabulary)
        if vocabulary == "share":
            bound = "more_than" if str(value).startswith(">") else "at_least"
            return f"{self._terms[f'share.{bound}']} {str(value).removeprefix('>')}"

        if vocabulary == "pack_title":
            value = str(value).partition(".")[0]  # whatever its edition
        codes = (code.strip() for code in str(value).split(","))
        return ", ".join(self._terms.get(f"{vocabulary}.{code}", code) for code in codes)

    def _format_count_with_noun(self, value: Any, noun_forms: str) -> str:
        singular, plural = noun_forms.split("|")
        count = format_local_number(value, self._language) if isinstance(value, int) else value
        return f"{count} {singular if str(value) == '1' else plural}"

    def _lowercase_inside_sentence(self, text: str) -> str:
        if self._language != "vi":
            return text
        return _LOWERCASE_PREFIXES.sub(lambda match: match[0].lower(), text)

    def _translate_citation(self, text: str) -> str:
        return self._citation_phrase_pattern.sub(lambda match: self._terms[f"{_CITATION_KEY_PREFIX}{match[0]}"], text)

    @cached_property
    def _citation_phrase_pattern(self) -> re.Pattern[str]:
        phrases = [
            key.removeprefix(_CITATION_KEY_PREFIX) for key in self._terms if key.startswith(_CITATION_KEY_PREFIX)
        ]
        patterns_longest_first = sorted(map(re.escape, phrases), key=len, reverse=True)
        return re.compile(rf"\b(?:{'|'.join(patterns_longest_first)})\b")

    def _translate_stored_reason(self, text: str) -> str:
        code_and_facts = parse_system_written_reason(text)
        if not code_and_facts:
            return text
        code, facts = code_and_facts
        if "papers" in facts:
            facts = {**facts, "papers": self._replace_paper_names_with_kinds(facts["papers"])}
        return self.vformat(self._terms[f"retold.{code}"], (), facts)

    def _replace_paper_names_with_kinds(self, names: str) -> str:
        """Turn a stored list of Vietnamese names into kinds of paper; a name that a person typed stays."""
        kinds_by_name = {
            name: key.removeprefix("paper.") for key, name in self._stored_terms.items() if key.startswith("paper.")
        }
        padded_text = f", {names}, "
        for name in sorted(kinds_by_name, key=len, reverse=True):  # a name may contain a comma
            padded_text = padded_text.replace(f", {name}, ", f", {kinds_by_name[name]}, ")
        return padded_text[2:-2]

    def _format_number_or_date(self, value: Any, format_name: str) -> str:
        if format_name in {"number", "amount"}:
            if isinstance(value, str) and not _NUMBER_PATTERN.fullmatch(value):
                return value.replace("None", "–")
            return format_local_number(Decimal(str(value)).normalize(), self._language)

        try:
            if format_name == "full_day":
                return format_date_with_weekday(date.fromisoformat(str(value)), self._language)
            if format_name == "day":
                return format_local_date(date.fromisoformat(str(value)), self._language)
            at = value if isinstance(value, datetime) else datetime.fromisoformat(str(value))
        except ValueError:
            return str(value)

        format_time = format_time_with_weekday if format_name == "clock" else format_local_time
        return format_time(at, self._language)


_NUMBER_AND_DATE_FORMATS = frozenset({"time", "clock", "day", "full_day", "number", "amount"})
_NUMBER_PATTERN = re.compile(r"-?\d{1,18}(\.\d{1,9})?(E\+\d)?")


_LOWERCASE_PREFIXES = re.compile(r"^(?:(?:Ông|Bà|Hộ gia đình|Thôn|Tổ dân phố) |(?:Xã|Phường|Đặc khu) (?!\d))")
"""Name prefixes that are lower case inside a sentence (Decree 30/2020/NĐ-CP, Annex II).

`award_words.typ` applies the same rule on papers.
"""

_CITATION_KEY_PREFIX = "citation."


class _MissingFact(str):
    """Marks the placeholder of a fact that was not given."""


def read_message_files(language: Language) -> Iterator[tuple[str, str]]:
    for file in sorted((Path(__file__).parent / language).rglob("*.toml")):
        yield from _flatten_to_dotted_keys("", tomllib.loads(file.read_text(encoding="utf-8")))


def _flatten_to_dotted_keys(prefix: str, table: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    for key, value in table.items():
        if isinstance(value, dict):
            yield from _flatten_to_dotted_keys(f"{prefix}{key}.", value)
        else:
            yield prefix + key, str(value)
