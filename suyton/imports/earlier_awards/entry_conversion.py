"""Converts the entries of a list of earlier awards to rows of facts, and finds their errors."""

from collections import defaultdict
from collections.abc import Iterator
from datetime import date
from functools import cache

from suyton.adapters.spreadsheets.scores.score_sheet_reading import CellError
from suyton.adapters.spreadsheets.spreadsheet_format import SpreadsheetEntry
from suyton.domain.errors import FactInvalid
from suyton.domain.features.history_import.phrase_parsing import is_day_before_period, names_disciplinary_measure
from suyton.domain.features.history_import.plan import HistoryRow, ListedFact
from suyton.domain.record.identity import SubjectIdentity
from suyton.domain.record.record import Honour, Initiative, Rating, RatingLevel, build_initiative_id, check_fact_content
from suyton.domain.rules.award_rules import NON_UNIT_SUBJECT_KINDS, CommendationKind, SubjectKind
from suyton.domain.text.date_parsing import convert_to_day, convert_to_stored_birth
from suyton.imports.earlier_awards.import_context import HistoryImportContext, UnitFinder
from suyton.imports.plan import find_long_or_unprintable_cells


class HistoryRowReader:
    """Reads one entry after another, and collects their errors in `errors`."""

    def __init__(self, ctx: HistoryImportContext, units: UnitFinder) -> None:
        self.errors: list[CellError] = []
        self._ctx = ctx
        self._units = units
        self._names_discipline = cache(names_disciplinary_measure)
        # Only people are told from the rest: a list rarely says whether a collective is an enterprise.
        self._is_person_options_by_award: defaultdict[str, set[bool]] = defaultdict(set)
        for award in ctx.awards:
            self._is_person_options_by_award[award.id] |= {kind is SubjectKind.INDIVIDUAL for kind in award.subjects}

    def read_row(self, entry: SpreadsheetEntry) -> HistoryRow | None:
        """Return the entry's row, or None if it has errors."""
        values = entry.values
        decided_on = convert_to_day(entry.values["decided_on"])
        errors = [*self._find_cell_errors(entry, decided_on), *entry.errors, *find_long_or_unprintable_cells(entry)]
        self.errors += errors
        if errors:
            return None

        identity, is_unit = self._identify(entry)
        facts = tuple(self._build_facts(entry, identity.unit_id, int(values["year"]), decided_on))
        try:
            for fact in facts:
                check_fact_content(fact, self._ctx.today)
        except FactInvalid as error:
            self.errors.append(entry.build_cell_error("name", f"error.{error.code}", **error.facts))
            return None
        return HistoryRow(identity, facts, is_unit)

    def _identify(self, entry: SpreadsheetEntry) -> tuple[SubjectIdentity, bool]:
        """Return the identity of an entry's recipient, and whether the recipient is the unit itself."""
        values = entry.values
        kind = SubjectKind(values["subject_kind"])
        unit_id = values["unit"] or self._ctx.province.id
        if kind not in NON_UNIT_SUBJECT_KINDS and self._units.find_unit(values["name"]) == unit_id:
            current_name, *_ = self._ctx.unit_names[unit_id]
            return SubjectIdentity(unit_id, kind, current_name), True

        # A workplace of None is unknown, because the spreadsheet has no such column; "" is an empty cell.
        lacks_workplace_column = "workplace" in entry.missing_columns
        workplace = values["workplace"] or (None if lacks_workplace_column else "")
        birth = convert_to_stored_birth(values["birth"])
        identity = SubjectIdentity(
            unit_id=unit_id,
            kind=kind,
            name=values["name"],
            workplace=workplace,
            birth=birth,
            staff_number=values["staff_number"],
        )
        return identity, False

    def _find_cell_errors(self, entry: SpreadsheetEntry, decided_on: date | None) -> Iterator[CellError]:
        values = entry.values
        required_fields = ["name", "subject_kind", "year"]
        if values["initiative"]:
            required_fields.append("scope")
        missing_fields = [field_id for field_id in required_fields if not values[field_id]]
        if missing_fields and not entry.errors:
            yield entry.build_cell_error(missing_fields[0], "fault.missing")

        has_year = values["year"] and (values["award"] or values["rating"])
        if decided_on and has_year and is_day_before_period(decided_on, int(values["year"]), entry.texts["year"]):
            yield entry.build_cell_error(
                "decided_on", "cell_fault.decided_too_early", given=values["decided_on"], period=values["year"]
            )

        award_id = values["award"]
        is_person = values["subject_kind"] == SubjectKind.INDIVIDUAL
        award_text = award_id or (entry.texts["award"] if entry.errors else "")
        if self._names_discipline(award_text):
            yield entry.build_cell_error("award", "cell_fault.discipline_as_award", given=award_text)
        elif (
            values["subject_kind"]
            and award_id in self._is_person_options_by_award
            and is_person not in self._is_person_options_by_award[award_id]
        ):
            message_key = "cell_fault.award_not_for_people" if is_person else "cell_fault.award_only_for_people"
            yield entry.build_cell_error("award", message_key, name=values["name"])

    def _build_facts(
        self, entry: SpreadsheetEntry, unit_id: str, year: int, decided_on: date | None
    ) -> Iterator[ListedFact]:
        values = entry.values
        decision_number = values["decision_number"]
        deciding_body = values["decided_by"]
        award_id = values["award"]

        initiative_ids: tuple[str, ...] = ()
        if initiative_name := " ".join(values["initiative"].split()):
            initiative_ids = (build_initiative_id(initiative_name, unit_id),)
            # An initiative counts for the year of its row. Beside an award, the decision is the award's.
            recognised_on = (
                decided_on
                if decided_on and decided_on.year == year and not award_id
                else min(date(year, 12, 31), self._ctx.today)
            )
            yield Initiative(
                id=initiative_ids[0],
                name=initiative_name,
                scope=values["scope"],
                recognised_on=recognised_on,
                decision_number="" if award_id else decision_number,
                decided_by="" if award_id else deciding_body,
            )

        if award_id:
            kind = CommendationKind(values["kind"] or CommendationKind.MERIT)
            yield Honour(
                award_id=award_id,
                year=year,
                kind=kind,
                achievement_id="",
                initiatives=initiative_ids,
                decision_number=decision_number,
                decided_on=decided_on,
                decided_by=deciding_body,
            )

        if values["rating"]:
            yield Rating(year, RatingLevel(values["rating"]))
