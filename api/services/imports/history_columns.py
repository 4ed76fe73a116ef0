"""The columns of a list of earlier awards, ratings and initiatives, and the ways in which offices write them."""

import re
from collections.abc import Iterable, Mapping
from dataclasses import replace
from functools import cache

from api.services.imports.context import ImportContext
from api.services.imports.proposal_columns import (
    AWARD_CLUES,
    BIRTH_CLUES,
    NAME_CLUES,
    NAME_HEADINGS,
    STAFF_NUMBER_CLUES,
)
from suyton.adapters.spreadsheets.choice_lists import Column, FindCode, ListFormat
from suyton.adapters.spreadsheets.headings import Clues
from suyton.adapters.spreadsheets.mapping import ListMapping
from suyton.domain import office_phrases
from suyton.domain.names import KnownNames, fix_all_caps
from suyton.domain.record import history_phrases
from suyton.domain.record.record import INITIATIVE_SCOPES, RatingLevel
from suyton.domain.rules.terms import NON_UNIT_SUBJECT_KINDS, CommendationKind, SubjectKind
from suyton.domain.units.organisation import Province, get_responsible_province


class UnitFinder:
    """Finds a province's units, also ended ones, by any name that they have had."""

    def __init__(self, ctx: ImportContext, province: Province) -> None:
        histories, provinces = ctx.name_lookup.unit_histories, ctx.name_lookup.provinces_by_id
        own = [one for one in provinces if get_responsible_province(provinces, one).id == province.id]
        unit_ids = ctx.database.records.list_unit_ids(own)
        # Active units first: a name that two units have had means the one that has it now.
        ordered = sorted(unit_ids, key=lambda unit_id: (not ctx.name_lookup.is_unit_active(unit_id), unit_id))
        self.names = {
            one: (ctx.name_lookup.get_unit_name(one), *filter(None, histories.by_id[one].all_names)) for one in ordered
        }
        known = KnownNames(self.names)
        suffix = re.compile(rf"(?i) {re.escape(province.name)}$")
        self.find_unit = cache(
            lambda name: known.find_code_by_similar_name(suffix.sub("", name)) or known.find_code_by_similar_name(name)
        )
        self.split_workplace = cache(self._split_workplace)

    def _split_workplace(self, text: str) -> tuple[str, str]:
        """Split “Phòng Kế hoạch, Sở Y tế” into the workplace and the id of its unit, which may be empty."""
        if unit_id := self.find_unit(text):
            return "", unit_id
        for separator in list(re.finditer(r", | [-–] | (trực )?thuộc ", text))[:10]:
            if unit_id := self.find_unit(text[separator.end() :]):
                return text[: separator.start()], unit_id
        return text, ""


def list_history_columns(ctx: ImportContext, province: Province, units: UnitFinder) -> list[Column]:
    """List the columns. The choice of a unit includes the province, which keeps the records that have none."""

    def label(vocabulary: str, codes: Iterable[str]) -> dict[str, str]:
        unique = list(dict.fromkeys(map(str, codes)))
        return {ctx.wording.get_label(language, vocabulary, c): c for language in ctx.languages for c in unique}

    def heading(column_id: str) -> str:
        return ctx.say(f"history_column.{column_id}")

    def guess_award(text: str) -> str:
        award_id = "" if _OTHER_BODY in text else history_phrases.guess_earlier_award(text)
        return award_id if award_id in awards.values() else ""

    rules = [award for pack in ctx.rulebooks.in_force(province.id).packs() for award in pack.awards]
    awards = {
        name: rule.id for rule in rules for name in (rule.name_vi, rule.name_en)[:: 1 if ctx.language == "vi" else -1]
    }
    award_clues = replace(
        AWARD_CLUES, recognize=lambda text: text in awards or office_phrases.get_label_if_names_award(text)
    )
    unit_choices = {name: unit_id for unit_id, names in reversed(units.names.items()) for name in names}
    return [
        Column(
            "name",
            ctx.say("list.subject_name"),
            30,
            is_needed=True,
            also_headed=(*NAME_HEADINGS, "Tập thể, cá nhân", "Tên tập thể"),
            clues=NAME_CLUES,
        ),
        Column(
            "subject_kind",
            ctx.say("list.subject_kind"),
            choices=label("subject_kind", SubjectKind),
            clues=Clues(pattern="loai doi tuong", read_label=office_phrases.read_subject_kind_label),
        ),
        Column("birth", ctx.say("list.birth"), clues=BIRTH_CLUES),
        Column("staff_number", ctx.say("field.staff_number"), clues=STAFF_NUMBER_CLUES),
        Column(
            "workplace",
            heading("workplace"),
            30,
            clues=Clues("(ten )?(don vi|co quan)( cong tac)?$|noi (cong tac|lam)|dia chi|phong ban", spans_rows=True),
        ),
        Column(
            "unit",
            heading("unit"),
            30,
            dict(sorted(unit_choices.items(), key=lambda pair: pair[0] != units.names[pair[1]][0]))
            | {ctx.say("list.no_unit"): province.id},
            guess=lambda text: units.split_workplace(text)[1] or province.id,
            derived_from="workplace",
            asks_if_empty=True,
            clues=Clues("(don vi|co quan) (quan ly|chu quan|cap tren)|truc thuoc", recognize=units.find_unit),
        ),
        Column(
            "year",
            heading("year"),
            10,
            is_needed=True,
            asks_if_empty=True,
            clues=Clues("nam( hoc| khen thuong| thi dua| xet| dat)?$", read_label=_read_title_year, spans_rows=True),
        ),
        Column("award", heading("award"), 44, awards, guess=guess_award, clues=award_clues, keeps_other_texts=True),
        Column(
            "kind",
            heading("kind"),
            choices=label("commendation_kind", CommendationKind),
            guess=history_phrases.guess_commendation_kind,
            clues=Clues("loai hinh"),
        ),
        Column(
            "rating",
            heading("rating"),
            30,
            label("rating_level", RatingLevel),
            guess=history_phrases.guess_rating,
            clues=Clues("(ket qua |muc )?(xep loai|danh gia|phan loai)|muc do hoan thanh"),
            derived_from="award",
        ),
        Column("initiative", heading("initiative"), 40, clues=Clues("(ten )?(sang kien|de tai)")),
        Column(
            "scope",
            heading("scope"),
            choices=label("initiative_scope", INITIATIVE_SCOPES),
            guess=history_phrases.guess_initiative_scope,
            clues=Clues("pham vi|cap (sang kien|cong nhan)"),
            asks_if_empty=True,
        ),
        Column(
            "decision_number", heading("decision_number"), clues=Clues("(so )?(quyet dinh|qd)( so)?$|so (ky )?hieu$")
        ),
        Column(
            "decided_on", heading("decided_on"), clues=Clues("ngay( thang)?( nam)?( ky| ban hanh| quyet dinh| qd|$)")
        ),
        Column(
            "decided_by",
            heading("decided_by"),
            30,
            clues=Clues("(co quan|cap|don vi|noi) (ra |ky )?(quyet dinh|qd|ban hanh|khen|tang)"),
        ),
    ]


