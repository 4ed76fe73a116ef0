"""Guesses which award, year and deciding body the phrases in a spreadsheet mean.

Each guess is shown to the user, who can correct it. A function returns "" if the words cannot tell.
"""

import re
from collections.abc import Iterable
from functools import lru_cache

from suyton.domain.name_matching import fold_for_search
from suyton.domain.text.abbreviations import ABBREVIATIONS
from suyton.domain.text.phrase_matching import (
    CACHED_TEXTS,
    find_all,
    find_key_by_start,
    match_start,
    match_whole,
    normalize_phrase,
    strip_start,
)

_ABBREVIATIONS = {
    **{fold_for_search(short): long for short, long in ABBREVIATIONS.items()},
    "cs": "cơ sở",
    "tdcs": "thi đua cơ sở",
    "ct": "chủ tịch",
    "ctubnd": "chủ tịch ủy ban nhân dân",
    "hc": "huân chương",
    "hcld": "huân chương lao động",
    "knc": "kỷ niệm chương",
    "ctd": "cờ thi đua",
    "td": "thi đua",
    "ttg": "thủ tướng",
    "cp": "chính phủ",
}


@lru_cache(CACHED_TEXTS)
def normalize_award_phrase(text: str) -> str:
    return normalize_phrase(text, _ABBREVIATIONS)


_AFTER_AWARD_NAME = r"( (năm|giai đoạn|cho|đối với|gồm|có|đã|về|trong|\d+)\b.*)?$"
"""What may follow an award's name without changing it."""
_PROVINCE = (
    r"( của)?(( chủ tịch)?( ủy ban nhân dân)?( cấp)? (tỉnh|thành phố)(?! (ủy|đoàn|hội)\b)"
    r"| cấp bộ .*tỉnh| chủ tịch ủy ban nhân dân$| ủy ban nhân dân$)"
)
_AWARDS = {
    "prime_minister_certificate_of_merit": r"bằng khen( của)? (thủ tướng|chính phủ)",
    "provincial_certificate_of_merit": rf"bằng khen( đột xuất| chuyên đề)?({_PROVINCE}|{_AFTER_AWARD_NAME})",
    "government_emulation_flag": r"cờ( thi đua)?( của)?( thủ tướng)? chính phủ",
    "provincial_emulation_flag": rf"cờ thi đua( xuất sắc)?({_PROVINCE}|{_AFTER_AWARD_NAME})",
    "national_emulation_fighter": r"chiến sĩ thi đua toàn quốc",
    "grassroots_emulation_fighter": r"chiến sĩ thi đua( cấp)? cơ sở",
    "provincial_emulation_fighter": rf"chiến sĩ thi đua{_PROVINCE}",
    "excellent_labour_collective": r"(tập thể )?lao động xuất sắc",
    "advanced_labour_collective": r"tập thể lao động tiên tiến",
    "advanced_worker": r"lao động tiên tiến",
    "letter_of_praise": r"giấy khen",
    "commemorative_medal": rf"kỷ niệm chương({_PROVINCE}|{_AFTER_AWARD_NAME})",
    "cultural_family": r"gia đình văn hóa",
    "cultural_village": r"(thôn|tổ dân phố|thôn tổ dân phố) văn hóa",
    "state_order": r"huân chương|huy chương",
}
ANY_AWARD = (
    r"bằng khen|giấy khen|cờ (thi đua|(của )?chính phủ)|chiến sĩ (thi đua|tiên tiến)"
    r"|(tập thể )?lao động (tiên tiến|xuất sắc)|huân chương|huy (chương|hiệu)|kỷ niệm chương|anh hùng|giải thưởng"
    r"|(thầy thuốc|nhà giáo|nghệ \w+) (ưu tú|nhân dân)|đơn vị (quyết thắng|tiên tiến)"
    r"|(gia đình|thôn|tổ dân phố) văn hóa"
)
_LEAD_IN = (
    r"((ds|danh sách) ((?!không )\w+ ){1,15}?đề nghị )?((phần|mục) \w+ |(ds|danh sách|trích ngang|tổng hợp|các|đối với"
    r"|cá nhân|và|được|đề nghị|(bình )?xét|tặng|thưởng|công nhận|danh hiệu( thi đua)?|hình thức|khen thưởng|\d+"
    r"|tập thể(?! lao động)|(chủ tịch )?ủy ban nhân dân tỉnh|giám đốc( sở)?|thủ tướng chính phủ) )*"
)
"""Words before an award's name: “Danh sách cá nhân đề nghị tặng danh hiệu”."""


