"""Import of units, and of their bloc membership for the year, from a spreadsheet."""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from functools import partial

from api.features.list_import.bloc_year_import import plan_bloc_membership_changes
from api.features.list_import.context import ImportContext
from api.features.list_import.import_steps import (
    SAME_AS,
    ImportNameMatcher,
    ImportPlan,
    ImportStep,
    build_dry_run_act,
    convert_refusal_to_cell_error,
    find_all_caps_name_errors,
    find_unprintable_name_errors,
)
from api.features.list_import.list_review import find_other_title_year
from api.features.list_import.unit_columns import DEPUTY, LEADER
from api.services.queries.planned_year import find_year_to_plan
from suyton.adapters.spreadsheets.mapping import IGNORED
from suyton.adapters.spreadsheets.sheet_reading import CellError
from suyton.adapters.spreadsheets.spreadsheet_format import ParsedSpreadsheet, Question, SpreadsheetEntry
from suyton.domain.errors import DomainError
from suyton.domain.names import KnownNames, canonicalize_name
from suyton.domain.rules.terms import UnitKind
from suyton.domain.units import changes
from suyton.domain.units.kinds import guess_unit_kind
from suyton.domain.units.organisation import Unit, UnitHistories, UnitHistory

LISTED = "Danh mục đơn vị, khối thi đua"
"""What the audit log records as the founding decision of units that predate the service."""
FOUNDED_AT_ONCE = 200
"""The number of units created per transaction, limited because other writers wait for it."""


def list_unit_template_rows(ctx: ImportContext) -> Iterator[dict[str, str]]:
    """Yield a template row for each active unit, with its bloc in the year being planned."""
    now = find_year_to_plan(ctx.database.case_queries, ctx.name_lookup.blocs_by_id, ctx.open_award_years)
    year = [one for one in ctx.database.units.list_bloc_years() if one.year == now]
    for unit_id in ctx.name_lookup.list_active_units(ctx.province_id):
        unit = ctx.name_lookup.unit_histories.get_history(unit_id)
        name = ctx.name_lookup.get_unit_name(unit_id)
        row = {"name": name, "short_name": unit.short_name_on(ctx.today)}
        if kind := unit.kind or guess_unit_kind(name):
            row["kind"] = ctx.get_label("unit_kind", kind)
        if unit.parent_id:
            row["parent"] = ctx.name_lookup.get_unit_name(unit.parent_id)
        for bloc in year:
            if unit_id in bloc.member_unit_ids:
                row["bloc"] = ctx.name_lookup.get_bloc_name(bloc.bloc_id)
                places = {bloc.leader_unit_id: LEADER, bloc.deputy_unit_id: DEPUTY}
                if place := places.get(unit_id):
                    row["place"] = ctx.say(f"page.bloc_page.{place}")
        yield row


def _get_province_unit_histories(ctx: ImportContext) -> dict[str, UnitHistory]:
    """Return only this province's units, since another province may use the same names."""
    kept = ctx.database.case_queries.list_administered_units(ctx.province_id)
    return {one: ctx.name_lookup.unit_histories.get_history(one) for one in kept}


