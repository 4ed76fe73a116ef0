"""Sort keys for Vietnamese alphabetical order, independent of locale.

Names are compared word by word: first by letters (a ă â b c d đ e ê …), then by tone (level, huyền,
hỏi, ngã, sắc, nặng). A key has only digits and lower-case ASCII letters, so the database's
collation cannot change the order.
"""

import re
import unicodedata
from functools import lru_cache

from suyton.domain.name_matching import strip_honorific, strip_namesake_suffix

_LETTER_VARIANT_RANKS = {"\u0306": "1", "\u0302": "2", "\u031b": "3"}
"""Breve, circumflex and horn make other letters: ă comes after a, â after ă, ơ after ô."""
_TONE_RANKS = {"\u0300": "1", "\u0309": "2", "\u0303": "3", "\u0301": "4", "\u0323": "5"}


@lru_cache(maxsize=10_000)
def vietnamese_sort_key(name: str, *, is_person: bool = False) -> str:
    """Return a name's sort key. People sort by given name, which is the last word."""
    normalized_name = unicodedata.normalize("NFC", name).casefold()
    if is_person:
        normalized_name = strip_honorific(strip_namesake_suffix(normalized_name))
    words = re.findall(r"[^\W_]+", normalized_name)
    if is_person:
        words = words[-1:] + words[:-1]
    return "".join(map(_word_sort_key, words))


@lru_cache(maxsize=10_000)
def _word_sort_key(word: str) -> str:
    """Return a word's sort key: its letters, then its tone. A prefix sorts first."""
    letters: list[str] = []
    tone = "0"
    for char in unicodedata.normalize("NFD", word.replace("đ", "d\u0306")):
        if char in _LETTER_VARIANT_RANKS and letters:
            letters[-1] = letters[-1][0] + _LETTER_VARIANT_RANKS[char]
        elif char in _TONE_RANKS:
            tone = _TONE_RANKS[char]
        elif not unicodedata.combining(char):
            letters.append(_char_sort_key(char))
    return "".join(letters) + "0" + tone


def _char_sort_key(char: str) -> str:
    """Return a two-character sort key: digits first, then a to z, then other letters."""
    if "a" <= char <= "z":
        return f"{char}0"
    return f"1{char}" if "0" <= char <= "9" else "z4"
