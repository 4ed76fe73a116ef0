"""Checks a list of earlier awards, ratings and initiatives, and plans its import."""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Sequence
from datetime import date
from functools import cache
from hashlib import sha256
from typing import cast

from api.services.imports.context import ImportContext
from api.services.imports.history_columns import UnitFinder, build_history_format
from api.services.imports.import_steps import find_long_or_unprintable_cells
from api.services.imports.list_review import (
    ListImport,
    ListPlan,
    ListReview,
    ListSource,
    run_reviewed_import,
)
from suyton.adapters.persistence.history_imports import encode_batch
from suyton.adapters.spreadsheets.choice_lists import FilledList, ListEntry
from suyton.adapters.spreadsheets.mapping import ListMapping
from suyton.adapters.spreadsheets.sheet_reading import CellError
from suyton.domain.audit import Receipt, hash_user_input
from suyton.domain.errors import FactInvalid
from suyton.domain.record.history_phrases import (
    is_day_before_period,
    names_disciplinary_measure,
    parse_award_year,
    parse_day,
)
from suyton.domain.record.history_plan import (
    HistoryPlan,
    HistoryRow,
    ListedFact,
    list_complete_years,
    split_into_batches,
)
from suyton.domain.record.identity import SubjectIdentity, parse_birth
from suyton.domain.record.record import (
    FIRST_YEAR,
    Honour,
    Initiative,
    Rating,
    RatingLevel,
    build_initiative_id,
    check_fact_content,
)
from suyton.domain.rules.rulebook import AwardRule
from suyton.domain.rules.terms import NON_UNIT_SUBJECT_KINDS, CommendationKind, SubjectKind
from suyton.domain.units.organisation import Province

NAMES_SHOWN = 10


class HistoryList:
    """One list of earlier awards that the standing body is about to import. Raises NotAuthorised or FactInvalid."""

    def __init__(
        self,
        ctx: ImportContext,
        source: ListSource,
        mapping: ListMapping,
        complete_from: int | None = None,
        complete_to: int | None = None,
    ) -> None:
        self._ctx, self._source = ctx, source
        self._province = ctx.acts.history.get_importing_province(ctx.actor, ctx.now)
        self._complete_years = list_complete_years(complete_from, complete_to, ctx.today)
        self._input_hash = hash_user_input(source.content_hash, mapping, complete_from, complete_to)
        self._units = UnitFinder(ctx, self._province)
        list_format = build_history_format(ctx, self._province, self._units, mapping)
        self.request = ListImport(
            "history", self._province.id, source, mapping, list_format, self._plan_import, self._list_warnings
        )

    async def find_start_receipt(self, key: str) -> Receipt | None:
        """Find the receipt of this import if it is sent again, which spares reading the list."""
        return await self._ctx.acts.history.find_start_receipt(self._ctx.actor, key, self._input_hash)

    async def start_import(self, review: ListReview, key: str, confirms: Collection[str] | None = None) -> Receipt:
        """Start the reviewed import, even one that adds nothing. Raises as `run_reviewed_import`."""
        return cast(Receipt, await run_reviewed_import(self._ctx, review, key, confirms))

    def _plan_import(self, entries: Sequence[ListEntry]) -> ListPlan:
        ctx, province = self._ctx, self._province
        awards = [award for pack in ctx.rulebooks.in_force(province.id).packs() for award in pack.awards]
        reader = _RowReader(province, self._units, awards, ctx.today)
        rows = [row for entry in entries if (row := reader.read_row(entry))]
        faults, plan = reader.faults, HistoryPlan()
        if self._source.is_given and not entries:
            faults.append(CellError("", "cell_fault.no_history_rows", {}))
        if rows and not faults:
            plan = ctx.database.history_imports.plan_import(
                rows, province.standing_body_id, self._complete_years, awards
            )
            faults += (entries[at].build_cell_error("rating", "cell_fault.rating_conflict") for at in plan.conflicts)

        async def start(key: str) -> Receipt:
            source = self._source.pasted or self._source.file or ""
            return await ctx.acts.history.start_import(ctx.actor, key, self._input_hash, source, plan.changes)

        digest = sha256()
        for batch in split_into_batches(plan.changes):
            digest.update(encode_batch(batch))
        summary = list(self._summarize_plan(plan)) if rows and not faults else []
        return ListPlan(start, lambda _: 0, faults, summary, [digest.hexdigest()[:16]])

    def _summarize_plan(self, plan: HistoryPlan) -> Iterator[tuple[str, str]]:
        ctx, changes = self._ctx, plan.changes
        awards = Counter(honour.award_id for change in changes for honour in change.honours)
        namesakes = [change.subject for change in changes if change.namesake_id]
        unplaced = Counter(one.subject.workplace for one in changes if one.subject.unit_id == self._province.id)
        years = self._complete_years
        lines = {
            "awards": (awards.total(), [f"{ctx.get_label('award', id_)} ({n})" for id_, n in awards.most_common()]),
            "ratings": (sum(len(change.ratings) for change in changes), []),
            "initiatives": (sum(len(change.initiatives) for change in changes), []),
            "records": (plan.new_record_count, []),
            "namesakes": (len(namesakes), [", ".join(filter(None, (one.name, one.workplace))) for one in namesakes]),
            "unplaced": (unplaced.total(), [name for name, _ in unplaced.most_common() if name]),
            "closed": (sum(bool(one.closed_years) for one in changes), [f"{years[0]}–{years[-1]}"] if years else []),
            "known": (plan.known_fact_count, []),
        }
        for kind, (count, names) in lines.items():
            if count:
                more = ["…"] if len(names) > NAMES_SHOWN else []
                yield ctx.say(f"history_change.{kind}", count=str(count)), "; ".join(names[:NAMES_SHOWN] + more)

    def _list_warnings(self, filled: FilledList) -> list[str]:
        return [self._ctx.say("list.years_stay_open")] if filled.rows and not self._complete_years else []


