"""The few people, awards and deeds of the simulation. They are few so that the same ones meet again and again."""

NAMES = ("Lý Đức Tâm", "Triệu Thị Mai")
"""Every unit has people of these names."""
BIRTHS = ("1985-03-08", "1985-03-08", "", "", "1970-04-16")
WORKPLACES = ("", "Phòng Kế hoạch", "Phòng Tài vụ")
INITIATIVES = ("so-hoa", "mot-cua", "lo-dot", "giong-lua")
"""Whoever declares one of these is its co-author."""

MERIT = "provincial_certificate_of_merit"
FIGHTER = "provincial_emulation_fighter"
LETTER = "letter_of_praise"
FLAG = "provincial_emulation_flag"
ABOVE = "prime_minister_certificate_of_merit"
OWN_AWARD = "own_cong_dan_uu_tu"
OWN_TITLE = "own_guong_sang"
OWN_BLOC_AWARD = "own_don_vi_tieu_bieu"

_TITLE = {
    "category": "emulation_title",
    "subjects": ["individual"],
    "kinds": ["merit", "sudden"],
    "begins_in_bloc": False,
    "name_en": "",
}
OWN_AWARDS = {
    OWN_AWARD: _TITLE | {"name_vi": "Công dân ưu tú", "conditions": ["never_held", "not_posthumous"]},
    OWN_TITLE: _TITLE | {"name_vi": "Gương sáng", "conditions": []},
    OWN_BLOC_AWARD: _TITLE
    | {"name_vi": "Đơn vị tiêu biểu", "conditions": []}
    | {"subjects": ["collective"], "kinds": ["merit"], "begins_in_bloc": True},
}
"""The awards that the province may create, each with the fields of ``set_award`` that never change."""
