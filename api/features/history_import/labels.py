"""Reads what the titles, group rows and headings of a list of earlier awards say about the rows below them."""

import re
from collections.abc import Callable, Mapping, Sequence
from functools import lru_cache

from suyton.adapters.spreadsheets.column_guesses import NO_TICK, TICK
from suyton.adapters.spreadsheets.headings import Header, is_row_number_heading, normalize_heading_text
from suyton.adapters.spreadsheets.mapping import UNCLEAR_MARK
from suyton.domain.features.history_import.phrases import (
    guess_rating,
    read_decision_symbol,
    split_decision,
    split_off_years,
)
from suyton.domain.record.earlier_awards import count_awards, find_award_name, find_body, is_body_name
from suyton.domain.text.phrases import find_all, match_start, trim
from suyton.domain.text.reservations import says_revoked

FACTS = AWARD, RATING, INITIATIVE = "award", "rating", "initiative"
DECISION = NUMBER, DAY, BODY = "decision_number", "decided_on", "decided_by"
NAME, YEAR = "name", "year"
DETAILS = (YEAR, *DECISION, "kind", "scope")
AWARDING_BODY = "giver"
"""The body or level that a title or heading names. It decides whose award it is, and is not stored."""

_LEVEL = re.compile(r"(?i)\b(?:c[ấa]p (?!khen|quy[ếe]t|c[ôo]ng|k[ýy])|c[ủu]a )(.+)")


def read_year_label(label: str) -> str:
    """Return the years that a title, a group row or a sheet's name gives to its rows."""
    years, rest = split_off_years(split_decision(label).before)
    words = normalize_heading_text(label)
    if (
        not years
        or match_start("căn cứ|theo|(số liệu )?tính đến|mẫu|ghi chú|lưu ý", words)
        or find_all("sinh năm|sn", words)
    ):
        return ""
    is_title = find_all(
        "danh sách|ds|tổng hợp|khen thưởng|thi đua|xếp loại|sáng kiến|có thành tích", words
    ) or find_award_name(rest)
    if not (is_title or re.fullmatch(r"\W*(\w{1,5}\W*)?", trim(rest))):
        return ""
    # A title with several years does not say which of them is a row's.
    listed = re.findall(r"\d{4}", years)
    return UNCLEAR_MARK.join(listed) if len(listed) > 1 and re.search(r"[,;&]| v[àa] ", years, re.IGNORECASE) else years


def read_award_label(label: str) -> str:
    words = normalize_heading_text(label)
    if match_start("căn cứ|ghi chú|lưu ý|tổng( cộng| số)|cộng|trong đó|ông|bà", words):
        return ""
    before = re.sub(
        r"(?i)\(?(ban hành )?k[èe]m( theo)?\W*$|\(\s*(gồm |có )?\d+[^()]{0,20}\)", "", split_decision(label).before
    )
    return find_award_name(split_off_years(before)[1])


def read_decision_label(label: str) -> str:
    """Return the part of a title or group row that gives its decision, or "" if it only cites a legal basis."""
    decision = split_decision(label)
    words = normalize_heading_text(decision.before.replace("(", " "))
    is_decision = find_all(
        "quyết định|q[đd]", normalize_heading_text(label[len(decision.before) :][:40].replace("(", " "))
    )
    is_cited = find_all("căn cứ|mẫu|biểu số", words) or says_revoked(label)
    return label[len(decision.before) :] if decision.number and is_decision and not is_cited else ""


def read_scope_label(label: str) -> str:
    found = re.search(r"(?i)sáng kiến\b.*?\b(cấp (cơ sở|tỉnh|toàn quốc))(?!,| và)", label)
    return found[1] if found else ""


def read_body_label(label: str) -> str:
    """Return the body or level that a label names without an award: “Khen thưởng cấp Bộ”, “II. Bộ Y tế”."""
    annex = re.search(r"(?is)\bk[èe]m theo quy[ếe]t [đd][ịi]nh\b.*?\bc[ủu]a ([^)\n]+)", label)
    if annex and not split_decision(label).number:  # the number is left blank
        return find_body(annex[1])
    text = trim(split_off_years(re.sub(r"\(.*", "", split_decision(label).before))[1])
    if find_award_name(text) or match_start("căn cứ|kèm theo|ghi chú", normalize_heading_text(text)):
        return ""
    if match_start(
        "bộ(?! phận)|thủ tướng|chính phủ|chủ tịch|ủy ban nhân dân|ubnd|tổng liên đoàn|trung ương",
        normalize_heading_text(text),
    ):
        return text
    level = _LEVEL.search(text) if len(find_all("cấp", normalize_heading_text(text))) < 2 else None
    is_level = (
        level and is_body_name(level[0]) and not match_start("của (sở|ban|tỉnh)", normalize_heading_text(level[0]))
    )
    return level[1] if level and is_level else ""


