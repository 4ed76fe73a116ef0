"""Guesses what the phrases in offices' lists mean: awards, posts, roles and kinds of nominee.

Each guess is shown to the user, who can correct it. A function returns "" if the words cannot tell.
"""

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from suyton.domain.authority import Role
from suyton.domain.names import fix_all_caps, fold_for_search, strip_namesake_suffix
from suyton.domain.nomination.particulars import Honorific
from suyton.domain.personal_names import (
    has_common_family_name,
    is_single_person_name,
    strip_leading_titles,
    strip_trailing_titles,
)
from suyton.domain.rules.terms import Occupation, SubjectKind
from suyton.domain.short_forms import ABBREVIATIONS
from suyton.domain.units.kinds import guess_unit_kind

_MAX_PHRASE_LENGTH = 300
_ABBREVIATIONS = {
    **{fold_for_search(short): fold_for_search(long) for short, long in ABBREVIATIONS.items()},
    "cs": "co so",
    "tdcs": "thi dua co so",
    "ct": "chu tich",
    "hc": "huan chuong",
    "sy": "si",
    "ki": "ky",
}


def _normalize_phrase(text: str, abbreviations: Mapping[str, str] = _ABBREVIATIONS) -> str:
    """Reduce a phrase to lowercase words without accents, with its abbreviations written out."""
    words = re.findall(r"\w+", fold_for_search(text[:_MAX_PHRASE_LENGTH]))
    return " ".join(abbreviations.get(word, word) for word in words)


def _find_first_matching_key(patterns: Mapping[str, str], words: str) -> str:
    """Return the key of the first pattern that matches the beginning of the words."""
    return next((key for key in patterns if re.match(rf"(?:{patterns[key]})\b", words)), "")


# --- awards ---

_COUNT = r"( (nam|giai doan|cho|doi voi|gom|co|da|ve|trong|\d+)\b.*)?$"
"""What may follow an award's name without changing it."""
_PROVINCE = (
    r"( cua)?(( chu tich)?( uy ban nhan dan)?( cap)? (tinh|thanh pho)(?! (uy|doan)\b)"
    r"| cap bo .*tinh| chu tich uy ban nhan dan$| uy ban nhan dan$)"
)
_AWARDS = {
    "prime_minister_certificate_of_merit": r"bang khen( cua)? (thu tuong|chinh phu)",
    "provincial_certificate_of_merit": rf"bang khen({_PROVINCE}|{_COUNT})",
    "government_emulation_flag": r"co( thi dua)?( cua)?( thu tuong)? chinh phu",
    "provincial_emulation_flag": rf"co thi dua( xuat sac)?({_PROVINCE}|{_COUNT})",
    "national_emulation_fighter": r"chien si thi dua toan quoc",
    "grassroots_emulation_fighter": r"chien si thi dua( cap)? co so",
    "provincial_emulation_fighter": rf"chien si thi dua{_PROVINCE}",
    "excellent_labour_collective": r"(tap the )?lao dong xuat sac",
    "advanced_labour_collective": r"tap the lao dong tien tien",
    "advanced_worker": r"lao dong tien tien",
    "letter_of_praise": r"giay khen",
    "commemorative_medal": rf"ky niem chuong({_PROVINCE}|{_COUNT})",
    "cultural_family": r"gia dinh van hoa",
    "cultural_village": r"(thon|to dan pho|thon to dan pho) van hoa",
    "state_order": r"huan chuong|huy chuong",
}
_ANY_AWARD = re.compile(
    r"(bang khen|giay khen|co thi dua|chien si (thi dua|tien tien)|(tap the )?lao dong (tien|xuat)"
    r"|hu(an|y) chuong|ky niem chuong|anh hung|giai thuong|(thay thuoc|nha giao|nghe \w+) (uu|nhan)"
    r"|don vi (quyet thang|tien tien)|(gia dinh|thon|to dan pho) van hoa)\b"
)
_LEAD_IN = re.compile(
    r"((ds|danh sach) ((?!khong )\w+ ){1,15}?de nghi )?((phan|muc) \w+ |(ds|danh sach|trich ngang|tong hop|cac|doi voi|ca nhan|va|duoc|de nghi|xet"
    r"|tang|thuong|cong nhan|danh hieu( thi dua)?|hinh thuc|khen thuong|\d+"
    r"|tap the(?! lao dong)|(chu tich )?uy ban nhan dan tinh|giam doc( so)?|thu tuong chinh phu) )*"
)
"""Words before an award's name: “Danh sách cá nhân đề nghị tặng danh hiệu”."""


