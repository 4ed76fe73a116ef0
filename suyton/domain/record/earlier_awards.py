"""Reads which award an office's list means. For several awards, that depends on the body that gave it."""

import re
from collections.abc import Collection, Iterable
from enum import Enum, auto
from functools import lru_cache

from suyton.domain.text.office_phrases import ANY_AWARD, guess_award, normalize_award_phrase
from suyton.domain.text.phrases import (
    MAX_PHRASE_LENGTH,
    find_all,
    find_key_by_start,
    match_start,
    match_whole,
    strip_start,
    trim,
)
from suyton.domain.text.readings import Guessed, NotUnderstood, Read, Reading

BODY_MARK = " – "
"""Joins an award and the body that gave it, as in “Bằng khen – Bộ Y tế”."""


class Giver(Enum):
    UNNAMED = auto()
    """No body is named, or only a People's Committee without its level."""
    THIS_PROVINCE = auto()
    GOVERNMENT = auto()
    GRASSROOTS = auto()
    OTHER = auto()


_FAMILIES = {
    "certificate": "bằng khen",
    "flag": "cờ thi đua( xuất sắc)?|cờ(?= (của )?chính phủ)",
    "medal": "kỷ niệm chương",
    "fighter": "chiến sĩ thi đua",
}
_AWARDS_BY_GIVER = {
    ("certificate", Giver.THIS_PROVINCE): "provincial_certificate_of_merit",
    ("certificate", Giver.GOVERNMENT): "prime_minister_certificate_of_merit",
    ("flag", Giver.THIS_PROVINCE): "provincial_emulation_flag",
    ("flag", Giver.GOVERNMENT): "government_emulation_flag",
    ("medal", Giver.THIS_PROVINCE): "commemorative_medal",
    ("fighter", Giver.THIS_PROVINCE): "provincial_emulation_fighter",
    ("fighter", Giver.GOVERNMENT): "national_emulation_fighter",
    ("fighter", Giver.GRASSROOTS): "grassroots_emulation_fighter",
}
_BEFORE_BODY = r"((của|do|cấp|phó|chủ tịch|kt|tm)\b ?)*"
_AFTER_BODY = r"(cho|về|vì|đã|có (thành|nhiều)|đối với|trong|nhân dịp|đột xuất|chuyên đề|phong trào|công trạng|tặng|ký|ban hành|\d+)\b.*"
_OF_A_DISTRICT = r"(cấp|ủy ban nhân dân) (huyện|quận|thị xã|xã|phường)"
_PRAISE = "(ưu tú|tiêu biểu|danh dự|điển hình|gương mẫu|giỏi)( cấp .*)?$"
"""Ends the name of a title that the rules do not have, such as “Công dân ưu tú”."""
_BODY = (
    r"(của |do )?(bộ|thủ tướng|chính phủ|chủ tịch|giám đốc|hiệu trưởng|ủy ban|sở|ban|tổng|liên đoàn|công đoàn|hội|tỉnh"
    r"|thành phố|huyện|trung ương|tw|đảng|quân khu|công an|cấp (tỉnh|thành phố|bộ|huyện|xã|cơ sở|sở|ngành|nhà nước|trung ương))"
)


def is_body_name(text: str) -> bool:
    """Return whether a text begins like a body that gives awards, or like its level."""
    return bool(match_start(_BODY, normalize_award_phrase(text)))


def depends_on_giver(award: str) -> bool:
    return bool(find_key_by_start(_FAMILIES, normalize_award_phrase(award)))


@lru_cache(4096)
def find_award_name(text: str) -> str:
    """Extract the award that a text names, and append an awarding body that precedes it; return "" for none."""
    text = " ".join(text[:MAX_PHRASE_LENGTH].split())
    if not find_all(ANY_AWARD, normalize_award_phrase(text)):
        return ""
    starts = (word.start() for word in re.finditer(r"\w+", text))
    start = next((at for at in starts if match_start(ANY_AWARD, normalize_award_phrase(text[at:]))), 0)
    name = re.split(r"[”\"]", text[start:])[0] if text[:start].endswith(("“", '"')) else text[start:]
    giver = re.search(r"(?i)(?:.*\b(?:được|do) |^)(.+?) (?:xét |trao )?(?:tặng|công nhận)\b", text[:start])
    body = giver[1] if giver and is_body_name(giver[1]) else trim(text[:start]) if is_body_name(text[:start]) else ""
    return trim(name) + (BODY_MARK + body if body and depends_on_giver(name) else "")


