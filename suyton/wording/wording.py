"""Sentences by language and key, filled with facts.

A placeholder may name how its fact is worded: ``{roles:role}`` turns each code of a comma list
into its ``role.…`` label; ``{until:time}`` shows an ISO time as people in Vietnam write it,
``{since:day}`` a date, ``{now:full_day}`` one with its day of the week, ``{until:clock}`` a moment to
meet with its day of the week, ``{vnd:amount}`` a whole number of money, ``{multiple:number}`` a decimal
and ``{threshold:share}`` a share; ``{count:item|items}`` counts one or many; ``{source:cited}`` is where
a rule stands, ``{name:inside}`` a name amid a sentence, and ``{reason:retold}`` a text
out of a case, which is said anew where the service itself wrote it. So the domain hands over plain
facts, and only this package knows how they are said.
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

from suyton.wording.figures import (
    Language,
    shown_clock,
    shown_day,
    shown_full_day,
    shown_number,
    shown_time,
)
from suyton.wording.retelling import known_again

LANGUAGES: tuple[Language, ...] = ("vi", "en")
"""Vietnamese first: it is what people get who ask for nothing else."""

Terms = Mapping[str, str]


@dataclass(frozen=True)
class Wording:
    """All sentences of all languages, by dotted key such as ``error.reason_missing``."""

    sentences: Mapping[Language, Terms]
    _speakers: dict[Language, "_Speaker"] = field(default_factory=dict, compare=False, repr=False)

    @staticmethod
    @cache
    def load() -> "Wording":
        """The sentences that come with the package, read once."""
        return Wording({language: dict(read_sentences(language)) for language in LANGUAGES})

    def with_terms(self, terms: Mapping[Language, Terms]) -> "Wording":
        """Return the wording with further terms, such as award names from the rule packs."""
        return Wording(
            {
                language: {**sentences, **terms.get(language, {})}
                for language, sentences in self.sentences.items()
            }
        )

    def has(self, language: Language, key: str) -> bool:
        """Whether there is a sentence under this key."""
        return key in self.sentences[language]

    def say(self, language: Language, key: str, /, **facts: object) -> str:
        """The sentence under ``key``, filled with ``facts``.

        A fact that is not given shows as its own name: a refusal must never fail to be said. The
        fact ``variant`` selects the more exact sentence ``variant.<key>.<variant>``, if there is one.

        Raises:
            KeyError: there is no such sentence; a defect, kept out by the tests.
        """
        sentence = self.sentences[language][key]
        if "variant" in facts:
            sentence = self.sentences[language].get(f"variant.{key}.{facts['variant']}", sentence)
        if "{" not in sentence:
            return sentence
        return self._speaker(language).vformat(sentence, (), facts)

    def retold(self, language: Language, written: str) -> str:
        """A text out of a case, in the reader's language where the service itself wrote it."""
        return self._speaker(language).format_field(written, "retold")

    def cited(self, language: Language, source: str) -> str:
        """Where a rule stands, in the reader's language; names and numbers stay as they are."""
        return self._speaker(language).format_field(source, "cited")

    def _speaker(self, language: Language) -> "_Speaker":
        if language not in self._speakers:
            self._speakers[language] = _Speaker(self.sentences[language], language)
        return self._speakers[language]

    def term(self, language: Language, vocabulary: str, code: str) -> str:
        """The label of a code from data; a code without a label is shown as it stands."""
        return self.sentences[language].get(f"{vocabulary}.{code}", code)


class _Speaker(string.Formatter):
    """Fills placeholders from facts alone; the format after the colon names a vocabulary."""

    def __init__(self, terms: Terms, language: Language) -> None:
        self._terms = terms
        self._language = language

    def get_field(self, name: str, args: Sequence[Any], facts: Mapping[str, Any]) -> Any:
        return facts.get(name, _Lacking("{" + name + "}")), name

    def format_field(self, value: Any, vocabulary: str) -> str:
        if vocabulary == "" or isinstance(value, _Lacking):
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
            return self._written(value, vocabulary)
        if vocabulary == "share":
            bound = "more_than" if str(value).startswith(">") else "at_least"
            return f"{self._terms[f'share.{bound}']} {str(value).removeprefix('>')}"
        if vocabulary == "pack_title":
            value = str(value).partition(".")[0]  # whatever its edition
        codes = (code.strip() for code in str(value).split(","))
        return ", ".join(self._terms.get(f"{vocabulary}.{code}", code) for code in codes)

    @cached_property
    def _phrases(self) -> re.Pattern[str]:
        """What sources are put together from, the longest first."""
        known = [key.removeprefix(_CITED) for key in self._terms if key.startswith(_CITED)]
        longest_first = sorted(map(re.escape, known), key=len, reverse=True)
        return re.compile(rf"\b(?:{'|'.join(longest_first)})\b")

    def _retold(self, written: str) -> str:
        found = known_again(written)
        return self.vformat(self._terms[f"retold.{found[0]}"], (), found[1]) if found else written

    def _written(self, value: Any, how: str) -> str:
        """A figure of any kind, or the text that stands for one; what is none stays as it is."""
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


_SMALL_INSIDE = re.compile(
    r"^(?:(?:Ông|Bà|Hộ gia đình|Thôn|Tổ dân phố) |(?:Xã|Phường|Đặc khu) (?!\d))"
)
"""What a name begins with in small letters inside a sentence (Decree 30/2020/NĐ-CP, Annex II), as
``award_words.typ`` has it on papers."""

_CITED = "citation."


class _Lacking(str):
    """Stands for a fact that was not given."""


def read_sentences(language: Language) -> Iterator[tuple[str, str]]:
    """Every sentence in the files of one language, with its dotted key."""
    folder = files("suyton.wording") / language
    for file in sorted(folder.iterdir(), key=lambda entry: entry.name):
        if file.name.endswith(".toml"):
            yield from _flat("", tomllib.loads(file.read_text(encoding="utf-8")))


def _flat(prefix: str, table: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    for key, value in table.items():
        if isinstance(value, dict):
            yield from _flat(f"{prefix}{key}.", value)
        else:
            yield prefix + key, str(value)
