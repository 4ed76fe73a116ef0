"""Translated messages by language and key, with placeholders for facts.

The domain passes plain values, and only this package formats them. A placeholder may name a format:
    `{roles:role}`: each code in a comma-separated list becomes its `role.…` label.
    `{until:time}`, `{since:day}`: an ISO time (in Vietnam time) or date.
    `{until:clock}`, `{now:full_day}`: the same with the day of the week.
    `{vnd:amount}`, `{multiple:number}`, `{threshold:share}`: money, a decimal, a share.
    `{count:item|items}`: a count with the singular or plural.
    `{source:cited}`: a legal citation.
    `{name:inside}`: a name in the middle of a sentence.
    `{reason:retold}`: a text from a case, translated if the service itself wrote it.
"""

import re
import string
import tomllib
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime
from decimal import Decimal
from functools import cache, cached_property
from importlib.resources import files
from typing import Any

from suyton.wording.figures import Language, shown_clock, shown_day, shown_full_day, shown_number, shown_time
from suyton.wording.retelling import match_service_text

LANGUAGES: tuple[Language, ...] = ("vi", "en")
"""Vietnamese comes first because it is the default."""

Terms = Mapping[str, str]


@dataclass(frozen=True)
class Wording:
    """All sentences of all languages, by dotted key such as ``error.reason_missing``."""

    sentences: Mapping[Language, Terms]
    _speakers: dict[Language, "_Speaker"] = field(default_factory=dict, compare=False, repr=False)

    @staticmethod
    @cache
    def load() -> "Wording":
        """Load and cache the messages that ship with the package."""
        return Wording({language: dict(read_sentences(language)) for language in LANGUAGES})

    def with_terms(self, terms: Mapping[Language, Terms]) -> "Wording":
        """Return the wording with further terms, such as award names from the rule packs."""
        return Wording(
            {language: {**sentences, **terms.get(language, {})} for language, sentences in self.sentences.items()}
        )

    def has(self, language: Language, key: str) -> bool:
        """Return whether there is a message under this key."""
        return key in self.sentences[language]

    def say(self, language: Language, key: str, /, **facts: object) -> str:
        """Return the message under `key`, filled in with `facts`.

        A missing fact is shown as its placeholder, so that formatting a refusal never fails. The
        fact `variant` selects the more specific message `variant.<key>.<variant>`, if there is one.

        Raises:
            KeyError: there is no such message, a defect that the tests guard against.
        """
        sentence = self.sentences[language][key]
        if "variant" in facts:
            sentence = self.sentences[language].get(f"variant.{key}.{facts['variant']}", sentence)
        if "{" not in sentence:
            return sentence
        return self._speaker(language).vformat(sentence, (), facts)

    def retold(self, language: Language, written: str) -> str:
        """Translate a text from a case if the service wrote it; otherwise return it unchanged."""
        return self._speaker(language).format_field(written, "retold")

    def cited(self, language: Language, source: str) -> str:
        """Translate a legal citation, leaving names and numbers unchanged."""
        return self._speaker(language).format_field(source, "cited")

    def _speaker(self, language: Language) -> "_Speaker":
        if language not in self._speakers:
            self._speakers[language] = _Speaker(self.sentences[language], language)
        return self._speakers[language]

    def term(self, language: Language, vocabulary: str, code: str) -> str:
        """Return the label of a code, or the code itself if it has no label."""
        return self.sentences[language].get(f"{vocabulary}.{code}", code)


class _Speaker(string.Formatter):
    """Fills placeholders from facts only; the format after the colon names a vocabulary."""

    def __init__(self, terms: Terms, language: Language) -> None:
        self._terms = terms
        self._language = language

    def get_field(self, name: str, args: Sequence[Any], facts: Mapping[str, Any]) -> Any:
        return facts.get(name, _MissingFact("{" + name + "}")), name

    def format_field(self, value: Any, vocabulary: str) -> str:
        if vocabulary == "" or isinstance(value, _MissingFact):
            return str(value)
        if "|" in vocabulary:
            one, many = vocabulary.split("|")
            count = shown_number(value, self._language) if isinstance(value, int) else value
            return f"{count} {one if str(value) == '1' else many}"
        if vocabulary == "inside":
            small = _SMALL_INSIDE.sub(lambda found: found[0].lower(), str(value))
            return small if self._language == "vi" else str(value)
        if vocabulary == "retold":
            return self._retold(str(value))
        if vocabulary == "cited":
            return self._phrases.sub(lambda found: self._terms[f"{_CITED}{found[0]}"], str(value))
        if vocabulary in _WRITTEN:
            return self._format_number_or_date(value, vocabulary)
        if vocabulary == "share":
            bound = "more_than" if str(value).startswith(">") else "at_least"
            return f"{self._terms[f'share.{bound}']} {str(value).removeprefix('>')}"
        if vocabulary == "pack_title":
            value = str(value).partition(".")[0]  # whatever its edition
        codes = (code.strip() for code in str(value).split(","))
        return ", ".join(self._terms.get(f"{vocabulary}.{code}", code) for code in codes)

    @cached_property
    def _phrases(self) -> re.Pattern[str]:
        """A pattern that matches the translatable phrases of citations, longest first."""
        known = [key.removeprefix(_CITED) for key in self._terms if key.startswith(_CITED)]
        longest_first = sorted(map(re.escape, known), key=len, reverse=True)
        return re.compile(rf"\b(?:{'|'.join(longest_first)})\b")

    def _retold(self, written: str) -> str:
        found = match_service_text(written)
        return self.vformat(self._terms[f"retold.{found[0]}"], (), found[1]) if found else written

    def _format_number_or_date(self, value: Any, how: str) -> str:
        """Format a number, date or time, given as a value or text; return other text as it is."""
        if how in {"number", "amount"}:
            if isinstance(value, str) and not _FIGURE.fullmatch(value):
                return value.replace("None", "–")
            return shown_number(Decimal(str(value)).normalize(), self._language)
        try:
            if how == "full_day":
                return shown_full_day(date.fromisoformat(str(value)), self._language)
            if how == "day":
                return shown_day(date.fromisoformat(str(value)), self._language)
            at = value if isinstance(value, datetime) else datetime.fromisoformat(str(value))
        except ValueError:
            return str(value)
        write = shown_clock if how == "clock" else shown_time
        return write(at, self._language)


_WRITTEN = frozenset({"time", "clock", "day", "full_day", "number", "amount"})
_FIGURE = re.compile(r"-?\d{1,18}(\.\d{1,9})?(E\+\d)?")


_SMALL_INSIDE = re.compile(r"^(?:(?:Ông|Bà|Hộ gia đình|Thôn|Tổ dân phố) |(?:Xã|Phường|Đặc khu) (?!\d))")
"""Name prefixes that are lower case inside a sentence (Decree 30/2020/NĐ-CP, Annex II).

`award_words.typ` applies the same rule on papers.
"""

_CITED = "citation."


class _MissingFact(str):
    """Marks the placeholder of a fact that was not given."""


def read_sentences(language: Language) -> Iterator[tuple[str, str]]:
    """Yield (dotted key, message) from the TOML files of one language."""
    folder = files("suyton.wording") / language
    for file in sorted(folder.iterdir(), key=lambda entry: entry.name):
        if file.name.endswith(".toml"):
            yield from _flatten_table("", tomllib.loads(file.read_text(encoding="utf-8")))


def _flatten_table(prefix: str, table: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    for key, value in table.items():
        if isinstance(value, dict):
            yield from _flatten_table(f"{prefix}{key}.", value)
        else:
            yield prefix + key, str(value)
