"""Finds the units that a name may stand for, however it is abbreviated."""

import re
from collections.abc import Iterable, Mapping

from suyton.domain.name_matching import fold_for_search, is_vietnamese_syllable, normalize_typed_text

_OPTIONAL_WORDS = r"và|các|thi đua|(?:ubnd|(?:ủy|uỷ) ban nhân dân)(?= (?:xã|phường|thị|huyện|đặc khu)\b)"
_MAX_COMPARED = 200
"""Bounds the work for one name, however many others have the same initials."""


class SimilarUnitNames:
    """An index in which “Đài PT-TH tỉnh Sơn Hà” finds “Đài Phát thanh và Truyền hình”."""

    def __init__(self, names_by_code: Mapping[str, Iterable[str]], province_name: str) -> None:
        province_name_parts = filter(None, re.split("^(tỉnh|thành phố) ", province_name.lower()))
        optional_pattern = "|".join((_OPTIONAL_WORDS, "tỉnh", *map(re.escape, province_name_parts)))
        self._optional_words_pattern = re.compile(rf"\b(?:{optional_pattern})\b", re.IGNORECASE)
        self._by_initials: dict[str, list[tuple[str, list[str]]]] = {}
        for code, names in names_by_code.items():
            for words in filter(None, map(self._split_words_and_initials, names)):
                self._by_initials.setdefault(_join_initials(words), []).append((code, words))

    def find_codes(self, name: str) -> list[str]:
        words = self._split_words_and_initials(name)
        candidates = self._by_initials.get(_join_initials(words), [])[:_MAX_COMPARED]
        return list(
            dict.fromkeys(
                code for code, known_words in candidates if all(map(_is_same_word_or_initial, words, known_words))
            )
        )

    def _split_words_and_initials(self, name: str) -> list[str]:
        """Split a name into lowercase words, and its abbreviations into capital letters."""
        text = re.sub(r"(?i)\bcty\b", "công ty", normalize_typed_text(name))
        is_in_capitals = name.isupper() and " " in name
        words: list[str] = []
        for word in re.findall(r"\w+", self._optional_words_pattern.sub(" ", text)):
            is_abbreviation = word.isupper() and len(word) > 1 and not (is_in_capitals and is_vietnamese_syllable(word))
            folded_word = fold_for_search(word)
            if is_abbreviation:
                words.extend(folded_word.upper())  # letter by letter
            elif folded_word:
                words.append(folded_word)
        return words


def _join_initials(words: Iterable[str]) -> str:
    return " ".join(word if word.isdigit() else word[0].lower() for word in words)


def _is_same_word_or_initial(word: str, other: str) -> bool:
    """Return whether two words with the same initial are equal, or one is an abbreviation's capital letter."""
    return word == other or word.isupper() or other.isupper()
