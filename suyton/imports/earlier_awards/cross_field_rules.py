"""The rules that involve several fields of an entry in a spreadsheet of earlier awards."""

import re
from collections.abc import Iterator
from dataclasses import replace
from functools import cache

from suyton.adapters.spreadsheets.spreadsheet_format import FindCode
from suyton.adapters.spreadsheets.user_mapping import SpreadsheetMapping
from suyton.domain.features.history_import import phrase_parsing as history_phrases
from suyton.domain.name_matching import fix_all_caps, strip_namesake_suffix
from suyton.domain.record.award_text_parsing import (
    find_body,
    is_body_name,
    strip_purpose,
)
from suyton.domain.rules.award_rules import NON_UNIT_SUBJECT_KINDS, SubjectKind
from suyton.domain.text import job_titles, nominee_cell_parsing
from suyton.domain.text.parse_results import Read
from suyton.domain.text.personal_names import has_common_family_name, is_single_person_name
from suyton.domain.text.phrase_matching import split_at_first_separator
from suyton.imports.earlier_awards import heading_parsing
from suyton.imports.earlier_awards.award_text_reader import AwardTextReader
from suyton.imports.earlier_awards.heading_parsing import NAME
from suyton.imports.earlier_awards.import_context import UnitFinder
from suyton.imports.proposals.columns import (
    choose_subject_kind_text,
)

SECTION = "section"
"""The unit or workplace that a letterhead, a sheet's name or a group row gives to its rows."""
_LETTER_OF_PRAISE = re.compile(r"(?is)(gi[ấa]y khen|gk)\b(.*)")
"""“Letter of praise” or its abbreviation (group 1), and the text after it (group 2)."""


