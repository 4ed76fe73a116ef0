"""Reads what the titles, group rows and headings of a list of earlier awards say about the rows below them."""

import re
from collections.abc import Sequence
from functools import lru_cache

from suyton.adapters.spreadsheets.headings import normalize_heading_text
from suyton.adapters.spreadsheets.user_mapping import UNCLEAR_MARK
from suyton.domain.features.history_import.phrase_parsing import (
    find_stated_year,
    guess_rating,
    read_decision_symbol,
    split_decision,
    split_off_years,
)
from suyton.domain.record.award_text_parsing import count_awards, find_award_name, find_body, is_body_name
from suyton.domain.text.phrase_matching import find_all, match_start, match_whole, normalize_phrase, trim
from suyton.domain.text.refusal_phrases import says_revoked

FACTS = AWARD, RATING, INITIATIVE = "award", "rating", "initiative"
DECISION = NUMBER, DAY, BODY = "decision_number", "decided_on", "decided_by"
NAME = "name"
YEAR = "year"
DETAILS = (YEAR, *DECISION, "kind", "scope")
AWARDING_BODY = "giver"
"""The body or level that a title or heading names. It decides whose award it is, and is not stored."""
RATING_HEADING = "(kết quả |mức )?(xếp loại|đánh giá|phân loại)|mức độ hoàn thành"
"""“Rating”, “assessment”, “classification” or “level of completion”."""
INITIATIVE_HEADING = "(tên )?(sáng kiến|đề tài)"
"""“Initiative” or “research project”."""

_LEVEL = re.compile(r"(?i)\b(?:c[ấa]p (?!khen|quy[ếe]t|c[ôo]ng|k[ýy])|c[ủu]a )(.+)")
"""The words after “level” or “of”."""
_GROUNDS = "thành tích|công trạng|nội dung|trích yếu|lý do|căn cứ|tiêu chuẩn|điều kiện|minh chứng"
"""Achievements, merits, content, abstract, reason, basis, standard, condition or evidence."""
_RESULT = (
    r"(kết quả|kết luận|ý kiến)( (xét|bình|họp|bỏ phiếu|thẩm định|phê|duyệt|công nhận|của|hội đồng|cuối cùng)\b.*)?"
    r"|hội đồng\b.*"
)
"""The result, conclusion or opinion of a review, meeting, vote or council."""

_CITATION_OR_NOTE = "căn cứ|theo|(số liệu )?tính đến|mẫu|ghi chú|lưu ý"
"""“Pursuant to”, “according to”, “figures as of”, “form” or “note”."""
_BORN_IN = "sinh năm|sn"
"""“Born in”."""
_ATTACHED_TO = "(ban hành )?kèm|theo"
"""“Issued with” or “according to”."""
_LIST_TITLE_WORDS = "danh sách|ds|tổng hợp|khen thưởng|thi đua|xếp loại|sáng kiến|có thành tích"
"""“List”, “summary”, “commendation”, “emulation”, “rating”, “initiative” or “with achievements”."""
_LIST_SEPARATOR = r"[,;&]| v[àa] "
"""A comma, a semicolon, an ampersand or “and”."""
_NOTE_TOTAL_OR_PERSON = "căn cứ|ghi chú|lưu ý|tổng( cộng| số)|cộng|trong đó|ông|bà"
"""“Pursuant to”, “note”, “total”, “of which”, “Mr” or “Ms”."""
_ANNEX_WORDS_OR_COUNT = r"(?i)\(?(ban hành )?k[èe]m( theo)?\W*$|\(\s*(gồm |có )?\d+[^()]{0,20}\)"
"""A trailing “issued with”, or a count in brackets."""
_DECISION_WORD = "quyết định|q[đd]"
"""“Decision”, or its abbreviation."""
_CITATION_OR_FORM = "căn cứ|mẫu|biểu số"
"""“Pursuant to”, “form” or “table number”."""
_INITIATIVE_LEVEL = r"(?i)sáng kiến\b.*?\b(cấp (cơ sở|tỉnh|toàn quốc))(?!,| và)"
"""“Initiative”, and later a single level: grassroots, provincial or national."""
_ANNEX_OF_BODY = r"(?is)\bk[èe]m theo quy[ếe]t [đd][ịi]nh\b.*?\bc[ủu]a ([^)\n]+)"
"""“Attached to decision … of”, and the body."""
_CITATION_OR_PROPOSAL = "căn cứ|kèm theo|ghi chú|(xét|theo) đề nghị"
"""“Pursuant to”, “attached to”, “note” or “on the proposal of”."""
_HIGHER_BODY = "bộ(?! phận)|thủ tướng|chính phủ|chủ tịch|ủy ban nhân dân|ubnd|tổng liên đoàn|trung ương"
"""A ministry, the Prime Minister, the Government, a chairman, a People's Committee or a central organisation."""
_LEVEL_WORD = "cấp"
"""“Level”."""
_OF_LOCAL_OFFICE = "của (sở|ban|tỉnh)"
"""“Of the department”, “of the board” or “of the province”."""
_PROPOSAL_WORD = "đề nghị"
"""“Propose”."""
_BODY_OR_LEVEL = r"(?i)\b(?:của|do) (.+)|\b(cấp .+)"
"""The words after “of” or “by” (group 1), or “level …” (group 2)."""
_FILLING_HINT = r"(?i)\((các |ghi |số |đánh dấu|năm\b(?! \d))[^()]*\)"
"""A hint in brackets on how to fill the column, such as “(tick)” or “(year)”."""
_BRACKET_OR_RATING_PREFIX = r"(?i)\(.*|^(x[ếe]p |m[ứu]c |lo[ạa]i )+"
"""All from an opening bracket on, or a leading “rated”, “level” or “grade”."""