def plan_units_import(ctx: ImportContext, filled: ParsedSpreadsheet) -> ImportPlan:
    """Plan the import: new units, then new blocs, then each bloc's members."""
    rows = filled.rows
    answers = filled.mapping.answers
    outcome = ImportPlan()
    own = _get_province_unit_histories(ctx)
    bloc_ids = ctx.database.case_queries.list_administered_blocs(ctx.province_id)
    province = ctx.name_lookup.provinces_by_id[ctx.province_id]
    named = {one: (*it.all_names, it.short_name_on(ctx.today)) for one, it in own.items()}
    units = ImportNameMatcher(
        known=named,
        taken=ctx.name_lookup.unit_histories.by_id,
        province=province,
        answers=answers.get(SAME_AS, {}),
        doubts=outcome.doubts,
    )
    named = {one: (ctx.name_lookup.blocs_by_id[one].name,) for one in bloc_ids}
    blocs = ImportNameMatcher(
        known=named,
        taken=ctx.name_lookup.blocs_by_id,
        province=province,
        answers=answers.get(SAME_AS, {}),
        doubts=outcome.doubts,
    )

    listed = [(units.find_code(row.values["name"]), row) for row in rows]
    outcome.faults += _find_unit_name_errors(ctx, listed)
    members: dict[str, dict[str, SpreadsheetEntry]] = defaultdict(dict)
    outcome.steps += _build_unit_import_steps(ctx, listed)
    for unit_id, row in listed:
        if bloc := row.values["bloc"]:
            members[blocs.find_code(bloc)][unit_id] = row
        elif row.values["place"]:
            outcome.faults.append(row.build_cell_error("bloc", "cell_fault.bloc_missing"))
    for bloc_id, joined in list(members.items()):
        row = next(iter(joined.values()))
        is_heading = "bloc" in row.lacking and not any(r.values["place"] for r in joined.values())
        if bloc_id not in ctx.name_lookup.blocs_by_id and is_heading:  # a new bloc needs its leaders
            outcome.skipped_blocs.append(row.values["bloc"])
            del members[bloc_id]
        elif bloc_id not in ctx.name_lookup.blocs_by_id:
            outcome.faults += find_all_caps_name_errors(row, "bloc")
            outcome.faults += find_unprintable_name_errors(ctx, row, "bloc")
            found = partial(ctx.acts.units.create_bloc, ctx.actor, name=row.values["bloc"])
            outcome.steps.append(ImportStep("bloc", (row.values["bloc"],), found))
    histories = _dry_run_unit_changes(ctx, listed, outcome)
    _plan_parent_changes(ctx, listed, histories, answers.get("parent", {}), outcome)
    outcome.notes = {
        row.origin: ctx.say("list.short_name_stays")
        for unit_id, row in listed
        if unit_id in own and row.values["short_name"] not in {"", own[unit_id].short_name_on(ctx.today)}
    }
    changed = {canonicalize_name(name) for step in outcome.steps if step.kind != "bloc" for name in step.names}
    outcome.known = [row.origin for row in rows if canonicalize_name(row.values["name"]) not in changed]
    plan_bloc_membership_changes(ctx, members, histories, outcome)
    if outcome.year and (title_year := find_other_title_year(filled, outcome.year)):
        outcome.warnings.append(ctx.say("list.other_bloc_year", named=str(title_year), year=str(outcome.year)))
    return outcome


def _build_unit(ctx: ImportContext, unit_id: str, row: SpreadsheetEntry) -> Unit:
    kind = UnitKind(row.values["kind"]) if row.values["kind"] else None
    return Unit(
        id=unit_id, name=row.values["name"], short_name=row.values["short_name"], province_id=ctx.province_id, kind=kind
    )


def _dry_run_unit_changes(
    ctx: ImportContext, listed: Sequence[tuple[str, SpreadsheetEntry]], outcome: ImportPlan
) -> UnitHistories:
    """Add the errors that the units' steps would meet, and return the units as they would be."""
    act = build_dry_run_act(ctx)
    stored = ctx.name_lookup.unit_histories
    body_id = ctx.name_lookup.provinces_by_id[ctx.province_id].standing_body_id
    namesakes = changes.UnitNameIndex(_get_province_unit_histories(ctx).values(), ctx.today)
    reported = {error.place for error in outcome.faults}
    after = dict(stored.by_id)
    for unit_id, row in listed:
        unit = _build_unit(ctx, unit_id, row)
        try:
            if unit_id not in after:
                after[unit_id] = UnitHistory(unit_id, unit.name)
                namesakes.add(changes.create_unit(namesakes.find_conflicts(unit), unit, LISTED, body_id, act).state)
            elif unit_id in stored.by_id:
                if row.values["bloc"]:
                    stored.check_active(unit_id, ctx.today)
                if unit.kind and unit.kind is not stored.get_history(unit_id).kind:
                    where = changes.build_role_scopes(body_id, ctx.province_id)
                    changes.set_unit_kind(stored, unit_id, unit.kind, where, act)
        except DomainError as refusal:
            if reported.isdisjoint(row.places.values()):
                outcome.faults.append(convert_refusal_to_cell_error(ctx, row, "name", refusal))
    return UnitHistories(after)


