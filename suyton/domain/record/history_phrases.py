"""Reads the years, days, ratings and awards in lists of earlier awards. A guess is "" if the words cannot tell."""

import re
from datetime import date

from suyton.domain.names import fold_for_search
from suyton.domain.office_phrases import guess_award
from suyton.domain.record.record import RatingLevel
from suyton.domain.rules.terms import CommendationKind

_YEAR = re.compile(r"(?:nam(?: hoc)?)?\W*(\d{4})(?: ?[-/] ?(\d{4}|\d\d))?\W*")
_RATINGS = {
    RatingLevel.NOT_COMPLETED: r"khong hoan thanh( nhiem vu)?|k(hong )?ht(nv)?",
    RatingLevel.EXCELLENT: r"(hoan thanh |ht )?xuat sac( nhiem vu| nv)?|htxs( ?nv)?",
    RatingLevel.GOOD: r"(hoan thanh |ht )?tot( nhiem vu| nv)?|htt( ?nv)?",
    RatingLevel.COMPLETED: r"hoan thanh( nhiem vu)?|ht( ?nv)?",
}
_SCOPES = {"national": "toan quoc|quoc gia|nha nuoc", "provincial": "tinh|thanh pho", "grassroots": "co so|huyen"}
_KINDS = {CommendationKind.SUDDEN: "dot xuat", CommendationKind.MOVEMENT: "chuyen de|phong trao"}
_PROVINCIAL_BODY = re.compile(
    r"((chu tich|ct) )?((ubnd|uy ban nhan dan)( (tinh|thanh pho|tp)\b.*)?|(cap )?(tinh|thanh pho)(?! (uy|doan)\b)\b.*)"
)
_OF_A_DISTRICT = re.compile(r"\b(cap|ubnd|uy ban nhan dan) (huyen|quan|thi xa|xa|phuong)\b")
_DISCIPLINE = re.compile(
    r"\W*(bi |hinh thuc |xu ly )*(ky luat|ki luat|khien trach|canh cao|ha bac luong|giang chuc|cach chuc|buoc thoi viec)\b"
)


def _fold(text: str) -> str:
    return " ".join(fold_for_search(text).split())


def parse_award_year(text: str) -> int | None:
    """Read “2023”, or a school year or period such as “2022-2023”, which counts for the year in which it ends."""
    found = _YEAR.fullmatch(_fold(text))
    if not found:
        return None
    first, end = int(found[1]), found[2] or found[1]
    last = int(end) if len(end) > 2 else first + (int(end) - first) % 100
    return last if 0 <= last - first <= 10 else None


def parse_day(text: str) -> date | None:
    """Read “15/01/2020”, “2020-01-15” or “ngày 15 tháng 1 năm 2020”."""
    numbers = re.findall(r"\d+", text[:100])[:3]
    if len(numbers) < 3 or 4 not in {len(numbers[0]), len(numbers[2])}:
        return None
    try:
        return date(*map(int, numbers if len(numbers[0]) == 4 else reversed(numbers)))
    except (ValueError, OverflowError):
        return None


def guess_rating(text: str) -> str:
    words = _fold(text)
    return next((level.value for level, pattern in _RATINGS.items() if re.fullmatch(pattern, words)), "")


def guess_initiative_scope(text: str) -> str:
    words = _fold(text)
    return next((scope for scope, pattern in _SCOPES.items() if re.search(rf"\b({pattern})\b", words)), "")


def guess_commendation_kind(text: str) -> str:
    words = _fold(text)
    return next((kind.value for kind, pattern in _KINDS.items() if re.search(rf"\b({pattern})\b", words)), "")


def guess_earlier_award(text: str) -> str:
    """Guess an award's id. State orders and districts' awards have none, since their names say more than an id."""
    award_id = guess_award(text)
    return "" if award_id == "state_order" or _OF_A_DISTRICT.search(_fold(text)) else award_id


def names_disciplinary_measure(text: str) -> bool:
    return bool(_DISCIPLINE.match(_fold(text)))


def is_day_before_period(day: date, period: str) -> bool:
    """Return whether a day precedes the year, or the first year of a period such as “2022-2023”."""
    found = re.search(r"\d{4}", period)
    return bool(found and day.year < int(found[0]))


def is_provincial_body(name: str) -> bool:
    """Return whether a deciding body is a province's People's Committee or its Chairman."""
    return bool(_PROVINCIAL_BODY.fullmatch(_fold(name)))
