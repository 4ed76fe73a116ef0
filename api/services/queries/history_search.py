"""Finds the terms in a search of the audit log: “Ai đã ký cho Sở Văn hóa năm 2023?”.

It recognises no grammar, only names, decision numbers, years and dates. It notes which term each word belongs to, so
that the page can name the words that it did not use.
"""

import re
import unicodedata
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass
from datetime import date, timedelta
from itertools import groupby
from typing import NamedTuple

from api.services.queries.date_ranges import Period, encode_date_range_token, find_periods, get_month_range

Names = Iterable[tuple[str, str]]
"""Pairs of id and name. An id with several names occurs several times."""

UNKNOWN = ""
FILLER = "-"
"""The field of words that say nothing, such as “the”. It sorts before the others, so a name wins over a filler."""


@dataclass(frozen=True)
class ParsedSearch:
    """A search, word by word."""

    values: Mapping[str, str]
    """The matched ids by field, and the fields ``year``, ``number`` and ``period``, which is ``first/last``."""
    words: tuple[tuple[str, str], ...]
    """Each word as it was typed, with the field that uses it."""

    def list_phrases(self, fields: Collection[str] = (UNKNOWN,)) -> tuple[str, ...]:
        """List the runs of words that belong to these fields."""
        runs = groupby(self.words, key=lambda one: one[1] in fields)
        return tuple(" ".join(word for word, _ in run) for is_wanted, run in runs if is_wanted)

    def list_fields_after(self, field: str) -> list[str]:
        """List the field of each word from the first word of ``field`` on."""
        fields = [one for _, one in self.words]
        return fields[fields.index(field) :] if field in fields else []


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

    @property
    def positions(self) -> range:
        return range(self.start, self.start + self.length)


def parse_search(
    text: str, names_by_field: Mapping[str, Names], partial_fields: Collection[str] = (), today: date = date.max
) -> ParsedSearch:
    """Parse a search against the known names of each field.

    Longer names match first and no word matches twice: “Bằng khen Thủ tướng” is not a “Bằng khen”. Names in
    ``partial_fields`` may be partial (“Sở Văn hóa”) if unambiguous. Of two values for one field, the
    longer or the earlier one counts.
    """
    number, rest = split_off_decision_number(text)
    rest, typed_by_token = _replace_dates_with_tokens(rest)
    typed = [typed_by_token.get(one, one) for one in _WORD.findall(unicodedata.normalize("NFC", rest))]
    words = split_into_words(rest)
    values, fields = _read_time(words, today)
    matches = sorted(set(_find_name_matches(words, names_by_field, partial_fields)), reverse=True)
    chosen: list[NameMatch] = []
    for _, alike in groupby(matches, key=lambda one: one[:4]):
        found, *others = alike
        if fields.keys().isdisjoint(found.positions):
            fields.update(dict.fromkeys(found.positions, UNKNOWN))
            chosen += [] if others else [found]
    for found in sorted(chosen, key=lambda one: (-one.length, one.start)):
        if values.setdefault(found.field, found.value) == found.value:
            fields.update(dict.fromkeys(found.positions, found.field))
    # In “ai ký 3217”, the number ends the search and follows the action. Elsewhere it may be a day or a count.
    last = len(words) - 1
    if not number and fields.get(last - 1) == "act" and last not in fields and typed[last].isdecimal():
        number = typed.pop()
    labelled = [(word, fields.get(at, UNKNOWN)) for at, word in enumerate(typed)]
    if number:
        values["number"] = number
        labelled.append((number, "number"))
    return ParsedSearch({field: value for field, value in values.items() if value}, tuple(labelled))


_WORD = re.compile(r"[^\W_]+")


def split_into_words(text: str) -> tuple[QuestionWord, ...]:
    return tuple(map(_normalise_word, _WORD.findall(unicodedata.normalize("NFC", text))))


def matches_search_query(text: str, query: str) -> bool:
    """Return whether each query word is a prefix of a word of the text; True for an empty query."""
    text_words = split_into_words(text)
    return all(
        any(one.letters == known.letters[: len(one.letters)] for known in text_words) for one in split_into_words(query)
    )


STEM_LENGTH = 5
"""Enough letters to tell words apart, and few enough for “attended” to match “attendance”."""


def count_shared_words(label: str, phrases: Iterable[str]) -> int:
    """Count the phrases' words that the label has too; 0 unless these are a whole phrase or several words."""

    def list_stems(text: str) -> list[QuestionWord]:
        return [one._replace(letters=one.letters.removesuffix("s")[:STEM_LENGTH]) for one in split_into_words(text)]

    known = list_stems(label)
    found = [[any(word.matches_word(one) for one in known) for word in list_stems(phrase)] for phrase in phrases]
    count = sum(map(sum, found))
    return count if any(all(one) or sum(one) > 1 for one in found) else 0


