"""The kind of a unit, and whether an award is open to that kind.

A kind guessed from the name is only a suggestion, which a user must confirm.
"""

from collections.abc import Mapping

from suyton.domain.errors import AwardForOthers
from suyton.domain.names import canonicalize_name
from suyton.domain.rules.rulebook import AwardRule
from suyton.domain.rules.terms import UnitKind
from suyton.domain.units.organisation import UnitHistory

_BEGINNINGS: Mapping[UnitKind, tuple[str, ...]] = {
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


def guess_kind(name: str) -> UnitKind | None:
    """Guess a unit's kind from the longest known prefix of its name."""
    called = f"{canonicalize_name(name)} "
    found = (
        (len(beginning), kind)
        for kind, beginnings in _BEGINNINGS.items()
        for beginning in map(canonicalize_name, beginnings)
        if called.startswith(f"{beginning} ")
    )
    return max(found, default=(0, None), key=lambda one: one[0])[1]


def is_for(rule: AwardRule, kind: UnitKind | None) -> bool:
    """Return whether the award is open to this kind of unit. An unknown kind may be any."""
    return not rule.units or kind is None or kind in rule.units


def check_is_for(rule: AwardRule, unit: UnitHistory, name: str) -> None:
    """Raise AwardForOthers unless the award is open to the unit's kind."""
    if rule.units and unit.kind not in rule.units:
        kinds, kind = ", ".join(rule.units), unit.kind or "unknown"
        raise AwardForOthers(award=rule.id, kinds=kinds, unit=name, kind=kind)
