"""The kind of a unit, and the awards open to it. A user must confirm a kind guessed from the name."""

from collections.abc import Mapping
from itertools import chain

from suyton.domain.errors import AwardForOthers
from suyton.domain.name_matching import canonicalize_name, is_same_name
from suyton.domain.rules.award_rules import UnitKind
from suyton.domain.rules.rulebook import AwardRule
from suyton.domain.units.organisation import UnitHistory

_NAME_PREFIXES: Mapping[UnitKind, tuple[str, ...]] = {
    UnitKind.DEPARTMENT: (
        *("Sở", "Phòng", "Thanh tra", "Ban Dân tộc", "Ban Quản lý khu"),
        *("Văn phòng Ủy ban nhân dân", "Văn phòng UBND"),
    ),
    UnitKind.COMMUNE: tuple(
        f"{committee}{place}"
        for committee in ("", "Ủy ban nhân dân ", "UBND ")
        for place in ("xã", "phường", "đặc khu", "thị trấn")
    ),
    UnitKind.SCHOOL: ("Trường", "Đại học", "Học viện"),
    UnitKind.INSTITUTION: ("Bệnh viện", "Trung tâm", "Đài", "Báo", "Viện", "Bảo tàng", "Thư viện"),
    UnitKind.COMPANY: (*("Công ty", "Tổng công ty", "Tập đoàn", "Doanh nghiệp", "Hợp tác xã", "Ngân hàng"),),
    UnitKind.ASSOCIATION: (
        *("Hội", "Hiệp hội", "Liên đoàn", "Liên hiệp", "Liên minh", "Đoàn", "Tỉnh đoàn"),
        *("Mặt trận", "Ủy ban Mặt trận"),
    ),
    UnitKind.AGENCY: (
        *("Công an", "Bộ Chỉ huy", "Cục", "Thuế", "Hải quan", "Kho bạc", "Bảo hiểm xã hội"),
        *("Tòa án", "Viện Kiểm sát", "Tỉnh ủy", "Đảng ủy", "Văn phòng"),
    ),
}


def guess_unit_kind(name: str) -> UnitKind | None:
    """Guess a unit's kind from the longest known prefix of its name."""
    canonical_name = f"{canonicalize_name(name)} "
    best_kind = None
    longest_prefix = ""
    for kind, prefixes in _NAME_PREFIXES.items():
        for prefix in map(canonicalize_name, prefixes):
            if canonical_name.startswith(f"{prefix} ") and len(prefix) > len(longest_prefix):
                best_kind = kind
                longest_prefix = prefix
    return best_kind


def is_word_for_unit_kind(text: str) -> bool:
    """Return whether a text is only the beginning of units' names, such as “Bệnh viện”, and names no unit."""
    prefixes = chain.from_iterable(_NAME_PREFIXES.values())
    return any(is_same_name(text, prefix) for prefix in prefixes)


def is_award_open_to_unit_kind(rule: AwardRule, kind: UnitKind | None) -> bool:
    """Return whether the award is open to this kind of unit; True if the kind is None."""
    return not rule.units or kind is None or kind in rule.units


def check_award_open_to_unit(rule: AwardRule, unit: UnitHistory, name: str) -> None:
    if rule.units and unit.kind not in rule.units:
        kinds = ", ".join(rule.units)
        kind = unit.kind or "unknown"
        raise AwardForOthers(award=rule.id, kinds=kinds, unit=name, kind=kind)
