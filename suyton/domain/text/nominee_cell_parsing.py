"""Splits a spreadsheet's cell with a nominee's name, and guesses whether it names a person or a collective."""

import re
from collections.abc import Mapping
from dataclasses import dataclass
from functools import lru_cache

from suyton.domain.name_matching import fold_for_search, strip_honorific, strip_namesake_suffix
from suyton.domain.nomination.nominee_details import Honorific
from suyton.domain.rules.award_rules import SubjectKind
from suyton.domain.text.award_guessing import normalize_award_phrase
from suyton.domain.text.job_titles import is_job_title
from suyton.domain.text.parse_results import Guessed, NotUnderstood, Read, Reading
from suyton.domain.text.personal_names import (
    has_common_family_name,
    is_single_person_name,
    strip_leading_titles,
    strip_trailing_titles,
)
from suyton.domain.text.phrase_matching import (
    CACHED_TEXTS,
    find_key_by_start,
    match_start,
    normalize_phrase,
    split_at_first_separator,
)
from suyton.domain.units.kinds import guess_unit_kind

_COURTESY = re.compile(
    r"(ông|bà|ong(?= \w+ \w+ \w)|ba(?= \w+ \w+ \w))(?: ?[:.] ?| (?!(?:văn|thị) \S+$))(?=\S+ \S)", re.IGNORECASE
)
_HONORIFICS = {"ong": Honorific.MR.value, "ba": Honorific.MS.value}


@dataclass(frozen=True)
class PersonCell:
    """The parts of a cell such as “Bà Nông Thị Huệ, Chuyên viên”."""

    name: str
    honorific: str
    post: str


@lru_cache(CACHED_TEXTS)
def split_person_cell(text: str) -> PersonCell:
    """Separate a person's name from the form of address, the titles and the post or workplace around it."""
    text = strip_leading_titles(text)
    courtesy_match = _COURTESY.match(text)
    honorific = _HONORIFICS.get(fold_for_search(courtesy_match[1]), "") if courtesy_match else ""
    text = strip_leading_titles(text[courtesy_match.end() if courtesy_match else 0 :])

    name, text_after_name = split_at_first_separator(text)
    job_title = re.sub(r"(?i)^\W*chức vụ:? ", "", text_after_name)
    is_workplace = job_title and is_unit_name(split_at_first_separator(job_title)[0])
    if (is_job_title(job_title) or is_workplace) and " " in name and not names_another_person(job_title):
        return PersonCell(strip_trailing_titles(name), honorific, job_title)
    return PersonCell(strip_trailing_titles(text), honorific, "")


def names_another_person(text_beside_name: str) -> bool:
    """Return whether the text beside a name has a second person, such as “Bác sĩ; DS. Hà Thị Tư”."""
    parts = (
        strip_leading_titles(strip_honorific(strip_leading_titles(part.strip(" .-–"))))
        for part in re.split(r"[,;\n]| và | [-–] ", text_beside_name)
    )
    return any(
        is_single_person_name(part)
        and has_common_family_name(part)
        and len(part.split()) > 2
        and not is_unit_name(part)
        for part in parts
    )


def is_person_name(text: str) -> bool:
    """Return whether a cell has one person's name. An all-caps name must also have a common family or middle name."""
    name = split_person_cell(text.strip()).name
    return is_single_person_name(name) and (not name.isupper() or has_common_family_name(name))


def split_stage_names(name: str) -> tuple[str, str]:
    """Split “Lê Thị Na (Thu Na, Hồng Na)” into the name and the other names. A workplace in brackets stays."""
    bare_name = strip_namesake_suffix(name)
    suffix = name.removeprefix(bare_name).strip(" ()")
    other_names, is_labelled = re.subn(r"(?i)^(nghệ danh|bút danh|bí danh|tên gọi khác|tức)( là)?:? ", "", suffix)

    def is_stage_name(text: str) -> bool:
        is_unit = is_unit_name(text) and not re.fullmatch(r"(?i)(trường|đoàn) \w+", text)  # “Trường Giang”
        return bool(re.fullmatch(r"[^\W\d]+( [^\W\d]+){0,3}", text)) and text.istitle() and not is_unit

    return (
        (bare_name, suffix)
        if is_labelled or all(map(is_stage_name, re.split("[,;] ?| [-–] ", other_names)))
        else (name, "")
    )


def has_several_names_or_remark(name: str, *, is_person: bool) -> bool:
    """Return whether a name cell seems to have several names or a remark.

    A birth year or workplace in brackets, which distinguishes namesakes, is not a remark.
    """
    bare_name = strip_namesake_suffix(name)
    suffix = name.removeprefix(bare_name).strip(" ()")
    if not is_person:
        return suffix[:1].islower()
    is_distinction = re.fullmatch(r"(?i)(sn|sinh|sinh năm)? ?(19|20)\d\d", suffix) or is_unit_name(suffix)
    return not is_single_person_name(bare_name if is_distinction and not split_stage_names(name)[1] else name)


