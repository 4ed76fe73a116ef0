"""Works out which award a spreadsheet's text means. For several awards, that depends on the awarding body."""

import re
from collections.abc import Collection, Iterable
from enum import Enum, auto
from functools import lru_cache

from suyton.domain.text.award_guessing import ANY_AWARD, guess_award, normalize_award_phrase
from suyton.domain.text.nominee_cell_parsing import is_unit_name
from suyton.domain.text.parse_results import Guessed, NotUnderstood, Read, Reading
from suyton.domain.text.phrase_matching import (
    MAX_PHRASE_LENGTH,
    find_all,
    find_key_by_start,
    match_start,
    match_whole,
    strip_start,
    trim,
)

BODY_MARK = " – "
"""Joins an award and the body that gave it, as in “Bằng khen – Bộ Y tế”."""


class AwardingBody(Enum):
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
_AWARDS_BY_BODY = {
    ("certificate", AwardingBody.THIS_PROVINCE): "provincial_certificate_of_merit",
    ("certificate", AwardingBody.GOVERNMENT): "prime_minister_certificate_of_merit",
    ("flag", AwardingBody.THIS_PROVINCE): "provincial_emulation_flag",
    ("flag", AwardingBody.GOVERNMENT): "government_emulation_flag",
    ("medal", AwardingBody.THIS_PROVINCE): "commemorative_medal",
    ("fighter", AwardingBody.THIS_PROVINCE): "provincial_emulation_fighter",
    ("fighter", AwardingBody.GOVERNMENT): "national_emulation_fighter",
    ("fighter", AwardingBody.GRASSROOTS): "grassroots_emulation_fighter",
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
_PLAINLY_OTHER = (
    r"bộ(?! .*\btỉnh\b)|tổng (liên đoàn|cục)|liên đoàn|công đoàn|hội(?! đồng)|(ban chấp hành )?trung ương|quân khu"
    r"|(tỉnh|thành|huyện) (ủy|đoàn)"
)
"""The bodies that give none of the awards that the rules have."""
_PURPOSE = r"v/v|v[ềe] vi[ệe]c|v[ềe] th[àa]nh t[íi]ch|(đã )?có (nhiều )?thành tích|(?-i:vì)|nhân dịp"
_PURPOSE_AFTER_BODY = re.compile(
    rf"(?i)^(\d+|về|cho|đã|gồm|trong|đối với|tặng|khen thưởng|công nhận|đột xuất|chuyên đề)\b|\b({_PURPOSE})\b"
    r"| (xét |trao )?(tặng|ký|cấp|ban hành)$"
)


@lru_cache(4096)
def find_body(text: str) -> str:
    """Extract the awarding body's name from a text, dropping any words that say what the award was for."""
    text = re.sub(r"(?i)^(c[ủu]a|do) ", "", trim(text))
    if not (purpose_match := _PURPOSE_AFTER_BODY.search(text)):
        return text
    tails = (
        text[separator.end() :] for separator in re.finditer(r"(?i)\b(của|do) |[,;] | [-–] ", text[:MAX_PHRASE_LENGTH])
    )
    body_tail = next((tail for tail in tails if tail[:1].isupper() or is_body_name(tail)), "")
    return trim(text[: purpose_match.start()]) or (body_tail and find_body(body_tail))


@lru_cache(4096)
def strip_purpose(award: str) -> str:
    """Remove the words that say what an award was for, keeping the award's name and the awarding body."""
    return trim(re.sub(rf"(?i)\b(?={_AFTER_BODY}).+?(?= của | do |{BODY_MARK}|$)", "", award))


def is_body_name(text: str) -> bool:
    """Return whether a text begins with the name of an awarding body or of a level of government."""
    return bool(match_start(_BODY, normalize_award_phrase(text)))


def depends_on_body(award: str) -> bool:
    return bool(find_key_by_start(_FAMILIES, normalize_award_phrase(award)))


@lru_cache(4096)
def find_award_name(text: str) -> str:
    """Extract the award that a text names, and append an awarding body that precedes it; return "" for none."""
    text = " ".join(text[:MAX_PHRASE_LENGTH].split())
    if not find_all(ANY_AWARD, normalize_award_phrase(text)):
        return ""

    word_starts = (word.start() for word in re.finditer(r"\w+", text))
    start = next(
        (position for position in word_starts if match_start(ANY_AWARD, normalize_award_phrase(text[position:]))), 0
    )
    name = text[start:]
    if text[:start].endswith(("“", '"')):
        name = _cut_at_closing_quote(name)

    body_name = _find_body_before_award(text[:start])
    return trim(name) + (BODY_MARK + body_name if body_name and depends_on_body(name) else "")


def _is_body_or_unit(text: str) -> bool:
    return is_body_name(text) or is_unit_name(text)


def _cut_at_closing_quote(text: str) -> str:
    """Cut an award's name at its closing quote, unless a body follows on which the award depends."""
    parts = re.split(r"[”\"]", text, maxsplit=1)
    if len(parts) == 1:
        return text
    name, tail = parts
    names_a_body = match_start("của|do|cấp", normalize_award_phrase(tail)) or _is_body_or_unit(trim(tail))
    return name + tail if names_a_body and depends_on_body(name) else name


def _find_body_before_award(text: str) -> str:
    """Extract the awarding body from words such as “được Bộ Y tế tặng”; return "" for none."""
    match = re.search(r"(?i)(?:.*\b(được|do) |^)(.+?) (?:xét |trao )?(?:tặng|công nhận)\b", text)
    if match:
        passive_word = match[1]
        body_name = match[2]
        if passive_word and body_name[0].isupper():
            is_verb = match_start("đề nghị|xét|truy|trao|khen|phong|tặng|công nhận", normalize_award_phrase(body_name))
            if not is_verb:
                return body_name
        if is_body_name(body_name):
            return body_name
    return trim(text) if is_body_name(text) else ""


def strip_lead_in(text: str) -> str:
    """Remove known words such as “Được tặng danh hiệu” before an award's name; otherwise return the text unchanged."""
    phrase = normalize_award_phrase(text)
    award_name = find_award_name(text)
    phrase_after_lead_in = strip_start(
        r"((đã|được|đạt|tặng|thưởng|nhận|công nhận|danh hiệu( thi đua)?|0?1|[a-d])\b ?)*", phrase
    )
    return award_name if award_name and (match_start(ANY_AWARD, phrase_after_lead_in) or is_body_name(text)) else text


def count_awards(text: str) -> int:
    return len(find_all(ANY_AWARD, normalize_award_phrase(text)))


def _find_body_words(phrase: str) -> str:
    """Extract the awarding body from a normalized phrase, such as “Bộ Y tế” from “đột xuất của Bộ Y tế”."""
    phrase = strip_start(_BEFORE_BODY, phrase)
    if not (end_matches := find_all(_AFTER_BODY, phrase)):
        return phrase
    if end_matches[0].start():
        return phrase[: end_matches[0].start()].strip()
    if prepositions := find_all("của|do|cấp (?=bộ|huyện|trung ương)", phrase):
        return _find_body_words(phrase[prepositions[-1].end() :].strip())
    remaining_phrase = strip_start("đột xuất|chuyên đề|công trạng", phrase)
    return (
        _find_body_words(remaining_phrase) if remaining_phrase != phrase and _is_body_or_unit(remaining_phrase) else ""
    )


class AwardReader:
    """Parses award names in a province's spreadsheets. Its names include those of the provinces merged into it."""

    def __init__(self, province_names: Iterable[str], award_ids: Collection[str]) -> None:
        names_pattern = "|".join(map(normalize_award_phrase, province_names))
        is_city = bool(find_all("thành phố", names_pattern))
        self._own_province_pattern = (
            rf"(ủy ban nhân dân )?(cấp )?(tỉnh|{'thành phố|' if is_city else ''}{names_pattern})( cũ)?"
        )
        self._award_ids = award_ids

    def classify_body(self, body_name: str) -> AwardingBody:
        """Classify the words after an award's name, a deciding body, or the symbol in a decision's number."""
        phrase = _find_body_words(normalize_award_phrase(body_name))
        patterns = {
            AwardingBody.UNNAMED: r"(ủy ban nhân dân|ub)?( (chủ tịch|kt|hc|thi đua khen thưởng))?",
            AwardingBody.THIS_PROVINCE: self._own_province_pattern,
            AwardingBody.GOVERNMENT: r"thủ tướng( chính phủ)?|chính phủ|toàn quốc",
            AwardingBody.GRASSROOTS: r"cơ sở",
        }
        return next(
            (awarding_body for awarding_body, pattern in patterns.items() if match_whole(pattern, phrase)),
            AwardingBody.OTHER,
        )

    def read(self, text: str) -> Reading:
        """Parse a text into an award's id, or keep the text as a guess if the rules have no such award.

        In ``text``, `BODY_MARK` precedes each awarding body.
        """
        award_name, *body_names = text.split(BODY_MARK)
        phrase = normalize_award_phrase(award_name)
        if count_awards(text) != 1 or not match_start(ANY_AWARD, phrase):
            is_title = not count_awards(text) and find_all(_PRAISE, phrase) and len(phrase.split()) > 2
            return Guessed(text) if is_title else NotUnderstood()

        if award_family := find_key_by_start(_FAMILIES, phrase):
            body_names.insert(0, strip_start(_FAMILIES[award_family], phrase))
            reading = self._read_by_body(award_family, body_names)
            if isinstance(reading, NotUnderstood) and self._is_clearly_from_other_body(body_names):
                return Guessed(text)
            # “Vì sức khỏe nhân dân” is a ministry's.
            has_motto = award_family == "medal" and match_start("vì", body_names[0])
            if has_motto and isinstance(reading, Guessed) and not find_all(self._own_province_pattern, body_names[0]):
                return Guessed(text)
        else:
            award_id = guess_award(award_name)
            # The name of a State order or of a district's award says more than an id would.
            if award_id not in self._award_ids or award_id == "state_order" or find_all(_OF_A_DISTRICT, phrase):
                return Guessed(text)
            has_more_words = strip_start(ANY_AWARD, phrase) and award_id != "letter_of_praise"
            reading = Guessed(award_id) if has_more_words else Read(award_id)

        if isinstance(reading, Read | Guessed) and reading.value not in self._award_ids:
            return NotUnderstood()
        lacks_accents = award_name.isascii() and not award_name.isupper()
        return Guessed(reading.value) if lacks_accents and isinstance(reading, Read) else reading

    def _is_clearly_from_other_body(self, body_names: list[str]) -> bool:
        is_known = any(
            match_start(_PLAINLY_OTHER, _find_body_words(normalize_award_phrase(body_name))) for body_name in body_names
        )
        return is_known and set(map(self.classify_body, body_names)) <= {AwardingBody.OTHER, AwardingBody.UNNAMED}

    def _read_by_body(self, family: str, body_names: list[str]) -> Reading:
        """Choose the award of a family, such as the medals, by the body that gave it."""
        named_bodies = [
            awarding_body
            for awarding_body in map(self.classify_body, body_names)
            if awarding_body is not AwardingBody.UNNAMED
        ]
        # The first name is what follows the family's words. In “Chiến sĩ thi đua cơ sở” and “… toàn quốc” it says which
        # title is meant, so a body named elsewhere, such as in a column of its own, is no contradiction.
        decisive_levels = {AwardingBody.GRASSROOTS, AwardingBody.GOVERNMENT}
        if family == "fighter" and self.classify_body(body_names[0]) in decisive_levels:
            named_bodies = named_bodies[:1]

        if not named_bodies:
            return (
                NotUnderstood() if family == "fighter" else Guessed(_AWARDS_BY_BODY[family, AwardingBody.THIS_PROVINCE])
            )
        award_id = _AWARDS_BY_BODY.get((family, named_bodies[0])) if len(set(named_bodies)) == 1 else None
        return Read(award_id) if award_id else NotUnderstood()