def _normalise_word(text: str) -> QuestionWord:
    chars = unicodedata.normalize("NFD", text.casefold().replace("đ", "d\u0335"))
    marks = sorted(char for char in chars if unicodedata.combining(char))
    base = "".join(char for char in chars if not unicodedata.combining(char))
    return QuestionWord(base, tuple(marks))


def _find_name_matches(
    words: tuple[QuestionWord, ...], known: Mapping[str, Names], partial_fields: Collection[str]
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
_TIME_NOUNS = ("award year", "year", "năm xét", "năm", "tháng", "ngày")
"""These belong to the year or date that follows them. Alone, as in “by month”, they are unknown."""
_FROM = ("kể từ", "từ", "since", "from")
_TO = ("đến hết", "đến", "until", "to")
_BEFORE = ("trước", "before")
_AFTER = ("sau", "after")
_TO_NOW = split_into_words("đến nay")


def _replace_dates_with_tokens(text: str) -> tuple[str, dict[str, str]]:
    """Replace dates (17/12/2026) and months (12/2026) with single words; also return each as it was typed."""
    typed_by_token: dict[str, str] = {}

    def replace_date(match: re.Match[str]) -> str:
        day, month, year = match.groups()
        try:
            first = date(int(year), int(month), int(day or 1))
            token = encode_date_range_token(first, first if day else get_month_range(first.year, first.month)[1])
        except ValueError:
            token = f"invalid{match.start()}"
        typed_by_token[token] = match[0]
        return f" {token} "

    return _DAY.sub(replace_date, text), typed_by_token


def _read_time(words: tuple[QuestionWord, ...], today: date) -> tuple[dict[str, str], dict[int, str]]:
    """Read the period and the award year. Return their values, and the field of each word of time by its index.

    Time that is not understood whole, such as “before 2023”, is unknown as a whole.
    """
    years = [at for at, one in enumerate(words) if _YEAR.fullmatch(one.letters)]
    periods = _find_periods_with_word_indexes(words, today, int(words[years[0]].letters) if years else 0)
    values = {}
    fields = {at: UNKNOWN for _, place in periods for at in _include_relation(words, place)}
    if found := _read_date_range(words, periods):
        first, last, taken = found
        values["period"] = f"{first or ''}/{last or ''}"
        fields.update(dict.fromkeys(taken, "period"))
    years = [at for at in years if at not in fields]
    for at in years:
        place = _include_time_noun(words, range(at, at + 1))
        whole = _include_relation(words, place)
        # Beside a month without a year, a separate year may be the month's or the award's.
        is_clear = len(years) == 1 and whole == place and not any(one.lacks_year for one, _ in periods)
        fields.update(dict.fromkeys(whole, "year" if is_clear else UNKNOWN))
        if is_clear:
            values["year"] = words[at].letters
    return values, fields


def _find_periods_with_word_indexes(
    words: tuple[QuestionWord, ...], today: date, year: int
) -> list[tuple[Period, range]]:
    text = " ".join(one.letters for one in words)
    return [
        (one, _include_time_noun(words, range(text[: one.start].count(" "), text[: one.end].count(" ") + 1)))
        for one in find_periods(text, today, year)
    ]


def _read_date_range(
    words: tuple[QuestionWord, ...], periods: list[tuple[Period, range]]
) -> tuple[date | None, date | None, range] | None:
    """Parse one period, or “from A until B”, into (first day, last day, indexes of the words used)."""
    match periods:
        case [(period, place)]:
            first, last = period.span
            whole = _include_relation(words, place)
            if _find_phrase_before(words, place.start, _FROM):
                runs_to_now = _count_matching_leading_words(words[place.stop :], _TO_NOW) == len(_TO_NOW)
                return first, None, range(whole.start, whole.stop + (len(_TO_NOW) if runs_to_now else 0))
            if _find_phrase_before(words, place.start, _TO):
                return None, last, whole
            if _find_phrase_before(words, place.start, _BEFORE):
                return None, first - timedelta(days=1), whole
            if _find_phrase_before(words, place.start, _AFTER):
                return last + timedelta(days=1), None, whole
            return first, last, place
        case [(early, early_place), (late, late_place)] if early.span[0] <= late.span[0]:
            link = _find_phrase_before(words, late_place.start, (*_TO, "and"))
            lead = _find_phrase_before(words, early_place.start, (*_FROM, "between"))
            if link and link.start == early_place.stop:
                return early.span[0], late.span[1], range(early_place.start - len(lead), late_place.stop)
    return None


def _include_time_noun(words: tuple[QuestionWord, ...], place: range) -> range:
    return range(place.start - len(_find_phrase_before(words, place.start, _TIME_NOUNS)), place.stop)


def _include_relation(words: tuple[QuestionWord, ...], place: range) -> range:
    relation = _find_phrase_before(words, place.start, (*_FROM, *_TO, *_BEFORE, *_AFTER))
    return range(place.start - len(relation), place.stop)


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
