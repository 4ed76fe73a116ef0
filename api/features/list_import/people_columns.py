"""The columns of a list of users, and the ways in which offices write them."""

import re
from collections.abc import Mapping
from dataclasses import replace
from functools import partial

from api.features.list_import.context import ImportContext
from api.features.list_import.proposal_columns import NAME_HEADINGS, NAME_PARTS, NAME_PATTERN
from suyton.adapters.spreadsheets.headings import Clues, normalize_heading_text
from suyton.adapters.spreadsheets.mapping import SpreadsheetMapping
from suyton.adapters.spreadsheets.spreadsheet_format import Column, FindCode, SpreadsheetFormat
from suyton.domain.authority import Role
from suyton.domain.features.list_import.similar_names import SimilarUnitNames
from suyton.domain.names import KnownNames, fix_all_caps
from suyton.domain.person import Office
from suyton.domain.text.office_phrases import (
    guess_user_role,
    has_several_names_or_remark,
    is_person_rather_than_unit,
    is_unit_name,
    split_person_cell,
)
from suyton.domain.text.phrases import (
    MAX_PHRASE_LENGTH,
    find_all,
    find_code_by_label_words,
    match_start,
    normalize_phrase,
)

UNIT_ROLES = frozenset({Role.UNIT_OFFICER, Role.AGENCY_OFFICER})
"""The roles that are held at a unit. Each of the others has one scope in a province."""
_COMMITTEE = "(ubnd|ủy ban nhân dân) (tỉnh|thành phố)"
_WORKPLACES: dict[str, str] = {
    Role.CHAIRMAN: _COMMITTEE,
    Role.VICE_CHAIRMAN: _COMMITTEE,
    Role.RECORDS_CLERK: _COMMITTEE,
    Role.STANDING_OFFICER: "thi đua|t[đd]kt",
}
"""Where the holders of these roles work. The clerk of a department is not the province's clerk."""
_ROLE_SEPARATOR = re.compile(r"\s*[;,/+\n]\s*(?:kiêm )?| (?:và|kiêm) ")


def format_role_and_scope(ctx: ImportContext, office: Office) -> str:
    return f"{ctx.get_label('role', office.role)}, {ctx.name_lookup.get_role_scope_name(office.role, office.scope_id)}"


def list_template_columns(ctx: ImportContext) -> list[Column]:
    """List the template's columns, in which one drop-down gives both role and unit."""
    name, login, role, _ = _list_staff_spreadsheet_columns(ctx)
    offices = ctx.name_lookup.list_assignable_roles(ctx.get_staff_user_province_id())
    choices = {format_role_and_scope(ctx, office): str(office) for office in offices}
    return [name, login, replace(role, choices=choices)]


def _list_staff_spreadsheet_columns(ctx: ImportContext) -> list[Column]:
    province_id = ctx.get_staff_user_province_id()
    roles = dict.fromkeys(office.role for office in ctx.name_lookup.list_assignable_roles(province_id))
    roles |= dict.fromkeys(sorted(UNIT_ROLES))  # understood even before the province has a unit
    roles_by_label = {ctx.wording.get_label(lang, "role", role): role for lang in ctx.languages for role in roles}
    unit_ids = ctx.name_lookup.list_active_units(province_id)
    units = {
        unit: (ctx.name_lookup.get_unit_name(unit), ctx.name_lookup.get_unit_short_name(unit)) for unit in unit_ids
    }
    known = KnownNames(units)
    similar = SimilarUnitNames(units, ctx.name_lookup.provinces_by_id[province_id].name)

    def guess_unit(name: str) -> str:
        codes = similar.find_codes(name)
        return known.find_code_by_similar_name(name) or (codes[0] if len(codes) == 1 else "")

    return [
        Column(
            "name",
            ctx.say("page.people.name"),
            36,
            is_needed=True,
            also_headed=NAME_HEADINGS,
            clues=Clues(pattern=NAME_PATTERN, parts=NAME_PARTS, recognize=is_person_rather_than_unit),
        ),
        Column("login", ctx.say("field.login"), 24, clues=Clues(pattern="(tên )?(tài khoản|đăng nhập)|user ?name")),
        Column(
            "office",
            ctx.say("field.office"),
            70,
            roles_by_label,
            is_needed=True,
            guess=partial(_guess_role, roles_by_label),
            clues=Clues(
                pattern="vai trò|(phân |nhóm )?quyền|chức (danh|vụ) (trong )?hội đồng",
                recognize=guess_user_role,
                read_label=guess_user_role,
            ),
            asks_if_empty=True,
        ),
        Column(
            "unit",
            ctx.say("page.unit"),
            choices={name: unit for unit, names in units.items() for name in names},
            guess=guess_unit,
            is_remembered=False,
            derived_from="office",
            clues=Clues(
                pattern="(tên )?(đơn vị|cơ quan)|nơi công tác",
                # A name in capitals is the letterhead of whoever wrote the list.
                read_label=lambda label: "" if label.isupper() else known.find_code_by_name(label),
                spans_rows=True,
            ),
            has_names=True,
            asks_if_empty=True,
        ),
    ]