def read_body_remark(remark: str) -> str:
    """Return the body that a remark names, in words or by a decision's number."""
    decision = split_decision(remark)
    named = re.search(r"(?i)\b(?:của|do) (.+)|\b(cấp .+)", remark)
    if named and (is_body_name(named[0]) or (named[1] and named[1][0].isupper())):
        return trim(named[1] or named[2])
    return (decision.number and decision.body) or read_decision_symbol(decision.number) or read_body_label(remark)


@lru_cache(1024)
def read_headings(headings: tuple[str, ...], is_award_column: bool) -> dict[str, str]:
    """Return the year, award, decision and awarding body that a column's headings name."""
    years = [year for text in headings if (year := split_off_years(split_decision(text).before)[0])]
    texts = (
        re.sub(r"(?i)\((các |ghi |số |đánh dấu|năm\b(?! \d))[^()]*\)", "", text) for text in dict.fromkeys(headings)
    )
    names = [trim(split_off_years(split_decision(text).before)[1]) for text in texts]
    first = next((at for at, name in enumerate(names) if count_awards(name) == 1), len(names))
    # “Bằng khen” may stand above “Tỉnh” and “Bộ”, but also above “Năm” and “Số quyết định”.
    award = find_award_name(" ".join(filter(None, names[first : None if is_award_column else first + 1])))
    if not is_award_column and first + 2 < len(names):
        award = find_award_name(" ".join(names[first:-1]))
    awarding_bodies = (
        [awarding_body for text in headings if (awarding_body := read_body_label(text))] if is_award_column else []
    )
    decisions = [decision for text in headings if (decision := read_decision_label(text))]
    found = {YEAR: years[-1:], AWARD: [award], AWARDING_BODY: awarding_bodies[-1:], NUMBER: decisions[-1:]}
    return {name: last[0] for name, last in found.items() if last and last[0]}


def guess_fact_columns(
    header: Header, samples: Mapping[int, Sequence[str]], fields: Mapping[int, str]
) -> dict[int, str]:
    """Guess the field (award, rating, year or decision number) of unmapped columns from their headings and cells."""
    found = {}
    for column, cells in samples.items():
        headings = header.texts.get(column, ())
        if column in fields or any(map(is_row_number_heading, headings)) or _is_remark_heading(headings):
            continue
        named = read_headings(headings, True)
        if (
            AWARD in named
            or _most_cells_match(cells, find_award_name)
            or (YEAR in named and any(map(find_award_name, cells)))
        ):
            found[column] = AWARD
        elif YEAR in named and _most_cells_match(cells, guess_rating):
            found[column] = RATING
        elif _most_cells_match(cells, lambda text: "/" in split_decision(text).number):
            found[column] = NUMBER
        elif YEAR in named and _most_cells_match(cells, lambda text: TICK.fullmatch(text) or NO_TICK.fullmatch(text)):
            found[column] = YEAR
    # Among columns of years, one may be empty, or have only remarks.
    known = {**fields, **found}
    years = [column for column, headings in header.texts.items() if read_headings(headings, True).keys() == {YEAR}]
    for column in (*years, *reversed(years)):
        beside = [known[other] for other in (column - 1, column + 1) if other in years and known.get(other) in FACTS]
        if (
            beside
            and column not in known
            and column not in header.hidden
            and not trim(split_off_years(header.texts[column][-1])[1])
        ):
            known[column] = found[column] = beside[0]
    if INITIATIVE not in fields.values():  # “Cấp công nhận” then is the award's
        found |= {column: BODY for column, name in fields.items() if name == "scope"}
    return found


def _is_remark_heading(headings: Sequence[str]) -> bool:
    return any(
        find_all("ghi chú|đề nghị|đăng ký|tiền thưởng|số tiền|thu hồi|hủy", normalize_heading_text(text))
        for text in headings
    )


def _most_cells_match(cells: Sequence[str], fits: Callable[[str], object]) -> bool:
    return 2 * sum(bool(fits(cell)) for cell in cells) > len(cells)
