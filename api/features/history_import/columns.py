"""The columns of a list of earlier awards, ratings and initiatives, and the ways in which offices write them."""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import date
from functools import cache, partial

from api.features.history_import import title_facts
from api.features.history_import.fact_columns import guess_fact_columns
from api.features.history_import.province_data import HistoryImportContext, UnitFinder
from api.features.history_import.row_facts import split_award_cell
from api.features.history_import.row_splitting import HistoryLayout
from api.features.history_import.title_facts import NAME
from api.features.list_import.proposal_columns import (
    POST_CLUES,
    build_honorific_column,
    build_name_column,
    build_subject_kind_column,
    choose_subject_kind_text,
    list_personal_columns,
)
from suyton.adapters.spreadsheets.column_guesses import ADDRESS
from suyton.adapters.spreadsheets.headings import Clues, Header, normalize_heading_text
from suyton.adapters.spreadsheets.spreadsheet_format import REMARK, Column, FindCode, SpreadsheetFormat
from suyton.adapters.spreadsheets.user_mapping import IGNORED, UNCLEAR_MARK, SpreadsheetMapping
from suyton.domain.features.history_import import phrases as history_phrases
from suyton.domain.names import fix_all_caps, strip_namesake_suffix
from suyton.domain.nomination.nominee_details import Honorific
from suyton.domain.record.award_names import index_awards_by_name
from suyton.domain.record.earlier_awards import (
    BODY_MARK,
    AwardingBody,
    AwardReader,
    depends_on_body,
    find_award_name,
    find_body,
    is_body_name,
    strip_lead_in,
    strip_purpose,
)
from suyton.domain.record.record import FIRST_YEAR, INITIATIVE_SCOPES, RatingLevel
from suyton.domain.rules.award_rules import NON_UNIT_SUBJECT_KINDS, CommendationKind, SubjectKind
from suyton.domain.text import job_titles, nominee_cells
from suyton.domain.text.abbreviations import canonicalize_award_name
from suyton.domain.text.date_parsing import read_day
from suyton.domain.text.parse_results import Guessed, NotUnderstood, Read, Reading, get_value
from suyton.domain.text.personal_names import has_common_family_name, is_single_person_name
from suyton.domain.text.phrases import find_all, match_start, normalize_phrase, split_at_first_separator, trim
from suyton.domain.text.refusal_phrases import says_not_granted

SECTION = "section"
"""The unit or workplace that a letterhead, a sheet's name or a group row gives to its rows."""
UNSTORED_FIELDS = "honorific", "post", "other_detail"
"""The fields that are not stored. The template lacks them."""
_LETTER_OF_PRAISE = re.compile(r"(?is)(gi[ấa]y khen|gk)\b(.*)")