def _guess_role(roles_by_label: Mapping[str, str], text: str) -> str:
    if "," not in text and (role := guess_user_role(text)):
        return role
    role = find_code_by_label_words(roles_by_label, text)
    # Part of a label is too little for these powers: “Phó Chủ tịch” may be a commune's or the council's.
    return "" if role in {*_WORKPLACES, Role.ADMINISTRATOR} else role


def build_staff_spreadsheet_format(ctx: ImportContext, mapping: SpreadsheetMapping) -> SpreadsheetFormat:
    columns = _list_staff_spreadsheet_columns(ctx)
    offices = ctx.name_lookup.list_assignable_roles(ctx.get_staff_user_province_id())
    scopes = {
        one.role.value: normalize_heading_text(ctx.name_lookup.get_role_scope_name(one.role, one.scope_id))
        for one in offices
    }

    def normalise_staff_row(texts: dict[str, str], find_code: FindCode) -> None:
        person = split_person_cell(texts["name"])
        texts["name"] = fix_all_caps(person.name, is_person=True) if mapping.fix_capitals else person.name
        if guess_user_role(last := re.split("[,:] | [-–] ", person.post)[-1]) and last != person.post:
            texts["office"] = texts["office"] or last  # “Ông Lê Văn An, Giám đốc Sở Y tế - Ủy viên”
        elif is_unit_name(person.post):
            texts["unit"] = texts["unit"] or person.post
        role_text, workplace = _split_role_and_workplace(columns[2], texts["office"])
        workplace = texts["unit"] = workplace or texts["unit"]
        role = find_code("office", role_text)
        words = normalize_heading_text(workplace)
        is_elsewhere = (
            role_text
            and words
            and role in _WORKPLACES
            and not find_all(f"{_WORKPLACES[role]}|{scopes[role]}$|^{scopes[role]}", words)
        )
        texts["office"] = f"{role_text}, {workplace}" if is_elsewhere else role_text
        if find_code("office", texts["office"]) not in UNIT_ROLES:
            del texts["unit"]

    def split_row_by_role(texts: dict[str, str]) -> list[dict[str, str]]:
        if " ".join(texts["office"].split()) in mapping.answers.get("office", {}):
            return [texts]
        return [texts | {"office": role} for role in _split_roles(columns[2], texts["office"])]

    return SpreadsheetFormat(
        columns,
        normalise_staff_row,
        expand=split_row_by_role,
        recipient_details=("login",),
        is_unused=lambda texts, _: not (texts["name"] or texts["login"]),
        has_doubtful_name=lambda texts, _: has_several_names_or_remark(texts["name"], is_person=True),
    )


def _split_roles(roles: Column, text: str) -> list[str]:
    """Split “Cán bộ đơn vị, Sở Y tế; Thành viên Hội đồng” wherever another role begins, known or not."""

    def names_role(part: str) -> bool:
        role_text, _ = _split_role_and_workplace(roles, part)
        # Beside another role, “Thường trực” is a position in the council, not the standing body.
        return bool(roles.find_choice(role_text)) or guess_user_role(role_text) not in {"", Role.STANDING_OFFICER}

    def may_name_role(part: str) -> bool:
        words = normalize_phrase(part)
        if match_start("thường trực", words):
            return False
        return bool(guess_user_role(part) or (words and not is_unit_name(part)))

    first = text
    others: list[str] = []
    for separator in reversed(list(_ROLE_SEPARATOR.finditer(text[:MAX_PHRASE_LENGTH]))):
        last = first[separator.end() :]
        is_between_roles = ";" in separator[0] or "kiêm" in separator[0]  # a comma may begin the workplace
        if names_role(last) or (is_between_roles and may_name_role(last)):
            others.insert(0, last)
            first = first[: separator.start()]

    is_set_apart = bool(first) and text.removeprefix(first).lstrip().startswith(";")
    is_role = is_set_apart or names_role(first) or guess_user_role(first) or may_name_role(first)
    return [first, *others] if others and is_role else [text]


def _split_role_and_workplace(roles: Column, text: str) -> tuple[str, str]:
    """Split “Cán bộ đơn vị, Sở Y tế” into role and workplace. Either may contain commas."""
    for separator in list(re.finditer(r", ?| [-–] ", text))[:2]:
        if roles.find_choice(role := text[: separator.start()]):
            return role, text[separator.end() :]
    return text, ""