def _strip_words_before_award(text: str) -> str:
    return _LEAD_IN.sub("", _normalize_phrase(text), count=1)


def guess_award(text: str) -> str:
    """Guess an award's id from a name such as “Bằng khen của Chủ tịch UBND tỉnh Bắc Kạn”."""
    words = _strip_words_before_award(text)
    if len(_ANY_AWARD.findall(words)) > 1:
        return ""
    if words.startswith("bang khen") and "thu tuong" in _normalize_phrase(text):
        return "prime_minister_certificate_of_merit"
    return _find_first_matching_key(_AWARDS, words)


_HEAD = (
    r"((pho |quyen )?(tong )?giam doc|thu truong|(hieu|cuc|chi cuc|vien) truong|truong|chanh|chu tich)"
    r"( (so|ban|don vi|co quan))?"
)


def is_head_of_unit(body: str, unit_names: Iterable[str]) -> bool:
    """Return whether a deciding body such as “Giám đốc Sở Y tế”, or just “Giám đốc”, is the unit with these names."""
    names = "|".join(re.escape(_normalize_phrase(name)) for name in unit_names if name)
    unit = rf"(uy ban nhan dan )?({names})( (tinh|thanh pho)\b.*)?"
    return bool(re.fullmatch(rf"{_HEAD}|so|don vi|co quan|({_HEAD} )?{unit}", _normalize_phrase(body)))


def get_label_if_names_award(label: str) -> str:
    """Return a title or group label if it names an award, known or not."""
    return " ".join(label.split()) if _ANY_AWARD.match(_strip_words_before_award(label)) else ""


def read_title_years(title: str) -> list[int]:
    """Read the years that a title such as “Danh sách đề nghị năm học 2023-2024” is for, leaving out dates."""
    words = re.sub(r"\bthang \d+ nam \d+", "", _normalize_phrase(title))
    found = re.search(r"\b(?:danh sach|ds|de nghi|khen thuong|thi dua)\b.*?\bnam(?: hoc)?((?: 20\d\d\b)+)", words)
    return [int(year) for year in found[1].split()] if found and not re.match("can cu|(kem )?theo", words) else []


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
    "sy": "si",
    "ubnd": "uy ban nhan dan",
    "hdnd": "hoi dong nhan dan",
    "gd": "giam doc",
    "pgd": "pho giam doc",
    "tp": "truong phong",
    "ptp": "pho truong phong",
    "pct": "pho chu tich",
    "vp": "van phong",
    "cvp": "chanh van phong",
    "pcvp": "pho chanh van phong",
    "ht": "hieu truong",
    "pht": "pho hieu truong",
    "tk": "truong khoa",
    "ptk": "pho truong khoa",
    **dict.fromkeys(("cv", "cvc", "nv", "gv", "bs", "bsck", "bscki", "bsckii", "ktv"), "nhan vien"),
}
_DIRECTOR = r".*\b(giam doc|chu tich)"
_OCCUPATIONS = {
    Occupation.WORKER: r"(lai xe|thu ky|tro ly|giup viec)",
    Occupation.PROVINCE_LEADER: r".*\b(chu tich (uy ban|hoi dong) nhan dan tinh|bi thu tinh uy)",
    Occupation.DEPARTMENT_LEADER: (
        r".*\b((giam doc|truong ban) (so|cong an tinh|dan toc)|chanh thanh tra tinh"
        r"|chanh van phong (uy ban nhan dan tinh|tinh uy))"
    ),
    Occupation.ENTREPRENEUR: (
        rf"{_DIRECTOR} (hdqt |hoi dong \w+ \w+ )?(cong ty|cty|doanh nghiep|hop tac xa|htx|tap doan)"
        r"|.*\b(tong giam doc|doanh nhan|chu doanh nghiep)"
    ),
    Occupation.OTHER_LEADER: (
        rf"{_DIRECTOR} (benh vien|bv\w*|trung tam|tt\w*|ban|bql|quy|hoi|chi nhanh|.*\b(xa|phuong))"
        r"|.*\b((truong|pho) (phong|khoa|ban|tram|bo mon|cong an)|chanh (van phong|thanh tra)"
        r"|(hieu|vien|tram|doi|cuc|hat|chi huy|ke toan|dieu duong) truong|hieu pho"
        r"|bi thu dang uy)"
    ),
}
_WORKER = re.compile(
    r"(chuyen vien|nhan vien|can bo|cong chuc|vien chuc|giao vien|giang vien|bac si|y si|duoc si"
    r"|y ta|dieu duong|ho sinh|ho ly|ky su|ke toan|van thu|thu quy|thu kho|bao ve|cong nhan|tap vu"
    r"|nong dan|hoc sinh|sinh vien|to truong|to pho|can su|chien si|(nguoi )?lao dong|hop dong"
    r"|(\w+ ){1,2}vien(?<!benh vien)(?<!hoc vien))\b"
)