def _plan_parent_changes(
    ctx: ImportContext,
    listed: Sequence[tuple[str, SpreadsheetEntry]],
    histories: UnitHistories,
    answers: Mapping[str, str],
    outcome: ImportPlan,
) -> None:
    """Add a step for each row that changes its unit's parent. An empty cell changes nothing."""
    names = KnownNames({id_: unit.all_names for id_, unit in _get_province_unit_histories(ctx).items()})
    for unit_id, row in listed:
        for name in filter(None, (row.values["name"], row.values["short_name"])):
            names.add_name(unit_id, name)
    scopes = changes.build_role_scopes(
        ctx.name_lookup.provinces_by_id[ctx.province_id].standing_body_id, ctx.province_id
    )
    act = build_dry_run_act(ctx)
    units = dict(histories.by_id)
    own_ids = {*_get_province_unit_histories(ctx), *(unit_id for unit_id, _ in listed)} & units.keys()
    options = dict(sorted(((id_, units[id_].name_on(ctx.today)) for id_ in own_ids), key=lambda pair: pair[1]))
    asked: dict[str, Question] = {}
    for unit_id, row in listed:
        if not (given := " ".join(row.values["parent"].split())):
            continue
        if not (parent_id := names.find_code_by_name(given)):
            guess = names.find_code_by_similar_name(given) if given.isascii() else ""
            answer = answers[given] if answers.get(given) in {*options, IGNORED} else ""
            question = asked.setdefault(given, Question("parent", given, guess, answer, options=options))
            question.rows += 1
            outcome.questions[row.origin], parent_id = question, question.value
        if not parent_id:
            outcome.faults.append(row.build_cell_error("parent", "fault.parent_unknown", given=given))
        elif parent_id not in {IGNORED, units[unit_id].parent_id}:
            try:
                units[unit_id] = changes.set_unit_parent(UnitHistories(units), unit_id, parent_id, scopes, act).state
            except DomainError as refusal:
                outcome.faults.append(convert_refusal_to_cell_error(ctx, row, "parent", refusal))
                continue
            step = partial(ctx.acts.units.set_unit_parent, ctx.actor, unit_id=unit_id, parent_id=parent_id)
            outcome.steps.append(ImportStep("parent", (row.values["name"],), step))


def _build_unit_import_steps(
    ctx: ImportContext, listed: Sequence[tuple[str, SpreadsheetEntry]]
) -> Iterator[ImportStep]:
    """Yield the steps that create new units and update the kind of existing ones."""
    acts = ctx.acts
    new = []
    for unit_id, row in listed:
        known = ctx.name_lookup.unit_histories.by_id.get(unit_id)
        unit = _build_unit(ctx, unit_id, row)
        if known is None:
            new.append(unit)
        elif unit.kind and unit.kind is not known.kind:
            classify = partial(acts.units.set_unit_kind, ctx.actor, unit_id=unit_id, kind=unit.kind)
            yield ImportStep("kind", (unit.name,), classify)
    for first in range(0, len(new), FOUNDED_AT_ONCE):
        some = new[first : first + FOUNDED_AT_ONCE]
        found = partial(acts.units.create_units, ctx.actor, units=some, decision_number=LISTED)
        yield ImportStep("unit", tuple(one.name for one in some), found)


def _find_unit_name_errors(ctx: ImportContext, listed: Sequence[tuple[str, SpreadsheetEntry]]) -> Iterator[CellError]:
    """Yield errors for missing or invalid names, duplicate units and taken short names."""
    names = KnownNames(
        {
            unit_id: (one.name_on(ctx.today), one.short_name_on(ctx.today))
            for unit_id, one in _get_province_unit_histories(ctx).items()
            if one.is_active_on(ctx.today)
        }
    )
    seen: set[str] = set()
    for unit_id, row in listed:
        name = row.values["name"]
        short_name = row.values["short_name"]
        if not name:
            yield row.build_cell_error("name", "fault.missing")
        elif not any(letter.isalpha() for letter in name):
            yield row.build_cell_error("name", "cell_fault.no_name", given=name)
        elif unit_id in seen:
            yield row.build_cell_error("name", "cell_fault.twice", given=name)
        elif short_name and names.find_code_by_name(short_name) not in {"", unit_id}:
            yield row.build_cell_error("short_name", "error.short_name_taken", name=short_name)
        elif unit_id not in ctx.name_lookup.unit_histories.by_id:
            yield from find_all_caps_name_errors(row, "name")
            yield from find_unprintable_name_errors(ctx, row, "name", "short_name")
        seen.add(unit_id)
        for one in filter(None, (name, short_name)):
            names.add_name(unit_id, one)