_SUBJECTS: Mapping[str, str] = {
    SubjectKind.HOUSEHOLD: r"hộ|gia đình",
    SubjectKind.ENTERPRISE: (
        r"(tổng )?công ty|cty|doanh nghiệp|hợp tác xã|htx|tập đoàn|xí nghiệp|nhà máy|(lâm|nông) trường(?= \w+ \w)"
    ),
    SubjectKind.COLLECTIVE: (
        r"tập thể|cơ sở|phòng|khoa|ban|tổ|đội|trạm|chi (cục|bộ|đoàn|hội|nhánh)|hạt|bộ phận|công đoàn|thôn"
        r"|(cán bộ|nhân dân)(?= \w+ \w)|đảng bộ|ủy ban|ubnd|hđnd|quỹ|câu lạc bộ|nhà (văn|khách|hát|xuất bản)"
        r"|ttyt|bvđk|thpt|thcs"
    ),
}
_UNITS_WITHOUT_ACCENTS = r"sở|trường|bệnh viện|trung tâm|văn phòng"


@lru_cache(CACHED_TEXTS)
def guess_subject_kind(name: str) -> str:
    """Guess from its name that a nominee is a household, an enterprise or another collective."""
    phrase = normalize_phrase(name)
    if match_start(r"\w+ (văn|thị) (?!hóa|phòng|thư|nghệ|học|trấn|trường|xã)\w+", phrase):
        return ""  # a person whose family name is also a noun, such as Ban or Đoàn
    if phrase.isascii() and is_single_person_name(name) and has_common_family_name(name):
        return ""  # Hồ or Hộ, Trương or Trường

    if subject_kind := find_key_by_start(_SUBJECTS, phrase):
        return subject_kind
    is_person = phrase.startswith("đoàn ") and is_person_name(name)
    is_unit = guess_unit_kind(name) or match_start(_UNITS_WITHOUT_ACCENTS, phrase)
    return SubjectKind.COLLECTIVE.value if is_unit and not is_person else ""


def is_unit_name(text: str) -> bool:
    return bool(guess_subject_kind(text))


_PLACE = re.compile(
    r"(?:xã|phường|thị trấn|thị xã|đặc khu|thôn|xóm|ấp|bản|khu phố|tổ dân phố|đường|(?:tổ|khu|khối|số)(?= \d))"
    r"(?! hội$| văn hóa$)(?: (\w)|$)",
    re.IGNORECASE,
)


def is_place_name(text: str) -> bool:
    """Return whether a cell begins as an address does: with “Xã An Lạc” or “Tổ 5”, but not with “Thôn văn hóa”."""
    place_match = _PLACE.match(text)
    return place_match is not None and not (place_match[1] or "").islower()


def is_person_rather_than_unit(text: str) -> bool:
    """Return whether a cell holds a person's name, and not one such as “Sở Công Thương”."""
    return is_person_name(text) and not is_unit_name(text)


_KIND_LABELS: Mapping[str, str] = {
    SubjectKind.COLLECTIVE: "tập thể",
    SubjectKind.INDIVIDUAL: "cá nhân",
    SubjectKind.HOUSEHOLD: "hộ gia đình",
}
_BEFORE_KIND = r"((phần|mục) \w+ )?((ds|danh sách|các|đối với|về|khen thưởng|tên|\d+) )*"
_AFTER_KIND = r"( (\d+|gồm|có \d+|đề nghị|được)\b.*)?$"


def read_subject_kind_label(label: str) -> str:
    """Return the kind of nominee that a label such as “Tập thể (03)” or “Tên tập thể” names."""
    patterns_by_kind = {kind: _BEFORE_KIND + kind_label + _AFTER_KIND for kind, kind_label in _KIND_LABELS.items()}
    return find_key_by_start(patterns_by_kind, normalize_award_phrase(label))


def read_subject_kind(name: str, stated_kind: str = "") -> Reading:
    """Read whether a name is a person's, a household's or a collective's; the spreadsheet may state the kind too."""
    person_cell = split_person_cell(name)
    kind_by_name = "" if person_cell.honorific else guess_subject_kind(name)
    is_person = not kind_by_name and bool(person_cell.honorific or has_common_family_name(person_cell.name))

    if stated_kind:
        is_plainly_person = is_person and len(person_cell.name.split()) > 2 and is_person_name(name)
        is_contradicted = kind_by_name if stated_kind == SubjectKind.INDIVIDUAL else is_plainly_person
        return NotUnderstood() if is_contradicted and stated_kind != SubjectKind.HOUSEHOLD else Read(stated_kind)
    if kind_by_name or is_person:
        return Read(kind_by_name or SubjectKind.INDIVIDUAL.value)
    return Guessed(SubjectKind.INDIVIDUAL.value) if is_person_name(name) else NotUnderstood()
