"""Guesses what the phrases in spreadsheets mean: awards, posts, roles and kinds of nominee.

Each guess is shown to the user, who can correct it. A function returns "" if the words cannot tell.
"""

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from functools import lru_cache

from suyton.domain.authority import Role
from suyton.domain.names import fix_all_caps, fold_for_search, strip_honorific, strip_namesake_suffix
from suyton.domain.nomination.nominee_details import Honorific
from suyton.domain.rules.award_rules import Occupation, SubjectKind
from suyton.domain.text.abbreviations import ABBREVIATIONS
from suyton.domain.text.parse_results import Guessed, NotUnderstood, Read, Reading
from suyton.domain.text.personal_names import (
    has_common_family_name,
    is_single_person_name,
    strip_leading_titles,
    strip_trailing_titles,
)
from suyton.domain.text.phrases import (
    CACHED_TEXTS,
    find_all,
    find_key_by_start,
    match_start,
    match_whole,
    normalize_phrase,
    split_at_first_separator,
    strip_start,
)
from suyton.domain.units.kinds import guess_unit_kind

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


# --- awards ---

_COUNT = r"( (năm|giai đoạn|cho|đối với|gồm|có|đã|về|trong|\d+)\b.*)?$"
"""What may follow an award's name without changing it."""
_PROVINCE = (
    r"( của)?(( chủ tịch)?( ủy ban nhân dân)?( cấp)? (tỉnh|thành phố)(?! (ủy|đoàn|hội)\b)"
    r"| cấp bộ .*tỉnh| chủ tịch ủy ban nhân dân$| ủy ban nhân dân$)"
)
_AWARDS = {
    "prime_minister_certificate_of_merit": r"bằng khen( của)? (thủ tướng|chính phủ)",
    "provincial_certificate_of_merit": rf"bằng khen( đột xuất| chuyên đề)?({_PROVINCE}|{_COUNT})",
    "government_emulation_flag": r"cờ( thi đua)?( của)?( thủ tướng)? chính phủ",
    "provincial_emulation_flag": rf"cờ thi đua( xuất sắc)?({_PROVINCE}|{_COUNT})",
    "national_emulation_fighter": r"chiến sĩ thi đua toàn quốc",
    "grassroots_emulation_fighter": r"chiến sĩ thi đua( cấp)? cơ sở",
    "provincial_emulation_fighter": rf"chiến sĩ thi đua{_PROVINCE}",
    "excellent_labour_collective": r"(tập thể )?lao động xuất sắc",
    "advanced_labour_collective": r"tập thể lao động tiên tiến",
    "advanced_worker": r"lao động tiên tiến",
    "letter_of_praise": r"giấy khen",
    "commemorative_medal": rf"kỷ niệm chương({_PROVINCE}|{_COUNT})",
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
    words = _strip_words_before_award(text)
    if len(find_all(ANY_AWARD, words)) > 1:
        return ""
    if match_start("bằng khen", words) and find_all("thủ tướng", normalize_award_phrase(text)):
        return "prime_minister_certificate_of_merit"
    return find_key_by_start(_AWARDS, words)


_HEAD = (
    r"((phó |quyền )?(tổng )?giám đốc|thủ trưởng|(hiệu|cục|chi cục|viện) trưởng|trưởng|chánh|chủ tịch)"
    r"( (sở|ban|đơn vị|cơ quan))?"
)


def is_head_of_unit(body: str, unit_names: Iterable[str]) -> bool:
    """Return whether a deciding body such as “Giám đốc Sở Y tế”, or just “Giám đốc”, means this unit or its head."""
    names = "|".join(normalize_award_phrase(name) for name in unit_names if name)
    unit = rf"(ủy ban nhân dân )?({names})( (tỉnh|thành phố)\b.*)?"
    return bool(match_whole(rf"{_HEAD}|sở|đơn vị|cơ quan|({_HEAD} )?{unit}", normalize_award_phrase(body)))


def get_label_if_names_award(label: str) -> str:
    """Return a title or group label if it begins with the name of any award, even one not in the rules; else ""."""
    return " ".join(label.split()) if match_start(ANY_AWARD, _strip_words_before_award(label)) else ""


_CITES_OTHER_PAPER = "căn cứ|(kèm )?theo"


def read_title_years(title: str) -> list[int]:
    """Read the years that a title such as “Danh sách đề nghị năm học 2023-2024” is for, leaving out dates."""
    words = normalize_award_phrase(title)
    title_with_years = r"(?:danh sách|ds|đề nghị|khen thưởng|thi đua)\b.*?(?<!tháng \d )(?<!tháng \d\d )\bnăm(?: học)?"
    matches = find_all(rf"{title_with_years}((?: 20\d\d\b)+)", words)
    return (
        [int(year) for year in matches[0][1].split()] if matches and not match_start(_CITES_OTHER_PAPER, words) else []
    )


def read_title_school_year(title: str) -> int | None:
    """Read the year in which a title's school year ends: 2024 for “Năm học 2023-2024”.

    Return None if it names no school year, or names one beside a calendar year.
    """
    words = normalize_award_phrase(title)
    matches = find_all(r"(?:năm học|nh) 20\d\d (?:20)?(\d\d)", words)
    names_both_kinds = find_all(r"năm 20\d\d và năm học|\d\d và năm 20\d\d", words)
    if not matches or names_both_kinds or match_start(_CITES_OTHER_PAPER, words):
        return None
    return int(f"20{matches[0][1]}")


def split_awards(text: str) -> list[str]:
    """Split a cell such as “LĐTT, Giấy khen của Sở Văn hóa, Thể thao và Du lịch” into awards."""
    first, *rest = re.split(r"(\s*[,;+&/\n]\s*| và | - )", text)
    awards = [first]
    for separator, piece in zip(rest[::2], rest[1::2], strict=True):
        if get_label_if_names_award(piece) and get_label_if_names_award(awards[-1]):
            awards.append(piece)
        else:
            awards[-1] += separator + piece
    return [re.sub(r"^\d[.)] ", "", award.strip(" -–+•;,.\n")) for award in awards]


# --- posts ---

_POST_ABBREVIATIONS = {
    "ubnd": "ủy ban nhân dân",
    "hdnd": "hội đồng nhân dân",
    "gd": "giám đốc",
    "pgd": "phó giám đốc",
    "tp": "trưởng phòng",
    "ptp": "phó trưởng phòng",
    "pct": "phó chủ tịch",
    "vp": "văn phòng",
    "cvp": "chánh văn phòng",
    "pcvp": "phó chánh văn phòng",
    "ht": "hiệu trưởng",
    "pht": "phó hiệu trưởng",
    "tk": "trưởng khoa",
    "ptk": "phó trưởng khoa",
    **dict.fromkeys(("cv", "cvc", "nv", "gv", "bs", "bsck", "bscki", "bsckii", "ktv"), "nhân viên"),
}
_DIRECTOR = r".*\b(giám đốc|chủ tịch)"
_OCCUPATIONS: Mapping[str, str] = {
    Occupation.WORKER: r"(lái xe|thư ký|trợ lý|giúp việc)",
    Occupation.PROVINCE_LEADER: r".*\b(chủ tịch (ủy ban|hội đồng) nhân dân tỉnh|bí thư tỉnh ủy)",
    Occupation.DEPARTMENT_LEADER: (
        r".*\b((giám đốc|trưởng ban) (sở|công an tỉnh|dân tộc)|chánh thanh tra tỉnh"
        r"|chánh văn phòng (ủy ban nhân dân tỉnh|tỉnh ủy))"
    ),
    Occupation.ENTREPRENEUR: (
        rf"{_DIRECTOR} (h[đd]qt |hội đồng \w+ \w+ )?(công ty|cty|doanh nghiệp|hợp tác xã|htx|tập đoàn)"
        r"|.*\b(tổng giám đốc|doanh nhân|chủ doanh nghiệp)"
    ),
    Occupation.OTHER_LEADER: (
        rf"{_DIRECTOR} (bệnh viện|bv\w*|trung tâm|tt\w*|ban|bql|quỹ|hội|chi nhánh|.*\b(xã|phường))"
        r"|.*\b((trưởng|phó) (phòng|khoa|ban|trạm|bộ môn|công an)|chánh (văn phòng|thanh tra)"
        # Without accents, “giáo viên trường” and “viện trưởng” end alike.
        r"|(hiệu|^viện|(phó|quyền) viện|trạm|đội|cục|hạt|chỉ huy|kế toán|điều dưỡng) trưởng|hiệu phó"
        r"|bí thư đảng ủy)"
    ),
}
_WORKER = (
    r"chuyên viên|nhân viên|cán bộ|công chức|viên chức|giáo viên|giảng viên|bác sĩ|y sĩ|dược sĩ"
    r"|y tá|điều dưỡng|hộ sinh|hộ lý|kỹ sư|kế toán|văn thư|thủ quỹ|thủ kho|bảo vệ|công nhân|tạp vụ|nhạc công|ca sĩ"
    r"|nông dân|học sinh|sinh viên|tổ trưởng|tổ phó|cán sự|chiến sĩ|(người )?lao động|hợp đồng"
    r"|(\w+ ){1,2}viên(?<!bệnh viện)(?<!học viện)"
)


def guess_occupation(post: str) -> str:
    """Guess the occupation from a job title such as “Bác sĩ, Trưởng khoa Nội”.

    “Giám đốc” (director) alone is ambiguous: a director may head a department or a company.
    """
    words = normalize_phrase(post, _POST_ABBREVIATIONS)
    if occupation := find_key_by_start(_OCCUPATIONS, words):
        return occupation
    is_worker = match_start(_WORKER, words) and not match_start(_DIRECTOR, words)
    return Occupation.WORKER.value if is_worker else ""


@lru_cache(CACHED_TEXTS)
def is_job_title(text: str) -> bool:
    return bool(guess_occupation(text) or match_start(_DIRECTOR, normalize_phrase(text, _POST_ABBREVIATIONS)))


_ROLES: Mapping[str, str] = {
    Role.COUNCIL_SECRETARY: r"(.* )?thư ký (hội đồng|h[đd])|thư ký$",
    Role.COUNCIL_MEMBER: (
        r"(thành viên|ủy viên)( hội đồng| h[đd]| thường trực|$)"
        r"|(phó )?chủ tịch (thường trực |thứ \w+ )?(hội đồng(?! nhân dân)|h[đd])"
    ),
    Role.VICE_CHAIRMAN: r"(phó chủ tịch|pct)( ủy ban nhân dân)? (tỉnh|thành phố)",
    Role.CHAIRMAN: r"chủ tịch( ủy ban nhân dân)? (tỉnh|thành phố)",
    Role.RECORDS_CLERK: r"văn thư( tỉnh| ủy ban nhân dân tỉnh|$)",
    Role.STANDING_OFFICER: r"(cán bộ |chuyên viên )?(cơ quan )?thường trực",
    Role.UNIT_OFFICER: r"(cán bộ|chuyên viên|phụ trách) (đơn vị|(phụ trách )?thi đua)|đầu mối",
    Role.ADMINISTRATOR: r"(người )?quản trị( viên| hệ thống|$)|admin",
}


def guess_user_role(text: str) -> str:
    """Guess a user's role from a name such as “Ủy viên Hội đồng”."""
    return find_key_by_start(_ROLES, normalize_award_phrase(text))


# --- nominees ---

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
    post = re.sub(r"(?i)^\W*chức vụ:? ", "", text_after_name)
    is_workplace = post and is_unit_name(split_at_first_separator(post)[0])
    if (is_job_title(post) or is_workplace) and " " in name and not names_another_person(post):
        return PersonCell(strip_trailing_titles(name), honorific, post)
    return PersonCell(strip_trailing_titles(text), honorific, "")


def names_another_person(beside: str) -> bool:
    """Return whether the text beside a name has a second person, such as “Bác sĩ; DS. Hà Thị Tư”."""
    parts = (
        strip_leading_titles(strip_honorific(strip_leading_titles(part.strip(" .-–"))))
        for part in re.split(r"[,;\n]| và | [-–] ", beside)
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
    words = normalize_phrase(name)
    if match_start(r"\w+ (văn|thị) (?!hóa|phòng|thư|nghệ|học|trấn|trường|xã)\w+", words):
        return ""  # a person whose family name is also a noun, such as Ban or Đoàn
    if words.isascii() and is_single_person_name(name) and has_common_family_name(name):
        return ""  # Hồ or Hộ, Trương or Trường

    if subject_kind := find_key_by_start(_SUBJECTS, words):
        return subject_kind
    is_person = words.startswith("đoàn ") and is_person_name(name)
    is_unit = guess_unit_kind(name) or match_start(_UNITS_WITHOUT_ACCENTS, words)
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
    place = _PLACE.match(text)
    return place is not None and not (place[1] or "").islower()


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
    labels = {kind: _BEFORE_KIND + words + _AFTER_KIND for kind, words in _KIND_LABELS.items()}
    return find_key_by_start(labels, normalize_award_phrase(label))


def read_subject_kind(name: str, stated: str = "") -> Reading:
    """Read whether a name is a person's, a household's or a collective's; ``stated`` is what the spreadsheet says."""
    person_cell = split_person_cell(name)
    kind_by_name = "" if person_cell.honorific else guess_subject_kind(name)
    is_person = not kind_by_name and bool(person_cell.honorific or has_common_family_name(person_cell.name))

    if stated:
        is_plainly_person = is_person and len(person_cell.name.split()) > 2 and is_person_name(name)
        is_contradicted = kind_by_name if stated == SubjectKind.INDIVIDUAL else is_plainly_person
        return NotUnderstood() if is_contradicted and stated != SubjectKind.HOUSEHOLD else Read(stated)
    if kind_by_name or is_person:
        return Read(kind_by_name or SubjectKind.INDIVIDUAL.value)
    return Guessed(SubjectKind.INDIVIDUAL.value) if is_person_name(name) else NotUnderstood()


# --- blocs ---


def read_bloc_name_from_label(label: str) -> str:
    """Return the bloc's name from a group label such as “KHỐI CÁC SỞ (05 đơn vị)”."""
    if not match_start(r"(khối|cụm) (?!(công nghiệp|phó|trưởng)\b)\w+", normalize_phrase(label)):
        return ""
    name = re.sub(r"(?i)[ :,(–-]+(gồm |có )*\d+ (đơn vị|thành viên).*", "", " ".join(label.split()))
    return fix_all_caps(name.rstrip(":. "))


def guess_bloc_leader_or_deputy(text: str) -> str:
    """Guess `leader` or `deputy` from a remark such as “Cụm phó năm 2026”."""
    positions = {
        "deputy": r"(đơn vị )?((khối|cụm) phó|phó( trưởng)?( khối| cụm|$)|kp$)",
        "leader": r"(đơn vị )?((khối|cụm) trưởng|trưởng( khối| cụm|$)|kt$)",
    }
    return find_key_by_start(positions, normalize_phrase(text))