def guess_occupation(post: str) -> str:
    """Guess the occupation from a job title such as “Bác sĩ, Trưởng khoa Nội”.

    “Giám đốc” alone cannot tell: a director may head a department or a company.
    """
    words = _normalize_phrase(post, _POST_ABBREVIATIONS)
    if found := _find_first_matching_key({key.value: text for key, text in _OCCUPATIONS.items()}, words):
        return found
    is_worker = _WORKER.match(words) and not re.match(_DIRECTOR, words)
    return Occupation.WORKER.value if is_worker else ""


def is_job_title(text: str) -> bool:
    return bool(guess_occupation(text) or re.match(_DIRECTOR, _normalize_phrase(text, _POST_ABBREVIATIONS)))


_ROLES = {
    Role.COUNCIL_SECRETARY: r"(.* )?thu ky (hoi dong|hd)|thu ky$",
    Role.COUNCIL_MEMBER: (
        r"(thanh vien|uy vien)( hoi dong| hd| thuong truc|$)"
        r"|(pho )?chu tich (thuong truc |thu \w+ )?(hoi dong(?! nhan dan)|hd)"
    ),
    Role.VICE_CHAIRMAN: r"(pho chu tich|pct)( uy ban nhan dan)? (tinh|thanh pho)",
    Role.CHAIRMAN: r"chu tich( uy ban nhan dan)? (tinh|thanh pho)",
    Role.RECORDS_CLERK: r"van thu( tinh| uy ban nhan dan tinh|$)",
    Role.STANDING_OFFICER: r"(can bo |chuyen vien )?(co quan )?thuong truc",
    Role.UNIT_OFFICER: r"(can bo|chuyen vien|phu trach) (don vi|(phu trach )?thi dua)|dau moi",
    Role.ADMINISTRATOR: r"(nguoi )?quan tri( vien| he thong|$)|admin",
}


def guess_user_role(text: str) -> str:
    """Guess a user's role from a name such as “Ủy viên Hội đồng”."""
    return _find_first_matching_key({role.value: pattern for role, pattern in _ROLES.items()}, _normalize_phrase(text))


# --- nominees ---

_COURTESY = re.compile(r"(ông|bà)(?: ?[:.] ?| (?!(?:văn|thị) \S+$))(?=\S+ \S)", re.IGNORECASE)
_HONORIFICS = {"ông": Honorific.MR.value, "bà": Honorific.MS.value}


@dataclass(frozen=True)
class PersonCell:
    """The parts of a cell such as “Bà Nông Thị Huệ, Chuyên viên”."""

    name: str
    honorific: str
    post: str


def split_person_cell(text: str) -> PersonCell:
    """Separate a person's name from the form of address, the titles and the post around it."""
    text = strip_leading_titles(text)
    courtesy = _COURTESY.match(text)
    honorific = _HONORIFICS.get(courtesy[1].lower(), "") if courtesy else ""
    text = strip_leading_titles(text[courtesy.end() if courtesy else 0 :]).rstrip(";.")
    name, *rest = re.split(r" ?[,;\n] ?| [-–] ", text, maxsplit=1)
    post = re.sub(r"(?i)^\W*chức vụ:? ", "", rest[0]) if rest else ""
    if is_job_title(post) and " " in name:
        return PersonCell(strip_trailing_titles(name), honorific, post)
    return PersonCell(strip_trailing_titles(text), honorific, "")


