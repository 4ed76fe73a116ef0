"""Tells a person's name from the titles around it, and from texts that are not one name."""

import re

from suyton.domain.name_matching import fold_for_search
from suyton.domain.text.phrase_matching import match_start, normalize_phrase

_GRADE = r"(?:ii|i|1|2)"
_TITLES = (
    # academic and professional
    r"p?gs|tskh|ts|th\.? ?s|ncs|ks|kts|cn|ls|gvc{0,2}|ktv|cnđd|đd|ys|mba|dr|prof|mrs?|ms",
    r"(?:phó )?giáo sư|(?:tiến|thạc) s[ĩỹ](?: khoa học)?|cử nhân|k[ỹĩ] sư|kiến trúc sư|luật sư|nhà báo",
    # medical
    rf"(?:bs|ds)(?:ck ?{_GRADE}?|nt|cc|đk|đh)?|ck\.? ?{_GRADE}|(?:bác|dược|y) s[ĩỹ]|chuyên khoa(?: cấp)? {_GRADE}",
    # military and police
    r"(?:đại|thượng|trung|thiếu) (?:tướng|tá|úy|uý)|(?:thượng|trung|hạ) s[ĩỹ]|binh nh(?:ất|ì)|qncn",
    # honorary and religious
    r"(?:ng|tt|ns|nn)(?:ưt|ut|nd)|ahlđ|(?:nhà giáo|thầy thuốc|nghệ s[ĩỹ]|nghệ nhân)(?: ưu tú| nhân dân)?",
    r"anh hùng lao động|(?:hòa|hoà) thượng|thượng (?:tọa|toạ)|đại đức|linh mục|mục sư",
    # forms of address; the last ones can also be part of a name
    r"mời|đ/c|đ\.c|đc|đồng chí|(?:thầy|cô) giáo|(?:anh|chị|em|cô|thầy|cụ)(?= \w+ \w+ \w)",
)
_TITLE = rf"(?:{'|'.join(_TITLES)})\b"
_LEADING_TITLE = re.compile(rf"{_TITLE}(?!['’])[ .,:/–\n-]*(?=\S+\s\S)", re.IGNORECASE)
_TRAILING_TITLES = re.compile(rf"(?: ?[,(\n] ?| [-–] )(?:{_TITLE}[ .,]*){{1,5}}\)?$", re.IGNORECASE)
_MAX_TITLES = 8


def strip_leading_titles(text: str) -> str:
    """Remove degrees, ranks and honorary titles, as in “PGS.TS. Đại tá Lê Văn An”."""
    for _ in range(_MAX_TITLES):
        if title := _LEADING_TITLE.match(text):
            text = text[title.end() :]
    return text


def strip_trailing_titles(text: str) -> str:
    """Remove the titles from “Lê Văn An, ThS” or “Lê Văn An (BSCKI)”."""
    return _TRAILING_TITLES.sub("", text)


_MAX_WORDS = 5
_WORD = re.compile(r"[^\W\d_]+(?:['’-][^\W\d_]*)*")


def is_single_person_name(text: str) -> bool:
    words = text.split()
    has_two_names = sum(" " in line for line in text.splitlines()) > 1
    return (
        2 <= len(words) <= _MAX_WORDS
        and not has_two_names
        and "và" not in map(str.lower, words[1:])
        and all(_is_name_word(word.title() if text.isupper() else word) for word in words)
    )


def _is_name_word(word: str) -> bool:
    if not (_WORD.fullmatch(word) and word[0].isupper()):
        return False
    may_be_abbreviation = len(word) > 1 and word.isalpha()
    return not may_be_abbreviation or (not word.isupper() and bool(re.search("[aeiouy]", fold_for_search(word))))


_FAMILY_NAME = (
    "(nguyễn|trần|lê|phạm|hoàng|huỳnh|phan|vũ|võ|đặng|bùi|đỗ|hồ|ngô|dương|lý|đinh|trịnh|đào|đoàn|mai|trương|lương"
    "|lâm|hà|cao|tô|tạ|chu|lưu|phùng|vương|nông|triệu|ma|vi|lò|lường|bế|đàm|bàn|la|lục|hứa|sầm|giàng|sùng|vàng"
    r"|thái|châu|quách|kiều|thạch|mạc|\w+ (thị|văn)) \w+"
)


def has_common_family_name(name: str) -> bool:
    """Return whether a name begins with a common family name, or has a usual middle name."""
    return bool(match_start(_FAMILY_NAME, normalize_phrase(name)))
