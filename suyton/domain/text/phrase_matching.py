"""Matches Vietnamese phrases with their accents, so that “Trường” (school) is not “Trưởng” (head).

Patterns are written in lower case with accents. Only a text without any accent is matched with the pattern's
accents removed.
"""

import re
import unicodedata
from collections.abc import Mapping
from functools import cache, lru_cache

from suyton.domain.name_matching import fold_for_search

MAX_PHRASE_LENGTH = 300
CACHED_TEXTS = 4096
"""A long list repeats the same few texts in most of its cells."""
_TONE_ON_SECOND_VOWEL = re.compile(r"(o(?=[ae])|(?<!q)u(?=y))(.)([\u0300\u0301\u0303\u0309\u0323])(?![a-z])")
_Y_AFTER_CONSONANT = re.compile(r"(?<=[hklmstv])y(?![\u0300-\u036f]*[a-z])")
_SEPARATOR = re.compile(r"(?: ?[,;\n] ?| [-–] )(?![^()]{0,200}\))")


@lru_cache(CACHED_TEXTS)
def _unify_spelling(text: str) -> str:
    """Give “hoà” and “hòa” one spelling, and likewise “sỹ” and “sĩ”."""
    letters = _TONE_ON_SECOND_VOWEL.sub(r"\1\3\2", unicodedata.normalize("NFD", text.replace("ð", "đ")))
    return unicodedata.normalize("NFC", _Y_AFTER_CONSONANT.sub("i", letters))


def normalize_phrase(text: str, abbreviations: Mapping[str, str] | None = None) -> str:
    """Reduce a text to lowercase words, and write out the abbreviations, whose keys have no accents."""
    words = re.findall(r"\w+", _unify_spelling(text[:MAX_PHRASE_LENGTH].casefold()))
    if not abbreviations:
        return " ".join(words)
    expanded_phrase = _unify_spelling(" ".join(abbreviations.get(word.replace("đ", "d"), word) for word in words))
    return fold_for_search(expanded_phrase) if "".join(words).isascii() else expanded_phrase


@cache
def compile_phrase(pattern: str, *, without_accents: bool = False) -> re.Pattern[str]:
    unified_pattern = _unify_spelling(pattern)
    if without_accents:  # not `fold_for_search`, which would turn \W into \w
        unified_pattern = re.sub("[\u0300-\u036f]", "", unicodedata.normalize("NFD", unified_pattern.replace("đ", "d")))
    return re.compile(unified_pattern)


def _compile_with_or_without_accents(pattern: str, phrase: str) -> re.Pattern[str]:
    return compile_phrase(pattern, without_accents=phrase.isascii())


def find_code_by_label_words(codes_by_label: Mapping[str, str], text: str) -> str:
    """Return the only code whose label has all the words of the text, or ""."""
    phrase = normalize_phrase(text)
    words = set(phrase.split())
    codes = set()
    for label, code in codes_by_label.items():
        label_phrase = normalize_phrase(fold_for_search(label) if phrase.isascii() else label)
        if words and words.issubset(label_phrase.split()):
            codes.add(code)
    return codes.pop() if len(codes) == 1 else ""


def match_start(pattern: str, phrase: str) -> re.Match[str] | None:
    """Match whole words at the beginning of a normalized phrase."""
    return _compile_with_or_without_accents(rf"(?:{pattern})\b", phrase).match(phrase)


def match_whole(pattern: str, phrase: str) -> re.Match[str] | None:
    return _compile_with_or_without_accents(pattern, phrase).fullmatch(phrase)


def find_all(pattern: str, phrase: str) -> list[re.Match[str]]:
    """List the whole-word matches of a pattern in a normalized phrase."""
    return list(_compile_with_or_without_accents(rf"\b(?:{pattern})\b", phrase).finditer(phrase))


def strip_start(pattern: str, phrase: str) -> str:
    match = match_start(pattern, phrase)
    return phrase[match.end() :].lstrip() if match else phrase


def find_key_by_start(patterns_by_key: Mapping[str, str], phrase: str) -> str:
    """Return the key of the first pattern that matches the beginning of a normalized phrase, or ""."""
    return next((str(key) for key, pattern in patterns_by_key.items() if match_start(pattern, phrase)), "")


def split_at_first_separator(text: str) -> tuple[str, str]:
    """Split a text at its first comma, semicolon, dash or line break that is not inside brackets."""
    first, *rest = _SEPARATOR.split(text, maxsplit=1)
    return first, "".join(rest)


_BULLET = r"[-–—+*•·●○◦▪■►➢✓>=_\uf000-\uf0ff]"
"""The last range holds the bullets of Word's symbol fonts."""
_LIST_MARK = re.compile(
    rf"(?:\s*(?:{_BULLET}|\(?\d{{1,3}}(?:\.\d{{1,2}})* ?(?:[-–.)](?= |[^\W\d])|/ )|\d{{1,2}}(?:\.\d{{1,2}})+ |\(?[a-zđ][.)/] ))+\s*"
)
_QUOTED = re.compile(r'["“]([^"“”]+)["”]')


def strip_bullet(text: str) -> str:
    """Remove a number or a bullet from the beginning of a line, unless that is all that the line has."""
    mark = _LIST_MARK.match(text[:MAX_PHRASE_LENGTH])
    return (mark and text[mark.end() :]) or text


@lru_cache(CACHED_TEXTS)
def trim_name(text: str) -> str:
    """Remove numbering and punctuation around a name: “1. Trường Hoa Sen;” gives “Trường Hoa Sen”."""
    name = strip_bullet(text).removesuffix("(*)").strip(" \n;,.:…/*-–—")
    quoted_match = _QUOTED.fullmatch(name)
    return trim_name(quoted_match[1]) if quoted_match else name


@lru_cache(CACHED_TEXTS)
def trim(text: str) -> str:
    """Collapse spaces, and remove the punctuation and brackets that are left when a part is taken out of a text."""
    text = " ".join(re.sub(r"\([\s,;]*\)", " ", text).split()).strip(' -–—+•*;,.:"“”')
    if text.count("“") == text.count("”") + 1:
        text += "”"
    if text.count('"') == 1 and ' "' in text:
        text += '"'
    if text.count("(") != text.count(")") or re.fullmatch(r"\([^()]*\)", text):
        return trim(re.sub(r"[()]", " ", text))
    return text
