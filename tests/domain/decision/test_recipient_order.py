"""The order of a decision's recipients by unit."""

from datetime import UTC, date, datetime

from suyton.domain.decision.recipient_order import sort_by_unit
from suyton.domain.nomination.nominee_details import Particulars
from suyton.domain.units.organisation import UnitHistories, UnitHistory
from tests.factories.blanks import MERIT, blank_nomination

UNITS = UnitHistories(
    {
        "health": UnitHistory("health", "Sở Y tế"),
        "hospital": UnitHistory("hospital", "Bệnh viện Phổi", parent_id="health"),
        "culture": UnitHistory("culture", "Sở Văn hóa, Thể thao và Du lịch"),
    }
)


def build_collective(unit_id, name="", address="", **fields):
    at = datetime(2026, 1, 1, tzinfo=UTC)
    return blank_nomination(
        "2026.vhxh", unit_id, MERIT, at, subject_name=name, particulars=Particulars(address=address), **fields
    )


def test_each_body_is_followed_by_its_parts():
    cases = [
        build_collective("culture"),
        build_collective("health", "Bảo tàng", "Sở Văn hóa, Thể thao và Du lịch", home_unit_id="culture"),
        build_collective("culture", "Thư viện"),
        build_collective("health"),
        build_collective("hospital"),
        build_collective("hospital", "Khoa Dược"),
        build_collective("health", "Tập thể Trung tâm Y tế Ba Bể", "Sở Y tế"),
        build_collective("health", "Khoa Nhi, Trung tâm Y tế Ba Bể"),
        build_collective("health", "Trạm Y tế Yến Dương", "Trung tâm Y tế Ba Bể"),
        build_collective("health", "Trung tâm Y tế Chợ Đồn"),
        build_collective("health", "Trạm Y tế Bằng Lãng", "Trung tâm Y tế Chợ Đồn"),
    ]
    assert sort_by_unit(reversed(cases), UNITS, date(2026, 1, 1)) == cases
