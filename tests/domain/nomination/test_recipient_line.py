"""A recipient's line tells a stranger who is meant, and says nothing twice."""

import pytest

from suyton.domain.nomination.particulars import Particulars
from suyton.domain.nomination.recipient_line import build_recipient_line
from suyton.domain.rules.terms import SubjectKind

DEPARTMENT = "Sở Y tế"
COMMUNE = "Ủy ban nhân dân xã Phủ Thông"


def build_line(name, kind, proposer, *, is_outsider=False, **particulars):
    return build_recipient_line(
        name, SubjectKind(kind), Particulars(**particulars), proposer_name=proposer, is_outsider=is_outsider
    )


@pytest.mark.parametrize(
    ("post", "address", "proposer", "details"),
    [
        # The proposer's own people, and its divisions
        ("", "", DEPARTMENT, "Sở Y tế"),
        ("Chuyên viên", "Phòng Dược", DEPARTMENT, "Chuyên viên, Phòng Dược, Sở Y tế"),
        ("Chuyên viên", "phòng Thanh tra, pháp chế", DEPARTMENT, "Chuyên viên, phòng Thanh tra, pháp chế, Sở Y tế"),
        ("Trưởng phòng Bảo trợ xã hội và Trẻ em", "", DEPARTMENT, "Trưởng phòng Bảo trợ xã hội và Trẻ em, Sở Y tế"),
        ("Công chức", "Phòng Văn hóa - Xã hội", COMMUNE, f"Công chức, Phòng Văn hóa - Xã hội, {COMMUNE}"),
        # Nothing stands twice
        ("Phó Giám đốc Sở Y tế", "", DEPARTMENT, "Phó Giám đốc Sở Y tế"),
        ("Phó Giám đốc Sở", "", DEPARTMENT, "Phó Giám đốc Sở Y tế"),
        ("Phó Trưởng ban Dân tộc", "", "Ban Dân tộc", "Phó Trưởng ban Dân tộc"),
        ("Trưởng phòng Dược", "Phòng Dược", DEPARTMENT, "Trưởng phòng Dược, Sở Y tế"),
        ("Chuyên viên", "Phòng Dược, Sở Y tế", DEPARTMENT, "Chuyên viên, Phòng Dược, Sở Y tế"),
        ("Chủ tịch UBND xã", "", COMMUNE, "Chủ tịch UBND xã Phủ Thông"),
        ("Chủ tịch UBND xã Phủ Thông", COMMUNE, DEPARTMENT, "Chủ tịch UBND xã Phủ Thông"),
        # People of other bodies, and citizens
        ("Chính ủy Bộ Chỉ huy Quân sự tỉnh", "", DEPARTMENT, "Chính ủy Bộ Chỉ huy Quân sự tỉnh"),
        ("Giám đốc Công ty cổ phần Dược Ba Bể", "", DEPARTMENT, "Giám đốc Công ty cổ phần Dược Ba Bể"),
        ("Bác sĩ", "Khoa Nhi, Trung tâm Y tế Ba Bể", DEPARTMENT, "Bác sĩ, Khoa Nhi, Trung tâm Y tế Ba Bể"),
        ("Bác sĩ", "Phòng khám An Bình", DEPARTMENT, "Bác sĩ, Phòng khám An Bình"),
        ("", "Tổ 5", DEPARTMENT, "Tổ 5"),
        ("Nông dân", "", DEPARTMENT, "Nông dân"),
        ("Nông dân", "Thôn Nà Pài", COMMUNE, "Nông dân, thôn Nà Pài, xã Phủ Thông"),
    ],
)
def test_a_person_is_followed_by_the_proposer_only_if_that_is_their_unit(post, address, proposer, details):
    assert build_line("Lê Thị Hạnh", "individual", proposer, post=post, address=address).details == details


@pytest.mark.parametrize(
    ("name", "kind", "address", "line"),
    [
        ("", "collective", "", "Sở Y tế"),
        ("Phòng Dược", "collective", "", "Phòng Dược, Sở Y tế"),
        ("Chi cục Dân số", "collective", "", "Chi cục Dân số, Sở Y tế"),
        ("Thanh tra Sở Y tế", "collective", "", "Thanh tra Sở Y tế"),
        ("Văn phòng Sở", "collective", "", "Văn phòng Sở Y tế"),
        ("Công an tỉnh", "collective", "", "Công an tỉnh"),
        ("Hợp tác xã Dược liệu Ba Bể", "collective", "", "Hợp tác xã Dược liệu Ba Bể"),
        ("Nhà thuốc An Bình", "enterprise", "", "Nhà thuốc An Bình"),
        ("Đặng Văn Phúc", "household", "", "Hộ gia đình Đặng Văn Phúc"),
        ("Hộ ông Lịch", "household", "xã Phủ Thông", "Hộ ông Lịch, xã Phủ Thông"),
    ],
)
def test_only_a_part_of_the_proposer_is_followed_by_its_name(name, kind, address, line):
    assert str(build_line(name, kind, DEPARTMENT, address=address)) == line


def test_another_unit_that_is_named_like_a_division_does_not_get_the_proposer():
    line = build_line("Lê Thị Hạnh", "individual", DEPARTMENT, address="Ban Dân tộc", is_outsider=True)
    assert line.details == "Ban Dân tộc"


@pytest.mark.parametrize(("nationality", "details"), [("Nhật Bản", "quốc tịch Nhật Bản"), ("Việt Nam", "Sở Y tế")])
def test_only_a_foreign_nationality_is_printed(nationality, details):
    assert build_line("Lê Thị Hạnh", "individual", DEPARTMENT, nationality=nationality).details == details
