"""Parses a plain-language search of the audit log: “Ai đã ký cho Sở Văn hóa năm 2023?”.

It recognises no grammar, only names, decision numbers, years and dates. The page shows what was and
was not recognised, so that the user can correct it.
"""

import re
import unicodedata
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from datetime import date
from itertools import groupby
from typing import NamedTuple

from api.services.queries.date_ranges import Period, find_periods, mark_day, month_of

Names = Iterable[tuple[str, str]]
"""Pairs of id and name. An id with several names occurs several times."""


@dataclass(frozen=True)
class ParsedQuestion:
    """A parsed query: matched ids by field, a year, a date range and a decision number."""

    meant: Mapping[str, str]
    year: int = 0
    since: date | None = None
    until: date | None = None
    """Inclusive."""
    number: str = ""
    """The number of a decision, such as ``03/QĐ-UBND``."""
    unknown: tuple[str, ...] = ()
    """Unrecognised phrases, as typed."""


class QuestionWord(NamedTuple):
    """A word as base letters and diacritics, whose position is ignored: hoá equals hóa."""

    letters: str
    marks: tuple[str, ...]

    def says(self, known: "QuestionWord") -> bool:
        """Return whether this matches `known`; a word without diacritics matches any."""
        return self.letters == known.letters and self.marks in ((), known.marks)


class NameMatch(NamedTuple):
    """A name that occurs in the question, and where."""

    length: int
    is_whole: bool
    start: int
    field: str
    value: str


def parse_question(
    question: str,
    known: Mapping[str, Names],
    shortened: Iterable[str] = (),
    passed_over: Iterable[str] = (),
    today: date = date.max,
) -> ParsedQuestion:
    """Parse a query against the known names of each field.

    Longer names match first and no word matches twice: “Bằng khen Thủ tướng” is not a “Bằng khen”.
    Names of the ``shortened`` fields may be partial (“Sở Văn hóa”) if unambiguous. ``passed_over``
    lists stop words.
    """
    number, rest = cut_number(question)
    rest, wrong_days = _mark_days(rest)
    typed, words = _WORD.findall(unicodedata.normalize("NFC", rest)), words_of(rest)
    year = next((at for at, one in enumerate(words) if _YEAR.fullmatch(one.letters)), None)
    in_year = int(words[year].letters) if year is not None else 0
    since, until, dated = _days(words, today, in_year)
    if year in dated:
        in_year = 0
    taken = {*dated, *([] if year is None else [year])}
    clear = set(taken)
    meant: dict[str, str] = {}
    finds = sorted(set(_finds(words, known, frozenset(shortened))), reverse=True)
    for _, alike in groupby(finds, key=lambda one: one[:4]):
        find, *others = alike
        place = range(find.start, find.start + find.length)
        if find.field in meant or taken.intersection(place):
            continue
        taken.update(place)
        if not others:
            meant[find.field] = find.value
            clear.update(place)
    idle = {one.letters for word in passed_over for one in words_of(word)}
    left = [at for at, one in enumerate(words) if at not in clear and one.letters not in idle]
    # Join adjacent unrecognised words into phrases.
    runs = groupby(enumerate(left), key=lambda one: one[1] - one[0])
    unknown = (" ".join(typed[at] for _, at in run) for _, run in runs)
    return ParsedQuestion(meant, in_year, since, until, number, (*wrong_days, *unknown))


_WORD = re.compile(r"[^\W_]+")


def words_of(text: str) -> tuple[QuestionWord, ...]:
    """Split a text into words, ignoring punctuation and case."""
    return tuple(map(_word, _WORD.findall(unicodedata.normalize("NFC", text))))


def says(text: str, asked: str) -> bool:
    """Return whether each query word is a prefix of a word of the text; True if none."""
    text_words = words_of(text)
    return all(any(one.letters == known.letters[: len(one.letters)] for known in text_words) for one in words_of(asked))


def _word(text: str) -> QuestionWord:
    chars = unicodedata.normalize("NFD", text.casefold().replace("đ", "d\u0335"))
    marks = sorted(char for char in chars if unicodedata.combining(char))
    letters = "".join(char for char in chars if not unicodedata.combining(char))
    return QuestionWord(letters, tuple(marks))


