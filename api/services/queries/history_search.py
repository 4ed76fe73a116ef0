"""Parses a plain-language search of the audit log: “Ai đã ký cho Sở Văn hóa năm 2023?”.

It recognises no grammar, only names, decision numbers, years and dates. Every other word that is no
filler is returned as unknown, and the page then declines the question.
"""

import re
import unicodedata
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from datetime import date
from itertools import groupby
from typing import NamedTuple

from api.services.queries.date_ranges import Period, encode_date_range_token, find_periods, get_month_range

Names = Iterable[tuple[str, str]]
"""Pairs of id and name. An id with several names occurs several times."""


@dataclass(frozen=True)
class ParsedQuestion:
    """A parsed query: matched ids by field, a year, a date range and a decision number."""

    meant: Mapping[str, str]
    year: int = 0
    since: date | None = None
    until: date | None = None
    """The last day of the range, inclusive."""
    number: str = ""
    """The number of a decision, such as ``03/QĐ-UBND``."""
    unknown: tuple[str, ...] = ()
    """Unrecognised phrases, as typed."""
    is_range_doubtful: bool = False
    """True if an unknown word precedes a date and may change its meaning, as in “before December”."""


class QuestionWord(NamedTuple):
    """A word as base letters and diacritics, whose position is ignored: hoá equals hóa."""

    letters: str
    marks: tuple[str, ...]

    def matches_word(self, known: "QuestionWord") -> bool:
        """Return whether the words match, ignoring diacritics if this one was typed without any."""
        return self.letters == known.letters and self.marks in ((), known.marks)


class NameMatch(NamedTuple):
    length: int
    is_whole: bool
    start: int
    field: str
    value: str


def parse_audit_search_query(
    question: str,
    names_by_field: Mapping[str, Names],
    partial_fields: Iterable[str] = (),
    stop_words: Iterable[str] = (),
    today: date = date.max,
) -> ParsedQuestion:
    """Parse a query against the known names of each field.

    Longer names match first and no word matches twice: “Bằng khen Thủ tướng” is not a “Bằng khen”. Names in
    ``partial_fields`` may be partial (“Sở Văn hóa”) if unambiguous.
    """
    number, rest = split_off_decision_number(question)
    rest, typed_by_token, wrong_days = _replace_dates_with_tokens(rest)
    typed = [typed_by_token.get(one, one) for one in _WORD.findall(unicodedata.normalize("NFC", rest))]
    words = split_into_words(rest)
    year = next((at for at, one in enumerate(words) if _YEAR.fullmatch(one.letters)), None)
    in_year = int(words[year].letters) if year is not None else 0
    periods = _find_periods_with_word_indexes(words, today, in_year)
    since, until, taken = _read_date_range(words, periods)
    # Beside a month without a year, a separate year may be the month's or the award's.
    if year is None or any(one.lacks_year or year in place for one, place in periods):
        in_year = 0
    else:
        taken.add(year)
    clear = set(taken)
    meant: dict[str, str] = {}
    matches = sorted(set(_find_name_matches(words, names_by_field, frozenset(partial_fields))), reverse=True)
    for _, alike in groupby(matches, key=lambda one: one[:4]):
        find, *others = alike
        positions = range(find.start, find.start + find.length)
        if find.field in meant or taken.intersection(positions):
            continue
        taken.update(positions)
        if not others:
            meant[find.field] = find.value
            clear.update(positions)
    # In “ai ký 3217”, the number ends the question and follows the action. Elsewhere it may be a day or a count.
    last = len(words) - 1
    follows_action = any(one.field == "act" and one.start + one.length == last for one in matches)
    if follows_action and not number and last not in clear and typed[last].isdecimal():
        number = typed[last]
        clear.add(last)
    unread_periods = {at for _, place in periods for at in place} - clear  # named whole, with their fillers
    for filler in _find_name_matches(words, {"": [("", one) for one in stop_words]}, frozenset()):
        clear.update(range(filler.start, filler.start + filler.length))
    unmatched = [at for at in range(len(words)) if at not in clear or at in unread_periods]
    is_doubtful = any(place.start - 1 in unmatched for _, place in periods)
    # Join adjacent unrecognised words into phrases.
    runs = groupby(enumerate(unmatched), key=lambda one: one[1] - one[0])
    unknown = (" ".join(typed[at] for _, at in run) for _, run in runs)
    return ParsedQuestion(meant, in_year, since, until, number, (*wrong_days, *unknown), is_doubtful)


_WORD = re.compile(r"[^\W_]+")


def split_into_words(text: str) -> tuple[QuestionWord, ...]:
    return tuple(map(_normalise_word, _WORD.findall(unicodedata.normalize("NFC", text))))


def matches_search_query(text: str, query: str) -> bool:
    """Return whether each query word is a prefix of a word of the text; True for an empty query."""
    text_words = split_into_words(text)
    return all(
        any(one.letters == known.letters[: len(one.letters)] for known in text_words) for one in split_into_words(query)
    )


