"""A unit's kind is suggested from its name, but only a confirmed kind opens an award to it."""

import pytest

from suyton.domain.errors import AwardForOthers
from suyton.domain.rules.award_rules import UnitKind
from suyton.domain.units.kinds import check_award_open_to_unit, guess_unit_kind
from suyton.domain.units.organisation import UnitHistory
from tests.environments.province import load_rule_packs, province_file

COMMUNES = load_rule_packs().select_rulebook_for_year(2027).award("exemplary_commune")


@pytest.mark.parametrize(
    ("name", "kind"),
    [
        ("SỞ Y TẾ", UnitKind.DEPARTMENT),
        ("Uỷ ban nhân dân phường Hoà An", UnitKind.COMMUNE),  # a ward's People's Committee
        ("Trường THPT Chuyên", UnitKind.SCHOOL),  # a high school
        ("Báo Bắc Kạn", UnitKind.INSTITUTION),
        ("Viện Kiểm sát nhân dân tỉnh", UnitKind.AGENCY),  # the provincial procuracy
        ("Văn phòng UBND tỉnh", UnitKind.DEPARTMENT),  # the provincial committee's office
        ("Công ty cổ phần Xã Hội", UnitKind.COMPANY),  # a company whose name contains "Xã" (commune)
        ("Hội Nông dân tỉnh", UnitKind.ASSOCIATION),  # the farmers' union
        ("Xãhội", None),
    ],
)
def test_a_name_proposes_a_kind(name, kind):
    assert guess_unit_kind(name) is kind


@pytest.mark.parametrize("kind", [UnitKind.DEPARTMENT, None])
def test_only_a_commune_is_put_forward_as_the_exemplary_one(kind):
    check_award_open_to_unit(COMMUNES, UnitHistory("u", "Xã Yên Thịnh", kind=UnitKind.COMMUNE), name="")
    with pytest.raises(AwardForOthers):
        check_award_open_to_unit(COMMUNES, UnitHistory("u", "Xã Yên Thịnh", kind=kind), name="")


def test_an_award_that_names_no_kind_is_for_any():
    flag = load_rule_packs().select_rulebook_for_year(2027).award("provincial_emulation_flag")
    assert not flag.units
    for kind in (*UnitKind, None):
        check_award_open_to_unit(flag, UnitHistory("u", "Sở Y tế", kind=kind), "Sở Y tế")


def test_the_units_of_the_demonstration_have_their_kinds():
    assert all(unit.kind for unit in province_file().units)