def _strip_words_before_award(text: str) -> str:
    return strip_start(_LEAD_IN, normalize_award_phrase(text))


def guess_award(text: str) -> str:
    """Guess an award's id from a name such as “Bằng khen của Chủ tịch UBND tỉnh Bắc Kạn”."""
    phrase = _strip_words_before_award(text)
    if len(find_all(ANY_AWARD, phrase)) > 1:
        return ""
    if match_start("bằng khen", phrase) and find_all("thủ tướng", normalize_award_phrase(text)):
        return "prime_minister_certificate_of_merit"
    return find_key_by_start(_AWARDS, phrase)


_HEAD = (
    r"((phó |quyền )?(tổng )?giám đốc|thủ trưởng|(hiệu|cục|chi cục|viện) trưởng|trưởng|chánh|chủ tịch)"
    r"( (sở|ban|đơn vị|cơ quan))?"
)


def is_head_of_unit(deciding_body: str, unit_names: Iterable[str]) -> bool:
    """Return whether a deciding body such as “Giám đốc Sở Y tế”, or just “Giám đốc”, means this unit or its head."""
    names_pattern = "|".join(normalize_award_phrase(name) for name in unit_names if name)
    unit_pattern = rf"(ủy ban nhân dân )?({names_pattern})( (tỉnh|thành phố)\b.*)?"
    return bool(
        match_whole(rf"{_HEAD}|sở|đơn vị|cơ quan|({_HEAD} )?{unit_pattern}", normalize_award_phrase(deciding_body))
    )


def get_label_if_names_award(label: str) -> str:
    """Return a title or group label if it begins with the name of any award, even one not in the rules; else ""."""
    return " ".join(label.split()) if match_start(ANY_AWARD, _strip_words_before_award(label)) else ""


_CITES_OTHER_PAPER = "căn cứ|(kèm )?theo"


def read_title_years(title: str) -> list[int]:
    """Read the years that a title such as “Danh sách đề nghị năm học 2023-2024” is for, leaving out dates."""
    phrase = normalize_award_phrase(title)
    title_with_years = r"(?:danh sách|ds|đề nghị|khen thưởng|thi đua)\b.*?(?<!tháng \d )(?<!tháng \d\d )\bnăm(?: học)?"
    matches = find_all(rf"{title_with_years}((?: 20\d\d\b)+)", phrase)
    return (
        [int(year) for year in matches[0][1].split()] if matches and not match_start(_CITES_OTHER_PAPER, phrase) else []
    )


def read_title_school_year(title: str) -> int | None:
    """Read the year in which a title's school year ends: 2024 for “Năm học 2023-2024”.

    Return None if it names no school year, or names one beside a calendar year.
    """
    phrase = normalize_award_phrase(title)
    matches = find_all(r"(?:năm học|nh) 20\d\d (?:20)?(\d\d)", phrase)
    names_both_kinds = find_all(r"năm 20\d\d và năm học|\d\d và năm 20\d\d", phrase)
    if not matches or names_both_kinds or match_start(_CITES_OTHER_PAPER, phrase):
        return None
    return int(f"20{matches[0][1]}")


def split_awards(text: str) -> list[str]:
    """Split a cell such as “LĐTT, Giấy khen của Sở Văn hóa, Thể thao và Du lịch” into awards."""
    first_piece, *separators_and_pieces = re.split(r"(\s*[,;+&/\n]\s*| và | - )", text)
    awards = [first_piece]
    for separator, piece in zip(separators_and_pieces[::2], separators_and_pieces[1::2], strict=True):
        if get_label_if_names_award(piece) and get_label_if_names_award(awards[-1]):
            awards.append(piece)
        else:
            awards[-1] += separator + piece
    return [re.sub(r"^\d[.)] ", "", award.strip(" -–+•;,.\n")) for award in awards]