class HistoryFormat:
    """Builds the spreadsheet format for a province's earlier awards, and parses its province-specific cells."""

    def __init__(self, ctx: HistoryImportContext, mapping: SpreadsheetMapping) -> None:
        self._setting = ctx
        self._mapping = mapping
        self.units = UnitFinder(ctx)

        self._award_choices: dict[str, str] = {}
        for rule in ctx.awards:
            names = (rule.name_vi, rule.name_en) if ctx.language == "vi" else (rule.name_en, rule.name_vi)
            for name in names:
                self._award_choices[name] = rule.id
        self._award_ids = index_awards_by_name(ctx.awards)
        self._awards = AwardReader(ctx.province_names, set(self._award_choices.values()))

        self._read_years = cache(self._read_year_text)
        self._split_name = cache(self._split_name_cell)
        self._name_award = cache(self._join_award_and_bodies)
        self._shorten_award = cache(self._drop_words_without_effect)
        self._read_kind = cache(nominee_cells.read_subject_kind)

    def build(self) -> SpreadsheetFormat:
        has_several_names = cache(nominee_cells.has_several_names_or_remark)

        def has_doubtful_name(texts: Mapping[str, str], find_code: FindCode) -> bool:
            is_person = find_code("subject_kind", texts["subject_kind"]) == SubjectKind.INDIVIDUAL
            return has_several_names(texts[NAME], is_person=is_person)

        return SpreadsheetFormat(
            [*self._list_recipient_columns(), *self._list_fact_columns(), *self._list_decision_columns()],
            self._apply_cross_field_rules,
            is_unused=lambda *_: True,  # the layout has found no fact
            has_doubtful_name=has_doubtful_name,
            list_implied_texts=self._list_implied_texts,
            is_long=True,
            build_splitter=partial(
                HistoryLayout, read_years=self._read_years, answered=self._mapping.answers.get(REMARK, {})
            ),
            decision_field=title_facts.NUMBER,
            doubt_error="cell_fault.not_granted",
            guess_more_columns=self._guess_more_columns,
            labels=[
                Column(
                    SECTION,
                    self._heading(SECTION),
                    choices={names[0]: names[0] for names in self._setting.unit_names.values()},
                    clues=Clues(
                        read_label=self._read_section_label,
                        nest_label=cache(self._nest_section),
                        is_label_also_a_name=True,
                    ),
                ),
                Column(
                    title_facts.AWARDING_BODY,
                    self._heading("decided_by"),
                    clues=Clues(read_label=self._read_body_label, is_label_also_a_name=True),
                    shown_under=title_facts.NUMBER,
                ),
            ],
        )

    def _list_implied_texts(self, values: Mapping[str, str]) -> Iterator[str]:
        """Yield all names of the row's unit and of its parent unit."""
        for unit_id in (values["unit"], self._setting.parent_ids.get(values["unit"], "")):
            yield from self._setting.unit_names.get(unit_id, ())

    # --- columns ---

    def _guess_more_columns(
        self, header: Header, samples: Mapping[int, Sequence[str]], fields: Mapping[int, str], titles: Mapping[str, str]
    ) -> dict[int, str]:
        addresses = self._find_addresses_beside_workplaces(header, samples, fields)
        return guess_fact_columns(header, samples, fields, titles) | dict.fromkeys(addresses, IGNORED)

    def _find_addresses_beside_workplaces(
        self, header: Header, samples: Mapping[int, Sequence[str]], fields: Mapping[int, str]
    ) -> Iterator[int]:
        """Yield the columns of addresses whose commune would replace the unit that another column gives."""
        columns = fields.keys() & samples.keys()
        address_columns = {column for column in columns if match_start(ADDRESS, header.normalize_heading(column))}

        workplaces: list[str] = []
        for column in columns - address_columns:
            if fields[column] == "workplace":
                workplaces += samples[column]
            elif fields[column] == "post":
                workplaces += filter(None, (self.units.split_post(post)[1] for post in samples[column]))
        unit_names = [name for _, name in map(self.units.split_workplace, workplaces) if name]

        row_count = max(map(len, samples.values()), default=0)
        for column in columns:
            is_guessed_unit = fields[column] == "unit" and column not in header.fields
            if column in address_columns and fields[column] == "workplace":
                rivals = workplaces
            elif is_guessed_unit and all(map(nominee_cells.is_place_name, samples[column])):
                rivals = unit_names  # a commune may be the unit of any other workplace, such as a kindergarten
            else:
                continue
            rows_without_rival = row_count - len(rivals)
            if 2 * rows_without_rival < len(samples[column]):
                yield column

    def _map_labels_to_codes(self, vocabulary: str, codes: Iterable[str]) -> dict[str, str]:
        wording = self._setting.wording
        languages = self._setting.languages
        codes = list(codes)
        return {
            wording.get_label(language, vocabulary, code): code for language in languages for code in map(str, codes)
        }

    def _heading(self, column_id: str) -> str:
        return self._setting.say(f"history_column.{column_id}")

    def _list_recipient_columns(self) -> list[Column]:
        """List the columns about the recipient. The unit choices include the province, for records without a unit."""
        ctx = self._setting
        # A unit's names begin with its current name, and active units are listed before ended ones.
        # Of units that share a name, the first keeps the plain name: in reverse order it overwrites the others,
        # which are then offered as "name (id)".
        unit_ids_by_name = {all_names[0]: unit_id for unit_id, all_names in reversed(list(ctx.unit_names.items()))}
        repeated_names_by_unit_id = {
            unit_id: all_names[0]
            for unit_id, all_names in ctx.unit_names.items()
            if unit_ids_by_name[all_names[0]] != unit_id
        }
        unit_choices = dict(sorted(unit_ids_by_name.items())) | {
            f"{name} ({unit_id})": unit_id for unit_id, name in repeated_names_by_unit_id.items()
        }
        workplace_pattern = "(tên )?(đơn vị|cơ quan)( đơn vị)?( công tác)?$|nơi (công tác|làm)|địa chỉ|phòng ban|bộ phận|(khoa )?phòng$|trường$"

        return [
            build_name_column(ctx, NAME),
            build_subject_kind_column(ctx, self._map_labels_to_codes("subject_kind", SubjectKind), NAME),
            *list_personal_columns(ctx, NAME),
            build_honorific_column(ctx, self._map_labels_to_codes("honorific", Honorific), NAME),
            Column(
                "post",
                self._heading("post"),
                also_headed=(ctx.say("field.post"),),
                clues=replace(POST_CLUES, recognize=None),
                has_names=True,
                shown_under=NAME,
            ),
            Column(
                "other_detail",
                self._heading("other_detail"),
                clues=Clues(
                    "(số )?(cccd|cmnd|căn cước|định danh|điện thoại)|quê|nguyên quán|dân tộc|nghệ danh", repeats=True
                ),
                shown_under=NAME,
            ),
            Column(
                "workplace",
                self._heading("workplace"),
                width=30,
                clues=Clues(workplace_pattern, spans_rows=True, repeats=True),
                has_names=True,
                shown_under="unit",
            ),
            Column(
                "unit",
                self._heading("unit"),
                width=30,
                choices=unit_choices | {ctx.say("list.no_unit"): ctx.province.id},
                parse=self._read_unit,
                derived_from="workplace",
                asks_if_empty=True,
                is_remembered=False,
                has_names=True,
                clues=Clues("(đơn vị|cơ quan) (quản lý|chủ quản|cấp trên)|trực thuộc", recognize=self.units.find_unit),
            ),
        ]

    def _list_fact_columns(self) -> list[Column]:
        year_pattern = "năm( học| kt| khen( thưởng)?| thi đua| xét| đạt| được( khen| tặng| công nhận).*| công nhận| tặng)?$|các năm( đạt)?$|niên khóa"
        award_pattern = "hình thức|danh hiệu|(mức|loại|tên|nội dung) khen|(kết quả |thành tích )?(thi đua )?khen thưởng($| (năm|cấp|của|đã|\\d))"
        rating_choices = self._map_labels_to_codes("rating_level", RatingLevel)
        levels_by_text = rating_choices | {level: level for level in rating_choices.values()}  # programs write the code
        return [
            Column(
                "year",
                self._heading("year"),
                width=10,
                is_needed=True,
                parse=self._read_years,
                not_understood="cell_fault.no_past_year",
                ambiguous="cell_fault.which_year",
                asks_if_empty=True,
                lists_values=True,
                clues=Clues(year_pattern, read_label=title_facts.read_year_label, spans_rows=True, repeats=True),
            ),
            Column(
                "award",
                self._heading("award"),
                width=44,
                choices=self._award_choices,
                parse=self._read_award,
                not_understood="cell_fault.no_own_award",
                keeps_other_texts=True,
                clues=Clues(
                    award_pattern,
                    recognize=find_award_name,
                    read_label=title_facts.read_award_label,
                    split=split_award_cell,
                ),
            ),
            Column(
                "kind",
                self._heading("kind"),
                choices=self._map_labels_to_codes("commendation_kind", CommendationKind),
                guess=history_phrases.guess_commendation_kind,
                clues=Clues("loại hình", recognize=_recognize_no_cell, repeats=True),
                shown_under="award",
            ),
            Column(
                "rating",
                self._heading("rating"),
                width=30,
                choices=rating_choices,
                parse=lambda text: (
                    Read(levels_by_text[text]) if text in levels_by_text else history_phrases.read_rating(text)
                ),
                clues=Clues(
                    title_facts.RATING_HEADING,
                    recognize=history_phrases.guess_rating,
                    repeats=True,
                ),
                shown_under="award",
            ),
            *self._list_initiative_columns(),
        ]

    def _list_initiative_columns(self) -> list[Column]:
        return [
            Column(
                "initiative",
                self._heading("initiative"),
                width=40,
                clues=Clues(title_facts.INITIATIVE_HEADING, repeats=True),
                shown_under="award",
            ),
            Column(
                "scope",
                self._heading("scope"),
                choices=self._map_labels_to_codes("initiative_scope", INITIATIVE_SCOPES),
                guess=history_phrases.guess_initiative_scope,
                clues=Clues(
                    "phạm vi|cấp (sáng kiến|công nhận)",
                    recognize=_recognize_no_cell,
                    read_label=title_facts.read_scope_label,
                    repeats=True,
                ),
                asks_if_empty=True,
                shown_under="award",
            ),
        ]

    def _list_decision_columns(self) -> list[Column]:
        number_pattern = "(số |ngày |tháng |năm |và |ký hiệu |của |theo )*(?<!ngày )(?<!năm )(quyết định|q[đd])|số (ngày |tháng |năm |và )+(quyết định|q[đd]|ký|ban hành)|số (ký )?hiệu$|số$"
        body_pattern = "(cơ quan|cấp|đơn vị|nơi|người|thẩm quyền) (ra |ký )?(quyết định|q[đd]|ban hành|khen|tặng|ký|cấp$|công nhận)|cấp$"
        return [
            Column(
                "decision_number",
                self._heading("decision_number"),
                parse=lambda text: NotUnderstood() if UNCLEAR_MARK in text else Read(text),
                clues=Clues(number_pattern, read_label=title_facts.read_decision_label, repeats=True),
            ),
            Column(
                "decided_on",
                self._heading("decided_on"),
                parse=partial(read_day, earliest=date(FIRST_YEAR, 1, 1), latest=self._setting.today),
                not_understood="cell_fault.no_past_day",
                has_dates=True,
                clues=Clues(
                    "ngày( tháng)?( năm)?( ra| ký| ban hành| quyết định| q[đd]| khen| cấp$|$)|thời gian( ký| khen.*)?$",
                    repeats=True,
                ),
                shown_under="decision_number",
            ),
            Column(
                "decided_by",
                self._heading("decided_by"),
                width=30,
                clues=Clues(body_pattern, repeats=True),
                shown_under="decision_number",
            ),
        ]

    # --- values ---

    def _read_year_text(self, text: str) -> Reading:
        """Parse a text as years; if `UNCLEAR_MARK` joins alternatives, return NotUnderstood with each as a choice."""
        readings = [
            history_phrases.read_years(alternative, self._setting.today) for alternative in text.split(UNCLEAR_MARK)
        ]
        if len(readings) == 1:
            return readings[0]
        return NotUnderstood(tuple(filter(None, map(get_value, readings))))

    def _read_unit(self, text: str) -> Reading:
        if text in self._setting.unit_names or text == self._setting.province.id:
            return Read(text)
        reading = self.units.read_unit(self.units.split_workplace(text)[1])
        return Guessed(self._setting.province.id) if isinstance(reading, NotUnderstood) else reading

    def _read_award(self, text: str) -> Reading:
        if text in self._award_choices or text in self._award_choices.values():
            return Read(self._award_choices.get(text, text))
        if UNCLEAR_MARK in text or says_not_granted(text):
            return NotUnderstood()
        if award_id := self._award_ids.get(canonicalize_award_name(text)):
            return Read(award_id)
        reading = self._awards.read(text)
        return Guessed(reading.value) if isinstance(reading, Read) and self._is_answered(text) else reading

    def _is_answered(self, award: str) -> bool:
        """Return whether the user has said what this text means, so that it is looked up as it is written."""
        return award in self._mapping.answers.get(title_facts.AWARD, {})

    def _read_section_label(self, label: str) -> str:
        """Return the last line of a title or group row that names a unit, or "".

        Lines that name the office which compiled the spreadsheet, such as the standing body, are ignored.
        """
        lines = [trim(re.sub(r"(?i)^đơn vị:|\(\d+[^()]*\)", "", line)) for line in label.splitlines()]
        for line in reversed(lines):
            other_words, unit_name = self.units.split_workplace(line)
            unit_id = self.units.find_unit(unit_name)
            is_compiling_office = find_all(
                "thi đua|(ủy ban nhân dân|ubnd) (tỉnh|thành phố)|^tập thể|^hộ|^cơ sở$", normalize_heading_text(line)
            )
            if unit_id == self._setting.province.standing_body_id and line.isupper():
                continue
            if unit_id and find_all("quyết định|danh sách|kèm theo|căn cứ", normalize_phrase(other_words)):
                return fix_all_caps(unit_name)  # the other words are no workplace
            if unit_id or (nominee_cells.is_unit_name(line) and not (is_compiling_office or find_award_name(line))):
                return fix_all_caps(line)
        return ""

    def _nest_section(self, section: str, outer: str) -> str:
        """Keep a group row's division within the unit above it, unless the user has given it a unit."""
        stands_alone = title_facts.read_body_label(section) or section in self._mapping.answers.get("unit", {})
        return f"{section}, {outer}" if not stands_alone and self.units.may_be_division(section, outer) else section

    def _read_body_label(self, label: str) -> str:
        awarding_body = title_facts.read_body_label(label)
        is_letterhead = (
            awarding_body.split() == label.split()
            and label.isupper()
            and self._awards.classify_body(label.strip().splitlines()[0]) is AwardingBody.THIS_PROVINCE
        )
        return "" if is_letterhead or self.units.find_unit(awarding_body) else awarding_body

    # --- rules that involve several fields ---

    def _apply_cross_field_rules(self, texts: dict[str, str], find_code: FindCode) -> Iterator[str]:
        kind = self._refine_recipient(texts, find_code)
        yield from self._refine_workplace(texts, kind)
        self._refine_award(texts, kind, find_code)
        if not texts["initiative"]:
            del texts["scope"]

    def _split_name_cell(self, text: str) -> tuple[nominee_cells.PersonCell, str]:
        """Split a cell into a person's name, the post and workplace after it, and a stage name in brackets."""
        person = nominee_cells.split_person_cell(text)
        first_part, rest = split_at_first_separator(person.name)
        text_after_name = rest.replace("\n", ", ")
        is_second_person = nominee_cells.names_another_person(text_after_name) or (
            is_single_person_name(text_after_name) and has_common_family_name(text_after_name)
        )
        if rest and is_single_person_name(strip_namesake_suffix(first_part)) and not is_second_person:
            person = replace(person, name=first_part, post=", ".join(filter(None, (text_after_name, person.post))))

        name, stage_names = nominee_cells.split_stage_names(person.name)
        return replace(person, name=name), stage_names

    def _refine_recipient(self, texts: dict[str, str], find_code: FindCode) -> str:
        """Determine and return the recipient's kind; move a person's honorific, post and alias out of the name cell."""
        cell = texts[NAME]
        stated_kind = find_code("subject_kind", texts["subject_kind"])
        person, alias = self._split_name(cell)
        is_kind_understood_or_blank = stated_kind or not texts["subject_kind"]
        if is_kind_understood_or_blank:
            is_unit = not stated_kind and self.units.find_unit(cell)
            has_personal_data = texts["birth"] or texts["honorific"]
            is_whole_cell_a_name = (
                person.honorific or nominee_cells.is_unit_name(cell) or stated_kind not in {"", SubjectKind.INDIVIDUAL}
            )
            name = cell if is_whole_cell_a_name else person.name
            inferred_kind = Read(SubjectKind.COLLECTIVE) if is_unit else self._read_kind(name, stated_kind)
            if has_personal_data and not stated_kind and not isinstance(inferred_kind, Read):
                inferred_kind = Read(SubjectKind.INDIVIDUAL)
            texts["subject_kind"] = choose_subject_kind_text(name, inferred_kind)

        kind = find_code("subject_kind", texts["subject_kind"])
        if kind == SubjectKind.INDIVIDUAL:
            texts[NAME] = person.name
            texts["honorific"] = texts["honorific"] or person.honorific
            texts["post"] = ", ".join(filter(None, (texts["post"], person.post))).replace("\n", ", ")
            texts["other_detail"] = ", ".join(filter(None, (texts["other_detail"], alias)))
        else:
            for field_id in ("birth", "staff_number", "honorific"):
                del texts[field_id]

        if self._mapping.fix_capitals:
            texts[NAME] = fix_all_caps(texts[NAME], is_person=kind in NON_UNIT_SUBJECT_KINDS)
        return kind

    def _refine_workplace(self, texts: dict[str, str], kind: str) -> Iterator[str]:
        """Fill in the workplace and unit in ``texts``; yield "unit" if the unit came from a title or group row."""
        unit_finder = self.units
        section = texts.pop(SECTION, "")
        workplace = texts["workplace"].replace("\n", ", ")
        if workplace and job_titles.is_job_title(workplace) and not nominee_cells.is_unit_name(workplace):
            post, workplace = unit_finder.split_post(workplace)
            texts["post"] = texts["post"] or post
        elif not workplace:
            texts["post"], workplace = unit_finder.split_post(texts["post"].replace("\n", ", "))

        if kind not in NON_UNIT_SUBJECT_KINDS:
            name, unit_name = unit_finder.split_workplace(texts[NAME].replace("\n", ", "))
            is_unit_itself = unit_name and not name
            if is_unit_itself:
                texts["unit"] = unit_name
                texts["workplace"] = ""
                return
            if unit_name and not workplace:  # The name's cell has the form “division, unit”.
                texts[NAME] = name
                workplace = unit_name

        place_within_unit, unit_name = unit_finder.split_workplace(workplace)
        if unit_name and section and not texts["unit"] and unit_finder.may_be_division(workplace, section):
            place_within_unit = workplace
            unit_name = ""
        if section and not (unit_name or texts["unit"]):
            section_place, unit_name = unit_finder.split_workplace(section)
            place_within_unit = place_within_unit or section_place
            yield "unit"

        is_other_unit = (
            unit_name and texts["unit"] and unit_finder.find_unit(unit_name) != unit_finder.find_unit(texts["unit"])
        )
        texts["workplace"] = workplace if is_other_unit else place_within_unit
        texts["unit"] = texts["unit"] or unit_name or place_within_unit

    def _join_award_and_bodies(self, text: str, body: str, number: str, awarding_body: str) -> str:
        """Return the award's name, with the row's awarding bodies appended if the name alone is ambiguous.

        “Bằng khen”, for example, is a different award depending on who gives it. The bodies come from ``body`` (or
        else ``awarding_body``) and from the suffix of the decision's ``number``.
        """
        is_known = UNCLEAR_MARK not in text and canonicalize_award_name(text) in self._award_ids
        keeps_whole_text = is_known or UNCLEAR_MARK in text or says_not_granted(text) or self._is_answered(text)
        name = text if keeps_whole_text else strip_lead_in(text)
        if UNCLEAR_MARK in text or not depends_on_body(name):
            return name

        awarding_bodies = [body or awarding_body, history_phrases.read_decision_symbol(number)]
        stated_kind, kind_from_number = map(self._awards.classify_body, awarding_bodies)
        if kind_from_number is AwardingBody.UNNAMED or stated_kind is kind_from_number:
            awarding_bodies.pop()  # The decision's number adds nothing to the stated body.

        name_with_bodies = BODY_MARK.join((name, *filter(None, awarding_bodies)))
        reading_of_name = self._read_award(name)
        return (
            name
            if isinstance(reading_of_name, Read) and reading_of_name == self._awards.read(name_with_bodies)
            else name_with_bodies
        )

    def _refine_award(self, texts: dict[str, str], kind: str, find_code: FindCode) -> None:
        """Normalize the award's name in ``texts``, and fill in the kind and deciding body that its wording implies."""
        award_text = texts["award"]
        awarding_body = texts.pop(title_facts.AWARDING_BODY, "")
        if not award_text:
            return

        texts["award"] = self._name_award(award_text, texts["decided_by"], texts["decision_number"], awarding_body)
        texts["kind"] = texts["kind"] or history_phrases.guess_commendation_kind(award_text)
        award_id = find_code("award", texts["award"])
        if award_id == "advanced_worker" and kind and kind not in NON_UNIT_SUBJECT_KINDS:
            texts["award"] = "advanced_labour_collective"  # both are shortened to “LĐTT”
        elif award_id == "letter_of_praise" and (match := _LETTER_OF_PRAISE.fullmatch(texts["award"])):
            award_name, text_after_name = match.groups()
            possible_body = find_body(text_after_name)
            names_deciding_body = (
                is_body_name(possible_body)
                or f"của {possible_body}" in text_after_name
                or (possible_body[:1].isupper() and not possible_body.isupper())
            )
            texts["decided_by"] = texts["decided_by"] or (possible_body if names_deciding_body else "")
            texts["award"] = self._shorten_award(texts["award"], award_name)
        else:
            texts["award"] = self._shorten_award(texts["award"], strip_purpose(texts["award"]))

    def _drop_words_without_effect(self, award: str, shorter: str) -> str:
        """Return ``shorter`` if it parses as the same award as ``award``, else ``award``.

        The preview shows the dropped words as skipped.
        """
        reading = self._read_award(award)
        return shorter if isinstance(reading, Read) and reading == self._read_award(shorter) else award


def _recognize_no_cell(_text: str) -> bool:
    """Return False, so that a column is detected only by its heading.

    Cell values such as “Cấp tỉnh” or “Đột xuất” also occur in other columns.
    """
    return False
