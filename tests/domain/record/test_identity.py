"""Which record a name, workplace, date of birth and staff number mean."""

from dataclasses import replace

import pytest

from suyton.domain.record.fact_acts import Subject
from suyton.domain.record.identity import (
    Resemblance,
    SubjectIdentity,
    build_new_record_id,
    compare_subjects,
    match_identity,
    parse_birth,
)
from suyton.domain.rules.award_rules import SubjectKind

LAN = Subject(
    id="lan",
    kind=SubjectKind.INDIVIDUAL,
    name="Nguyễn Thị Lan",
    unit_id="so-y-te",
    standing_body_id="so-noi-vu",
    workplace="Trạm A",
)
IDENTITY = SubjectIdentity("so-y-te", SubjectKind.INDIVIDUAL, "Bà Nguyễn Thị Lan", "trạm A")
SECTION = {"kind": SubjectKind.COLLECTIVE, "name": "Khoa Dược"}


@pytest.mark.parametrize(
    ("said", "on_record", "outcome"),
    [
        ({}, {}, "same"),
        ({"birth": "1985"}, {"birth": "1985-03-08"}, "same"),
        ({"birth": "1985"}, {"birth": "1990"}, "new"),
        ({"name": "Nguyễn Thị Lân"}, {}, "new"),
        ({"name": "Nguyen Thi Lan", "workplace": "Tram A"}, {}, "possible_namesake"),
        ({"birth": "1985-03-08"}, {"name": "Nguyen Thi Lan", "birth": "1985-03-08"}, "possible_namesake"),
        ({"name": "Nguyen Thi Lan", "birth": "1985"}, {"birth": "1990"}, "new"),
        ({**SECTION, "name": "Khoa Duoc", "workplace": "Tram A"}, SECTION, "possible_namesake"),
        ({"unit_id": "successor"}, {}, "possible_namesake"),
        ({"workplace": "Trạm B"}, {}, "possible_namesake"),
        ({"workplace": None}, {}, "possible_namesake"),
        ({"workplace": "Trạm B", "birth": "1985"}, {"birth": "1985"}, "possible_namesake"),
        ({"workplace": "Trạm B", "birth": "1985-03-08"}, {"birth": "1985-03-08"}, "same"),
        ({"workplace": "Trạm B", "staff_number": "7"}, {"staff_number": "7"}, "same"),
        ({"staff_number": "8"}, {"staff_number": "7"}, "new"),
        ({"name": "Nguyễn Thị Lân", "staff_number": "7"}, {"staff_number": "7"}, "possible_namesake"),
        ({"birth": "1985"}, {"name": "Nguyễn Thị Lan (1985)"}, "same"),
        ({"birth": "1990"}, {"name": "Nguyễn Thị Lan (1985)"}, "new"),
        ({}, {"name": "Nguyễn Thị Lan (1985)"}, "possible_namesake"),
        ({}, {"name": "Nguyễn Thị Lan (Trạm A)"}, "same"),
        (SECTION, SECTION, "same"),
        ({**SECTION, "workplace": "Trạm B"}, SECTION, "new"),
        ({**SECTION, "workplace": None}, SECTION, "possible_namesake"),
        (SECTION, {**SECTION, "name": "Khoa Dược, Trạm A", "workplace": ""}, "same"),
    ],
)
def test_an_identity_is_compared_with_a_record(said, on_record, outcome):
    assert match_identity(replace(IDENTITY, **said), [replace(LAN, **on_record)]).outcome == outcome


@pytest.mark.parametrize(
    ("record", "other", "resemblance"),
    [
        ({}, {}, Resemblance.NAME),
        ({"birth": "1985"}, {"name": "Nguyen Thi Lan"}, Resemblance.NAME),
        ({"birth": "1985"}, {"birth": "1985-03-08"}, Resemblance.DETAILS),
        ({"birth": "1985"}, {"birth": "1990"}, Resemblance.NONE),
        ({"staff_number": "8"}, {"staff_number": "7"}, Resemblance.NAME),
        ({"staff_number": "8"}, {"staff_number": "7", "unit_id": LAN.unit_id}, Resemblance.NONE),
        ({}, {"unit_id": LAN.unit_id}, Resemblance.DETAILS),
        ({}, {"unit_id": LAN.unit_id, "workplace": "Trạm B"}, Resemblance.UNIT),
        ({"birth": "1980-06-05"}, {"birth": "1980-05-06"}, Resemblance.SPELLING),
        ({"name": "Nguyễn Thị Lân"}, {}, Resemblance.SPELLING),
        ({"name": "Nguyễn Thị Lân", "birth": "1980-06-05"}, {"birth": "1980-06-05"}, Resemblance.DETAILS),
        # In English: Ms Lan's household
        ({"kind": SubjectKind.HOUSEHOLD, "name": "Hộ gia đình bà Nguyễn Thị Lan"}, {}, Resemblance.SPELLING),
        ({"name": "Hồ Nguyễn Thị Lan"}, {}, Resemblance.NONE),
        # In English: a joint-stock company, abbreviated; a joint-stock company
        ({**SECTION, "name": "Công ty CP Bắc Sơn"}, {**SECTION, "name": "Công ty Cổ phần Bắc Sơn"}, Resemblance.NAME),
        (SECTION, SECTION, Resemblance.NAME),
        ({**SECTION, "workplace": ""}, {**SECTION, "workplace": ""}, Resemblance.NONE),
        ({"kind": SubjectKind.ENTERPRISE}, {"kind": SubjectKind.ENTERPRISE, "workplace": ""}, Resemblance.NAME),
    ],
)
def test_two_records_of_any_units_are_compared(record, other, resemblance):
    other = replace(LAN, **{"id": "other", "unit_id": "so-van-hoa"} | other)
    assert compare_subjects(replace(LAN, **record), other, is_same_unit=other.unit_id == LAN.unit_id) is resemblance


def test_two_records_that_fit_are_asked_about_unless_one_fits_better_or_they_are_joined():
    other = replace(LAN, id="other", birth="1990")
    assert match_identity(IDENTITY, [LAN, other]).outcome == "possible_namesake"
    assert match_identity(replace(IDENTITY, birth="1990"), [LAN, other]).records == (other,)
    joined = replace(other, earlier_id=LAN.id, workplace="Trạm B")
    assert match_identity(IDENTITY, [LAN, joined]).records == (joined,)


def test_a_new_id_is_free_and_reveals_no_personal_data():
    first = build_new_record_id(IDENTITY, taken_ids=())
    assert build_new_record_id(replace(IDENTITY, birth="1985", staff_number="7"), taken_ids=()) == first
    assert build_new_record_id(IDENTITY, {first}) != first


@pytest.mark.parametrize(
    ("typed", "birth"),
    [
        ("8/3/1985", "1985-03-08"),
        ("1985-03-08 00:00", "1985-03-08"),
        ("SN 1985", "1985"),
        ("31/2/1985", "1985"),
        ("03/1985", "1985"),
        ("x", ""),
    ],
)
def test_a_typed_birth_is_read(typed, birth):
    assert parse_birth(typed) == birth
