"""Splits a cell that lists several earlier awards or ratings into one text for each."""

import re
from functools import lru_cache

from suyton.domain.features.history_import.phrase_parsing import (
    guess_rating,
    says_no_award_or_rating,
    split_decision,
    split_off_years,
)
from suyton.domain.record.award_text_parsing import find_award_name
from suyton.domain.text.phrase_matching import trim

_LEADING_YEAR = r"\W*(?i:n[ăa]m( h[ọo]c)? |nh )?\d{4}"
"""A year at the start, perhaps after “year” or “school year”."""
_COMMA_BEFORE_YEAR = r"(?<=[^\d\s]), (?=(?i:n[ăa]m )?\d{4})"
"""A comma between a word and a year."""
_YEAR_THEN_WORD = r"\W*(?i:n[ăa]m )?\d{4}\W+[^\W\d]"
"""A year at the start, followed by a word."""
_BETWEEN_AWARDS = r", |[+&/]| và | [-–] "
"""A comma, a sign, “and” or a dash."""


@lru_cache(4096)
def split_award_cell(text: str) -> list[str]:
    """Split a cell into one text for each award, each with the years that it shares with others."""
    award_texts: list[str] = []
    for line in _split_where_an_award_follows(text, r"\n|;"):
        starts_with_year = bool(re.match(_LEADING_YEAR, line))
        # In “2021: LĐTT, 2022, 2023: CSTĐCS”, each group of years begins anew.
        year_groups = re.split(_COMMA_BEFORE_YEAR, line) if starts_with_year else [line]
        for year_group in year_groups:
            awards = _split_where_an_award_follows(year_group, _BETWEEN_AWARDS, splits_before_year=False)
            years = [split_off_years(split_decision(award).text_before)[0] for award in awards]
            shared_year = ""
            if len([year for year in years if year]) == 1:
                shared_year = years[0] if starts_with_year else years[-1]
            for award, year in zip(awards, years, strict=True):
                award_texts.append(f"{shared_year}: {award}" if shared_year and not year else award)
    return award_texts


def _split_where_an_award_follows(text: str, separators: str, *, splits_before_year: bool = True) -> list[str]:
    """Split a text at each separator that stands between two facts."""
    first_piece, *separators_and_pieces = re.split(f"({separators})", text)
    pieces = [first_piece]
    for separator, piece in zip(separators_and_pieces[::2], separators_and_pieces[1::2], strict=True):
        starts_a_fact = _mentions_award_or_rating(piece) or (
            splits_before_year and re.match(_YEAR_THEN_WORD, piece) and not split_decision(piece).number
        )
        if starts_a_fact and (
            _mentions_award_or_rating(pieces[-1])
            or (splits_before_year and says_no_award_or_rating(trim(split_off_years(pieces[-1])[1])))
        ):
            pieces.append(piece)
        else:
            pieces[-1] += separator + piece
    return pieces


def _mentions_award_or_rating(text: str) -> bool:
    _, text_without_years = split_off_years(split_decision(text).text_before)
    fact_text = trim(text_without_years)
    return bool(find_award_name(text) or find_award_name(fact_text) or guess_rating(fact_text))
