"""Looks up cited articles in the legal texts stored in ``instruments/``."""

import re
from functools import cache
from pathlib import Path

_TEXTS = Path(__file__).parent / "instruments"
_CITATION = re.compile(
    r"(?:Luật|Nghị định|Thông tư|Quyết định) (?P<number>\S+)"
    r" Điều (?P<article>\d+)(?: khoản (?P<clause>\d+))?"
)


@cache
def read_cited_text(citation: str) -> str:
    """Return the text cited as “Luật 06/2022/QH15 Điều 26 khoản 1”, or "" if unavailable."""
    match = _CITATION.fullmatch(citation)
    if match is None:
        return ""
    article_text = _load_articles(match["number"]).get(match["article"], "")
    return _split_by_heading(r"^(\d+)\. ", article_text).get(match["clause"], "") if match["clause"] else article_text


def find_cited_instrument(citation: str) -> str:
    """Return “Luật 06/2022/QH15” for “Luật 06/2022/QH15 Điều 26”, or "" if the citation has another form."""
    match = _CITATION.fullmatch(citation)
    return citation[: match.end("number")] if match else ""


@cache
def _load_articles(instrument_number: str) -> dict[str, str]:
    file = _TEXTS / f"{instrument_number.replace('/', '-')}.txt"
    if not file.is_file():
        return {}
    return _split_by_heading(r"^Điều (\d+)\. ", file.read_text("utf-8").replace("\u00a0", " "))


def _split_by_heading(heading: str, text: str) -> dict[str, str]:
    parts = re.split(heading, text, flags=re.MULTILINE)
    return dict(zip(parts[1::2], parts[2::2], strict=True))