class CrossFieldRules:
    """Moves an entry's texts into the fields where they belong, and fills in the fields that they imply."""

    def __init__(self, mapping: SpreadsheetMapping, units: UnitFinder, award_texts: AwardTextReader) -> None:
        self._mapping = mapping
        self._units = units
        self._award_texts = award_texts
        self._split_name = cache(self._split_name_cell)
        self._read_subject_kind = cache(nominee_cell_parsing.read_subject_kind)

    def apply(self, texts_by_field: dict[str, str], find_code: FindCode) -> Iterator[str]:
        kind = self._refine_recipient(texts_by_field, find_code)
        yield from self._refine_workplace(texts_by_field, kind)
        self._refine_award(texts_by_field, kind, find_code)
        if not texts_by_field["initiative"]:
            del texts_by_field["scope"]

    def _split_name_cell(self, text: str) -> tuple[nominee_cell_parsing.PersonCell, str]:
        """Split a cell into a person's name, the post and workplace after it, and a stage name in brackets."""
        person = nominee_cell_parsing.split_person_cell(text)
        first_part, text_after_separator = split_at_first_separator(person.name)
        text_after_name = text_after_separator.replace("\n", ", ")
        is_second_person = nominee_cell_parsing.names_another_person(text_after_name) or (
            is_single_person_name(text_after_name) and has_common_family_name(text_after_name)
        )
        if text_after_separator and is_single_person_name(strip_namesake_suffix(first_part)) and not is_second_person:
            person = replace(person, name=first_part, post=", ".join(filter(None, (text_after_name, person.post))))

        name, stage_names = nominee_cell_parsing.split_stage_names(person.name)
        return replace(person, name=name), stage_names

    def _refine_recipient(self, texts_by_field: dict[str, str], find_code: FindCode) -> str:
        """Determine and return the recipient's kind; move a person's honorific, post and alias out of the name cell."""
        name_cell = texts_by_field[NAME]
        stated_kind = find_code("subject_kind", texts_by_field["subject_kind"])
        person, stage_names = self._split_name(name_cell)
        is_kind_understood_or_blank = stated_kind or not texts_by_field["subject_kind"]
        if is_kind_understood_or_blank:
            is_unit = not stated_kind and self._units.find_unit(name_cell)
            has_personal_data = texts_by_field["birth"] or texts_by_field["honorific"]
            is_whole_cell_a_name = (
                person.honorific
                or nominee_cell_parsing.is_unit_name(name_cell)
                or stated_kind not in {"", SubjectKind.INDIVIDUAL}
            )
            name = name_cell if is_whole_cell_a_name else person.name
            inferred_kind = Read(SubjectKind.COLLECTIVE) if is_unit else self._read_subject_kind(name, stated_kind)
            if has_personal_data and not stated_kind and not isinstance(inferred_kind, Read):
                inferred_kind = Read(SubjectKind.INDIVIDUAL)
            texts_by_field["subject_kind"] = choose_subject_kind_text(name, inferred_kind)

        subject_kind = find_code("subject_kind", texts_by_field["subject_kind"])
        if subject_kind == SubjectKind.INDIVIDUAL:
            texts_by_field[NAME] = person.name
            texts_by_field["honorific"] = texts_by_field["honorific"] or person.honorific
            texts_by_field["post"] = ", ".join(filter(None, (texts_by_field["post"], person.post))).replace("\n", ", ")
            texts_by_field["other_detail"] = ", ".join(filter(None, (texts_by_field["other_detail"], stage_names)))
        else:
            for field_id in ("birth", "staff_number", "honorific"):
                del texts_by_field[field_id]

        if self._mapping.fix_capitals:
            texts_by_field[NAME] = fix_all_caps(texts_by_field[NAME], is_person=subject_kind in NON_UNIT_SUBJECT_KINDS)
        return subject_kind

    def _refine_workplace(self, texts_by_field: dict[str, str], subject_kind: str) -> Iterator[str]:
        """Fill in the workplace and unit in ``texts_by_field``; yield "unit" if the unit came from a title or group row."""
        unit_finder = self._units
        section = texts_by_field.pop(SECTION, "")
        workplace = texts_by_field["workplace"].replace("\n", ", ")
        if workplace and job_titles.is_job_title(workplace) and not nominee_cell_parsing.is_unit_name(workplace):
            post, workplace = unit_finder.split_post(workplace)
            texts_by_field["post"] = texts_by_field["post"] or post
        elif not workplace:
            texts_by_field["post"], workplace = unit_finder.split_post(texts_by_field["post"].replace("\n", ", "))

        if subject_kind not in NON_UNIT_SUBJECT_KINDS:
            name, unit_name = unit_finder.split_workplace(texts_by_field[NAME].replace("\n", ", "))
            is_unit_itself = unit_name and not name
            if is_unit_itself:
                texts_by_field["unit"] = unit_name
                texts_by_field["workplace"] = ""
                return
            if unit_name and not workplace:  # The name's cell has the form “division, unit”.
                texts_by_field[NAME] = name
                workplace = unit_name

        division, unit_name = unit_finder.split_workplace(workplace)
        if unit_name and section and not texts_by_field["unit"] and unit_finder.may_be_division(workplace, section):
            division = workplace
            unit_name = ""
        if section and not (unit_name or texts_by_field["unit"]):
            section_division, unit_name = unit_finder.split_workplace(section)
            division = division or section_division
            yield "unit"

        is_other_unit = (
            unit_name
            and texts_by_field["unit"]
            and unit_finder.find_unit(unit_name) != unit_finder.find_unit(texts_by_field["unit"])
        )
        texts_by_field["workplace"] = workplace if is_other_unit else division
        texts_by_field["unit"] = texts_by_field["unit"] or unit_name or division

    def _refine_award(self, texts_by_field: dict[str, str], subject_kind: str, find_code: FindCode) -> None:
        """Normalize the award's name in ``texts_by_field``, and fill in the kind and deciding body that its wording implies."""
        award_text = texts_by_field["award"]
        awarding_body = texts_by_field.pop(heading_parsing.AWARDING_BODY, "")
        if not award_text:
            return

        texts_by_field["award"] = self._award_texts.join_award_and_bodies(
            award_text, texts_by_field["decided_by"], texts_by_field["decision_number"], awarding_body
        )
        texts_by_field["kind"] = texts_by_field["kind"] or history_phrases.guess_commendation_kind(award_text)
        award_id = find_code("award", texts_by_field["award"])
        if award_id == "advanced_worker" and subject_kind and subject_kind not in NON_UNIT_SUBJECT_KINDS:
            texts_by_field["award"] = "advanced_labour_collective"  # both are shortened to “LĐTT”
        elif award_id == "letter_of_praise" and (match := _LETTER_OF_PRAISE.fullmatch(texts_by_field["award"])):
            award_name, text_after_name = match.groups()
            possible_body = find_body(text_after_name)
            names_deciding_body = (
                is_body_name(possible_body)
                or f"của {possible_body}" in text_after_name
                or (possible_body[:1].isupper() and not possible_body.isupper())
            )
            texts_by_field["decided_by"] = texts_by_field["decided_by"] or (
                possible_body if names_deciding_body else ""
            )
            texts_by_field["award"] = self._award_texts.drop_words_without_effect(texts_by_field["award"], award_name)
        else:
            texts_by_field["award"] = self._award_texts.drop_words_without_effect(
                texts_by_field["award"], strip_purpose(texts_by_field["award"])
            )
