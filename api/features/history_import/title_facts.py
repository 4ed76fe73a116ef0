"""Reads what the titles, group rows and headings of a list of earlier awards say about the rows below them."""

import re
from collections.abc import Sequence
from functools import lru_cache

from suyton.adapters.spreadsheets.headings import normalize_heading_text
from suyton.adapters.spreadsheets.user_mapping import UNCLEAR_MARK
from suyton.domain.features.history_import.phrases import (
    find_stated_year,
    guess_rating,
    read_decision_symbol,
    split_decision,
    split_off_years,
)
from suyton.domain.record.earlier_awards import count_awards, find_award_name, find_body, is_body_name
from suyton.domain.text.phrases import find_all, match_start, match_whole, normalize_phrase, trim
from suyton.domain.text.refusal_phrases import says_revoked

FACTS = AWARD, RATING, INITIATIVE = "award", "rating", "initiative"
DECISION = NUMBER, DAY, BODY = "decision_number", "decided_on", "decided_by"
NAME = "name"
YEAR = "year"
DETAILS = (YEAR, *DECISION, "kind", "scope")
AWARDING_BODY = "giver"
"""The body or level that a title or heading names. It decides whose award it is, and is not stored."""
RATING_HEADING = "(kết quả |mức )?(xếp loại|đánh giá|phân loại)|mức độ hoàn thành"
INITIATIVE_HEADING = "(tên )?(sáng kiến|đề tài)"

_LEVEL = re.compile(r"(?i)\b(?:c[ấa]p (?!khen|quy[ếe]t|c[ôo]ng|k[ýy])|c[ủu]a )(.+)")
_GROUNDS = "thành tích|công trạng|nội dung|trích yếu|lý do|căn cứ|tiêu chuẩn|điều kiện|minh chứng"
_RESULT = (
    r"(kết quả|kết luận|ý kiến)( (xét|bình|họp|bỏ phiếu|thẩm định|phê|duyệt|công nhận|của|hội đồng|cuối cùng)\b.*)?"
    r"|hội đồng\b.*"
)


def read_year_label(label: str) -> str:
    """Return the years that a title, a group row or a sheet's name gives to its rows."""
    decision = split_decision(label)
    years, rest = split_off_years(decision.before)
    words = normalize_heading_text(label)
    if match_start("căn cứ|theo|(số liệu )?tính đến|mẫu|ghi chú|lưu ý", words) or find_all("sinh năm|sn", words):
        return ""
    if not years:
        # The line that cites an annex's decision must not replace the year of the title above it.
        is_own_decision = read_decision_label(label) and not match_start(
            "(ban hành )?kèm|theo", normalize_phrase(label)
        )
        return find_stated_year(label, decision.day) if is_own_decision else ""

    is_title = find_all(
        "danh sách|ds|tổng hợp|khen thưởng|thi đua|xếp loại|sáng kiến|có thành tích", words
    ) or find_award_name(rest)
    has_at_most_one_short_word = re.fullmatch(r"\W*(\w{1,5}\W*)?", trim(rest))
    if not (is_title or has_at_most_one_short_word):
        return ""

    # A title with several years does not say which of them is a row's.
    listed_years = re.findall(r"\d{4}", years)
    return (
        UNCLEAR_MARK.join(listed_years)
        if len(listed_years) > 1 and re.search(r"[,;&]| v[àa] ", years, re.IGNORECASE)
        else years
    )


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
    match = re.search(r"(?i)sáng kiến\b.*?\b(cấp (cơ sở|tỉnh|toàn quốc))(?!,| và)", label)
    return match[1] if match else ""