def strip_lead_in(text: str) -> str:
    """Remove words such as “Được tặng danh hiệu” before an award's name. Any others stay, and are asked about."""
    words, name = normalize_award_phrase(text), find_award_name(text)
    rest = strip_start(r"((đã|được|đạt|tặng|thưởng|nhận|công nhận|danh hiệu( thi đua)?|0?1|[a-d])\b ?)*", words)
    return name if name and (match_start(ANY_AWARD, rest) or is_body_name(text)) else text


def count_awards(text: str) -> int:
    return len(find_all(ANY_AWARD, normalize_award_phrase(text)))


class AwardReader:
    """Reads the awards of lists for one province, whose ``names`` include those of the provinces merged into it."""

    def __init__(self, names: Iterable[str], award_ids: Collection[str]) -> None:
        own = "|".join(map(normalize_award_phrase, names))
        is_city = bool(find_all("thành phố", own))
        self._own = rf"(ủy ban nhân dân )?(cấp )?(tỉnh|{'thành phố|' if is_city else ''}{own})( cũ)?"
        self._award_ids = award_ids

    def classify_giver(self, body: str) -> Giver:
        """Classify the words after an award's name, a deciding body, or the symbol in a decision's number."""
        words = strip_start(_BEFORE_BODY, normalize_award_phrase(body))
        ends = find_all(_AFTER_BODY, words)
        words = words[: ends[0].start()].strip() if ends else words
        patterns = {
            Giver.UNNAMED: r"(ủy ban nhân dân|ub)?( (chủ tịch|kt|hc|thi đua khen thưởng))?",
            Giver.THIS_PROVINCE: self._own,
            Giver.GOVERNMENT: r"thủ tướng( chính phủ)?|chính phủ|toàn quốc",
            Giver.GRASSROOTS: r"cơ sở",
        }
        return next((giver for giver, pattern in patterns.items() if match_whole(pattern, words)), Giver.OTHER)

    def read(self, text: str) -> Reading:
        """Read an award's id, or its name if the rules do not have it. Each body follows after `BODY_MARK`."""
        name, *bodies = text.split(BODY_MARK)
        words = normalize_award_phrase(name)
        if count_awards(text) != 1 or not match_start(ANY_AWARD, words):
            is_title = not count_awards(text) and find_all(_PRAISE, words) and len(words.split()) > 2
            return Guessed(text) if is_title else NotUnderstood()
        if family := find_key_by_start(_FAMILIES, words):
            reading = self._read_by_giver(family, [strip_start(_FAMILIES[family], words), *bodies])
        else:
            award_id = guess_award(name)
            # The name of a State order or of a district's award says more than an id would.
            if award_id not in self._award_ids or award_id == "state_order" or find_all(_OF_A_DISTRICT, words):
                return Guessed(text)
            has_more = strip_start(ANY_AWARD, words) and award_id != "letter_of_praise"
            reading = Guessed(award_id) if has_more else Read(award_id)
        if isinstance(reading, Read | Guessed) and reading.value not in self._award_ids:
            return NotUnderstood()
        lacks_accents = name.isascii() and not name.isupper()
        return Guessed(reading.value) if lacks_accents and isinstance(reading, Read) else reading

    def _read_by_giver(self, family: str, bodies: list[str]) -> Reading:
        named = [giver for giver in map(self.classify_giver, bodies) if giver is not Giver.UNNAMED]
        if family == "fighter" and self.classify_giver(bodies[0]) in {Giver.GRASSROOTS, Giver.GOVERNMENT}:
            named = named[:1]  # these titles are the same whoever gives them
        if not named:
            return NotUnderstood() if family == "fighter" else Guessed(_AWARDS_BY_GIVER[family, Giver.THIS_PROVINCE])
        award_id = _AWARDS_BY_GIVER.get((family, named[0])) if len(set(named)) == 1 else None
        return Read(award_id) if award_id else NotUnderstood()