def read_year_label(title_text: str) -> str:
    """Return the years that a title, a group row or a sheet's name gives to its rows."""
    decision = split_decision(title_text)
    years_text, text_without_years = split_off_years(decision.text_before)
    phrase = normalize_heading_text(title_text)
    if match_start(_CITATION_OR_NOTE, phrase) or find_all(_BORN_IN, phrase):
        return ""
    if not years_text:
        # The line that cites an annex's decision must not replace the year of the title above it.
        is_own_decision = read_decision_label(title_text) and not match_start(
            _ATTACHED_TO, normalize_phrase(title_text)
        )
        return find_stated_year(title_text, decision.date_text) if is_own_decision else ""

    is_title = find_all(_LIST_TITLE_WORDS, phrase) or find_award_name(text_without_years)
    has_at_most_one_short_word = re.fullmatch(r"\W*(\w{1,5}\W*)?", trim(text_without_years))
    if not (is_title or has_at_most_one_short_word):
        return ""

    # A title with several years does not say which of them is a row's.
    listed_years = re.findall(r"\d{4}", years_text)
    return (
        UNCLEAR_MARK.join(listed_years)
        if len(listed_years) > 1 and re.search(_LIST_SEPARATOR, years_text, re.IGNORECASE)
        else years_text
    )


def read_award_label(title_text: str) -> str:
    phrase = normalize_heading_text(title_text)
    if match_start(_NOTE_TOTAL_OR_PERSON, phrase):
        return ""
    text_before_decision = re.sub(_ANNEX_WORDS_OR_COUNT, "", split_decision(title_text).text_before)
    _, text_without_years = split_off_years(text_before_decision)
    return find_award_name(text_without_years)


def read_decision_label(title_text: str) -> str:
    """Return the part of a title or group row that gives its decision, or "" if it only cites a legal basis."""
    decision = split_decision(title_text)
    phrase = normalize_heading_text(decision.text_before.replace("(", " "))
    decision_text = title_text[len(decision.text_before) :]
    is_decision = find_all(_DECISION_WORD, normalize_heading_text(decision_text[:40].replace("(", " ")))
    is_cited = find_all(_CITATION_OR_FORM, phrase) or says_revoked(title_text)
    return decision_text if decision.number and is_decision and not is_cited else ""


def read_scope_label(title_text: str) -> str:
    match = re.search(_INITIATIVE_LEVEL, title_text)
    return match[1] if match else ""


def read_body_label(title_text: str) -> str:
    """Return the body or level that a label names without an award: “Khen thưởng cấp Bộ”, “II. Bộ Y tế”."""
    annex_match = re.search(_ANNEX_OF_BODY, title_text)
    if annex_match and not split_decision(title_text).number:  # the number is left blank
        return find_body(annex_match[1])

    text_before_bracket = re.sub(r"\(.*", "", split_decision(title_text).text_before)
    _, text_without_years = split_off_years(text_before_bracket)
    text = trim(text_without_years)
    if find_award_name(text) or match_start(_CITATION_OR_PROPOSAL, normalize_heading_text(text)):
        return ""
    if match_start(
        _HIGHER_BODY,
        normalize_heading_text(text),
    ):
        return text

    level_match = _LEVEL.search(text) if len(find_all(_LEVEL_WORD, normalize_heading_text(text))) < 2 else None
    is_level = (
        level_match
        and is_body_name(level_match[0])
        and not match_start(_OF_LOCAL_OFFICE, normalize_heading_text(level_match[0]))
    )
    return level_match[1] if level_match and is_level else ""


def read_body_remark(remark: str) -> str:
    """Return the body that a remark names, in words or by a decision's number."""
    if find_all(_PROPOSAL_WORD, normalize_heading_text(remark)):  # that body only proposed it
        return ""
    decision = split_decision(remark)
    body_match = re.search(_BODY_OR_LEVEL, remark)
    if body_match and (is_body_name(body_match[0]) or (body_match[1] and body_match[1][0].isupper())):
        return trim(body_match[1] or body_match[2])
    return (decision.number and decision.body) or read_decision_symbol(decision.number) or read_body_label(remark)


@lru_cache(1024)
def read_headings(headings: tuple[str, ...], is_award_column: bool) -> dict[str, str]:
    """Return the year, award, decision and awarding body that a column's headings name."""
    values_by_field = {YEAR: "", AWARD: _read_award_heading(headings, is_award_column), AWARDING_BODY: "", NUMBER: ""}
    for heading in headings:  # the lowest heading that names a field counts
        year, _ = split_off_years(split_decision(heading).text_before)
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
        text_without_hints = re.sub(_FILLING_HINT, "", heading)
        _, name = split_off_years(split_decision(text_without_hints).text_before)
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
    texts = [trim(re.sub(_BRACKET_OR_RATING_PREFIX, "", split_off_years(heading)[1])) for heading in headings]
    candidates = [*texts[-1:], " ".join(texts[-2:])]
    if len(texts) > 1 and not texts[-1]:
        candidates.append(texts[-2])
    return next(filter(guess_rating, candidates), "")


def is_grounds_heading(headings: Sequence[str]) -> bool:
    """Return whether a column says what an award was given for."""
    return bool(find_all(_GROUNDS, normalize_heading_text(" ".join(headings))))


def is_result_heading(headings: Sequence[str]) -> bool:
    """Return whether a column holds the outcome of considering the award that its row or title names."""
    phrase = normalize_heading_text(" ".join(dict.fromkeys(headings)))
    return bool(match_whole(_RESULT, phrase)) and not read_headings(tuple(headings), is_award_column=True).keys() & {
        YEAR,
        AWARD,
    }