def is_person_name(text: str) -> bool:
    """Return whether a cell holds a person's name. Capitals hide word case, so they need a known family name."""
    name = split_person_cell(text.strip()).name
    return is_single_person_name(name) and (not name.isupper() or has_common_family_name(name))


def has_several_names_or_remark(name: str, *, is_person: bool) -> bool:
    """Return whether a name may be several or carry a remark, other than a namesake's birth year or workplace."""
    bare = strip_namesake_suffix(name)
    suffix = name.removeprefix(bare).strip(" ()")
    if not is_person:
        return suffix[:1].islower()
    is_distinction = re.fullmatch(r"(?i)(sn|sinh|sinh năm)? ?(19|20)\d\d", suffix) or is_unit_name(suffix)
    return not is_single_person_name(bare if is_distinction else name)


_SUBJECTS = {
    SubjectKind.HOUSEHOLD: r"hộ|gia đình",
    SubjectKind.ENTERPRISE: r"(tổng )?công ty|cty|doanh nghiệp|hợp tác xã|htx|tập đoàn",
    SubjectKind.COLLECTIVE: (
        r"tập thể|cơ sở|phòng|khoa|ban|tổ|đội|trạm|chi (cục|bộ|đoàn|hội|nhánh)|hạt|bộ phận|công đoàn|thôn"
        r"|(cán bộ|nhân dân)(,| và)|đảng bộ|ủy ban|uỷ ban|ubnd|hđnd|quỹ|câu lạc bộ|nhà (văn|khách)"
    ),
}


def guess_subject_kind(name: str) -> str:
    """Guess from its name that a nominee is a household, an enterprise or another collective."""
    words = " ".join(name.casefold().split())
    if re.match(r"\S+ (văn|thị) (?!hóa|hoá|phòng|thư|nghệ|học|trấn|trường|xã)", words):
        return ""  # a person whose family name is also a noun, such as Ban or Đoàn
    if found := _find_first_matching_key({kind.value: text for kind, text in _SUBJECTS.items()}, words):
        return found
    is_person = words.startswith("đoàn ") and is_person_name(name)
    return SubjectKind.COLLECTIVE.value if guess_unit_kind(name) and not is_person else ""


def is_unit_name(text: str) -> bool:
    return bool(guess_subject_kind(text))


def is_person_rather_than_unit(text: str) -> bool:
    """Return whether a cell holds a person's name, and not one such as “Sở Công Thương”."""
    return is_person_name(text) and not is_unit_name(text)


_KIND_LABEL = re.compile(
    r"((phan|muc) \w+ )?((ds|danh sach|cac|doi voi|ve|khen thuong|\d+) )*(?P<kind>tap the|ca nhan|ho gia dinh)"
    r"( (\d+|gom|co \d+|de nghi|duoc)\b.*)?"
)
_LABELLED_KINDS = {"tap the": "collective", "ca nhan": "individual", "ho gia dinh": "household"}


def read_subject_kind_label(label: str) -> str:
    """Return the kind of nominee that a group label such as “Tập thể (03)” names."""
    found = _KIND_LABEL.fullmatch(_normalize_phrase(label))
    return _LABELLED_KINDS[found["kind"]] if found else ""


# --- blocs ---


def _normalize_keeping_school_word(text: str) -> str:
    """Fold a text, keeping “trường” (school) apart from “trưởng” (leader)."""
    return _normalize_phrase(text.casefold().replace("trường", "school"))


def read_bloc_name_from_label(label: str) -> str:
    """Return the bloc's name from a group label such as “KHỐI CÁC SỞ (05 đơn vị)”."""
    if not re.match(r"(khoi|cum) (?!(cong nghiep|pho|truong)\b)", _normalize_keeping_school_word(label)):
        return ""
    name = re.sub(r"(?i)[ :,(–-]+(gồm |có )*\d+ (đơn vị|thành viên).*", "", " ".join(label.split()))
    return fix_all_caps(name.rstrip(":. "))


def guess_bloc_leader_or_deputy(text: str) -> str:
    """Guess `leader` or `deputy` from a remark such as “Cụm phó năm 2026”."""
    positions = {
        "deputy": r"(don vi )?((khoi|cum) pho|pho( truong)?( khoi| cum|$)|kp$)",
        "leader": r"(don vi )?((khoi|cum) truong|truong( khoi| cum|$)|kt$)",
    }
    return _find_first_matching_key(positions, _normalize_keeping_school_word(text))