class _RowReader:
    """Converts a list's entries to rows of facts, and collects their errors."""

    def __init__(self, province: Province, units: UnitFinder, awards: Sequence[AwardRule], today: date) -> None:
        self.faults: list[CellError] = []
        self._province, self._units, self._today = province, units, today
        self._parse_year, self._parse_day = cache(parse_award_year), cache(parse_day)
        self._parse_birth, self._names_discipline = cache(parse_birth), cache(names_disciplinary_measure)
        # Only people are told from the rest: a list rarely says whether a collective is an enterprise.
        self._recipients: defaultdict[str, set[bool]] = defaultdict(set)
        for award in awards:
            self._recipients[award.id] |= {kind is SubjectKind.INDIVIDUAL for kind in award.subjects}

    def read_row(self, entry: ListEntry) -> HistoryRow | None:
        """Return the entry's row, or None if it has errors."""
        values = entry.values
        year, day = self._parse_year(values["year"]), self._parse_day(values["decided_on"])
        faults = [*entry.faults, *find_long_or_unprintable_cells(entry), *self._find_cell_errors(entry, year, day)]
        self.faults += faults
        if faults or year is None:
            return None
        kind, unit_id = SubjectKind(values["subject_kind"] or "individual"), values["unit"] or self._province.id
        own_unit = "" if kind in NON_UNIT_SUBJECT_KINDS else self._units.find_unit(values["name"])
        workplace, named_unit = self._units.split_workplace(values["workplace"])
        if own_unit:
            identity = SubjectIdentity(own_unit, kind, self._units.names[own_unit][0])
        else:
            workplace = workplace if named_unit == unit_id else values["workplace"]
            is_person = kind is SubjectKind.INDIVIDUAL
            details = (self._parse_birth(values["birth"]), values["staff_number"]) if is_person else ("", "")
            stated = None if "workplace" in entry.lacking else workplace
            identity = SubjectIdentity(unit_id, kind, values["name"], stated, *details)
        facts = tuple(self._build_facts(entry, identity.unit_id, year, day))
        try:
            for content in facts:
                check_fact_content(content, self._today)
        except FactInvalid as error:
            self.faults.append(entry.build_cell_error("name", f"error.{error.code}", **error.facts))
            return None
        return HistoryRow(identity, facts, is_unit=bool(own_unit))

    def _find_cell_errors(self, entry: ListEntry, year: int | None, day: date | None) -> Iterator[CellError]:
        values = entry.values
        needed = ["name", "year", *(["scope"] if values["initiative"] else [])]
        yield from (
            entry.build_cell_error(name, "fault.missing") for name in needed if not (values[name] or entry.faults)
        )
        if values["year"] and not (year and FIRST_YEAR <= year <= self._today.year):
            yield entry.build_cell_error("year", "cell_fault.no_past_year", given=values["year"])
        if values["decided_on"] and not (day and day.year >= FIRST_YEAR and day <= self._today):
            yield entry.build_cell_error("decided_on", "cell_fault.no_past_day", given=values["decided_on"])
        elif day and year and (values["award"] or values["rating"]) and is_day_before_period(day, values["year"]):
            given = {"given": values["decided_on"], "period": values["year"]}
            yield entry.build_cell_error("decided_on", "cell_fault.decided_too_early", **given)
        award, is_person = values["award"], values["subject_kind"] in {"", SubjectKind.INDIVIDUAL}
        if self._names_discipline(award):
            yield entry.build_cell_error("award", "cell_fault.discipline_as_award", given=award)
        elif award in self._recipients and is_person not in self._recipients[award]:
            sentence = "cell_fault.award_not_for_people" if is_person else "cell_fault.award_only_for_people"
            yield entry.build_cell_error("award", sentence, name=values["name"])

    def _build_facts(self, entry: ListEntry, unit_id: str, year: int, day: date | None) -> Iterator[ListedFact]:
        values = entry.values
        number, body, award = values["decision_number"], values["decided_by"], values["award"]
        initiative_ids: tuple[str, ...] = ()
        if name := " ".join(values["initiative"].split()):
            initiative_ids = (build_initiative_id(name, unit_id),)
            # An initiative counts for the year of its row. Beside an award, the decision is the award's.
            recognised_on = day if day and day.year == year and not award else min(date(year, 12, 31), self._today)
            own_number, own_body = ("", "") if award else (number, body)
            yield Initiative(initiative_ids[0], name, values["scope"], recognised_on, own_number, decided_by=own_body)
        if award:
            kind = CommendationKind(values["kind"] or CommendationKind.MERIT)
            yield Honour(award, year, kind, "", initiative_ids, number, day, decided_by=body)
        if values["rating"]:
            yield Rating(year, RatingLevel(values["rating"]))
