"""Finds the words of a cell that the parser did not use, so that the import preview can show them."""

import re
from collections.abc import Collection
from functools import lru_cache

from suyton.adapters.spreadsheets.column_guesses import NO_TICK, is_tick
from suyton.adapters.spreadsheets.spreadsheet_format import Column
from suyton.domain.name_matching import fold_for_search
from suyton.domain.text.nominee_cell_parsing import split_person_cell
from suyton.domain.text.phrase_matching import CACHED_TEXTS, trim, trim_name

_LABELS = (
    "và về việc của do theo tại thuộc trực công tác chức vụ ông bà quyết định qđ số ký ngày tháng năm"
    " đã được đạt tặng thưởng nhận danh hiệu thi đua"
    " đột xuất chuyên đề lđtt lđ lao động tiên tiến cá nhân tập thể"
)
"""The words that only join or label values, and those that the cross-field rules replace with a code."""
_LABEL_WORDS = frozenset(f"{_LABELS} {fold_for_search(_LABELS)}".split())
_WORD = re.compile(r"[^\W\d_]+|\d+")


def find_unused_words(column: Column, text: str, used_texts: Collection[str], *, is_name: bool) -> str:
    """Return a cell's text from the first to the last word that is in none of the ``used_texts`` texts."""
    if text in used_texts or is_tick(column.column_patterns, text) or NO_TICK.fullmatch(text):
        return ""

    chunks = _split_into_chunks(text, is_name)
    unused_words = set[str]().union(*(words for _, words in chunks))
    for used_text in used_texts:
        unused_words -= _collect_words(used_text)
    if not unused_words or column.find_choice(text):
        return ""

    unused_positions = [position for position, (_, words) in enumerate(chunks) if words & unused_words]
    return trim(" ".join(chunk for chunk, _ in chunks[unused_positions[0] : unused_positions[-1] + 1]))


@lru_cache(CACHED_TEXTS)
def _split_into_chunks(text: str, is_name: bool) -> list[tuple[str, frozenset[str]]]:
    """Split a cell at spaces into (chunk, its words), without bullets or the titles before a person's name."""
    text = "\n".join(map(trim_name, text.splitlines()))
    if is_name:
        person = split_person_cell(text)
        text = f"{person.name}, {person.post}"
    return [(chunk, _collect_words(chunk)) for chunk in text.split()]


@lru_cache(CACHED_TEXTS)
def _collect_words(text: str) -> frozenset[str]:
    return frozenset(_WORD.findall(text.casefold())) - _LABEL_WORDS