def _normalise_word(text: str) -> QuestionWord:
    chars = unicodedata.normalize("NFD", text.casefold().replace("đ", "d\u0335"))
    marks = sorted(char for char in chars if unicodedata.combining(char))
    base = "".join(char for char in chars if not unicodedata.combining(char))
    return QuestionWord(base, tuple(marks))


def _find_name_matches(
    words: tuple[QuestionWord, ...], known: Mapping[str, Names], partial_fields: frozenset[str]
) -> Iterator[NameMatch]:
    for field, names in known.items():
        for value, name in names:
            name_words = split_into_words(name)
            # Users often omit the first word: “Giáo dục” means the Sở Giáo dục và Đào tạo.
            for left_out in (0, 1) if field in partial_fields else (0,):
                for start in range(len(words)):
                    length = _count_matching_leading_words(words[start:], name_words[left_out:])
                    is_whole = length == len(name_words)
                    if length and (is_whole or (field in partial_fields and length >= MIN_PARTIAL_NAME_WORDS)):
                        yield NameMatch(length, is_whole, start, field, value)


MIN_PARTIAL_NAME_WORDS = 2
"""One word is too few: “Sở” (department) alone identifies nothing."""


def _count_matching_leading_words(words: tuple[QuestionWord, ...], name_words: tuple[QuestionWord, ...]) -> int:
    pairs = zip(words, name_words, strict=False)
    return next(
        (at for at, (one, other) in enumerate(pairs) if not one.matches_word(other)), min(len(words), len(name_words))
    )


_DAY = re.compile(r"\b(?:(\d{1,2})[/.-])?(\d{1,2})[/.-]((?:19|20)\d\d)\b")
_YEAR = re.compile(r"\b(?:19|20)\d\d\b")
_FROM = ("từ ngày", "từ", "since", "from")
_TO = ("đến hết ngày", "đến ngày", "đến hết", "đến", "until", "to")
_TO_NOW = split_into_words("đến nay")


def _replace_dates_with_tokens(question: str) -> tuple[str, dict[str, str], list[str]]:
    """Replace dates (17/12/2026) and months (12/2026) with tokens; also return each as typed, and the invalid ones."""
    typed_by_token: dict[str, str] = {}
    invalid: list[str] = []

    def replace_date(match: re.Match[str]) -> str:
        day, month, year = match.groups()
        try:
            first = date(int(year), int(month), int(day or 1))
        except ValueError:
            invalid.append(match[0])
            return " "
        token = encode_date_range_token(first, first if day else get_month_range(first.year, first.month)[1])
        typed_by_token[token] = match[0]
        return f" {token} "

    return _DAY.sub(replace_date, question), typed_by_token, invalid


def _find_periods_with_word_indexes(
    words: tuple[QuestionWord, ...], today: date, year: int
) -> list[tuple[Period, range]]:
    text = " ".join(one.letters for one in words)
    return [
        (one, range(text[: one.start].count(" "), text[: one.end].count(" ") + 1))
        for one in find_periods(text, today, year)
    ]


def _read_date_range(
    words: tuple[QuestionWord, ...], periods: list[tuple[Period, range]]
) -> tuple[date | None, date | None, set[int]]:
    """Parse “A”, “from A”, “until A” or “from A until B” into (first day, last day, indexes of the words used).

    Return (None, None, set()) if the periods are arranged in any other way.
    """
    match periods:
        case [(period, place)]:
            if lead := _find_phrase_before(words, place.start, _FROM):
                runs_to_now = _count_matching_leading_words(words[place.stop :], _TO_NOW) == len(_TO_NOW)
                end = place.stop + (len(_TO_NOW) if runs_to_now else 0)
                return period.span[0], None, {*range(lead.start, end)}
            if lead := _find_phrase_before(words, place.start, _TO):
                return None, period.span[1], {*lead, *place}
            return *period.span, {*place}
        case [(first, first_place), (last, last_place)] if first.span[0] <= last.span[0]:
            if link := _find_phrase_before(words, last_place.start, _TO):
                lead = _find_phrase_before(words, first_place.start, _FROM)
                return first.span[0], last.span[1], {*lead, *first_place, *link, *last_place}
    return None, None, set()


def _find_phrase_before(words: tuple[QuestionWord, ...], end: int, phrases: Iterable[str]) -> range:
    """Return the indexes of the first of these phrases that ends just before index ``end``; empty if none does."""
    for phrase in map(split_into_words, phrases):
        start = end - len(phrase)
        if start >= 0 and _count_matching_leading_words(words[start:], phrase) == len(phrase):
            return range(start, end)
    return range(0)


def extract_first_year(text: str) -> int:
    """Return the first year in the text, or 0 if it has none."""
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


def split_off_decision_number(question: str) -> tuple[str, str]:
    """Split a query into a decision number (``03/QĐ-UBND``) and the remaining text."""
    question = _DASHES.sub("-", question)
    found = _NUMBER.search(question) or _BARE_NUMBER.search(question)
    if found is None:
        return "", question
    return "/".join(found.groups()), f"{question[: found.start()]} {question[found.end() :]}"