def read_body_label(label: str) -> str:
    """Return the body or level that a label names without an award: “Khen thưởng cấp Bộ”, “II. Bộ Y tế”."""
    annex_match = re.search(r"(?is)\bk[èe]m theo quy[ếe]t [đd][ịi]nh\b.*?\bc[ủu]a ([^)\n]+)", label)
    if annex_match and not split_decision(label).number:  # the number is left blank
        return find_body(annex_match[1])

    text = trim(split_off_years(re.sub(r"\(.*", "", split_decision(label).before))[1])
    if find_award_name(text) or match_start("căn cứ|kèm theo|ghi chú|(xét|theo) đề nghị", normalize_heading_text(text)):
        return ""
    if match_start(
        "bộ(?! phận)|thủ tướng|chính phủ|chủ tịch|ủy ban nhân dân|ubnd|tổng liên đoàn|trung ương",
        normalize_heading_text(text),
    ):
        return text

    level_match = _LEVEL.search(text) if len(find_all("cấp", normalize_heading_text(text))) < 2 else None
    is_level = (
        level_match
        and is_body_name(level_match[0])
        and not match_start("của (sở|ban|tỉnh)", normalize_heading_text(level_match[0]))
    )
    return level_match[1] if level_match and is_level else ""


def read_body_remark(remark: str) -> str:
    """Return the body that a remark names, in words or by a decision's number."""
    if find_all("đề nghị", normalize_heading_text(remark)):  # that body only proposed it
        return ""
    decision = split_decision(remark)
    body_match = re.search(r"(?i)\b(?:của|do) (.+)|\b(cấp .+)", remark)
    if body_match and (is_body_name(body_match[0]) or (body_match[1] and body_match[1][0].isupper())):
        return trim(body_match[1] or body_match[2])
    return (decision.number and decision.body) or read_decision_symbol(decision.number) or read_body_label(remark)


@lru_cache(1024)
def read_headings(headings: tuple[str, ...], is_award_column: bool) -> dict[str, str]:
    """Return the year, award, decision and awarding body that a column's headings name."""
    values_by_field = {YEAR: "", AWARD: _read_award_heading(headings, is_award_column), AWARDING_BODY: "", NUMBER: ""}
    for heading in headings:  # the lowest heading that names a field counts
        year, _ = split_off_years(split_decision(heading).before)
        if year:
            values_by_field[YEAR] = year
        if is_award_column and (awarding_body := read_body_label(heading)):
            values_by_field[AWARDING_BODY] = awarding_body
        if decision := read_decision_label(heading):
            values_by_field[NUMBER] = decision
    return {field_id: value for field_id, value in values_by_field.items() if value}


def _read_award_heading(headings: tuple[str, ...], is_award_column: bool) -> str:
    """Return the award that a column's headings name, or ""."""
    names = []
    for heading in dict.fromkeys(headings):
        text_without_hints = re.sub(r"(?i)\((các |ghi |số |đánh dấu|năm\b(?! \d))[^()]*\)", "", heading)
        _, name = split_off_years(split_decision(text_without_hints).before)
        names.append(trim(name))
    award_position = next((position for position, name in enumerate(names) if count_awards(name) == 1), len(names))
    names_from_award = names[award_position:]

    # “Bằng khen” may stand above “Tỉnh” and “Bộ”, but also above “Năm” and “Số quyết định”.
    if is_award_column:
        return find_award_name(" ".join(filter(None, names_from_award)))
    if len(names_from_award) > 2:
        return find_award_name(" ".join(names_from_award[:-1]))
    return find_award_name(names_from_award[0] if names_from_award else "")


@lru_cache(1024)
def read_rating_heading(headings: tuple[str, ...]) -> str:
    """Return the rating that a column's headings name, as they write it, or ""."""
    texts = [
        trim(re.sub(r"(?i)\(.*|^(x[ếe]p |m[ứu]c |lo[ạa]i )+", "", split_off_years(heading)[1])) for heading in headings
    ]
    candidates = [*texts[-1:], " ".join(texts[-2:])]
    if len(texts) > 1 and not texts[-1]:
        candidates.append(texts[-2])
    return next(filter(guess_rating, candidates), "")


def is_grounds_heading(headings: Sequence[str]) -> bool:
    """Return whether a column says what an award was given for."""
    return bool(find_all(_GROUNDS, normalize_heading_text(" ".join(headings))))


def is_result_heading(headings: Sequence[str]) -> bool:
    """Return whether a column holds the outcome of considering the award that its row or title names."""
    words = normalize_heading_text(" ".join(dict.fromkeys(headings)))
    return bool(match_whole(_RESULT, words)) and not read_headings(tuple(headings), True).keys() & {YEAR, AWARD}