def _finds(
    words: tuple[QuestionWord, ...], known: Mapping[str, Names], shortened: frozenset[str]
) -> Iterator[NameMatch]:
    for field, names in known.items():
        for value, name in names:
            called = words_of(name)
            # Users often omit the first word: “Giáo dục” means the Sở Giáo dục và Đào tạo.
            for left_out in (0, 1) if field in shortened else (0,):
                for start in range(len(words)):
                    length = _common(words[start:], called[left_out:])
                    is_whole = length == len(called)
                    if length and (is_whole or (field in shortened and length >= SHORTEST)):
                        yield NameMatch(length, is_whole, start, field, value)


SHORTEST = 2
"""Minimum words in a partial name: “Sở” alone is meaningless."""


def _common(words: tuple[QuestionWord, ...], called: tuple[QuestionWord, ...]) -> int:
    """Count the leading words that match."""
    pairs = zip(words, called, strict=False)
    return next((at for at, (one, other) in enumerate(pairs) if not one.says(other)), min(len(words), len(called)))


_DAY = re.compile(r"\b(?:(\d{1,2})[/.-])?(\d{1,2})[/.-]((?:19|20)\d\d)\b")
_YEAR = re.compile(r"\b(?:19|20)\d\d\b")
_FROM, _TO = frozenset({"tu", "since", "from"}), frozenset({"den", "until", "to"})


def _mark_days(question: str) -> tuple[str, list[str]]:
    """Replace dates (17/12/2026) and months (12/2026) with tokens; also list invalid ones."""
    wrong: list[str] = []

    def mark(found: re.Match[str]) -> str:
        day, month, year = found.groups()
        try:
            first = date(int(year), int(month), int(day or 1))
        except ValueError:
            wrong.append(found[0])
            return " "
        last = first if day else month_of(first.year, first.month)[1]
        return f" {mark_day(first, last)} "

    return _DAY.sub(mark, question), wrong


def _days(words: tuple[QuestionWord, ...], today: date, year: int) -> tuple[date | None, date | None, set[int]]:
    """Return the query's first and last date, and the indexes of the words that give them.

    “Từ tháng 9” has no last date, and “đến tháng 9” no first.
    """
    text = " ".join(one.letters for one in words)
    periods: list[Period] = list(find_periods(text, today, year))
    if not periods:
        return None, None, set()
    indexes = [text[: one.start].count(" ") for one in periods]
    taken = {
        index + more
        for index, one in zip(indexes, periods, strict=True)
        for more in range(text[one.start : one.end].count(" ") + 1)
    }
    since, until = min(one.span[0] for one in periods), max(one.span[1] for one in periods)
    before = words[indexes[0] - 1].letters if indexes[0] else ""
    if len(periods) == 1 and before in _FROM:
        return since, None, taken
    return (None if len(periods) == 1 and before in _TO else since), until, taken


def year_in(text: str) -> int:
    """Return the first year in the text, or 0."""
    found = _YEAR.search(text)
    return int(found[0]) if found else 0


_NUMBER = re.compile(r"(\d+)\s*/\s*([^\W\d_]+(?:-[^\W\d_]+)*)")
_BARE_NUMBER = re.compile(
    r"\b(?:quy[eế]t [dđ][iị]nh|q[dđ]|decision)(?: s[oố]| no\.?| number)? "
    r"(?!(?:19|20)\d\d\b)(\d{1,9})\b(?![/.-]\d)",
    re.IGNORECASE,
)
"""A number without its symbol, as in “quyết định số 3217”; not a year or a day."""
_DASHES = re.compile("[\u2010-\u2015]")


def cut_number(question: str) -> tuple[str, str]:
    """Split a query into a decision number (``03/QĐ-UBND``) and the remaining text."""
    question = _DASHES.sub("-", question)
    found = _NUMBER.search(question) or _BARE_NUMBER.search(question)
    if found is None:
        return "", question
    return "/".join(found.groups()), f"{question[: found.start()]} {question[found.end() :]}"