_OTHER_BODY = " – "
"""Joins an award and a deciding body that is not the province, as in “Bằng khen – Bộ Y tế”."""


def _read_title_year(title: str) -> str:
    years = office_phrases.read_title_years(title)
    return (
        "-".join(map(str, years[:2]))
        if years
        else title
        if history_phrases.parse_award_year(title) and not title.isdigit()
        else ""
    )


def build_history_format(ctx: ImportContext, province: Province, units: UnitFinder, mapping: ListMapping) -> ListFormat:
    @cache
    def read_name(text: str, kind: str) -> tuple[str, str]:
        """Return the name without titles, and the kind of recipient."""
        guess = office_phrases.guess_subject_kind(text) or SubjectKind.INDIVIDUAL
        kind = kind or (SubjectKind.COLLECTIVE if units.find_unit(text) else guess)
        name = office_phrases.split_person_cell(text).name if kind == SubjectKind.INDIVIDUAL else text
        return fix_all_caps(name, is_person=kind in NON_UNIT_SUBJECT_KINDS) if mapping.fix_capitals else name, kind

    guess_rating, is_provincial_body = cache(history_phrases.guess_rating), cache(history_phrases.is_provincial_body)
    has_several_names = cache(office_phrases.has_several_names_or_remark)

    def refine_row(texts: dict[str, str], find_code: FindCode) -> None:
        texts["name"], kind = read_name(texts["name"], find_code("subject_kind", texts["subject_kind"]))
        texts["subject_kind"] = texts["subject_kind"] or kind
        workplace = texts["workplace"] = texts["workplace"].replace("\n", ", ")
        own_unit = "" if kind in NON_UNIT_SUBJECT_KINDS else units.find_unit(texts["name"])
        texts["unit"] = texts["unit"] or own_unit or units.split_workplace(workplace)[1] or workplace
        if not texts["rating"] and guess_rating(texts["award"]):
            texts["rating"], texts["award"] = texts["award"], ""
        award_id, body = find_code("award", texts["award"]), texts["decided_by"]
        if award_id.startswith("provincial_") and body and not is_provincial_body(body):
            texts["award"] += _OTHER_BODY + body
        elif award_id == "advanced_worker" and kind == SubjectKind.COLLECTIVE:
            texts["award"] = "advanced_labour_collective"  # both are shortened to “LĐTT”
        elif award_id == "letter_of_praise" and not body:
            texts["decided_by"] = texts["award"].partition(" của ")[2]
        if not texts["initiative"]:
            del texts["scope"]

    def has_doubtful_name(texts: Mapping[str, str], find_code: FindCode) -> bool:
        is_person = find_code("subject_kind", texts["subject_kind"]) == SubjectKind.INDIVIDUAL
        return has_several_names(texts["name"], is_person=is_person)

    def is_unused(texts: Mapping[str, str], _mapped: object) -> bool:
        return not (texts["award"] or texts["rating"] or texts["initiative"])

    columns = list_history_columns(ctx, province, units)
    return ListFormat(columns, refine_row, is_unused, has_doubtful_name=has_doubtful_name, is_long=True)
